import Platform
import Policy
import Scaler

/// The policy with which a scaler starts: the policy in its file, or the last valid one if the file has a mistake.
struct InitialPolicy {
    let policy: ScalingPolicy
    /// The signature of the file from before it was read. The scaler reads its own file if that has another
    /// one, and so also reports the mistake.
    let signature: FileStamp?

    /// Blocks. Throws the file's mistake if there is no valid policy.
    init(_ settings: Settings) throws(Failure) {
        let stamp = settings.policy.flatMap { FileStamp($0.text) }
        switch Result(catching: { () throws(Failure) in try settings.scalingPolicy() }) {
        case .success(let own):
            policy = own
            signature = stamp
        case .failure(let mistake):
            guard let folder = settings.stateDirectory?.text,
                case let copy = "\(folder)/\(ScalerService.lastGoodPolicyFile)",
                case .loaded(let last) = PolicyFile.reload(copy)
            else { throw mistake }
            policy = last
            signature = FileStamp(copy)
        }
    }
}
