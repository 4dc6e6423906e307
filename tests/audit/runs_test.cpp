// What the audit says of real runs is what is right to say of them, also if a clock is wrong.
#include <charconv>
#include <cstdlib>

#include "tests/audit/log_runs.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

using audit::Time;
using RunJson = nlohmann::json;

enum class Times { compared, ignored };

bool is_near(const RunJson& a, const RunJson& b) {
  constexpr Time millisecond = 1000;
  const auto time = [](const RunJson& json) {
    return audit::first_stamp(json.get<std::string>()).time;
  };
  return std::abs(time(a) - time(b)) <= millisecond;
}

// Where `found` differs from what is expected; what is absent or null there is not compared.
std::string difference(const RunJson& found, const RunJson& expected, Times times,
                       const std::string& place) {
  const auto fault = [&] { return place + ": " + found.dump() + " is not " + expected.dump(); };
  if (expected.is_null()) return "";
  if (expected.is_array()) {
    if (!found.is_array() || found.size() != expected.size()) return fault();
    for (std::size_t k = 0; k < expected.size(); ++k) {
      const std::string one =
          difference(found[k], expected[k], times, place + "[" + std::to_string(k) + "]");
      if (!one.empty()) return one;
    }
    return "";
  }
  if (expected.is_object()) {
    if (!found.is_object() || (expected.empty() && !found.empty())) return fault();
    for (const auto& [key, value] : expected.items()) {
      if (!found.contains(key)) return place + " has no " + key;
      const std::string one = difference(found[key], value, times, place + "." + key);
      if (!one.empty()) return one;
    }
    return "";
  }
  const bool is_time =
      place.ends_with(".time") || place.ends_with(".start") || place.ends_with(".end");
  if (is_time) return times == Times::ignored || is_near(found, expected) ? "" : fault();
  if (place.ends_with(".ms")) {
    const int tolerance = times == Times::ignored ? 3 : 1;
    return std::abs(found.get<int>() - expected.get<int>()) <= tolerance ? "" : fault();
  }
  return found == expected ? "" : fault();
}

void expect_run(const LogRun& run, const LogTexts& logs, Times times) {
  const RunJson found = audit_json_of(logs);
  for (const char* key : {"verdict", "nodes", "quorum", "wins", "overlaps", "same_term_leaders",
                          "double_votes", "term_back", "term_jumps", "restarts"}) {
    if (!run.expected.contains(key)) continue;
    CHECK_MESSAGE(difference(found[key], run.expected[key], times, key) == "", run.name);
  }
}

// The log with all its times changed, as a wrong clock would have written them.
std::string shifted(const std::string& log, Time seconds) {
  std::vector<std::string> lines = log_lines_of(log);
  for (std::string& line : lines) {
    const std::size_t epoch = line.find("LIBRAFT   ");
    if (epoch == 0) {
      std::int64_t value = 0;
      std::from_chars(line.data() + 10, line.data() + 29, value);
      line.replace(10, 19, std::to_string(value + seconds * 1'000'000'000));
      continue;
    }
    const std::size_t at = line.find("2026");
    if (at == std::string::npos || line.size() < at + 19) continue;
    const std::string stamp = line.substr(at, 19);
    const Time time = audit::first_stamp(stamp).time;
    if (time == audit::no_time) continue;
    const std::string text = audit::time_text(time + seconds * 1'000'000);
    for (std::size_t k = 0; k < stamp.size(); ++k) {
      if (stamp[k] >= '0' && stamp[k] <= '9') line[at + k] = text[k];
    }
  }
  return joined_lines(lines);
}

}  // namespace

TEST_CASE("audit: of each real run it says what is right to say") {
  const auto runs = all_log_runs();
  CHECK(runs.size() >= 4);
  for (const LogRun& run : runs) expect_run(run, run.logs, Times::compared);
}

TEST_CASE("audit: a clock that is wrong by seconds or an hour changes nothing but times") {
  Sample sample(5);
  for (const LogRun& run : all_log_runs()) {
    for (const auto& log : run.logs) {
      const std::string& name = log.first;
      for (const Time seconds : {7, -7, 3600, -3600}) {
        if (sample.skips()) continue;
        CAPTURE(run.name + " " + name + " " + std::to_string(seconds));
        LogTexts logs = run.logs;
        logs[name] = shifted(log.second, seconds);
        expect_run(run, logs, Times::ignored);
      }
    }
  }
}

TEST_CASE("audit: a log whose beginning is missing makes no clock wrong") {
  Sample sample(7);
  for (const LogRun& run : all_log_runs()) {
    for (const auto& log : run.logs) {
      const std::vector<std::string> lines = log_lines_of(log.second);
      for (std::size_t part = 1; part < 10; ++part) {
        if (sample.skips()) continue;
        const auto first = static_cast<std::ptrdiff_t>(lines.size() * part / 10);
        LogTexts logs = run.logs;
        logs[log.first] = joined_lines({lines.begin() + first, lines.end()});
        for (const audit::ClusterNode& node : audit_of(logs).cluster.nodes) {
          CHECK_MESSAGE(node.clock == audit::ClockBasis::agrees,
                        run.name << " " << log.first << " " << part << ": " << node.name);
        }
      }
    }
  }
}

TEST_CASE("audit: the order in which logs are given does not matter") {
  for (const LogRun& run : example_log_runs()) {
    audit::LogReader reader(audit::known_log_formats(), "");
    for (auto log = run.logs.rbegin(); log != run.logs.rend(); ++log) {
      std::istringstream in(log->second);
      reader.read(in, log->first);
    }
    const audit::Audit audit = audit::audit_logs(reader.take());
    const RunJson found = RunJson::parse(audit::audit_json(audit));
    const RunJson usual = audit_json_of(run.logs);
    for (const char* key : {"verdict", "wins", "overlaps", "judgements"}) {
      CHECK(found[key] == usual[key]);
    }
  }
}

}  // namespace scrutineer::test
