import Glibc
import Platform
import TestSupport

@testable import StoreSQLite

/// A copy of the state directory that a node of release 0.3.0 has left.
final class FormerFolder {
    static let released = Checkout.fixtures + "/Released/0.3.0"

    let path = "/tmp/hokmd-import-\(UInt64.random(in: 0 ... .max))"
    var files: FormerFiles { FormerFiles(in: path) }
    var names: [String] { ((try? Folder.names(in: path)) ?? []).sorted() }

    init(with names: [String], from source: String = released + "/state") throws {
        try Folder.make(path)
        for name in names { try put(File.read("\(source)/\(name)", bytesMax: 1 << 24), as: name) }
    }

    deinit {
        for name in names { remove("\(path)/\(name)") }
        rmdir(path)
    }

    func bytes(of name: String) throws -> [UInt8] {
        try File.read("\(path)/\(name)", bytesMax: 1 << 24)
    }

    func put(_ bytes: [UInt8], as name: String) throws {
        try AtomicFile.put(bytes, in: "\(path)/\(name)")
    }

    func edit(_ name: String, _ statement: String) throws {
        let database = try Database(path: "\(path)/\(name)")
        try database.execute(statement)
        database.checkpointOnClose()
    }
}
