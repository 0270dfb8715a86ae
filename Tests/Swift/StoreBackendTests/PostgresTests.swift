import Core
import Keys
import Platform
import StoreMessages
import StorePostgres
import TestSupport
import Testing

@Suite(.tier(.check)) struct PostgresTests {
    private let code = RoomID(number: 9)!

    @Test func `a former primary can neither write nor read`() throws {
        let database = try TestDatabase()
        let batch = StoreBatch(base: nil, position: .at(1), rows: [])
        let attempts: [(PostgresStore) throws -> Void] = [
            { try $0.write(batch) }, { try $0.confirm() }, { _ = try $0.entry("a") },
            { _ = try $0.roomCodes() }, { _ = try $0.schedule(limit: 1) },
            { _ = try $0.orders(after: "", limit: 1) }, { _ = try $0.revocation(of: 1) },
            { _ = try $0.acquire(for: DatabaseOwner(lineage: 1, view: 1), from: DatabaseOwner()) },
        ]
        for attempt in attempts {
            let (former, present) = try (database.open(), database.open())
            let failure = #expect(throws: StoreFailure.self) { try attempt(former) }
            #expect(failure?.reason.hasPrefix("another primary") == true && former.owned == nil)
            try present.confirm()
        }
        #expect(try database.open().owned?.position == nil)
    }

    @Test func `rooms are sealed, and follow a change of the key`() throws {
        let database = try TestDatabase()
        let store = try database.open()
        try Subject(store, in: database).append((0..<450).map { .room($0) })
        #expect(
            try database.sql("SELECT count(*) FROM hokmd.rooms WHERE sealed LIKE '%RRRRRR%'") == "0"
        )
        #expect(try database.open(Disk.otherKey).unreadableRooms().count == 450)
        store.use(Keyring(primary: Disk.otherKey))
        try store.acquireAgain()
        try store.reseal()
        let next = try database.open(Disk.otherKey)
        #expect(try next.unreadableRooms() == [] && next.usage().rooms == 450)
        #expect(try .room(code, next.room(code)) == StoreRow.room(9))
    }

    @Test func `an edited row is named, and never returned`() throws {
        let database = try TestDatabase()
        try Subject(database.open(), in: database).append(StoreRow.sample)
        try database.sql(
            "UPDATE hokmd.entries SET data = '3'; UPDATE hokmd.rooms SET sealed = sealed || '3'")
        #expect(throws: StoreFailure("the row b of hokmd.entries was edited or is damaged")) {
            try database.open().entry("b")
        }
        #expect(throws: StoreFailure("the row 9 of hokmd.rooms was edited or is damaged")) {
            try database.open().room(code)
        }
    }

    @Test func `a replacement that fails leaves all rows`() throws {
        let database = try TestDatabase()
        let store = try database.open()
        try Subject(store, in: database).append(StoreRow.sample)
        #expect(throws: StoreFailure.noDraft) {
            try store.replaceAll {
                try store.write([.room(1)], at: .at(7), isCopy: true)
                throw StoreFailure.noDraft
            }
        }
        #expect(try Subject(database.open(), in: database).all == StoreRow.sample)
    }

    @Test func `schema 1 opens whole, and takes writes`() throws {
        let database = try TestDatabase()
        try database.load("\(Checkout.fixtures)/Formats/postgres-1.sql")
        let subject = Subject(try database.open(), in: database)
        #expect(try subject.all == StoreRow.sample && subject.position() == .at(1))
        try subject.append([.room(3), .entry("a", .scheduled)])
        #expect(try subject.contents.schedule(limit: 9).count == 3)
    }

    @Test func `the watermark outlasts its process, and a damaged one counts as none`() throws {
        let disk = try Disk()
        let file = WatermarkFile(in: disk.folder)
        for watermark in [StorePosition.at(1 << 40), .at(1, view: 4)] {
            file.record(watermark)
            #expect(WatermarkFile(in: disk.folder).stored == watermark)
        }
        try AtomicFile.put([UInt8](repeating: 20, count: 30), in: "\(disk.folder)/database-commit")
        #expect(WatermarkFile(in: disk.folder).stored == nil)
    }

    @Test(
        arguments: [
            ("postgresql://u:SECRET@a:1,[::1]:2,[::2]/db?sslmode=require", "a:1,[::1]:2,[::2]/db"),
            ("\u{FEFF}# ours\r\n postgres://a/db?password=SECRET \r\n", "a/db"),
            ("postgresql://u:SECRET%40%2F@a", "a"), ("postgresql://u:x@SECRET@a/db", nil),
            ("postgresql://u:1/SECRET@a/db", nil), ("postgresql://u:SECRET%zz@a/db", nil),
            ("postgresql://u:SECRET/db", nil), ("postgresql://a/db&password=SECRET", nil),
            ("postgresql://a?password=x@SECRET", nil), ("postgresql://a/db?password=x&SECRET", nil),
            ("postgresql://u:x SECRET@a/db", nil), ("mysql://u:SECRET@a/db", nil), ("", nil),
        ] as [(String, String?)])
    func `neither a URL's description nor its error has the password`(text: String, place: String?)
        throws
    {
        let disk = try Disk()
        try PrivateFile.create(disk.path, Array(text.utf8))
        let outcome = Result { try PostgresURL(PostgresURL.read(disk.path)).description }
        #expect((try? outcome.get()) == place && !"\(outcome)".contains("SECRET"))
    }

    @Test(arguments: [
        ("postgresql://u:SECRET@a/db?schema=public&connection_limit=1", "schema, connection_limit"),
        ("postgres://u.x:SECRET@a:6543/db?sslmode=require&supa=base-pooler.x", "support: supa"),
        ("postgresql://a/db?currentSchema=x&user=u&password=SECRET", "support: currentSchema"),
        ("postgresql://a/db?user=u&password=x&SECRET=y", "support: number 3"),
        ("postgresql://a/db?password:SECRET", "support: number 1"),
        ("postgresql://u:SECRET@a/db?options=endpoint=ep-1", "parameter options needs one value"),
        ("postgresql://a/db?password=SECRET==", "parameter number 1 needs one value"),
        ("jdbc:postgresql://a/db?user=u&password=SECRET", "without jdbc:"),
        ("postgresql+psycopg2://u:SECRET@a/db", "a driver"),
        ("DATABASE_URL='postgresql://u:SECRET@a/db'", "quotes"),
        ("host=a dbname=db user=u password=SECRET", "must begin with postgresql://"),
        ("postgresql://u:x SECRET@a/db", "%20"), ("postgres://u@server:SECRET@a/db", "%40"),
        ("postgresql://u:SECRET%@a/db", "%25"), ("postgresql://u:SECRET@a:port/db", "a port"),
        ("postgresql://u:SECRET@a/db&sslmode=require", "follow a ?"),
    ])
    func `a URL's error names its fault`(text: String, fault: String) throws {
        let disk = try Disk()
        try PrivateFile.create(disk.path, Array(text.utf8))
        let reason = try #require(throws: StoreFailure.self) {
            try PostgresURL(PostgresURL.read(disk.path))
        }
        .reason
        #expect(reason.contains(fault) && !reason.contains("SECRET"), "\(reason)")
    }
}
