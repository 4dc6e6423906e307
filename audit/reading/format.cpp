#include "audit/reading/format.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <toml++/toml.h>

#include "audit/reading/message.h"
#include "audit/reading/piece.h"

namespace scrutineer::audit {
namespace {

constexpr int groups_max = 16;

std::size_t pair_at(std::string_view text, std::size_t at) {
  return static_cast<std::size_t>((text[at - 1] & 63) << 6 | (text[at] & 63));
}

template <class Kind>
std::optional<Kind> kind_named(std::span<const std::string_view> names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Kind>(found - names.begin());
}

class FormatReader {
 public:
  FormatReader(std::string_view text, const std::string& file) : file_(file) {
    try {
      table_ = toml::parse(text, std::string_view(file));
    } catch (const toml::parse_error& error) {
      throw FormatFault(
          fmt::format("{}:{}: {}", file, error.source().begin.line, error.description()));
    }
  }

  LogFormat read() {
    LogFormat format;
    format.name = text_of(table_, "name");
    format.sentence = text_of(table_, "sentence");
    format.has_all_votes = flag_of(table_, "all_votes");
    format.has_all_terms = flag_of(table_, "all_terms");
    format.has_exact_steps = flag_of(table_, "exact_steps");
    format.has_late_start = flag_of(table_, "late_start");
    format.has_late_vote = flag_of(table_, "late_vote");
    format.has_leader_entry = flag_of(table_, "leader_entry");
    format.has_named_lines = flag_of(table_, "named_lines");
    format.has_decimal_members = flag_of(table_, "decimal_members");
    if (table_.contains("member")) format.member = pattern_of(table_, "member", {"id", "address"});
    require_known(
        table_, {"name", "sentence", "all_votes", "all_terms", "exact_steps", "late_start",
                 "late_vote", "leader_entry", "named_lines", "decimal_members", "member", "line"});
    const toml::array* const lines = table_["line"].as_array();
    if (lines == nullptr || lines->empty()) reject(table_, "no [[line]]; accepted: one or more");
    for (const toml::node& line : *lines) {
      if (!line.is_table()) reject(line, "line is not a table; accepted: [[line]]");
      format.rules.push_back(rule_of(*line.as_table()));
    }
    format.hints = hints_of(format.rules);
    return format;
  }

 private:
  // Only the first words of some texts are rare enough to show that a line is about elections.
  static std::shared_ptr<const RE2> hints_of(const std::vector<LineRule>& rules) {
    static const RE2 change(R"((?i)^\W*([a-z]+) (leader|candidate|follower|\w*vote)\b)");
    static const RE2 key(R"re(^"([a-z]+)"$)re");
    std::vector<std::string> hints;
    for (const LineRule& rule : rules) {
      std::string first;
      std::string next;
      if (!rule.kind) continue;
      if (RE2::PartialMatch(rule.text, change, &first, &next))
        hints.push_back(first + "\\s+" + next);
      if (RE2::PartialMatch(rule.text, key, &first))
        hints.push_back("(?i:['\"]" + first + "['\"] ?:)");
    }
    if (hints.empty()) return nullptr;
    return std::make_shared<const RE2>(fmt::format("{}", fmt::join(hints, "|")));
  }

  [[noreturn]] void reject(const toml::node& node, const std::string& reason) const {
    throw FormatFault(fmt::format("{}:{}: {}", file_, node.source().begin.line, reason));
  }

  void require_known(const toml::table& table, const std::vector<std::string_view>& keys) const {
    for (const auto& [key, value] : table) {
      if (std::find(keys.begin(), keys.end(), std::string_view(key)) != keys.end()) continue;
      reject(value, fmt::format("unknown key '{}'; accepted: {}", std::string_view(key),
                                fmt::join(keys, ", ")));
    }
  }

  std::string text_of(const toml::table& table, std::string_view key) const {
    const toml::node* const node = table.get(key);
    if (node == nullptr) reject(table, fmt::format("{} is missing; accepted: a string", key));
    if (!node->is_string() || node->as_string()->get().empty()) {
      reject(*node, fmt::format("{} is not a string; accepted: a string", key));
    }
    return node->as_string()->get();
  }

  bool flag_of(const toml::table& table, std::string_view key) const {
    const toml::node* const node = table.get(key);
    if (node == nullptr) return false;
    if (!node->is_boolean()) reject(*node, fmt::format("{}: accepted: true, false", key));
    return node->as_boolean()->get();
  }

  std::shared_ptr<const RE2> pattern_of(const toml::table& table, std::string_view key,
                                        const std::vector<std::string_view>& groups) const {
    const std::string text = text_of(table, key);
    const toml::node& node = *table.get(key);
    RE2::Options options;
    options.set_log_errors(false);
    auto pattern = std::make_shared<const RE2>(text, options);
    if (!pattern->ok()) reject(node, fmt::format("{}: {}", key, pattern->error()));
    if (pattern->NumberOfCapturingGroups() >= groups_max) {
      reject(node, fmt::format("{} has more than {} groups; (?:...) does not count as a group", key,
                               groups_max - 1));
    }
    for (const auto& [name, number] : pattern->NamedCapturingGroups()) {
      if (std::find(groups.begin(), groups.end(), name) != groups.end()) continue;
      reject(node,
             fmt::format("{} has a group '{}'; accepted: {}", key, name, fmt::join(groups, ", ")));
    }
    return pattern;
  }

  LineRule rule_of(const toml::table& table) const {
    require_known(table, {"fact", "text", "pattern", "keys", "remember", "recall", "next"});
    LineRule rule;
    const std::string kind = text_of(table, "fact");
    rule.kind = kind_named<FactKind>(fact_names, kind);
    rule.mention = kind_named<MentionKind>(mention_names, kind);
    if (!rule.kind && !rule.mention && kind != "none") {
      reject(*table.get("fact"),
             fmt::format("unknown fact '{}'; accepted: {}, {}, none", kind,
                         fmt::join(fact_names, ", "), fmt::join(mention_names, ", ")));
    }
    if (table.contains("next")) {
      rule.next = kind_named<FactKind>(fact_names, text_of(table, "next"));
      if (!rule.kind || !rule.next) {
        reject(*table.get("next"),
               fmt::format("next and its fact: accepted: {}", fmt::join(fact_names, ", ")));
      }
    }
    rule.text = text_of(table, "text");
    rule.has_quote = rule.text.find('"') != std::string::npos;
    rule.pattern = pattern_of(table, "pattern", {field_names.begin(), field_names.end()});
    for (const auto& [name, number] : rule.pattern->NamedCapturingGroups()) {
      rule.groups[field_of(name)] = number;
    }
    if (const toml::node* const keys = table.get("keys")) read_keys(*keys, rule);
    rule.is_remembered = flag_of(table, "remember");
    rule.needs_remembered = flag_of(table, "recall");
    return rule;
  }

  void read_keys(const toml::node& node, LineRule& rule) const {
    if (!node.is_table()) reject(node, "keys is not a table; accepted: { term = \"term\" }");
    require_known(*node.as_table(), {field_names.begin(), field_names.end()});
    for (const auto& [name, value] : *node.as_table()) {
      rule.keys[field_of(std::string_view(name))] =
          text_of(*node.as_table(), std::string_view(name));
    }
  }

  static std::size_t field_of(std::string_view name) {
    const auto* const found = std::find(field_names.begin(), field_names.end(), name);
    return static_cast<std::size_t>(found - field_names.begin());
  }

  std::string file_;
  toml::table table_;
};

}  // namespace

SearchedLine::SearchedLine(std::string_view line) : line_(line) {
  for (std::size_t at = 1; at < line.size(); ++at) pairs_[pair_at(line, at)] = true;
}

bool SearchedLine::has(std::string_view text) const {
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (!pairs_[pair_at(text, at)]) return false;
  }
  return line_.find(text) != text.npos;
}

bool LineRule::may_be(const SearchedLine& line, std::string_view message) const {
  return line.has(text) || (has_quote && message.find(text) != message.npos);
}

bool LineRule::matches(std::string_view message, Values& values) const {
  std::array<re2::StringPiece, groups_max> found;
  // Without groups RE2 need not find where the match begins, which takes most of its time.
  const int last = std::ranges::max(groups);
  const int count = last == 0 ? 0 : last + 1;
  if (!pattern->Match(re2::StringPiece(message.data(), message.size()), 0, message.size(),
                      RE2::UNANCHORED, found.data(), count)) {
    return false;
  }
  for (std::size_t field = 0; field < values.size(); ++field) {
    const bool is_list = field == static_cast<std::size_t>(Field::members);
    values[field] =
        keys[field].empty() ? std::string_view() : value_of(message, keys[field], is_list);
    if (groups[field] == 0) continue;
    const re2::StringPiece& group = found[static_cast<std::size_t>(groups[field])];
    if (!group.empty()) values[field] = {group.data(), group.size()};
  }
  return true;
}

std::vector<std::pair<std::string, std::string>> LogFormat::members_in(
    std::string_view list) const {
  std::array<re2::StringPiece, groups_max> found;
  const auto group = [&](const char* key, re2::StringPiece otherwise) {
    const auto& groups = member->NamedCapturingGroups();
    return std::string(groups.contains(key) ? found[static_cast<std::size_t>(groups.at(key))]
                                            : otherwise);
  };
  std::vector<std::pair<std::string, std::string>> members;
  const int count = member->NumberOfCapturingGroups() + 1;
  while (member->Match(piece(list), 0, list.size(), RE2::UNANCHORED, found.data(), count) &&
         !found[0].empty()) {
    std::string id = group("id", found[0]);
    std::uint64_t number = 0;
    std::from_chars(id.data(), id.data() + id.size(), number);
    members.emplace_back(has_decimal_members ? fmt::format("{:x}", number) : id,
                         group("address", {}));
    list.remove_prefix(static_cast<std::size_t>(found[0].data() - list.data()) + found[0].size());
  }
  return members;
}

LogFormat parse_log_format(std::string_view text, const std::string& file) {
  return FormatReader(text, file).read();
}

const std::vector<LogFormat>& known_log_formats() {
  static const std::vector<LogFormat> formats = [] {
    std::vector<LogFormat> all;
    for (const FormatText& one : format_texts()) {
      all.push_back(parse_log_format(one.text, std::string(one.name) + ".toml"));
    }
    return all;
  }();
  return formats;
}

std::unique_ptr<RE2> any_text_of(const std::vector<LogFormat>& formats, bool has_hints) {
  std::string all = R"("MESSAGE" ?: ?\[)";  // the journal's list of bytes can be any line
  for (const LogFormat& format : formats) {
    for (const LineRule& rule : format.rules) all += "|" + RE2::QuoteMeta(rule.text);
  }
  static const RE2 quote(R"(\\")");
  RE2::GlobalReplace(&all, quote, R"(\\\\*"+)");  // as JSON and CSV escape it
  for (const LogFormat& format : formats) {
    if (has_hints && format.hints) all += "|" + format.hints->pattern();
  }
  RE2::Options options;
  options.set_log_errors(false);
  options.set_never_capture(true);
  return std::make_unique<RE2>(all, options);
}

}  // namespace scrutineer::audit
