/// How often one address may do something in a minute.
struct QuotaSetting: SettingValue, Equatable {
    /// 0 for no limit; nil if the gateway derives it from the limit of connections.
    private(set) var perMinute: Int?

    static let auto = QuotaSetting()
    static var placeholder: String { "N|auto|off" }

    private init() {}

    init(text: String) throws(InvalidValue) {
        switch text.lowercased() {
        case "auto": perMinute = nil
        // Tools that read YAML 1.1 write `off` back as `false`.
        case "off", "false": perMinute = 0
        default:
            guard let number = Int(text), (1...1_000_000).contains(number) else {
                throw InvalidValue(text, expected: "auto, off or a number from 1 to 1000000")
            }
            perMinute = number
        }
    }

    var text: String { perMinute.map { $0 == 0 ? "off" : String($0) } ?? "auto" }
}
