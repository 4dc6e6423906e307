// Random small elections whose terms may run away. Each has a twin with plain numbers in the place
// of terms, of which no class and no lowering knows.
#include <map>
#include <random>
#include <set>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "cli/files/protocols.h"
#include "tests/cli/json_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

class RandomElection {
 public:
  explicit RandomElection(unsigned seed) : random_(seed) {
    add({"needs(not me.leads and ",
         who(),
         ") me.term = me.term + 1",
         one_of({"", "", "", " + 1"}),
         " broadcast(Ask { term = me.term }) end\nfunction receive.Ask(me, m) if ",
         relation(),
         " and ",
         who(),
         " then ",
         mostly("me.term = m.term "),
         mostly("me.leads = false "),
         mostly("send(m.from, Yes { term = m.term }) "),
         "elseif m.term < me.term and ",
         who(),
         " then ",
         one_of({"", "send(m.from, No { term = me.term }) "}),
         "end end\nfunction receive.Yes(me, m) if m.term == me.term and ",
         who(),
         " then me.leads = true end end\nfunction receive.No(me, m) if ",
         relation(),
         " then ",
         mostly("me.term = m.term "),
         one_of({"", "me.leads = false "}),
         "end end\nfunction heeds(me) return all_nodes - me.id",
         one_of({"", ", me.term"}),
         " end\n"});
  }

  [[nodiscard]] std::string text(const std::string& kind) const {
    return "local kind = " + kind + R"(
protocol("random", "drawn by lot")
persistent { term = kind }
volatile { leads = flag }
for _, name in ipairs({ "Ask", "Yes", "No" }) do message(name)({ term = kind }) end
function input.Timeout(me) )" +
           rules_ + R"(
waits_for_silence("Timeout", "leader")
function signal(me) return me.leads and me.term end
reachable("leader", "some node leads", function(a) return a.leads end)
)";
  }

  std::string one_of(const std::vector<std::string>& all) { return all[below(all.size())]; }
  std::size_t below(std::size_t count) { return random_() % count; }

 private:
  // A list in braces is evaluated from left to right, so a seed means the same to every compiler.
  void add(std::initializer_list<std::string> parts) {
    for (const std::string& part : parts) rules_ += part;
  }
  std::string mostly(const std::string& text) { return one_of({"", text, text, text}); }
  std::string who() {
    return one_of({"true", "true", "me.id ~= n1", "me.id ~= n2", "not me.leads"});
  }
  std::string relation() {
    return one_of({"m.term > me.term", "m.term > me.term", "m.term >= me.term", "m.term == me.term",
                   "m.term == me.term + 1", "m.term > me.term + 1"});
  }

  std::mt19937 random_;
  std::string rules_;
};

// What a state or an action is, apart from its terms.
nlohmann::json without_terms(nlohmann::json json) {
  if (!json.is_structured()) return json;
  for (auto& part : json) part = without_terms(part);
  if (json.is_array()) {
    std::sort(json.begin(), json.end());
  } else {
    json.erase("term");
    json.erase("text");
  }
  return json;
}

// Messages for a node that is down pile up from round to round.
nlohmann::json shape_of(nlohmann::json state) {
  const auto is_for_nobody = [&](const nlohmann::json& message) {
    return !state.at("servers").at(message.at("to").get<std::size_t>() - 1).at("up").get<bool>();
  };
  std::erase_if(state.at("messages").get_ref<nlohmann::json::array_t&>(), is_for_nobody);
  return without_terms(state);
}

// Follows the steps of a trace in the twin, by all that they are apart from their terms.
class NumberedRun {
 public:
  NumberedRun(const std::string& twin, const nlohmann::json& trace) : steps_(trace.at("steps")) {
    const Subject& protocol = *cli::find_protocol(twin);
    Settings values = protocol.variants.front().settings;
    for (const auto& [key, value] : trace.at("settings").items()) {
      if (find_setting(values.table(), key) == nullptr) continue;
      assign_text(values, key, value.is_string() ? value.get<std::string>() : value.dump());
    }
    model_ = protocol.model(values);
    states_ = {model_->initial()};
  }

  // Returns whether the twin can take the steps from this one on.
  bool takes_steps_from(std::size_t first) {
    for (std::size_t k = first; k < steps_.size(); ++k) {
      const nlohmann::json action = without_terms(steps_[k].at("action"));
      const nlohmann::json after = shape_of(steps_[k].at("state"));
      std::map<std::string, TraceState> next;
      for (const TraceState& state : states_) {
        for (const auto& [taken, to] : model_->steps(state)) {
          if (without_terms(model_->action_json(taken)) != action) continue;
          if (shape_of(model_->state_json(to)) == after) next.emplace(model_->lines(to), to);
        }
      }
      states_.clear();
      for (const auto& entry : next) states_.push_back(entry.second);
    }
    return !states_.empty();
  }

  // With fast messages.
  void walk(int steps, RandomElection& lots) {
    for (; steps > 0; --steps) {
      const auto all = steps_of(states_.front(), true);
      if (!all.empty()) states_ = {all[lots.below(all.size())].second};
    }
  }

  [[nodiscard]] bool finds_leader_within(std::size_t states_max, bool is_fast) const {
    const Property<TraceState> leader = model_->property("leader");
    std::vector<TraceState> all = {states_.front()};
    std::set<std::string> seen;
    for (std::size_t k = 0; k < all.size() && k < states_max; ++k) {
      if (leader.holds(all[k])) return true;
      for (const auto& step : steps_of(all[k], is_fast)) {
        if (seen.insert(model_->lines(step.second)).second) all.push_back(step.second);
      }
    }
    return false;
  }

 private:
  [[nodiscard]] std::vector<TraceModel::Step> steps_of(const TraceState& state,
                                                       bool is_fast) const {
    std::vector<TraceModel::Step> all = model_->steps(state);
    const auto is_timeout = [](const auto& step) { return step.first.text.starts_with("Timeout"); };
    if (is_fast && !std::ranges::all_of(all, is_timeout)) std::erase_if(all, is_timeout);
    return all;
  }

  nlohmann::json steps_;
  std::shared_ptr<const TraceModel> model_;
  std::vector<TraceState> states_;
};

}  // namespace

TEST_CASE("random runaways: a loop replays ten times with numbers, and no lag changes a verdict") {
  const TemporaryFolder folder;
  std::map<std::string, unsigned> tally;
  const unsigned seeds = sized(60U, 1000U);
  for (unsigned seed = 1; seed <= seeds; ++seed) {
    RandomElection election(seed);
    const std::string text = election.text("term");
    const std::string file = folder.write(fmt::format("{}.lua", seed), text);
    std::string line = "settle " + file + " --threads 1 --servers " + election.one_of({"2", "3"});
    line += election.one_of({"", "", " --again", " --fairness fast,timers"});
    const std::string fault =
        election.one_of({"", "", " --set max_cuts=1", " --set max_crashes=1"});
    CAPTURE(text);
    CAPTURE(line + fault);
    const ProgramResult found = run_line(line + fault + " --trace -");
    REQUIRE_MESSAGE(found.exit_status <= 2, found.err);
    ++tally[fmt::format("exit {}", found.exit_status)];
    if (found.exit_status == 1) {
      const nlohmann::json trace = parse_json(found.out);
      NumberedRun run(folder.write(fmt::format("{}n.lua", seed), election.text("up_to(200)")),
                      trace);
      REQUIRE(run.takes_steps_from(0));
      for (int round = 0; round < 10; ++round) {
        REQUIRE(run.takes_steps_from(trace.at("sequel").at("loop_from")));
      }
      tally["runs away"] += has(found.err, "runs away") ? 1U : 0U;
    }
    if (found.exit_status == 0 && fault.empty()) {
      const nlohmann::json result = parse_json(run_line(line + " --quiet --json -").out);
      nlohmann::json future = result.at("properties").at(0).at("future");
      future["steps"] = nlohmann::json::array();
      NumberedRun run(folder.write(fmt::format("{}n.lua", seed), election.text("up_to(200)")),
                      future);
      run.walk(future.at("cut") == true ? 0 : 15, election);
      CHECK(run.finds_leader_within(50'000, true));
    }
    // While anything fails, a higher lag lets more happen.
    const int wide = fault.empty() ? run_line(line + " --set max_lag=4").exit_status : 2;
    if (wide == 2 || found.exit_status == 2) continue;
    CHECK(wide == found.exit_status);
    ++tally["compared"];
  }
  CHECK(tally["exit 0"] > seeds / 6);
  CHECK(tally["exit 1"] > seeds / 6);
  CHECK(tally["runs away"] > seeds / 12);
  CHECK(tally["compared"] > seeds / 4);
}

TEST_CASE("random runaways: no leader follows a trap where terms are numbers") {
  const TemporaryFolder folder;
  unsigned traps = 0;
  const unsigned seeds = sized(40U, 600U);
  for (unsigned seed = 1; seed <= seeds; ++seed) {
    const RandomElection election(seed);
    const std::string text = election.text("term");
    CAPTURE(text);
    const std::string line = "possible " + folder.write(fmt::format("{}.lua", seed), text) +
                             " --threads 1 --servers 2 --set max_losses=0";
    const ProgramResult found = run_line(line + " --trace -");
    REQUIRE_MESSAGE(found.exit_status <= 2, found.err);
    if (found.exit_status != 1) continue;
    ++traps;
    NumberedRun run(folder.write(fmt::format("{}n.lua", seed), election.text("up_to(200)")),
                    parse_json(found.out));
    REQUIRE(run.takes_steps_from(0));
    CHECK(!run.finds_leader_within(60, false));
    CHECK(run_line(line + " --max-term 3").exit_status == 1);
  }
  CHECK(traps > seeds / 8);
}

}  // namespace scrutineer::test
