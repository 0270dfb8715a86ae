/// The limits of a YAML file. A file that exceeds them is refused.
package struct YAMLLimits: Sendable {
    /// The size of the file in bytes. Typical files have a few KiB; the limit leaves room for
    /// generated ones.
    package var bytesMax = 1 << 20
    /// How deep mappings and sequences may be nested, including the outermost.
    package var depthMax = 32
    /// The total number of scalars, sequences and mappings. It limits the memory of a tree to a few
    /// MiB.
    package var nodesMax = 20_000

    package init() {}
}
