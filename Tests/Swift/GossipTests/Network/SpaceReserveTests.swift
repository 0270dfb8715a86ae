import Glibc
import Testing

@testable import Gossip
@testable import Platform

@Suite struct SpaceReserveTests {
    @Test(arguments: [(ENOSPC, 40_000, true), (ENOSPC, 1 << 20, false), (EIO, 1, false)])
    func `promises grow into the reserve if the disk is full`(
        code: CInt, needed: Int, succeeds: Bool
    ) throws {
        let folder = try TemporaryFolder()
        try StateDirectory(path: folder.path).save(Promises(disk: 1))
        func released() -> Int {
            var status = stat()
            stat(folder.path + "/reserve.spare", &status)
            return SpaceReserve.bytes - status.st_size
        }
        #expect(released() == 0)
        let result: Void? = try? SpaceReserve(path: folder.path + "/reserve.spare").cover {
            () throws(SystemError) in
            if released() < needed { throw SystemError(number: code) }
        }
        #expect((result != nil) == succeeds)
        #expect(released() == 0)
    }
}
