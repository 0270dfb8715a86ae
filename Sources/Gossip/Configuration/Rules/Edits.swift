internal import ClusterModel

/// Applies the edits of a node's files to the cluster's version.
///
/// The edits of the options are accepted or refused together. An edit of the policy stands for itself, and so
/// does a new content of a file that an option names. So a mistake in one file delays no renewed certificate.
struct Edits {
    /// The cluster's values with the accepted edits.
    private(set) var values: ClusterValues
    /// The keys of the accepted edits, which wait for a view.
    private(set) var accepted: [SettingKey] = []
    /// The keys whose edits need no change of the cluster.
    private(set) var settled: [SettingKey] = []
    private(set) var problems: [ConfigurationProblem] = []

    private let version: ConfigurationVersion
    private let files: LocalFiles
    private let baseline: Baseline
    private let judge: VersionJudge

    /// - Parameter baseline: must have noticed `files`.
    init(
        _ version: ConfigurationVersion, files: LocalFiles, baseline: Baseline, role: NodeRole,
        judge: VersionJudge
    ) {
        self.version = version
        self.files = files
        self.baseline = baseline
        self.judge = judge
        values = version.values
        var options: [SettingKey] = []
        for part in baseline.parts where files.states(part) {
            let edited = editedKeys(in: part)
            let shared = part.isOffered ? shared(edited, of: part, role: role) : edited
            if !files.hasMistake(in: part) { settled += edited.filter { !shared.contains($0) } }
            if part == .policy {
                apply(policyKeys(edited: shared))
            } else if edited.allSatisfy(isNewContent) {
                for key in shared { apply([key]) }
            } else {
                options += shared
            }
        }
        apply(options)
    }

    /// A file with a mistake counts as edited.
    private func editedKeys(in part: Part) -> [SettingKey] {
        let differing = files.values[part].keys(differingFrom: baseline.values[part])
        let invalid = files.invalid.filter { $0.part == part && !differing.contains($0) }
        return differing + invalid.sorted { $0.name < $1.name }
    }

    private func isNewContent(_ key: SettingKey) -> Bool {
        baseline.values[key]?.digest != nil
            && (files.values[key] != nil || files.invalid.contains(key))
    }

    /// The built-in policy has no values that an edit could change. So if the machine or the cluster has had that
    /// one, the file replaces the cluster's policy as a whole.
    private func policyKeys(edited: [SettingKey]) -> [SettingKey] {
        let present = version.values[.policy]
        guard !edited.isEmpty, baseline.values[.policy].isEmpty || present.isEmpty else {
            return edited
        }
        let whole = files.values[.policy].keys(differingFrom: present)
        return whole + edited.filter { !whole.contains($0) }
    }

    /// The edits of an offered part that concern the cluster: those of values that were the cluster's.
    private func shared(_ edited: [SettingKey], of part: Part, role: NodeRole) -> [SettingKey] {
        guard role.brings(part) else { return [] }
        let former = baseline.values[part]
        if Set(former.keys) == Set(version.values[part].keys),
            former.entries.allSatisfy(version.hasHad)
        {
            return edited
        }
        return edited.filter { key in
            guard let new = files.values[key]?.digest, let present = version.values[key]?.digest
            else { return false }
            guard let old = former[key] else { return judge.renews(new, present) }
            return version.hasHad(.init(key, old))
        }
    }

    /// Whether an edit would undo a change that its author has not seen.
    ///
    /// A file or a list is one value. So an edit of an outdated one would also bring back its other items, such as a
    /// revoked key.
    private func isOvertaken(_ key: SettingKey) -> Bool {
        if let old = baseline.values[key], let new = files.values[key],
            let present = version.values[key],
            old.hasItems || new.hasItems && present.hasItems, old != present, !key.part.isOffered
        {
            return true
        }
        // A policy that counts as a whole also changes settings that have no edit of their own.
        let ofPart = baseline.edits.filter { $0.key.part == key.part }.map(\.value.seenAt).min()
        return version.editedIn[key] ?? 0 > baseline.edits[key]?.seenAt ?? ofPart ?? baseline.number
    }

    private mutating func apply(_ keys: [SettingKey]) {
        let invalid = keys.filter(files.invalid.contains)
        let changed = keys.filter {
            !invalid.contains($0) && files.values[$0]?.inVersion != version.values[$0]
        }
        settled += keys.filter { !invalid.contains($0) && !changed.contains($0) }
        guard !changed.isEmpty else { return }
        guard invalid.isEmpty else { return problems.append(.heldBack(changed, by: invalid)) }
        let overtaken = changed.filter(isOvertaken)
        guard overtaken.isEmpty else { return problems.append(.overtaken(changed, in: overtaken)) }
        var new = values
        new.take(changed, from: files.values)
        let objection = changed.filter { files.values[$0] == nil }.compactMap(judge.rules.objection)
            .first
        if let mistake = objection ?? judge.mistake(in: new, changed: changed) {
            return problems.append(.refused(changed, reason: mistake))
        }
        values = new
        accepted += changed
    }
}

/// The rules together with the contents that a node has.
struct VersionJudge {
    let rules: any ConfigurationRules
    let contents: [ContentDigest: [UInt8]]

    func mistake(in values: ClusterValues, changed: [SettingKey]) -> String? {
        rules.mistake(in: values, changed: changed, contents: contents)
    }

    func renews(_ new: ContentDigest, _ former: ContentDigest) -> Bool {
        guard let new = contents[new], let former = contents[former] else { return false }
        return rules.renews(new, former)
    }
}
