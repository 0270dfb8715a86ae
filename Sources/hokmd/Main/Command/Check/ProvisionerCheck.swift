import Glibc
import NIOCore
import NIOPosix
import Policy
import Provisioners
import Text

/// Checks whether the scaler can use its provisioner. It changes nothing there.
struct ProvisionerCheck {
    let settings: Settings

    private static let subject = "provisioner"

    /// Root may do anything, but the service's user counts.
    private var asService: [String] {
        geteuid() == 0 && settings.config?.text == PackageService.configuration
            ? ["/sbin/runuser", "-u", PackageService.user, "--"] : []
    }

    func findings() async -> [CheckFinding] {
        guard settings.mode.hasScaler, let policy = try? settings.scalingPolicy(),
            let plan = try? ProvisionerPlan(policy.provisioner)
        else { return [] }
        let acts = !settings.dryRun && policy.mode == .act
        switch plan {
        case .process: return []
        case .systemd(let units): return [await permission(for: units, acts: acts)]
        case .command(var script):
            script.words = asService + script.words
            let listed = await list(of: .command(script), failure: acts ? .error : .warning)
            guard settings.keyFile == nil else { return [listed] }
            let text = "no other machine can join without a key-file; hokmd invite makes one"
            return [listed, CheckFinding(Self.subject, .warning, text)]
        // The file may be meant for another machine, where the engine runs.
        case .docker, .kubernetes, .nomad, .ecs: return [await list(of: plan, failure: .warning)]
        }
    }

    private func list(of plan: ProvisionerPlan, failure: CheckFinding.Outcome) async -> CheckFinding
    {
        let context = ProvisionerContext(
            cluster: settings.cluster.text, loop: NIOSingletons.posixEventLoopGroup.next(),
            environment: EnvironmentVariables.value)
        let provisioner = plan.makeProvisioner(in: context) { _ in
            preconditionFailure("processes need no check")
        }
        do throws(ProvisionerError) {
            let count = try await provisioner.list().count
            return CheckFinding(Self.subject, .ok, "lists \(Quantities.counted(count, "node"))")
        } catch { return CheckFinding(Self.subject, failure, "\(error)") }
    }

    private func permission(for units: ProvisionerPlan.Units, acts: Bool) async -> CheckFinding {
        var units = units
        if units.systemctl == ["systemctl"] {
            // The file may be meant for another machine.
            guard PackageService.isSystemdRunning else {
                return CheckFinding(Self.subject, .warning, "systemd does not run here")
            }
            units.systemctl = asService + units.systemctl
        }
        do throws(ProvisionerError) {
            try await SystemdProvisioner(units).checkPermission()
            return CheckFinding(Self.subject, .ok, "systemd: may control \(units.template)*")
        } catch { return CheckFinding(Self.subject, acts ? .error : .warning, "\(error)") }
    }
}
