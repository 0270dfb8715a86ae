/// A time of the store or of a node, or a duration, in milliseconds.
public typealias Milliseconds = Int64
