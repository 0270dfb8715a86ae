/// The first byte of a room's record. Servers read both formats. They write the first, which is shorter, until
/// one of its four oldest parts needs a further field.
enum RecordFormat: UInt8 {
    /// The parts of release 0.3.0 lack their lengths, so no field can be appended to them.
    case release03 = 1
    case tagged

    func hasLength(_ tag: UInt8) -> Bool { self == .tagged || !(0x51...0x54).contains(tag) }
}
