#include "properties/lua/protocol_file.h"

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/container_hash/hash.hpp>

#include "model/kit/bounds.h"
#include "model/kit/condition.h"
#include "model/lua/scripted_protocol.h"
#include "model/servers.h"
#include "properties/lua/answers.h"
#include "properties/ready_premises.h"

namespace scrutineer {
namespace {

struct File {
  std::shared_ptr<const script::Script> script;
  std::shared_ptr<const script::ScriptedProtocol> usual;
  std::string edition;
  std::string servers;  // unless `usual` sets them
  std::vector<NamedQuestion> questions = {};
  std::deque<std::string> budget_keys = {};
  [[nodiscard]] const script::Declarations& said() const { return usual->said(); }
};

// To run a file takes some milliseconds, and a check asks for the same thing a dozen times. Any
// thread.
template <class Key, class Value>
class Recent {
 public:
  template <class Make>
  Value get(const Key& key, const Make& make) {
    constexpr std::size_t kept_max = 32;
    const std::lock_guard lock(making_);
    const auto found = known_.find(key);
    if (found != known_.end()) return found->second;
    if (known_.size() == kept_max) known_.clear();
    return known_.emplace(key, make()).first->second;
  }

 private:
  std::mutex making_;
  std::map<Key, Value> known_;
};
using ProtocolKey = std::tuple<int, int, kit::GuardSet, std::vector<int>>;

Setting setting_of(const script::OwnSetting& own) {
  Setting setting = integer_setting(own.name, own.least, own.most, own.usual, own.sentence);
  if (own.words.empty()) return setting;
  setting.type = SettingType::choice;
  setting.choices.assign(own.words.begin(), own.words.end());
  return setting;
}

ServedVariant variant_of(const script::OwnVariant& own) {
  ServedVariant variant{own.name, own.sentence, own.source, {}, own.violated};
  variant.kept = own.kept;
  if (own.length >= 0) variant.length = static_cast<std::size_t>(own.length);
  for (std::size_t k = 0; k < own.keys.size(); ++k) {
    variant.settings.emplace_back(own.keys[k], own.values[k]);
  }
  return variant;
}

script::Configuration configuration_of(const File& file, const kit::Extent& extent,
                                       const kit::GuardList& guards) {
  script::Configuration configuration{extent.servers, extent.terms, {}, {}};
  const script::Declarations& said = file.said();
  for (std::size_t g = 0; g < said.guards.size(); ++g) {
    const bool is_off = ((guards.off >> g) & 1U) != 0;
    if (is_off) configuration.guards_off.push_back(said.guards[g].name);
  }
  for (std::size_t k = 0; k < guards.settings.size(); ++k) {
    if (guards.settings[k] == said.settings[k].usual) continue;
    configuration.settings[said.settings[k].name] = guards.settings[k];
  }
  return configuration;
}

// Whatever has terms in it: a history and the entries of a log do, without any member of that kind.
bool has_terms(const script::Script& script) {
  const auto& names = script.rewritten.free_names;
  return std::any_of(names.begin(), names.end(), [](const script::FreeName& one) {
    return one.name == "term" || one.name == "history" || one.name == "log";
  });
}

// The bounds that most checks of the file will have, so that these need no other one.
script::Configuration usual_configuration(const script::Script& script) {
  const std::vector<Setting> table = kit::surrounding_settings({has_terms(script), false});
  const Settings usual(table);
  int servers = usual["servers"];
  for (const script::FreeName& one : script.rewritten.free_names) {  // n5 needs five servers
    const int number = one.name.size() == 2 && one.name[0] == 'n' ? one.name[1] - '0' : 0;
    if (number <= servers_max) servers = std::max(servers, number);
  }
  return {servers, kit::max_term_of(usual), {}, {}};
}

std::map<std::string, std::size_t, std::less<>> lines_in(const script::Declarations& said) {
  std::map<std::string, std::size_t, std::less<>> lines;
  const auto add = [&](std::string_view prefix, const script::NamedText& one) {
    lines.emplace(fmt::format("{}{}", prefix, one.name), static_cast<std::size_t>(one.line));
  };
  add(":", said.protocol);
  for (const script::NamedText& guard : said.guards) add("guards.", guard);
  for (const script::NamedText& setting : said.settings) add("setting ", setting);
  for (const script::NamedText& property : said.properties) add("", property);
  for (const script::NamedText& variant : said.variants) add(":", variant);
  for (const script::NamedText& step : said.steps) add("step ", step);
  if (said.usual.line != 0) lines.emplace("usual", static_cast<std::size_t>(said.usual.line));
  return lines;
}

std::vector<NamedQuestion> questions_in(const script::Declarations& said, const std::string& file) {
  std::vector<NamedQuestion> questions;
  for (const script::OwnQuestion& own : said.questions) {
    const auto asked = liveness_question(own.asks);
    const bool is_known =
        asked && std::any_of(said.properties.begin(), said.properties.end(), [&](const auto& one) {
          return one.name == asked->goal && one.kind == static_cast<int>(PropertyKind::reachable);
        });
    if (!is_known) {
      throw kit::RuleFault(fmt::format(
          "{}:{}: question {} asks '{}'; accepted: 'always possible: GOAL', 'possible without "
          "repairs: GOAL', 'settles: GOAL' or 'again and again: GOAL', of a reachable property",
          file, own.line, own.name, own.asks));
    }
    questions.push_back({own.name, own.asks, own.sentence, own.source});
  }
  return questions;
}

// Whoever explains a rule that is off takes the same steps with it on.
void require_same_steps(const kit::Protocol& rules, const kit::Protocol& usual,
                        const std::string& file) {
  const auto names_in = [](const kit::Protocol& one) {
    std::vector<std::string> names(one.types().begin(), one.types().end());
    for (const kit::InputText& input : one.inputs()) names.emplace_back(input.name);
    for (const kit::FieldPlace& field : one.node_fields()) {
      if (field.of_node < 2) names.emplace_back(field.name);  // of each node there are as many
    }
    return names;
  };
  if (names_in(rules) == names_in(usual)) return;
  throw kit::RuleFault(file +
                       ": under these guards and settings it has other inputs, messages or "
                       "members; accepted: always the same ones, and `needs` in an input");
}

void require_same_properties(const std::vector<script::OwnProperty>& some,
                             const std::vector<script::OwnProperty>& usual,
                             const std::string& file) {
  const bool are_same = std::equal(some.begin(), some.end(), usual.begin(), usual.end(),
                                   [](const auto& one, const auto& other) {
                                     return one.name == other.name && one.kind == other.kind;
                                   });
  if (are_same) return;
  throw kit::RuleFault(file +
                       ": under these guards and settings it has other properties; accepted: "
                       "always the same names, even if their conditions differ");
}

}  // namespace

ServedProtocol read_protocol(std::string file, std::string text) {
  const auto script = script::read_script(std::move(file), std::move(text));
  const script::Configuration usual = usual_configuration(*script);
  const auto read = std::make_shared<File>(
      File{script, std::make_shared<const script::ScriptedProtocol>(script, usual),
           fmt::format("{:016x}", boost::hash<std::string>()(script->text)),
           std::to_string(usual.servers)});
  read->questions = questions_in(read->said(), script->places.file);
  const script::Declarations& said = read->said();
  ServedProtocol served;
  served.name = said.protocol.name;
  served.sentence = said.protocol.sentence;
  served.source = said.protocol.source;
  served.file = script->places.file;
  served.text = script->text;
  served.edition = read->edition;
  served.lines = lines_in(said);
  served.questions = read->questions;
  served.ready_members = ready_members_in(*read->usual);
  for (const auto& service : said.services) served.service_names.push_back(service.name);
  for (const script::NamedText& guard : said.guards) {
    served.guards.push_back({guard.name, guard.sentence, guard.source});
  }
  for (const script::OwnSetting& own : said.settings) served.settings.push_back(setting_of(own));
  for (const kit::InputText& input : said.inputs) {
    const std::string key = fmt::format("{}{}", kit::budget_prefix, input.name);
    served.budgets.push_back(kit::budget_setting(read->budget_keys.emplace_back(key)));
  }
  served.usual = variant_of(said.usual);
  // The file's own `usual` comes later and wins.
  served.usual.settings.emplace(served.usual.settings.begin(), "servers", read->servers);
  for (const script::OwnVariant& own : said.variants) served.variants.push_back(variant_of(own));
  served.surroundings = {has_terms(*script), !said.signaller.empty() || said.company > 0};
  const auto protocols =
      std::make_shared<Recent<ProtocolKey, std::shared_ptr<const kit::Protocol>>>();
  std::vector<int> usual_values;
  for (const script::OwnSetting& own : said.settings) usual_values.push_back(own.usual);
  (void)protocols->get({usual.servers, usual.max_term, {}, usual_values},
                       [&] { return read->usual; });
  served.protocol = [read, protocols](const kit::Extent& extent, const kit::GuardList& guards) {
    const ProtocolKey key{extent.servers, extent.terms, guards.off, guards.settings};
    return protocols->get(key, [&] {
      auto rules = std::make_shared<const script::ScriptedProtocol>(
          read->script, configuration_of(*read, extent, guards));
      require_same_steps(*rules, *read->usual, read->script->places.file);
      return rules;
    });
  };
  for (const script::OwnProperty& own : said.properties) {
    served.property_texts.push_back(script::text_of(own));
    const bool is_about_one = own.kind == static_cast<int>(PropertyKind::step_invariant);
    served.nodes_asked.emplace(own.name, is_about_one ? 1 : own.parameters);
  }
  const auto answers = std::make_shared<
      Recent<std::tuple<int, int, unsigned>, std::shared_ptr<const script::Answers>>>();
  served.properties = [read, answers](const kit::Extent& extent) {
    const auto found = answers->get({extent.servers, extent.terms, extent.parts}, [&] {
      return std::make_shared<const script::Answers>(read->script, extent);
    });
    require_same_properties(found->properties(), read->said().properties,
                            read->script->places.file);
    return script::properties_of(found);
  };
  return served;
}

}  // namespace scrutineer
