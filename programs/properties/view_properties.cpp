#include "programs/properties/view_properties.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/world_view.h"
#include "model/user_text.h"
#include "programs/properties/client_properties.h"
#include "programs/properties/lease_properties.h"
#include "programs/properties/session_properties.h"
#include "properties/raft/property_list.h"
#include "properties/ready_premises.h"

namespace scrutineer::node {
namespace {

using kit::Cluster;
using ClusterProperty = Property<Cluster>;

// The logs in a state of a search.
class SearchedLogs final : public Logs {
 public:
  SearchedLogs(const Rules& rules, const Cluster& state) : rules_(rules), state_(state) {
    for (const kit::Value mark : state.marks) {
      const auto numbers = kit::numbers_in(rules.mark_fields(), mark);
      decided.push_back({numbers[0], numbers[1], numbers[2]});
    }
  }

  [[nodiscard]] int servers() const override { return rules_.servers(); }
  [[nodiscard]] bool is_up(ServerId i) const override { return rules_.is_up(state_.node[at(i)]); }
  [[nodiscard]] bool leads(ServerId i) const override { return rules_.leads(state_.node[at(i)]); }
  [[nodiscard]] std::uint64_t term(ServerId i) const override { return number(i, "term"); }
  [[nodiscard]] const std::vector<LogEntry>& log(ServerId i) const override {
    return log_of(number(i, "log"), rules_.words().is_literal);
  }
  [[nodiscard]] std::uint64_t commit(ServerId i) const override { return count_in(i, "commit"); }
  [[nodiscard]] std::uint64_t start(ServerId i) const override {
    return compacts_ ? count_in(i, "log_start") : 0;
  }

 private:
  [[nodiscard]] std::uint64_t number(ServerId i, std::string_view member) const {
    return rules_.member(member)->number_in(state_.node[at(i)]);
  }
  [[nodiscard]] std::uint64_t count_in(ServerId i, std::string_view member) const {
    return static_cast<std::uint64_t>(
        scrutineer::count_in(rules_.member(member), state_.node[at(i)]));
  }

  const Rules& rules_;
  const Cluster& state_;
  bool compacts_ = rules_.words().compacts();
};

// The order matters: `possible` takes the first reachability property that is not a default as its
// usual goal.
const std::vector<Offered> offered = {
    {no_panic, Harm::panic, true},
    {"election_safety", Harm::two_leaders, true},
    {"single_leader", Harm::two_leaders},
    {"leader_has_quorum", Harm::broken_rule, false, true},
    {"term_monotonic", Harm::broken_rule, true},
    {"vote_once", Harm::broken_rule, true},
    {.name = "leader_elected", .is_default = true},
    {"two_leaders_at_most", Harm::two_leaders},
    {.name = "leader_followed", .counts_majority = true},
    {"log_matching", Harm::broken_rule, true, false, do_logs_match},
    {"leader_completeness", Harm::lost_data, true, false, are_leaders_complete},
    {"state_machine_safety", Harm::lost_data, true, false, is_data_the_same},
    {"committed_stays", Harm::lost_data, true, true, does_committed_stay},
    {"leader_append_only", Harm::broken_rule, true, false, nullptr, do_leaders_only_append},
    {"commit_monotonic", Harm::broken_rule, true, false, nullptr, do_commits_stay},
    {.name = "entry_decided", .holds = [](const Logs& all) { return !all.decided.empty(); }}};

// Returns null for other properties, such as one that the user has written.
const raft::PropertyText* text_named(std::string_view name) {
  if (is_client_property(name)) return nullptr;  // The Raft model has a namesake.
  static const std::vector<raft::PropertyText> own = {
      {.name = no_panic,
       .sentence = "no node panics, ends or hangs",
       .source = "the node program's own assertions",
       .reads = {"panic"}},
      {.name = "commit_monotonic",
       .kind = PropertyKind::step_invariant,
       .sentence = "a commit index falls only at a crash",
       .source = "Raft paper, Figure 2",
       .reads = {"commit", "up"}}};
  for (const auto list : {std::span(own), raft::property_texts(), raft::witness_texts()}) {
    const auto found = std::ranges::find(list, name, &raft::PropertyText::name);
    if (found != list.end()) return &*found;
  }
  return nullptr;
}

// Lets Raft's property functions read a node program. A server that is down appears as a follower.
std::shared_ptr<const raft::WorldView::Reader> reader_of(
    const std::shared_ptr<const Rules>& rules) {
  const auto server_in = [rules](kit::Value node) {
    const auto number = [&](std::string_view name) {
      const kit::FieldPlace* const field = rules->member(name);
      std::uint64_t value = field == nullptr ? 0 : field->number_in(node);
      // The properties only compare terms, so a simulation's large terms become their ranks.
      if (const std::vector<int>& terms = rules->words().terms; name == "term" && !terms.empty())
        value = static_cast<std::uint64_t>(std::ranges::find(terms, static_cast<int>(value)) -
                                           terms.begin());
      return static_cast<std::uint8_t>(std::min<std::uint64_t>(value, 255));
    };
    return raft::Server{rules->leads(node) ? raft::Role::leader : raft::Role::follower,
                        number("term"),
                        number("voted_for"),
                        {},
                        rules->is_up(node)};
  };
  // The record of term 0, if there is one, appears as an extra term after the last.
  const int terms = std::max(rules->extent().terms, static_cast<int>(rules->records()));
  return std::make_shared<const raft::WorldView::Reader>(
      raft::Settings{}, kit::Extent{rules->servers(), terms}, server_in);
}

// Makes a step invariant about terms and votes ignore a node that has lost only an unannounced
// ballot (`programs/rules/ballots.h`).
void allow_unannounced_losses(const std::shared_ptr<const Rules>& rules,
                              ClusterProperty& property) {
  property.reads.push_back(rules->announced_field()->name);
  if (rules->words().has("voted_for")) property.reads.emplace_back("voted_for");
  property.holds_on_step = [rules, holds = property.holds_on_step](Cluster before,
                                                                   const Cluster& after) {
    for (ServerId i = 1; i <= rules->servers(); ++i) {
      if (rules->loses_unannounced_ballot(before.node[at(i)], after.node[at(i)]))
        before.node[at(i)] = after.node[at(i)];
    }
    return holds(before, after);
  };
}

// If `rules` is null, the property can be listed but not evaluated.
ClusterProperty view_property(const Offered& one, const std::shared_ptr<const Rules>& rules) {
  raft::PropertyText const& text = *text_named(one.name);
  const bool is_own = one.holds != nullptr || one.holds_on_step != nullptr || one.name == no_panic;
  ClusterProperty property = raft::property_of(text, rules && !is_own ? reader_of(rules) : nullptr);
  if (property.holds_on_step || one.holds_on_step != nullptr) property.reads.emplace_back("up");
  property.judges_nodes_alone = property.kind == PropertyKind::step_invariant;
  if (rules == nullptr) return property;
  if (rules->words().compacts() && std::ranges::count(property.reads, "log") > 0) {
    property.reads.emplace_back("log_start");
  }
  if (one.holds != nullptr) {
    property.holds = [rules, one](const Cluster& state) {
      return one.holds(SearchedLogs(*rules, state));
    };
  } else if (one.holds_on_step != nullptr) {
    property.holds_on_step = [rules, one](const Cluster& before, const Cluster& after) {
      return one.holds_on_step(SearchedLogs(*rules, before), SearchedLogs(*rules, after));
    };
  } else if (is_own) {
    property.holds = [rules](const Cluster& state) {
      return std::ranges::none_of(state.node,
                                  [&](kit::Value node) { return rules->has_panicked(node); });
    };
  } else if (property.holds_on_step && rules->words().keeps_announced) {
    allow_unannounced_losses(rules, property);
  }
  return property;
}

void add_witnesses(const std::shared_ptr<const Rules>& rules, std::vector<ClusterProperty>& all) {
  for (const Offered& one : offered) {
    const std::string_view name = text_named(one.name)->premise;
    if (name.empty()) continue;
    ClusterProperty& witness = all.emplace_back(view_property({name}, rules));
    witness.premise_of = one.name;
    if (rules == nullptr || obstacle_to(rules->words(), name).empty()) continue;
    witness.holds = [](const Cluster&) { return true; };
    witness.reads = {"up"};
  }
}

std::vector<ClusterProperty> with_leases(std::vector<ClusterProperty> all,
                                         const std::shared_ptr<const Rules>& rules,
                                         bool are_premises) {
  std::ranges::move(lease_properties(rules, are_premises), std::back_inserter(all));
  return all;
}

std::vector<ClusterProperty> with_clients(std::vector<ClusterProperty> all,
                                          const std::shared_ptr<const Rules>& rules,
                                          bool are_premises) {
  std::ranges::move(client_properties(rules, are_premises), std::back_inserter(all));
  return all;
}

// Refuses a log that seems to begin with a dummy entry. Its `commit` would be an index, and reading
// that as a count would miss one entry. The test is a heuristic.
void require_no_dummy(const Rules& rules, std::string_view property) {
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    const Answer& first =
        *rules.program().transition_for(nullptr, {Request::Kind::start, i})->answer;
    const std::vector<LogEntry>& log = log_of(first.log);
    if (rules.words().compacts() && first.log_start > first.commit) {
      throw UnavailableProperty(fmt::format(
          "{} cannot be asked of this node program: n{} starts with log_start {} and commit {}; "
          "accepted: a log_start that counts the entries which a snapshot has replaced, so 0 "
          "without a snapshot, and a commit that counts them too",
          property, i, first.log_start, first.commit));
    }
    if (log.empty() || log.front().term > 0 || first.commit > 0) continue;
    throw UnavailableProperty(fmt::format(
        "{} cannot be asked of this node program: n{} starts with an uncommitted entry of term 0, "
        "which looks like a dummy at the head of its log; accepted: a view whose log begins at "
        "index 1, as in log[1:], and whose commit counts the committed entries of that log",
        property, i));
  }
}

}  // namespace

const Offered* offered_property(std::string_view name) {
  const auto one = std::ranges::find(offered, name, &Offered::name);
  return one == offered.end() ? nullptr : &*one;
}

Harm harm_of(std::string_view name) {
  if (name == fencing || name == no_lost_write) return Harm::lost_data;
  if (name == linearizable) return Harm::stale_read;
  if (name == single_session_leader) return Harm::two_leaders;
  const Offered* const one = offered_property(name);
  return one == nullptr ? Harm::broken_rule : one->harm;
}

void classify(Cause& cause, bool has_time_fault, bool has_failed_call) {
  cause.harm = cause.symptom == separate_clusters ? Harm::two_leaders : harm_of(cause.property);
  if (cause.property != without_terms) return;
  if (has_time_fault) {
    cause.harm = Harm::lease_overlap;
  } else if (has_failed_call) {
    cause.symptom = after_failed_call;
  }
}

bool is_election_without_terms(const Vocabulary& words) {
  const auto has = [&](const char* member) { return words.has(member); };
  return has("role") && !words.has_service && near_misses(words).empty() &&
         std::ranges::none_of(std::array{"term", "voted_for", "log", "commit"}, has);
}

std::vector<ClusterProperty> listed_view_properties(bool has_service, bool has_clients) {
  std::vector<ClusterProperty> all;
  for (const Offered& one : offered) all.push_back(view_property(one, nullptr));
  add_witnesses(nullptr, all);
  if (has_service) all = with_leases(with_leases(std::move(all), nullptr, false), nullptr, true);
  if (has_clients) all = with_clients(with_clients(std::move(all), nullptr, false), nullptr, true);
  return all;
}

std::vector<ClusterProperty> view_properties(const std::shared_ptr<const Rules>& rules) {
  std::vector<ClusterProperty> all;
  for (const Offered& one : offered) {
    if (obstacle_to(rules->words(), one.name).empty()) all.push_back(view_property(one, rules));
  }
  return with_clients(with_leases(std::move(all), rules, false), rules, false);
}

std::vector<ClusterProperty> view_witnesses(const std::shared_ptr<const Rules>& rules) {
  std::vector<ClusterProperty> all;
  add_witnesses(rules, all);
  return with_clients(with_leases(std::move(all), rules, true), rules, true);
}

std::string obstacle_to(const Vocabulary& words, std::string_view name) {
  static const std::map<std::string_view, std::vector<std::string>> made_of = {
      {"elected", {"role", "term"}},
      {"decided", {"log", "commit"}},
      {"up", {}},
      {"cut", {}},
      {"panic", {}}};
  if (is_client_property(name)) return client_obstacle_in(words);
  const raft::PropertyText* const text = text_named(name);
  if (text == nullptr) return lease_obstacle_to(words, name);
  for (const std::string_view read : text->reads) {
    const auto parts = made_of.find(read);
    for (const std::string& member :
         parts == made_of.end() ? std::vector{std::string(read)} : parts->second) {
      if (!words.has(member)) return "the view has no " + member;
    }
  }
  const Offered* const one = offered_property(name);
  const bool is_off = one != nullptr && one->counts_majority && words.has("members");
  return is_off ? "it counts a majority of all servers, and the view has members" : "";
}

bool is_default_property(const Vocabulary& words, const Settings& values, std::string_view name) {
  return default_properties(words, values).contains(name);
}

std::set<std::string_view> default_properties(const Vocabulary& words, const Settings& values) {
  std::set<std::string_view> names;
  for (const Offered& one : offered) {
    if (one.is_default || (one.name == "entry_decided" && values["max_entries"] > 0)) {
      names.insert(one.name);
    }
  }
  if (words.has_service) names = {no_panic, without_terms, handover, fencing};
  names.insert(linearizable);
  std::erase_if(names, [&](std::string_view name) { return !obstacle_to(words, name).empty(); });
  return names;
}

std::vector<std::pair<std::string, std::string_view>> near_misses(const Vocabulary& words) {
  static const std::map<std::string_view, std::vector<std::string_view>> spellings = {
      {"role",
       {"role", "state", "status", "mode", "raftstate", "nodestate", "currentstate", "currentrole",
        "noderole", "isleader", "leader", "leads", "leading"}},
      {"term", {"term", "currentterm", "curterm", "currterm", "raftterm", "myterm"}},
      {"voted_for", {"votedfor", "votefor", "votedforid", "votedto"}},
      {"log", {"log", "logs", "entries", "logentries", "raftlog"}},
      {"log_start", {"logstart"}},
      {"commit",
       {"commit", "commitindex", "commitidx", "committed", "committedindex", "commitlength",
        "commitcount", "lastcommitted"}}};
  std::vector<std::pair<std::string, std::string_view>> all;
  for (const std::string& member : words.members) {
    for (const auto& [meant, others] : spellings) {
      const std::string letters = letters_of(member);
      const bool is_of_commit =
          meant == "commit" && words.has("log") &&
          (letters.find("commit") != std::string::npos || letters.starts_with("decided"));
      const bool is_near = is_of_commit || std::ranges::count(others, letters) > 0;
      const bool matters = meant == "role" || !words.has_service;
      if (is_near && matters && !words.has(std::string(meant))) all.emplace_back(member, meant);
    }
  }
  return all;
}

std::string roles_text(const Vocabulary& words) {
  const auto leads = [&](const std::string& role) { return words.leads(role); };
  return fmt::format(
      "nobody leads; the roles seen are {}{}", fmt::join(words.roles, ", "),
      std::ranges::any_of(words.roles, leads) ? "" : R"(, and a leader's role is "leader")");
}

void require_in_view(const Rules& rules, const PropertyChoice& choice) {
  std::vector<std::string_view> names = choice.names;
  for (const LivenessQuestion& one : choice.liveness) names.emplace_back(one.goal);
  for (const std::string_view name : names) {
    const std::string why = obstacle_to(rules.words(), name);
    const raft::PropertyText* const text = text_named(name);
    if (why.empty() && text != nullptr && std::ranges::count(text->reads, "decided") > 0) {
      require_no_dummy(rules, name);
    }
    if (why.empty()) continue;
    throw UnavailableProperty(fmt::format(
        "{} cannot be asked of this node program: {}; accepted: another --property, or a question",
        name, why));
  }
}

}  // namespace scrutineer::node
