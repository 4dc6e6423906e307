// What a slip is answered with: the word that was meant, what is missing, or that the model has
// nothing of the kind. And what help and completion offer.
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

const std::string limitations = "docs/raft.md";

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
    CHECK(lines_of(err).front().size() < 160);
  }
  CHECK(has(refused("check --set zzz=1").err, "accepted: servers, max_term, "));
}

TEST_CASE("words: a subject that is no option is told where it is, wherever it is named") {
  const std::string absent = "which is not modelled (see " + limitations + ")";
  for (const auto& [word, hint] :
       std::vector<std::pair<std::string, std::string>>{{"membership", "init raft-members"},
                                                        {"joint-consensus", "init raft-members"},
                                                        {"liveness", "docs/progress.md"},
                                                        {"fairness", "settle --fairness"},
                                                        {"snapshots", absent},
                                                        {"ReadIndex", absent}}) {
    for (const std::string& place : {"check --set " + word + "=true", "check --property " + word,
                                     "check " + word, "check --" + word}) {
      CAPTURE(place);
      const std::string err = refused(place).err;
      CHECK(has(err, hint));
      CHECK(has(err, "not modelled") == (hint == absent));
    }
  }
  CHECK(has(read_file(std::string(SCRUTINEER_SOURCE_DIR) + "/" + limitations), "Snapshots"));
}

TEST_CASE("words: a slip in a table's name is answered with the table") {
  const TemporaryFolder folder;
  const auto fault = [&](const std::string& text) {
    return refused("check " + folder.write("my.toml", text)).err;
  };
  CHECK(
      has(fault("[guard]\nquorum = 'half'\n"), ":1: unknown key 'guard', did you mean 'guards'?"));
  CHECK(has(fault("[mitigation]\nleases = true\n"), "did you mean 'mitigations'?"));
  for (const std::string table : {"guards", "mitigations"}) {
    CHECK(has(fault("servers = 3\n" + table + " = 3\n"),
              ":2: '" + table + "' is an integer; accepted: a table, written as [" + table + "]"));
  }
}

TEST_CASE("words: a fault in a settings file names the suite and its line too") {
  const TemporaryFolder folder;
  const std::string file = folder.write("my.toml", "servers = 3\nmax_terms = 2\n");
  const std::string gate = folder.write("gate.toml", "[[run]]\n\nfile = 'my.toml'\n");
  const std::string err = refused("suite " + gate).err;
  CHECK(has(err, gate + ":3: file is 'my.toml': " + file + ":2: unknown key 'max_terms'"));
}

TEST_CASE("words: what is missing is named") {
  CHECK(has(refused("why-not").err, "missing: TRACE, ACTION; accepted: why-not TRACE ACTION"));
  CHECK(has(refused("why-not fix.json").err, "missing: ACTION;"));
  CHECK(has(refused("replay").err, "missing: TRACE;"));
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

TEST_CASE("words: help begins with the six commands that most people need, and names the manual") {
  const std::string help = run_line("help").out;
  const std::size_t group = help.find("Start here:\n");
  REQUIRE(group != std::string::npos);
  CHECK(help.substr(0, group).ends_with("version information and exit\n\n"));
  std::string names;
  for (const std::string& line :
       lines_of(help.substr(group, help.find("\n\n", group) + 1 - group))) {
    if (line.starts_with("  ")) names += line.substr(1, line.find(' ', 2) - 1);
  }
  CHECK(names == " init sweep show replay suite check");
  CHECK(has(help, "docs/tutorial.md"));
  CHECK(has(help, "docs/troubleshooting.md"));
}

TEST_CASE("words: the help of settle has no options for real code, which settle refuses") {
  for (const char* option : {"--node", "--go", "--python", "--coverage"}) {
    CHECK_MESSAGE(!has(run_line("help settle").out, option), option);
    CHECK_MESSAGE(has(run_line("help possible").out, option), option);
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
