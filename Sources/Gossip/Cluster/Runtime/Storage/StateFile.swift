/// The files of a state directory that other parts of the program look at too.
package enum StateFile: String {
    /// A running node has a lock on it.
    case lock
    /// The node's view and its promises as a voter.
    case promises

    package func path(in folder: String) -> String { "\(folder)/\(rawValue)" }
}
