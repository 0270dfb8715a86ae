import COpenSSL
import Keys
import Link
import Sockets
import TestSupport
import Testing

/// Certificates and keys in the forms in which operators get them.
@Suite(.tier(.check)) struct CertificateFilesTests {
    private let folder: Certificates

    /// Makes `leaf`, which `middle` has signed, which `root` has signed.
    init() async throws {
        folder = try Certificates()
        try await shell(
            """
            make() {
                name=$1; shift
                openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 \
                    -subj /CN=$name -keyout $name.key -out $name.pem "$@"
            }
            make root
            make middle -CA root.pem -CAkey root.key
            make leaf -CA middle.pem -CAkey middle.key -addext basicConstraints=CA:false \
                -addext 'authorityInfoAccess=caIssuers;URI:http://ca.example/middle'
            cat leaf.pem middle.pem root.pem >full.pem
            """)
    }

    private func shell(_ script: String) async throws {
        let result = try await Tool.run(["sh", "-ec", "cd \(folder.folder)\n\(script)"])
        try #require(result.status == 0, "\(result.output)")
    }

    /// Writes the output of two commands into the files `cert` and `key`.
    private func files(_ certificate: String, _ key: String) async throws -> CertificateFiles {
        try await shell("(\(certificate)) >cert; (\(key)) >key")
        return CertificateFiles(certificate: folder.path("cert"), key: folder.path("key"))
    }

    /// Returns the names in the chain that a client receives.
    private func served(_ files: CertificateFiles) throws -> String {
        let client = try OpenSSLClient(
            .players(
                certificates: [files],
                tickets: TicketKeys(keyring: Keyring(primary: key(1)), day: 0)
            ))
        let chain = SSL_get_peer_cert_chain(client.ssl)
        defer { withExtendedLifetime(client) {} }
        return (0..<OPENSSL_sk_num(chain)).map { index in
            let subject = X509_get_subject_name(OpaquePointer(OPENSSL_sk_value(chain, index)))
            var name = [CChar](repeating: 0, count: 64)
            let count = X509_NAME_get_text_by_NID(subject, NID_commonName, &name, 64)
            return String(decoding: name.prefix(Int(count)).map(UInt8.init), as: UTF8.self)
        }.joined(separator: " ")
    }

    @Test func `a chain in any order is sent in the right one, with a warning`() async throws {
        for order in ["root middle leaf", "middle leaf root", "leaf root middle"] {
            let files = try await files("for n in \(order); do cat $n.pem; done", "cat leaf.key")
            #expect(try served(files) == "leaf middle root")
            #expect(files.warning?.contains("wrong order") == true)
        }
    }

    @Test func `a public certificate without its issuer gets a warning`() async throws {
        let files = try await files("cat leaf.pem", "cat leaf.key")
        #expect(try served(files) == "leaf")
        #expect(files.warning?.contains("full chain") == true)
    }

    @Test func `files are read as editors, shells and templates leave them`() async throws {
        for filter in [
            "cat", #"sed 's/$/\r/'"#, "sed 's/^/    /'", "sed G", #"tr '\n' ' '"#, #"tr -d '\n'"#,
            #"sed -z 's/\n/\\n/g'"#, #"sed 's/^-----BEGIN/\xef\xbb\xbf&/'"#, "iconv -t UTF-16",
            "sed 's/^-----BEGIN/Bag Attributes\\n&/'",
        ] {
            let files = try await files("\(filter) <full.pem", "\(filter) <leaf.key")
            #expect(try served(files) == "leaf middle root", "\(filter)")
            #expect(files.warning == nil)
        }
        for (certificate, key) in [
            ("cat leaf.key full.pem", "cat full.pem leaf.key"),
            ("cat leaf.pem full.pem", "openssl ecparam -name prime256v1; openssl ec -in leaf.key"),
            ("cat full.pem", "openssl pkey -in leaf.key -outform DER"),
            ("sed 's/^/# /' root.pem; cat full.pem", "sed 's/^/#/' root.key; cat leaf.key"),
        ] {
            #expect(try await served(files(certificate, key)) == "leaf middle root", "\(key)")
        }
        let binary = try await files("openssl x509 -in leaf.pem -outform DER", "cat leaf.key")
        #expect(try served(binary) == "leaf")
    }

    @Test func `an error names the file that is wrong, and why`() async throws {
        let (chain, key) = ("cat full.pem", "cat leaf.key")
        for (certificate, key, file, reason) in [
            (key, chain, "cert", "swapped"), (chain, chain, "key", "swapped"),
            ("cat middle.pem root.pem", key, "cert", "only authorities"),
            ("cat leaf.pem", "cat root.key", "key", "no certificate in"),
            ("head -n -3 full.pem", key, "cert", "cut off"), ("true", key, "cert", "empty"),
            ("cat leaf.pem; sed 3d middle.pem", key, "cert", "certificate 2"),
            (chain, "sed 3d leaf.key", "key", "damaged"), ("echo hello", key, "cert", "neither"),
            ("openssl req -new -key leaf.key -subj /CN=a", key, "cert", "CERTIFICATE REQUEST"),
            (chain, "openssl pkey -in leaf.key -pubout", "key", "PUBLIC KEY"),
            (chain, "openssl pkey -in leaf.key -aes128 -passout pass:abcd", "key", "pass phrase"),
            (chain, "openssl ec -in leaf.key -aes128 -passout pass:abcd", "key", "pass phrase"),
            ("openssl crl2pkcs7 -nocrl -certfile full.pem", key, "cert", "PKCS #7"),
            (
                "openssl pkcs12 -export -in leaf.pem -inkey leaf.key -passout pass:", key, "cert",
                "PKCS #12"
            ),
        ] {
            let files = try await files(certificate, key)
            let error = #expect(throws: TLSError.self) { try files.validity() }
            let text = error?.description ?? ""
            #expect(text.hasPrefix("\(folder.path(file)): ") && text.contains(reason), "\(text)")
        }
    }
}
