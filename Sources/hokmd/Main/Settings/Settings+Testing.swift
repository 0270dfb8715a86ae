import Gossip

/// Options for tests of whole clusters. They appear in no documentation and can't be set in the
/// configuration file. hokmd refuses them unless an environment variable states that this is a
/// test.
extension Settings {
    /// The variable that allows these options, with the value 1. No installed file sets it.
    static let testVariable = "HOKMD_TESTING"

    static let testTable: [Setting] = [
        Setting(
            "time-scale", \.timeScale, in: TimeScale(0.01)...TimeScale(100), scope: .machine,
            "Real seconds per second of this node's clock. Must be the same on all nodes.")
    ]

    /// Throws if one of these options is used outside a test.
    func requireTest(_ variable: (String) -> String?) throws(SettingsError) {
        guard variable(Self.testVariable) != "1" else { return }
        for setting in Self.testTable where !hasDefault(setting) {
            throw .flag("\(setting.flag) is for tests only: it requires \(Self.testVariable)=1")
        }
    }
}

extension TimeScale: SettingValue {
    static var placeholder: String { "FACTOR" }

    init(text: String) throws(InvalidValue) {
        guard let factor = Double(text), factor.isFinite, factor > 0 else {
            throw InvalidValue(text, expected: "a factor such as 0.2")
        }
        self.init(factor)
    }

    var text: String { "\(factor)" }
}
