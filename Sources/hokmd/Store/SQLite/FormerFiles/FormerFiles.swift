internal import Glibc
internal import Platform
package import StoreMessages

/// The files in which releases 0.3.0 and 0.4.0 stored a node's rooms and results. Those releases called a node that
/// stored rooms a *keeper*, and the part that stored results a *ledger*. The importer only reads the files, and
/// renames them when the store has their data. Every call blocks.
package struct FormerFiles: Sendable {
    package static let roomsName = "rooms.db"
    package static let resultsName = "results.db"
    /// An empty file `rooms.marker.NUMBER` ties `rooms.db` to its folder.
    static let markerPrefix = "rooms.marker."

    let folder: String

    package init(in folder: String) { self.folder = folder }

    var rooms: DatabaseFiles { DatabaseFiles(path: "\(folder)/\(Self.roomsName)") }
    var results: DatabaseFiles { DatabaseFiles(path: "\(folder)/\(Self.resultsName)") }

    /// False only if the folder certainly has neither file.
    package var exist: Bool { [rooms, results].contains { (try? $0.exists()) != false } }

    /// Keeps `rooms.db` as `rooms.db.old`.
    package func putRoomsAside() throws(StoreProblem) {
        try rooms.putAside()
        for name in (try? Folder.names(in: folder)) ?? [] where name.hasPrefix(Self.markerPrefix) {
            unlink("\(folder)/\(name)")
        }
    }

    /// Keeps `results.db` as `results.db.old`.
    package func putResultsAside() throws(StoreProblem) { try results.putAside() }
}
