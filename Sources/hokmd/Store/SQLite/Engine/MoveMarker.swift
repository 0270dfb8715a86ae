internal import Glibc

/// The empty file `rooms.moved`. With it, an operator declares that a copy of a state directory replaces the
/// original. Every call blocks.
package struct MoveMarker {
    private let path: String

    package init(in folder: String) { path = "\(folder)/rooms.moved" }

    package var exists: Bool { access(path, F_OK) == 0 }

    /// Call this when the node has taken the copy over, so that a later copy is recognised again.
    package func remove() { unlink(path) }
}
