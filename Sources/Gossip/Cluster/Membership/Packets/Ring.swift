/// A bounded queue that reuses its storage, so that a steady flow of elements causes no
/// allocations.
struct Ring<Element: Sendable>: Sendable {
    /// Removed elements are set to nil. So they are moved out, which is many times faster than a
    /// copy.
    private var elements: [Element?] = []
    private var head = 0
    let limit: Int

    init(limit: Int) {
        self.limit = limit
    }

    var isEmpty: Bool { head == elements.count }
    var count: Int { elements.count - head }

    /// Appends an element. Returns false and changes nothing if the queue is full.
    mutating func append(_ element: consuming Element) -> Bool {
        guard count < limit else { return false }
        if head > limit {
            elements.removeFirst(head)
            head = 0
        }
        elements.append(element)
        return true
    }

    mutating func popFirst() -> Element? {
        guard count > 1 else {
            let element = elements.popLast() ?? nil
            if head > 0 { elements.removeAll(keepingCapacity: true) }
            head = 0
            return element
        }
        defer { head += 1 }
        return elements[head].take()
    }
}
