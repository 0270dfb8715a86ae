internal import JSON
internal import Platform

/// Runs servers as instances of a systemd template unit, `hokmd-server@NAME.service`. systemd
/// starts, isolates and logs them. The unit, not the scaler, defines how a server is started and
/// which cluster it joins.
package struct SystemdProvisioner: Provisioner {
    private let units: ProvisionerPlan.Units

    private static let inherited = [
        "PATH", "HOME", "LANG", "XDG_RUNTIME_DIR", "DBUS_SESSION_BUS_ADDRESS",
    ]
    private static let suffix = ".service"

    package init(_ units: ProvisionerPlan.Units) {
        precondition(!units.systemctl.isEmpty, "the command must name a program")
        self.units = units
    }

    package func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        precondition(request.instance.isPlain, "invalid server name: \(request.instance)")
        let unit = unit(request.instance)
        // Does not wait until the server is ready: the cluster shows that.
        _ = try await systemctl(["start", "--no-block", unit])
        return unit
    }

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
            let reason = outcome.lastErrorLine.map { ": \($0)" } ?? ""
            throw .failed("\(units.systemctl[0]) \(arguments[0]) failed\(reason)")
        }
        return outcome.output
    }
}
