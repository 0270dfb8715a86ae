/// A source file of the web client that cannot be made part of the page.
struct WebSourceError: Error, Equatable, CustomStringConvertible {
    let path: String
    let reason: String

    var description: String { "\(path): \(reason)" }
}
