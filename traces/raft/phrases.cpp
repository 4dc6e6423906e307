#include "traces/raft/phrases.h"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/raft/setting_table.h"
#include "properties/raft/property_list.h"
#include "traces/proofs/elections.h"
#include "traces/proofs/ready.h"
#include "traces/raft/first_format.h"
#include "traces/raft/history.h"
#include "traces/raft/reads.h"
#include "traces/raft/surroundings.h"
#include "traces/raft/words.h"
#include "traces/text/amounts.h"
#include "traces/value.h"

namespace scrutineer::raft {
namespace {

using served::Action;
using served::Fork;
using served::State;
using Values = scrutineer::Settings;

// A node with another number for a member, if it has that.
kit::Value with_number(const kit::Protocol& rules, kit::Value node, std::string_view member,
                       std::uint64_t (*number)(std::uint64_t)) {
  for (const kit::FieldPlace& field : rules.node_fields()) {
    if (field.name != member) continue;
    node = kit::ValueEditor(node).set(field, number(field.number_in(node))).value();
  }
  return node;
}

// What Raft does not promise.
std::string_view promise_of(std::string_view property) {
  if (property == "no_false_term_alarm") {
    return "a server that hears nothing stands again and again, a term higher each time";
  }
  return "Raft promises at most one leader a term, not one at a time";
}

// With logs a heartbeat is an append without entries: either name is read everywhere.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> names_with_logs = {{
    {"sendheartbeats", "sendappend"},
    {"heartbeat", "append"},
    {"receiveheartbeat", "receiveappend"},
    {"heartbeatreject", "appendreject"},
    {"receiveheartbeatreject", "receiveappendreject"},
}};

class Phrases final : public served::Phrases {
 public:
  [[nodiscard]] std::string bounds_text(const Values& values,
                                        std::optional<int> max_lag) const override {
    return raft::bounds_text(settings_of(values), max_lag);
  }

  [[nodiscard]] std::vector<std::string_view> shown_properties(
      const Catalogue& protocol, const Values& values, std::string_view property) const override {
    std::vector<std::string_view> names = told_beside(settings_of(values), property);
    const auto own =
        std::ranges::find(protocol.properties, property, &scrutineer::PropertyText::name);
    const bool is_missing = names.empty() || names.front() != property;  // a question of the user's
    if (own != protocol.properties.end() && is_missing) names.insert(names.begin(), own->name);
    return names;
  }

  [[nodiscard]] std::optional<nlohmann::json> migrated(
      const nlohmann::json& document) const override {
    return in_todays_form(document);
  }

  [[nodiscard]] std::string_view synonym_of(std::string_view name) const override {
    for (const auto& [one, other] : names_with_logs) {
      if (name == one || name == other) return name == one ? other : one;
    }
    return {};
  }

  // Without count_voters_once the votes are a counter, which does not say whose they are.
  [[nodiscard]] std::string text_of(const served::Settings& settings, const kit::FieldPlace& field,
                                    kit::Value value) const override {
    const bool is_counter =
        field.name == "votes" && settings.values["guards.count_voters_once"] == 0;
    const int votes = std::popcount(field.number_in(value));
    if (is_counter && votes > 0) return counted(votes, "vote");
    return served::Phrases::text_of(settings, field, value);
  }
  [[nodiscard]] bool has_short_signs() const override { return true; }
  [[nodiscard]] Signs signs_of(const served::Settings& settings, kit::Value node) const override {
    const mitigations::Member member = Codec(settings.rules->extent()).member(node);
    const Settings own = settings_of(settings.values);
    return {server_text(member.server, own, false) + belongings_text(member, false),
            server_text(member.server, own, true) + belongings_text(member, true)};
  }
  [[nodiscard]] Signs signs_of_service(const served::Settings& settings, std::size_t service,
                                       kit::Value state) const override {
    const Codec codec(settings.rules->extent());
    if (!codec.is_surrounded()) return served::Phrases::signs_of_service(settings, service, state);
    const auto text = [&](bool is_brief) {
      if (service == 0) return lock_text(codec.service<mitigations::Lock>(state), is_brief);
      if (service == 1) return store_text(codec.service<mitigations::Store>(state), is_brief);
      return operator_text(codec.service<mitigations::Operator>(state));
    };
    return {text(false), text(true)};
  }
  [[nodiscard]] Signs key(const served::Settings& settings) const override {
    const Settings own = settings_of(settings.values);
    const std::string_view roles = own.pre_vote
                                       ? "F follower, P pre-candidate, C candidate, L leader"
                                       : "F follower, C candidate, L leader";
    return {key_text(own, false), fmt::format("{}; {}", roles, key_text(own, true))};
  }
  [[nodiscard]] bool has_lane(const served::Settings& settings,
                              std::size_t service) const override {
    const mitigations::Settings m = settings_of(settings.values).mitigations;
    const std::string_view name = settings.rules->services()[service].name;
    if (name == mitigations::Lock::name) return m.leases;
    if (name == mitigations::Store::name) return m.max_writes > 0;
    return name != mitigations::Operator::name || m.max_removals > 0 || m.max_repairs > 0;
  }
  [[nodiscard]] std::string_view remark_on_record(const ServerSet& elected) const override {
    return elected.size() > 1 ? "  <- more than one" : "";
  }
  [[nodiscard]] std::vector<std::string> remarks(const served::Settings& settings,
                                                 const State& before, const Action& action,
                                                 const State& after) const override {
    std::vector<std::string> all = served::Phrases::remarks(settings, before, action, after);
    if ((settings.rules->extent().parts & part::surrounded) != 0) {
      add_surroundings_remarks(settings, before, action, after, all);
    }
    if (settings.machine->kinds().names[action.kind] == "ClientRead") {
      all.push_back(read_remark(settings, after, action.server));
    }
    return all;
  }

  // `members` of Election.tla: the cluster as each server knows it.
  [[nodiscard]] std::vector<Derived> derived(const served::Settings& settings,
                                             const State& state) const override {
    const kit::Extent& extent = settings.rules->extent();
    if ((extent.parts & part::full) != 0) return {};
    const Codec codec(extent);
    const ServerSet all = ServerSet::from_mask((1U << extent.servers) - 1);
    return {{{"members", values::variable_type(kit::FieldKind::servers)},
             values::function(1, extent.servers, [&](ServerId i) {
               const ServerSet removed = codec.member(state.node[at(i)]).server.removed;
               return values::set_of(ServerSet::from_mask(all.mask() & ~removed.mask()));
             })}};
  }

  [[nodiscard]] Sentences proof(const served::Settings& settings, const Trial& trial,
                                const WorldPath& path,
                                const std::vector<std::size_t>& numbers) const override {
    const History history(settings, path, numbers);
    if (trial.property().name == "linearizable") return stale_read_proof(history);
    const Sentences own = surroundings_proof(history, trial.property().name);
    return own.empty() ? proofs::ready_proof(history, trial.property().name) : own;
  }

  // Also with what stands around the election as it should be: clocks that do not lag, leases
  // counted from the request, tokens that only grow, nobody removed, the newest leader kept.
  [[nodiscard]] Values right(const Values& values) const override {
    Settings right = settings_of(values);
    right.guards = Guards{};
    if (right.reads != Reads::off) right.reads = Reads::read_index;
    const mitigations::Settings none;
    right.mitigations.max_drift = none.max_drift;
    right.mitigations.lease_from = none.lease_from;
    right.mitigations.max_removals = none.max_removals;
    if (right.mitigations.max_writes > 0) {
      right.mitigations.fencing = mitigations::Fencing::monotonic;
    }
    if (right.mitigations.max_repairs > 0) {
      right.mitigations.repair_rule = mitigations::RepairRule::highest_term;
    }
    // `settings_of` has spelled out what `failing_links` means for these two.
    Values all = values_of(right);
    for (const char* key : {"max_cuts", "cut"})
      all.set(scrutineer::setting_named(all.table(), key), values[key]);
    return all;
  }
  [[nodiscard]] BrokenRule broken(const scrutineer::Setting& row, const Values& values,
                                  const Values& right) const override {
    BrokenRule one = served::Phrases::broken(row, values, right);
    one.rule = rule_text(row);
    if (row.key.starts_with(guard_prefix)) {
      one.home = "Raft";
    } else {
      one.state = fmt::format("The setting {} is {}", one.name, value_text(row, values));
      one.right = value_text(row, right);
    }
    if (row.key == "reads") {
      one.rule = read_rule_text(settings_of(values).reads);
      one.home = "Raft";
    }
    if (row.key == "guards.quorum") {
      one.state = fmt::format("The quorum rule is {}", value_text(row, values));
    }
    return one;
  }
  // A counter in the place of a set of voters stands for a number: which voters it has says
  // nothing. Nor do tokens that no store asks for.
  [[nodiscard]] State comparable(const served::Settings& here, const served::Settings& there,
                                 State state) const override {
    constexpr std::string_view counter = "guards.count_voters_once";
    const bool counts_alike = here.values[counter] == there.values[counter];
    const bool has_tokens = mitigations::has_tokens(settings_of(there.values).mitigations);
    for (kit::Value& node : state.node) {
      if (!counts_alike) {
        node = with_number(*there.rules, node, "votes", [](std::uint64_t votes) {
          return (std::uint64_t{1} << std::popcount(votes)) - 1;
        });
      }
      if (!has_tokens) {
        node = with_number(*there.rules, node, "token_left",
                           [](std::uint64_t) { return std::uint64_t{0}; });
      }
    }
    return served::Phrases::comparable(here, there, std::move(state));
  }
  // A server registers a token, or nothing but tokens runs out.
  [[nodiscard]] bool falls_away(const served::Settings& there, const State& before,
                                const Action& action) const override {
    const std::string_view name = there.machine->kinds().names[action.kind];
    if (mitigations::has_tokens(settings_of(there.values).mitigations)) return false;
    if (name != "Tick") return name == "RegisterToken";
    const Codec codec(there.rules->extent());
    bool is_counting = codec.service<mitigations::Lock>(before.service[0]).left > 0;
    for (ServerId i = 1; i <= there.rules->servers(); ++i) {
      is_counting = is_counting || codec.member(before.node[at(i)]).lease.left > 0;
    }
    return !is_counting;
  }
  [[nodiscard]] std::vector<Sentence> allowance(std::string_view property,
                                                bool is_right) const override {
    const auto texts = property_texts();
    const bool is_own = std::any_of(texts.begin(), texts.end(), [&](const PropertyText& text) {
      return text.name == property;
    });
    if (!is_own) return {};
    const std::string_view why =
        is_right
            ? "Every guard is on, so correct Raft allows this"
            : "With every guard on the same schedule ends like this, so correct Raft allows it";
    return {{fmt::format("{}: {}.", why, promise_of(property)), {}}};
  }

  [[nodiscard]] std::string difference(const Fork& fork, Citations& cite) const override {
    const std::string text = difference_text(fork, cite);
    return text.empty() ? served::Phrases::difference(fork, cite) : text;
  }
  [[nodiscard]] std::string consequence(const Fork& fork, Citations& cite) const override {
    const std::string text = consequence_text(fork, cite);
    return text.empty() ? served::Phrases::consequence(fork, cite) : text;
  }
};

}  // namespace

const served::Phrases& phrases() {
  static const Phrases all{};
  return all;
}

namespace {

// The server that acts: before, and after under each of the rules.
struct Acting {
  ServerId id;
  std::string name;
  Server before;
  Server original;
  Server repaired;
  int quorum;  // of the members that it knows of
};

bool is_leader_only_in_original(const Acting& i) {
  return i.original.role == Role::leader && i.repaired.role != Role::leader;
}

std::string missing_votes_text(const Acting& i) {
  return fmt::format("with {} of the {} that it needs", counted(i.repaired.votes.size(), "vote"),
                     i.quorum);
}

std::string vote_text(const Message& m, const Acting& i, const std::string& at) {
  if (i.repaired.term > i.before.term && i.original.term == i.before.term) {
    return fmt::format("{} becomes follower of term {} at {}", i.name, i.repaired.term, at);
  }
  if (is_leader_only_in_original(i) && i.repaired.votes.size() > i.before.votes.size()) {
    return fmt::format("{} stays {} at {}, {}", i.name, role_name(i.repaired.role), at,
                       missing_votes_text(i));
  }
  if (i.repaired.role != i.original.role || i.repaired.votes == i.before.votes) {
    return fmt::format("{}, {} of term {}, does not count the {} of {} in term {}{} at {}", i.name,
                       role_name(i.before.role), i.before.term, m.granted ? "vote" : "denial",
                       name_of(m.from), m.term, i.before.votes.contains(m.from) ? " again" : "",
                       at);
  }
  if (i.repaired.votes.is_empty()) {
    const std::string when = i.repaired.role == Role::leader
                                 ? std::string("becomes leader")
                                 : fmt::format("moves to term {}", i.repaired.term);
    return fmt::format("{} forgets the votes that it has gathered when it {} at {}", i.name, when,
                       at);
  }
  return fmt::format("{} has {} after {}", i.name, counted(i.repaired.votes.size(), "vote"), at);
}

std::string timeout_text(const Acting& i, const std::string& at) {
  if (is_leader_only_in_original(i)) {
    const bool is_asking_first = i.repaired.role == Role::pre_candidate;
    return fmt::format("{} becomes {} and not leader at {}{}", i.name, role_name(i.repaired.role),
                       at, is_asking_first ? "" : ", " + missing_votes_text(i));
  }
  if (i.repaired.voted_for != i.original.voted_for && i.repaired.term == i.before.term) {
    return fmt::format("{} keeps its vote for {} at {}", i.name,
                       name_of(i.repaired.voted_for, i.id), at);
  }
  if (i.repaired.role == Role::leader) return fmt::format("{} leads at once at {}", i.name, at);
  return fmt::format("{} has {} when it stands for election at {}", i.name,
                     counted(i.repaired.votes.size(), "vote"), at);
}

std::string request_text(const Message& m, const Acting& i, const std::string& at) {
  const auto grants = [&](const Server& voter) {
    return voter.term == m.term && voter.voted_for == m.from;
  };
  if (grants(i.repaired) != grants(i.original)) {
    return fmt::format("{} {} {} its vote at {}", i.name, grants(i.repaired) ? "grants" : "denies",
                       name_of(m.from), at);
  }
  if (i.repaired.votes.is_empty() && !i.original.votes.is_empty()) {
    return fmt::format("{} forgets the votes that it has gathered when it moves to term {} at {}",
                       i.name, i.repaired.term, at);
  }
  if (i.repaired.role != i.original.role) {
    return fmt::format("{} becomes {} of term {} at {}", i.name, role_name(i.repaired.role),
                       i.repaired.term, at);
  }
  return "";
}

std::string heartbeat_text(const Message& m, const Acting& i, const std::string& at) {
  if (i.repaired.term > i.original.term) {
    return fmt::format("{} rejects the heartbeat of term {} at {} and stays in term {}", i.name,
                       m.term, at, i.repaired.term);
  }
  if (i.repaired.voted_for != i.original.voted_for) {
    return fmt::format("{} keeps its vote for {} at {}", i.name,
                       name_of(i.repaired.voted_for, i.id), at);
  }
  if (i.repaired.votes.is_empty() && !i.original.votes.is_empty()) {
    return fmt::format("{} forgets the votes that it has gathered when it follows {} at {}", i.name,
                       name_of(m.from), at);
  }
  return "";
}

std::string crash_text(const Acting& i, const std::string& at) {
  std::vector<std::string> kept;
  if (i.repaired.term != i.original.term) kept.push_back(fmt::format("term {}", i.repaired.term));
  if (i.repaired.voted_for != i.original.voted_for) {
    kept.push_back("vote for " + name_of(i.repaired.voted_for, i.id));
  }
  if (kept.empty()) return "";
  return fmt::format("{} keeps its {} through its crash at {}", i.name, listed(kept), at);
}

// What steps before the fork are left out: those about tokens that no store asks for.
std::string fallen_away_text(const served::Fork& fork, Citations& cite) {
  std::vector<std::size_t> steps;
  for (std::size_t k = 1; k < fork.step(); ++k) {
    if (fork.run.step_of[k - 1] == 0) steps.push_back(k);
  }
  if (steps.empty()) return "";
  return fmt::format("; without tokens {} {} away", cite.steps(steps),
                     steps.size() == 1 ? "falls" : "fall");
}

std::string text_at(const served::Fork& fork, const History& h, const std::string& at) {
  const std::size_t k = fork.step();
  const ServerId id = h.actor(k);
  if (!fork.is_possible() || id == no_server) return "";
  const Codec codec(fork.there.rules->extent());
  const Server before = codec.member(fork.before().node[scrutineer::at(id)]).server;
  const Settings there = settings_of(fork.there.values);
  const Acting i{id,
                 name_of(id),
                 before,
                 h.server(k, id),
                 codec.member(fork.after().node[scrutineer::at(id)]).server,
                 quorum_size(there.guards.quorum, there.servers - before.removed.size())};
  if (h.is(k, "Timeout")) return timeout_text(i, at);
  if (h.is(k, "Crash")) return crash_text(i, at);
  if (!h.is_delivery(k)) return "";
  const Message m = h.message(k);
  switch (m.type) {
    case MessageType::vote:
    case MessageType::heartbeat_reject: return vote_text(m, i, at);
    case MessageType::request_vote: return request_text(m, i, at);
    case MessageType::heartbeat: return heartbeat_text(m, i, at);
    default: return "";
  }
}

std::string elected_text(const History& there, int term) {
  for (const Election& one : there.elections()) {
    if (one.term == term) return fmt::format("n{} alone is elected in term {}", one.leader, term);
  }
  return fmt::format("nobody is elected in term {}", term);
}

// How the schedule ends under the other rules, as far as the property is about it; empty where
// there are no words for it.
std::string ending_text(const History& h, std::string_view property, const History& there) {
  if (property == "election_safety") return elected_text(there, proofs::rivals(h).at(0).term);
  if (property == "term_monotonic") return "no term falls";
  if (property == "vote_once") return "no vote changes within its term";
  if (const std::string text = surroundings_ending(property, there); !text.empty()) return text;
  const auto leaders = there.leaders(there.length());
  if (property == "leader_has_quorum" || property == "single_leader") {
    if (leaders.empty()) return "nobody leads";
    const std::string who = names_of(leaders);
    return property == "single_leader"
               ? fmt::format("{} alone leads", who)
               : fmt::format("{} leads, with a majority that voted for it or left its term", who);
  }
  return "";
}

// The steps after the fork that go otherwise, by what becomes of them.
struct LaterDifferences {
  std::vector<std::size_t> replaced;   // another message is delivered, or another choice made
  std::vector<std::size_t> no_leader;  // makes nobody leader there
};

LaterDifferences later_differences(const served::Fork& fork, const History& h,
                                   const History& there) {
  LaterDifferences later;
  for (std::size_t k = fork.step(); k <= h.length(); ++k) {
    const std::size_t other = fork.run.step_of[k - 1];
    if (other == 0) continue;
    if (!(there.action(other) == h.action(k))) later.replaced.push_back(k);
    const ServerId i = there.actor(other);
    if (i == no_server || k == fork.step()) continue;
    const bool leads_here =
        h.server(k - 1, i).role != Role::leader && h.server(k, i).role == Role::leader;
    if (leads_here && there.server(other, i).role != Role::leader) later.no_leader.push_back(k);
  }
  return later;
}

// "step 8 delivers Vote t1 n1>n2 denied instead"
std::string replaced_text(const served::Fork& fork, const History& there, std::size_t k,
                          Citations& cite) {
  const std::size_t other = fork.run.step_of[k - 1];
  const std::string when = cite.step(k);
  return there.is_delivery(other)
             ? fmt::format("{} delivers {} instead", when,
                           kit::describe(*fork.there.rules, there.action(other).message))
             : fmt::format("{} is {} instead", when, there.text(other));
}

}  // namespace

std::string difference_text(const served::Fork& fork, Citations& cite) {
  const History h(fork.here, fork.slice.path, fork.slice.numbers);
  const std::string at = cite.step(fork.step());
  std::string text = surroundings_difference(fork, h, at);
  if (text.empty()) text = read_difference(fork, h, at);
  if (text.empty()) text = text_at(fork, h, at);
  return text.empty() ? text : text + fallen_away_text(fork, cite);
}

std::string consequence_text(const served::Fork& fork, Citations& cite) {
  const History h(fork.here, fork.slice.path, fork.slice.numbers);
  const std::vector<std::size_t> unnamed(fork.run.path.steps.size() + 1);
  const History there(fork.there, fork.run.path, unnamed);
  const std::string ending = ending_text(h, fork.property, there);
  if (ending.empty()) return "";
  const LaterDifferences later = later_differences(fork, h, there);
  std::vector<std::string> parts;
  if (later.replaced.size() > 2) {
    parts.push_back(cite.steps(later.replaced) + " deliver other answers");
  } else {
    for (const std::size_t k : later.replaced) {
      const bool is_told = k == fork.step() && !h.is_delivery(k);  // by the difference
      if (!is_told) parts.push_back(replaced_text(fork, there, k, cite));
    }
  }
  for (const std::size_t k : later.no_leader) {
    parts.push_back(
        fmt::format("{} does not become leader at {}", name_of(h.actor(k)), cite.step(k)));
  }
  if (const std::vector<std::size_t> left_out = steps_left_out(fork); !left_out.empty()) {
    parts.push_back(fmt::format("{} {} possible", cite.steps(left_out),
                                left_out.size() == 1 ? "is not" : "are not"));
  }
  if (parts.empty()) return fmt::format("In the end {}.", ending);
  return fmt::format("Then {}, and in the end {}.", listed(parts), ending);
}

}  // namespace scrutineer::raft
