internal import CCurl
internal import Core

/// libcurl's easy handle, with the connection that it keeps between two requests.
///
/// Its sockets lack close-on-exec. No child inherits them, because this program closes all other files
/// when it starts one.
// `@unchecked` is safe: one thread at a time has the handle.
final class CurlHandle: @unchecked Sendable {
    /// The address of the latest connection, with the port 0.
    private(set) var peer: Address?
    private let pointer: UnsafeMutableRawPointer?
    private var lists: [UnsafeMutablePointer<curl_slist>?] = []
    /// The first error of an option. A request must not be sent without one of them.
    private var refusal = CURLE_OK

    private static let library = curl_global_init(Int(CURL_GLOBAL_SSL))

    init() { pointer = Self.library == CURLE_OK ? curl_easy_init() : nil }

    deinit { curl_easy_cleanup(pointer) }

    func set(_ option: CURLoption, _ value: Int) {
        note(hokmd_curl_set_number(pointer, option, value))
    }

    /// libcurl copies the text.
    func set(_ option: CURLoption, _ text: String) {
        note(hokmd_curl_set_pointer(pointer, option, text))
    }

    func set(_ option: CURLoption, pointer value: UnsafeRawPointer?) {
        note(hokmd_curl_set_pointer(pointer, option, value))
    }

    func set(_ option: CURLoption, list texts: [String]) {
        let list = texts.reduce(nil) { curl_slist_append($0, $1) }
        lists.append(list)
        set(option, pointer: list)
    }

    /// - Parameter function: a `@convention(c)` function of the type that the option needs.
    func set<Function>(_ option: CURLoption, function: Function) {
        set(option, pointer: unsafeBitCast(function, to: UnsafeRawPointer.self))
    }

    private func note(_ code: CURLcode) {
        if refusal == CURLE_OK { refusal = code }
    }

    /// Sends the request that the options describe, which blocks.
    ///
    /// - Returns: the outcome, and libcurl's explanation of an error.
    func perform() -> (code: CURLcode, detail: String) {
        var detail = [UInt8](repeating: 0, count: Int(CURL_ERROR_SIZE))
        let code = detail.withUnsafeMutableBytes { buffer in
            set(CURLOPT_ERRORBUFFER, pointer: buffer.baseAddress)
            defer { set(CURLOPT_ERRORBUFFER, pointer: nil) }
            return refusal == CURLE_OK ? curl_easy_perform(pointer) : refusal
        }
        var address: UnsafePointer<CChar>?
        hokmd_curl_get(pointer, CURLINFO_PRIMARY_IP, &address)
        peer = address.flatMap { Address(host: String(cString: $0), port: 0) }
        return (code, String(decoding: detail.prefix { $0 != 0 }, as: UTF8.self))
    }

    func number(_ what: CURLINFO) -> Int {
        var value = 0
        hokmd_curl_get(pointer, what, &value)
        return value
    }

    /// Forgets all options, and keeps the connection.
    func reset() {
        curl_easy_reset(pointer)
        while let list = lists.popLast() { curl_slist_free_all(list) }
    }
}
