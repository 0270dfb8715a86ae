/// The files of the repository that are part of the program. The build plugin in `Tools/embed`
/// writes `literals` from them.
package enum Embedded {
    /// The files of the web client, by their paths in its folder, such as `/js/app.js`.
    package static var webClient: [String: [UInt8]] { files(in: "Sources/hokmd/WebClient") }
    /// The files of the dashboard, by their paths in its folder.
    package static var dashboard: [String: [UInt8]] { files(in: "Sources/hokmd/Dashboard") }
    /// The default scaling policy. It has the examples, since `hokmd policy switch` may name each.
    package static var policy: [UInt8] {
        files(in: "packaging/examples")["/policies.yaml", default: []]
    }

    private static func files(in folder: String) -> [String: [UInt8]] {
        var files: [String: [UInt8]] = [:]
        for (path, content) in literals() where path.hasPrefix(folder + "/") {
            files[String(path.dropFirst(folder.count))] = content.unicodeScalars.map {
                UInt8($0.value)
            }
        }
        return files
    }
}
