internal import Core
internal import JSON
internal import Provisioners

/// The latest launches that the scaler has given up without ever seeing their machines.
///
/// A provider may create such a machine later. Its invitation is void by then, so the scaler deletes it at once.
/// Otherwise it would count as a starting server, and delay the launch that replaces it.
struct AbandonedLaunches: Equatable, Sendable {
    private struct Launch: Equatable {
        var id: InstanceID
        /// See `Instance.isExempt`.
        var isExempt: Bool
    }

    /// The latest is the last.
    private var launches: [Launch] = []

    /// With the back-off between failed launches, these reach back for more than an hour.
    private static let launchesMax = 32

    init() {}

    /// Notes an entry that leaves the roster without having been listed.
    mutating func add(_ instance: Instance) {
        guard instance.isRequested, !instance.hasJoined, instance.rentedAt == nil else { return }
        launches.append(Launch(id: instance.id, isExempt: instance.isExempt))
        launches = launches.suffix(Self.launchesMax)
    }

    /// Marks the new entry of a listed machine for its end, if its launch was given up.
    ///
    /// - Parameter isMember: a machine that needs no invitation may have joined. It stays if it is needed.
    mutating func recognize(_ instance: inout Instance, isMember: Bool, at now: Moment) {
        guard let index = launches.firstIndex(where: { $0.id == instance.id }) else { return }
        instance.isReturned = launches.remove(at: index).isExempt
        guard !isMember else { return }
        instance.wasInView = false
        instance.launchedAt = now
        instance.enter(.stopping, at: now, "it appeared after its launch was given up")
    }

    /// Nil if there are none.
    var json: JSONValue? {
        guard !launches.isEmpty else { return nil }
        return .array(launches.map { ["id": .string($0.id.name), "isExempt": .bool($0.isExempt)] })
    }

    init(json: JSONValue?) {
        launches = (json?.array ?? []).suffix(Self.launchesMax).compactMap { value in
            value["id"]?.string.map {
                Launch(id: InstanceID($0), isExempt: value["isExempt"]?.bool ?? false)
            }
        }
    }
}
