/// The names and dependencies of the targets in `Package.swift`.
struct Manifest {
    struct Target {
        let name: String
        let line: Int
        /// Every word in quotation marks within the target's brackets.
        let names: [String]

        /// The folder with its sources, if the manifest names it.
        var path: String? { names.first { $0.contains("/") } }
    }

    let targets: [Target]

    init(_ text: String) {
        var targets: [Target] = []
        var current: (line: Int, depth: Int, names: [String])?
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false)
            .enumerated()
        {
            let starts = [".target(", ".module(", ".program(", ".tests(", ".system("]
            if current == nil, starts.contains(where: { line.drop { $0 == " " }.hasPrefix($0) }) {
                current = (index + 1, 0, [])
            }
            guard var target = current else { continue }
            // Excluded folders may be named like targets.
            let listed = line.split(separator: "exclude:").first ?? ""
            let parts = listed.split(separator: "\"", omittingEmptySubsequences: false)
            for (place, part) in parts.enumerated() where place % 2 == 1 {
                target.names.append(String(part))
            }
            target.depth += line.count { $0 == "(" } - line.count { $0 == ")" }
            current = target
            if target.depth == 0 {
                targets.append(
                    Target(name: target.names.first ?? "", line: target.line, names: target.names))
                current = nil
            }
        }
        self.targets = targets
    }
}
