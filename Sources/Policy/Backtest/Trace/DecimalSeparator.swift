/// The character before the decimals of a number: `1,234.5` in English, `1.234,5` in German.
enum DecimalSeparator: Equatable {
    case point, comma

    /// What a number reveals about the decimal separator. In `1,234` and `1.234`, the character may be the decimal
    /// separator or may separate thousands.
    enum Evidence: Equatable {
        case none, ambiguous
        case certain(DecimalSeparator)
    }

    static func evidence(of text: String) -> Evidence {
        // A text that is no number is reported with its line later.
        guard Self.point.number(text) != nil || Self.comma.number(text) != nil else { return .none }
        let bytes = Array(text.utf8)
        let commas = bytes.indices.filter { bytes[$0] == UInt8(ascii: ",") }
        let points = bytes.indices.filter { bytes[$0] == UInt8(ascii: ".") }
        func isGroup(at mark: Int) -> Bool {
            bytes.count - mark == 4 && (1...3).contains(mark) && bytes[0] != UInt8(ascii: "0")
                && bytes.count(where: { (0x30...0x39).contains($0) }) == bytes.count - 1
        }
        switch (commas.last, points.last) {
        case (nil, nil): return .none
        case (let comma?, let point?): return .certain(comma > point ? .comma : .point)
        case (let comma?, nil):
            if commas.count > 1 { return .certain(.point) }
            return isGroup(at: comma) ? .ambiguous : .certain(.comma)
        case (nil, let point?):
            if points.count > 1 { return .certain(.comma) }
            return isGroup(at: point) ? .ambiguous : .certain(.point)
        }
    }

    /// Parses a finite number; returns `nil` for anything else.
    func number(_ text: String) -> Double? {
        guard text.utf8.allSatisfy({ "0123456789.,'’ eE+-".utf8.contains($0) }) else { return nil }
        if self == .point, let number = Double(text) { return number.isFinite ? number : nil }
        let parts = text.split(
            separator: self == .point ? "." : ",", omittingEmptySubsequences: false)
        guard (1...2).contains(parts.count) else { return nil }
        let groups = parts[0].split(omittingEmptySubsequences: false) { ".,'’ ".contains($0) }
        guard groups.count == 1 || (1...3).contains(groups[0].utf8.count),
            groups.dropFirst().allSatisfy({ $0.utf8.count == 3 })
        else { return nil }
        let number = Double(groups.joined() + (parts.count == 2 ? "." + parts[1] : ""))
        return number.flatMap { $0.isFinite ? $0 : nil }
    }
}
