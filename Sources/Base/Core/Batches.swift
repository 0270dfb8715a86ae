extension Array {
    /// The elements in their order, cut into arrays of `size`. The last one may be shorter, and none is empty.
    @inlinable package func batches(of size: Int) -> [[Element]] {
        stride(from: 0, to: count, by: size).map { Array(self[$0...].prefix(size)) }
    }
}
