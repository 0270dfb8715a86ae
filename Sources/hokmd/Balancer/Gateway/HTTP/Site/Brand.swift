internal import Core
internal import EmbeddedFiles
internal import Glibc
internal import JSON
internal import Text

/// An operator's changes to the look and the texts of the web client.
public struct Brand: Equatable, Sendable {
    var logo: BrandImage?
    var cardBack: BrandImage?
    private(set) var table: BrandColor?
    private var accent: BrandColor?
    private var highlight: BrandColor?
    /// The replaced texts by language and key.
    private var texts: [String: [String: String]] = [:]
    /// The link of an invitation, with `{room}` in place of the room code, or `{table}` in place of a table's link.
    private var invitation: String?
    /// Where the page sends a user who has nothing more to do in the game.
    private var home: String?

    private static let languages = ["fa", "en"]
    /// The keys of texts that the page had in earlier releases. A file that replaces them stays valid.
    private static let retiredTexts: Set = [
        "error.needs_level_2", "error.seat_fixed", "leave.ordered", "rematch.new", "rematch.said",
    ]

    public init() {}

    /// Parses the content of `brand.json`.
    init(json bytes: [UInt8]) throws(BrandError) {
        let json: JSONValue
        do { json = try JSONValue(written: bytes) } catch { throw BrandError(error.sentence) }
        let names = ["title", "colors", "texts", "invitation", "home"]
        _ = try Self.members(of: json, at: "the file", allowed: names)
        for list in try Self.members(of: json["texts"], at: "texts", allowed: Self.languages) {
            try readTexts(list.value, language: list.key)
        }
        for title in try Self.members(of: json["title"], at: "title", allowed: Self.languages) {
            texts[title.key, default: [:]]["title"] = try Self.text(
                title.value, at: "title.\(title.key)")
        }
        for language in Self.languages where texts[language]?["title"] == nil {
            if let title { texts[language, default: [:]]["title"] = title }
        }
        try readColors(json["colors"])
        home = try json["home"].map { value throws(BrandError) in try Self.text(value, at: "home") }
        guard home.map(Self.isWebAddress) ?? true else {
            throw BrandError("home must be an http or https URL")
        }
        guard let value = json["invitation"] else { return }
        let link = try Self.text(value, at: "invitation")
        guard Self.isWebAddress(link),
            link.contains("{room}") || link.contains("{table}")
        else {
            throw BrandError(
                "invitation must be an http or https URL that contains {room} or {table}")
        }
        invitation = link
    }

    private static func isWebAddress(_ text: String) -> Bool {
        text.hasPrefix("https://") || text.hasPrefix("http://")
    }

    /// The title for places that have only one language, such as the preview of a link.
    var title: String? { Self.languages.compactMap { texts[$0]?["title"] }.first }

    /// The object that `js/site.js` reads. Its order is fixed, so that all balancers give the page
    /// the same entity tag.
    var settings: JSONValue {
        var settings: JSONValue = [:]
        settings["invitation"] = invitation.map { .string($0) }
        settings["home"] = home.map { .string($0) }
        for language in Self.languages {
            settings[language] = texts[language].map { list in
                .object(list.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
            }
        }
        return settings
    }

    /// The style sheet that sets the colours and their shades. It is empty without colours.
    var style: String {
        let shades: [(name: String, color: BrandColor?, light: Double)] = [
            ("felt", table, 0), ("felt-light", table, 0.06), ("felt-deep", table, -0.28),
            ("felt-edge", table, -0.45), ("on-felt-soft", table, 0.82), ("brand-soft", table, 0.7),
            ("brand-lit", table, 0.16), ("brand-table", table, 0), ("brand-deep", table, -0.35),
            ("brand-dark", table, -0.58), ("brand-darkest", table, -0.7),
            ("brand-accent", accent, 0), ("gold", highlight, 0), ("ours", highlight, 0),
            ("brand-gold", highlight, 0), ("brand-gold-lit", highlight, 0.2),
        ]
        let values = shades.compactMap { shade in
            shade.color.map { "--\(shade.name): \($0.shade(shade.light).text);" }
        }
        return values.isEmpty ? "" : ":root { \(values.joined(separator: " ")) }"
    }

    private mutating func readTexts(_ list: JSONValue, language: String) throws(BrandError) {
        let known = String(decoding: Embedded.webClient["/js/\(language).js"] ?? [], as: UTF8.self)
        let keys = Set(known.split(separator: "\""))
        for member in try Self.members(of: list, at: "texts.\(language)") {
            if Self.retiredTexts.contains(member.key) { continue }
            let place = "texts.\(language).\(member.key)"
            guard keys.contains(member.key[...]), known.contains("\"\(member.key)\":") else {
                throw BrandError("\(place) is unknown; /js/\(language).js has the keys")
            }
            texts[language, default: [:]][member.key] = try Self.text(member.value, at: place)
        }
    }

    /// The page's text colours are fixed. Within these limits of luminance, their contrast is at
    /// least 4.5 (WCAG 2.2, criterion 1.4.3).
    private mutating func readColors(_ colors: JSONValue?) throws(BrandError) {
        _ = try Self.members(of: colors, at: "colors", allowed: ["table", "accent", "highlight"])
        func color(_ name: String, _ allowed: ClosedRange<Double>) throws(BrandError) -> BrandColor?
        {
            guard let value = colors?[name] else { return nil }
            guard let color = value.string.flatMap(BrandColor.init) else {
                throw BrandError("colors.\(name) must have the form \"#rrggbb\"")
            }
            guard allowed.contains(color.luminance) else {
                let fault = color.luminance > allowed.upperBound ? "light" : "dark"
                throw BrandError("colors.\(name) is too \(fault) for the text on it")
            }
            return color
        }
        table = try color("table", 0...0.1)
        accent = try color("accent", 0...0.17)
        highlight = try color("highlight", 0.3...1)
    }

    private static func members(
        of value: JSONValue?, at place: String, allowed: [String]? = nil
    ) throws(BrandError) -> [JSONValue.Member] {
        guard let value else { return [] }
        let hint = allowed.map { "; it may have \($0.joined(separator: ", "))" } ?? ""
        guard let members = value.members else {
            throw BrandError("\(place) must be an object\(hint)")
        }
        if let unknown = members.first(where: { allowed?.contains($0.key) == false }) {
            throw BrandError(
                "\(place) has the unknown member \(JSONValue.string(unknown.key))\(hint)")
        }
        return members
    }

    private static func text(_ value: JSONValue, at place: String) throws(BrandError) -> String {
        guard let text = value.string, !text.isEmpty else {
            throw BrandError("\(place) must be a text that is not empty")
        }
        return text
    }
}

/// Why a brand can't be used.
public struct BrandError: Error, Equatable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}

/// A colour in sRGB.
struct BrandColor: Equatable, Sendable {
    /// Red, green and blue, each from 0 to 255.
    private var channels: [Double]

    init?(_ text: String) {
        guard text.first == "#", let bytes = [UInt8](hexText: text.dropFirst()), bytes.count == 3
        else { return nil }
        channels = bytes.map { Double($0) }
    }

    var text: String {
        "#" + String(channels.reduce(1) { $0 << 8 | Int($1.rounded()) }, radix: 16).dropFirst()
    }

    /// The relative luminance from 0 to 1, with the usual approximation of sRGB's curve.
    var luminance: Double {
        min(
            1, zip(channels, [0.2126, 0.7152, 0.0722]).map { pow($0 / 255, 2.2) * $1 }.reduce(0, +))
    }

    /// Mixes this fraction of white into the colour, or of black if the fraction is negative.
    func shade(_ light: Double) -> BrandColor {
        var mixed = self
        mixed.channels = channels.map { $0 + (light > 0 ? 255 - $0 : $0) * light }
        return mixed
    }
}
