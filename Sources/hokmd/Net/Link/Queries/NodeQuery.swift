/// A request to an admin port that another node may have to answer.
package struct NodeQuery: Hashable, Sendable {
    /// The numbers are part of the link protocol.
    package enum Topic: UInt8, CaseIterable, Sendable {
        /// The cluster's load over time, from a scaler.
        case history = 1
        case events = 2
        case costs = 3
        case policies = 4
        /// The instances and decisions of a scaler.
        case scaling = 5
        /// Puts another policy in force. Only the acting scaler receives it.
        case switchPolicy = 6
        /// The figures of the node that receives the query.
        case nodeHistory = 7
        /// The running or the latest rollout, from a scaler.
        case rollout = 8
        /// Starts, pauses, resumes or undoes a rollout. Only the acting scaler receives it.
        case changeRollout = 9
        /// An entry of a launched server for a scaler's audit log.
        case audit = 10
        /// A page of the ended matches, from the store's primary.
        case matches = 11
        /// The state of the deliveries to the site, from a replica.
        case webhooks = 12
        /// Sends a test event to the site.
        case testWebhook = 13
        /// Sends stored events to the site again.
        case resendWebhook = 14
        /// The sum of an amount in the `ref` of recent results, from the store's primary.
        case revenue = 15
        /// The answer to an ACME challenge, from the balancer whose client has written it.
        case challenge = 16
        /// Ends the delivery of stored events.
        case giveUpWebhook = 17
        /// A page of the matches that have no result yet, from a server.
        case runningMatches = 18
        /// Stores that a user's earlier tokens are refused.
        case revoke = 19
        /// A page of these revocations, from the store's primary.
        case revocations = 20
        /// Tells a node of a revocation that has just been stored.
        case revoked = 21
        /// Erases a user from the stored results and events.
        case erase = 22
        /// The edition of the scaling policy that a scaler offers.
        case policyEdition = 23
        /// A page of the store's rows for a backup, from its primary.
        case backup = 24
        /// Has the store's primary go on with a database that it has refused.
        case recoverDatabase = 25
        /// A part of the rooms that a node has in the files of release 0.3.0, for the store's primary.
        case formerRooms = 26
        /// A page of a server's rooms, or one of them.
        case rooms = 27
    }

    package var topic: Topic
    package var parameters: [String: String]

    package init(_ topic: Topic, _ parameters: [String: String] = [:]) {
        self.topic = topic
        self.parameters = parameters
    }

    /// Whether the query is for the cluster's last hour, which every node stores.
    package var isLive: Bool { topic == .history && parameters["range"] == "live" }

    package var isForStore: Bool {
        [
            .matches, .webhooks, .testWebhook, .resendWebhook, .giveUpWebhook, .revenue, .revoke,
            .revocations, .erase, .backup, .recoverDatabase,
        ].contains(topic)
    }
}
