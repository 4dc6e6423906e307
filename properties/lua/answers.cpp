#include "properties/lua/answers.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/condition.h"
#include "model/kit/texts.h"
#include "model/lua/declarations.h"

namespace scrutineer::script {
namespace {

// The places of these members, by their names.
std::vector<kit::FieldPlace> places_among(const std::vector<kit::FieldPlace>& places,
                                          const std::vector<kit::FieldText>& members) {
  std::vector<kit::FieldPlace> all;
  for (const kit::FieldText& member : members) {
    const auto found = std::find_if(places.begin(), places.end(),
                                    [&](const auto& place) { return place.name == member.name; });
    if (found != places.end()) all.push_back(*found);
  }
  return all;
}

// For members of another protocol, whose parts say nothing of choices in a file.
Configuration configuration_without_choices(kit::Extent extent) {
  if (extent.parts != kit::all_parts) extent.parts = 0;
  return configuration_of(extent);
}

}  // namespace

Answers::Answers(const std::shared_ptr<const Script>& script, const kit::Extent& extent,
                 std::optional<MemberPlaces> places, bool has_truths)
    : extent_(extent),
      interpreters_(script,
                    places ? configuration_without_choices(extent) : configuration_of(extent)),
      said_(declarations_of(*interpreters_.borrow())),
      node_(places ? std::move(places->node) : places_of(said_.node, extent)),
      message_(places ? places_among(places->message, said_.message)
                      : places_of(said_.message, extent)) {
  for (const Declarations::Service& service : said_.services) {
    services_.push_back(places ? places->service : places_of(service.fields, extent));
  }
  for (const OwnProperty& property : said_.properties) {
    read_.push_back(read_of(property));
    tells_names_.emplace_back(false);
  }
  rehearse(has_truths ? "holds" : "value");
}

// What the text of a property reads of a node; without a list that may be anything.
Answers::Read Answers::read_of(const OwnProperty& property) const {
  if (property.reads.empty()) return {};
  const auto reads = [&](std::string_view name) {
    return std::find(property.reads.begin(), property.reads.end(), name) != property.reads.end();
  };
  Read read{reads(said_.history) ? ~std::uint32_t{0} : 0, kit::FieldSet()};
  for (const kit::FieldPlace& field : node_) {
    if (reads(field.name)) read.node->insert(field);
  }
  return read;
}

// A member that not every message has is a slip that a search may come across late. So what is
// asked of messages is asked once of each type before. A message with a datum has no default.
void Answers::rehearse(const char* function) const {
  if (std::ranges::count(message_, kit::FieldKind::datum, &kit::FieldPlace::kind) > 0) return;
  for (std::size_t place = 0; place < said_.properties.size(); ++place) {
    const OwnProperty& property = said_.properties[place];
    if (!property.has_message || property.parameters > extent_.servers) continue;
    Question question{place};
    question.size =
        static_cast<std::size_t>(property.has_others ? extent_.servers : property.parameters);
    for (std::size_t k = 0; k < question.size; ++k) {
      question.seen.at(k).id = static_cast<ServerId>(k + 1);
    }
    for (std::size_t type = 0; type < said_.types.size(); ++type) {
      const auto to = static_cast<std::uint64_t>(std::min(extent_.servers, 2));
      const std::array<std::uint64_t, 3> numbers = {type, 1, to};
      kit::ValueEditor message;
      for (std::size_t k = 0; k < numbers.size(); ++k) message.set(message_[k], numbers.at(k));
      question.message = message.value();
      try {
        call(*interpreters_.borrow(), function, question);
      } catch (const kit::RuleFault& fault) {
        throw kit::RuleFault(
            fmt::format("{} (evaluated on a {} with default members, which may never be sent; "
                        "check the length of a list first)",
                        fault.what(), said_.types[type]));
      }
    }
  }
}

bool Answers::holds(std::size_t place, const kit::Cluster& cluster) const {
  const bool is_sought = said_.properties[place].kind == static_cast<int>(PropertyKind::reachable);
  Question question{place};
  const bool are_all_usual =
      visit_all(question, cluster, [&] { return is_so(question) != is_sought; });
  return are_all_usual != is_sought;
}

Reading Answers::read(std::size_t place, const kit::Cluster& cluster,
                      const kit::Protocol& rules) const {
  const OwnProperty& property = said_.properties[place];
  std::vector<std::string> texts;
  Reading reading;
  Question question{place};
  visit_all(question, cluster, [&] {
    std::vector<std::string> about;
    if (property.has_message) about.push_back(kit::describe(rules, question.message));
    for (int k = 0; k < property.parameters; ++k) {
      about.push_back(fmt::format("n{}", question.seen.at(static_cast<std::size_t>(k)).id));
    }
    const InterpreterPool::Loan lua = interpreters_.borrow();
    lua_State* const state = lua->state();
    if (!call(*lua, "value", question)) {
      about.emplace_back("beyond the bounds");
      texts.push_back(fmt::format("{}", fmt::join(about, " ")));
      return true;
    }
    const bool is_truth = lua_isboolean(state, -1);
    const bool is_true = is_truth && lua_toboolean(state, -1) != 0;
    reading.is_true = reading.is_true || is_true;
    if (!is_truth || about.empty()) about.emplace_back(is_truth ? "true" : lua_tostring(state, -1));
    if (!is_truth || is_true) texts.push_back(fmt::format("{}", fmt::join(about, " ")));
    return true;
  });
  const std::string_view nothing = property.has_message ? "none" : "nobody";
  reading.text = texts.empty() ? nothing : fmt::format("{}", fmt::join(texts, ", "));
  return reading;
}

std::uint64_t Answers::links_among(const Question& question, const kit::Cluster& cluster) {
  std::uint64_t links = 0;
  for (std::size_t i = 0; i < question.size; ++i) {
    for (std::size_t j = 0; j < question.size; ++j) {
      const bool works = !cluster.cut.contains(question.seen.at(i).id, question.seen.at(j).id);
      if (works) links |= std::uint64_t{1} << (servers_max * i + j);
    }
  }
  return links;
}

template <class Visit>
bool Answers::visit_all(Question& question, const kit::Cluster& cluster, const Visit& visit) const {
  if (said_.properties[question.place].has_services) question.services = cluster.service;
  if (!said_.properties[question.place].has_message) return visit_choices(question, cluster, visit);
  return std::all_of(cluster.messages.begin(), cluster.messages.end(), [&](kit::Value message) {
    question.message = message;
    return visit_choices(question, cluster, visit);
  });
}

template <class Visit>
bool Answers::visit_choices(Question& question, const kit::Cluster& cluster,
                            const Visit& visit) const {
  const OwnProperty& property = said_.properties[question.place];
  const std::size_t size = question.size;
  const auto is_chosen = [&](ServerId i) {
    const auto end = question.seen.begin() + static_cast<std::ptrdiff_t>(size);
    return std::any_of(question.seen.begin(), end, [i](const Seen& one) { return one.id == i; });
  };
  if (size == static_cast<std::size_t>(property.parameters)) {
    for (ServerId i = 1; property.has_others && i <= extent_.servers; ++i) {
      if (!is_chosen(i)) question.seen.at(question.size++) = seen_in(cluster, i);
    }
    if (property.has_links) question.links = links_among(question, cluster);
    const bool goes_on = visit();
    std::fill(question.seen.begin() + static_cast<std::ptrdiff_t>(size), question.seen.end(),
              Seen{});
    question.size = size;
    return goes_on;
  }
  for (ServerId i = 1; i <= extent_.servers; ++i) {
    if (is_chosen(i)) continue;
    question.seen.at(size) = seen_in(cluster, i);
    question.size = size + 1;
    if (!visit_choices(question, cluster, visit)) return false;
    question.seen.at(size) = {};
    question.size = size;
  }
  return true;
}

bool Answers::holds(std::size_t place, const kit::Cluster& before,
                    const kit::Cluster& after) const {
  for (ServerId i = 1; i <= extent_.servers; ++i) {
    // A step that changes nothing which it reads is none to the property.
    const Question question = read_by({place, {seen_in(before, i), seen_in(after, i)}, 2}, 2);
    if (question.seen[0] != question.seen[1] && !is_so(question)) return false;
  }
  return true;
}

// What its answer depends on, if it reads nothing but these first nodes.
Answers::Question Answers::read_by(const Question& question, std::size_t nodes) const {
  const Read& read = read_[question.place];
  Question asked{question.place};
  asked.size = nodes;
  asked.links = question.links;
  asked.message = question.message;
  asked.services = question.services;
  for (std::size_t k = 0; k < nodes; ++k) {
    const Seen& one = question.seen.at(k);
    asked.seen.at(k) = {one.id, one.records & read.records,
                        read.node ? read.node->of(one.node) : one.node};
  }
  return asked;
}

bool Answers::is_so(const Question& question) const {
  Known& known = known_.local();
  // Most answers need no look at the others: a property of leaders is true of whoever leads not.
  const OwnProperty& property = said_.properties[question.place];
  const bool may_be_shorter = property.has_others && !property.has_links;
  const Question chosen = read_by(
      question, may_be_shorter ? static_cast<std::size_t>(property.parameters) : question.size);
  const auto first = known.find(chosen);
  if (first != known.end() && first->second != Answer::needs_others) {
    return first->second == Answer::yes;
  }
  const Question whole = may_be_shorter ? read_by(question, question.size) : chosen;
  if (first != known.end()) {
    const auto found = known.find(whole);
    if (found != known.end()) return found->second == Answer::yes;
  }
  const Run one = run(question);
  constexpr std::size_t known_max = 300'000;  // some fifty megabytes a thread
  if (known.size() >= known_max) known.clear();
  const bool needs_others = may_be_shorter && one.sees_others;
  if (needs_others) known.emplace(chosen, Answer::needs_others);
  known.emplace(needs_others ? whole : chosen, one.answer ? Answer::yes : Answer::no);
  return one.answer;
}

Answers::Run Answers::run(const Question& question) const {
  const InterpreterPool::Loan lua = interpreters_.borrow();
  const auto noted = [&](const char* name) {
    lua->push(name);
    return lua_toboolean(lua->state(), -1) != 0;
  };
  Run done;
  try {
    if (call(*lua, "holds", question)) done.answer = lua_toboolean(lua->state(), -1) != 0;
  } catch (const kit::RuleFault& fault) {
    std::vector<std::string> nodes;
    for (std::size_t k = 0; k < question.size; ++k) {
      const Seen& one = question.seen.at(k);
      nodes.push_back(kit::describe(fmt::format("n{}", one.id), node_, one.node));
    }
    if (nodes.empty()) throw;
    throw kit::RuleFault(fmt::format("{} (evaluated on {})", fault.what(), fmt::join(nodes, ", ")));
  }
  done.sees_others = noted("sees_others");
  if (noted("tells_names")) tells_names_[question.place] = true;
  return done;
}

bool Answers::call(Interpreter& lua, const char* function, const Question& question) const {
  lua_State* const state = lua.state();
  for (std::size_t k = 0; k < question.size; ++k) {
    const Seen& one = question.seen.at(k);
    show_node(lua, k, one.id, one.records, node_, one.node);
  }
  const bool has_services = said_.properties[question.place].has_services;
  for (std::size_t k = 0; has_services && k < services_.size(); ++k) {
    lua.push("show_service");
    lua_pushinteger(state, static_cast<lua_Integer>(k) + 1);
    push_numbers(state, services_[k], question.services.at(k));
    (void)lua.call(2, 0);
  }
  if (said_.properties[question.place].has_message) {
    lua.push("show_message");
    push_numbers(state, message_, question.message);
    (void)lua.call(1, 0);
  }
  lua.push(function);
  lua_pushinteger(state, static_cast<lua_Integer>(question.place) + 1);
  lua_pushinteger(state, static_cast<lua_Integer>(question.links));
  return lua.call(2, 1);
}

Property<kit::Cluster> text_of(const OwnProperty& own) {
  Property<kit::Cluster> one;
  one.name = own.name;
  one.kind = static_cast<PropertyKind>(own.kind);
  one.sentence = own.sentence;
  one.source = own.source;
  one.premise_of = own.premise_of;
  one.reads_messages = own.has_message;
  one.reads.assign(own.reads.begin(), own.reads.end());
  return one;
}

std::vector<Property<kit::Cluster>> properties_of(const std::shared_ptr<const Answers>& answers) {
  std::vector<Property<kit::Cluster>> all;
  for (std::size_t k = 0; k < answers->properties().size(); ++k) {
    Property<kit::Cluster>& one = all.emplace_back(text_of(answers->properties()[k]));
    one.tells_names = [answers, k] { return answers->tells_names(k); };
    if (one.kind == PropertyKind::step_invariant) {
      one.holds_on_step = [answers, k](const kit::Cluster& before, const kit::Cluster& after) {
        return answers->holds(k, before, after);
      };
    } else {
      one.holds = [answers, k](const kit::Cluster& cluster) { return answers->holds(k, cluster); };
    }
  }
  return all;
}

}  // namespace scrutineer::script
