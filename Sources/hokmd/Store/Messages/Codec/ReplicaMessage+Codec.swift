package import Core

extension ReplicaMessage: WireValue {
    package func write(to writer: inout WireWriter) {
        switch self {
        case .call(let call): writer.put(case: 0, call)
        case .answer(let ticket, let instance, let progress):
            writer.put(case: 1, ticket, instance, progress)
        case .closed: writer.byte(2)
        case .report(let report):
            writer.put(case: 3, report.instance, report.view, report.watermark, report.isUsable)
        case .post(let entry): writer.put(case: 4, entry)
        case .posted(let key, let outcome): writer.put(case: 5, key, outcome)
        }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        switch try reader.byte() {
        case 0: self = try .call(reader.next())
        case 1:
            self = try .answer(
                ticket: reader.next(), instance: reader.next(), progress: reader.next())
        case 2: self = .closed
        case 3:
            self = try .report(
                DatabaseReport(
                    instance: reader.next(), view: reader.next(), watermark: reader.next(),
                    isUsable: reader.next()))
        case 4: self = try .post(reader.next())
        case 5: self = try .posted(key: reader.next(), reader.next())
        default: throw .badValue
        }
    }
}

extension DeliveryOutcome: WireValue {
    private static let reasonBytesMax = 1 << 10

    package func write(to writer: inout WireWriter) {
        switch self {
        case .accepted: writer.byte(0)
        case .refused(_, let wait): writer.put(case: 1, wait)
        case .failed(_, let wait): writer.put(case: 2, wait)
        }
        if let failure { writer.bytes(Array(failure.utf8.prefix(Self.reasonBytesMax))) }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        let kind = try reader.count(max: 2)
        guard kind > 0 else {
            self = .accepted
            return
        }
        let wait = try Duration?(from: &reader)
        let reason = String(decoding: try reader.bytes(max: Self.reasonBytesMax), as: UTF8.self)
        self =
            kind == 1
            ? .refused(reason: reason, retryAfter: wait) : .failed(reason: reason, retryAfter: wait)
    }
}

extension ReplicaCall: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(ticket, lineage, view, update)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(
            ticket: reader.next(), lineage: reader.next(), view: reader.next(),
            update: reader.next())
    }
}

extension ReplicaProgress: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(disk, draft)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(disk: reader.next(), draft: reader.next())
    }
}

extension ReplicaProgress.Draft: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(position, through)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(position: reader.next(), through: reader.next())
    }
}

extension ReplicaUpdate: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(expected, step)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        try self.init(expected: reader.next(), step: reader.next())
    }
}

extension ReplicaUpdate.Step: WireValue {
    package func write(to writer: inout WireWriter) {
        switch self {
        case .append(let batches): writer.put(case: 0, batches)
        case .resync(let rows, let to, let begins, let isLast):
            writer.put(case: 1, rows, to, begins, isLast)
        }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        switch try reader.byte() {
        case 0: self = try .append(reader.next())
        case 1:
            self = try .resync(
                reader.next(), to: reader.next(), begins: reader.next(), isLast: reader.next())
        default: throw .badValue
        }
    }
}
