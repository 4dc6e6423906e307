// Ordinary Go as a user meets it: the incident, drafts of adapters, files, and packages gone wrong.
#include <doctest/doctest.h>

#include <filesystem>
#include <regex>

#include "tests/cli/go_run.h"
#include "tests/cli/node_run.h"
#include "tests/sizes.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

const std::string incident = "examples/go/incident/";
const std::string late_arguments = "tests/go/late_arguments";

// A copy of one version of the incident, without its adapter.
void copy_incident(const std::string& version, const TemporaryFolder& folder) {
  folder.write("go.mod", "module copied\n\ngo 1.16\n");
  for (const char* name : {"main.go", "node.go", "election.go"}) {
    folder.write(
        name, read_file(fmt::format("{}/{}{}/{}", SCRUTINEER_SOURCE_DIR, incident, version, name)));
  }
}

std::string replaced_in(std::string text, const std::string& old, const std::string& fresh) {
  REQUIRE_MESSAGE(text.find(old) != std::string::npos, text);
  return text.replace(text.find(old), old.size(), fresh);
}

}  // namespace

TEST_CASE("go: a sweep finds a race, and says that it needs a delay") {
  if (!has_tool("go")) return;
  const ProgramResult result = run_with_go("sweep --full --time-limit 10m --go " + late_arguments);
  INFO(result.out << result.err);
  CHECK(result.exit_status == 1);
  CHECK(has(result.out, "needs        a preemption\n"));
  CHECK(has(result.out, "--go " + late_arguments + " --set servers=3"));
  CHECK(has(result.out, "go n.ask (node.go:36) is preempted before it begins"));
}

TEST_CASE("go: with delays, all searches agree, for any number of threads") {
  if (!has_tool("go")) return;
  const auto check = [](const std::string& options) {
    return run_with_go(
        fmt::format("check --go {} --set max_preemptions=1 {}", late_arguments, options));
  };
  for (const char* options : {"", "--no-reduction", "--search cover"}) {
    CAPTURE(options);
    CHECK(has(check(options).out, "VIOLATED: election_safety in 8 steps"));
  }
  const std::string small = "--max-term 1 --no-reduction --threads ";
  CHECK(counts_line(check(small + "1")) == counts_line(check(small + "4")));
}

// The undo claims to lose nothing that the views can show. So each question has the same answer,
// after the same number of steps.
TEST_CASE("go: the undo of idle replies changes no verdict and no length") {
  if (!has_tool("go")) return;
  std::string questions = "--continue --property election_safety --property single_leader";
  for (const char* question :
       {"a.role == \"Leader\" and b.role ~= \"Follower\" and a.id ~= b.id",
        "a.term == 2 and b.term == 1",
        "a.role == \"Follower\" and a.voted_for == nil and a.term == 2",
        "a.role == \"Leader\" and a.term == 2 and b.voted_for == b.id and a.id ~= b.id"}) {
    questions += fmt::format(" --reaches '{}'", question);
  }
  const std::string three = " --set max_inputs.heartbeat=0 --set max_inputs.timeout=3";
  const std::string delayed = " --servers 2 --set max_preemptions=1 --set max_inputs.heartbeat=1";
  std::array<std::uint64_t, 2> locals{};
  Sample sample(3);
  for (const std::string& target :
       {"split-brain" + three, "write-up-fix" + three, "correct" + three, "correct" + delayed}) {
    if (sample.skips()) continue;
    CAPTURE(target);
    std::array<std::vector<std::string>, 2> answers;
    for (const bool undoes : {false, true}) {
      const nlohmann::json result = result_in(run_with_go(fmt::format(
          "check --go {}{} {} --set undo={} --json -", incident, target, questions, undoes)));
      for (const nlohmann::json& one : result["properties"]) {
        answers.at(undoes).push_back(fmt::format("{} {} {}", one["name"].dump(),
                                                 one["verdict"].dump(), one["length"].dump()));
        CHECK(one["verdict"] != "undecided");
      }
      locals.at(undoes) += result["code"]["local_states"].get<std::uint64_t>();
    }
    CHECK(answers[0].size() >= 6);
    CHECK(answers[0] == answers[1]);
  }
  CHECK(locals[1] < locals[0]);
}

TEST_CASE("go: a question about progress switches the undo off") {
  if (!has_tool("go")) return;
  const ProgramResult result = run_with_go(
      "possible --full --servers 2 --max-term 1 --reaches 'a.role == \"leader\"' --go " +
      late_arguments);
  CHECK_MESSAGE(has(result.out, "undo false"), result.out << result.err);
}

TEST_CASE("go: from a draft to a trace that names the line, and to its replay after the repair") {
  if (!has_tool("go")) return;
  const TemporaryFolder folder;
  copy_incident("split-brain", folder);
  const std::string go = " --go " + folder.path();
  const std::string trace = folder.path() + "/trace.json";
  CHECK(has(run_with_go("check" + go).err, "has no adapter"));
  REQUIRE(has(run_with_go("init go " + folder.path()).out, "Read its guesses"));
  CHECK(run_with_go("init go " + folder.path()).exit_status == 74);
  const std::string adapter = read_file(folder.path() + "/scrutineer.go");
  CHECK(lines_of(adapter).size() <= 30);
  const auto before = names_in(folder.path());
  const ProgramResult found = run_with_go("sweep --full --servers 3 --max-term 1" + go);
  CHECK(found.exit_status == 1);
  CHECK(names_in(folder.path()) == before);
  CHECK(run_shell("cd '" + folder.path() + "' && go vet .").exit_status == 0);
  REQUIRE(run_with_go("check --max-term 1 --trace " + trace + go).exit_status == 1);
  for (const std::string& report : {found.out, run_with_go("show --full " + trace).out}) {
    INFO(report);
    CHECK(has(report, "woken by the timer of node.go:64 (50ms)"));
    CHECK(has(report, "n.role = Leader (node.go:142)"));
    CHECK(has(report, "becomes Leader at node.go:142, called from election.go:10"));
  }
  CHECK(has(run_with_go("show --full " + trace).out, "state.node.role: Follower -> Leader"));
  CHECK(run_with_go("replay " + trace + go).exit_status == 0);
  copy_incident("correct", folder);
  CHECK(has(run_with_go("replay " + trace + go).out, "view.role is \"Candidate\" now"));

  // Without a service nobody is elected, and that is not green.
  folder.write("scrutineer.go", replaced_in(adapter, "sim.Register(node)", ""));
  const ProgramResult deaf = run_with_go("check --max-term 1" + go);
  CHECK(deaf.exit_status == 3);
  CHECK(has(deaf.out, "has registered no service (sim.Register)"));
}

TEST_CASE("go: a draft replaces a concrete transport in a package beside, in each layout") {
  if (!has_tool("go")) return;
  for (const std::string import : {"../wires", "wires", "example.com/course/wires"}) {
    CAPTURE(import);
    const TemporaryFolder folder;
    for (const char* name : {"/src/wires", "/src/election"}) {
      fs::create_directories(folder.path() + name);
    }
    if (import.starts_with("example")) folder.write("src/go.mod", "module example.com/course\n");
    folder.write("src/wires/wires.go", R"(package wires
type End struct{ requests chan string }
func (e *End) Call(method string, args, reply interface{}) bool { return <-e.requests == "" }
)");
    folder.write("src/election/election.go", "package election\nimport \"" + import + R"("
import "time"
type Store struct{ term int }
func NewStore() *Store { return &Store{} }
type Node struct { term int; isLeader bool; store *Store }
func (n *Node) Ask(term int, granted *bool) { *granted = true }
func Make(peers []*wires.End, me int, store *Store) *Node {
  n := &Node{term: store.term, store: store}
  time.AfterFunc(time.Second, func() {
    n.term++
    store.term = n.term
    peers[(me+1)%len(peers)].Call("Node.Ask", n.term, &n.isLeader)
  })
  return n
}
)");
    const std::string package = folder.path() + "/src/election";
    REQUIRE(has(run_with_go("init go " + package).out, "Read its guesses"));
    const std::string adapter = read_file(package + "/scrutineer.go");
    CHECK(lines_of(adapter).size() <= 40);
    CHECK(has(adapter, "h.Load(disk)"));
    const ProgramResult result = run_with_go("check --max-term 1 --go " + package);
    CHECK_MESSAGE(has(result.out, "VIOLATED: election_safety in 6 steps"),
                  result.out << result.err);
  }
}

TEST_CASE("go: the draft for a service runs its main, and finds the node in another package") {
  if (!has_tool("go")) return;
  const TemporaryFolder folder;
  fs::copy(fs::path(SCRUTINEER_SOURCE_DIR) / "examples/go/service", folder.path(),
           fs::copy_options::recursive);
  const std::string package = folder.path() + "/http";
  fs::remove(package + "/scrutineer.go");
  REQUIRE(has(run_with_go("init go " + package).out, "Replace each sim.FillIn"));
  const std::string adapter = read_file(package + "/scrutineer.go");
  CHECK(lines_of(adapter).size() <= 40);
  const auto check = [&](const std::string& address) {
    folder.write("http/scrutineer.go",
                 std::regex_replace(
                     adapter, std::regex("sim.FillIn.*"),
                     R"(append([]string{"", "data", )" + address + "}, h.PeerAddresses()...)"));
    return run_with_go("check --max-term 1 --go " + package);
  };
  expect(check("sim.Address(h.Me)"), 0, {"vote_once"});
  // With the wrong port nobody is elected, and that is not green.
  expect(check(R"(sim.Address(h.Me) + "1")"), 3, {"serves no HTTP on port 7000"});
}

TEST_CASE("go: files name a package, and a written suite finds it from its own folder") {
  if (!has_tool("go")) return;
  const TemporaryFolder folder;
  fs::copy(fs::path(SCRUTINEER_SOURCE_DIR) / late_arguments, folder.path() + "/code");
  const std::string settings = folder.write("one.toml", "go = 'code'\nmax_preemptions = 1\n");
  CHECK(run_with_go("check " + settings).exit_status == 1);
  const std::string gate = folder.path() + "/gate.toml";
  REQUIRE(
      run_with_go(fmt::format("sweep --go {}/code --servers 3 --max-term 2 --set max_preemptions=0 "
                              "--set max_crashes=0 --no-recovery --write-suite {}",
                              folder.path(), gate))
          .exit_status == 0);
  CHECK(has(read_file(gate), "go = \"code\"\n"));
  CHECK(run_with_go("suite " + gate).exit_status == 0);
  for (const auto& [text, error] : std::vector<std::pair<std::string, std::string>>{
           {"go = ['code']", "go must be the folder of a package"},
           {"go = 'code'\nnode = ['x']", "go and node cannot go together"},
           {"go = 'lost'", "/lost is not a folder"}}) {
    const ProgramResult result = run_with_go("check " + folder.write("bad.toml", text));
    CHECK(result.exit_status == 65);
    const bool names_both = has(result.err, "bad.toml:1") && has(result.err, error);
    CHECK_MESSAGE(names_both, result.err);
  }
  CHECK(run_with_go("check --go a --node b").exit_status == 64);
}

TEST_CASE("go: a dependency with goroutines is refused, until the adapter names it") {
  if (!has_tool("go")) return;
  const TemporaryFolder folder;
  fs::create_directories(folder.path() + "/group");
  folder.write("go.mod", "module own\nrequire a.b/group v0.0.0\nreplace a.b/group => ./group\n");
  folder.write("group/go.mod", "module a.b/group\n");
  folder.write("group/group.go", "package group\nfunc Go(f func()) { go f() }\n");
  const auto check = [&](const std::string& directive) {
    folder.write("node.go", directive + R"(
package own
import ("a.b/group"; "scrutineer/sim")
func adapter() {
  sim.Main("own", func(sim.Host) sim.Node {
    done := false
    group.Go(func() { done = true })
    return sim.Node{View: func() sim.Object { return sim.Object{"done": done} }}
  })
}
)");
    return run_with_go("check --holds a.done --go " + folder.path());
  };
  CHECK(has(check("").err, "node.go:7: group.Go is not supported"));
  CHECK(check("//scrutineer:rewrite a.b/group").exit_status == 0);
}

TEST_CASE("go: a package that does not build is refused with the user's own line") {
  if (!has_tool("go")) return;
  const TemporaryFolder folder;
  const auto error_of = [&](const std::string& text, const std::string& variables = "") {
    folder.write("node.go", "package node\n" + text + "\n");
    const ProgramResult result = run_with_go("check --go " + folder.path(), variables);
    CHECK(result.exit_status == 65);
    return result.err;
  };
  const std::string line_3 = folder.path() + "/node.go:3";
  CHECK(has(error_of("\nvar x int = \"text\""), line_3 + ": cannot use"));
  CHECK(has(error_of("\nfunc f() { if }"), line_3));
  CHECK(has(error_of("\nimport _ \"example.com/absent\""), line_3));
  CHECK(has(error_of("//scrutineer:rewrite example.com/absent"), "does not import"));
  CHECK(has(error_of("", "GO=no-such-go"), "'no-such-go' cannot be found; install Go"));
  CHECK(has(run_with_go("init go " + folder.path()).err, "has no struct with methods"));
}

}  // namespace scrutineer::test
