internal import Platform

// Former names of what `Core` and `Platform` now provide.
typealias SystemFailure = SystemError
typealias Spawning = Platform.Spawning
typealias ChildProcesses = Platform.ChildProcesses

enum ProcFile {
    static func read(_ path: String, bytesMax: Int) -> [UInt8]? {
        try? File.read(path, bytesMax: bytesMax)
    }
}
