import Glibc
import Testing

@testable import Monitoring
@testable import hokmd

/// Copies of what `/proc` and `/sys` show on machines and in containers of several kinds.
@Suite struct ControlGroupsTests {
    private static let unified =
        "35 24 0:30 / /sys/fs/cgroup rw,nosuid,nodev shared:9 - cgroup2 cgroup2 rw,nsdelegate"
    private static let other = "24 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw"

    /// Puts the files into a folder and reads the limits there.
    private func limits(_ files: [String: String]) throws -> (cores: Double?, memory: Double?) {
        var template = Array("/tmp/hokmd-groups-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        let root = String(
            decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        var made = [root]
        defer { for path in made.reversed() { remove(path) } }
        for (path, text) in files {
            var folder = root
            for part in path.split(separator: "/").dropLast() {
                folder += "/\(part)"
                if mkdir(folder, 0o700) == 0 { made.append(folder) }
            }
            let file = try #require(fopen(root + path, "w"))
            fputs("\(text)\n", file)
            fclose(file)
            made.append(root + path)
        }
        let groups = ControlGroups(root: root)
        return (groups.cores, groups.memoryBytes)
    }

    @Test func `a service is limited by its own group and by the slices above it`() throws {
        let found = try limits([
            "/proc/self/cgroup": "0::/games.slice/games-hokm.slice/hokmd.service",
            "/proc/self/mountinfo": "\(Self.other)\n\(Self.unified)",
            "/sys/fs/cgroup/games.slice/cpu.max": "150000 100000",
            "/sys/fs/cgroup/games.slice/memory.max": "max",
            "/sys/fs/cgroup/games.slice/games-hokm.slice/cpu.max": "max 100000",
            "/sys/fs/cgroup/games.slice/games-hokm.slice/memory.max": "1073741824",
            "/sys/fs/cgroup/games.slice/games-hokm.slice/hokmd.service/cpu.max": "400000 100000",
            "/sys/fs/cgroup/games.slice/games-hokm.slice/hokmd.service/memory.max": "2147483648",
        ])
        #expect(found.cores == 1.5)
        #expect(found.memory == 1_073_741_824)
    }

    @Test(arguments: ["games.slice", "games.slice/hokmd.service"])
    func `the memory at which the kernel slows a service down is a limit`(group: String) throws {
        let found = try limits([
            "/proc/self/cgroup": "0::/games.slice/hokmd.service",
            "/proc/self/mountinfo": Self.unified,
            "/sys/fs/cgroup/games.slice/hokmd.service/memory.max": "2147483648",
            "/sys/fs/cgroup/\(group)/memory.high": "268435456",
        ])
        #expect(found.memory == 268_435_456)
    }

    @Test func `an old memory controller shows the limit of a group out of sight`() throws {
        let found = try limits([
            "/proc/self/cgroup": "4:memory:/pod/4f1c",
            "/proc/self/mountinfo":
                "730 725 0:33 /pod/4f1c /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory",
            "/sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712",
            "/sys/fs/cgroup/memory/memory.stat":
                "rss 4096\nhierarchical_memory_limit 536870912\nhierarchical_memsw_limit 1073741824",
        ])
        #expect(found.memory == 536_870_912)
    }

    @Test func `a container whose own group is the root sees its limits`() throws {
        let found = try limits([
            "/proc/self/cgroup": "0::/",
            "/proc/self/mountinfo":
                "720 719 0:30 / /sys/fs/cgroup ro,nosuid,nodev - cgroup2 cgroup rw",
            "/sys/fs/cgroup/cpu.max": "50000 100000", "/sys/fs/cgroup/memory.max": "268435456",
        ])
        #expect(found.cores == 0.5 && found.memory == 268_435_456)
    }

    @Test func `a container in the machine's own hierarchy sees its limits`() throws {
        let group = "/docker/4f1c"
        let found = try limits([
            "/proc/self/cgroup":
                "5:cpu,cpuacct:\(group)\n4:memory:\(group)\n1:name=systemd:\(group)\n0::\(group)",
            "/proc/self/mountinfo": """
            728 725 0:28 \(group) /sys/fs/cgroup/systemd ro master:11 - cgroup cgroup rw,name=systemd
            729 725 0:32 \(group) /sys/fs/cgroup/cpu,cpuacct ro master:16 - cgroup cgroup rw,cpu,cpuacct
            730 725 0:33 \(group) /sys/fs/cgroup/memory ro master:17 - cgroup cgroup rw,memory
            """,
            "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "250000",
            "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000",
            "/sys/fs/cgroup/memory/memory.limit_in_bytes": "536870912",
        ])
        #expect(found.cores == 2.5 && found.memory == 536_870_912)
    }

    /// systemd's hybrid: the unified hierarchy has no controllers, and the old ones have them all.
    @Test func `old controllers count beside a unified hierarchy, with all groups above`() throws {
        let found = try limits([
            "/proc/self/cgroup": "4:memory:/jobs/hokmd\n1:cpu:/jobs/hokmd\n0::/jobs/hokmd",
            "/proc/self/mountinfo": """
            33 32 0:30 / /sys/fs/cgroup/cpu rw,relatime - cgroup cgroup rw,cpu
            34 32 0:31 / /sys/fs/cgroup/cpuacct rw,relatime - cgroup cgroup rw,cpuacct
            36 32 0:33 / /sys/fs/cgroup/memory rw,relatime - cgroup cgroup rw,memory
            42 32 0:39 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw
            """,
            "/sys/fs/cgroup/cpu/jobs/hokmd/cpu.cfs_quota_us": "-1",
            "/sys/fs/cgroup/cpu/jobs/hokmd/cpu.cfs_period_us": "100000",
            "/sys/fs/cgroup/cpu/jobs/cpu.cfs_quota_us": "20000",
            "/sys/fs/cgroup/cpu/jobs/cpu.cfs_period_us": "10000",
            "/sys/fs/cgroup/memory/jobs/hokmd/memory.limit_in_bytes": "9223372036854771712",
            "/sys/fs/cgroup/memory/jobs/memory.limit_in_bytes": "1048576000",
            "/sys/fs/cgroup/unified/jobs/hokmd/cgroup.procs": "1",
        ])
        #expect(found.cores == 2 && found.memory == 1_048_576_000)
    }

    @Test(arguments: ["0::/../../init.scope", "0::/elsewhere", "nonsense", ""])
    func `a group out of sight leaves the limits of the nearest that is seen`(group: String) throws
    {
        let found = try limits([
            "/proc/self/cgroup": group, "/proc/self/mountinfo": Self.unified,
            "/sys/fs/cgroup/cpu.max": "300000 100000", "/sys/fs/cgroup/memory.max": "max",
        ])
        #expect(found.cores == (group.hasPrefix("0::") ? 3 : nil) && found.memory == nil)
    }

    @Test(arguments: ["max 100000", "0 100000", "5 0", "x y", "5", "", "nan 5", "inf 5"])
    func `unlimited and invalid values give no limit`(text: String) throws {
        let found = try limits([
            "/proc/self/cgroup": "0::/", "/proc/self/mountinfo": Self.unified,
            "/sys/fs/cgroup/cpu.max": text, "/sys/fs/cgroup/memory.max": text,
        ])
        #expect(found.cores == nil && found.memory == (text == "5" ? 5 : nil))
    }
}
