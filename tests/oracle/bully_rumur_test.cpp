// A second opinion on the kit and its networks: the bully algorithm in Murphi (bully.m.in), checked
// by Rumur here and now.
#include <map>

#include "cli/files/protocols.h"
#include "tests/oracle/murphi.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

std::string twin_of(const Settings& settings) {
  std::map<std::string, std::string> values;
  for (const char* key : {"servers", "max_crashes"}) values[key] = std::to_string(settings[key]);
  const auto is = [&](std::string_view key, std::string_view value) {
    return value_text(setting_named(settings.table(), key), settings) == value ? "true" : "false";
  };
  values["duplicating"] = is("network", "duplicating");
  values["rpc"] = is("network", "rpc");
  values["suspect"] = is("timeouts", "suspect");
  return filled(murphi_source("bully.m.in"),
                [&](const std::string& name) { return values.at(name); });
}

TEST_CASE("oracle: the bully algorithm in Murphi has the same states and steps, in every network") {
  if (!has_rumur()) return;
  const Subject& bully = *cli::find_protocol("bully");
  Sample sample(3);
  for (const auto& [network, timeouts, servers, crashes] :
       {std::array{"duplicating", "any", "3", "0"},
        {"duplicating", "suspect", "2", "2"},
        {"at-most-once", "any", "2", "2"},
        {"at-most-once", "suspect", "3", "1"},
        {"rpc", "any", "3", "1"},
        {"rpc", "suspect", "3", "1"},
        {"rpc", "suspect", "2", "3"}}) {
    if (sample.skips()) continue;
    Settings settings(bully.settings);
    assign_text(settings, "network", network);
    assign_text(settings, "timeouts", timeouts);
    assign_text(settings, "servers", servers);
    assign_text(settings, "max_crashes", crashes);
    CAPTURE(bully.bounds_text(settings));
    const MurphiCounts twin = run_murphi(twin_of(settings));
    const CheckOutcome ours = bully.check(settings, {}, {}, {});
    CHECK(ours.distinct == twin.states);
    CHECK(ours.generated == twin.rules);
  }
}

}  // namespace
}  // namespace scrutineer::test
