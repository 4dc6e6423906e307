// A signal ends `scrutineer audit`.
#include <doctest/doctest.h>

#include "tests/cli/running_program.h"
#include "tests/paths.h"

namespace scrutineer::test {

TEST_CASE("audit: with --follow a second leader is told as soon as its line is there") {
  const TemporaryFolder folder;
  const std::string line = R"({"node":"a","election":"leader","term":1})";
  const std::string other = R"({"node":"b","election":"leader","term":1})";
  const std::string log =
      folder.write("all.log", line + "\n" + R"({"node":"b","election":"follower"})" + "\n");
  RunningProgram program(folder, "audit --follow " + log);
  program.wait_until_written("LEGAL", 30);
  std::ofstream(log, std::ios::app) << other << "\n";
  program.wait_until_written(
      "LEGAL, as far as these logs tell: no term had two leaders.\nILLEGAL: term 1 has 2 leaders",
      30);
  program.send(SIGINT);
  const ProgramResult result = program.wait(30);
  CHECK(result.exit_status == 130);
  CHECK(has(result.out, "Who led when"));
}

TEST_CASE("audit: a signal ends the reading of a quiet pipe, and what came is told") {
  const TemporaryFolder folder;
  const std::string log = folder.write("a.log", R"({"node":"a","election":"leader","term":1})"
                                                "\n");
  // The shell keeps the pipe open. The program sleeps only when it has read all that is there.
  const ProgramResult result =
      run_shell("cd " + folder.path() + " && mkfifo pipe && exec 3<>pipe && cat " + log + " >&3; " +
                test_paths::program() +
                " audit - <pipe 3>&- & "
                "until grep -qE '[(]scrutineer[)] [SZ]' /proc/$!/stat; do kill -0 $! || break; "
                "sleep 0.01; done; "
                "kill -TERM $!; wait $!");
  CHECK(result.exit_status == 143);
  CHECK(has(result.out, "a signal interrupted the reading"));
  CHECK(has(result.out, "Who led when"));
}

}  // namespace scrutineer::test
