#include "cli/files/settings_file.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <sstream>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/files/toml_file.h"
#include "cli/system/errors.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "properties/liveness.h"
#include "properties/lua/question_text.h"

namespace scrutineer::cli {
namespace {

bool is_setting(std::string_view key) {
  constexpr std::array<std::string_view, 7> other_keys = {
      "protocol", "variant", "allow", "properties", "questions", "within", "show"};
  return std::ranges::count(other_keys, key) + std::ranges::count(program_keys, key) == 0;
}

// Whether a table of this name may stand in a file: some key begins with it and a dot.
bool is_prefix_of_a_key(SettingTable table, const std::string& name) {
  return std::any_of(table.begin(), table.end(),
                     [&](const Setting& setting) { return setting.key.starts_with(name + "."); });
}

// "guards": the prefixes of the keys that have a dot.
std::vector<std::string_view> tables_in(SettingTable table) {
  std::vector<std::string_view> names;
  for (const Setting& setting : table) {
    const std::size_t dot = setting.key.find('.');
    if (dot == std::string_view::npos) continue;
    const std::string_view name = setting.key.substr(0, dot);
    if (names.empty() || names.back() != name) names.push_back(name);
  }
  return names;
}

// "[guard]" and "guards = 3": neither is a key, and it is a table that was meant.
void require_no_slip_of_table(SettingTable table, const std::string& path, const std::string& key,
                              const toml::node& node) {
  const std::vector<std::string_view> tables = tables_in(table);
  const bool is_table = std::find(tables.begin(), tables.end(), key) != tables.end();
  if (is_table) {
    reject_node(
        path, node,
        fmt::format("'{}' is {}; accepted: a table, written as [{}] with a line for each key", key,
                    toml_type_name(node), key));
  }
  const std::string hint = did_you_mean(key, tables);
  if (!node.is_table() || hint.empty() || find_setting(table, key) != nullptr) return;
  const auto first = std::find_if(table.begin(), table.end(), [&](const Setting& setting) {
    return setting.key.starts_with(tables.front());
  });
  reject_node(path, node,
              fmt::format("unknown key '{}'{}; accepted: tables [{}], with keys such as {}", key,
                          hint, fmt::join(tables, "], ["), first->key));
}

SettingTable table_of(const FileSettings& file) { return file.settings.table(); }

// Tables are prefixes of keys: [guards] clear_votes is guards.clear_votes. `given` are the keys so
// far: "guards.clear_votes" in quotes is the same key, and giving it twice is a slip.
void apply_all(FileSettings& result, const std::string& path, const std::string& prefix,
               const toml::table& table, std::set<std::string>& given) {
  for (auto&& [name, node] : table) {
    const std::string key = prefix + std::string(std::string_view(name));
    if (!is_setting(key)) continue;
    if (const toml::table* inner = node.as_table();
        inner != nullptr && is_prefix_of_a_key(table_of(result), key)) {
      apply_all(result, path, key + ".", *inner, given);
    } else {
      require_no_slip_of_table(table_of(result), path, key, node);
      const std::string usual = usual_key(table_of(result), key);
      if (!given.insert(usual).second) reject_node(path, node, usual + " is given twice");
      apply_setting(result.settings, result.times, path, key, node);
      result.lines[usual] = node.source().begin.line;
    }
  }
}

// The value of `key`, one of these names; empty if there is none.
std::string name_in(const std::string& path, const toml::table& table, std::string_view key,
                    const std::vector<std::string_view>& names) {
  const toml::node* const node = table.get(key);
  if (node == nullptr) return "";
  const std::string name = node->is_string() ? node->as_string()->get() : std::string();
  if (std::find(names.begin(), names.end(), name) != names.end()) return name;
  const std::string given =
      node->is_string() ? fmt::format("'{}'", name) : std::string(toml_type_name(*node));
  reject_node(path, *node,
              fmt::format("{} is {}{}; accepted: {}", key, given, did_you_mean(name, names),
                          fmt::join(names, ", ")));
}

void take_properties(FileSettings& result, const std::string& path, const toml::table& table) {
  result.questions = read_questions(path, table);
  const toml::node* node = table.get("properties");
  if (node != nullptr) {
    const std::vector<std::string> texts = scalar_texts(path, "properties", *node);
    result.properties = with_questions(texts, result.questions);
    add_places(path, *node, texts, result.questions);
  } else {
    for (const auto& [name, one] : result.questions) result.properties.push_back(one.text);
    node = table.get("questions");
  }
  if (const toml::node* const within = table.get("within")) {
    const std::vector<std::string> texts = constraints_in(path, *within, result.questions);
    for (const std::string& text : texts) {
      const auto& known = result.properties;
      const bool is_known = std::find(known.begin(), known.end(), text) != known.end();
      if (!is_known) result.properties.push_back(text);
    }
    add_places(path, *within, texts, result.questions);
    if (node == nullptr) node = within;
  }
  if (node == nullptr) return;
  try {
    (void)result.protocol->asking(result.properties)
        .choose(result.settings, property_names_in(result.properties));
  } catch (const UnknownProperty& error) {
    reject_node(path, *node, error.what());
  } catch (const kit::RuleFault& error) {
    const std::string placed = with_place(error.what(), result.questions);
    if (placed != error.what()) throw ConfigurationError(placed);
    reject_node(path, *node, error.what());
  }
}

}  // namespace

const Subject& protocol_in(const std::string& path, const toml::node& node) {
  const std::string name = scalar_text(path, "protocol", node);
  const Subject* const found = [&] {
    if (!is_protocol_file(name)) return find_protocol(name);
    try {
      return find_protocol((std::filesystem::path(path).parent_path() / name).string());
    } catch (const ConfigurationError& error) {
      reject_node(path, node, error.what());
    }
  }();
  if (found != nullptr) return *found;
  const std::vector<std::string_view> names = protocol_names();
  reject_node(path, node,
              fmt::format("protocol is '{}'{}; accepted: {}, or a protocol file *.lua", name,
                          did_you_mean(name, names), fmt::join(names, ", ")));
}

FoundVariant base_variant(const std::string& path, const toml::table& table) {
  const toml::node* const protocol = table.get("protocol");
  const Subject* const named = protocol ? &protocol_in(path, *protocol) : nullptr;
  // Those of a file have names of their own.
  const bool is_of_file = named != nullptr && named->reference != named->name;
  const std::string name =
      name_in(path, table, "variant", is_of_file ? named->variant_names() : variant_names());
  if (name.empty()) {
    const Subject* const chosen = named != nullptr ? named : protocols().front();
    return {chosen, &chosen->variants.front()};
  }
  const FoundVariant found = find_variant(name, is_of_file ? named : nullptr);
  if (named != nullptr && found.protocol != named) {
    reject_node(path, *table.get("variant"),
                fmt::format("variant '{}' belongs to {}, not to {}", name, found.protocol->name,
                            named->name));
  }
  return found;
}

FileSettings read_settings_file(const std::string& path, const std::set<std::string>& typed_keys) {
  const toml::table table = read_toml(path, "a settings file");
  const Subject* const program = program_in(path, {&table}, typed_keys);
  const FoundVariant base = program == nullptr ? base_variant(path, table)
                                               : FoundVariant{program, &program->variants.front()};
  FileSettings result{base.protocol, base.variant, base.variant->settings, {}};
  for (const Setting& setting : table_of(result)) {
    if (base.variant->settings.get(setting) == setting.usual) continue;
    const toml::node* const place = table.get(table.contains("variant") ? "variant" : "protocol");
    if (place != nullptr) result.lines[std::string(setting.key)] = place->source().begin.line;
  }
  std::set<std::string> given;
  apply_all(result, path, "", table, given);
  if (const toml::node* const node = table.get("allow")) {
    result.allowed = allowed_words(path, *node);
  }
  take_properties(result, path, table);
  if (const toml::node* const node = table.get("show")) {
    result.shown = scalar_texts(path, "show", *node);
    std::vector<std::string> texts = result.shown;
    for (std::string& text : texts) text = "expression: " + text;  // as faults begin
    add_places(path, *node, texts, result.questions);
  }
  return result;
}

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
  reject_node(
      path, node,
      fmt::format("a question is called '{}'; accepted: lowercase letters, digits and _, {}", name,
                  is_taken ? "but not a key of 'expect'" : "such as close_terms"));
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
    auto future = liveness_question(name);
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
    const auto future = liveness_question(texts[k]);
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

namespace {

// A program numbers inputs of one kind, as in `wake_3`. Only a long search may meet a high number.
std::string without_number(const std::string& word) {
  const std::size_t last = word.find_last_not_of("0123456789");
  return last < word.size() - 1 && word[last] == '_' ? word.substr(0, last) : word;
}

void add_new(std::vector<std::string> names, std::vector<std::string>& all) {
  for (std::string& name : names) {
    if (std::ranges::count(all, name) == 0) all.push_back(std::move(name));
  }
}

// What is wrong with the word; empty if nothing is. `is_open`: there may be further actions. Their
// names are often close to a known action's, so only a word close to another name is then wrong.
std::string fault_of(const std::string& word, bool is_open) {
  std::vector<std::string> accepted;
  for (const Subject* protocol : known_protocols()) add_new(protocol->remark_subjects(), accepted);
  const std::size_t before_actions = accepted.size();
  for (const Subject* protocol : known_protocols()) add_new(protocol->action_names(), accepted);
  if (std::ranges::count(accepted, word) + std::ranges::count(accepted, without_number(word)) > 0)
    return "";
  const std::vector<std::string_view> names(accepted.begin(), accepted.end());
  if (is_open && !word.empty() &&
      nearest_name(without_number(word), std::span(names).first(before_actions)).empty())
    return "";
  return fmt::format("'{}'{}; accepted: {}", word, did_you_mean(word, names),
                     fmt::join(names, ", "));
}

}  // namespace

std::set<std::string> allowed_words(const std::string& path, const toml::node& node) {
  std::set<std::string> words;
  const auto take = [&](const toml::node& one) {
    if (!one.is_string()) {
      reject_node(path, one,
                  fmt::format("allow has {}; accepted: names of guards, properties, actions, or "
                              "max_term",
                              toml_type_name(one)));
    }
    const std::string& word = one.as_string()->get();
    // The sweep that wrote a gate may have met an action far beyond the gate's bounds.
    const std::string fault = fault_of(word, !known_programs().empty());
    if (!fault.empty()) reject_node(path, one, "allow has " + fault);
    words.insert(word);
  };
  if (const toml::array* const array = node.as_array()) {
    require_short(path, "allow", *array);
    for (const toml::node& one : *array) take(one);
  } else {
    take(node);
  }
  return words;
}

std::set<std::string> allowed_words(const std::vector<std::string>& typed) {
  std::set<std::string> words;
  for (const std::string& list : typed) {
    std::istringstream stream(list);
    for (std::string word; std::getline(stream, word, ',');) {
      const std::string fault = fault_of(word, false);
      if (!fault.empty()) throw UsageError("--allow is " + fault);
      words.insert(word);
    }
  }
  return words;
}

}  // namespace scrutineer::cli
