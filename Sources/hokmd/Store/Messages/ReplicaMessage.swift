/// A message between a primary and another node with a disk. It may be lost, late or repeated.
package enum ReplicaMessage: Equatable, Sendable {
    case call(ReplicaCall)
    /// - Parameter progress: nil if the disk has failed.
    case answer(ticket: UInt64, instance: UInt64, progress: ReplicaProgress?)
    /// The last primary has stopped, so its secondaries may stop too.
    case closed
    case report(DatabaseReport)
    /// Asks a node with a `webhook-url` to post an event to the site.
    case post(SiteEntry)
    case posted(key: String, DeliveryOutcome)
}

/// The primary's request for a disk's progress, optionally with an update to apply first. The answer also confirms
/// that the node has seen no later view.
package struct ReplicaCall: Equatable, Sendable {
    package var ticket: UInt64
    package var lineage: UInt64
    package var view: UInt64
    package var update: ReplicaUpdate?

    package init(ticket: UInt64, lineage: UInt64, view: UInt64, update: ReplicaUpdate?) {
        self.ticket = ticket
        self.lineage = lineage
        self.view = view
        self.update = update
    }
}

package struct ReplicaProgress: Equatable, Sendable {
    /// A resync has the rows up to `through`, as they were at `position`.
    package struct Draft: Equatable, Sendable {
        package var position: StorePosition
        package var through: StoreRow.Key?

        package init(position: StorePosition, through: StoreRow.Key? = nil) {
            self.position = position
            self.through = through
        }
    }

    package var disk = DiskState()
    package var draft: Draft?

    package init(disk: DiskState = DiskState(), draft: Draft? = nil) {
        self.disk = disk
        self.draft = draft
    }
}

/// An update that brings a disk's rows closer to the primary's rows.
package struct ReplicaUpdate: Equatable, Sendable {
    package enum Step: Equatable, Sendable {
        case append([StoreBatch])
        /// Writes the changes since the draft's position, and further rows.
        case resync([StoreRow], to: ReplicaProgress.Draft, begins: Bool, isLast: Bool)
    }

    /// A disk with any other progress ignores the step. So a late one undoes nothing.
    package var expected: ReplicaProgress
    package var step: Step

    package init(expected: ReplicaProgress, step: Step) {
        self.expected = expected
        self.step = step
    }
}

/// The report that each node with access to the database sends to the primary, and that the primary sends to these
/// nodes.
package struct DatabaseReport: Equatable, Sendable {
    package var instance: UInt64
    package var view: UInt64
    /// See `DatabaseExpectation.watermark`.
    package var watermark: StorePosition?
    /// Whether the sender's latest job has succeeded, a moment ago.
    package var isUsable: Bool

    package init(instance: UInt64, view: UInt64, watermark: StorePosition?, isUsable: Bool) {
        self.instance = instance
        self.view = view
        self.watermark = watermark
        self.isUsable = isUsable
    }
}
