internal import Core
import Link

enum ReportFuzz {
    /// A decoded value must be equal after it was encoded and decoded again.
    static func decode(_ bytes: [UInt8]) {
        _ = try? LoadDigest(decoding: bytes.span.bytes)
        if let report = try? NodeReport(decoding: bytes.span.bytes) {
            let again = report.encode()
            precondition(
                (try? NodeReport(decoding: again.span.bytes)) == report,
                "encoding changed a report")
        }
        if let message = try? ScalerMessage(decoding: bytes.span.bytes) {
            let again = message.encode()
            precondition(
                (try? ScalerMessage(decoding: again.span.bytes)) == message,
                "encoding changed a scaler message")
        }
        if let weight = try? ServerWeight.decode(bytes.span.bytes) {
            precondition(weight <= ServerWeight.max, "a weight exceeds its limit")
        }
        QueryFuzz.decode(bytes)
    }
}
