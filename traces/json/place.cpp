#include "traces/json/place.h"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"

namespace scrutineer {
namespace {

// The depth of a result of `check` is 11, and recorded answers add up to 200. The longest
// traces have some 100,000 values.
constexpr std::size_t depth_max = 256;
constexpr std::size_t values_max = std::size_t{1} << 22U;

// The parser's reason without its own numbering and without the text that it read.
std::string reason_of(std::string_view what) {
  const std::size_t begin = what.find("] ");
  if (begin != std::string_view::npos) what.remove_prefix(begin + 2);
  const std::size_t column = what.find(": ");
  if (what.starts_with("parse error") && column != std::string_view::npos) {
    what.remove_prefix(column + 2);
  }
  return std::string(what.substr(0, std::min<std::size_t>(what.find("; last read"), 100)));
}

std::string position_of(std::string_view text, std::size_t byte) {
  const std::string_view before = text.substr(0, byte == 0 ? 0 : byte - 1);
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  const std::size_t line_begin = before.rfind('\n') + 1;  // npos + 1 is 0
  return fmt::format("line {}, column {}", line, before.size() - line_begin + 1);
}

// Goes through a document before it is built, and refuses what no trace has. (The library's own
// callback for this looks through the enclosing array at each object's end: 25 s for 600 kB.)
class Watch : public nlohmann::json_sax<nlohmann::json> {
 public:
  explicit Watch(std::string_view text) : text_(text) {}

  bool null() override { return count(); }
  bool boolean(bool) override { return count(); }
  bool number_integer(nlohmann::json::number_integer_t) override { return count(); }
  bool number_unsigned(nlohmann::json::number_unsigned_t) override { return count(); }
  bool number_float(nlohmann::json::number_float_t, const nlohmann::json::string_t&) override {
    return count();
  }
  bool string(nlohmann::json::string_t&) override { return count(); }
  bool binary(nlohmann::json::binary_t&) override { return count(); }
  bool start_object(std::size_t) override { return open(); }
  bool start_array(std::size_t) override { return open(); }
  bool end_object() override { return close(); }
  bool end_array() override { return close(); }
  bool key(nlohmann::json::string_t& name) override {
    if (names_.back().insert(name).second) return true;
    throw NotATrace(fmt::format("has {} twice in one object; accepted: each member once",
                                quoted_briefly(name)));
  }
  bool parse_error(std::size_t byte, const std::string&,
                   const nlohmann::json::exception& error) override {
    throw NotATrace(fmt::format("is not valid JSON: {}: {}", position_of(text_, byte),
                                reason_of(error.what())));
  }

 private:
  bool count() {
    if (++values_ <= values_max) return true;
    throw NotATrace(fmt::format("has more than {} values; accepted: a trace", values_max));
  }
  bool open() {
    names_.emplace_back();
    if (names_.size() <= depth_max) return count();
    throw NotATrace(fmt::format("is nested deeper than {}; accepted: a trace", depth_max));
  }
  bool close() {
    names_.pop_back();
    return true;
  }

  std::string_view text_;
  std::size_t values_ = 0;
  std::vector<std::set<std::string>> names_;  // of the members, by object or array that is open
};

std::string pointer_token(std::string_view name) {
  std::string result;
  for (const char c : name.substr(0, 60)) {
    if (c == '~') {
      result += "~0";
    } else if (c == '/') {
      result += "~1";
    } else {
      result += c;
    }
  }
  return result;
}

std::string description_of(const nlohmann::json* value) {
  if (value == nullptr) return "missing";
  switch (value->type()) {
    case nlohmann::json::value_t::object: return "an object";
    case nlohmann::json::value_t::array: return fmt::format("an array of {}", value->size());
    case nlohmann::json::value_t::string:
      return quoted_briefly(value->get_ref<const std::string&>());
    default: break;
  }
  return value->dump();
}

}  // namespace

std::string quoted_briefly(std::string_view text) {
  constexpr std::size_t length_max = 60;
  if (text.size() <= length_max) return fmt::format("'{}'", text);
  std::size_t end = length_max;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
  return fmt::format("'{}...'", text.substr(0, end));
}

nlohmann::json parse_strictly(std::string_view text) {
  if (text.empty()) throw NotATrace("is empty; accepted: a trace");
  Watch watch(text);
  (void)nlohmann::json::sax_parse(text.begin(), text.end(), &watch);
  return nlohmann::json::parse(text.begin(), text.end());
}

void JsonPlace::reject(std::string_view accepted) const {
  throw NotATrace(fmt::format("{} is {}; accepted: {}",
                              pointer_.empty() ? "the document" : pointer_, description_of(value_),
                              accepted));
}

JsonPlace JsonPlace::member(std::string_view name) const {
  if (value_ == nullptr || !value_->is_object()) reject("an object");
  const auto found = value_->find(std::string(name));
  return {found == value_->end() ? nullptr : &*found, pointer_ + "/" + pointer_token(name)};
}

void JsonPlace::allow_members(std::span<const std::string_view> names) const {
  if (value_ == nullptr || !value_->is_object()) reject("an object");
  for (const auto& member : value_->items()) {
    const std::string& name = member.key();
    if (std::find(names.begin(), names.end(), name) != names.end()) continue;
    throw NotATrace(fmt::format("{}/{} is unknown{}; accepted: {}", pointer_, pointer_token(name),
                                did_you_mean(name.substr(0, 60), names), fmt::join(names, ", ")));
  }
}

std::size_t JsonPlace::size(std::string_view accepted) const {
  if (value_ == nullptr || !value_->is_array()) reject(accepted);
  return value_->size();
}

JsonPlace JsonPlace::element(std::size_t k) const {
  return {&(*value_)[k], fmt::format("{}/{}", pointer_, k)};
}

int JsonPlace::integer(int min, int max) const {
  const std::string accepted = fmt::format("an integer from {} to {}", min, max);
  if (value_ == nullptr || !value_->is_number_integer()) reject(accepted);
  const bool is_huge = value_->is_number_unsigned() &&
                       value_->get<std::uint64_t>() > static_cast<std::uint64_t>(max);
  const auto value = is_huge ? 0 : value_->get<std::int64_t>();
  if (is_huge || value < min || value > max) reject(accepted);
  return static_cast<int>(value);
}

bool JsonPlace::boolean() const {
  if (value_ == nullptr || !value_->is_boolean()) reject("true or false");
  return value_->get<bool>();
}

std::string JsonPlace::string(std::string_view accepted) const {
  if (value_ == nullptr || !value_->is_string()) reject(accepted);
  return value_->get<std::string>();
}

std::size_t JsonPlace::choice(std::span<const std::string_view> names) const {
  const std::string accepted = fmt::format("one of {}", fmt::join(names, ", "));
  const auto found = std::find(names.begin(), names.end(), string(accepted));
  if (found == names.end()) reject(accepted);
  return static_cast<std::size_t>(found - names.begin());
}

}  // namespace scrutineer
