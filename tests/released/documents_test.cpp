// The commands in the documents of the released commits end as documented, each with the examples
// of its own commit, and their C++ examples build unchanged against the installed package.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <regex>

#include "tests/docs/markdown.h"
#include "tests/released/released_copy.h"
#include "tests/sizes.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

// A command whose documented exit status was a wrong result, or a refusal that is an answer today.
struct Correction {
  std::string commit;
  std::string command;
  int exit_status;
  std::string reason;  // a part of its output
};

const std::string idle_guard = "count_voters_once is off and cannot matter";
const std::string no_later_leader = "leader_completeness says nothing here";
const std::string widest_check = "scrutineer check split-brain --servers 7 --max-term 7";
const std::vector<Correction> corrections = {
    // Size is no reason to refuse.
    {"a373ca1", widest_check, 1, "VIOLATED: election_safety in 2 steps"},
    // One term has no leader after a commit.
    {"a373ca1",
     "scrutineer check raft --set max_entries=1 --set pre_vote=true --set network=fifo --set "
     "max_queue=1 --max-term 1",
     3, no_later_leader},
    {"a373ca1", "scrutineer check my-full-raft.lua --set pre_vote=false --max-term 1", 3,
     no_later_leader},
    {"a373ca1", "scrutineer check examples/protocols/raft-full.lua --max-term 1", 3,
     no_later_leader},
    {"a373ca1", "scrutineer suite examples/suites/museum.toml --strict", 3, no_later_leader},
    // Two suites expected "holds" of runs that are vacuous.
    {"007122b", "scrutineer suite examples/suites/incident-split-brain.toml --strict", 3,
     "vacuous"},
    {"007122b", "scrutineer suite examples/suites/raft.toml --strict", 3, idle_guard},
    {"007122b",
     "scrutineer suite examples/suites/raft.toml --quiet --junit junit.xml --sarif "
     "scrutineer.sarif --json suite.json --markdown summary.md --html report",
     3, idle_guard},
    {"007122b",
     "scrutineer suite examples/suites/raft.toml --baseline known-bugs.txt --update-baseline "
     "--quiet",
     3, idle_guard},
    {"007122b", "scrutineer suite examples/suites/raft.toml --baseline known-bugs.txt --quiet", 3,
     idle_guard}};

// Each takes seconds or minutes, and runs only at full size. No other command reads what these
// write.
const std::set<std::string> long_commands = {
    "scrutineer check commit-old-term",
    "scrutineer check commit-old-term --output figure-8.html",
    "scrutineer check --start two-halves.json --property leader_possible",
    "scrutineer check count-stale-votes --set network=rpc --set close_calls=true --allow "
    "check_vote_term --quiet",
    "scrutineer check examples/etcd.toml",
    "scrutineer check raft --set mitigations.leases=true --set mitigations.fencing=monotonic --set "
    "mitigations.max_writes=2 --set max_crashes=1 --set max_cuts=1 --property election_safety "
    "--property lease_exclusive --property no_stale_write",
    "scrutineer check raft --servers 5 --max-term 3 --quiet",
    "scrutineer check raft --servers 5 --max-term 3 --spill .",
    "scrutineer check raft --servers 5 --max-term 4 --estimate",
    "scrutineer grow raft --time-limit 5s",
    "scrutineer suite examples/suites/incident-split-brain.toml",
    "scrutineer suite examples/suites/incident-split-brain.toml --strict",
    "scrutineer suite examples/suites/museum.toml --strict",
    "scrutineer suite examples/suites/progress.toml --strict"};

using CommandFilter = std::function<bool(const std::string&)>;

// Runs commands as a reader does: those of one document in order, in a folder of their own. It
// leaves out what has run for another commit, and what `docs/commands_test.cpp` runs.
class ReleasedReader {
 public:
  explicit ReleasedReader(CommandFilter is_wanted) : is_wanted_(std::move(is_wanted)) {
    const std::string today = SCRUTINEER_SOURCE_DIR;
    for (const std::string& document : documents_in(today)) {
      std::string all;
      for (const ConsoleCommand& command : wanted_in(today + "/" + document)) {
        if (command.text.starts_with("scrutineer "))
          all += *seen_.insert(key_of(today, command)).first;
      }
      seen_.insert(all);
    }
  }

  // Returns how many wanted commands the documents have.
  std::size_t follow(const std::string& commit, const ReleasedCopy& copy) {
    std::size_t count = 0;
    for (const std::string& document : documents_in(copy.path(""))) {
      const std::vector<ConsoleCommand> commands = wanted_in(copy.path(document));
      count += commands.size();
      std::string all;
      for (const ConsoleCommand& command : commands) all += key_of(copy.path(""), command);
      if (seen_.contains(all)) continue;
      REQUIRE(copy.run("rm -rf reader && mkdir reader && ln -s ../examples ../build reader")
                  .exit_status == 0);
      for (const ConsoleCommand& command : commands) {
        if (is_repeated(copy, command)) continue;
        INFO(commit << ":" << document << ":" << command.line << ": " << command.text);
        const ProgramResult result = copy.run("cd reader && XDG_CACHE_HOME='" + cache_.path() +
                                              "' timeout 1200 " + command.text);
        judge(commit, command, result);
      }
      seen_.insert(all);
    }
    return count;
  }
  [[nodiscard]] std::size_t corrections_met() const { return met_.size(); }

 private:
  static std::vector<std::string> documents_in(const std::string& tree) {
    return lines_of(
        run_shell("cd '" + tree + "' && find README.md docs examples -name '*.md' | LC_ALL=C sort")
            .out);
  }

  [[nodiscard]] std::vector<ConsoleCommand> wanted_in(const std::string& document) const {
    std::vector<ConsoleCommand> commands = console_commands(read_file(document));
    std::erase_if(commands, [&](const ConsoleCommand& one) { return !is_wanted_(one.text); });
    return commands;
  }

  // Two commands are the same if their words, their exit statuses and their example files are.
  static std::string key_of(const std::string& tree, const ConsoleCommand& command) {
    static const std::regex example(R"(examples/[^ :']+)");
    const std::string& text = command.text;
    std::string key = text + " # exit " + std::to_string(command.exit_status) + "\n";
    if (text.starts_with("build/")) key += tree;
    for (std::sregex_iterator at(text.begin(), text.end(), example), end; at != end; ++at) {
      key += run_shell("cd '" + tree + "' && cat " + at->str() + " | cksum").out;
    }
    return key;
  }

  // A single command may be left out only if no file of the reader's links it to another one.
  bool is_repeated(const ReleasedCopy& copy, const ConsoleCommand& command) {
    static const std::regex own_file(R"( (?!examples/)\S+\.[a-z]+|--checkpoint|resume|--cache)");
    return !std::regex_search(command.text, own_file) &&
           !seen_.insert(key_of(copy.path(""), command)).second;
  }

  void judge(const std::string& commit, const ConsoleCommand& command,
             const ProgramResult& result) {
    const auto correction = std::ranges::find_if(corrections, [&](const Correction& one) {
      return one.commit == commit && one.command == command.text;
    });
    const bool is_corrected = correction != corrections.end();
    CHECK_MESSAGE(
        result.exit_status == (is_corrected ? correction->exit_status : command.exit_status),
        result.out << result.err);
    if (!is_corrected) return;
    CHECK(has(result.out + result.err, correction->reason));
    met_.insert(&*correction);
  }

  CommandFilter is_wanted_;
  TemporaryFolder cache_;  // one for all, so that a run of a suite is searched once
  std::set<std::string> seen_;
  std::set<const Correction*> met_;
};

std::size_t follow_all_commits(ReleasedReader& reader, const std::string& programs) {
  std::size_t count = 0;
  for (const char* commit : released_commits) {
    const ReleasedCopy copy(commit, programs);
    copy.unpack_documents();
    count += reader.follow(commit, copy);
  }
  return count;
}

std::size_t corrections_among(const CommandFilter& is_wanted) {
  return static_cast<std::size_t>(
      std::ranges::count_if(corrections, is_wanted, &Correction::command));
}

// A value in the cache of the build under test, as a word for a shell.
std::string configured_word(const std::string& name) {
  for (const std::string& line : lines_of(read_file(program_folder() + "/CMakeCache.txt"))) {
    if (line.starts_with(name + ":")) return "'" + line.substr(line.find('=') + 1) + "'";
  }
  FAIL("the build has no " << name);
  return "";
}

// Whether every C++ example of the commit is still in the tree, where `installed_package.sh` builds
// and runs it.
bool has_todays_examples(const ReleasedCopy& copy) {
  return copy.run(
                 "for project in examples/*/CMakeLists.txt; do diff -r ${project%/*} "
                 "'" SCRUTINEER_SOURCE_DIR "'/${project%/*} || exit 1; done")
             .exit_status == 0;
}

// Builds each example as its own project, and puts its programs where the documents have them.
// Without optimisation the examples compile in a fraction of the time.
void build_examples(const ReleasedCopy& copy, const std::string& prefix) {
  const std::string cmake = configured_word("CMAKE_COMMAND");
  for (const std::string& name : names_in(copy.path("examples"))) {
    if (!std::filesystem::exists(copy.path("examples/" + name + "/CMakeLists.txt"))) continue;
    const ProgramResult built = copy.run(
        cmake + " -S examples/" + name + " -B build/" + name + " -G " +
        configured_word("CMAKE_GENERATOR") + " -DCMAKE_BUILD_TYPE=None -DCMAKE_CXX_COMPILER=" +
        configured_word("CMAKE_CXX_COMPILER") + " -DCMAKE_PREFIX_PATH='" + prefix +
        "' -DCMAKE_RUNTIME_OUTPUT_DIRECTORY=\"$PWD/build/example\" && " + cmake +
        " --build build/" + name + " --parallel 1");
    REQUIRE_MESSAGE(built.exit_status == 0, name << "\n" << built.out << built.err);
    CHECK(has(read_file(copy.path("build/" + name + "/CMakeCache.txt")),
              "scrutineer_DIR:PATH=" + prefix + "/"));
  }
}

}  // namespace

TEST_CASE("released: the commands of the documents end as documented" *
          doctest::test_suite("unsanitized")) {
  const CommandFilter is_wanted = [](const std::string& text) {
    return text.starts_with("scrutineer ") && (runs_all() || !long_commands.contains(text));
  };
  ReleasedReader reader(is_wanted);
  CHECK(follow_all_commits(reader, program_folder()) > 400);
  CHECK(reader.corrections_met() == corrections_among(is_wanted));
}

TEST_CASE("released: the commands for several ranks end as documented" *
          doctest::test_suite("unsanitized")) {
#ifdef SCRUTINEER_MPI_FOLDER
  ReleasedReader reader([](const std::string& text) { return text.starts_with("mpirun "); });
  CHECK(follow_all_commits(reader, SCRUTINEER_MPI_FOLDER) == 8);
#else
  report_missing("MPI");
#endif
}

// To run these commands would take an hour.
TEST_CASE("released: the presets, options and scripts that the documents build with are there") {
  const std::string root = std::string(SCRUTINEER_SOURCE_DIR) + "/";
  const std::string presets = read_file(root + "CMakePresets.json");
  const std::string options =
      read_file(root + "CMakeLists.txt") + read_file(root + "examples/ring/CMakeLists.txt");
  const std::regex name(R"(--preset (\w+)|-D(SCRUTINEER_\w+)|^((?:\./|bench/)\S+))");
  std::set<std::string> found;
  for (const char* commit : released_commits) {
    const ReleasedCopy copy(commit);
    copy.unpack_documents();
    for (const ConsoleCommand& command :
         console_commands(copy.run("cat README.md docs/*.md").out)) {
      const std::string& text = command.text;
      for (std::sregex_iterator at(text.begin(), text.end(), name), end; at != end; ++at) {
        INFO(text);
        found.insert(at->str());
        if ((*at)[1].matched) CHECK(has(presets, "\"name\": \"" + at->str(1) + "\""));
        if ((*at)[2].matched) CHECK(has(options, "(" + at->str(2) + " "));
        if ((*at)[3].matched) CHECK(std::filesystem::exists(root + at->str(3)));
      }
    }
  }
  CHECK(found.size() >= 6);
}

TEST_CASE("released: the C++ examples build against the installed package, and run as documented" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder prefix;
  const ProgramResult installed =
      run_shell("env -u DESTDIR " + configured_word("CMAKE_COMMAND") + " --install '" +
                program_folder() + "' --prefix '" + prefix.path() + "'");
  REQUIRE_MESSAGE(installed.exit_status == 0, installed.err);
  ReleasedReader reader([](const std::string& text) { return text.starts_with("build/example/"); });
  for (const std::string commit : released_commits) {
    const ReleasedCopy copy(commit);
    copy.unpack_documents();
    if (!runs_all() && has_todays_examples(copy)) continue;
    build_examples(copy, prefix.path());
    CHECK(reader.follow(commit, copy) >= 5);
    if (commit != "a373ca1") continue;
    // Nothing says that a user's own model was the same in another build.
    const ProgramResult resumed =
        copy.run("build/example/two_phase resume job-two-phase --max-states none");
    CHECK(resumed.exit_status == 0);
    CHECK(has(resumed.err, "another build, whose rules may differ"));
    CHECK(has(resumed.out, "8,832 distinct"));
  }
}

}  // namespace scrutineer::test
