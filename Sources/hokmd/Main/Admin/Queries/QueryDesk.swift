import Link
import Monitoring
import RoomMessages
import StoreRuntime

/// Answers the requests of all nodes with the data of this one.
struct QueryDesk: Sendable {
    let queries: NodeQueries
    let game: RunningGame
    let scaler: ScalerRuntime?
    let history: SharedHistory
    let audit: AuditTrail
    let revocations: RevocationFollower
    let revenue: RevenueDesk

    func answer(_ request: NodeRequest) async -> NodeAnswer {
        switch request {
        case .query(let query): return await answer(query)
        case .post(let event): return await storeQueries.store(event, in: game.store)
        case .adopt(let page): return await FileExport.storeHere(page, in: game.store, queries)
        case .match(let bytes): return await answer(match: bytes)
        case .record(let events):
            guard let scaler = scaler?.service else { return scalerIsStarting }
            scaler.record(events)
            return .json(Array("{}".utf8))
        }
    }

    private func answer(_ query: NodeQuery) async -> NodeAnswer {
        switch query.topic {
        case .nodeHistory:
            return history.answerAboutNode(range: query.parameters["range"] ?? "24h")
        case _ where query.isLive: return history.answerAboutLastHour()
        case .audit: return await ScalerAudit.answer(query, with: audit.log, on: queries.name)
        case .challenge:
            return await ACMEChallenges.answer(query, from: game.parts?.players?.acmeWebroot)
        case .runningMatches:
            return await RunningMatchList(queries: queries).answer(query, with: game.parts?.rooms)
        case .rooms:
            return await RoomFinder(queries: queries, service: game.parts?.rooms).answer(query)
        case .revoked:
            let hasUnsentFiles = game.parts?.importer?.files.hasUnsent == true
            return await revocations.receive(query, hasUnsentFiles: hasUnsentFiles)
        case .revenue:
            return await revenue.answer(field: query.parameters["field"] ?? "", with: game.store)
        case .costs: return await revenue.adding(to: askOwnScaler(query))
        case .formerRooms:
            return game.parts?.importer?.files.rooms(for: query)
                ?? .refused(.unavailable, "\(queries.name) is starting")
        case _ where query.isForStore: return await storeQueries.answer(query, with: game.store)
        default: return await askOwnScaler(query)
        }
    }

    private func answer(match bytes: [UInt8]) async -> NodeAnswer {
        guard let request = try? MatchRequest(decoding: bytes.span.bytes) else {
            return .refused(.unsupported, "\(queries.name) can't read the request")
        }
        let answer = await game.parts?.rooms?.answer(request)
        return .json((answer ?? .unavailable("\(queries.name) is starting")).encode())
    }

    private var storeQueries: StoreQueries { StoreQueries(queries: queries) }

    private func askOwnScaler(_ query: NodeQuery) async -> NodeAnswer {
        await scaler?.service?.answer(query) ?? scalerIsStarting
    }

    private var scalerIsStarting: NodeAnswer {
        .refused(.unavailable, "the scaler of \(queries.name) is starting")
    }
}
