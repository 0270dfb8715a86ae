/// Joins JavaScript modules into one script. Each module becomes a function that returns its
/// exports, and runs after the modules that it imports.
///
/// The linker reads lines and does not parse JavaScript. It accepts these forms at the start of a
/// line, and refuses other imports and exports:
///
///     import { a, b } from "./path.js";
///     import * as name from "../path.js";
///     export const|class|function|async function name …
///
/// It removes indentation and comment lines, so a template literal must not span lines.
struct ScriptLinker {
    private let sources: [String: [UInt8]]
    private var exports: [String: [Substring]] = [:]
    private var started: Set<String> = []
    private var script = "const $modules = {};\n"

    /// Returns the script that runs the module at the path `entry`.
    static func link(_ entry: String, sources: [String: [UInt8]]) throws(WebSourceError) -> String {
        var linker = ScriptLinker(sources: sources)
        _ = try linker.add(entry)
        return linker.script
    }

    /// Returns one module that has the exports of the module at the path `entry`.
    static func library(_ entry: String, sources: [String: [UInt8]]) throws(WebSourceError)
        -> String
    {
        var linker = ScriptLinker(sources: sources)
        let names = try linker.add(entry).joined(separator: ", ")
        return linker.script + "export const { \(names) } = $modules[\"\(entry)\"];\n"
    }

    private init(sources: [String: [UInt8]]) {
        self.sources = sources
    }

    /// Adds a module unless the script has it already, and returns the names of its exports.
    private mutating func add(_ path: String) throws(WebSourceError) -> [Substring] {
        if let names = exports[path] { return names }
        guard let source = sources[path] else {
            throw WebSourceError(path: path, reason: "no such file")
        }
        guard started.insert(path).inserted else {
            throw WebSourceError(path: path, reason: "circular import")
        }
        var names: [Substring] = []
        var body = ""
        for line in CodeLines.lines(of: source) {
            if line.hasPrefix("import ") {
                body += try binding(for: line, in: path)
            } else if line.hasPrefix("export ") {
                names.append(try Self.exportedName(line, in: path))
                body += line.dropFirst("export ".count)
            } else {
                body += line
            }
            body += "\n"
        }
        let list = names.joined(separator: ", ")
        script += "$modules[\"\(path)\"] = (() => {\n\(body)return { \(list) };\n})();\n"
        exports[path] = names
        return names
    }

    /// Adds the module that `line` imports, and returns the declaration that replaces the line.
    private mutating func binding(
        for line: String, in path: String
    ) throws(WebSourceError) -> String {
        let unsupported = WebSourceError(path: path, reason: "unsupported import: \(line)")
        let parts = line.split(separator: "\"")
        guard parts.count == 3, parts[0].hasSuffix(" from "), parts[2] == ";" else {
            throw unsupported
        }
        let target = Self.resolve(parts[1], from: path)
        let available = try add(target)
        let words = Array(parts[0].split { $0 == " " || $0 == "," }.dropFirst().dropLast())
        if words.count == 3, words.starts(with: ["*", "as"]) {
            return "const \(words[2]) = $modules[\"\(target)\"];"
        }
        guard words.first == "{", words.last == "}", !words.contains("as") else {
            throw unsupported
        }
        let names = words.dropFirst().dropLast()
        if let missing = names.first(where: { !available.contains($0) }) {
            throw WebSourceError(path: path, reason: "\(target) does not export \(missing)")
        }
        return "const { \(names.joined(separator: ", ")) } = $modules[\"\(target)\"];"
    }

    /// `export let` is refused because importers get a copy and would not see later assignments.
    private static func exportedName(
        _ line: String, in path: String
    ) throws(WebSourceError) -> Substring {
        let forms = ["const", "class", "function", "async function"].map { "export \($0) " }
        let rest = forms.first { line.hasPrefix($0) }.map { line.dropFirst($0.count) } ?? ""
        let name = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        guard !name.isEmpty else {
            throw WebSourceError(path: path, reason: "unsupported export: \(line)")
        }
        return name
    }

    /// The path of the module that the module at `path` imports as `relative`.
    private static func resolve(_ relative: Substring, from path: String) -> String {
        var parts = path.split(separator: "/").dropLast()
        for part in relative.split(separator: "/") where part != "." {
            parts = part == ".." ? parts.dropLast() : parts + [part]
        }
        return "/" + parts.joined(separator: "/")
    }
}

/// A source file that cannot be made part of its page.
package struct WebSourceError: Error, Equatable, CustomStringConvertible {
    let path: String
    let reason: String

    package var description: String { "\(path): \(reason)" }
}
