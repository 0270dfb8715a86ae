internal import JSON
internal import RoomMessages

/// Takes a user's ID, name and chat lines out of the data of a result or another event.
package enum Erasure {
    /// - Returns: nil if the data does not name the user. The site's `ref` stays byte for byte.
    package static func data(_ json: [UInt8], without user: String) -> [UInt8]? {
        guard let old = try? JSONValue.parse(json, depthMax: MatchRecord.depthMax),
            case let new = erasing(user, in: old), new != old, let members = new.members,
            var scanner = try? JSONScanner(json.span.bytes, depthMax: MatchRecord.depthMax)
        else { return nil }
        let ref = scanner.descend(to: "ref") ? scanner.compactText() : []
        var writer = JSONWriter(reserving: json.count)
        writer.beginObject()
        for member in members {
            writer.key(text: member.key)
            if member.key == "ref" {
                writer.raw(ref)
            } else if member.key == "record", let body = MatchRecord.body(in: old) {
                writer.string(MatchRecord.text(body, in: new))
            } else {
                member.value.write(to: &writer)
            }
        }
        writer.endObject()
        return writer.bytes
    }

    private static func erasing(_ user: String, in value: JSONValue) -> JSONValue {
        if let array = value.array { return .array(array.map { erasing(user, in: $0) }) }
        guard let members = value.members else { return value }
        let isNamed = value["user"]?.string?.utf8.elementsEqual(user.utf8) == true
        return .object(
            members.map { member in
                if isNamed, ["user", "name", "text"].contains(member.key) {
                    return .init(member.key, .null)
                }
                return member.key == "ref"
                    ? member : .init(member.key, erasing(user, in: member.value))
            })
    }
}
