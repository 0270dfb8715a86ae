/// The ways in which a table departs from the standard rules.
public struct HouseRules: Hashable, Sendable {
    /// The number of seats in use, within ``playersRange``.
    public var players: Int
    /// Whether the hakem may make a ``NoTrumpCall`` instead of naming a suit.
    public var allowsNoTrump: Bool
    /// Whether a hakem without a card above the ten may ask for a new deal.
    public var allowsRedeal: Bool

    public static let playersRange = 2...4

    /// The defaults are the standard rules. `players` must be within ``playersRange``.
    public init(players: Int = 4, allowsNoTrump: Bool = false, allowsRedeal: Bool = false) {
        precondition(Self.playersRange.contains(players), "Hokm is for two to four players")
        self.players = players
        self.allowsNoTrump = allowsNoTrump
        self.allowsRedeal = allowsRedeal
    }

    /// Whether four players play without any option.
    public var isStandard: Bool { rawValue == 0 }

    /// The rules in one byte: the number of unused seats in two bits, then a bit for each option.
    public var rawValue: UInt8 {
        UInt8(4 - players) | (allowsNoTrump ? 4 : 0) | (allowsRedeal ? 8 : 0)
    }

    /// Reads a ``rawValue``; `nil` if it has an unknown bit or only one player.
    public init?(rawValue: UInt8) {
        let players = 4 - Int(rawValue & 3)
        guard rawValue < 16, Self.playersRange.contains(players) else { return nil }
        self.init(
            players: players, allowsNoTrump: rawValue & 4 != 0, allowsRedeal: rawValue & 8 != 0)
    }
}
