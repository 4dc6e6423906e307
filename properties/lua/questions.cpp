#include "properties/lua/questions.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/actions.h"
#include "model/kit/condition.h"
#include "model/lua/declarations.h"
#include "properties/lua/answers.h"

namespace scrutineer {
namespace {

constexpr std::string_view holds_prefix = "holds: ";

struct MessageMembers {
  std::vector<std::string> types;
  std::vector<kit::FieldPlace> places;
};

MessageMembers message_members(const kit::Protocol& rules) {
  const auto types = rules.types();
  const auto places = rules.message_fields();
  return {{types.begin(), types.end()}, {places.begin(), places.end()}};
}

// The members of the messages of a built-in protocol. Only its rules know them, and they depend on
// more than the extent that properties are made for. So they are noted whenever rules are made.
class KnownMessages {
 public:
  void note(const kit::Protocol& rules) {
    const std::lock_guard lock(noting_);
    MessageMembers& members = known_[key_of(rules.extent())];
    if (members.places.empty()) members = message_members(rules);
  }
  /// Nothing if there are no rules of this extent yet.
  [[nodiscard]] std::optional<MessageMembers> of(const kit::Extent& extent) const {
    const std::lock_guard lock(noting_);
    const auto found = known_.find(key_of(extent));
    return found == known_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  using Key = std::tuple<int, int, unsigned, int>;
  static Key key_of(const kit::Extent& extent) {
    return {extent.servers, extent.terms, extent.parts, extent.entries};
  }
  mutable std::mutex noting_;
  std::map<Key, MessageMembers> known_;
};

// Whether it has "n1.", "n1:" or "reaches(n1".
bool reads_named_node(const std::string& expression) {
  const std::vector<std::string> tokens = kit::tokens_of(expression);
  for (std::size_t k = 0; k < tokens.size(); ++k) {
    const std::string& one = tokens[k];
    if (one.size() != 2 || one[0] != 'n' || one[1] < '1' || one[1] > '9') continue;
    if (k + 1 < tokens.size() && (tokens[k + 1] == "." || tokens[k + 1] == ":")) return true;
    if (k > 0 && tokens[k - 1] == "reaches") return true;
  }
  return false;
}

// The parameters of its function: those of the names that it uses, and the nodes before them.
std::string parameters_of(const std::string& question, const std::string& expression,
                          std::span<const std::string> services) {
  const std::array added = {script::AddedText{"return " + expression, question}};
  const auto script = script::read_script(question, "", added);
  const auto& names = script->rewritten.free_names;
  const auto uses = [&](std::string_view name) {
    return std::any_of(names.begin(), names.end(),
                       [&](const auto& one) { return one.name == name && !one.is_called; });
  };
  const bool has_message = uses("m");
  const bool is_of_step = uses("before") || uses("after");
  if (has_message && is_of_step) {
    throw kit::RuleFault(question +
                         ": m is a message in flight; accepted: without before and after");
  }
  if (is_of_step && (uses("a") || uses("b") || uses("c") || uses("others"))) {
    throw kit::RuleFault(question +
                         ": before and after are the node of the step; accepted: without others");
  }
  // "n1.role" needs all nodes at hand, which `others` brings.
  const bool reads_named = reads_named_node(expression);
  if (is_of_step && reads_named) {
    throw kit::RuleFault(question +
                         ": a step has one node; accepted: before.id == n1, and its members");
  }
  if (is_of_step) return "before, after";
  const bool has_others = uses("others") || reads_named;
  std::string parameters;
  for (const std::string_view name : {"a", "b", "c", "m"}) {
    if (uses(name)) parameters += fmt::format("{}{}", parameters.empty() ? "" : ", ", name);
  }
  if (parameters.empty() && has_others) return "others";
  if (parameters.empty() && std::ranges::none_of(services, uses)) {
    const bool has_name = std::any_of(names.begin(), names.end(), [](const auto& one) {
      return one.name.size() == 2 && one.name[0] == 'n' && one.name[1] >= '1' && one.name[1] <= '9';
    });
    throw kit::RuleFault(question +
                         ": it mentions no node; accepted: a, b, c, others, or before and after, "
                         "with their members, or a message m" +
                         (has_name ? ". n1 alone is a name: n1.up, or a.id == n1" : ""));
  }
  return has_others ? parameters + ", others" : parameters;
}

struct Declared {
  std::string text;  // for the prelude
  PropertyKind kind = PropertyKind::invariant;
  bool has_message = false;
  int nodes = 1;  // of how many different ones it speaks
};

Declared declare(const ServedProtocol& protocol, const std::string& question, std::size_t number) {
  const bool seeks = is_sought(question);
  const std::string expression = expression_of(question);
  const std::string parameters = parameters_of(question, expression, protocol.service_names);
  const bool is_of_step = parameters == "before, after";
  if (is_of_step && !question.starts_with(holds_prefix)) {
    throw kit::RuleFault(question + ": before and after refer to a step; accepted: in holds only");
  }
  Declared declared;
  declared.kind = is_of_step ? PropertyKind::step_invariant
                  : seeks    ? PropertyKind::reachable
                             : PropertyKind::invariant;
  declared.has_message = parameters.find('m') != std::string::npos;  // in no other name
  if (!is_of_step) {
    declared.nodes = static_cast<int>(std::count_if(parameters.begin(), parameters.end(),
                                                    [](char c) { return c >= 'a' && c <= 'c'; }));
  }
  declared.text = fmt::format("{}(\"question_{}\", \"-\", function({}) return {} end) ",
                              is_of_step ? "step_invariant"
                              : seeks    ? "reachable"
                                         : "invariant",
                              number, parameters, expression);
  return declared;
}

std::string kind_text(const kit::FieldPlace& field) {
  switch (field.kind) {
    case kit::FieldKind::flag:
      return field.words.empty()
                 ? "flag"
                 : fmt::format("flag(\"{}\", \"{}\")", field.words[0], field.words[1]);
    case kit::FieldKind::choice:
      return fmt::format("one_of(\"{}\")", fmt::join(field.words, "\", \""));
    case kit::FieldKind::term: return field.most > 0 ? "_of_kind(6)" : "term";
    case kit::FieldKind::server:
    case kit::FieldKind::peer: return "node_or_none";
    case kit::FieldKind::servers: return "set_of_nodes";
    case kit::FieldKind::number: return fmt::format("up_to({})", field.most);
    case kit::FieldKind::entries: return "log";
    case kit::FieldKind::counts: return "numbers_by_node";
    case kit::FieldKind::datum: return "_of_kind(9)";
  }
  return "";
}

// The messages as a protocol file declares them.
std::string messages_text(const MessageMembers& messages) {
  std::string text;
  for (std::size_t type = 0; type < messages.types.size(); ++type) {
    std::vector<std::string> members;
    for (const kit::FieldPlace& field : messages.places) {
      const bool is_of_all = field.name == "type" || field.name == "from" || field.name == "to";
      if (is_of_all || !field.is_of(static_cast<unsigned>(type))) continue;
      members.push_back(fmt::format("{} = {}", field.name, kind_text(field)));
    }
    const std::string& name = messages.types[type];
    text += fmt::format("message \"{}\" {{ {} }} function receive.{}(me, m) end ", name,
                        fmt::join(members, ", "), name);
  }
  return text;
}

std::string fields_text(const std::vector<kit::FieldPlace>& fields) {
  std::vector<std::string> members;
  for (const kit::FieldPlace& field : fields) {
    if (field.name != "up") members.push_back(fmt::format("{} = {}", field.name, kind_text(field)));
  }
  return fmt::format("{{ {} }}", fmt::join(members, ", "));
}

// A protocol file that has nothing but the members of the nodes, and these other declarations.
std::string members_text(const ServedProtocol& protocol, const std::vector<kit::FieldPlace>& fields,
                         const std::string& others) {
  const std::string history =
      protocol.history.empty() ? "" : fmt::format("history(\"{}\") ", protocol.history);
  return fmt::format(
      "protocol(\"questions\", \"-\") volatile {} {}{}function input.Nothing(me) {} end\n",
      fields_text(fields), history, others, history.empty() ? "" : "record(term_0)");
}

// Those of the script that are questions, by the names that they have here.
std::vector<Property<kit::Cluster>> questions_among(std::vector<Property<kit::Cluster>> properties,
                                                    const std::vector<QuestionText>& questions) {
  properties.erase(properties.begin(),
                   properties.end() - static_cast<std::ptrdiff_t>(questions.size()));
  for (std::size_t k = 0; k < questions.size(); ++k) {
    properties[k].name = questions[k].name;
    properties[k].sentence = questions[k].sentence;
    properties[k].source = questions[k].question;
  }
  return properties;
}

// `messages`: where questions speak of them, and no file tells them. `has_truths`: see Answers.
std::shared_ptr<const script::Answers> answers_for(const ServedProtocol& protocol,
                                                   const std::vector<script::AddedText>& questions,
                                                   const kit::Extent& extent,
                                                   const std::optional<MessageMembers>& messages,
                                                   bool has_truths = true) {
  if (!protocol.file.empty()) {
    return std::make_shared<const script::Answers>(
        script::read_script(std::string(protocol.file), std::string(protocol.text), questions),
        extent, std::nullopt, has_truths);
  }
  std::vector<kit::FieldPlace> node = protocol.node_fields(extent);
  const auto up = std::find_if(node.begin(), node.end(),
                               [](const kit::FieldPlace& field) { return field.name == "up"; });
  std::rotate(up, up + 1, node.end());  // last, as in a protocol file
  script::MemberPlaces places{std::move(node)};
  std::string declared = messages ? messages_text(*messages) : "";
  if (messages) places.message = messages->places;
  if (protocol.service_fields) {
    places.service = protocol.service_fields(extent);
    declared +=
        fmt::format("service \"{}\" {} ", protocol.service_names[0], fields_text(places.service));
  }
  auto script = script::read_script(questions.front().called,
                                    members_text(protocol, places.node, declared), questions);
  return std::make_shared<const script::Answers>(std::move(script), extent, std::move(places),
                                                 has_truths);
}

// Questions as a list shows them, without their functions.
std::vector<Property<kit::Cluster>> texts_of(const std::vector<QuestionText>& questions,
                                             const std::vector<PropertyKind>& kinds) {
  std::vector<Property<kit::Cluster>> all(questions.size());
  for (std::size_t k = 0; k < all.size(); ++k) all[k].kind = kinds[k];
  return questions_among(std::move(all), questions);
}

// The same protocol, whose rules are noted as they are made.
ServedProtocol noting(ServedProtocol protocol, const std::shared_ptr<KnownMessages>& messages) {
  const auto noted = [messages](std::shared_ptr<const kit::Protocol> rules) {
    messages->note(*rules);
    return rules;
  };
  if (protocol.rules) {
    protocol.rules = [noted, make = protocol.rules](
                         const Settings& values, std::span<const std::string_view> names,
                         unsigned parts) { return noted(make(values, names, parts)); };
  }
  if (protocol.protocol) {
    protocol.protocol = [noted, make = protocol.protocol](const kit::Extent& extent,
                                                          const kit::GuardList& guards) {
      return noted(make(extent, guards));
    };
  }
  return protocol;
}

}  // namespace

ServedProtocol asking(const ServedProtocol& protocol, std::span<const std::string> names) {
  std::vector<QuestionText> questions;
  std::vector<script::AddedText> texts;
  std::vector<PropertyKind> kinds;
  auto nodes_asked = protocol.nodes_asked;
  bool has_messages = false;
  for (const std::string& name : names) {
    if (!is_question(name)) continue;
    questions.push_back(read_question(name));
    const std::string& question = questions.back().question;
    const Declared declared = declare(protocol, question, questions.size());
    texts.push_back({declared.text, question});
    kinds.push_back(declared.kind);
    if (!is_constraint(question)) nodes_asked.emplace(questions.back().name, declared.nodes);
    has_messages = has_messages || declared.has_message;
  }
  const bool needs_rules = has_messages && protocol.file.empty();
  const auto messages = needs_rules ? std::make_shared<KnownMessages>() : nullptr;
  const auto asked = [protocol, questions, texts, kinds, messages](const kit::Extent& extent) {
    const auto known = messages ? messages->of(extent) : std::nullopt;
    if (messages && !known) return texts_of(questions, kinds);
    auto all = questions_among(script::properties_of(answers_for(protocol, texts, extent, known)),
                               questions);
    for (auto& one : all) {
      if (protocol.any_word_may_be_name) one.tells_names = nullptr;
    }
    return all;
  };
  ServedProtocol served = messages ? noting(protocol, messages) : protocol;
  served.nodes_asked = std::move(nodes_asked);
  served.properties = [protocol, asked](const kit::Extent& extent) {
    auto all = protocol.properties(extent);
    for (auto& one : asked(extent)) {
      if (!is_constraint(one.source)) all.push_back(std::move(one));
    }
    return all;
  };
  for (const QuestionText& one : questions) {
    if (!is_constraint(one.question)) continue;
    served.constraint += (served.constraint.empty() ? "" : " and ") + expression_of(one.question);
    if (one.name != one.question) {
      served.constraint += fmt::format(" ({}: {})", one.name, one.sentence);
    }
  }
  if (!served.property_texts.empty()) {
    // Which says what is wrong with them. A file need not be right for every number of servers.
    if (!protocol.has_costly_rules) (void)asked({3, 2, kit::all_parts});
    for (auto& one : texts_of(questions, kinds)) {
      if (!is_constraint(one.source)) served.property_texts.push_back(std::move(one));
    }
  }
  if (served.constraint.empty()) return served;
  served.within = [asked](const kit::Extent& extent) {
    auto constraints = asked(extent);
    std::erase_if(constraints, [](const auto& one) { return !is_constraint(one.source); });
    return constraints;
  };
  return served;
}

std::function<std::vector<Reading>(const kit::Cluster&)> reader_of(
    const ServedProtocol& protocol, std::span<const std::string> expressions,
    const std::shared_ptr<const kit::Protocol>& rules) {
  std::vector<script::AddedText> questions;
  for (const std::string& expression : expressions) {
    const std::string question = "expression: " + expression;
    questions.push_back({declare(protocol, question, questions.size() + 1).text, question});
  }
  const auto answers =
      answers_for(protocol, questions, rules->extent(), message_members(*rules), false);
  return [answers, rules, size = questions.size()](const kit::Cluster& cluster) {
    const std::size_t first = answers->properties().size() - size;
    std::vector<Reading> all;
    for (std::size_t k = 0; k < size; ++k) all.push_back(answers->read(first + k, cluster, *rules));
    return all;
  };
}

}  // namespace scrutineer
