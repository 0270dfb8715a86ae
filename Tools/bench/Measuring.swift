import ArgumentParser
import Glibc

/// The CPU time that the calling thread has used, including the kernel's part.
func threadCPUTime() -> Duration {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
}

/// Formats a number that is not negative.
func twoDecimals(_ number: Double) -> String {
    let hundredths = Int((number * 100).rounded())
    return "\(hundredths / 100).\(hundredths % 100 / 10)\(hundredths % 10)"
}

/// Prints a line. A program that reads through a pipe gets it at once.
func printLine(_ words: String...) {
    print(words.joined(separator: " "))
    fflush(nil)
}

/// Parses an argument that counts rounds, connections or the like.
func positiveCount(_ text: String) throws -> Int {
    guard let count = Int(text), count > 0 else {
        throw ValidationError("expected a whole number above 0")
    }
    return count
}
