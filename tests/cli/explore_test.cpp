// `scrutineer explore` at a terminal.
#include <doctest/doctest.h>

#include <sstream>

#include "cli/run.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

const std::string two = "split-brain --servers 2 --max-term 1";

const std::string one_leader =
    "step 1: Timeout(n2)\n"
    "  n1 follower t0\n"
    "  n2 leader t1 vote n2\n"
    "  elected in term 1  {n2}\n"
    "  in flight  RequestVote t1 n2>n1\n"
    "  leader_has_quorum is violated here\n"
    "  leader_elected is witnessed here\n"
    "actions\n"
    "   1  Timeout(n1)\n"
    "   2  SendHeartbeats(n2)\n"
    "   3  ReceiveRequestVote(t1 n2>n1)\n";

}  // namespace

TEST_CASE("explore: somebody at a terminal is prompted") {
  std::istringstream in("2\nquit\n");
  std::ostringstream out;
  std::ostringstream err;
  CHECK(cli::run(words_of("explore " + two), {out, err, true, &in, true}) == 0);
  CHECK(has(out.str(), "> " + one_leader + "> "));
  std::istringstream nothing;
  out.str("");
  CHECK(cli::run(words_of("explore " + two), {out, err, true, &nothing, true}) == 0);
  CHECK(out.str().ends_with("> \n"));
}

}  // namespace scrutineer::test
