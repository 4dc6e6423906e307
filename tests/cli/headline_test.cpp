// The first line of a report names whatever was changed on top of a variant.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "model/raft/setting_table.h"
#include "tests/cli/json_run.h"
#include "tests/election/variants.h"

namespace scrutineer::test {
namespace {

// Another value than that of correct Raft, as small as there is one.
std::string other_value(const raft::Setting& setting) {
  raft::Settings settings = raft::variants().front().settings;
  const int value = setting.get(settings);
  setting.set(settings, value == setting.min ? value + 1 : value - 1);
  return raft::value_text(setting, settings);
}

}  // namespace

TEST_CASE("check: the head of a report names each setting that was changed, whatever it is") {
  const TemporaryFolder folder;
  for (const raft::Setting& setting : raft::setting_table()) {
    const std::string key(setting.key);
    const std::string value = other_value(setting);
    CAPTURE(key);
    const std::string change = fmt::format("{}={}", key, value);
    const ProgramResult set =
        run_line(fmt::format("check raft --max-states 5 --set {}={}", key, value));
    const bool is_ignored = key == "max_queue" || key == "max_losses";  // by this command
    CHECK_MESSAGE(has(is_ignored ? set.err : lines_of(set.out).at(0),
                      is_ignored ? key + " would be ignored" : change),
                  set.out);
    const bool is_text = setting.type == raft::SettingType::choice;
    const std::string file = folder.write(
        "ours.toml",
        fmt::format("{} = {}{}{}\n", key, is_text ? "'" : "", value, is_text ? "'" : ""));
    const ProgramResult read = run_line("check " + file + " --max-states 5");
    CHECK_MESSAGE(lines_of(read.out).at(0) == file + ": variant raft with " + change, read.err);
  }
}

TEST_CASE("check: the head of a report says of guards only what is true") {
  const auto head = [](const std::string& line) { return lines_of(run_line(line).out).at(0); };
  CHECK(head("check raft --servers 2") == "raft: correct Raft: every guard on; with servers=2");
  CHECK(head("check raft --max-states 5") == "raft: correct Raft: every guard on");
  CHECK(head("check raft --max-states 5 --set guards.persist_vote=false --set max_crashes=1") ==
        "raft: variant raft with max_crashes=1, guards.persist_vote=false");
  const std::string mitigated =
      "check raft --servers 2 --set mitigations.leases=true --set mitigations.max_writes=2 "
      "--property no_stale_write";
  CHECK(has(head(mitigated), "; with servers=2, mitigations.leases=true,"));
  // As wide as the terminal, like everything below it.
  for (const std::string& line : lines_of(run_line(mitigated + " --columns 60 --ascii").out)) {
    if (line.starts_with("properties")) break;
    CHECK_MESSAGE(line.size() <= 60, line);
  }
}

}  // namespace scrutineer::test
