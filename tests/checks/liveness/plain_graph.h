// All that follows from some states with fast messages, as an explicit graph; the plain way.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checks/subject/liveness.h"
#include "checks/subject/options.h"
#include "checks/subject/subject.h"
#include "model/kit/orderly.h"
#include "traces/text/amounts.h"

namespace scrutineer::test {

using Texts = std::vector<std::string>;

inline Texts with(Texts words, const Texts& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

/// The settings of a protocol with changes such as "max_cuts=1".
inline Settings settings_with(const Subject& protocol, const std::vector<std::string>& changes) {
  Settings values(protocol.settings);
  for (const std::string& text : changes) {
    assign_text(values, text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  }
  return values;
}

/// Each guard of the election off, and none.
inline std::vector<std::string> each_guard_off(const Subject& raft) {
  std::vector<std::string> all = {"guards.wait_for_quorum=true"};
  for (const Setting& row : raft.settings) {
    if (row.key.starts_with("guards.") && row.type == SettingType::boolean) {
      all.push_back(std::string(row.key) + "=false");
    }
    if (row.key == "guards.keep_vote_within_term") break;
  }
  return all;
}

/// The answer to a question, with those of the reductions that keep it; by default all.
inline LivenessResult foreseen(const Subject& protocol, const Settings& values,
                               const LivenessQuestion& question,
                               const std::optional<ReductionNames>& names = std::nullopt,
                               const CheckOptions& options = {}) {
  PropertyChoice choice;
  choice.liveness = {question};
  const ReductionPlan plan =
      protocol.plan(values, choice, names.value_or(protocol.all_reductions()));
  return protocol.check_liveness(values, question, options, plan.in_force);
}

struct PlainGraph {
  using Task = std::pair<unsigned, ServerId>;  // kind of action, server
  struct Step {
    std::size_t from, to;
    Task task;
    bool begins_term;
  };
  std::map<kit::World, std::size_t> numbers;
  std::vector<kit::World> states;
  std::vector<std::vector<std::size_t>> steps;
  std::vector<Step> all_steps;
  std::vector<std::set<Task>> ready;  // what nodes could do by themselves
  std::vector<bool> is_cut, begins_term, is_quiet;

  std::size_t add(const kit::World& world) {
    const auto [place, is_new] = numbers.emplace(world, states.size());
    if (is_new) states.push_back(world);
    return place->second;
  }
  void follow(const kit::Orderly& rules, kit::Weather weather) {
    for (std::size_t k = steps.size(); k < states.size(); ++k) {
      const kit::World world = states[k];
      std::vector<std::size_t> all;
      bool is_beyond = false;
      bool is_later = false;
      const auto take = [&](const kit::Action& action, const kit::World& next) {
        const kit::World plain = rules.plain(next, weather);
        if (rules.is_beyond(plain, weather)) {
          is_beyond = true;
          return;
        }
        const bool begins = rules.latest_term(next, weather) > rules.latest_term(world, weather);
        is_later |= begins;
        all.push_back(add(plain));
        all_steps.push_back({k, all.back(), {action.kind, action.server}, begins});
      };
      std::vector<kit::Orderly::Ready> own;
      is_quiet.push_back(rules.for_each_step(world, weather, take, &own));
      is_cut.push_back(is_beyond);
      begins_term.push_back(is_later);
      steps.push_back(std::move(all));
      ready.emplace_back();
      for (const auto& [one, node] : own) ready.back().emplace(one.kind, one.server);
    }
  }
  [[nodiscard]] std::set<std::size_t> following(std::size_t begin) const {
    std::set<std::size_t> reached = {begin};
    std::vector<std::size_t> rest = {begin};
    while (!rest.empty()) {
      const std::size_t k = rest.back();
      rest.pop_back();
      for (const std::size_t next : steps[k]) {
        if (reached.insert(next).second) rest.push_back(next);
      }
    }
    return reached;
  }
};

}  // namespace scrutineer::test
