import Glibc
import Testing

/// Compiles C code to a library for `LD_PRELOAD`, and returns its path.
func compileLibrary(_ code: String, in folder: TemporaryFolder) async throws -> String {
    let (source, library) = ("\(folder.path)/preload.c", "\(folder.path)/preload.so")
    try write(code, to: source)
    let path = getenv("PATH").map { String(cString: $0) } ?? ""
    let compiler = try await ServerProcess.spawn(
        ["PATH=\(path)", "clang", "-shared", "-fPIC", "-o", library, source],
        program: "/usr/bin/env")
    try #require(try await compiler.ended() == .exit(0))
    return library
}
