package import Core

extension StoreRow: WireValue {
    package func write(to writer: inout WireWriter) {
        switch self {
        case .header(let header): writer.put(case: 0, header)
        case .room(let code, let room): writer.put(case: 1, code, room)
        case .entry(let key, let entry): writer.put(case: 2, key, entry)
        case .revocation(let revocation): writer.put(case: 3, revocation)
        }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        switch try reader.byte() {
        case 0: self = try .header(reader.next())
        case 1: self = try .room(reader.next(), reader.next())
        case 2: self = try .entry(reader.next(), reader.next())
        case 3: self = try .revocation(reader.next())
        default: throw .badValue
        }
    }
}

extension StoreRow.Key: WireValue {
    package func write(to writer: inout WireWriter) {
        switch self {
        case .header: writer.byte(0)
        case .room(let number):
            writer.byte(1)
            writer.fixed(number)
        case .entry(let key): writer.put(case: 2, key)
        case .revocation(let user): writer.put(case: 3, user)
        }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        switch try reader.byte() {
        case 0: self = .header
        case 1: self = .room(try reader.fixed())
        case 2: self = try .entry(reader.next())
        case 3: self = try .revocation(reader.next())
        default: throw .badValue
        }
    }
}

extension StoreHeader: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(time, scheduleLead, owesUntil, stopped)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        time = try reader.next()
        scheduleLead = try reader.next()
        owesUntil = try reader.next()
        stopped = try reader.next()
    }
}

extension SavedRoom: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(instance, revision, isExact, savedAt)
        writer.bytes(record)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(
            instance: reader.next(), revision: reader.next(), isExact: reader.next(),
            savedAt: reader.next(), record: reader.bytes(max: SavedRoom.recordBytesMax))
        guard max(revision, savedAt) < 1 << 60 else { throw .badValue }
    }
}

extension Revocation: WireValue {
    package func write(to writer: inout WireWriter) { writer.put(user, time, storedAt) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(user: reader.next(), time: reader.next(), storedAt: reader.next())
        guard max(user, time) < 1 << 60 else { throw .badValue }
    }
}

extension StoredEntry: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(entry, storedAt, due, waited)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(
            reader.next(), storedAt: reader.next(), due: reader.next(), waited: reader.next())
    }
}

extension StorePosition: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(lineage, view, number, stamp)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(
            lineage: reader.next(), view: reader.next(), number: reader.next(), stamp: reader.next()
        )
        guard number < 1 << 60 else { throw .badValue }
    }
}

extension StoreBatch: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(base, position, rows)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(base: reader.next(), position: reader.next(), rows: reader.next())
    }
}

extension DiskState: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(position, isDamaged)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(position: reader.next(), isDamaged: reader.next())
    }
}

extension StoreUsage: WireValue {
    private static var counters: [WritableKeyPath<StoreUsage, Int>] {
        [\.rooms, \.entries, \.undelivered, \.undeliveredStakes, \.excessBytes]
    }

    package func write(to writer: inout WireWriter) {
        for counter in Self.counters { writer.fixed(Int64(self[keyPath: counter])) }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self.init()
        for counter in Self.counters { self[keyPath: counter] = Int(try reader.fixed(Int64.self)) }
    }
}
