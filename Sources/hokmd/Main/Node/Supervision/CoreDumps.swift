import CKernel
import Provisioners

/// Prevents core dumps, which would write keys and players' cards to a file.
enum CoreDumps {
    /// Forbids core dumps, and hides the memory from debuggers of the same user. The memory stays
    /// visible if a scaler launched this process: the scaler recognizes its servers by their
    /// environment, which the kernel would hide too.
    ///
    /// - Returns: whether the kernel accepted both.
    static func forbid() -> Bool {
        let isHidden = ProcessProvisioner.launchedThisProcess || hokmd_hide_memory() == 0
        return hokmd_forbid_dumps() == 0 && isHidden
    }
}
