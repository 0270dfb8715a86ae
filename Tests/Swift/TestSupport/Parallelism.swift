internal import Glibc

/// Lets two tests run at a time, unless the environment names another number.
///
/// By default, Swift Testing starts all tests at once. Those that compute then hold the threads of
/// Swift's pool for minutes, and those that wait for a socket miss their deadlines. A package can't
/// give flags to `swift test`, so the loader calls this before the tests' `main`.
@used @section(".init_array")
let limitParallelTestsAtStart: @convention(c) () -> Void = limitParallelTests

private func limitParallelTests() {
    setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "2", 0)
}
