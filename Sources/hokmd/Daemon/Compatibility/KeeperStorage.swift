package import Delivery
import Gossip
import Logging
import StoreFile

// Lets keepers and ledgers stand in for the store. This file is deleted with them.

extension Settings {
    /// The ledger of a node that has a state directory.
    func makeLedger(webhook: SiteWebhook?, gossip: GossipService, log: Logger) -> LedgerService? {
        guard let folder = stateDirectory?.text else { return nil }
        var options = LedgerService.Options(folder: folder, sizeMax: site.resultsSize.bytes)
        if let site = webhook {
            (options.webhook, options.site) = (site.sender, site.address)
            options.events = site.events
        }
        options.announceFull = { isFull in gossip.update { $0.isLedgerFull = isFull } }
        return LedgerService(node: gossip.snapshot.own.id, options, logger: log)
    }
}

extension StoredLedger: ResultFile {
    package func hasResult(_ id: String) throws(StoreFailure) -> Bool {
        try entry(id)?.isResult == true
    }
}

extension LedgerService: ResultStore {
    var resultTotals: LedgerTotals { totals }

    var site: SiteWebhook? {
        options.webhook.map {
            SiteWebhook(sender: $0, address: options.site ?? "", events: options.events)
        }
    }

    func read<Value: Sendable>(
        _ body: @escaping @Sendable (any ResultReader) throws(StoreFailure) -> Value
    ) async throws -> Value {
        try await perform { storage throws(StoreFailure) in try body(storage) }
    }

    func committed<Value>(_ reads: () async throws -> Value) async throws -> Value {
        try await reads()
    }

    func post(_ event: SiteEntry) async throws {
        submit(.post(event))
        try await perform { storage throws(StoreFailure) in
            guard try storage.entry(event.key) != nil else { throw StoreFailure("not stored") }
        }
    }

    func resend(_ keys: [String], isFirst: Bool) async throws {
        try await perform { storage throws(StoreFailure) in
            for key in keys { try storage.reschedule(key, due: isFirst ? 0 : storage.now) }
        }
    }

    func giveUp(_ keys: [String]) async throws -> Int {
        try await perform { storage throws(StoreFailure) in
            try keys.count(where: storage.giveUp)
        }
    }

    func resumeDeliveries() { submit(.resume) }
}
