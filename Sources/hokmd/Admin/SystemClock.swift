package import Core
package import Platform

// Former names of what `Core` and `Platform` now provide.
package typealias SystemClock = Platform.SystemClock
package typealias RFC3339 = Core.RFC3339
typealias PrivateFile = Platform.PrivateFile
