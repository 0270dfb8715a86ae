internal import Glibc
internal import Platform

/// Resource usage of this process as the kernel reports it, under the names that Prometheus' own
/// clients use.
package struct ProcessMetrics: Equatable, Sendable {
    /// User and system time.
    package var cpuSeconds: Double
    package var residentBytes: Int
    package var descriptorsMax: Int
    package var threads: Int

    /// The current values.
    package static var current: ProcessMetrics {
        var usage = rusage()
        getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        let status = (try? File.read("/proc/self/status", bytesMax: 64 << 10)) ?? []
        return ProcessMetrics(
            cpuSeconds: seconds(usage.ru_utime) + seconds(usage.ru_stime),
            residentBytes: (number("VmRSS:", in: status) ?? 0) << 10,
            descriptorsMax: Int(clamping: limit.rlim_cur),
            threads: number("Threads:", in: status) ?? 0)
    }

    package var families: [MetricFamily] {
        [
            MetricFamily(
                "process_cpu_seconds_total", .counter, "User and system CPU time.",
                cpuSeconds),
            MetricFamily(
                "process_resident_memory_bytes", .gauge, "Resident memory size.",
                Double(residentBytes)),
            MetricFamily(
                "process_open_fds", .gauge, "Open file descriptors.", Double(Self.openDescriptors)),
            MetricFamily(
                "process_max_fds", .gauge, "The limit of open file descriptors.",
                Double(descriptorsMax)),
            MetricFamily("process_threads", .gauge, "Threads.", Double(threads)),
        ]
    }

    private static func seconds(_ time: timeval) -> Double {
        Double(time.tv_sec) + Double(time.tv_usec) / 1_000_000
    }

    private static func number(_ key: String, in status: [UInt8]) -> Int? {
        for line in status.split(separator: 0x0A) where line.starts(with: key.utf8) {
            let digits = line.drop { !(0x30...0x39).contains($0) }
                .prefix { (0x30...0x39).contains($0) }
            return Int(String(decoding: digits, as: UTF8.self))
        }
        return nil
    }

    /// Listing 20,000 descriptors takes 15 ms, so only a request for the metric does it.
    private static var openDescriptors: Int {
        // Excludes the descriptor that reads the folder.
        max(0, ((try? Folder.names(in: "/proc/self/fd"))?.count ?? 0) - 1)
    }
}
