import ArgumentParser
import Core
import Policy
import YAML

/// A time on the command line: a date in UTC, a date with a time, or a distance from now.
enum MomentArgument: ExpressibleByArgument {
    case absolute(Moment)
    case relative(Duration)

    init?(argument: String) {
        if let distance = Duration(text: argument) {
            self = .relative(distance)
        } else if let moment = Moment(text: argument) ?? Moment(text: argument + "T00:00Z") {
            self = .absolute(moment)
        } else {
            return nil
        }
    }

    /// The time, with a distance counted backwards.
    var past: Moment { moment { .now - $0 } }

    /// The time, with a distance counted forwards.
    var future: Moment { moment { .now + $0 } }

    private func moment(_ resolve: (Duration) -> Moment) -> Moment {
        switch self {
        case .absolute(let moment): moment
        case .relative(let distance): resolve(distance)
        }
    }
}
