/// Writes a diagram of lines and labels as SVG 1.1. Coordinates are pixels from the top left
/// corner.
package struct SVGDocument: Sendable {
    /// Which part of a label is at its coordinates.
    package enum Anchor: String, Sendable {
        case start, middle, end
    }

    private let width: Int
    private let height: Int
    private var shapes: [String] = []

    /// - Parameter left: where the title begins, 24 pixels from the top.
    package init(width: Int, height: Int, title: String, labelsAt left: Int) {
        self.width = width
        self.height = height
        label(title, x: left, y: 24)
    }

    package mutating func label(
        _ text: String, x: Int, y: Int, anchor: Anchor = .start, color: String = "#000"
    ) {
        shapes.append(
            "<text x=\"\(x)\" y=\"\(y)\" text-anchor=\"\(anchor.rawValue)\" fill=\"\(color)\">"
                + "\(Self.escaped(text))</text>")
    }

    /// Draws a horizontal grid line with its name to the left.
    package mutating func rule(from x: Int, width: Int, at y: Int, name: String) {
        shapes.append("<path d=\"M\(x) \(y)h\(width)\" stroke=\"#ddd\"/>")
        label(name, x: x - 8, y: y + 5, anchor: .end)
    }

    /// Draws a line.
    ///
    /// - Parameters:
    ///   - steps: the commands of the SVG path.
    ///   - name: browsers show it when the pointer is on the line.
    package mutating func line(
        _ steps: String, color: String, width: Double = 1, name: String? = nil
    ) {
        let head =
            "<path d=\"\(steps)\" fill=\"none\" stroke=\"\(color)\" stroke-width=\"\(width)\""
        shapes.append(
            head + (name.map { "><title>\(Self.escaped($0))</title></path>" } ?? "/>"))
    }

    package var svg: String {
        let head =
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 \(width) \(height)\" "
            + "font-family=\"sans-serif\" font-size=\"14\">"
        let background = "<rect width=\"\(width)\" height=\"\(height)\" fill=\"#fff\"/>"
        return ([head, background] + shapes + ["</svg>", ""]).joined(separator: "\n")
    }

    private static func escaped(_ text: String) -> String {
        text.reduce(into: "") { escaped, letter in
            switch letter {
            case "<": escaped += "&lt;"
            case "&": escaped += "&amp;"
            case ">": escaped += "&gt;"
            default: escaped.append(letter)
            }
        }
    }
}
