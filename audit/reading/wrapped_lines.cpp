#include "audit/reading/wrapped_lines.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>
#include <vector>

namespace scrutineer::audit {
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

}  // namespace scrutineer::audit
