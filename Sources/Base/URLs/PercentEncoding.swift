internal import CCurl

/// Percent encoding (RFC 3986, section 2.1), by libcurl.
package enum PercentEncoding {
    /// Encodes all but letters, digits and `-._~`.
    package static func encode(_ text: String) -> String {
        let encoded = curl_easy_escape(nil, text, CInt(text.utf8.count))
        defer { curl_free(encoded) }
        return encoded.map { String(cString: $0) } ?? ""
    }

    /// Keeps a `%` that no two hexadecimal digits follow.
    package static func decode(_ text: Substring) -> String {
        var count: CInt = 0
        let decoded = curl_easy_unescape(nil, String(text), CInt(text.utf8.count), &count)
        defer { curl_free(decoded) }
        let bytes = UnsafeRawBufferPointer(start: decoded, count: Int(count))
        return String(decoding: bytes, as: UTF8.self)
    }
}
