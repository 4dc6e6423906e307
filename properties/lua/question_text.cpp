#include "properties/lua/question_text.h"

#include <algorithm>

#include <fmt/format.h>

#include "model/user_text.h"

namespace scrutineer {
namespace {

constexpr std::string_view within_prefix = "within: ";
constexpr std::string_view name_end = " = ";
constexpr std::string_view sentence_begin = " -- ";  // a comment, to Lua

bool has_kind(std::string_view text) {
  return text.starts_with("holds: ") || text.starts_with("reaches: ") ||
         text.starts_with(within_prefix);
}

// The name before the question; empty for none.
std::string_view own_name(std::string_view text) {
  const std::string_view name = text.substr(0, text.find(name_end));
  return name.size() < text.size() && has_kind(text.substr(name.size() + name_end.size()))
             ? name
             : std::string_view();
}

}  // namespace

bool is_question(std::string_view text) { return has_kind(text) || !own_name(text).empty(); }
bool is_constraint(std::string_view text) {
  return is_question(text) && read_question(std::string(text)).question.starts_with(within_prefix);
}
bool is_sought(std::string_view text) {
  return is_question(text) && read_question(std::string(text)).question.starts_with("reaches: ");
}

QuestionText read_question(const std::string& text) {
  const std::string_view name = own_name(text);
  QuestionText all;
  all.question = name.empty() ? text : text.substr(name.size() + name_end.size());
  if (const std::size_t end = all.question.find(sentence_begin); end != std::string::npos) {
    all.sentence = all.question.substr(end + sentence_begin.size());
    all.question.resize(end);
  }
  // A question may be its own name, which is one line. Lua reads the escapes back in its strings.
  std::ranges::replace_if(all.question, [](char c) { return c >= '\t' && c <= '\r'; }, ' ');
  all.question = printable(all.question);
  all.name = name.empty() ? all.question : printable(name);
  if (all.sentence.empty()) all.sentence = expression_of(all.question);
  return all;
}

std::vector<std::string> property_names_in(std::span<const std::string> texts) {
  std::vector<std::string> names;
  for (const std::string& text : texts) {
    if (is_constraint(text)) continue;
    names.push_back(is_question(text) ? read_question(text).name : text);
  }
  return names;
}

std::string asked_as(std::span<const PropertyText> known, std::string_view name) {
  for (const PropertyText& text : known) {
    const bool has_own_name = text.name == name && has_kind(text.source) && text.source != name;
    if (!has_own_name) continue;
    return fmt::format("{}{}{}{}{}", name, name_end, text.source, sentence_begin, text.sentence);
  }
  return std::string(name);
}

}  // namespace scrutineer
