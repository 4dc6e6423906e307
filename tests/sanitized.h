// Whether the tests run under a sanitizer, which makes them slower by ten times and more.
#pragma once

namespace scrutineer::test {

/// Under a sanitizer that keeps memory of its own: limits of memory mean nothing there. The build
/// says so, because it instruments the product but not every test.
inline constexpr bool is_sanitized = SCRUTINEER_SANITIZED;

}  // namespace scrutineer::test
