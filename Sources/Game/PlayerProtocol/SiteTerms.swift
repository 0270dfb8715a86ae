package import Core
internal import Game

/// The terms that a site may set alike in an order and in a user's token.
package struct SiteTerms: Hashable, TaggedStruct {
    /// For how long a match waits for each user who may forfeit; nil for the default.
    package var timeBank: Duration?
    /// What the page shows as the stake.
    package var stake: String?
    package var allowsHints = true
    /// Without it, players can send only the page's ready-made reactions.
    package var allowsChat = true
    /// What the match is about, such as a round of a cup.
    package var title: String?
    /// The time that the teams share for their turns.
    package var timeLimit: Duration?

    package static let fields: [WireField<Self>] = [
        .init(1, \.timeBank), .init(2, \.stake, bytesMax: 128), .init(3, \.allowsHints),
        .init(4, \.allowsChat), .init(5, \.title, bytesMax: 256), .init(6, \.timeLimit),
    ]

    package static let titleLengthMax = 48
    package static let timeLimitRange = Duration.seconds(10)...Duration.seconds(14_400)
    package static let timeBankRange = Duration.seconds(5)...Duration.seconds(1_800)
    /// The reactions of the page. Any other `emote` is free text.
    package static let emotes = [
        "hello", "bravo", "thanks", "sorry", "wow", "laugh", "hurry", "bye",
    ]

    package init() {}

    package var isValid: Bool {
        timeBank.map(Self.timeBankRange.contains) != false
            && timeLimit.map(Self.timeLimitRange.contains) != false
    }
}

// The untagged form, which is all that release 0.6.0 reads.
extension SiteTerms {
    /// The terms that this form has.
    package var untagged: Self {
        var terms = Self()
        terms.timeBank = timeBank
        terms.stake = stake
        terms.allowsHints = allowsHints
        terms.allowsChat = allowsChat
        return terms
    }

    package func writeUntagged(to writer: inout WireWriter) {
        writer.flags([timeBank != nil, stake != nil, allowsHints, allowsChat])
        if let timeBank { writer.count(Int(timeBank.wholeMilliseconds)) }
        if let stake { writer.text(stake) }
    }

    package init(untagged reader: inout WireReader) throws(WireError) {
        self.init()
        let flags = try reader.flags(count: 4)
        if flags[0] {
            let longest = Int(Self.timeBankRange.upperBound.wholeMilliseconds)
            timeBank = .milliseconds(try reader.count(max: longest))
        }
        if flags[1] { stake = try reader.text(maxBytes: PlayerText.nameBytesMax) }
        allowsHints = flags[2]
        allowsChat = flags[3]
    }
}

/// The right to one match of a pool, which a user has paid for at the site.
package struct PoolEntry: Hashable, Sendable {
    package let id: String
    /// For how long the user's token was still valid when the balancer checked it.
    package let secondsLeft: Int

    /// The store keeps a used entry for 30 days, which must outlast its token.
    package static let secondsMax = 7 * 86_400

    package init(id: String, secondsLeft: Int) {
        self.id = id
        self.secondsLeft = secondsLeft
    }

    func encode(into writer: inout WireWriter) {
        writer.text(id)
        writer.count(secondsLeft)
    }

    init(from reader: inout WireReader) throws(WireError) {
        id = try reader.text(maxBytes: SiteID.bytesMax)
        secondsLeft = try reader.count(max: Self.secondsMax)
    }
}

/// The form of the IDs that a site chooses for its matches and entries. They are parts of paths.
package enum SiteID {
    package static let bytesMax = 64
    package static let form =
        "1 to \(bytesMax) letters, digits, '_', '.', ':' and '-', and not only dots"

    package static func isValid(_ text: some StringProtocol) -> Bool {
        text.utf8.count <= bytesMax && text.contains { $0 != "." }
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.:-".contains($0)) }
    }
}
