internal import Link
package import Monitoring
internal import StoreMessages

/// Finds this node's problems with PostgreSQL. They have the names of a disk's alarms, so that the same alerts apply.
package struct DatabaseCauses {
    let name: String
    let meter: StoreMeter

    package init(name: String, meter: StoreMeter) {
        self.name = name
        self.meter = meter
    }

    package var all: [AlarmCause] {
        guard let address = meter.database?.address else { return [] }
        let totals = meter.totals
        var causes: [AlarmCause] = []
        if let reason = totals.failure?.reason {
            let todo = DatabaseObjection(rawValue: reason)?.remedy
            causes.append(
                .advising(
                    .storeNotWritable, "\(name) cannot use PostgreSQL: \(reason).",
                    todo: todo
                        ?? "Remove the cause at \(address). The node then continues by itself.",
                    about: [name]))
        }
        let time = max(totals.busySince.map { .now - $0 } ?? .zero, totals.slowWrite ?? .zero)
        if time > StoreMeter.slowWriteMin {
            causes.append(
                .advising(
                    .diskSlow,
                    "PostgreSQL at \(address) takes \(Int(time / .milliseconds(1))) ms to answer \(name).",
                    todo: "Check its load, its locks and its synchronous standby.", about: [name]))
        }
        return causes
    }
}

extension DatabaseObjection {
    package var remedy: String {
        let recover = "or run `hokmd recover --database` to use the database as it is."
        return switch self {
        case .notImported: "Remove store-url-file until the import has ended."
        case .otherCluster: "Name another database in store-url-file, \(recover)"
        case .empty:
            "Correct store-url-file, restore a dump, run `hokmd store import`, \(recover)"
        case .rolledBack:
            "Bring back the PostgreSQL server that has the missing commits, \(recover)"
        case .superseded: "If this lasts, stop the copy of this cluster, \(recover)"
        case .otherKey: "Put the former key back into key-file, \(recover)"
        }
    }
}
