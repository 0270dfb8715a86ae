/// The folders of this repository, found by the path of this source file.
public enum Checkout {
    /// Without a slash at the end.
    public static let root = #filePath.split(separator: "/").dropLast(4).map { "/\($0)" }.joined()
    public static let fixtures = root + "/Tests/Fixtures"
}
