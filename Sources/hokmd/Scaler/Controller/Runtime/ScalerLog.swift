internal import Logging
internal import Monitoring
internal import Policy

/// Writes the scaler's events to the log, the audit log and the metrics.
struct ScalerLog {
    let log: Logger
    let ports: ScalerPorts

    func write(_ entry: ScalerLogEntry) {
        switch entry {
        case .decided(let decision):
            log.log(
                level: decision.target != decision.current ? .info : .debug, "decision",
                metadata: ["decision": "\(decision.line)"])
        case .actionStarted(let action):
            log.notice("scaling", metadata: Self.metadata(action.fields))
        case .actionEnded(let action, let outcome, let place): write(outcome, of: action, at: place)
        case .rollout(let status):
            log.log(
                level: status.hasFailed ? .warning : .notice, "rollout",
                metadata: Self.metadata(status.fields))
            ports.auditEvent("rollout", status.fields)
        case .rolloutSkipped(let version):
            log.notice(
                "rollout not started",
                metadata: ["version": "\(version)", "reason": "the scaler may not act"])
        case .released(let instance):
            let reason = "the provisioner does not list it, so the scaler leaves it alone"
            log.warning(
                "server released", metadata: ["server": "\(instance)", "reason": "\(reason)"])
            ports.auditEvent("server released", [("server", instance.name), ("reason", reason)])
        case .forgotten(let node):
            log.notice("failed server forgotten", metadata: ["node": "\(node)"])
        case .alarm(let alarm, let isRaised, let text): write(alarm, isRaised: isRaised, text: text)
        case .policyLoaded(let file, let name):
            note("policy loaded", [("file", file), ("policy", name)])
        case .policyRefused(let file, let reason):
            ports.auditEvent("policy refused", [("file", file), ("reason", reason)])
        case .listFailed(let reason):
            log.warning("servers not listed", metadata: ["reason": "\(reason)"])
        case .saveFailed(let reason):
            log.error("scaler's state not saved", metadata: ["reason": "\(reason)"])
        case .invalidState(let scaler):
            log.warning("cannot decode another scaler's state", metadata: ["from": "\(scaler)"])
        case .stateTooLarge(let bytes):
            log.error("scaler's state is too large for a link", metadata: ["bytes": "\(bytes)"])
        }
    }

    /// Writes an event to the log and to the audit log.
    func note(_ event: String, _ fields: ScalerPorts.Fields) {
        log.notice("\(event)", metadata: Self.metadata(fields))
        ports.auditEvent(event, fields)
    }

    private func write(_ alarm: AlarmKind, isRaised: Bool, text: String?) {
        var fields: ScalerPorts.Fields = [
            ("alarm", alarm.definition.logged ?? alarm.rawValue), ("name", alarm.nameInScaler),
        ]
        if let text { fields.append(("text", text)) }
        log.log(
            level: !isRaised ? .notice : alarm.severity == .critical ? .error : .warning,
            isRaised ? "alarm" : "alarm over",
            metadata: Self.metadata(fields))
        ports.auditEvent(isRaised ? "scaler alarm" : "scaler alarm over", fields)
    }

    private func write(_ outcome: ScalerAction.Outcome, of action: ScalerAction, at place: String) {
        var fields = action.fields
        if !place.isEmpty { fields.append(("place", place)) }
        switch outcome {
        case .done: fields.append(("outcome", "done"))
        case .failed(let reason):
            log.error(
                "scaling failed",
                metadata: ["action": "\(action.id)", "reason": "\(reason)"])
            fields += [("outcome", "failed"), ("why", reason)]
        case .unknown(let reason):
            log.warning(
                "scaling outcome unknown",
                metadata: ["action": "\(action.id)", "reason": "\(reason)"])
            fields += [("outcome", "unknown"), ("why", reason)]
        }
        ports.auditEvent("scaling ended", fields)
        ports.count(action, outcome)
    }

    private static func metadata(_ fields: ScalerPorts.Fields) -> Logger.Metadata {
        Logger.Metadata(fields.map { ($0.key, "\($0.value)") }) { first, _ in first }
    }
}

/// The fields of an action in the log and in the audit log.
extension ScalerAction {
    var fields: ScalerPorts.Fields {
        [("action", "\(id)"), ("attempt", "\(attempt)"), ("reason", reason)]
            + (version.map { [("version", $0)] } ?? [])
    }
}
