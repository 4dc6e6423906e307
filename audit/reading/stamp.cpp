#include "audit/reading/stamp.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include <fmt/format.h>
#include <boost/algorithm/string/case_conv.hpp>

namespace scrutineer::audit {
namespace {

constexpr int assumed_year = 2000;  // a leap year, so that no date is refused

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Reads a text from its front.
struct Cursor {
  std::string_view rest;

  // A number of exactly `digits` digits, or -1.
  int number(std::size_t digits) {
    if (rest.size() < digits) return -1;
    int value = 0;
    for (std::size_t k = 0; k < digits; ++k) {
      if (!is_digit(rest[k])) return -1;
      value = value * 10 + (rest[k] - '0');
    }
    rest.remove_prefix(digits);
    return value;
  }

  bool skip(std::string_view any_of) {
    if (rest.empty() || any_of.find(rest.front()) == std::string_view::npos) return false;
    rest.remove_prefix(1);
    return true;
  }
};

Time days_since_1970(int year, int month, int day) {
  const std::chrono::year_month_day date{std::chrono::year(year),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  if (!date.ok()) return no_time;
  return std::chrono::sys_days(date).time_since_epoch().count();
}

// "13.164" and more digits; digits beyond microseconds are dropped.
void read_fraction(Cursor& cursor, Stamp& stamp) {
  if (cursor.rest.size() < 2 || !is_digit(cursor.rest[1]) || !cursor.skip(".,")) return;
  Time unit = second;
  while (!cursor.rest.empty() && is_digit(cursor.rest.front())) {
    unit /= 10;
    stamp.time += unit * (cursor.rest.front() - '0');
    cursor.rest.remove_prefix(1);
    if (unit > 0) stamp.resolution = unit;
  }
}

// "Z", "+0100", "-05:30"; nothing if there is none.
void read_zone(Cursor& cursor, Stamp& stamp) {
  if (cursor.skip("Z")) {
    stamp.has_zone = true;
    return;
  }
  Cursor ahead = cursor;
  ahead.skip(" ");
  const bool is_west = !ahead.rest.empty() && ahead.rest.front() == '-';
  if (!ahead.skip("+-")) return;
  const int hours = ahead.number(2);
  ahead.skip(":");
  const int minutes = ahead.number(2);
  if (hours < 0 || minutes < 0) return;
  const Time offset = (hours * 60 + minutes) * 60 * second;
  stamp.time += is_west ? offset : -offset;
  stamp.has_zone = true;
}

// "04:27:13.164Z" on the day.
Stamp time_of_day(Cursor cursor, Time day) {
  if (day == no_time) return {};
  const int hour = cursor.number(2);
  if (!cursor.skip(":")) return {};
  const int minute = cursor.number(2);
  if (!cursor.skip(":")) return {};
  const int seconds = cursor.number(2);
  if (hour < 0 || minute < 0 || seconds < 0 || hour > 24 || minute > 59 || seconds > 60) return {};
  Stamp stamp{(((day * 24 + hour) * 60 + minute) * 60 + seconds) * second, second, false};
  read_fraction(cursor, stamp);
  read_zone(cursor, stamp);
  return stamp;
}

Stamp date_and_time(Cursor cursor) {
  const int year = cursor.number(4);
  if (!cursor.skip("-/")) return {};
  const int month = cursor.number(2);
  if (!cursor.skip("-/")) return {};
  const int day = cursor.number(2);
  if (year < 0 || month < 0 || day < 0 || !cursor.skip("T ")) return {};
  return time_of_day(cursor, days_since_1970(year, month, day));
}

// The month from 1, as the journal abbreviates it in the language of its reader; 0 if unknown.
int month_called(std::string_view word) {
  constexpr std::array<std::string_view, 12> months = {
      " jan jän janv ene gen ian tammi sty led oca янв січ Ιαν ",
      " feb févr fev febr helmi lut úno Şub фев лют Φεβ ",
      " mar mär mrz mars mrt márc març maalis bře мар бер Μαρ ",
      " apr avr avril abr april ápr huhti kwi dub nis апр кві Απρ ",
      " may mai mag mei maj máj maig touko kvě мая май тра Μαΐ ",
      " jun juin giu juni jún iun juny kesä cze čen haz июн чер Ιουν ",
      " jul juil lug juli júl iul heinä lip čec tem июл лип Ιουλ ",
      " aug août ago agu elo sie srp ağu авг сер Αυγ ",
      " sep sept set szept syys wrz zář eyl сен вер Σεπ ",
      " oct okt ott out loka paź říj eki окт жов Οκτ ",
      " nov marras lis kas ноя лис Νοε ",
      " dec dez déc dic des joulu gru pro ara дек гру Δεκ "};
  int number = 0;  // as in "10月"
  if (std::from_chars(word.data(), word.data() + word.size(), number).ec == std::errc()) {
    return number <= 12 && word.find_first_of("-/.") == word.npos ? std::max(number, 0) : 0;
  }
  const std::string name =
      " " + boost::to_lower_copy(std::string(word.substr(0, word.find('.')))) + " ";
  const auto* const found =
      std::ranges::find_if(months, [&](auto names) { return names.find(name) != names.npos; });
  return found == months.end() ? 0 : static_cast<int>(found - months.begin()) + 1;
}

// "Apr 29 14:15:09", "Okt  9 14:15:09".
Stamp syslog_time(std::string_view line) {
  const std::size_t colon = line.find(':');
  if (colon == line.npos || colon < 6 || line[colon - 3] != ' ') return {};
  Cursor cursor{line.substr(colon - 5)};
  const int day = cursor.skip(" ") ? cursor.number(1) : cursor.number(2);
  if (day < 0 || !cursor.skip(" ")) return {};
  const std::string_view date = line.substr(0, line.find_last_not_of(' ', colon - 6) + 1);
  const int month = month_called(date.substr(date.find_last_of(" \t,;\"") + 1));
  return time_of_day(cursor, days_since_1970(assumed_year, month, day));
}

// Seconds, or thousandths, millionths, billionths of them, since 1970, told apart by their digits.
Stamp epoch_time(std::string_view digits, std::string_view behind) {
  std::int64_t value = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  Stamp stamp{value, 1, true};
  if (digits.size() == 10) {
    stamp = {value * second, second, true};
    Cursor cursor{behind};
    read_fraction(cursor, stamp);
  } else if (digits.size() == 13) {
    stamp = {value * 1000, 1000, true};
  } else if (digits.size() == 19) {
    stamp.time = value / 1000;
  }
  return stamp;
}

bool is_epoch(std::string_view digits) {
  const std::size_t size = digits.size();
  return (size == 10 || size == 13 || size == 16 || size == 19) && digits.front() == '1';
}

// A program's stamp has one of its keys before it, or a level or a source file after it.
// Collectors use the key "time" too, so it does not count after a stamp that is known to be own.
bool is_own_stamp(std::string_view line, std::size_t at, bool is_after_own) {
  const std::string_view key = line.substr(0, line.substr(0, at).find_last_not_of("\\\": ") + 1);
  if (key.ends_with("\"time")) return !is_after_own;
  for (const std::string_view end : {"\"ts", "@timestamp", "raft", "LIBRAFT"}) {
    if (key.ends_with(end)) return true;
  }
  const auto is_of_stamp = [](char c) {
    return (c >= '+' && c <= ':') || c == 'T' || c == 'Z' || c == ' ';
  };
  while (at < line.size() && is_of_stamp(line[at])) ++at;
  return at < line.size() && line[at - 1] == ' ' &&
         (line[at] == '[' || line.substr(at + 1).starts_with(" | "));
}

}  // namespace

Stamp better_stamp(const Stamp& outer, const Stamp& inner) {
  if (outer.time == no_time || inner.time == no_time) return outer.time == no_time ? inner : outer;
  const bool is_outer_whole = outer.resolution == second;
  if (is_outer_whole != (inner.resolution == second) &&
      outer.time / second == inner.time / second) {
    return is_outer_whole ? inner : outer;
  }
  return inner.is_own ? inner : outer;
}

Stamp first_stamp(std::string_view line) {
  constexpr std::size_t bytes_max = 512;
  constexpr std::size_t epoch_bytes_max = 64;  // further on, a number is something else
  const std::size_t size = std::min(line.size(), bytes_max);
  Stamp best;
  for (std::size_t at = 0; at < size; ++at) {
    if (!is_digit(line[at])) continue;
    std::size_t end = at;
    while (end < line.size() && is_digit(line[end])) ++end;
    const std::string_view digits = line.substr(at, end - at);
    Stamp stamp;
    if (digits.size() == 4) {
      stamp = date_and_time({line.substr(at)});
    } else if (is_epoch(digits) && (at < epoch_bytes_max || line.find("LIBRAFT") < at) &&
               !best.is_own) {
      stamp = epoch_time(digits, line.substr(end));
    }
    if (stamp.time != no_time) {
      stamp.is_own = is_own_stamp(line, at, best.is_own);
      const bool has_prefix =
          stamp.is_own && line.substr(0, at).find_first_of(" \t,;") != line.npos;
      stamp.at = best.time != no_time || has_prefix ? at : 0;
      best = better_stamp(best, stamp);
      // Most lines have no wrapping, and the search ends here.
      if (stamp.is_own && (at == 0 || line.substr(0, at).ends_with("\"ts\":\""))) break;
    }
    at = end;
  }
  if (best.time != no_time) return best;
  // Behind what the journal writes there is often a better time.
  constexpr Time day = 86400 * second;
  Stamp stamp = syslog_time(line);
  stamp.period = 366 * day;  // that year
  if (stamp.time != no_time) return stamp;
  stamp = time_of_day({line}, days_since_1970(assumed_year, 1, 1));
  stamp.period = day;
  return stamp;
}

Time typed_time(const std::string& text, Time near) {
  const bool has_date = text.find_first_of("-/T") != std::string::npos;
  if (has_date || near == no_time) return first_stamp(text).time;
  const std::string day = time_text(near).substr(0, std::string_view("2026-11-23T").size());
  const std::string seconds = text.size() == std::string_view("04:27").size() ? ":00" : "";
  return first_stamp(day + text + seconds).time;
}

std::string time_text(Time time) {
  if (time == no_time) return "unknown";
  const Time days = time >= 0 ? time / (86400 * second) : -((-time - 1) / (86400 * second)) - 1;
  const std::chrono::year_month_day date{
      std::chrono::sys_days(std::chrono::days(static_cast<int>(days)))};
  return fmt::format("{:04}-{:02}-{:02}T{}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     clock_text(time));
}

std::string clock_text(Time time) {
  if (time == no_time) return "unknown";
  constexpr Time day = 86400 * second;
  const Time rest = ((time % day) + day) % day;
  return fmt::format("{:02}:{:02}:{:02}.{:03}", rest / (3600 * second), rest / (60 * second) % 60,
                     rest / second % 60, rest / 1000 % 1000);
}

std::string duration_text(Time duration) {
  const Time length = duration < 0 ? -duration : duration;
  const double seconds = static_cast<double>(length) / static_cast<double>(second);
  if (length < second) return fmt::format("{} ms", (length + 500) / 1000);
  if (length < 120 * second) return fmt::format("{:.1f} s", seconds);
  if (length < 7200 * second) return fmt::format("{:.0f} min", seconds / 60);
  return fmt::format("{:.1f} h", seconds / 3600);
}

}  // namespace scrutineer::audit
