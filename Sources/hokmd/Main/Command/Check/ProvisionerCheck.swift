import Glibc
import Policy
import Provisioners

/// Checks whether the scaler may start and stop its servers through systemd.
struct ProvisionerCheck {
    let settings: Settings

    func findings() async -> [CheckFinding] {
        guard settings.mode.hasScaler, let policy = try? settings.scalingPolicy(),
            case .systemd(var units)? = try? ProvisionerPlan(policy.provisioner)
        else { return [] }
        let subject = "provisioner"
        if units.systemctl == ["systemctl"] {
            // The file may be meant for another machine.
            guard PackageService.isSystemdRunning else {
                return [CheckFinding(subject, .warning, "systemd does not run here")]
            }
            // Root may do anything, but the service's user counts.
            if geteuid() == 0, settings.config?.text == PackageService.configuration {
                units.systemctl = ["/sbin/runuser", "-u", PackageService.user, "--", "systemctl"]
            }
        }
        do throws(ProvisionerError) {
            try await SystemdProvisioner(units).checkPermission()
            return [CheckFinding(subject, .ok, "systemd: may control \(units.template)*")]
        } catch {
            let acts = !settings.dryRun && policy.mode == .act
            return [CheckFinding(subject, acts ? .error : .warning, "\(error)")]
        }
    }
}
