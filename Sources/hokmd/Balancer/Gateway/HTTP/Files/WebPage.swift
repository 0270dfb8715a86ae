/// A page as one HTML document that contains its style sheets and scripts.
///
/// A browser gets all code in one response, so it cannot mix the files of two versions while
/// balancers are upgraded. See docs/decisions/game.md#one-response.
package struct WebPage {
    /// Marks the one place in the template that gets the origin of each request.
    private static let originMark = "{origin}"

    /// The document before the origin, or `nil` if the template has no such place.
    private(set) var head: String?
    /// The rest of the document.
    package private(set) var tail = ""
    private var scripts: [String] = []
    private var styles: [String] = []

    /// Replaces each line of the template that refers to a style sheet or a script by its content.
    package init(template: String, sources: [String: [UInt8]]) throws(WebSourceError) {
        for line in template.split(separator: "\n") {
            if let path = Self.path(in: line, after: #"<link rel="stylesheet" href=""#) {
                let style = try Self.content(of: path, in: sources)
                tail += "<style>\(style)</style>\n"
                styles.append(ContentHash(style).policySource)
            } else if let path = Self.path(in: line, after: #"<script type="module" src=""#) {
                let script = try ScriptLinker.link(path, sources: sources)
                tail += "<script type=\"module\">\(script)</script>\n"
                scripts.append(ContentHash(script).policySource)
            } else if let path = Self.path(in: line, after: #"<script src=""#) {
                let script = try Self.content(of: path, in: sources)
                tail += "<script>\(script)</script>\n"
                scripts.append(ContentHash(script).policySource)
            } else if head == nil, let mark = line.firstRange(of: Self.originMark) {
                head = tail + line[..<mark.lowerBound]
                tail = "\(line[mark.upperBound...])\n"
            } else {
                tail += "\(line)\n"
            }
        }
    }

    /// The directives of a content security policy that allow the inline content and `others`.
    package func directives(alsoAllowing others: [String] = []) -> [String] {
        [("script-src", scripts), ("style-src", styles)].map { name, hashes in
            ([name] + others + hashes).joined(separator: " ")
        }
    }

    private static func content(of path: String, in sources: [String: [UInt8]])
        throws(WebSourceError) -> String
    {
        guard let bytes = sources[path] else {
            throw WebSourceError(path: path, reason: "no such file")
        }
        return CodeLines.lines(of: bytes).joined(separator: "\n")
    }

    private static func path(in line: Substring, after start: String) -> String? {
        line.hasPrefix(start) ? String(line.dropFirst(start.count).prefix { $0 != "\"" }) : nil
    }
}
