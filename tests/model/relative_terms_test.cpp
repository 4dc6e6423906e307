// Any number of terms: what is reached in later ones is reached up to a shift, whatever guard is
// off. See `model/raft/reduction/normal_form.h`.
#include "model/raft/reduction/normal_form.h"

#include "tests/election/variants.h"
#include "tests/model/reduction_walks.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

int least_term(const raft::State& state, int servers) {
  int least = raft::terms_max;
  for (int i = 1; i <= servers; ++i) least = std::min<int>(least, state.server(i).term);
  return least;
}

int greatest_term(const raft::State& state, int servers) {
  int greatest = 0;
  for (int i = 1; i <= servers; ++i) greatest = std::max<int>(greatest, state.server(i).term);
  return greatest;
}

// Written on readable states, with nothing of the reductions in it.
raft::State in_low_terms(const raft::State& state, int servers) {
  const int by = std::max(0, least_term(state, servers) - raft::least_relative_term);
  raft::State low = state;
  low.messages.clear();
  for (int i = 1; i <= servers; ++i) {
    low.server(i).term = static_cast<std::uint8_t>(low.server(i).term - by);
  }
  std::vector<raft::Message> messages;
  for (raft::Message m : state.messages) {
    // Old refusals do nothing, and there may be none in term 1.
    const bool is_refusal = m.type == raft::MessageType::heartbeat_reject ||
                            (m.type == raft::MessageType::vote && !m.granted);
    const bool is_idle = is_refusal && m.term <= by + 1 && m.term < least_term(state, servers);
    m.term = static_cast<std::uint8_t>(std::max(1, m.term - by));
    if (!is_idle) messages.push_back(m);
  }
  std::sort(messages.begin(), messages.end());
  messages.erase(std::unique(messages.begin(), messages.end()), messages.end());
  for (const raft::Message& m : messages) low.messages.push_back(m);
  for (auto& elected : low.elected) elected = {};
  for (std::size_t term = 0; term < state.elected.size(); ++term) {
    const int lower = static_cast<int>(term) - by;
    if (lower >= 0) low.elected[static_cast<std::size_t>(lower)] = state.elected[term];
  }
  return low;
}

WalkSet reached(const WalkModel& model) {
  WalkSet known;
  std::vector<WalkWords> frontier;
  bool is_stable = true;
  const auto reach = [&](const WalkWords& state) {
    const WalkWords representative = model.representative(state);
    is_stable = is_stable && model.representative(representative) == representative;
    if (known.insert(representative).second) frontier.push_back(representative);
  };
  for (const WalkWords& state : model.initial_states()) reach(state);
  while (!frontier.empty()) {
    const WalkWords state = frontier.back();
    frontier.pop_back();
    model.for_each_successor(
        state, [&](const raft::PackedAction&, const WalkWords& next) { reach(next); });
  }
  CHECK(is_stable);
  return known;
}

// All states up to some term in which no server is as far behind: each has its representative among
// those reached. Returns their number.
std::size_t count_covered(const std::string& settings, int lag, int terms,
                          const ReductionNames& choice) {
  const auto with = [&](const std::string& more) { return settings_of(settings + more); };
  const WalkModel relative(with(" terms=relative max_term=" + std::to_string(lag + 1)), choice);
  const WalkSet known = reached(relative);
  const WalkModel plain(with(" max_term=" + std::to_string(terms)), {});
  const int servers = plain.settings().servers;
  WalkSet visited;
  std::vector<WalkWords> frontier = {plain.initial_states().front()};
  std::size_t missing = 0;
  while (!frontier.empty()) {
    const WalkWords state = frontier.back();
    frontier.pop_back();
    const raft::State readable = plain.unpack(state);
    if (greatest_term(readable, servers) - least_term(readable, servers) >= lag) continue;
    const WalkWords low = relative.pack(in_low_terms(readable, servers));
    missing += 1 - known.count(relative.representative(low));
    plain.for_each_successor(state, [&](const raft::PackedAction&, const WalkWords& next) {
      if (visited.insert(next).second) frontier.push_back(next);
    });
  }
  CHECK(missing == 0);
  return visited.size();
}

}  // namespace

TEST_CASE("relative terms: what is reached in later terms is reached up to a shift") {
  const ReductionNames symmetry = {"symmetry"};
  const auto check = [&](const std::string& settings, const ReductionNames& choice) {
    if (!raft::Premises(settings_of(settings)).terms_only_rise) return;
    CAPTURE(settings);
    CHECK(count_covered(settings, 2, 3, choice) > 100);
  };
  bool is_odd = false;
  Sample sample(5);
  for (const std::string& guards : guard_variants()) {
    if (sample.skips()) continue;
    is_odd = !is_odd;
    check("servers=2 " + guards, is_odd ? symmetry : raft::every_reduction);
    check("servers=2 max_cuts=1 " + guards, is_odd ? raft::every_reduction : symmetry);
  }
  if (!runs_all()) return;
  check("servers=2 max_crashes=1", raft::every_reduction);
  check("servers=2 max_crashes=1 guards.persist_vote=false", raft::every_reduction);
}

TEST_CASE("relative terms: the states with any number of them are these") {
  const auto count = [](const std::string& settings) {
    return reached(WalkModel(settings_of(settings + " terms=relative"), raft::every_reduction))
        .size();
  };
  CHECK(count("max_term=3") == 1500);
  CHECK(count("max_term=4") == 11'981);
  CHECK(count("servers=2 max_term=3") == 44);
}

}  // namespace scrutineer::test
