/// The alerts of RFC 8446, section 6, that the record layer sends or tells apart.
package enum RecordAlert: UInt8, Error {
    case closeNotify = 0
    case unexpectedMessage = 10
    case badRecordMAC = 20
    case recordOverflow = 22
    case illegalParameter = 47
    case decodeError = 50
    case internalError = 80
    case userCanceled = 90

    var reason: String {
        switch self {
        case .closeNotify, .userCanceled: "the connection was closed"
        case .unexpectedMessage: "unexpected record"
        case .badRecordMAC: "decryption failed or bad record mac"
        case .recordOverflow: "a record is too long"
        case .illegalParameter, .decodeError: "malformed message"
        case .internalError: "the cipher failed"
        }
    }
}
