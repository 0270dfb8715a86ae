internal import Core

/// Parses the output of an operator's `list` command: one server per line, as `NAME [SECONDS
/// [VERSION [ADDRESSES]]]`. Empty lines and lines that begin with `#` are ignored.
enum InstanceList {
    static let linesMax = 20_000

    static func parse(
        _ bytes: [UInt8], of command: String
    ) throws(ProvisionerError) -> [ListedInstance] {
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw .invalidOutput("\(command) list printed invalid UTF-8")
        }
        var instances: [ListedInstance] = []
        var names: Set<InstanceID> = []
        for (index, line) in text.split(
            separator: "\n", omittingEmptySubsequences: false
        ).enumerated() {
            let words = line.split { $0 == " " || $0 == "\t" || $0 == "\r" }
            guard let name = words.first, !name.hasPrefix("#") else { continue }
            func invalidOutput(_ why: String) -> ProvisionerError {
                .invalidOutput("\(command) list, line \(index + 1): \(why)")
            }
            let id = InstanceID(String(name))
            guard id.isPlain else { throw invalidOutput("invalid server name") }
            guard words.count <= 4 else {
                throw invalidOutput("more than a name, a time, a version and addresses")
            }
            guard names.insert(id).inserted else { throw invalidOutput("\(id) is listed twice") }
            guard names.count <= linesMax else {
                throw invalidOutput("more than \(linesMax) servers")
            }
            var instance = ListedInstance(id: id)
            if words.count > 1, words[1] != "-" {
                guard let seconds = Int64(words[1]), (0..<1 << 40).contains(seconds) else {
                    throw invalidOutput("the time must be seconds since 1970, or -")
                }
                instance.launchedAt = Moment(seconds: seconds)
            }
            if words.count > 2, words[2] != "-" { instance.version = String(words[2]) }
            for host in words.dropFirst(3).flatMap({ $0.split(separator: ",") }) {
                guard let address = Address(host: String(host), port: 0) else {
                    throw invalidOutput("the addresses must be IP addresses between commas")
                }
                instance.addresses.append(address)
            }
            instances.append(instance)
        }
        return instances
    }
}
