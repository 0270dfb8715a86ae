import CKernel

/// The arguments of this process. `CommandLine` must not be used: see `hokmd_arguments`.
enum ProcessArguments {
    /// The arguments after the program's name.
    static var all: [String] {
        guard let first = hokmd_arguments() else { return [] }
        let entries = sequence(first: first) { $0 + 1 }.prefix { $0.pointee != nil }
        return entries.dropFirst().compactMap { entry in entry.pointee.map { String(cString: $0) } }
    }
}
