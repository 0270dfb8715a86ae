import ArgumentParser
import Glibc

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
