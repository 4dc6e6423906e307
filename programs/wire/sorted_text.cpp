#include "programs/wire/sorted_text.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "programs/wire/json_text.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {
namespace {

std::string text_by_library(std::string_view value, const std::set<std::string>& left_out) try {
  nlohmann::json all = object_in(fmt::format(R"({{"":{}}})", value));
  leave_out(all[""], left_out);
  return text_of_json(all[""]);
} catch (const kit::Refusal&) {
  return "";
}

// Orders ASCII names as the library's map does. Most names differ in their first letters.
bool is_before(std::string_view one, std::string_view other) {
  const std::size_t common = std::min(one.size(), other.size());
  for (std::size_t k = 0; k < common; ++k) {
    if (one[k] != other[k]) return one[k] < other[k];
  }
  return one.size() < other.size();
}

// Collects all values in a flat list before it writes, so that it copies each character only once.
// `run`, `read` and `write` return false if the library has to take over.
class Sorter {
 public:
  Sorter(std::string_view text, const std::set<std::string>& left_out)
      : at_(text.data()), end_(at_ + text.size()), left_out_(left_out) {
    values_.reserve(text.size() / 8);
    sorted.reserve(text.size());
  }

  [[nodiscard]] bool run() { return read({}, 0) && at_ == end_ && write(0); }

  std::string sorted;

 private:
  struct Value {
    std::string_view name;  // A member's name, without quotes.
    std::string_view text;  // For a list or an object, this is only the opening bracket.
    std::size_t next = 0;   // The index of the first value after this one and its parts.
    bool is_rare = false;
  };

  // Skips blanks, and returns the next character, or 0 at the end.
  char peek() {
    while (at_ != end_ && (*at_ == ' ' || *at_ == '\t' || *at_ == '\r')) ++at_;
    return at_ == end_ ? '\0' : *at_;
  }
  bool takes(char c) {
    if (peek() != c) return false;
    ++at_;
    return true;
  }

  // Returns whether the library would write the skipped string unchanged.
  bool skip_string(bool may_escape) {
    bool is_plain = true;
    const char* at = end_of_plain(at_ + 1, end_);
    for (; at != end_ && *at != '"'; at = end_of_plain(at + 1, end_)) {
      const bool is_escape = *at == '\\' && at + 1 != end_;
      if (is_escape) ++at;
      is_plain &= is_escape && may_escape && (*at == '"' || *at == '\\' || *at == 'n');
    }
    at_ = at == end_ ? end_ : at + 1;
    return is_plain && at != end_;
  }

  bool skip_word() {
    const char* const begin = at_;
    while (at_ != end_ && *at_ > ' ' && *at_ != ',' && *at_ != '}' && *at_ != ']') ++at_;
    const std::string_view word(begin, at_);
    if (word == "0" || word == "null" || word == "false" || word == "true") return true;
    const std::string_view digits = word.substr(word.starts_with('-') ? 1 : 0);
    return !digits.empty() && digits.size() < 18 && digits[0] != '0' &&
           std::ranges::all_of(digits, [](char c) { return c >= '0' && c <= '9'; });
  }

  bool read(std::string_view name, int depth) {
    constexpr int depth_max = 190;  // This must stay below the limit of `object_in`.
    const char first = peek();
    const char* const begin = at_;
    const std::size_t own = values_.size();
    if (first != '{' && first != '[') {
      const bool is_plain = first == '"' ? skip_string(true) : skip_word();
      values_.push_back({name, {begin, at_}, own + 1, !is_plain});
      return at_ != begin;
    }
    values_.push_back({name, {at_++, 1}});
    const char last = first == '{' ? '}' : ']';
    for (bool has_more = peek() != last; has_more; has_more = takes(',')) {
      std::string_view member;
      if (first == '{') {
        if (peek() != '"') return false;
        const char* const quote = at_;
        if (!skip_string(false)) return false;
        member = {quote + 1, at_ - 1};
        if (!takes(':')) return false;
      }
      if (depth == depth_max || !read(member, depth + 1)) return false;
    }
    values_[own].next = values_.size();
    return takes(last);
  }

  bool write(std::size_t own) {
    const Value& value = values_[own];
    if (value.is_rare) {
      const std::string text = text_by_library(value.text, {});
      sorted += text;
      return !text.empty();
    }
    sorted += value.text;
    const bool is_object = value.text[0] == '{';
    if (!is_object && value.text[0] != '[') return true;
    const std::size_t first = parts_.size();
    for (std::size_t k = own + 1; k < value.next; k = values_[k].next) parts_.push_back(k);
    const std::size_t end = parts_.size();
    if (is_object) {
      std::sort(parts_.begin() + static_cast<std::ptrdiff_t>(first), parts_.end(),
                [&](std::size_t a, std::size_t b) {
                  return is_before(values_[a].name, values_[b].name);
                });
    }
    for (std::size_t k = first; k < end; ++k) {
      const std::string_view name = values_[parts_[k]].name;
      const std::size_t size = sorted.size();
      if (is_object && k > first && name == values_[parts_[k - 1]].name) return false;
      if (is_object) sorted.append(name.data() - 1, name.size() + 2) += ':';
      if (!write(parts_[k])) return false;
      sorted += ',';
      if (is_object && !left_out_.empty() && left_out_.contains(std::string(name))) {
        sorted.resize(size);
      }
    }
    parts_.resize(first);
    if (sorted.back() == ',') sorted.pop_back();
    sorted += is_object ? '}' : ']';
    return true;
  }

  const char *at_, *end_;
  const std::set<std::string>& left_out_;
  std::vector<Value> values_;  // Each value precedes its parts.
  // A stack with the parts of the lists and objects that `write` has open.
  std::vector<std::size_t> parts_;
};

}  // namespace

std::string sorted_text(std::string_view value, const std::set<std::string>& left_out) {
  Sorter sorter(value, left_out);
  return sorter.run() ? std::move(sorter.sorted) : text_by_library(value, left_out);
}

}  // namespace scrutineer::node
