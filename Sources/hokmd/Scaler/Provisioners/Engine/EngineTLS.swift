/// How the scaler and an engine with an `https` address authenticate each other. The engine's
/// certificate is always verified.
struct EngineTLS: Equatable, Sendable {
    /// A PEM file with the only trusted authorities; nil for those of the system.
    var authorityFile: String?
    /// A PEM file with the scaler's certificate, for an engine that asks for one.
    var certificateFile: String?
    /// A PEM file with that certificate's key; nil if it is in `certificateFile`.
    var keyFile: String?
    /// The name that the engine's certificate must have; nil for the host of its address.
    var serverName: String?
}
