package import Core
internal import Platform

// Former names of what `Core` and `Platform` now provide.
package typealias HTTPDate = Core.HTTPDate
