#include "traces/audit/reading/reader.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "traces/audit/reading/line_order.h"
#include "traces/audit/reading/lines.h"
#include "traces/audit/reading/odd_lines.h"
#include "traces/audit/reading/wrapped_lines.h"

namespace scrutineer::audit {
namespace {

std::int64_t number_in(std::string_view text) {
  constexpr std::int64_t number_max = std::int64_t{1} << 53U;  // what JSON can tell exactly
  std::int64_t value = unknown;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  const bool is_number = error == std::errc() && end == text.data() + text.size();
  return is_number && value >= 0 && value <= number_max ? value : unknown;
}

std::string hexadecimal(std::string_view decimal) {
  std::uint64_t value = 0;
  std::from_chars(decimal.data(), decimal.data() + decimal.size(), value);
  return fmt::format("{:x}", value);
}

std::unique_ptr<RE2> any_text_of(const std::vector<LogFormat>& formats) {
  std::string all;
  for (const LogFormat& format : formats) {
    for (const LineRule& rule : format.rules) {
      all += (all.empty() ? "" : "|") + RE2::QuoteMeta(rule.text);
      if (!rule.quoted.empty()) all += "|" + RE2::QuoteMeta(rule.quoted);
    }
  }
  RE2::Options options;
  options.set_log_errors(false);
  options.set_never_capture(true);
  return std::make_unique<RE2>(all, options);
}

re2::StringPiece piece(std::string_view text) { return {text.data(), text.size()}; }

}  // namespace

bool Logs::has_all_terms() const {
  return std::all_of(files.begin(), files.end(), [&](const LogFile& file) {
    return std::all_of(file.formats.begin(), file.formats.end(),
                       [&](const auto& one) { return formats[one.first].has_all_terms; });
  });
}

std::vector<Member> Logs::members() const {
  std::vector<Member> all;
  for (const auto& list : member_lists) all.insert(all.end(), list.begin(), list.end());
  for (const auto& [id, address] : addresses) all.push_back({id, address});
  return all;
}

LogReader::LogReader(std::vector<LogFormat> formats, const std::string& node_from)
    : any_text_(any_text_of(formats)) {
  logs_.formats = std::move(formats);
  logs_.has_named_lines = !node_from.empty();
  if (node_from.empty()) return;
  RE2::Options options;
  options.set_log_errors(false);
  node_from_ = std::make_unique<RE2>(node_from, options);
  if (!node_from_->ok()) throw FormatFault(node_from_->error());
  if (node_from_->NumberOfCapturingGroups() == 0) {
    throw FormatFault("it has no group; accepted: a group around the node's name, '^(\\w+) '");
  }
}

LogReader::~LogReader() = default;

std::uint32_t LogReader::begin(const std::string& path) {
  const auto file = static_cast<std::uint32_t>(logs_.files.size());
  logs_.files.emplace_back().path = path;
  readings_.emplace_back();
  return file;
}

std::uint32_t LogReader::read(std::istream& in, const std::string& path,
                              const std::atomic<bool>* stop) {
  const std::uint32_t file = begin(path);
  read_on(file, in, stop);
  return file;
}

void LogReader::read_on(std::uint32_t file, std::istream& in, const std::atomic<bool>* stop) {
  file_ = file;
  LogLines all(in);
  WrappedLines lines(all);
  LineOrder order;
  const auto read_kept = [&] {
    for (const LineOrder::Line& kept : order.take()) {
      line_ = kept.number;
      read_line(kept.text);
    }
  };
  const bool is_begin = log().lines == 0;
  std::string_view line;
  bool is_stopped = false;
  while (lines.next(line)) {
    is_stopped = stop != nullptr && *stop;
    if (is_stopped) all.end_here();
    const std::uint64_t number = log().lines + 1;
    log().lines += lines.pieces();
    const bool is_unsure = lines.is_unfinished() && is_unsure_end(line);
    if (is_unsure && RE2::PartialMatch(piece(line), *any_text_)) {
      line_ = number;
      count_unread("the end of a log, perhaps within a word", line);
      continue;
    }
    if (is_begin && order.keeps(line, number)) {
      if (order.is_oldest_first()) read_kept();
      continue;
    }
    line_ = number;
    read_line(line);
  }
  read_kept();
  log().can_be_sorted = readings_[file].sorting.can_be_sorted();
  log().is_sorted = readings_[file].sorting.is_sorted();
  log().width = std::max(log().width, lines.width());
  log().is_newest_first = log().is_newest_first || order.is_newest_first();
  log().damage = is_stopped ? "its rest was not read: a signal came first" : all.damage();
  if (order.is_newest_first() && order.is_too_long()) {
    log().damage = "it begins with its newest line, and is too long to be turned around here";
  }
}

void LogReader::rename(std::uint32_t file, const std::string& path, bool is_former) {
  logs_.files[file].path = path;
  logs_.files[file].is_former = is_former;
}

Logs LogReader::copy() const {
  Logs logs = logs_;
  std::stable_sort(logs.facts.begin(), logs.facts.end(),
                   [](const Fact& a, const Fact& b) { return a.place.file < b.place.file; });
  return logs;
}

void LogReader::read_line(std::string_view line) {
  if (!RE2::PartialMatch(piece(line), *any_text_)) return count_other(line);
  if (is_binary(line)) return count_unread("binary", line);
  if (is_cut_json(line)) return count_unread("JSON that is cut off", line);
  if (has_several_messages(line, *any_text_)) {
    return count_unread("several messages in one line: each needs one of its own", line);
  }
  MessageReader::Message message = messages_.read(line);
  message.stamp = in_its_year(message.stamp);
  readings_[file_].sorting.see(line, message.stamp.time);
  bool is_understood = false;
  Values values;
  // Most files have one format: that of the last line comes first, and no line is of two.
  std::size_t& usual = readings_[file_].format;
  for (std::size_t k = 0; k < logs_.formats.size() && !is_understood; ++k) {
    const std::size_t format = k == 0 ? usual : k <= usual ? k - 1 : k;
    for (const LineRule& rule : logs_.formats[format].rules) {
      if (!rule.may_be(line)) continue;
      if (!rule.matches(message.text, values)) continue;
      if (is_two_lines(message.text, values[static_cast<std::size_t>(Field::term)])) {
        return count_unread("two lines in one", line);
      }
      is_understood = true;
      add_fact(static_cast<std::uint8_t>(format), rule, values, message.stamp, line);
    }
    if (is_understood) usual = format;
  }
  if (!is_understood) return count_unread("words of an election that no format knows", line);
  note_time(message.stamp);
}

void LogReader::add_fact(std::uint8_t format, const LineRule& rule, const Values& values,
                         const Stamp& stamp, std::string_view line) {
  const auto value = [&](Field field) { return values[static_cast<std::size_t>(field)]; };
  const auto name = [&](Field field) { return logs_.names.number_of(value(field)); };
  const std::uint32_t file = file_;
  Fact fact;
  fact.format = format;
  fact.place = {file, line_};
  fact.time = stamp.time;
  fact.node = name(Field::node);
  fact.peer = name(Field::peer);
  fact.term = number_in(value(Field::term));
  fact.index = number_in(value(Field::index));
  fact.log_term = number_in(value(Field::log_term));
  fact.peer_index = number_in(value(Field::peer_index));
  fact.peer_log_term = number_in(value(Field::peer_log_term));
  const auto votes = [&](Field field) {
    return static_cast<std::int32_t>(std::clamp<std::int64_t>(
        number_in(value(field)), 0, std::numeric_limits<std::int32_t>::max()));
  };
  fact.tally = votes(Field::tally);
  fact.needed = votes(Field::needed);
  if (node_from_) {
    re2::StringPiece found;
    if (!RE2::PartialMatch(piece(line), *node_from_, &found)) found = {};
    const Name node = logs_.names.number_of({found.data(), found.size()});
    if (fact.node != 0 && node != 0) logs_.own_names.insert({file, node, fact.node});
    fact.node = node;
  } else if (fact.node == 0) {
    fact.node = logs_.names.number_of(speaker_of(line));
  }
  if (const Name own = name(Field::self); own != 0) logs_.own_names.insert({file, fact.node, own});
  if (rule.needs_remembered) {
    // A request has a peer and an answer has none: if they differ, the line before it is missing.
    const Remembered& remembered = readings_[file_].remembered;
    if (remembered.term == unknown || remembered.peer != fact.peer) return;
    if (fact.term == unknown) fact.term = remembered.term;
  }
  if (rule.is_remembered) readings_[file_].remembered = {fact.term, fact.peer};
  const auto note_life = [&] {
    const Reading& reading = readings_[file_];
    if (reading.leader == fact.node) logs_.facts[reading.win].alive = fact.time;
  };
  if (const Name address = name(Field::address); address != 0 && fact.peer != 0) {
    logs_.addresses.insert({fact.peer, address});
  }
  if (!rule.kind) {
    if (fact.peer != 0) logs_.hearsay.try_emplace({fact.peer, fact.term, fact.node}, fact.time);
    return note_life();
  }
  fact.kind = *rule.kind;
  fact.members = members_told(fact, values);
  if (fact.kind == FactKind::members && fact.members == 0 && fact.needed == 0) return;
  fact.is_after_gap = std::exchange(readings_[file_].is_after_gap, false);
  if (is_said_again(fact)) {
    note_life();
    Fact& last = logs_.facts.back();
    if (last.place.file == file && last.node == fact.node) last.again = fact.time;
  } else {
    logs_.facts.push_back(fact);
  }
  LogFile& log = logs_.files[file_];
  ++log.facts;
  ++log.formats[format];
  if (stamp.time == no_time) return;
  log.has_zone = log.has_zone && stamp.has_zone;
  log.resolution =
      log.resolution == 0 ? stamp.resolution : std::min(log.resolution, stamp.resolution);
}

// A server that is cut off asks every second whether it would win, for weeks. What it says again
// while nothing changes is kept once, so that memory grows with elections and not with lines.
bool LogReader::is_said_again(const Fact& fact) {
  Reading& reading = readings_[file_];
  const bool is_new_state = fact.kind == FactKind::follower;
  const bool changes_nothing = fact.kind == FactKind::pre_vote || fact.kind == FactKind::log ||
                               fact.kind == FactKind::vote_held || fact.kind == FactKind::members ||
                               fact.kind == FactKind::leader_seen;
  Fact plain = fact;
  plain.time = no_time;
  plain.place = {};
  plain.is_after_gap = false;
  const bool is_known = !fact.is_after_gap && std::ranges::count(reading.said, plain) > 0;
  // Of the members the last list counts. At a start etcd says again how it came about.
  if (fact.kind == FactKind::members && !is_known) {
    std::erase_if(reading.said, [](const Fact& one) { return one.kind == FactKind::members; });
  }
  // The state before a late line of a start is that of the start.
  if (fact.kind == FactKind::start && reading.again && logs_.formats[fact.format].has_late_start) {
    logs_.facts.push_back(*reading.again);
  }
  if (fact.kind != FactKind::members) reading.again.reset();
  if (is_known && is_new_state) reading.again = fact;
  if (is_known) return true;
  if (fact.is_after_gap || !changes_nothing) reading.said.clear();
  if (fact.kind == FactKind::leader) {
    reading.leader = fact.node;
    reading.win = logs_.facts.size();
  }
  if (fact.node == reading.leader && fact.kind != FactKind::leader && !changes_nothing) {
    reading.leader.reset();
  }
  constexpr std::size_t said_max = 16;
  const bool is_kept = (is_new_state || changes_nothing) && fact.node != reading.leader;
  if (is_kept && reading.said.size() < said_max) reading.said.push_back(plain);
  return false;
}

std::uint32_t LogReader::members_told(const Fact& fact, const Values& values) {
  const auto value = [&](Field field) { return values[static_cast<std::size_t>(field)]; };
  auto& joined = readings_[file_].joined;
  if (fact.kind == FactKind::start && fact.term == 0) joined.emplace();
  const Name joins = logs_.names.number_of(value(Field::joins));
  const Name leaves = logs_.names.number_of(value(Field::leaves));
  if (joins != 0 || leaves != 0) return member_list_after(joins, leaves);
  if (fact.kind == FactKind::members) joined.reset();
  return member_list(logs_.formats[fact.format], value(Field::members));
}

std::uint32_t LogReader::member_list(const LogFormat& format, std::string_view text) {
  if (!format.member || text.empty()) return 0;
  if (const auto known = known_lists_.find(text); known != known_lists_.end()) return known->second;
  const auto& groups = format.member->NamedCapturingGroups();
  const auto group_of = [&](const char* group) {
    const auto found = groups.find(group);
    return found == groups.end() ? 0 : static_cast<std::size_t>(found->second);
  };
  std::vector<Member> members;
  std::array<re2::StringPiece, 16> found;  // as many as a mapping file may have
  re2::StringPiece rest = piece(text);
  const int count = format.member->NumberOfCapturingGroups() + 1;
  while (format.member->Match(rest, 0, rest.size(), RE2::UNANCHORED, found.data(), count)) {
    if (found[0].empty()) break;
    const std::string id(found[group_of("id")]);
    const std::size_t address = group_of("address");
    members.push_back({logs_.names.number_of(format.has_decimal_members ? hexadecimal(id) : id),
                       address == 0 ? 0 : logs_.names.number_of(std::string(found[address]))});
    rest = piece(
        text.substr(static_cast<std::size_t>(found[0].data() - text.data()) + found[0].size()));
  }
  const auto number = static_cast<std::uint32_t>(members.empty() ? 0 : logs_.member_lists.size());
  if (!members.empty()) logs_.member_lists.push_back(std::move(members));
  known_lists_.emplace(text, number);
  return number;
}

// Where lines say only who joins and who leaves. A server that was new has heard of everybody.
std::uint32_t LogReader::member_list_after(Name joins, Name leaves) {
  auto& joined = readings_[file_].joined;
  if (!joined) return 0;
  if (joins != 0) joined->insert(joins);
  joined->erase(leaves);
  std::string key = "joined";
  std::vector<Member> members;
  for (const Name name : *joined) {
    key += fmt::format(" {}", name);
    members.push_back({name, 0});
  }
  if (members.empty()) return 0;
  const auto [known, is_new] =
      known_lists_.try_emplace(key, static_cast<std::uint32_t>(logs_.member_lists.size()));
  if (is_new) logs_.member_lists.push_back(std::move(members));
  return known->second;
}

void LogReader::count_other(std::string_view line) {
  if (line.empty()) return;
  if (is_binary(line)) return count_unread("binary", line);
  if (is_cut_json(line)) return count_unread("JSON that is cut off", line);
  const Stamp stamp = in_its_year(first_stamp(line));
  if (stamp.time == no_time) return count_unread("no time: stack traces and the like", line);
  ++log().others;
  note_time(stamp);
}

void LogReader::count_unread(std::string_view kind, std::string_view line) {
  constexpr std::size_t example_bytes = 160;
  auto& unread = log().unread;
  auto found = unread.find(kind);
  if (found == unread.end()) {
    found = unread.emplace(kind, UnreadLines{0, line_, std::string(line.substr(0, example_bytes))})
                .first;
  }
  ++found->second.count;
  // What could have been a fact is missing. A line without a time never is one.
  if (!kind.starts_with("no time")) readings_[file_].is_after_gap = true;
}

// See `years.h`.
Stamp LogReader::in_its_year(Stamp stamp) {
  if (stamp.time == no_time || stamp.period == 0) return stamp;
  Time& passed = readings_[file_].passed;
  LogFile& log = logs_.files[file_];
  log.period = stamp.period;
  if (log.last != no_time && stamp.time + passed + stamp.period / 2 < log.last) {
    passed += stamp.period;
  }
  stamp.time += passed;
  return stamp;
}

void LogReader::note_time(const Stamp& stamp) {
  constexpr Time year = Time{366} * 86400 * 1'000'000;
  LogFile& log = logs_.files[file_];
  if (stamp.time == no_time) return;
  if (log.first == no_time) log.first = stamp.time;
  // A number that looks like a time is not one.
  if (log.last != no_time && std::abs(stamp.time - log.last) > year) return;
  log.last = stamp.time;
}

}  // namespace scrutineer::audit
