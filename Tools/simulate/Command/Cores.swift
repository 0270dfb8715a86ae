import Platform

/// The CPU time that this process has used on all cores.
enum Cores {
    static var seconds: Double { SystemClock.processTime / .seconds(1) }
}
