import Rooms

/// The value of the option `capacity`.
enum CapacitySetting: SettingValue, Equatable {
    case auto
    case players(Int)

    static let placeholder = "N|auto"
    static let range = 1...1_000_000
    /// A scaler sets this variable to `auto` if its flag `--capacity` only stands for that.
    static let launchVariable = "HOKMD_INSTANCE_CAPACITY"

    init(text: String) throws(InvalidValue) {
        if text.lowercased() == "auto" {
            self = .auto
        } else if let number = try? Int(text: text), Self.range.contains(number) {
            self = .players(number)
        } else {
            throw InvalidValue(
                text, expected: "auto or a number from 1 to \(Self.range.upperBound)")
        }
    }

    var text: String { if case .players(let number) = self { number.text } else { "auto" } }

    /// For scripts that wrap a launched server. They get their former default for `auto`.
    var asNumber: CapacitySetting { self == .auto ? .players(RoomSettings().capacity) : self }
}

extension Settings {
    /// With `auto`, `rooms.capacity` has its final value only after `Daemon` has looked at the machine.
    var capacity: CapacitySetting {
        get { rooms.isCapacityDerived ? .auto : .players(rooms.capacity) }
        set {
            rooms.isCapacityDerived = newValue == .auto
            if case .players(let number) = newValue { rooms.capacity = number }
        }
    }
}
