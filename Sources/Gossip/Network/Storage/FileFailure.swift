internal import Platform

// Former names of what `Core` and `Platform` now provide.
typealias FileFailure = SystemError
typealias AtomicFile = Platform.AtomicFile

extension SystemError {
    var errno: CInt { number }
}

extension Platform.AtomicFile {
    static func write(_ bytes: [UInt8], to path: String, mode: UInt32) throws(SystemError) {
        try write(bytes, to: path)
    }
}
