internal import Platform

/// The control groups that limit this process: its own and those above it, in version 1 and 2.
///
/// A group's folder is the mount point of its hierarchy (proc(5), `mountinfo`) followed by the
/// group's path (cgroups(7), `/proc/self/cgroup`). In a container, the mount often shows only a
/// part of the hierarchy, or the paths begin at the container's own group. Then most limits of the
/// groups above it can't be read.
package struct ControlGroups {
    /// Folders in the unified hierarchy (version 2), and in the hierarchies of the version 1 controllers. The
    /// process's own group is first.
    private let unified: [String]
    private let processor: [String]
    private let memory: [String]

    /// - Parameter root: the folder that contains `/proc` and `/sys`. Tests pass one with copies of
    ///   the files.
    package init(root: String = "") {
        let mounts = Self.lines("\(root)/proc/self/mountinfo").compactMap(Mount.init)
        var unified: [String] = []
        var old: [Substring: [String]] = [:]
        for line in Self.lines("\(root)/proc/self/cgroup") {
            // The format is `4:memory:/path`. In version 2 the list of controllers is empty.
            let parts = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard parts.count == 3 else { continue }
            for controller in parts[1].split(separator: ",", omittingEmptySubsequences: false) {
                guard let mount = mounts.first(where: { $0.has(controller) }) else { continue }
                let folders = mount.folders(of: parts[2]).map { root + $0 }
                if controller.isEmpty { unified = folders } else { old[controller] = folders }
            }
        }
        self.unified = unified
        processor = old["cpu"] ?? []
        memory = old["memory"] ?? []
    }

    /// The CPU limit in cores, possibly a fraction; nil if there is none.
    var cores: Double? {
        let unified = unified.compactMap { folder -> Double? in
            // The file contains `max 100000`, or the allowed microseconds and the length of the
            // period.
            let words = Self.lines("\(folder)/cpu.max").first?.split(separator: " ") ?? []
            return words.count == 2 ? Self.share(words[0], of: words[1]) : nil
        }
        let old = processor.compactMap { folder -> Double? in
            guard let quota = Self.lines("\(folder)/cpu.cfs_quota_us").first,
                let period = Self.lines("\(folder)/cpu.cfs_period_us").first
            else { return nil }
            return Self.share(quota, of: period)
        }
        return (unified + old).min()
    }

    /// The memory limit; nil if there is none. Version 1 has a very large number instead, which
    /// exceeds the memory of any machine.
    ///
    /// `memory.high` counts too: above it, the kernel slows the process down until it hardly runs.
    var memoryBytes: Double? {
        let files =
            unified.flatMap { ["\($0)/memory.max", "\($0)/memory.high"] }
            + memory.map { "\($0)/memory.limit_in_bytes" }
        let limits = files.compactMap { Self.lines($0).first } + [inheritedMemory].compactMap { $0 }
        return limits.compactMap { Double($0) }.filter { $0 > 0 && $0.isFinite }.min()
    }

    /// The lowest memory limit in version 1, also of the groups that the mount does not show.
    private var inheritedMemory: Substring? {
        guard let own = memory.first else { return nil }
        let line = Self.lines("\(own)/memory.stat").first {
            $0.hasPrefix("hierarchical_memory_limit ")
        }
        return line?.split(separator: " ").last
    }

    /// Nil for `max`, and for -1, which means no limit in version 1.
    private static func share(_ quota: Substring, of period: Substring) -> Double? {
        guard let quota = Double(quota), let period = Double(period), quota > 0, period > 0,
            quota.isFinite, period.isFinite
        else { return nil }
        return quota / period
    }

    private static func lines(_ path: String) -> [Substring] {
        File.content(path, bytesMax: 1 << 20).split(separator: "\n")
    }
}

/// A mount point of a control group hierarchy.
private struct Mount {
    /// The group that is the root of the mount.
    private let group: Substring
    private let point: String
    private let isUnified: Bool
    private let options: [Substring]

    /// Parses a line of `mountinfo`: `33 32 0:30 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu`,
    /// with any number of fields before the dash. Returns nil for other file systems.
    init?(_ line: Substring) {
        let fields = line.split(separator: " ")
        guard let dash = fields.firstIndex(of: "-"), dash >= 6, fields.count > dash + 3,
            ["cgroup", "cgroup2"].contains(fields[dash + 1])
        else { return nil }
        group = fields[3]
        point = String(fields[4])
        isUnified = fields[dash + 1] == "cgroup2"
        options = fields[dash + 3].split(separator: ",")
    }

    /// - Parameter controller: empty for the unified hierarchy.
    func has(_ controller: Substring) -> Bool {
        controller.isEmpty ? isUnified : !isUnified && options.contains(controller)
    }

    /// The folders of a group and of the groups above it, as far as the mount shows them.
    func folders(of path: Substring) -> [String] {
        var parts = path.split(separator: "/")
        let top = group.split(separator: "/")
        // If the group is outside the mount, the mount's root is the nearest group that can be
        // read.
        parts = parts.starts(with: top) ? Array(parts.dropFirst(top.count)) : []
        if parts.contains("..") { parts = [] }
        return (0...parts.count).reversed().map { count in
            ([Substring(point)] + parts.prefix(count)).joined(separator: "/")
        }
    }
}

/// The CPU and memory that this process may use. Control groups and an ECS task can limit it to less
/// than the machine has.
package struct Machine {
    /// CPU seconds per second, possibly a fraction of a core.
    package let cores: Double
    /// Nil if unknown.
    package let memoryBytes: Double?

    package init(_ groups: ControlGroups = ControlGroups(), task: TaskLimits = .current) {
        cores = min(MachineMetrics.cores, groups.cores ?? .infinity, task.cores ?? .infinity)
        let memoryLimits = [MachineMetrics.memoryBytes, groups.memoryBytes, task.memoryBytes]
        memoryBytes = memoryLimits.compactMap { $0 }.min()
    }

    /// The number of threads that can use all cores. A fraction of a core counts as one.
    package var threads: Int { max(1, Int(cores.rounded(.up))) }

    package var families: [MetricFamily] {
        let limits: [(String, String, Double?)] = [
            ("hokmd_cpu_limit_cores", "The cores of the control group or the machine.", cores),
            (
                "hokmd_memory_limit_bytes", "The memory of the control group or the machine.",
                memoryBytes
            ),
        ]
        return limits.compactMap { name, help, value in
            value.map { MetricFamily(name, .gauge, help, $0) }
        }
    }
}
