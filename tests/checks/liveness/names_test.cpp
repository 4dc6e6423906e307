// The names that Raft has for questions about what follows: see `property_list.h`.
#include <doctest/doctest.h>

#include "tests/run_program.h"

namespace scrutineer::test {

TEST_CASE("progress: names stand for questions, in commands, settings files and suites") {
  const TemporaryFolder folder;
  const auto told = [](std::vector<std::string> words) {
    for (const char* word : {"--set", "cut=links", "--set", "max_cuts=2"}) words.emplace_back(word);
    return run_inside(words);
  };
  const ProgramResult good = told({"settle", "raft", "--property", "stale_leader_goes"});
  CHECK_MESSAGE(good.exit_status == 0, good.out << good.err);
  CHECK(good.out.find("HOLDS: once the faults stop, stale_leader_goes comes again and again") !=
        std::string::npos);
  const ProgramResult bad =
      told({"check", "ignore-higher-term", "--property", "stale_leader_goes"});
  CHECK(bad.exit_status == 1);
  CHECK(bad.out.find("refused with a later term ceases to lead") != std::string::npos);
  CHECK(told({"settle", "raft", "--property", "leader_despite_partial_partition"}).exit_status ==
        1);
  CHECK(run_inside({"possible", "raft", "--property", "leader_possible_now"}).exit_status == 0);

  const std::string settings = folder.write("mine.toml", "properties = [\"leader_eventually\"]\n");
  for (const char* command : {"settle", "check"}) {
    const ProgramResult of_file = run_inside({command, settings});
    CHECK(of_file.out.find(", leader_eventually comes") != std::string::npos);
  }
  const std::string suite = folder.write("suite.toml", R"(
[[run]]
name = "it stays"
properties = ["leader_stays"]
expect = { leader_stays = "holds" }
[[run]]
name = "it ignores"
variant = "ignore-higher-term"
properties = ["stale_leader_goes"]
cut = "links"
max_cuts = 2
expect = { stale_leader_goes = "violated" }
)");
  const std::string cache = folder.path() + "/cache";
  for (int k = 0; k < 2; ++k) {  // from the cache the second time
    const ProgramResult of_suite = run_inside({"suite", suite, "--strict", "--cache", cache});
    CHECK_MESSAGE(of_suite.exit_status == 0, of_suite.out << of_suite.err);
  }
}

TEST_CASE("progress: a name may have a bound on the way, typed in two ways") {
  const auto run = [](std::vector<std::string> words) {
    for (const char* word : {"--servers", "2", "--max-term", "1"}) words.emplace_back(word);
    return run_inside(words);
  };
  const ProgramResult far =
      run({"possible", "raft", "--property", "leader_possible", "--within", "2"});
  CHECK(far.exit_status == 1);
  CHECK_MESSAGE(far.out.find("VIOLATED: leader_possible within 2 steps") != std::string::npos,
                far.out << far.err);
  CHECK(without_next(run({"check", "raft", "--property", "leader_possible within 2 steps"}).out) ==
        without_next(far.out));
  CHECK(run({"check", "raft", "--property", "leader_possible within 9 steps"}).exit_status == 0);
  CHECK(run({"check", "raft", "--property", "leader_stays within 9 steps"}).exit_status == 64);
}

TEST_CASE("progress: a name is refused where it would ask something else, or nothing") {
  const auto refused = [](const std::vector<std::string>& words, const std::string& reason) {
    const ProgramResult told = run_inside(words);
    CHECK(told.exit_status >= 64);
    CHECK_MESSAGE(told.err.find(reason) != std::string::npos, told.err);
  };
  refused({"settle", "raft", "--again", "--property", "leader_stays"},
          "'leader_stays' is already a question; accepted: its name alone");
  refused({"possible", "raft", "--property", "leader_stays"}, "accepted: its name alone");
  refused({"settle", "raft", "--property", "leader_stay"}, "did you mean 'leader_stays'?");
  refused({"check", "raft", "--property", "leader_despite_partial_partition"},
          "set cut to links, and max_cuts to 2 or more");
  // Nobody is ever refused there.
  const ProgramResult idle = run_inside({"settle", "raft", "--property", "stale_leader_goes"});
  CHECK(idle.exit_status == 3);
  CHECK(idle.out.find("nothing ever puts stale_leader_goes to the test") != std::string::npos);
}

}  // namespace scrutineer::test
