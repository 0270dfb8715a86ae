import ArgumentParser
import JSON
import Load

/// Options that make simulated players resemble the visitors of a site.
struct VisitorOptions: ParsableArguments {
    @Flag(help: "Behave like the web client: send its pings, and leave and return.")
    var page = false

    @Option(
        help: ArgumentHelp(
            "Play as users whose IDs begin with load-, signed by this JWKS file's first HS256 key.",
            valueName: "FILE"))
    var authKeysFile: String?

    @Option(help: ArgumentHelp("The iss claim of the users' tokens.", valueName: "text"))
    var authIssuer: String?

    @Option(help: ArgumentHelp("The aud claim of the users' tokens.", valueName: "text"))
    var authAudience: String?

    @Flag(help: "Play matches with a stake, each in its own pool. Each move is stored.")
    var staked = false

    func validate() throws {
        guard authKeysFile != nil || authIssuer == nil && authAudience == nil && !staked else {
            throw ValidationError(
                "--auth-issuer, --auth-audience and --staked need --auth-keys-file")
        }
    }

    func apply(to options: inout SimulatedClients.Options) throws(Failure) {
        options.imitatesPage = page
        options.isStaked = staked
        guard let path = authKeysFile else { return }
        do throws(SettingsError) {
            let bytes = try TextFile.read(path)
            guard var signer = (try? JSONValue(written: bytes)).flatMap(UserSigner.init(keys:))
            else {
                throw .unreadable(file: path, reason: "this is no JWKS with a secret for HS256")
            }
            signer.issuer = authIssuer
            signer.audience = authAudience
            options.signer = signer
        } catch { throw Failure(error) }
    }
}
