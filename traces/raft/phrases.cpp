#include "traces/raft/phrases.h"

#include <algorithm>
#include <bit>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "model/raft/setting_table.h"
#include "properties/raft/property_list.h"
#include "traces/raft/difference.h"
#include "traces/raft/proof.h"
#include "traces/raft/rule_text.h"
#include "traces/raft/server_text.h"
#include "traces/raft/surroundings_text.h"
#include "traces/story/field_values.h"
#include "traces/text/settings.h"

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
    node &= ~(field.mask() << field.shift);
    node |= (number(field.number_in(node)) ^ field.made) << field.shift;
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

class Phrases final : public served::Phrases {
 public:
  // Without count_voters_once the votes are a counter, which does not say whose they are.
  [[nodiscard]] std::string text_of(const served::Settings& settings, const kit::FieldPlace& field,
                                    kit::Value value) const override {
    const bool is_counter =
        field.name == "votes" && settings.values["guards.count_voters_once"] == 0;
    const int votes = std::popcount(field.number_in(value));
    if (is_counter && votes > 0) return counted(votes, "vote");
    return served::Phrases::text_of(settings, field, value);
  }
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

  [[nodiscard]] std::vector<Sentence> proof(
      const served::Settings& settings, const Trial& trial, const WorldPath& path,
      const std::vector<std::size_t>& numbers) const override {
    std::vector<Sentence> sentences =
        proof_of(History(settings, path, numbers), trial.property().name);
    if (!sentences.empty()) return sentences;
    return served::Phrases::proof(settings, trial, path, numbers);
  }
  [[nodiscard]] bool tells_causes() const override { return true; }

  // Also with what stands around the election as it should be: clocks that do not lag, leases
  // counted from the request, tokens that only grow, nobody removed, the newest leader kept.
  [[nodiscard]] Values right(const Values& values) const override {
    Settings right = settings_of(values);
    right.guards = Guards{};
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
    return values_of(right);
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

}  // namespace scrutineer::raft
