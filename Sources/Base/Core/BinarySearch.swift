extension RandomAccessCollection {
    /// The elements from the first one that satisfies a condition. All later ones must satisfy it too.
    package func suffix(fromFirst isReached: (Element) -> Bool) -> SubSequence {
        var low = startIndex
        var high = endIndex
        while low < high {
            let middle = index(low, offsetBy: distance(from: low, to: high) / 2)
            if isReached(self[middle]) { high = middle } else { low = index(after: middle) }
        }
        return self[low...]
    }
}
