/// What /proc/PID/stat shows of a process (proc(5)).
package struct ProcessStatus {
    package let isZombie: Bool
    /// Whether the process has begun to exit. It shows this before its sockets are closed.
    package let isExiting: Bool
    package let parent: CInt
    package let session: CInt
    /// The start time, in clock ticks since the machine booted.
    package let startTicks: UInt64
    /// The address of the program's code; 0 until an exec has set up the environment.
    package let codeStart: UInt64

    /// `PF_EXITING` among the kernel's flags of a process.
    private static let exitingFlag: UInt64 = 4

    /// The ids of all processes that /proc shows.
    package static func allIDs() throws(SystemError) -> [CInt] {
        try Folder.names(in: "/proc").compactMap { CInt($0) }
    }

    /// Returns nil if there is no such process, or if a sandbox hides it.
    package init?(of pid: CInt) {
        // The second field is the program's name in parentheses, which may contain any character.
        guard let bytes = try? File.read("/proc/\(pid)/stat", bytesMax: 4_096),
            let bracket = bytes.lastIndex(of: UInt8(ascii: ")"))
        else { return nil }
        let fields = bytes[bracket...].dropFirst().split(separator: UInt8(ascii: " "))
        func field(_ number: Int) -> String { String(decoding: fields[number - 3], as: UTF8.self) }
        guard fields.count > 23, let parent = CInt(field(4)), let session = CInt(field(6)),
            let flags = UInt64(field(9)), let start = UInt64(field(22)),
            let code = UInt64(field(26))
        else { return nil }
        isZombie = ["Z", "X"].contains(field(3))
        isExiting = flags & Self.exitingFlag != 0
        self.parent = parent
        self.session = session
        startTicks = start
        codeStart = code
    }
}
