// Random small protocols, and what a plain search on the judge's machine says of them.
#pragma once

#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "model/packed/known.h"

namespace scrutineer::test {

// Writes the text of a protocol file. Its handlers may leave the range of a member, which is a
// failure; whether a run reaches that is left to chance.
class RandomProtocol {
 public:
  explicit RandomProtocol(unsigned seed, bool has_service = true)
      : random_(seed), has_service_(has_service) {}

  std::string text() {
    const bool has_crash = below(4) == 0;
    std::string text = fmt::format(
        "protocol('random', 'made by chance')\n"
        "usual {{ servers = {}, network = '{}', max_crashes = {}, max_cuts = {} }}\n"
        "persistent {{ x = up_to(4), fuel = up_to(2) }}\n"
        "volatile {{ y = flag, peer = node_or_none }}\n"
        "message 'A' {{ v = up_to(4) }}\n"
        "message 'B' {{}}\n",
        below(3) == 0 ? 3 : 2,
        one_of({"duplicating", "duplicating", "at-most-once", "fifo", "rpc"}), has_crash ? 1 : 0,
        !has_crash && below(5) == 0 ? 1 : 0);
    if (has_service_) text += "service 'store' { count = up_to(2) }\n";
    text += fmt::format(
        "function input.Go(me) needs(me.fuel < {} and {}) me.fuel = me.fuel + 1\n"
        "  broadcast(A {{ v = me.x }}) {} end\n",
        1 + below(2), one_of({"true", "true", "not me.y", "me.id ~= n2"}), change());
    text +=
        one_of({"function input.Poke(me, peer) needs(me.y and peer ~= me.id)\n"
                "  send(peer, B {}) end\n",
                ""});
    const std::string shared =
        one_of({"function input.Put(me, store) needs(me.y and store.count < 2)\n"
                "  store.count = store.count + 1 me.y = false end\n",
                "function input.Put(me, store, peer) needs(me.peer == peer and store.count < 1)\n"
                "  store.count = store.count + 1 me.x = me.x + 1 end\n",
                "function input.Tick(me, late) wants(me.y) me.y = me.y and late end\n", ""});
    if (has_service_) text += shared;
    text += fmt::format("function receive.A(me, m) if {} then {} {} else {} end end\n",
                        one_of({"m.v > me.x", "m.v == me.x", "m.v >= me.x and not me.y"}), change(),
                        one_of({"send(m.from, B {})", "me.peer = m.from", "me.x = m.v"}),
                        one_of({"", "", "send(m.from, B {})"}));
    text += fmt::format(
        "function receive.B(me, m) if {} then {} end end\n",
        one_of({"true", "me.y", "me.peer == m.from", "me.x < 2"}),
        one_of({"me.fuel = me.fuel - 1 me.fuel = me.fuel + 1 me.y = true", "me.x = max(me.x, 3)",
                "me.peer = none me.x = me.x + 1", "if me.x == 4 then me.x = 9 end me.y = false"}));
    return text + fmt::format(
                      "invariant('low', 'x is low', function(a, b) return a.x + b.x < {} end)\n"
                      "reachable('met', 'peers meet', function(a, b) return a.peer == b.id and "
                      "b.x == {} end)\n",
                      3 + below(6), below(4));
  }

 private:
  unsigned below(std::size_t count) { return static_cast<unsigned>(random_() % count); }
  std::string one_of(std::initializer_list<const char*> texts) {
    return texts.begin()[below(texts.size())];
  }
  std::string change() {
    return one_of({"", "me.y = true", "me.x = min(me.x + 1, 4)", "me.x = min(me.x + 1, 2)",
                   "me.y = not me.y", "me.x = me.fuel", "me.x = me.x + 2", "me.x = me.x + 3"});
  }

  std::mt19937 random_;
  bool has_service_;
};

struct PlainAnswers {
  std::vector<std::uint64_t> levels;
  std::uint64_t generated = 0;
  std::map<std::string, std::size_t> lengths;  // of the properties that a state decides
  std::optional<std::size_t> steps_to_fault;
};

// Empty if there are more states than `states_max`.
inline std::optional<PlainAnswers> plain_answers(const Check& check, std::size_t states_max) {
  const auto& rulebook = *check.protocol->rulebook();
  const served::Settings settings = rulebook.configured(check.settings);
  const auto properties = rulebook.chosen(check.properties, settings);
  PlainAnswers answers;
  std::vector<kit::World> level = {settings.machine->initial()};
  std::set<kit::World> seen(level.begin(), level.end());
  while (!level.empty() && !answers.steps_to_fault) {
    std::vector<kit::World> next;
    const auto add = [&](const kit::Action&, const kit::World& one) {
      ++answers.generated;
      if (seen.insert(one).second) next.push_back(one);
    };
    for (const kit::World& world : level) {
      for (const auto& one : properties) {
        const bool decides = one.holds(world) == (one.kind == PropertyKind::reachable);
        if (decides) answers.lengths.emplace(one.name, answers.levels.size());
      }
      if (kit::fails([&] { settings.machine->for_each_step(world, add); })) {
        answers.steps_to_fault = answers.levels.size();
      }
      if (seen.size() > states_max) return std::nullopt;
    }
    answers.levels.push_back(level.size());
    level = std::move(next);
  }
  return answers;
}

}  // namespace scrutineer::test
