internal import Core

/// A dictionary of limited size that forgets the entries which were not written for a while.
///
/// It has two generations. The older one is dropped when the newer one is full or `lifetime` old.
struct RecentValues<Key: Hashable, Value> {
    private let lifetime: Duration
    private let generationMax: Int
    private var newer: [Key: Value] = [:]
    private var older: [Key: Value] = [:]
    private var newerSince = Instant.origin

    /// - Parameter lifetime: an entry is returned for at least this long, unless `countMax` is
    ///   reached, and for at most twice as long.
    init(lifetime: Duration, countMax: Int) {
        self.lifetime = lifetime
        generationMax = countMax / 2
    }

    var count: Int { newer.count + older.count }

    mutating func value(for key: Key, now: Instant) -> Value? {
        expire(now: now)
        return newer[key] ?? older[key]
    }

    mutating func set(_ value: Value, for key: Key, now: Instant) {
        expire(now: now)
        if newer.count >= generationMax {
            older = newer
            newer = [:]
            newerSince = now
        }
        newer[key] = value
    }

    mutating func expire(now: Instant) {
        let age = newerSince.duration(to: now)
        if age >= lifetime * 2 {
            older = [:]
            newer = [:]
            newerSince = now
        } else if age >= lifetime {
            older = newer
            newer = [:]
            newerSince = newerSince.advanced(by: lifetime)
        }
    }
}
