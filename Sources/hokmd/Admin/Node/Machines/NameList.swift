import Calls
import Core
import Gossip

/// The nodes that an operator names. Commas and spaces separate the names, so that a list can be
/// copied from `hokmd status`.
package struct NameList {
    let names: [String]

    package init(_ texts: [String]) {
        var seen: Set<Substring> = []
        let words: [Substring] = texts.flatMap { $0.split { $0 == "," || $0.isWhitespace } }
        names = words.filter { seen.insert($0).inserted }.map { String($0) }
    }

    /// The list as a field of a request to the admin port; nil if it is empty.
    package var field: String? { names.isEmpty ? nil : names.joined(separator: ",") }

    /// The ids of members, and of nodes that only the view still lists. An id in place of a name is
    /// accepted, because messages show it if the name is unknown.
    ///
    /// - Parameter others: more nodes that may be named.
    func ids(in snapshot: ClusterSnapshot, or others: Set<NodeID> = []) throws(AdminRefusal)
        -> [NodeID]
    {
        let known = others.union(snapshot.members.map(\.id)).union(snapshot.view?.nodes ?? [])
            .union(snapshot.formerMembers)
        return try names.map { name throws(AdminRefusal) in
            let named = NodeID(name: name)
            guard let id = known.first(where: { $0 == named || $0.description == name }) else {
                throw .noMember(name)
            }
            return id
        }
    }
}
