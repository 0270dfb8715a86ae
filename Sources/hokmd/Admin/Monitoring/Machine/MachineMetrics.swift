internal import CKernel
internal import Glibc
internal import Platform

/// Reads from the kernel what this process uses, and what the machine has.
package enum MachineMetrics {
    /// The open file /proc/self/io. It MUST be opened before the process hides its memory:
    /// afterwards only root may open it.
    package static let ownIO = open("/proc/self/io", O_RDONLY | O_CLOEXEC)

    /// Bytes that this process has read from disks and written to them since its start.
    package struct DiskTraffic: Equatable {
        package var read: Double
        package var written: Double

        /// - Parameter text: the content of `/proc/self/io` (proc(5)). Its `rchar` and `wchar`
        ///   don't measure the network: they include files and exclude datagrams.
        init?(_ text: String) {
            var numbers: [Substring: Double] = [:]
            for line in text.split(separator: "\n") {
                let parts = line.split(separator: ":")
                if parts.count == 2, let number = Double(parts[1].drop { $0 == " " }) {
                    numbers[parts[0]] = number
                }
            }
            guard let read = numbers["read_bytes"], let written = numbers["write_bytes"] else {
                return nil
            }
            self.read = read
            self.written = written
        }

        static var current: DiskTraffic? {
            let bytes = try? File(descriptor: MachineMetrics.ownIO).read(from: 0, bytesMax: 1_024)
            return bytes.flatMap { DiskTraffic(String(decoding: $0, as: UTF8.self)) }
        }
    }

    /// The CPU time of each thread in nanoseconds (the first field of schedstat); empty if the
    /// kernel does not provide it.
    package static var threadTimes: [String: UInt64] {
        var times: [String: UInt64] = [:]
        for thread in (try? Folder.names(in: "/proc/self/task")) ?? [] {
            let fields = File.content("/proc/self/task/\(thread)/schedstat").split(
                separator: " ")
            if let first = fields.first { times[thread] = UInt64(first) }
        }
        return times
    }

    /// The machine's memory; nil if unknown.
    static var memoryBytes: Double? {
        // Does not use /proc/meminfo, which the service's sandbox hides.
        let bytes = hokmd_memory_bytes()
        return bytes > 0 ? bytes : nil
    }

    /// The start of the kernel's random boot ID; nil in the service's sandbox, which hides it.
    package static let bootID = UInt64(
        File.content("/proc/sys/kernel/random/boot_id").filter(\.isHexDigit).prefix(16),
        radix: 16)

    /// The number of cores that this process may run on.
    static var cores: Double { Double(max(1, hokmd_cores())) }
}
