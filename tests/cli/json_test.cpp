// The members of the JSON result, their types, and what must agree within it.
#include <doctest/doctest.h>

#include <set>

#include "model/raft/setting_table.h"
#include "properties/raft/property_list.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

using Json = nlohmann::json;

bool is_natural(const Json& value) { return value.is_number_unsigned(); }
bool is_limit_value(const Json& value) { return value.is_null() || value.is_number(); }

void expect_state(const Json& state, int servers, int terms) {
  REQUIRE(state.at("servers").size() == static_cast<std::size_t>(servers));
  int id = 0;
  for (const Json& server : state.at("servers")) {
    CHECK(server.at("id") == ++id);
    const std::set<std::string> roles = {"follower", "candidate", "leader"};
    CHECK(roles.count(server.at("role")) == 1);
    CHECK(server.at("term") >= 0);
    CHECK((server.at("voted_for").is_null() || is_natural(server.at("voted_for")) ||
           server.at("voted_for").is_number_integer()));
    CHECK(server.at("votes").is_array());
    CHECK(server.at("up").is_boolean());
  }
  for (const Json& message : state.at("messages")) {
    CHECK(message.at("type").is_string());
    CHECK(message.at("term").is_number_integer());
    CHECK(message.at("from") != message.at("to"));
    CHECK(message.contains("granted") == (message.at("type") == "Vote"));
  }
  for (const Json& link : state.at("cut")) CHECK(link.size() == 2);
  CHECK(state.at("crashes").is_number_integer());
  CHECK(state.at("cuts").is_number_integer());
  CHECK(state.at("elected").size() == static_cast<std::size_t>(terms));
}

// Of a property with a trace: why it is so, in sentences that cite its steps.
void expect_explanation(const Json& property, const Json& settings) {
  const Json& explanation = property.at("explanation");
  const auto length = property.at("length").get<std::size_t>();
  const auto expect_steps = [&](const Json& steps) {
    for (const Json& step : steps) CHECK((step >= 1 && step <= length));
  };
  for (const Json& sentence : explanation.at("proof")) {
    CHECK_FALSE(sentence.at("text").get<std::string>().empty());
    expect_steps(sentence.at("steps"));
  }
  expect_steps(explanation.at("unneeded_steps"));
  const Json& rule = explanation.at("rule");
  CHECK(rule.is_null() == explanation.at("contrast").is_null());
  if (rule.is_null()) return;
  CHECK_FALSE(rule.at("text").get<std::string>().empty());
  CHECK_FALSE(rule.at("settings").empty());
  for (const Json& key : rule.at("settings")) {
    CHECK(raft::find_setting(key.get<std::string>()) != nullptr);
    if (key == "guards.quorum") continue;
    CHECK(settings.at("guards").at(key.get<std::string>().substr(7)) == false);
  }
  const Json& contrast = explanation.at("contrast");
  expect_steps({contrast.at("step")});
  CHECK(contrast.at("actions").is_array());
  CHECK(contrast.at("difference").is_string());
  CHECK(contrast.at("consequence").is_string());
}

void expect_properties(const Json& result) {
  for (const Json& property : result.at("properties")) {
    const std::set<std::string> kinds = {"invariant", "step invariant", "reachable"};
    const std::set<std::string> verdicts = {"holds", "violated", "undecided",
                                            "expectation not met"};
    CHECK(property.at("name").is_string());
    CHECK(kinds.count(property.at("kind")) == 1);
    CHECK(verdicts.count(property.at("verdict")) == 1);
    const bool is_reachable = property.at("kind") == "reachable";
    const bool has_trace = property.at("verdict") == (is_reachable ? "holds" : "violated");
    CHECK(property.at("trace").is_null() == !has_trace);
    CHECK(property.at("length").is_null() == !has_trace);
    CHECK(property.at("explanation").is_null() == !has_trace);
    if (!has_trace) continue;
    expect_explanation(property, result.at("settings"));
    const Json& trace = property.at("trace");
    CHECK(is_natural(property.at("length")));
    CHECK(trace.at("steps").size() == property.at("length").get<std::size_t>());
    const int servers = result.at("settings").at("servers");
    const int terms = result.at("settings").at("max_term");
    expect_state(trace.at("initial"), servers, terms);
    for (const Json& step : trace.at("steps")) {
      CHECK(result.at("actions").contains(step.at("action").at("name").get<std::string>()));
      CHECK(step.at("action").at("text").is_string());
      expect_state(step.at("state"), servers, terms);
    }
  }
}

void expect_settings(const Json& settings) {
  for (const raft::Setting& setting : raft::setting_table()) {
    const std::string key(setting.key);
    CAPTURE(key);
    if (setting.is_optional && !settings.contains(key)) continue;
    const std::size_t dot = key.find('.');
    const Json& value = dot == std::string::npos
                            ? settings.at(key)
                            : settings.at(key.substr(0, dot)).at(key.substr(dot + 1));
    CHECK(value.is_number_integer() == (setting.type == raft::SettingType::integer));
    CHECK(value.is_boolean() == (setting.type == raft::SettingType::boolean));
    CHECK(value.is_string() == (setting.type == raft::SettingType::choice));
  }
}

void expect_result(const Json& result) {
  CHECK(result.at("schema") == 1);
  CHECK(result.at("program") == "scrutineer");
  for (const char* text :
       {"version", "model", "variant", "description", "verdict", "stop", "storage"}) {
    CHECK(result.at(text).is_string());
  }
  for (const char* number : {"distinct", "generated", "expanded", "depth", "memory_bytes"}) {
    CHECK(is_natural(result.at(number)));
  }
  CHECK(result.at("seconds").is_number_float());
  CHECK(result.at("reductions").is_array());
  for (const Json& off : result.at("reductions_off")) {
    CHECK(off.at("name").is_string());
    CHECK(off.at("reason").is_string());
  }
  const Json& limits = result.at("limits");
  for (const char* limit : {"states_max", "memory_bytes_max", "seconds_max"}) {
    CHECK(is_limit_value(limits.at(limit)));
  }
  const std::string stop = result.at("stop");
  const bool is_limit = stop != "exhausted" && stop != "violation";
  CHECK(limits.at("reached") == (is_limit ? Json(stop) : Json()));
  std::uint64_t sum = 0;
  for (const auto& [name, count] : result.at("actions").items()) {
    const auto& name_here = name;
    CHECK_MESSAGE(is_natural(count), name_here);
    sum += count.get<std::uint64_t>();
  }
  CHECK(result.at("actions").size() == 11);
  CHECK(result.at("generated") == sum);
  CHECK(result.at("expanded") <= result.at("distinct"));
  if (stop == "exhausted") CHECK(result.at("expanded") == result.at("distinct"));
  std::uint64_t states = 0;
  for (const Json& level : result.at("levels")) states += level.get<std::uint64_t>();
  CHECK(states == result.at("distinct"));
  if (states > 0) CHECK(result.at("levels").size() == result.at("depth").get<std::size_t>() + 1);
  expect_settings(result.at("settings"));
  expect_properties(result);
}

}  // namespace

TEST_CASE("cli: the JSON result has every member, of its type, for every kind of outcome") {
  for (const std::string& line : std::vector<std::string>{
           "split-brain", "write-up-fix", "raft --servers 2", "vote-twice --continue",
           "raft --property single_leader", "raft --servers 2 --property none",
           "raft --max-states 100", "raft --max-memory 1", "raft --no-reduction --max-memory 2M",
           "forget-vote --no-reduction --continue --max-states 3000",
           "split-brain --time-limit 1ms --continue",
           "forget-vote --set network=at-most-once --set max_cuts=1 --set cut=links --continue"}) {
    CAPTURE(line);
    expect_result(check_json(line));
  }
}

}  // namespace scrutineer::test
