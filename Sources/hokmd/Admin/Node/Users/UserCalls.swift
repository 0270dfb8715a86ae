package import AdminRoutes
package import Calls
internal import Core
internal import Platform
internal import PlayerProtocol
package import StoreMessages
internal import StoreRuntime

extension NodeCalls {
    static let users: [any NodeCall.Type] = [
        RemoveUser.self, StoreRevocation.self, ListRevocations.self, AnnounceRevocation.self,
        EraseUser.self, EraseEvents.self, MuteUser.self,
    ]
}

extension CallField {
    static func user(_ property: WritableKeyPath<Call, some CallValue>) -> Self {
        let sizes = 1...SignedUser.textBytesMax
        return Self("user", property, mustBe: "1 to \(sizes.upperBound) bytes") {
            sizes.contains($0.utf8.count)
        }
        .with { $0.shape = .userID }
    }
}

/// Takes a user from all tables, and refuses the user's earlier tokens. It is not in the timeline,
/// because the role `look` reads nothing about users, and a site may send thousands of these calls.
package struct RemoveUser: RoutedCall, NodeCall {
    package static let route = AdminRoute(
        .post, "/v1/users/remove", access: .site, action: "users remove")
    package static var fields: [CallField<Self>] {
        [.user(\.user).required.audited(.hashedSubject)]
    }

    package var user = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        ActionReport(try await UserActions(queries: node.queries).remove(user))
    }
}

/// Silences a user at all tables, and with all earlier tokens.
package struct MuteUser: RoutedCall, NodeCall {
    package static let route = AdminRoute(
        .post, "/v1/users/mute", access: .site, action: "users mute")
    package static var fields: [CallField<Self>] {
        [.user(\.user).required.audited(.hashedSubject)]
    }

    package var user = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        ActionReport(try await UserActions(queries: node.queries).mute(user))
    }
}

/// Takes a user's ID and name out of the stored results and events.
package struct EraseUser: RoutedCall, NodeCall {
    package static let route = AdminRoute(
        .post, "/v1/users/erase", access: .site, action: "users erase")
    package static var fields: [CallField<Self>] {
        [.user(\.user).required.audited(.hashedSubject)]
    }

    package var user = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        ActionReport(try await UserActions(queries: node.queries).erase(user))
    }
}

extension Revocation: CallAnswer {}

/// A call between nodes that carries one revocation.
package protocol RevocationCall: AdminCall {
    var revocation: Revocation { get set }
}

extension RevocationCall {
    package static var fields: [CallField<Self>] {
        [
            .init("user", \.revocation.user).required, .init("time", \.revocation.time).required,
            .init("stored", \.revocation.storedAt.milliseconds).required,
        ]
    }

    package init(_ revocation: Revocation) { self.init { $0.revocation = revocation } }
}

/// Stores that a user's earlier tokens are refused.
struct StoreRevocation: RevocationCall, NodeCall {
    static let topic: UInt8? = 19
    var target: CallTarget { .primary }

    var revocation = Revocation(user: 0, time: 0)

    func answer(on node: AdminNode) async throws -> CallReply {
        try await node.store().submit([.revoke(revocation)])
        return .empty
    }
}

/// Returns a page of the stored revocations after this one, from the store's primary.
package struct ListRevocations: RevocationCall, NodeCall {
    package static let topic: UInt8? = 20
    package static let pageSize = 2_000

    package var revocation = Revocation(user: 0, time: 0)

    package init() {}

    func answer(on node: AdminNode) async throws -> [Revocation] {
        let store = try node.anyStore()
        // A revocation that is not committed yet does no harm, so this needs no barrier.
        guard store.status.servingView != nil else {
            throw StoreFailure("the store does not serve")
        }
        let start = revocation.storedAt > .start ? revocation : .lastUsedID
        return try await store.read { reader throws(StoreFailure) in
            try reader.revocations(after: start, limit: Self.pageSize)
        }
    }
}

/// Tells a node of a revocation that has just been stored, or that an erasure begins.
package struct AnnounceRevocation: RevocationCall, NodeCall {
    package struct Answer: CallAnswer, Codable {
        /// The result of `Authenticator.latestIssue`. Only a balancer has an authenticator.
        var latestIssue: UInt64?

        package init(latestIssue: UInt64?) { self.latestIssue = latestIssue }
    }

    package static let topic: UInt8? = 21

    package var revocation = Revocation(user: 0, time: 0)

    package init() {}

    func answer(on node: AdminNode) async throws -> Answer {
        try await node.parts.apply(revocation)
    }
}

/// Erases a user from the next stored events after a position.
struct EraseEvents: NodeCall {
    struct Answer: CallAnswer, Codable {
        var count = 0
        /// The events that must stay as they are, because they are on their way to the site.
        var undelivered = 0
        /// The position of the last event, if more may follow.
        var time: UInt64?
        var key: String?
    }

    static let topic: UInt8? = 22
    static var fields: [CallField<Self>] {
        [
            .init("user", \.user), .init("time", \.time), .init("key", \.key),
            .init("undelivered", \.undelivered),
        ]
    }
    var target: CallTarget { .primary }

    var user = ""
    var time: UInt64?
    var key: String?
    /// The events that the earlier steps have left; nil for none.
    var undelivered: Int?

    func answer(on node: AdminNode) async throws -> Answer {
        let store = try node.store()
        // That disk would get the erasure only after the answer, and its resync would begin anew.
        guard store.status.learners.isEmpty else {
            throw StoreFailure("a disk is catching up with the store; repeat this")
        }
        let erasures = StoredErasures(store: store)
        let hash = SiteEntry.hash(ofUser: user)
        let events = try await erasures.events(
            of: hash, after: EventPosition(time: time ?? 0, key: key ?? ""))
        let (count, left) = try await erasures.erase(hash, from: events, isForced: false)
        let last = events.count == StoredErasures.eventsPerStep ? events.last : nil
        if last == nil, left == 0, undelivered == nil {
            try await erasures.record(
                .erasure(of: hash, until: UInt64(clamping: SystemClock.seconds)))
            try await store.submit([.revoke(.erasureRecord)])
        }
        return Answer(count: count, undelivered: left, time: last?.time, key: last?.key)
    }
}
