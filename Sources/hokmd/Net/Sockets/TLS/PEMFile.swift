internal import COpenSSL
internal import Platform
internal import Text

/// A file with certificates or a private key, as PEM (RFC 7468) or DER.
///
/// OpenSSL's reader needs exact lines. This type also reads what editors, shells and templates make
/// of them: indented or joined lines, `\n` written as two characters, byte order marks, and UTF-16.
final class PEMFile {
    private struct Block {
        let label: String
        /// The place of the Base64 text in `text`.
        let body: Range<Int>
    }

    let path: String
    /// These two may hold a key, and are wiped in `deinit`. `text` is `bytes` as UTF-8, if they are text.
    private var bytes: [UInt8] = []
    private var text: [UInt8] = []
    private var blocks: [Block] = []

    /// The list of all public authorities has about 220 KiB.
    private static let bytesMax = 4 << 20
    private static let certificateLabels = [
        "CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE",
    ]

    /// - Parameter content: nil to read the file.
    init(_ path: String, content: [UInt8]? = nil) throws(TLSError) {
        self.path = path
        if let content { bytes = content.map { $0 } } else { bytes = try Self.read(path) }
        // DER is no text, and the notes between the blocks may be in any encoding.
        text = (try? TextDecoder.decode(bytes, wipe: Self.wipe)) ?? bytes.map { $0 }
        try findBlocks()
    }

    deinit {
        Self.wipe(&bytes)
        Self.wipe(&text)
    }

    private static func wipe(_ secret: inout [UInt8]) {
        secret.withUnsafeMutableBytes { OPENSSL_cleanse($0.baseAddress, $0.count) }
    }

    func error(_ reason: String) -> TLSError { .certificate(file: path, reason: reason) }

    static func read(_ path: String) throws(TLSError) -> [UInt8] {
        let bytes: [UInt8]
        do { bytes = try File.read(path, bytesMax: bytesMax + 1) } catch {
            throw .certificate(file: path, reason: error.text)
        }
        guard bytes.count <= bytesMax else {
            throw .certificate(
                file: path, reason: "the file is too large for certificates or a key")
        }
        return bytes
    }

    private func find(_ word: String, in range: Range<Int>) -> Range<Int>? {
        let word = Array(word.utf8)
        let start = range.first {
            text[$0] == word[0] && text[$0..<range.upperBound].starts(with: word)
        }
        return start.map { $0..<$0 + word.count }
    }

    private func findBlocks() throws(TLSError) {
        var start = 0
        while let begin = find("-----BEGIN ", in: start..<text.count) {
            let line = text[start..<begin.lowerBound].reversed().prefix {
                !"\r\n".utf8.contains($0)
            }
            start = begin.upperBound
            // The block is commented out.
            if line.contains(UInt8(ascii: "#")) { continue }
            guard let dashes = find("-----", in: begin.upperBound..<text.count),
                let end = find("-----END ", in: dashes.upperBound..<text.count)
            else { throw error("the file is cut off: a line BEGIN has no line END") }
            let label = text[begin.upperBound..<dashes.lowerBound].prefix(40)
            blocks.append(
                Block(
                    label: String(decoding: label, as: UTF8.self),
                    body: dashes.upperBound..<end.lowerBound))
            start = end.upperBound
        }
    }

    /// Passes a block to one of OpenSSL's readers, in the strict form.
    private func decode(_ block: Block, _ reader: (OpaquePointer?) -> OpaquePointer?)
        -> OpaquePointer?
    {
        var strict = Array("-----BEGIN \(block.label)-----".utf8)
        strict.reserveCapacity(2 * (strict.count + block.body.count) + 2)
        defer { Self.wipe(&strict) }
        var count = 0
        var isEscaped = false
        for byte in text[block.body] {
            defer { isEscaped = byte == UInt8(ascii: "\\") }
            if byte <= UInt8(ascii: " ") || byte == UInt8(ascii: "\\") { continue }
            if isEscaped, "nr".utf8.contains(byte) { continue }
            if count.isMultiple(of: 64) { strict.append(UInt8(ascii: "\n")) }
            strict.append(byte)
            count += 1
        }
        strict += "\n-----END \(block.label)-----\n".utf8
        return Self.decode(strict, reader)
    }

    private static func decode(_ bytes: [UInt8], _ reader: (OpaquePointer?) -> OpaquePointer?)
        -> OpaquePointer?
    {
        defer { ErrorQueue.clear() }
        return bytes.withUnsafeBytes {
            guard let source = BIO_new_mem_buf($0.baseAddress, Int32($0.count)) else { return nil }
            defer { BIO_free(source) }
            return reader(source)
        }
    }

    /// Returns the certificates in the order of the file: at least one.
    func certificates() throws(TLSError) -> [Certificate] {
        if blocks.isEmpty, let only = Self.decode(bytes, { d2i_X509_bio($0, nil) }) {
            return [Certificate(taking: only)]
        }
        var all: [Certificate] = []
        for block in blocks where Self.certificateLabels.contains(block.label) {
            guard let next = decode(block, { PEM_read_bio_X509_AUX($0, nil, nil, nil) }) else {
                throw error("certificate \(all.count + 1) in this file is damaged")
            }
            all.append(Certificate(taking: next))
        }
        guard !all.isEmpty else { throw error("no certificate found: \(contents)") }
        return all
    }

    /// Returns the first private key. The caller must free it.
    func privateKey() throws(TLSError) -> OpaquePointer {
        if blocks.isEmpty, let key = Self.decode(bytes, { d2i_PrivateKey_bio($0, nil) }) {
            return key
        }
        // OpenSSL's providers define further labels, for example for keys in hardware.
        for block in blocks where !Self.certificateLabels.contains(block.label) {
            if block.label == "ENCRYPTED PRIVATE KEY" || find(",ENCRYPTED", in: block.body) != nil {
                throw error(
                    "the key has a pass phrase; remove it with: openssl pkey -in \(path) -out key.pem"
                )
            }
            // Without a callback, OpenSSL would ask for a pass phrase on the terminal.
            let key = decode(block) { PEM_read_bio_PrivateKey($0, nil, { _, _, _, _ in -1 }, nil) }
            if let key { return key }
            if block.label.hasSuffix("PRIVATE KEY"), block.label != "OPENSSH PRIVATE KEY" {
                throw error("the private key is damaged")
            }
        }
        throw error("no private key found: \(contents)")
    }

    /// Describes a file that lacks what was expected in it.
    private var contents: String {
        if let bundle = Self.decode(bytes, { d2i_PKCS12_bio($0, nil) }) {
            PKCS12_free(bundle)
            return
                "this is PKCS #12; convert it with: openssl pkcs12 -in \(path) -noenc -out both.pem"
        }
        guard let label = blocks.first?.label else {
            return bytes.isEmpty
                ? "the file is empty" : "the file is neither PEM nor DER; save PEM as UTF-8"
        }
        if label == "PKCS7" {
            return "this is PKCS #7; convert it with: openssl pkcs7 -in \(path) -print_certs"
        }
        let isOtherHalf = label.hasSuffix("PRIVATE KEY") || Self.certificateLabels.contains(label)
        return "the file contains '\(label)'"
            + (isOtherHalf ? "; are the files of certificate and key swapped?" : "")
    }
}
