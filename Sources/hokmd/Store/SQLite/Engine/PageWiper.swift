internal import CSQLite

/// Zeroes the unused space in the middle of each page that has rows, before the page is written to an SQLite file.
///
/// `secure_delete` overwrites a row where it is when it is deleted. But SQLite may have moved the row
/// before, and that leaves about one row in a thousand between a page's cell pointers and its cells
/// (https://sqlite.org/fileformat.html, section 1.6). SQLite never reads these bytes.
final class PageWiper {
    /// The methods that the file gets, followed by those that it had.
    private let methods = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 2)

    private static let tableLeafType: UInt8 = 0x0D
    private static let headerBytes = 8
    /// Overflow and free pages begin with a page number. In a larger file, that could pass for the type.
    private static let pagesMax: Int64 = 0x0C00_0000

    deinit { methods.deallocate() }

    /// The connection must be closed before this object is released.
    func attach(to connection: OpaquePointer?) {
        var file: UnsafeMutablePointer<sqlite3_file>?
        sqlite3_file_control(connection, "main", SQLITE_FCNTL_FILE_POINTER, &file)
        guard let file, let original = file.pointee.pMethods else { return }
        methods.initialize(repeating: original.pointee, count: 2)
        methods[0].xWrite = { PageWiper.write($0, $1, count: $2, at: $3) }
        file.pointee.pMethods = UnsafePointer(methods)
    }

    private static func write(
        _ file: UnsafeMutablePointer<sqlite3_file>?, _ bytes: UnsafeRawPointer?, count: CInt,
        at offset: sqlite3_int64
    ) -> CInt {
        guard let original = file?.pointee.pMethods[1] else { return SQLITE_IOERR }
        var page = [UInt8](UnsafeRawBufferPointer(start: bytes, count: Int(count)))
        var size: sqlite3_int64 = 0
        if page.count > headerBytes, page[0] == tableLeafType,
            original.xFileSize(file, &size) == SQLITE_OK, size / Int64(count) < pagesMax
        {
            let start = headerBytes + 2 * (Int(page[3]) << 8 | Int(page[4]))
            let end = Int(page[5]) << 8 | Int(page[6])
            if start < end, end <= page.count {
                page.replaceSubrange(start..<end, with: repeatElement(0, count: end - start))
            }
        }
        return original.xWrite(file, page, count, offset)
    }
}
