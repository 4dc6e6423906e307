// Ordinary Go with files, HTTP and gRPC, on the small nodes of tests/go/odd and tests/go/libraries.
#include <doctest/doctest.h>

#include <filesystem>
#include <set>

#include "tests/cli/go_run.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

using Sights = std::set<std::string>;

// Returns those of the words that the view's `seen` can become.
Sights seen_by(const std::string& name, const Sights& words, const std::string& options,
               int servers = 1) {
  std::string questions = " --continue --json - --property no_panic";
  for (const std::string& word : words) {
    questions += fmt::format(R"( --reaches 'a.seen == "{}"')", word);
  }
  const nlohmann::json result = result_in(check_odd(name, options + questions, servers));
  REQUIRE(result["properties"].size() == words.size() + 1);
  Sights seen;
  auto word = words.begin();
  for (const nlohmann::json& one : result["properties"]) {
    REQUIRE(one["verdict"] != "undecided");
    if (one["name"] == "no_panic") continue;
    if (one["verdict"] == "holds") seen.insert(*word);
    ++word;
  }
  return seen;
}

}  // namespace

TEST_CASE("go: a crash may come between two writes, and a loss of power drops what is not synced") {
  if (!has_tool("go")) return;
  const Sights all = {"<>none", "<1>none", "<1><>", "<1><1>", "<><>"};
  const auto left = [&](const std::string& name, bool loses_power) {
    return seen_by(name, all, fmt::format("--set max_crashes=1 --set power_loss={}", loses_power));
  };
  CHECK(left("two files", false) == Sights{"<>none", "<1>none", "<1><>", "<1><1>"});
  CHECK(left("two files", true) == all);
  CHECK(left("renames", false) == Sights{"<1>none"});
  CHECK(left("renames", true) == Sights{"<>none", "<1>none"});
  CHECK(left("syncs folder", true) == Sights{"<>none", "<1>none"});
  CHECK(left("syncs both", true) == Sights{"<1>none"});
  CHECK(seen_by("disk and file", {"nonenone-", "<1>none-", "<1>none\\\\"}, "--set max_crashes=1") ==
        Sights{"nonenone-", "<1>none\\\\"});
}

TEST_CASE("go: a write is safe from a loss of power only after the syncs that it needs") {
  if (!has_tool("go")) return;
  const auto after_crash = [](const std::string& name) {
    const TemporaryFolder folder;
    const std::string commands = folder.write("commands", "timeout(n1)\nCrash(n1)\nRestart(n1)\n");
    return run_with_go(
        "explore --go tests/go/odd --servers 1 "
        "--set max_crashes=1 --set power_loss=true <" +
            commands,
        fmt::format("ODD='{}'", name));
  };
  for (const char* name : {"renames", "syncs file", "syncs folder", "syncs both", "opens synced"}) {
    const std::string out = after_crash(name).out;
    INFO(std::string(name) << out);
    CHECK(has(out, "Restart(n1)"));
    CHECK(has(out, "<1>none") == Sights{"syncs both", "opens synced"}.contains(name));
  }
  const std::string is_whole = R"(--holds 'a.seen ~= "<>none"' --set max_crashes=1 )";
  expect(check_odd("syncs folder", is_whole), 0, {"synced or not", "(power_loss=true drops that)"});
  expect(check_odd("syncs folder", is_whole + "--set power_loss=true"), 1,
         {"nothing has synced the data of a"});
  expect(check_odd("two files", is_whole), 1,
         {"the crash comes right after n1 creates a (" + odd_line("files.go", "write := func")});
}

TEST_CASE("go: logs in files are no part of the state, and a file that is missing is no finding") {
  if (!has_tool("go")) return;
  expect(check_odd("logs to files", "--property no_panic --set max_crashes=1 --max-states 99"), 0,
         {});
  expect(check_odd("lacks its settings", "--property no_panic"), 65,
         {"settings.json: no such file or directory", "the disk starts empty"});
}

TEST_CASE("go: a reply over HTTP leaves at a flush or at the handler's end, and traces decode it") {
  if (!has_tool("go")) return;
  const std::string is_saved =
      R"(--holds 'a.id == b.id or a.seen ~= "200" or b.saved' --set max_crashes=1)";
  expect(check_odd("flushes false", is_saved, 2), 0, {});
  expect(check_odd("flushes true", is_saved, 2), 1,
         {R"(sends Vote t1 POST="/raft/7/vote" type_=pre)", "VoteReply granted",
          "the crash comes right after n2 replies"});
}

TEST_CASE("go: a wrong port, a wrong path and a handler's panic are named, and not green") {
  if (!has_tool("go")) return;
  const std::string answered = R"(--property no_panic --reaches 'a.seen == "200"')";
  const auto expect_remark = [&](const std::string& name, const std::string& text) {
    const ProgramResult result = check_odd(name, answered + " --json -", 2);
    CHECK(result.exit_status != 0);
    CHECK_MESSAGE(has(result.out, text), result.out << result.err);
  };
  expect_remark("other port", "its receiver serves no HTTP on port 8000");
  expect_remark("other path", "a server answers Not Found to POST /raft/7/vote");
  expect_remark("handler panics", "its server recovers: slip at " + odd_line("http.go", "slip"));
  expect(check_odd("hijacks", answered), 65, {odd_line("http.go", ".Hijack()"), "raw socket"});
}

TEST_CASE("go: a call ends by its timeout or its context, and the undo loses none of the ends") {
  if (!has_tool("go")) return;
  expect(check_odd("times out", never_bad, 2), 1, {"expire(n1)", "context deadline exceeded"});
  expect(check_odd("times out", never_bad + "--set clock=exact", 2), 1, {"in 2 steps"});
  for (const char* clock : {"jump", "exact"}) {
    for (const bool undoes : {false, true}) {
      const std::string options = fmt::format("--set clock={} --set undo={}", clock, undoes);
      CAPTURE(options);
      CHECK(seen_by("is cancelled", {"bad", "cancelled long ago", "noticed"}, options, 2) ==
            Sights{"cancelled long ago", "noticed"});
    }
  }
}

TEST_CASE("go: the undo keeps the crash points of a reply, and a call may fail alone") {
  if (!has_tool("go")) return;
  expect(check_odd("saves again", R"(--holds 'a.seen ~= "<>"' --set max_crashes=1)", 2), 1,
         {"the crash comes right after n1 truncates a"});
  const Sights all = {"1 false", "1 true", "2 true"};
  CHECK(seen_by("one call fails", all, "--set undo=false", 2) == all);
  CHECK(seen_by("one call fails", all, "--set max_preemptions=1", 2) == all);
}

TEST_CASE("go: a sweep with a loss of power tries crashes, though nothing is ever synced") {
  if (!has_tool("go")) return;
  expect(run_with_go(
             R"(sweep --full --go tests/go/odd --holds 'a.seen ~= "<>none"' --set power_loss=true)",
             "ODD=renames"),
         1, {"needs        a crash", "a loss of power drops all data"});
}

TEST_CASE("go: a time stamp in a message leaves the search an end, and gets a remark") {
  if (!has_tool("go")) return;
  expect(check_odd("sends the time", never_bad + R"(--reaches 'a.seen == "done"')", 2), 0,
         {"a time stamp in a message always says"});
}

TEST_CASE("go: Debian's loggers, metrics, routers and stubs run as they are") {
  if (!has_tool("go")) return;
  for (const char* library : {"github.com/gorilla/mux", "github.com/prometheus/client_golang",
                              "github.com/sirupsen/logrus", "github.com/spf13/pflag",
                              "go.uber.org/zap", "google.golang.org/grpc"}) {
    if (!std::filesystem::exists(std::string("/usr/share/gocode/src/") + library)) {
      return report_missing(library);
    }
  }
  const auto check = [](const std::string& name) {
    return run_with_go(R"(check --go tests/go/libraries --servers 2 --property no_panic )"
                       R"(--reaches 'a.seen == "done"' --max-states 9999 --json -)",
                       "ODD=" + name);
  };
  expect(
      check("loggers"), 0,
      {"on what is left out: oddities, package libraries/metrics", "these packages run as they are",
       "go.uber.org/zap", "the dependencies in the GOPATH behave as the versions in go.mod"});
  // A trace replays steps to judge their timing, and that must not repeat their logs.
  const std::string full =
      run_with_go(R"(check --go tests/go/libraries --servers 1 --holds 'a.seen == ""' --full)",
                  "ODD=loggers")
          .out;
  CHECK_MESSAGE(has(full, R"("msg":"tick")"), full);
  CHECK(full.find(R"("msg":"tick")") == full.rfind(R"("msg":"tick")"));
  expect(check("router"), 0, {});
  expect(check("stubs"), 0, {});
  expect(check("stream"), 65,
         {"scrutineer.go:", ": the stream /grpc.health.v1.Health/Watch is not simulated",
          "sim.Replace"});
}

}  // namespace scrutineer::test
