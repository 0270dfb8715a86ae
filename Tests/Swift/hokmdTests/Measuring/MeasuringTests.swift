import Testing

@testable import Monitoring
@testable import hokmd

@Suite struct MeasuringTests {
    @Test func `the window gives the 99th percentile of the latest commits`() {
        var window = LatencyWindow(bounds: [0.001, 0.01, 0.1])
        #expect(
            window.add([5, 5, 5, 5]) == 0, "what came before the first look counts for nothing")
        #expect(window.add([5, 5, 5, 5]) == 0)
        // A hundred of up to a millisecond, and one of up to 100.
        #expect(abs(window.add([105, 5, 6, 5]) - 0.001) < 1e-9)
        // Half of 100 are in the second part: the 99th is near its end.
        let value = window.add([105, 105, 6, 5])
        #expect(value > 0.009 && value <= 0.01)
        #expect(window.add([105, 105, 6, 1_005]) == 0.1, "above the last bound, it is the bound")
    }

    @Test(arguments: [0.102, 0.199, 0.201])
    func `commits count as slow only above the alarm's limit`(seconds: Double) throws {
        let bounds = HistogramCell.secondsBounds
        var window = LatencyWindow(bounds: bounds)
        var counts = [UInt64](repeating: 0, count: bounds.count + 1)
        _ = window.add(counts)
        let slot = try #require(bounds.firstIndex { $0 >= seconds })
        counts[slot] = 50
        let isSlow = window.add(counts) > AlarmKind.slowAnswerSeconds
        #expect(isSlow == (seconds > AlarmKind.slowAnswerSeconds))
    }

    @Test func `samples older than the window are dropped`() {
        var window = LatencyWindow(bounds: [0.001, 0.01])
        _ = window.add([0, 0, 0])
        #expect(window.add([0, 10, 0]) > 0)
        for _ in 0..<LatencyWindow.samplesMax { _ = window.add([0, 10, 0]) }
        #expect(window.add([0, 10, 0]) == 0)
    }

    @Test func `bytes of disks are those that the kernel read and wrote, not those of all files`()
        throws
    {
        let disk = try #require(
            MachineMetrics.DiskTraffic(
                """
                rchar: 1000
                wchar: 500
                syscr: 7
                syscw: 8
                read_bytes: 400
                write_bytes: 600
                cancelled_write_bytes: 0

                """))
        #expect(disk.read == 400 && disk.written == 600)
        #expect(MachineMetrics.DiskTraffic("read_bytes: x") == nil)
    }

    @Test func `this machine's resources can be read`() throws {
        let machine = Machine()
        #expect(machine.cores > 0 && machine.threads >= 1)
        #expect(try #require(machine.memoryBytes) > 1_000_000)
        #expect(!MachineMetrics.threadTimes.isEmpty)
    }
}
