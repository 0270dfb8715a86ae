import ClusterConfiguration
import Glibc
import Gossip
import Monitoring
import Platform
import Scaler
import StoreSQLite

/// Puts aside what ties a stopped machine to its cluster. No data is deleted.
struct FormerMembership {
    let settings: Settings
    /// The names of the package's further servers.
    var servers: [String] = []

    /// - Parameter takesResults: whether the machine's next cluster gets its orders and results.
    func end(takesResults: Bool) throws(Failure) {
        let folders = servers.map { "\(PackageService.stateFolder)/servers/\($0)" }
        for folder in [settings.stateDirectory?.text].compactMap(\.self) + folders {
            try failing(as: .failed) {
                try FormerCluster.leave(stateDirectory: folder)
                try FormerFiles(in: folder).putRoomsAside()
                if takesResults {
                    try ForeignFile.create(in: folder)
                } else {
                    try DatabaseFiles(path: "\(folder)/\(ReplicaFile.name)").putAside()
                    try FormerFiles(in: folder).putResultsAside()
                }
                let names = [
                    ScalerService.stateFile, RecentFile.name, StoredConfiguration.fileName,
                ]
                for name in names + LegacyState.fileNames {
                    try FormerFile.putAside("\(folder)/\(name)")
                }
            }
        }
    }
}
