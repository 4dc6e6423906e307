// The commands in the documents of the released commits end as documented, each with the examples
// of its own commit, and their C++ examples build unchanged against the installed package.
#include <doctest/doctest.h>

#include <algorithm>
#include <regex>

#include "tests/docs/reader.h"
#include "tests/paths.h"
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
    // An overlap after a slow call is a limit of the lease.
    {"62484681",
     "scrutineer sweep --node 'python3 examples/nodes/lease/node.py' --set count_from_reply=true",
     0, "slow calls: proved safe up to 1 s"},
    {"2210e3a5", "scrutineer sweep --go examples/go/kubernetes", 0, "two leaders at"},
    {"2210e3a5", "scrutineer sweep --go controller", 0, "two leaders at"},
    {"62484681", "scrutineer sweep --go ledger --set max_failures=0", 3, "fails each time"},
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

// Each takes seconds or minutes, and runs only at full size. So do those that read what it writes.
const std::set<std::string> long_commands = {
    "scrutineer check commit-old-term --output figure-8.html",
    "scrutineer check --start two-halves.json --property leader_possible",
    "scrutineer check count-stale-votes --set network=rpc --set close_calls=true --allow "
    "check_vote_term --quiet",
    "scrutineer check examples/etcd.toml",
    "scrutineer check examples/protocols/raft-full.lua --max-term 1",
    "scrutineer check my-full-raft.lua --set pre_vote=false --max-term 1",
    "scrutineer check raft --set mitigations.leases=true --set mitigations.fencing=monotonic --set "
    "mitigations.max_writes=2 --set max_crashes=1 --set max_cuts=1 --property election_safety "
    "--property lease_exclusive --property no_stale_write",
    "scrutineer check raft --servers 5 --max-term 3 --quiet",
    "scrutineer check raft --servers 5 --max-term 3 --spill .",
    "scrutineer check raft --servers 5 --max-term 4 --estimate",
    "scrutineer grow raft --time-limit 5s",
    "scrutineer hunt commit-old-term",
    "scrutineer suite examples/suites/incident-split-brain.toml",
    "scrutineer suite examples/suites/incident-split-brain.toml --strict",
    "scrutineer suite examples/suites/museum.toml --strict",
    "scrutineer suite examples/suites/progress.toml --strict",
    "scrutineer suite examples/suites/raft.toml --baseline known-bugs.txt --quiet",
    "scrutineer suite examples/suites/raft.toml --baseline known-bugs.txt --update-baseline "
    "--quiet",
    "scrutineer suite examples/suites/raft.toml --quiet --junit junit.xml --sarif scrutineer.sarif "
    "--json suite.json --markdown summary.md --html report",
    "scrutineer sweep --node 'python3 node.py' --time-limit 15s --write-suite gate.toml"};

bool is_put_off(const std::string& command) {
  return !runs_all() && long_commands.contains(command);
}

// Returns the commands by which a reader copies an example, changes it, and builds it. They also
// draft its adapter, unless that command is among those to be judged.
std::vector<ConsoleCommand> edits_in(const std::string& document,
                                     const std::vector<ReaderCommand>& judged) {
  static const std::regex edit("(mkdir|cp|rm|sed|go|scrutineer init (node|python|java)) .*");
  std::vector<ConsoleCommand> all = console_commands(read_file(document));
  std::erase_if(all, [&](const ConsoleCommand& one) {
    return !std::regex_match(one.text, edit) ||
           std::ranges::count(judged, one.line, &ReaderCommand::line) > 0;
  });
  return all;
}

// Runs commands as a reader does: those of one document in order, in a folder of their own. It
// leaves out what has run for another commit.
class ReleasedReader {
 public:
  // `start`: how the commands begin that it runs.
  // `step`: except at full size, it follows only one in so many documents.
  explicit ReleasedReader(std::string start, std::size_t step = 1)
      : start_(std::move(start)), documents_(step) {}

  // The tests in `tests/docs` run these.
  void leave_out_todays_manual() {
    for (const std::string& document : documents_in(test_paths::source())) {
      seen_.take_new(reader_commands(test_paths::source(), document, start_));
    }
  }

  // Returns how many such commands the documents have.
  std::size_t follow(const std::string& commit, const ReleasedCopy& copy) {
    std::size_t count = 0;
    for (const std::string& document : documents_in(copy.path(""))) {
      const std::vector<ReaderCommand> commands = reader_commands(copy.path(""), document, start_);
      count += commands.size();
      const auto is_wanted = [&](const ReaderCommand& one) {
        const auto is_long = [&](std::size_t k) { return is_put_off(commands[k].text); };
        return !is_put_off(one.text) && (runs_all() || !one.is_slow) &&
               std::ranges::none_of(one.needs, is_long);
      };
      // A document that is skipped still takes its commands, so no older commit runs them.
      const std::vector<ReaderCommand> taken = seen_.take_new(commands, is_wanted);
      if (taken.empty() || documents_.skips()) continue;
      REQUIRE(copy.run("rm -rf reader && mkdir reader && ln -s ../examples ../build reader")
                  .exit_status == 0);
      std::vector<ConsoleCommand> edits = edits_in(copy.path(document), taken);
      for (const ReaderCommand& command : taken) {
        INFO(commit << ":" << document << ":" << command.line << ": " << command.text);
        std::string start = "cd reader && ";
        if (command.is_slow) start += "export PATH=\"" + new_go_folder() + ":$PATH\" && ";
        // An edit may fail if it serves only commands that are left out.
        for (; !edits.empty() && edits.front().line < command.line; edits.erase(edits.begin()))
          (void)copy.run(start + reader_line(edits.front().text, cache_.path()));
        judge(commit, command, copy.run(start + reader_line(command.text, cache_.path())));
      }
    }
    return count;
  }
  [[nodiscard]] std::size_t corrections_met() const { return met_.size(); }

 private:
  void judge(const std::string& commit, const ConsoleCommand& command,
             const ProgramResult& result) {
    const auto correction = std::ranges::find_if(corrections, [&](const Correction& one) {
      // A document may give one command again, after an edit.
      return one.commit == commit && one.command == command.text &&
             has(result.out + result.err, one.reason);
    });
    const bool is_corrected = correction != corrections.end();
    CHECK_MESSAGE(
        result.exit_status == (is_corrected ? correction->exit_status : command.exit_status),
        result.out << result.err);
    if (is_corrected) met_.insert(&*correction);
  }

  std::string start_;
  Sample documents_;
  TemporaryFolder cache_;  // one for all, so that a run of a suite is searched once
  CommandsSeen seen_;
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

// A value in the cache of the build under test, as a word for a shell.
std::string configured_word(const std::string& name) {
  for (const std::string& line : lines_of(read_file(program_folder() + "/CMakeCache.txt"))) {
    if (line.starts_with(name + ":")) return "'" + line.substr(line.find('=') + 1) + "'";
  }
  FAIL("the build has no " << name);
  return "";
}

// A digest of all C++ examples of a tree.
std::string digest_of_projects(const std::string& tree) {
  return run_shell("cd '" + tree +
                   "' && for project in examples/*/CMakeLists.txt; do cksum ${project%/*}/*; done")
      .out;
}

void expect_installed_headers(const ReleasedCopy& copy, const std::string& prefix) {
  const auto headers = matches_in(copy.run("cat examples/*/*.h examples/*/*.cpp").out,
                                  std::regex("#include <(scrutineer/[^>]+)>"));
  CHECK_FALSE(headers.empty());
  for (const std::string& header : headers) {
    CHECK_MESSAGE(std::filesystem::exists(prefix + "/include/" + header), header);
  }
}

// Builds each example whose name begins with `start` as its own project, and puts its programs
// where the documents have them. Without optimisation they compile in a fraction of the time.
void build_examples(const ReleasedCopy& copy, const std::string& installed,
                    const std::string& start) {
  // With the package beside the examples, ccache sees the same relative paths in each run.
  const std::string prefix = copy.path("package");
  std::filesystem::create_directory_symlink(installed, prefix);
  const std::string cmake = configured_word("CMAKE_COMMAND");
  for (const std::string& name : names_in(copy.path("examples"))) {
    if (!std::filesystem::exists(copy.path("examples/" + name + "/CMakeLists.txt"))) continue;
    if (!name.starts_with(start)) continue;
    const ProgramResult built = copy.run(
        cmake + " -S examples/" + name + " -B build/" + name + " -G " +
        configured_word("CMAKE_GENERATOR") + " -DCMAKE_BUILD_TYPE=None -DCMAKE_CXX_COMPILER=" +
        configured_word("CMAKE_CXX_COMPILER") + " -DCMAKE_PREFIX_PATH='" + prefix +
        "' -DCMAKE_RUNTIME_OUTPUT_DIRECTORY=\"$PWD/build/example\" && CCACHE_BASEDIR=$PWD " +
        cmake + " --build build/" + name + " --parallel 1");
    REQUIRE_MESSAGE(built.exit_status == 0, name << "\n" << built.out << built.err);
    CHECK(has(read_file(copy.path("build/" + name + "/CMakeCache.txt")),
              "scrutineer_DIR:PATH=" + prefix + "/"));
  }
}

}  // namespace

TEST_CASE("released: the commands of the documents end as documented" *
          doctest::test_suite("unsanitized")) {
  ReleasedReader reader("scrutineer ", 9);
  reader.leave_out_todays_manual();
  CHECK(follow_all_commits(reader, program_folder()) > 600);
  if (runs_all()) CHECK(reader.corrections_met() == corrections.size());
}

TEST_CASE("released: the commands for several ranks end as documented" *
          doctest::test_suite("unsanitized")) {
#ifdef SCRUTINEER_TESTS_MPI
  ReleasedReader reader("mpirun ");
  CHECK(follow_all_commits(reader, test_paths::mpi_folder()) == 18);
#else
  report_missing("MPI");
#endif
}

// To run these commands would take an hour.
TEST_CASE("released: the presets, options and scripts that the documents build with are there") {
  const std::string root = test_paths::source() + "/";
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
  // `installed_package.sh` builds and runs those of today.
  std::set<std::string> built;
  if (!runs_all()) built.insert(digest_of_projects(test_paths::source()));
  for (const std::string commit : released_commits) {
    const ReleasedCopy copy(commit);
    copy.unpack_documents();
    expect_installed_headers(copy, prefix.path());
    if (!built.insert(digest_of_projects(copy.path(""))).second) continue;
    // Its other examples differ from those of de478f2 only in the headers that they include.
    const std::string start = commit == "a373ca1" && !runs_all() ? "two_phase" : "";
    build_examples(copy, prefix.path(), start);
    CHECK(ReleasedReader("build/example/" + start).follow(commit, copy) >= 5);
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
