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

}  // namespace scrutineer::test
