/// The first byte of a room's record. Servers read both formats. They write the first as long as a
/// cluster may go back to release 0.3.0 with its stored rooms.
enum RecordFormat: UInt8 {
    /// The four parts of that release lack their lengths, so no field can be appended to them.
    case release03 = 1
    case tagged

    func hasLength(_ tag: UInt8) -> Bool { self == .tagged || !(0x51...0x54).contains(tag) }
}
