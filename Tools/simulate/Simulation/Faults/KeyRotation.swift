internal import Core
internal import Keys

/// An operator who rotates the cluster's keys during the faults: installs a key, makes it the
/// primary, and removes an old key only when every node has the new one.
struct KeyRotation: Sendable {
    private var newest = [UInt8](repeating: 5, count: Key.bytesCount)
    private var isInstalled = true

    mutating func step(
        in world: inout World, at index: Int, using random: inout Randomness
    ) -> Bool {
        let keyring = world.nodes[index].keyring
        if let key = Key(bytes: newest), isEverywhere(key, in: world) {
            if keyring.primary.id != key.id {
                return world.change(
                    .use(key.id, generation: world.nodes[index].swim.nextKeyGeneration), at: index)
            }
            // The node refuses to remove a key that was used within the last minute.
            let isUsed = world.nodes.allSatisfy { $0.keyring.primary.id == key.id }
            if let old = keyring.keys.last, old.id != key.id, isUsed, random.chance(0.5) {
                return world.change(.remove(old.id), at: index)
            }
            guard keyring.keys.count < 4 else { return false }
            newest = random.bytes(Key.bytesCount)
        }
        return world.change(.install(newest), at: index)
    }

    /// Whether the key file of each node contains the key, including nodes that are down.
    private func isEverywhere(_ key: Key, in world: World) -> Bool {
        world.nodes.allSatisfy { $0.keyring.key(key.id) != nil }
    }
}
