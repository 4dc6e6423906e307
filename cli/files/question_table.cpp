#include "cli/files/question_table.h"

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>

#include "cli/files/toml_file.h"
#include "model/printable.h"
#include "properties/future_question.h"

namespace scrutineer::cli {
namespace {

// What else stands beside the names of properties: in `expect`, and in `properties`.
constexpr std::array<std::string_view, 6> taken_names = {"verdict", "distinct", "generated",
                                                         "depth",   "where",    "none"};

void require_name(const std::string& path, const std::string& name, const toml::node& node) {
  const bool is_name =
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos;
  const bool is_taken =
      std::find(taken_names.begin(), taken_names.end(), name) != taken_names.end();
  if (is_name && !name.empty() && !is_taken) return;
  reject_node(path, node,
              fmt::format("a question is called '{}'; accepted: small letters, digits and _, {}",
                          name, is_taken ? "and no key of 'expect'" : "as close_terms"));
}

// In one line, without what ends an expression there.
std::string text_of(const std::string& path, const std::string& key, const toml::node& node) {
  std::string text = scalar_text(path, key, node);
  std::replace(text.begin(), text.end(), '\n', ' ');
  if (!text.empty() && text.find("--") == std::string::npos) return text;
  reject_node(path, node, fmt::format("{} is '{}'; accepted: a text without --", key, text));
}

FileQuestion read_one(const std::string& path, const std::string& name, const toml::node& node) {
  constexpr std::string_view accepted =
      "holds, reaches or within with an expression, and a sentence";
  const std::string key = "questions." + name;
  const toml::table* const table = node.as_table();
  if (table == nullptr) {
    reject_node(path, node,
                fmt::format("{} is {}; accepted: {}", key, toml_type_name(node), accepted));
  }
  std::string question;
  std::string sentence;
  toml::source_index line = 0;
  for (const auto& [member, value] : *table) {
    const std::string_view kind = member;
    const bool is_question = kind == "holds" || kind == "reaches" || kind == "within";
    if ((!is_question && kind != "sentence") || (is_question && !question.empty())) {
      reject_node(path, value, fmt::format("{} has '{}'; accepted: {}", key, kind, accepted));
    }
    const std::string text = text_of(path, fmt::format("{}.{}", key, kind), value);
    if (is_question) line = value.source().begin.line;
    (is_question ? question : sentence) = is_question ? fmt::format("{}: {}", kind, text) : text;
  }
  if (question.empty() || sentence.empty()) {
    reject_node(path, node, fmt::format("{} is not complete; accepted: {}", key, accepted));
  }
  return {fmt::format("{} = {} -- {}", name, question, sentence), fmt::format("{}:{}", path, line)};
}

}  // namespace

QuestionTable read_questions(const std::string& path, const toml::table& table) {
  const toml::node* const node = table.get("questions");
  if (node == nullptr) return {};
  const toml::table* const all = node->as_table();
  if (all == nullptr) {
    reject_node(path, *node,
                fmt::format("questions is {}; accepted: a table [questions.NAME] for each",
                            toml_type_name(*node)));
  }
  QuestionTable questions;
  for (const auto& [key, value] : *all) {
    const std::string name(std::string_view{key});
    require_name(path, name, value);
    questions.emplace(name, read_one(path, name, value));
  }
  return questions;
}

std::vector<std::string> with_questions(std::vector<std::string> names,
                                        const QuestionTable& questions) {
  for (std::string& name : names) {
    auto future = future_question(name);
    if (future && is_sought(future->goal) && printable(name) != name) {
      future->goal = read_question(future->goal).question;  // in one line, as its property's name
      name = future->name();
    }
    const auto found = questions.find(future ? future->goal : name);
    if (found == questions.end()) continue;
    const std::string& text = found->second.text;
    if (future) future->goal = text;
    name = future ? future->name() : text;
  }
  return names;
}

std::vector<std::string> constraints_in(const std::string& path, const toml::node& node,
                                        const QuestionTable& questions) {
  std::vector<std::string> all = scalar_texts(path, "within", node);
  for (std::string& text : all) {
    const auto named = questions.find(text);
    text = named != questions.end() && is_constraint(named->second.text) ? named->second.text
                                                                         : "within: " + text;
  }
  return all;
}

void add_places(const std::string& path, const toml::node& node,
                const std::vector<std::string>& texts, QuestionTable& questions) {
  const toml::array* const list = node.as_array();
  for (std::size_t k = 0; k < texts.size(); ++k) {
    const auto future = future_question(texts[k]);
    const std::string text = future ? future->goal : texts[k];
    if (text.find(": ") == std::string::npos) continue;
    const QuestionText question = read_question(text);
    if (question.name != question.question) continue;  // it has a place of its own
    const toml::node& one = list == nullptr ? node : *list->get(k);
    questions.emplace(text,
                      FileQuestion{text, fmt::format("{}:{}", path, one.source().begin.line)});
  }
}

std::string with_place(std::string_view reason, const QuestionTable& questions) {
  for (const auto& [name, one] : questions) {
    if (!reason.starts_with(read_question(one.text).question + ":")) continue;
    return fmt::format("{}: {}", one.place, reason);
  }
  return std::string(reason);
}

}  // namespace scrutineer::cli
