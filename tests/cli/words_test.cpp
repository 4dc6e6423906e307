// Typos and help for each command, option and setting in the product's tables.
#include <doctest/doctest.h>

#include "cli/options/arguments.h"
#include "model/raft/setting_table.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

ProgramResult refused(const std::string& line) {
  const ProgramResult result = run_line(line);
  CHECK(result.exit_status >= 64);
  CHECK(result.out.empty());
  return result;
}

}  // namespace

TEST_CASE("words: an option without one of its letters is answered with the option") {
  for (const cli::CommandText& command : cli::command_tree()) {
    if (command.name.empty()) continue;
    for (const cli::OptionText& option : command.options) {
      if (option.is_positional || option.name.size() < 8) continue;
      const std::string slip = option.name.substr(0, option.name.size() - 2) + option.name.back();
      for (const std::string value : {" 10s", "=10s", ""}) {
        CAPTURE(command.name + " " + slip + value);
        const std::string err = refused(command.name + " " + slip + value).err;
        CHECK(has(err, "unknown option '" + slip + "' of " + command.name + ", did you mean '--"));
        CHECK_FALSE(has(err, "10s"));
      }
    }
  }
}

TEST_CASE("words: the last part of a setting's key is a near name, and no list buries the answer") {
  for (const raft::Setting& setting : raft::setting_table()) {
    const std::string key(setting.key);
    const std::size_t dot = key.find('.');
    if (dot == std::string::npos) continue;
    CAPTURE(key);
    const std::string err = refused("check --set " + key.substr(dot + 1) + "=1").err;
    CHECK(has(err, "did you mean '" + key + "'?"));
    CHECK_FALSE(has(err, "accepted: servers, max_term, "));
  }
  CHECK(has(refused("check --set zzz=1").err, "accepted: servers, max_term, "));
}

TEST_CASE("words: help answers as --help does, for the program and for each command") {
  CHECK(run_line("help").out == run_line("--help").out);
  for (const cli::CommandText& command : cli::command_tree()) {
    if (command.name.empty()) continue;
    CAPTURE(command.name);
    const ProgramResult help = run_line("help " + command.name);
    CHECK(help.exit_status == 0);
    CHECK(help.out == run_line(command.name + " --help").out);
    // No type of the parser's, and examples of the command's own.
    for (const char* type : {"TEXT", "UINT", "INT "}) CHECK_FALSE(has(help.out, type));
    if (has(help.out, "Example")) CHECK(has(help.out, "  scrutineer " + command.name));
  }
  CHECK(has(refused("help chek").err, "unknown command 'chek', did you mean 'check'?"));
  const std::string check = run_line("help check").out;
  for (const char* part : {"--max-memory SIZE", "--time-limit DURATION", "--threads N",
                           "--set KEY=VALUE", "--json FILE", "Limits and resources"}) {
    CHECK_MESSAGE(has(check, part), part);
  }
}

TEST_CASE("words: every option that takes a value has a word for it") {
  for (const cli::CommandText& command : cli::command_tree()) {
    for (const cli::OptionText& option : command.options) {
      if (option.is_positional || !option.takes_value) continue;
      CHECK_MESSAGE(option.value != "VALUE", command.name << " " << option.name);
    }
  }
}

}  // namespace scrutineer::test
