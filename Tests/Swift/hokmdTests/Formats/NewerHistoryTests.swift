import Core
import Glibc
import Policy
import Testing

@testable import Gossip
@testable import Platform
@testable import Scaler

@Suite struct NewerHistoryTests {
    @Test func `a day's file of a newer format is reported, and is not overwritten`() throws {
        let layout = DayFiles.Layout(prefix: "day-", magic: "TEST", series: 1, recordBytes: 2)
        let folder = "/tmp/hokmd-test-\(UInt64.random(in: 0...(.max)))"
        let files = DayFiles(directory: folder, layout: layout)
        let day = Moment(minute: 1_440)
        let path = "\(folder)/day-\(day.date)"
        defer { for each in [path, "\(path).format-2", folder] { remove(each) } }
        try files.append([1, 1], at: day)
        let newer = Array("TEST".utf8) + [2, 1, 3, 0, 7, 7, 7]
        try AtomicFile.write(newer, to: path)

        var faults: [DayFiles.Fault] = []
        let before = files.read(day: day, faults: &faults) { Array($0) }
        try files.append([2, 2], at: day)
        let after = files.read(day: day, faults: &faults) { Array($0) }
        #expect(before.isEmpty && after == [[2, 2]] && files.days() == [day])
        #expect(faults.map(\.reason) == ["it has format 2 of a newer release"])
        #expect(try File.read("\(path).format-2", bytesMax: 100) == newer)
    }
}
