package import ClusterModel

/// The value of one setting.
package enum ClusterValue: Hashable, Codable, Sendable {
    case text(String)
    /// The content of a file, which nodes fetch by its digest.
    case content(ContentDigest)
    /// A content that only the nodes which use it get.
    case secret(ContentDigest)
    /// A machine's files name the setting with its default. A version has no value then.
    case standard

    package var digest: ContentDigest? {
        switch self {
        case .content(let digest), .secret(let digest): digest
        case .text, .standard: nil
        }
    }

    /// The value as a version has it.
    package var inVersion: ClusterValue? { self == .standard ? nil : self }

    /// Whether it is the content of a file, or a list.
    var hasItems: Bool {
        guard case .text(let text) = self else { return digest != nil }
        return text.contains { $0 == "," || $0 == "\n" }
    }
}

/// Settings with their values, in the order in which they were added. The order of a policy's entries matters.
package struct ClusterValues: Equatable, Codable, Sendable {
    package struct Entry: Equatable, Codable, Sendable {
        package let key: SettingKey
        package var value: ClusterValue
        /// Whether a machine's files have the value only because hokmd was shipped with it.
        package var isShipped: Bool

        package init(_ key: SettingKey, _ value: ClusterValue, isShipped: Bool = false) {
            self.key = key
            self.value = value
            self.isShipped = isShipped || value == .standard
        }
    }

    package private(set) var entries: [Entry]

    /// The caller must pass each key only once.
    package init(_ entries: [Entry] = []) { self.entries = entries }

    package var keys: [SettingKey] { entries.map(\.key) }
    package var isEmpty: Bool { entries.isEmpty }
    package var digests: [ContentDigest] { entries.compactMap(\.value.digest) }

    /// The values that an operator has chosen.
    package var own: ClusterValues { filter { !$0.isShipped } }

    package subscript(key: SettingKey) -> ClusterValue? {
        get { entries.first { $0.key == key }?.value }
        set {
            guard let newValue else { return entries.removeAll { $0.key == key } }
            if let index = entries.firstIndex(where: { $0.key == key }) {
                entries[index] = Entry(key, newValue)
            } else {
                entries.append(Entry(key, newValue))
            }
        }
    }

    package subscript(part: Part) -> ClusterValues {
        get { filter { $0.key.part == part } }
        set { entries = entries.filter { $0.key.part != part } + newValue.entries }
    }

    package func filter(_ isIncluded: (Entry) -> Bool) -> ClusterValues {
        ClusterValues(entries.filter(isIncluded))
    }

    /// The keys whose values differ, also those that only one side has.
    package func keys(differingFrom other: ClusterValues) -> [SettingKey] {
        entries.filter { other[$0.key] != $0.value }.map(\.key)
            + other.keys.filter { self[$0] == nil }
    }

    /// Gives these keys the values that they have in a machine's files.
    package mutating func take(_ keys: [SettingKey], from files: ClusterValues) {
        for key in keys { self[key] = files[key]?.inVersion }
    }
}
