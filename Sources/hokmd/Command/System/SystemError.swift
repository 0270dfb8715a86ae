import Platform

// Former names of what `Core` and `Platform` now provide.
typealias SystemError = Platform.SystemError
