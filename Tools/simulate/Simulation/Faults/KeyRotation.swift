internal import Core
internal import Keys

/// An operator who rotates the cluster's keys during the faults: installs a key, makes it the
/// primary, and removes an old key only when every node has the new one.
struct KeyRotation: Sendable {
    private var newest = [UInt8](repeating: 5, count: Key.bytesCount)
    /// The removed keys, each with the node that got the command.
    private var removals: [(id: UInt32, node: Int)] = []

    mutating func step(
        in world: inout World, at index: Int, using random: inout Randomness
    ) -> Bool {
        let keyring = world.nodes[index].keyring
        if let key = Key(bytes: newest), isEverywhere(key, in: world) {
            if keyring.primary.id != key.id {
                return world.change(
                    .use(key.id, generation: world.nodes[index].swim.nextKeyGeneration), at: index)
            }
            let isUsed = world.nodes.allSatisfy { $0.keyring.primary.id == key.id }
            if let old = keyring.keys.last, old.id != key.id, isUsed, random.chance(0.5) {
                guard world.change(.remove(old.id), at: index) else { return false }
                removals.append((old.id, index))
                return true
            }
            guard keyring.keys.count < 4 else { return false }
            newest = random.bytes(Key.bytesCount)
        }
        return world.change(.install(newest), at: index)
    }

    /// Names a running node that still accepts a key which another running node has removed.
    func missedRemoval(in world: World) -> String? {
        let running = world.nodes.filter { $0.isUp && $0.lifecycle == .staying }
        for removal in removals
        where running.contains(where: {
            $0.index == removal.node && $0.keyring.key(removal.id) == nil
        }) {
            if let node = running.first(where: { $0.keyring.key(removal.id) != nil }) {
                return "\(node.name) still accepts the removed key \(Key.text(of: removal.id))"
            }
        }
        return nil
    }

    /// Whether the key file of each node contains the key, including nodes that are down.
    private func isEverywhere(_ key: Key, in world: World) -> Bool {
        world.nodes.allSatisfy { $0.keyring.key(key.id) != nil }
    }
}
