#include "audit/reading/damaged_lines.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>
#include <vector>

#include <re2/re2.h>

#include "audit/reading/piece.h"

namespace scrutineer::audit {

bool LineOrder::keeps(std::string_view line, std::uint64_t number) {
  if (is_oldest_first()) return false;
  constexpr int changes_asked = 8;
  constexpr std::size_t lines_asked = 10'000;
  if (!is_known_) {
    note(first_stamp(line));
    is_known_ = seconds_.back + seconds_.forth == changes_asked || kept_.size() == lines_asked;
  }
  bytes_ += line.size() + sizeof(Line);
  if (!is_too_long()) kept_.push_back({number, std::string(line)});
  return true;
}

// Lines with whole seconds can stand between finer ones. Within a second they say nothing.
void LineOrder::note(const Stamp& stamp) {
  if (stamp.time == no_time) return;
  const Time step = std::max({stamp.resolution, last_.resolution, Time{1}});
  const Time change = last_.time == no_time ? 0 : stamp.time / step - last_.time / step;
  if (change != 0) ++(change < 0 ? steps_.back : steps_.forth);
  if (change != 0 && stamp.time / second != last_.time / second) {
    ++(change < 0 ? seconds_.back : seconds_.forth);
  }
  if (change != 0 || last_.time == no_time || stamp.resolution <= last_.resolution) last_ = stamp;
}

std::vector<LineOrder::Line> LineOrder::take() {
  if (is_newest_first()) std::reverse(kept_.begin(), kept_.end());
  return std::exchange(kept_, {});
}

namespace {

std::string words_of(std::string_view line) {
  std::string words;
  for (const char c : line) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0) words += static_cast<char>(std::tolower(byte));
  }
  return words;
}

}  // namespace

void LineSorting::see(std::string_view line, Time time) {
  if (unsorted_ > 0 && unsorted_words_ > 0) return;
  if (time != no_time && time_ != no_time && line != last_) {
    ++pairs_;
    if (time == time_) ++ties_;
    const bool is_unsorted = line < last_;
    if (is_unsorted) ++unsorted_;
    const bool can_differ = is_unsorted || time == time_;  // else the time decides in both orders
    if (can_differ && words_of(line) < words_of(last_)) ++unsorted_words_;
  }
  time_ = time;
  last_ = line;
}

namespace {

// "2026-11-23T04:27:13" is "0-0-0a0:", as is every other time that is written so; "n1.log:12:" and
// "n12.log:3:" are "a0.a:0:".
std::string shape_of(std::string_view line) {
  constexpr std::size_t parts_max = 8;
  std::string shape;
  for (const char c : line) {
    const auto byte = static_cast<unsigned char>(c);
    const char part = std::isdigit(byte) != 0 ? '0' : std::isalpha(byte) != 0 ? 'a' : c;
    const bool goes_on =
        !shape.empty() && shape.back() == part && (part == '0' || part == 'a' || part == ' ');
    if (goes_on) continue;
    if (shape.size() == parts_max) break;
    shape += part;
  }
  return shape;
}

std::vector<std::string_view> whole_lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  for (std::size_t end = 0; (end = text.find('\n')) != std::string_view::npos;) {
    lines.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  return lines;
}

}  // namespace

WrappedLines::WrappedLines(LogLines& lines, std::string_view sample) : lines_(lines) {
  const std::vector<std::string_view> known = whole_lines_of(sample);
  std::size_t longest = 0;
  for (const std::string_view line : known) longest = std::max(longest, line.size());
  // A line that follows a shorter one is no rest of it.
  std::map<std::string, int> shapes;
  for (std::size_t k = 1; k < known.size(); ++k) {
    if (known[k - 1].size() < longest) ++shapes[shape_of(known[k])];
  }
  if (shapes.empty()) return;
  int all = 0;
  for (const auto& [shape, count] : shapes) all += count;
  for (const auto& [shape, count] : shapes) {
    if (count * 10 >= all) usual_.push_back(shape);  // several programs can write to one log
  }
  int rests = 0;
  int others = 0;
  for (std::size_t k = 1; k < known.size(); ++k) {
    if (known[k - 1].size() == longest) ++(is_beginning(known[k]) ? others : rests);
  }
  constexpr int asked = 3;
  if (rests >= asked && rests > 3 * others) width_ = longest;
}

bool WrappedLines::is_beginning(std::string_view line) const {
  return std::ranges::find(usual_, shape_of(line)) != usual_.end();
}

bool WrappedLines::next(std::string_view& line) {
  pieces_ = 1;
  if (width_ == 0) {
    const bool is_there = lines_.next(line);
    is_unfinished_ = lines_.is_unfinished();
    return is_there;
  }
  const auto read_ahead = [&] {
    std::string_view next;
    has_ahead_ = lines_.next(next);
    ahead_ = next;
  };
  if (!has_ahead_) read_ahead();
  if (!has_ahead_) return false;
  std::size_t piece = ahead_.size();
  line_ = std::exchange(ahead_, {});
  is_unfinished_ = lines_.is_unfinished();
  read_ahead();
  while (has_ahead_ && piece == width_ && !is_beginning(ahead_) && line_.size() < line_bytes_max) {
    ++pieces_;
    piece = ahead_.size();
    line_ += ahead_;
    is_unfinished_ = lines_.is_unfinished();
    read_ahead();
  }
  line = line_;
  return true;
}

bool is_binary(std::string_view line) {
  unsigned char found = 0;  // without an early exit, the compiler tests many bytes at once
  for (const char c : line) found |= (c >= 0) & (c < ' ') & (c != '\t') & (c != '\x1b');
  return found != 0;
}

// Terminals and editors leave the other control characters in sound text.
bool is_overwritten(std::string_view line) {
  return std::ranges::any_of(line,
                             [](char c) { return (c >= 0 && c < '\a') || (c >= 16 && c < 26); });
}

bool is_cut_json(std::string_view line) {
  if (line.ends_with('}')) return line.find('{') == line.npos && line.find("\":") != line.npos;
  const std::size_t begin = line.find("{\"");
  if (begin == line.npos) return false;
  // Behind a prefix only a log record counts: a message may quote the beginning of other JSON.
  static const RE2 record(R"re(^\{"@?(?:level|ts|time|timestamp|message|msg)")re");
  line.remove_prefix(begin);
  JsonNesting nesting;
  return (begin == 0 || RE2::PartialMatch(piece(line), record)) &&
         std::ranges::none_of(line, [&](char c) { return nesting.is_closed_by(c); });
}

std::string_view fault_in(const MessageReader::Message& message, const LineRule& rule,
                          const Values& values, const re2::RE2& words, bool is_unfinished) {
  const std::string_view text = message.text;
  const std::string_view term = values[static_cast<std::size_t>(Field::term)];
  // "at term 12026-11-23T04:27:13Z": the program ended within a line, and went on in it.
  const char* const behind = term.data() + term.size();
  if (!term.empty() && behind < text.data() + text.size() && *behind == '-')
    return "two lines in one";
  if (!term.empty() && term != "-1" && number_in(term) == unknown) {
    return "a term that is not a whole number up to 2^53";
  }
  const auto ends_text = [&](std::string_view value) {
    return !value.empty() && value.data() + value.size() == text.data() + text.size();
  };
  if (!ends_text(message.line)) return {};  // JSON has shown where its message ends
  const bool is_judged = rule.kind || (rule.mention && rule.mention != MentionKind::asked);
  if (is_unfinished && is_judged && std::ranges::any_of(values, ends_text)) {
    return "the log ends without a newline, perhaps in the middle of a number or name";
  }
  const std::string_view rest = text.substr(text.find(rule.text) + rule.text.size());
  const bool is_again =
      rest.find(rule.text) != rest.npos &&
      rule.pattern->Match(piece(rest), 0, rest.size(), RE2::UNANCHORED, nullptr, 0);
  const bool has_more =
      is_again || (first_stamp(rest).is_own && RE2::PartialMatch(piece(rest), words));
  return has_more ? several_messages : std::string_view();
}

}  // namespace scrutineer::audit
