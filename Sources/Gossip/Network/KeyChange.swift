internal import Logging
internal import NIOCore

/// A change of the cluster's keys that an operator requests. A rotation consists of add, use and
/// remove. Each step must be complete before the next one starts.
public enum KeyChange: Sendable {
    /// Changes nothing. The result lists the keys of each member.
    case list
    case add(Key)
    /// Makes the key the primary, which seals all packets from now on.
    case use(UInt32)
    /// Removes the key. Members refuse this if they used the key within the last minute. Seat
    /// tokens that were sealed with it stay valid.
    case remove(UInt32)
    /// Removes the key even if it is in use, and invalidates the seat tokens that were sealed with
    /// it. If a member's answer still lists the key, the member has not received the revocation
    /// yet, and the caller must try again.
    case revoke(UInt32)
}

extension GossipDriver {
    /// Applies a key file that was read again. Nothing happens if its content is unchanged since it
    /// was last read or written. If this node can't write the file, it still contains the cluster's
    /// former keys.
    func takeKeyFile(_ keyring: Keyring) {
        guard keyring != filedKeyring else { return }
        filedKeyring = keyring
        input { now in
            swim.replace(keyring, now: now)
            noteKeyFile()
        }
    }

    /// Writes the key file, and tries again once a minute if that fails. Without the new keys in
    /// the file, this node could not join the cluster after a restart.
    func writeKeyFile(_ keyring: Keyring) {
        guard let path = options.keyFile else { return }
        disk.write(.keys) {
            try AtomicFile.write(Array(keyring.fileText.utf8), to: path, mode: 0o600)
        } report: { error in
            self.isKeyFileFixed = error != nil
            if let error {
                self.log.error("key file not written", metadata: ["reason": "\(error)"])
                self.eventLoop.assumeIsolated().scheduleTask(in: .minutes(1)) {
                    if !self.isClosed, self.swim.keyring == keyring { self.writeKeyFile(keyring) }
                }
            } else {
                self.filedKeyring = keyring
            }
            self.input { _ in self.noteKeyFile() }
        }
    }

    func noteKeyFile() {
        isChanged = true
        swim.noteKeyFile(isKeyFileFixed ? filedKeyring.keys.map(\.id) : nil)
    }

    func change(_ change: KeyChange, promise: EventLoopPromise<KeyReport>) {
        guard keyPromise == nil else { return promise.fail(KeyRefusal.busy) }
        let order: KeyOrder =
            switch change {
            case .list: .list
            case .add(let key): .install(key.bytes)
            case .use(let id): .use(id, generation: swim.nextKeyGeneration)
            case .remove(let id), .revoke(let id): .remove(id)
            }
        keyPromise = promise
        input { now in
            if case .revoke(let id) = change { revoke(id, now: now) }
            do throws(KeyRefusal) {
                try swim.change(order, now: now)
            } catch {
                keyPromise = nil
                promise.fail(error)
            }
        }
    }
}
