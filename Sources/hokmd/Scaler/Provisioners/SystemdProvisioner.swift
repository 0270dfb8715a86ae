package import Core
internal import JSON
internal import Platform

/// Runs servers as instances of a systemd template unit, `hokmd-server@NAME.service`. systemd
/// starts, isolates and logs them. The unit, not the scaler, defines how a server is started and
/// which cluster it joins.
package struct SystemdProvisioner: Provisioner {
    private let units: ProvisionerPlan.Units
    /// Where the package's unit makes a state directory for each server.
    private let serversFolder: String

    private static let inherited = [
        "PATH", "HOME", "LANG", "XDG_RUNTIME_DIR", "DBUS_SESSION_BUS_ADDRESS",
    ]
    private static let suffix = ".service"

    package init(_ units: ProvisionerPlan.Units, serversFolder: String = "/var/lib/hokmd/servers") {
        precondition(!units.systemctl.isEmpty, "the command must name a program")
        self.units = units
        self.serversFolder = serversFolder
    }

    package func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        precondition(request.instance.isPlain, "invalid server name: \(request.instance)")
        let unit = unit(request.instance)
        // Does not wait until the server is ready: the cluster shows that.
        _ = try await systemctl(["start", "--no-block", unit])
        return unit
    }

    package var hasPrivateList: Bool { true }

    package func list() async throws(ProvisionerError) -> [ListedInstance] {
        let output = try await systemctl([
            "list-units", "\(units.template)*\(Self.suffix)", "--all", "--output=json",
            "--no-pager",
        ])
        return try parse(output)
    }

    package func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        // The server may need time to leave the cluster. `list` contains it until it has ended.
        _ = try await systemctl(["stop", "--no-block", unit(instance)])
    }

    /// A server without a folder here may run on the machine of another scaler.
    package func responsible(for servers: Set<NodeID>) -> Set<NodeID> {
        let packaged = ProvisionerPlan.Units()
        guard units.template == packaged.template, units.systemctl == packaged.systemctl else {
            return servers
        }
        let names = (try? Folder.names(in: serversFolder)) ?? []
        return servers.intersection(names.map { NodeID(name: $0) })
    }

    /// Stops a server that does not run, which needs the same permission as a launch.
    package func checkPermission() async throws(ProvisionerError) {
        try await terminate(InstanceID("auto-permission-check"))
    }

    private func unit(_ instance: InstanceID) -> String {
        "\(units.template)\(instance)\(Self.suffix)"
    }

    /// `[{"unit":"hokmd-server@auto-1.service","load":"loaded","active":"active",…},…]`
    private func parse(_ output: [UInt8]) throws(ProvisionerError) -> [ListedInstance] {
        guard let value = try? JSONValue.parse(output), let rows = value.array else {
            throw .invalidOutput("\(units.systemctl[0]) list-units did not print a JSON array")
        }
        var instances: [ListedInstance] = []
        for row in rows {
            guard let unit = row["unit"]?.string, let active = row["active"]?.string else {
                throw .invalidOutput(
                    "\(units.systemctl[0]) list-units: a row without unit or active")
            }
            // systemd lists units for a while after they have ended. A unit is also inactive while
            // its start waits for another unit, such as the scaler's own.
            let isQueued = ["start", "restart"].contains(row["job"]?.string)
            guard isQueued || !["inactive", "failed"].contains(active),
                unit.hasPrefix(units.template), unit.hasSuffix(Self.suffix)
            else { continue }
            let id = InstanceID(
                String(unit.dropFirst(units.template.count).dropLast(Self.suffix.count)))
            if id.isPlain { instances.append(ListedInstance(id: id)) }
        }
        return instances
    }

    private func systemctl(_ arguments: [String]) async throws(ProvisionerError) -> [UInt8] {
        let command = Command(
            words: units.systemctl, environment: Spawning.inherited(Self.inherited),
            timeMax: units.timeMax)
        let outcome = try await command.run(arguments)
        guard outcome.ending == .exit(0) else {
            let name = units.systemctl.first { $0.hasSuffix("systemctl") } ?? units.systemctl[0]
            throw .failed("\(name) \(arguments[0]) failed\(Self.reason(outcome))")
        }
        return outcome.output
    }

    private static func reason(_ outcome: Command.Outcome) -> String {
        // After the reason, systemctl prints where to look for details.
        let lines = String(decoding: outcome.errors, as: UTF8.self).split(separator: "\n")
        guard let line = lines.last(where: { !$0.hasPrefix("See ") }) else { return "" }
        let isDenied = ["Access denied", "authentication required", "PolicyKit", "bus: No such"]
            .contains { words in line.indices.contains { line[$0...].hasPrefix(words) } }
        let advice = isDenied ? "; the scaler needs polkitd, with the package's rule" : ""
        return ": \(line.prefix(200))\(advice)"
    }
}
