/// The file `instance` in a state directory, which every release writes at each start, also on a
/// full disk.
///
/// Its first line is the number of the last instance. Its second line is the *series*: the first
/// instance since release 0.2.0 or an older one last ran here. Those releases drop that line.
package enum InstanceFile {
    package static func series(in directory: String) throws(SystemError) -> UInt64? {
        let bytes = try File.readIfPresent(directory + "/instance", bytesMax: 256) ?? []
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        return lines.dropFirst().first.flatMap { UInt64($0) }
    }

    package static func save(_ instance: UInt64, in directory: String) throws(SystemError) {
        let text = "\(instance)\n\(try series(in: directory) ?? instance)\n"
        try AtomicFile.rewrite(Array(text.utf8), to: directory + "/instance")
    }
}
