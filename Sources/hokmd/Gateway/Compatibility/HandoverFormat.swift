internal import Core

/// How the sessions of a handover are encoded. The old process writes the newest format that the
/// new one reads.
package enum HandoverFormat: Int, CaseIterable, Sendable {
    /// Three parts in a fixed order, without tags and lengths.
    case release03 = 1
    case tagged
}

extension SavedSession {
    func writeForRelease03(to writer: inout WireWriter) {
        write(.profile, to: &writer, format: .release03)
        if profile.user != nil { write(.signedName, to: &writer, format: .release03) }
        write(.place, to: &writer, format: .release03)
    }

    mutating func readFromRelease03(_ reader: inout WireReader) throws(WireError) {
        try read(.profile, from: &reader)
        if profile.user != nil { try read(.signedName, from: &reader) }
        try read(.place, from: &reader)
    }
}
