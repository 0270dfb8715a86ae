/// A broken requirement, before the referee adds the viewer and the version to make it a `Fault`.
struct Finding: Equatable {
    let requirement: Fault.Requirement
    let detail: String

    init(_ requirement: Fault.Requirement, _ detail: String) {
        self.requirement = requirement
        self.detail = detail
    }
}
