/// Every kind of event that a node's state machines count. The cluster's count is the sum over its nodes.
///
/// Metrics, reports between nodes and histories all iterate over this table.
public enum Counter: Int, CaseIterable, Sendable {
    // The counters that histories keep. Their raw values are positions in reports and files, so a
    // new one goes to the end of this group.
    case matchesStarted, matchesCompleted, matchesAbandoned, matchesLost, roomsTakenOver, roomsLost
    case upgrades, resumesDone, resumesFailed, messages, errorsSent
    case refusedConnectionLimit, refusedAddressLimit, refusedOrigin
    case visitors, returnedWithinDay, returnedWithinWeek, answeredInTime, answersMissed
    case serverErrors, seatsLeft, roomsRestored, roomsDealtAnew, secondsDown, namesReported

    case connectionsAccepted, connectionsLost, requests, lossNotices, resumesExpired, visitorsNew
    case refusedOverload, refusedUpgrade, badRequests, badProxyHeaders, headTimeouts, headsTooLarge
    case protocolErrors, messagesTooBig, binaryRefused, invalidText, slowReaders, silent, idle
    case rateLimited, tooManyMessages, heldTooLong, refusedRoomLimit, refusedTryLimit
    case namesRefused, chatRefused

    case roomsOpened, roomsEnded, roomsGivenAway, roomsStoredTooLong, roomsKeptPastExpiry
    case roomsWithStaleCopies, roomsBroken, pauses, commits, inputs, refusedArrivals
    case copiesSent, copyBytesSent, copiesSentWhole, copiesRefused, copiesUnreadable
    case recordsUnusable

    case linksDialled, linksUp, linksDown, linksRefused, linksRefusedAtLimit, linksFailed
    case linksSilent, linksOverflowed, linkWrites, linkBytesSent, linkBytesReceived
    case framesSent, framesUnsent

    case packetsSent, packetBytesSent, packetsReceived, packetBytesReceived, sendErrors
    case challengesSent, probes, probesFailed, suspicions, refutations, failures, syncs, exchanges
    case lateWakeups, packetsMalformed, packetsForeign, packetsReplayed, packetsFormerInstance
    case packetsUndecodable, packetsUnproven, packetsOtherVersion, challengesRefused
    case outboxOverflows, eventOverflows

    case decisions, launches, launchesFailed, drains, terminations, replaced, rollBacks, takeOvers
    case orphans, inputsIgnored, clockSteps, rolloutsStarted, rolloutsCompleted, rolloutsRolledBack

    /// The counters that reports carry and histories keep.
    public static let kept = allCases.filter { $0.row.historyName != nil }

    public var row: CounterRow {
        switch self {
        case .connectionsAccepted:
            .gateway("connections_accepted", "Connections to the player port that were accepted.")
        case .connectionsLost:
            .gateway("connections_lost", "Connections that ended without a WebSocket close frame.")
        case .requests: .gateway("requests", "HTTP requests at the player port.")
        case .upgrades:
            .gateway("upgrades", "Connections upgraded to WebSocket.").kept("connections_new")
        case .messages: .gateway("messages", "Messages from players.").kept("messages")
        case .errorsSent: .gateway("errors", "Error messages sent to players.").kept("refused")
        case .lossNotices:
            .gateway("loss_notices", "Players who were told that their room is lost.")
        case .serverErrors:
            .gateway(
                "server_errors", "Requests and connections that full or missing servers ended."
            )
            .kept("server_errors")
        case .seatsLeft: .gateway("seats_left", "Seats that players gave up.").kept("seats_left")
        case .namesReported:
            .gateway("names_reported", "Names that players reported.").kept("names_reported")
        case .resumesDone: .resume("done").kept("resumes_done")
        case .resumesFailed: .resume("failed").kept("resumes_failed")
        case .resumesExpired: .resume("expired")
        case .answeredInTime: .answer("in_time").kept("requests_in_time")
        case .answersMissed: .answer("missed").kept("requests_missed")
        case .visitors: .init(.gateway, "visitors", "Browsers, once a day each.").kept("visitors")
        case .visitorsNew: .init(.gateway, "visitors_new", "Browsers on their first visit.")
        case .returnedWithinDay: .visitorBack("1d").kept("returned_1d")
        case .returnedWithinWeek: .visitorBack("7d").kept("returned_7d")
        case .refusedConnectionLimit:
            .refusal("refused_connection_limit").kept("turned_away_connection_limit")
        case .refusedAddressLimit:
            .refusal("refused_address_limit").kept("turned_away_address_limit")
        case .refusedOrigin: .refusal("refused_origin").kept("turned_away_origin")
        case .refusedOverload: .refusal("refused_overload")
        case .refusedUpgrade: .refusal("refused_upgrade")
        case .badRequests: .refusal("bad_requests")
        case .badProxyHeaders: .refusal("bad_proxy_headers")
        case .headTimeouts: .refusal("head_timeouts")
        case .headsTooLarge: .refusal("heads_too_large")
        case .protocolErrors: .refusal("protocol_errors")
        case .messagesTooBig: .refusal("messages_too_big")
        case .binaryRefused: .refusal("binary_refused")
        case .invalidText: .refusal("invalid_text")
        case .slowReaders: .refusal("slow_readers")
        case .silent: .refusal("silent")
        case .idle: .refusal("idle")
        case .rateLimited: .refusal("rate_limited")
        case .tooManyMessages: .refusal("too_many_messages")
        case .heldTooLong: .refusal("held_too_long")
        case .refusedRoomLimit: .refusal("refused_room_limit")
        case .refusedTryLimit: .refusal("refused_try_limit")
        case .namesRefused: .refusal("names_refused")
        case .chatRefused: .refusal("chat_refused")

        case .matchesStarted:
            .server("matches_started", "Matches that started here.").kept("matches_started")
        case .matchesCompleted: .matchEnd("completed").kept("matches_completed")
        case .matchesAbandoned: .matchEnd("abandoned").kept("matches_abandoned")
        case .matchesLost: .matchEnd("lost").kept("matches_lost")
        case .roomsOpened: .server("rooms_opened", "Rooms that were opened here.")
        case .roomsEnded: .server("rooms_ended", "Rooms that have ended here.")
        case .roomsTakenOver:
            .server("rooms_taken_up", "Rooms taken over from other servers.").kept("rooms_moved")
        case .roomsGivenAway: .server("rooms_given_away", "Rooms handed over to other servers.")
        case .roomsLost:
            .server("rooms_lost", "Rooms that ended because their newest state was lost.")
                .kept("rooms_move_failed")
        case .roomsWithStaleCopies: .server("rooms_stale", "Lost rooms with only stale copies.")
        case .roomsStoredTooLong: .server("rooms_expired", "Lost rooms that were stored too long.")
        case .roomsKeptPastExpiry:
            .server("rooms_kept_past_expiry", "Rooms that were kept because a clock may be wrong.")
        case .roomsRestored:
            .server("rooms_restored", "Rooms that continued from a disk.").kept("rooms_restored")
        case .roomsDealtAnew:
            .server("rooms_dealt_anew", "Restored rooms whose hand was dealt anew.")
                .kept("rooms_dealt_anew")
        case .roomsBroken: .server("rooms_broken", "Rooms that broke an invariant.")
        case .pauses: .server("room_pauses", "Pauses reported to players.")
        case .commits: .server("commits", "Moves and other changes that were committed.")
        case .inputs: .server("inputs", "Player inputs that rooms received.")
        case .refusedArrivals:
            .server("arrivals_refused", "Joins, resumes and spectators that were refused.")
        case .copiesSent: .server("replication_copies", "Copies sent to successors.")
        case .copyBytesSent: .server("replication_bytes", "Bytes of copies, compressed.")
        case .copiesSentWhole:
            .server("replication_whole_copies", "Copies sent without a base state.")
        case .copiesRefused: .server("replication_refused", "Copies a successor refused.")
        case .copiesUnreadable:
            .server("replication_unreadable", "Received copies that could not be decoded.")
        case .recordsUnusable:
            .server("replication_unusable_records", "Copies from which no room could be restored.")

        case .linksDialled: .server("link_dialled", "Outgoing link attempts.")
        case .linksUp: .server("link_up", "Links that were established.")
        case .linksDown: .server("link_down", "Established links that ended.")
        case .linksRefused: .server("link_refused", "Incoming link attempts that failed.")
        case .linksRefusedAtLimit:
            .server("link_refused_at_limit", "Incoming link attempts beyond their limit.")
        case .linksFailed: .server("link_failed", "Outgoing link attempts that failed.")
        case .linksSilent: .server("link_silent", "Links that timed out.")
        case .linksOverflowed: .server("link_overflowed", "Links whose queue was full.")
        case .linkWrites: .server("link_writes", "Writes to links, each with the frames of a turn.")
        case .linkBytesSent: .server("link_sent_bytes", "Bytes sent on links.")
        case .linkBytesReceived: .server("link_received_bytes", "Bytes received on links.")
        case .framesSent: .server("link_sent_frames", "Frames sent on links.")
        case .framesUnsent: .server("link_unsent_frames", "Frames for which there was no link.")

        case .packetsSent: .gossip("packets_sent", "Packets that were sent.")
        case .packetBytesSent: .gossip("sent_bytes", "Bytes of packets that were sent.")
        case .packetsReceived: .gossip("packets_received", "Packets that were received.")
        case .packetBytesReceived: .gossip("received_bytes", "Bytes of packets that were received.")
        case .sendErrors: .gossip("send_errors", "Packets that could not be sent.")
        case .challengesSent: .gossip("challenges_sent", "Challenges to unknown senders.")
        case .probes: .gossip("probes", "Probes of members.")
        case .probesFailed: .gossip("probes_failed", "Probes without an answer in time.")
        case .suspicions: .gossip("suspicions", "Members that were suspected.")
        case .refutations: .gossip("refutations", "Suspicions of this node that it refuted.")
        case .failures: .gossip("failures", "Members that were declared failed.")
        case .syncs: .gossip("syncs", "Exchanges of the whole member list.")
        case .exchanges: .gossip("exchanges", "Exchanges over TCP.")
        case .lateWakeups:
            .gossip("late_wakeups", "Timers that fired so late that this node may have stalled.")
        case .packetsMalformed: .droppedPacket("malformed")
        case .packetsForeign: .droppedPacket("foreign")
        case .packetsReplayed: .droppedPacket("replayed")
        case .packetsFormerInstance: .droppedPacket("former_life")
        case .packetsUndecodable: .droppedPacket("undecodable")
        case .packetsUnproven: .droppedPacket("unproven")
        case .packetsOtherVersion: .droppedPacket("other_version")
        case .challengesRefused: .droppedPacket("challenge_refused")
        case .outboxOverflows: .overflow("outbox")
        case .eventOverflows: .overflow("events")

        case .decisions: .scaler("decisions", "Decisions, also those to do nothing.")
        case .launches: .scaler("launches", "Launches that were requested.")
        case .launchesFailed: .scaler("launch_failures", "Servers that did not become ready.")
        case .drains: .scaler("drains", "Servers that were asked to give their rooms away.")
        case .terminations: .scaler("terminations", "Servers that were ended.")
        case .replaced: .scaler("replacements", "Servers that died and were replaced.")
        case .rollBacks: .scaler("rollbacks", "Versions that were given up.")
        case .takeOvers: .scaler("takeovers", "How often this node's scaler began to act.")
        case .orphans: .scaler("orphans", "Listed servers that the scaler had no record of.")
        case .inputsIgnored:
            .scaler("ignored_inputs", "Late answers, outdated states and invalid load values.")
        case .clockSteps: .scaler("clock_steps", "Changes of the clock, and stalls of the process.")
        case .rolloutsStarted: .init(.scaler, "rollouts_started", "Rollouts that were started.")
        case .rolloutsCompleted: .rolloutEnd("completed")
        case .rolloutsRolledBack: .rolloutEnd("rolled-back")

        case .secondsDown:
            .init(.cluster, "down_seconds", "The length of outages.").kept("down_seconds")
        }
    }
}
