public import Core
public import StoreMessages

// Tests of rooms and of the store name many times. In a target that depends on this one, a bare number is
// a time in milliseconds. The product has no such literals, so its types keep points and durations apart.

extension Instant: ExpressibleByIntegerLiteral {
    public init(integerLiteral milliseconds: Int64) { self = .origin + .milliseconds(milliseconds) }
}

extension Duration: @retroactive ExpressibleByIntegerLiteral {
    public init(integerLiteral milliseconds: Int64) { self = .milliseconds(milliseconds) }
}

extension StoredTime: ExpressibleByIntegerLiteral {
    public init(integerLiteral milliseconds: Int64) { self.init(milliseconds: milliseconds) }
}
