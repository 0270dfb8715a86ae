/// A broken requirement, before the referee adds the viewer and the version to make it a `Fault`.
struct Finding: Equatable {
    let law: Fault.Requirement
    let detail: String

    init(_ law: Fault.Requirement, _ detail: String) {
        self.law = law
        self.detail = detail
    }
}
