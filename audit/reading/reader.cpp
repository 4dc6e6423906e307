#include "audit/reading/reader.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "audit/reading/damaged_lines.h"
#include "audit/reading/lines.h"
#include "audit/reading/piece.h"

namespace scrutineer::audit {

LogReader::LogReader(std::vector<LogFormat> formats, const std::string& node_from)
    : any_text_(any_text_of(formats, false)),
      any_hint_(any_text_of(formats, true)),
      messages_(*any_text_) {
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
  Reading& reading = readings_[file];
  const bool is_begin = log().lines == 0;
  LogLines all(in);
  if (is_begin && JsonRecords::is_needed(all.peek())) reading.records.emplace();
  WrappedLines lines(all, reading.records ? "" : all.peek());
  LineOrder order;
  const auto read_kept = [&] {
    for (const LineOrder::Line& kept : order.take()) {
      line_ = kept.number;
      read_line(kept.text);
    }
  };
  std::string buffer;
  const JsonRecords::Take take = [&](std::string_view line, std::uint64_t number) {
    constexpr std::uint64_t header_line_max = 10;
    line_ = number;
    if (line.size() >= line_bytes_max || !reading.long_line.empty()) return read_piece(line);
    if (line.starts_with('\x1e')) line.remove_prefix(1);  // before each record of a JSON sequence
    line = without_colors(line, buffer);
    if (number <= header_line_max && first_stamp(line).time == no_time)
      reading.column.find_in(line);
    if (!is_begin || !order.keeps(line, number)) return read_line(line);
    if (order.is_oldest_first()) read_kept();
  };
  std::string_view line;
  bool is_stopped = false;
  unfinished_ = 0;
  for (std::uint64_t number = log().lines + 1; lines.next(line);) {
    is_stopped = stop != nullptr && *stop;
    if (is_stopped) all.end_here();
    log().lines = number + lines.pieces() - 1;
    if (reading.records) {
      reading.records->add(line, number, take);
    } else {
      if (lines.is_unfinished()) unfinished_ = number;
      take(line, number);
    }
    if (line.size() < line_bytes_max) number = log().lines + 1;
  }
  read_kept();
  log().can_be_sorted = readings_[file].sorting.can_be_sorted();
  log().is_sorted = readings_[file].sorting.is_sorted();
  log().width = std::max(log().width, lines.width());
  log().is_newest_first = log().is_newest_first || order.is_newest_first();
  log().damage = is_stopped ? "a signal interrupted the reading before the end" : all.damage();
  if (log().damage.empty() && reading.records && reading.records->is_unfinished()) {
    log().damage = "its JSON ends too early";
  }
  if (order.is_newest_first() && order.is_too_long()) {
    log().damage = "it begins with its newest line, and is too long to be reversed here";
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

// The words of an election can lie across two pieces of a long line.
void LogReader::read_piece(std::string_view part) {
  constexpr std::size_t words_bytes_max = 256;
  std::string& text = readings_[file_].long_line;
  text += part;
  if (RE2::PartialMatch(text, *any_text_)) count_unread("a length of 1 MiB or more", text);
  text.erase(0, text.size() - (part.size() < line_bytes_max ? 0 : words_bytes_max));
}

void LogReader::read_line(std::string_view line) {
  if (!RE2::PartialMatch(piece(line), *any_hint_)) return count_other(line);
  if (is_binary(line)) return count_unread("binary", line);
  MessageReader::Message message = messages_.read(line);
  if (!message.fault.empty()) return count_unread(message.fault, line);
  message.stamp = in_its_year(message.stamp);
  readings_[file_].sorting.see(message.line, message.stamp.time);
  bool is_understood = false;  // a mention alone does not show that the rest of a line is sound
  bool has_mention = false;
  Values values;
  // Most files have one format: that of the last line comes first, and no line is of two.
  std::size_t& usual = readings_[file_].format;
  const SearchedLine searched(message.text.ends_with(message.line) ? message.text : message.line);
  for (std::size_t k = 0; k < logs_.formats.size() && !is_understood && !has_mention; ++k) {
    const std::size_t format = k == 0 ? usual : k <= usual ? k - 1 : k;
    const std::uint64_t facts = log().facts;
    for (const LineRule& rule : logs_.formats[format].rules) {
      if (!rule.may_be(searched, message.text) || !rule.matches(message.text, values)) continue;
      const auto fault = fault_in(message, rule, values, *any_text_, line_ == unfinished_);
      if (!fault.empty()) return count_unread(fault, line);
      (rule.mention ? has_mention : is_understood) = true;
      add_fact(static_cast<std::uint8_t>(format), rule, values, message.stamp, line);
    }
    if (has_mention && log().facts == facts) {
      ++log().facts;
      ++log().formats[static_cast<std::uint8_t>(format)];
    }
    if (is_understood || has_mention) usual = format;
  }
  if (const std::uint32_t formats = is_understood ? 0 : formats_with_words_of(line); formats != 0) {
    return count_unread("election wording that no format recognises", line, formats);
  }
  if (!is_understood && !has_mention) return count_other(line);
  note_time(message.stamp);
}

// Words can matter only if a rule takes a fact from them, and only in a log of the rule's format.
std::uint32_t LogReader::formats_with_words_of(std::string_view line) {
  std::string plain(line);
  std::erase(plain, '\\');
  const SearchedLine searched(line);
  const bool is_whole = RE2::PartialMatch(piece(line), *any_text_);
  std::uint32_t formats = 0;
  for (std::size_t k = 0; k < logs_.formats.size(); ++k) {
    if (log().facts > 0 && !log().formats.contains(static_cast<std::uint8_t>(k))) continue;
    for (const LineRule& rule : logs_.formats[k].rules) {
      if ((rule.kind || rule.is_remembered) && rule.may_be(searched, plain)) formats |= 1U << k;
    }
    const auto& hints = logs_.formats[k].hints;
    if (!is_whole && hints && RE2::PartialMatch(plain, *hints)) formats |= 1U << k;
  }
  return formats;
}

// The server that wrote a line: by --node-from, by the message, or by a wrapping; 0 if none says.
Name LogReader::author_of(std::string_view line, const Values& values) {
  const auto value = [&](Field field) { return values[static_cast<std::size_t>(field)]; };
  const Name own = logs_.names.number_of(value(Field::node));
  if (node_from_) {
    re2::StringPiece found;
    if (!RE2::PartialMatch(piece(line), *node_from_, &found)) found = {};
    const Name node = logs_.names.number_of({found.data(), found.size()});
    if (own != 0 && node != 0) logs_.own_names.insert({file_, node, own});
    return node;
  }
  if (own != 0 || !value(Field::joins).empty() || !value(Field::leaves).empty()) return own;
  const std::string& speaker = messages_.speaker();
  const Name node =
      logs_.names.number_of(speaker.empty() ? readings_[file_].column.of(line) : speaker);
  if (node != 0) logs_.speakers.insert(node);
  return node;
}

Fact LogReader::fact_from(const Values& values, std::string_view line) {
  const auto value = [&](Field field) { return values[static_cast<std::size_t>(field)]; };
  Fact fact;
  fact.place = {file_, line_};
  fact.peer = logs_.names.number_of(value(Field::peer));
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
  fact.node = author_of(line, values);
  return fact;
}

void LogReader::add_fact(std::uint8_t format, const LineRule& rule, const Values& values,
                         const Stamp& stamp, std::string_view line) {
  const auto name = [&](Field field) {
    return logs_.names.number_of(values[static_cast<std::size_t>(field)]);
  };
  const std::uint32_t file = file_;
  Fact fact = fact_from(values, line);
  fact.format = format;
  fact.time = stamp.time;
  if (const Name group = name(Field::group); group != 0) logs_.groups.insert(group);
  if (const Name own = name(Field::self); own != 0) logs_.own_names.insert({file, fact.node, own});
  if (rule.mention) return add_mention({*rule.mention, fact, name(Field::self)});
  if (rule.needs_remembered) {
    // A request has a peer and an answer has none: if they differ, the line before it is missing.
    const std::optional<Remembered>& remembered = readings_[file_].remembered;
    if (remembered && remembered->term == unknown) return;
    if (!remembered || remembered->peer != fact.peer) {
      return count_unread("the line that gives its term is missing", line);
    }
    if (fact.term == unknown) fact.term = remembered->term;
  }
  if (rule.is_remembered) readings_[file_].remembered = Remembered{fact.term, fact.peer};
  const auto note_life = [&] {
    const Reading& reading = readings_[file_];
    if (reading.leader == fact.node) logs_.facts[reading.win].alive = fact.time;
  };
  if (const Name address = name(Field::address); address != 0 && fact.peer != 0) {
    logs_.addresses.insert({fact.peer, address});
  }
  if (!rule.kind) {
    if (fact.peer != 0) logs_.hearsay.try_emplace({fact.peer, fact.term, fact.node}, fact.time);
    if (fact.peer != 0) logs_.peers.insert({file, fact.peer});
    return note_life();
  }
  fact.kind = *rule.kind;
  fact.next = rule.next;
  fact.members = members_told(fact, values);
  if (fact.kind == FactKind::members && fact.members == 0 && fact.needed == 0) return;
  fact.is_after_gap = std::exchange(readings_[file_].is_after_gap, false);
  if (is_said_again(fact)) {
    note_life();
    Fact& last = logs_.facts.back();
    if (last.place.file == file && last.node == fact.node) last.again = fact.time;
  } else {
    logs_.facts.push_back(fact);
    readings_[file].mentioned.clear();
  }
  LogFile& log = logs_.files[file_];
  ++log.facts;
  ++log.formats[format];
  if (stamp.time == no_time) return;
  readings_[file].last_fact = stamp.time;
  log.has_zone = log.has_zone && stamp.has_zone;
  log.resolution =
      log.resolution == 0 ? stamp.resolution : std::min(log.resolution, stamp.resolution);
}

// Every heartbeat can mention the leader.
void LogReader::add_mention(const Mention& mention) {
  const Fact& line = mention.line;
  // The term of a request changes with each try of a server that is cut off.
  const std::int64_t term = mention.kind == MentionKind::asked ? unknown : line.term;
  if (!readings_[file_].mentioned.insert({mention.kind, line.node, line.peer, term}).second) return;
  logs_.mentions.push_back(mention);
  // A line without a term may have only an address, which proves no further server.
  if (line.peer == 0 || term == unknown) return;
  logs_.hearsay.try_emplace({line.peer, unknown, line.node}, line.time);
  logs_.peers.insert({file_, line.peer});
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
  std::vector<Member> members;
  for (const auto& [id, address] : format.members_in(text)) {
    members.push_back({logs_.names.number_of(id), logs_.names.number_of(address)});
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

// Damage can have destroyed the words of a line.
void LogReader::count_other(std::string_view line) {
  if (line.find_first_not_of(" \t") == line.npos) return;
  if (is_cut_json(line)) return count_unread("JSON that is cut off", line);
  if (line.find('\0') != line.npos) return count_unread("binary", line);
  Stamp stamp = first_stamp(line);
  if (stamp.time == no_time) {
    if (is_overwritten(line)) return count_unread("binary", line);
    return count_unread("no time: stack traces and the like", line, 0);
  }
  ++log().others;
  if (stamp.period != 0 && readings_[file_].is_dated) return;
  stamp = in_its_year(stamp);
  note_time(stamp);
  Time& last_fact = readings_[file_].last_fact;
  if (last_fact == no_time || stamp.time < last_fact + 2 * second) return;
  log().signs_of_life.push_back(stamp.time);
  last_fact = no_time;
}

void LogReader::count_unread(std::string_view kind, std::string_view line, std::uint32_t formats) {
  constexpr std::size_t example_bytes = 160;
  auto found = log().unread.find(kind);
  if (found == log().unread.end()) {
    found = log().unread.emplace(kind, UnreadLines()).first;
    found->second.example = line.substr(0, example_bytes);
  }
  found->second.add(line_, formats);
  if (formats != 0) readings_[file_].is_after_gap = true;
}

// See `reader.h`.
Stamp LogReader::in_its_year(Stamp stamp) {
  if (stamp.time == no_time) return stamp;
  // The journal's stamp, which has no year, is all that a line such as "Started etcd." has.
  const bool dates_file = stamp.period == 0 && stamp.is_own && log().facts == 0;
  if (dates_file && !std::exchange(readings_[file_].is_dated, true) && log().period != 0) {
    log().first = log().last = no_time;
    log().period = 0;
  }
  if (stamp.period == 0) return stamp;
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

// -------------------------------------------------------------------------------------------------
// What was read from all logs, and what was not.

void UnreadLines::add(std::uint64_t number, std::uint32_t in_formats) {
  if (!numbers.empty() && numbers.back() == number) return;
  if (count++ == 0) line = number;
  if (in_formats != 0 || example.empty()) numbers.push_back(number);
  formats |= in_formats;
}

void Logs::leave_out(const Fact& fact, const std::string& why, bool could_matter) {
  files[fact.place.file].left_out[why].add(fact.place.line,
                                           could_matter ? UnreadLines::any_format : 0);
}

bool Logs::can_matter(const UnreadLines& lines) const {
  return std::ranges::any_of(files, [&](const LogFile& file) {
    return std::ranges::any_of(
        file.formats, [&](const auto& one) { return (lines.formats >> one.first & 1U) != 0; });
  });
}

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

void join_years(Logs& logs) {
  std::vector<LogFile*> files;
  for (LogFile& file : logs.files) {
    if (file.first != no_time) files.push_back(&file);
  }
  const auto has_no_period = [&](const LogFile* file) {
    return file->period == 0 || file->period != files.front()->period;
  };
  if (files.size() < 2 || std::any_of(files.begin(), files.end(), has_no_period)) return;
  const Time period = files.front()->period;
  std::stable_sort(files.begin(), files.end(),
                   [](const LogFile* a, const LogFile* b) { return a->first < b->first; });
  Time end = files.front()->last;
  Time begin = files.front()->first;  // behind the longest gap within the year
  Time longest = 0;
  for (const LogFile* const file : files) {
    if (file->first - end > longest) {
      longest = file->first - end;
      begin = file->first;
    }
    end = std::max(end, file->last);
  }
  if (longest <= files.front()->first + period - end) return;
  const auto is_moved = [&](const LogFile& file) {
    return file.first != no_time && file.first < begin;
  };
  const auto move = [&](Fact& fact) {
    if (fact.time != no_time && is_moved(logs.files[fact.place.file])) fact.time += period;
  };
  for (Fact& fact : logs.facts) move(fact);
  for (Mention& mention : logs.mentions) move(mention.line);
  for (LogFile& file : logs.files) {
    if (!is_moved(file)) continue;
    file.first += period;
    file.last += period;
    for (Time& sign : file.signs_of_life) sign += period;
  }
}

}  // namespace scrutineer::audit
