import Admin
import ArgumentParser
import Glibc
import Gossip
import NIOCore
import NIOPosix
import NodeAdmin
import Platform
import YAML

/// `hokmd https`: gets a certificate through certbot, and moves the package's service to port 443.
struct HTTPSCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "https",
        abstract: "Gets a certificate through certbot, and serves players on the ports 80 and 443.",
        discussion: """
            The DNS entries must point to this machine, or to the cluster's balancers. Run it on \
            one balancer: the others then use the same ports and certificate. The service \
            restarts, and certbot's timer renews the certificate without a restart.
            """)

    @Argument(help: "The host names that players use, separated by commas.")
    var domains: String

    @Argument(
        parsing: .postTerminator, help: "Options for certbot, as in: -- -n --agree-tos -m ADDRESS")
    var certbot: [String] = []

    private static let webroot = "/etc/hokmd/acme"
    /// certbot runs this after each renewal. It writes `certificate`.
    private static let hook = "/usr/libexec/hokmd/install-certificate"
    private static let certificate = "/etc/hokmd/https.pem"
    private static let renewal = "/etc/letsencrypt/renewal/hokmd.conf"

    private static let followTimeMax = Duration.seconds(15)

    func validate() throws {
        for name in domains.split(separator: ",", omittingEmptySubsequences: false) {
            guard name.contains("."), name.utf8.allSatisfy(HostPort.isNameByte),
                name.contains(where: \.isLetter)
            else {
                throw ValidationError(
                    "\(quoted(name)) where a host name in ASCII is expected, as in play.example.org"
                )
            }
        }
    }

    func run() throws {
        let old = try PackageService.open(
            alternative: "set redirect, acme-webroot, tls-cert and tls-key yourself")
        guard old.settings.mode.hasBalancer, let players = old.settings.playersAddress else {
            throw Failure(
                .failed, "this node is a \(old.settings.mode.text); run this on a balancer")
        }
        guard Program.exists("certbot") else {
            throw Failure(.failed, "certbot is missing: sudo apt install certbot")
        }
        // The authority prefers IPv6 if the name has such an address.
        let host =
            players.host == "0.0.0.0" || Loopback.includes(players.host) ? "::" : players.host
        let plain = HostPort(host: host, port: 80)
        let secure = HostPort(host: host, port: 443)
        for port in [plain, secure] { try requireFree(port) }
        let folder = old.settings.acmeWebroot?.text ?? Self.webroot
        var answering = try old.setting(["acme-webroot": folder])
        // A node that has port 80 from the cluster must keep the cluster's certificate until it has its own.
        if players.port == 80 || PortOwner(of: plain) == nil {
            let port = players.port == 80 ? 8080 : players.port
            answering = try answering.setting([
                "redirect": plain.text, "players": players.with(port: port).text,
            ])
        }
        let serving = try answering.setting([
            "redirect": plain.text,
            "players": secure.text, "players-tls": "true", "tls-cert": Self.certificate,
            "tls-key": Self.certificate,
        ])

        try PackageService.allowLowPorts()
        try Program.run(["install", "-d", "-m", "755", folder])
        if answering.text != old.text || PortOwner(of: plain) == nil {
            try PackageService.restart(with: answering, or: old)
            if answering.settings.redirect != old.settings.redirect { share(answering) }
        }
        waitForOtherBalancers()
        try obtainCertificate(webroot: folder)
        guard !isRehearsal else {
            return print(
                "the test has succeeded; run this again without its option to get the certificate")
        }
        // certbot runs no hook if it keeps a certificate.
        try Program.run([Self.hook])
        if serving.text != answering.text || PortOwner(of: secure) == nil {
            try PackageService.restart(with: serving, or: answering)
        }
        share(serving)
        print(
            "players connect to https://\(domains.prefix { $0 != "," })\(serving.settings.site.basePath.prefix)/"
        )
    }

    /// Makes this machine's ports and certificate the cluster's, also if another balancer has set those before.
    private func share(_ file: ConfigurationFile) {
        let call = PushConfiguration { $0.options = Settings.row(\.tlsCertificate).name }
        do { _ = try AdminClient.owner(of: file.settings).send(call) } catch {
            Failure.printError("the other balancers do not follow this one: \(error.reason)")
        }
    }

    private func requireFree(_ port: HostPort) throws(Failure) {
        guard let owner = PortOwner(of: port), owner.unit != PackageService.unit else { return }
        throw Failure(
            .unavailable, "port \(port.port) is taken by \(owner); stop it, or let it be the proxy")
    }

    /// The authority may ask any address of a name, and the other balancers open port 80 a moment after this one.
    /// If an address stays closed, certbot's message has the cause.
    private func waitForOtherBalancers() {
        let end = ContinuousClock.now + Self.followTimeMax
        let names = domains.split(separator: ",").map { SeedAddress(host: String($0), port: 80) }
        let client = ClientBootstrap(group: NIOSingletons.posixEventLoopGroup).connectTimeout(
            .seconds(1))
        for address in names.flatMap({ $0.resolved() }).compactMap(\.socketAddress) {
            while .now < end,
                (try? client.connect(to: address).flatMap({ $0.close() }).wait()) == nil
            {
                Program.pause(.milliseconds(200))
            }
        }
    }

    /// Browsers do not trust a certificate of the staging authority, so a test run stores none.
    private var isRehearsal: Bool {
        certbot.contains(where: ["--staging", "--test-cert", "--dry-run"].contains)
    }

    private func obtainCertificate(webroot: String) throws(Failure) {
        // An earlier release may have stored such a certificate.
        let hasTestCertificate = File.content(Self.renewal).split(separator: "\n").contains {
            $0.hasPrefix("server") && $0.firstRange(of: "staging") != nil
        }
        let policy =
            isRehearsal
            ? "--dry-run" : hasTestCertificate ? "--force-renewal" : "--keep-until-expiring"
        do throws(Failure) {
            try Program.run(
                [
                    "certbot", "certonly", "--cert-name", "hokmd", policy,
                    "--webroot", "--webroot-path", webroot, "--deploy-hook", Self.hook,
                    "--domains", domains,
                ] + certbot)
        } catch {
            throw Failure(
                .failed,
                "certbot got no certificate. Check the DNS entry, and that port 80 is open on each balancer"
            )
        }
    }
}
