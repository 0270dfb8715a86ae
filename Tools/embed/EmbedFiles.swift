import FoundationEssentials
import PackagePlugin

/// The build plugin that compiles the web client, the dashboard and the default policy into the
/// target `EmbeddedFiles`.
///
/// SwiftPM runs the plugin again when a file appears or disappears below `Sources/hokmd`, and the
/// command when one of its inputs changes.
@main struct EmbedFiles: BuildToolPlugin {
    private static let folders = ["Sources/hokmd/WebClient", "Sources/hokmd/Dashboard"]
    private static let files = ["packaging/examples/policies.yaml"]

    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let root = context.package.directoryURL
        let paths = try Self.folders.flatMap { try Self.files(in: $0, of: root) } + Self.files
        let script = root.appending(path: "Tools/embed/write-literals")
        let output = context.pluginWorkDirectoryURL.appending(path: "Literals.swift")
        return [
            .buildCommand(
                displayName: "Embedding \(paths.count) files", executable: script,
                arguments: [output, root].map { $0.path(percentEncoded: false) } + paths,
                inputFiles: [script] + paths.map { root.appending(path: $0) },
                outputFiles: [output])
        ]
    }

    /// The paths of the files below a folder, without hidden files. They are sorted, so that the
    /// program does not depend on the order in the file system.
    private static func files(in folder: String, of root: URL) throws -> [String] {
        let base = root.appending(path: folder).path(percentEncoded: false)
        let manager = FileManager.default
        return try manager.subpathsOfDirectory(atPath: base).filter { path in
            let type = try manager.attributesOfItem(atPath: "\(base)/\(path)")[.type]
            return type as? FileAttributeType == .typeRegular
                && !path.split(separator: "/").contains { $0.hasPrefix(".") }
        }.sorted().map { "\(folder)/\($0)" }
    }
}
