/// A linear regression that learns from one example at a time, with a ridge penalty. The weight of
/// an example halves every two weeks, at one example a minute.
///
/// Each example updates the normal equations and makes one Gauss–Seidel sweep over them. The
/// penalty keeps the matrix positive definite, so the sweeps converge even if inputs are equal to
/// each other or always zero.
struct LeastSquares: Equatable, Sendable {
    private(set) var coefficients: [Double]
    /// The weighted sums of the products of two inputs, row by row.
    private var products: [Double]
    /// The weighted sums of each input times the output.
    private var targets: [Double]
    private let penalty: Double

    private static let decay = 1 - 0.693_147_180_559_945 / (14 * 1440)

    /// - Parameter penalty: pulls the coefficients towards zero while there are few examples.
    init(inputs count: Int, penalty: Double) {
        precondition(penalty > 0, "the equations need a penalty to have one solution")
        coefficients = Array(repeating: 0, count: count)
        products = Array(repeating: 0, count: count * count)
        targets = Array(repeating: 0, count: count)
        self.penalty = penalty
    }

    func output(for inputs: [Double]) -> Double {
        zip(inputs, coefficients).reduce(0) { $0 + $1.0 * $1.1 }
    }

    mutating func add(_ inputs: [Double], output: Double, weight: Double) {
        let count = coefficients.count
        let decay = Self.decay
        for row in 0..<count {
            let weighted = weight * inputs[row]
            targets[row] = targets[row] * decay + weighted * output
            var rest = targets[row]
            // A loop over a range is several times slower in a debug build, which the tests use.
            var column = 0
            while column < count {
                let product = products[row * count + column] * decay + weighted * inputs[column]
                products[row * count + column] = product
                if column != row { rest -= product * coefficients[column] }
                column += 1
            }
            coefficients[row] = rest / (products[row * count + row] + penalty)
        }
    }
}
