internal import Glibc
internal import StoreMessages

/// The functions of libpq, under their names without `PQ`.
///
/// The library is loaded at its first use. With Kerberos, LDAP and GnuTLS, on which it depends, it would otherwise
/// cost every node packages and memory.
final class LibPQ: Sendable {
    typealias Handle = OpaquePointer
    typealias Text = UnsafePointer<CChar>
    typealias NoticeReceiver = @convention(c) (UnsafeMutableRawPointer?, Handle) -> Void

    /// The fields of an error or a notice.
    enum Field: CInt {
        case message = 0x4D
        case sourceFunction = 0x52
    }

    static let connectionOK: CInt = 0
    /// `PGRES_COMMAND_OK` and `PGRES_TUPLES_OK`.
    static let resultOK: ClosedRange<CInt> = 1...2
    static let binaryFormat: CInt = 1

    static let shared = Result { () throws(StoreFailure) in try LibPQ() }

    let conninfoParse: @convention(c) (Text, UnsafeMutableRawPointer?) -> Handle?
    let connectdbParams:
        @convention(c) (UnsafePointer<Text?>, UnsafePointer<Text?>, CInt) -> Handle?
    let conninfoFree, finish, clear: @convention(c) (Handle) -> Void
    let status, socket, sslInUse, serverVersion: @convention(c) (Handle) -> CInt
    let flush, consumeInput, isBusy: @convention(c) (Handle) -> CInt
    let resultStatus, ntuples, nfields: @convention(c) (Handle) -> CInt
    let errorMessage, host, port, db: @convention(c) (Handle) -> Text?
    let setnonblocking: @convention(c) (Handle, CInt) -> CInt
    let setNoticeReceiver:
        @convention(c) (Handle, NoticeReceiver, UnsafeMutableRawPointer?) -> NoticeReceiver?
    let sendQuery: @convention(c) (Handle, Text) -> CInt
    let sendQueryParams:
        @convention(c) (
            Handle, Text, CInt, UnsafePointer<UInt32>, UnsafePointer<UnsafeRawPointer?>,
            UnsafePointer<CInt>, UnsafePointer<CInt>, CInt
        ) -> CInt
    let getResult: @convention(c) (Handle) -> Handle?
    let resultErrorField: @convention(c) (Handle, CInt) -> Text?
    let getlength: @convention(c) (Handle, CInt, CInt) -> CInt
    let getvalue: @convention(c) (Handle, CInt, CInt) -> UnsafeRawPointer?

    private init() throws(StoreFailure) {
        guard let library = dlopen("libpq.so.5", RTLD_NOW) else {
            throw StoreFailure("\(String(cString: dlerror())); install the package libpq5")
        }
        func load<Function>(_ name: String) throws(StoreFailure) -> Function {
            guard let symbol = dlsym(library, "PQ" + name) else {
                throw StoreFailure("libpq.so.5 is too old: it lacks PQ\(name)")
            }
            return unsafeBitCast(symbol, to: Function.self)
        }
        conninfoParse = try load("conninfoParse")
        connectdbParams = try load("connectdbParams")
        conninfoFree = try load("conninfoFree")
        finish = try load("finish")
        clear = try load("clear")
        status = try load("status")
        socket = try load("socket")
        sslInUse = try load("sslInUse")
        flush = try load("flush")
        consumeInput = try load("consumeInput")
        isBusy = try load("isBusy")
        resultStatus = try load("resultStatus")
        serverVersion = try load("serverVersion")
        ntuples = try load("ntuples")
        nfields = try load("nfields")
        host = try load("host")
        port = try load("port")
        db = try load("db")
        errorMessage = try load("errorMessage")
        resultErrorField = try load("resultErrorField")
        setnonblocking = try load("setnonblocking")
        setNoticeReceiver = try load("setNoticeReceiver")
        sendQuery = try load("sendQuery")
        sendQueryParams = try load("sendQueryParams")
        getResult = try load("getResult")
        getlength = try load("getlength")
        getvalue = try load("getvalue")
    }

    func field(_ field: Field, of result: Handle) -> String? {
        resultErrorField(result, field.rawValue).map(String.init(cString:))
    }
}
