// The time in a line of a log, in all the ways in which programs write it.
#pragma once

#include <string>
#include <string_view>

#include "audit/fact.h"

namespace scrutineer::audit {

struct Stamp {
  Time time = no_time;
  Time resolution = 0;    // one step of its last digit, in microseconds
  bool has_zone = false;  // without one it is taken for UTC
  Time period = 0;        // after which the same stamp comes again: a year, a day; 0: never
  bool is_own = false;    // what stands beside it shows that the program wrote it, not a collector
  std::size_t at = 0;     // where it begins, if another stamp or a prefix stands before it
};

/// The time that the line has near its beginning; `no_time` if there is none. Known are
/// "2026-11-23T04:27:13.164Z", the same with a space, slashes, a comma or another zone, seconds to
/// nanoseconds since 1970, and "Apr 29 14:15:09" or "14:15:09.123" at the beginning, which have no
/// year or day: those of 2000-01-01 are assumed. `better_stamp` chooses among several.
[[nodiscard]] Stamp first_stamp(std::string_view line);

/// The program's own stamp beats that of a wrapping. Within one second, fractions beat whole
/// seconds.
[[nodiscard]] Stamp better_stamp(const Stamp& outer, const Stamp& inner);

/// A time that a person typed: any of the above, or "04:27", "04:27:13.164" on the day of `near`;
/// `no_time` if it is none.
[[nodiscard]] Time typed_time(const std::string& text, Time near);

/// "2026-11-23T04:27:13.164Z", rounded down.
[[nodiscard]] std::string time_text(Time time);

/// "04:27:13.164".
[[nodiscard]] std::string clock_text(Time time);

/// "4.402 s", "45 ms", "1 h 0 min": for people.
[[nodiscard]] std::string duration_text(Time duration);

}  // namespace scrutineer::audit
