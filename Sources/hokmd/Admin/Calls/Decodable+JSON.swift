internal import FoundationEssentials
internal import JSON

/// Why a JSON text is not the expected report. It names the member, as in `nodes[0].rooms`.
package struct ReportError: Error, CustomStringConvertible {
    package let description: String

    fileprivate init(_ path: [any CodingKey], _ problem: String) {
        let parts = path.map { key in key.intValue.map { "[\($0)]" } ?? ".\(JSONName.name(of: key))"
        }
        description = path.isEmpty ? "it is invalid" : "\(parts.joined().dropFirst()) is \(problem)"
    }
}

extension Decodable {
    /// Reads what `encodedJSON` writes. Unknown members are ignored.
    package init(json: [UInt8]) throws(ReportError) {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .custom { JSONName.property(for: $0.last?.stringValue ?? "") }
        do {
            self = try decoder.decode(Self.self, from: Data(json))
        } catch DecodingError.keyNotFound(let key, let context) {
            throw ReportError(context.codingPath + [key], "missing")
        } catch DecodingError.typeMismatch(_, let context),
            DecodingError.valueNotFound(_, let context), DecodingError.dataCorrupted(let context)
        {
            throw ReportError(context.codingPath, "invalid")
        } catch {
            throw ReportError([], "invalid")
        }
    }
}
