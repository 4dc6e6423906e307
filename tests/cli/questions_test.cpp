// Questions in a line against the properties that are built in.
#include "properties/lua/questions.h"

#include <filesystem>

#include <doctest/doctest.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

struct Pair {
  std::string target;  // with its settings
  std::string property;
  std::string question;
};

const std::string single =
    R"(holds: a.role ~= "leader" or b.role ~= "leader" or not a.up or not b.up)";
const std::string two_at_most =
    R"(holds: a.role ~= "leader" or b.role ~= "leader" or c.role ~= "leader")";
const std::string once =
    "holds: before.voted_for == none or before.term ~= after.term or "
    "after.voted_for == before.voted_for";
const std::string in_office =
    "holds: a.coordinator ~= a.id or b.coordinator ~= b.id or not a.up or "
    "not b.up or not (a:reaches(b) and b:reaches(a))";

}  // namespace

TEST_CASE("questions: twenty built-in properties, asked in a line, have the same answers") {
  const std::string elected = "holds: #(a.elected & b.elected) == 0";
  const std::vector<Pair> pairs = {
      {"raft", "single_leader", single},
      {"split-brain", "single_leader", single},
      {"write-up-fix", "single_leader", single},
      {"raft", "election_safety", elected},
      {"split-brain", "election_safety", elected},
      {"write-up-fix", "election_safety", elected},
      {"forget-vote", "election_safety", elected},
      {"vote-twice", "election_safety", elected},
      {"count-denials", "election_safety", elected},
      {"obey-stale-heartbeats", "election_safety", elected},
      {"raft", "term_monotonic", "holds: before.term <= after.term"},
      {"forget-term", "term_monotonic", "holds: before.term <= after.term"},
      {"raft", "vote_once", once},
      {"forget-vote", "vote_once", once},
      {"vote-twice", "vote_once", once},
      {"raft", "leader_elected", R"(reaches: a.role == "leader")"},
      {"half-quorum", "two_leaders_at_most", two_at_most},
      {"raft", "two_leaders_at_most", two_at_most},
      {"bully", "one_coordinator", in_office},
      {"bully-without-await-answers", "one_coordinator", in_office},
      {"bully", "some_coordinator", "reaches: a.coordinator == a.id and a.up"}};
  CHECK(pairs.size() >= 20);
  for (const auto& [target, property, question] : pairs) {
    const std::string& target_here = target;  // clang 14 captures no structured binding
    const std::string& question_here = question;
    CAPTURE(target_here);
    CAPTURE(question_here);
    const auto answer = [&, &target = target](const std::string& name) {
      const ProgramResult result =
          run_inside({"check", target, "--property", name, "--quiet", "--json", "-"});
      REQUIRE_MESSAGE(!result.out.empty(), result.err);
      const nlohmann::json one = parse_json(result.out).at("properties").at(0);
      return std::pair(one.at("verdict"), one.at("length"));
    };
    CHECK(answer(question) == answer(property));
  }
}

TEST_CASE("questions: their texts are checked before a search") {
  for (const auto& [question, reason] : std::vector<std::pair<std::string, std::string>>{
           {"a.rol == 1", "unknown member of a node 'rol', did you mean 'role'?"},
           {"a.term == 1", "a term is compared with a number"},
           {"a.role == ", "unexpected symbol"},
           {"a.role", "is used as a condition"},
           {"1 == 1", "it mentions no node"},
           {"a.term / 2 == 1", "accepted: //"},
           {"x.term == a.term", "unknown name 'x'"}}) {
    const ProgramResult result = run_inside({"check", "raft", "--holds", question});
    CHECK(result.exit_status == 65);
    CHECK_MESSAGE(has(result.err, "holds: " + question + ": "), result.err);
    CHECK_MESSAGE(has(result.err, reason), result.err);
  }
  CHECK(is_question("holds: x"));
  CHECK_FALSE(is_question("holds"));
}

TEST_CASE("questions: a term after the last one is a term") {
  for (const char* question : {"a.term <= b.term + 1", "not(a.term > b.term + 1)"}) {
    CAPTURE(question);
    const ProgramResult told =
        run_inside({"check", "raft", "--max-term", "1", "--holds", question});
    CHECK_MESSAGE(told.exit_status == 0, told.out << told.err);
  }
}

TEST_CASE("questions: they may name a node, ask all at once, and go round the ring") {
  const auto verdict = [](const std::string& question) {
    const ProgramResult result =
        run_inside({"check", "raft", "--max-term", "1", "--quiet", "--holds", question});
    CHECK_MESSAGE(result.err.empty(), result.err);
    return result.exit_status;
  };
  CHECK(verdict("a.id ~= n1 or a.role ~= 'leader'") == 1);
  CHECK(verdict("a.id ~= n1 or a.id == n1") == 0);
  CHECK(verdict("count(others, function(o) return o.role == 'leader' end) < 2") == 0);
  CHECK(verdict("count(others, function(o) return o.role == 'leader' end) < 1") == 1);
  CHECK(verdict("after(a.id) ~= a.id") == 0);
  CHECK(verdict("after(a.id) ~= b.id or a.role ~= 'leader'") == 1);
}

TEST_CASE("questions: what holds within a constraint is no plain answer") {
  const auto headline = [](const std::string& constraint) {
    return run_inside({"check", "raft", "--max-term", "1", "--quiet", "--within", constraint}).out;
  };
  CHECK(headline("a.term <= max_term").find("(no state was outside of the constraint)") !=
        std::string::npos);
  CHECK(headline("a.id ~= n1 or a.role ~= 'leader'").find("INCOMPLETE: ") == 0);
  const std::string found = run_inside({"check", "raft", "--max-term", "1", "--quiet", "--within",
                                        "a.role ~= 'leader'", "--reaches", "a.role == 'leader'"})
                                .out;
  CHECK(found.find("HOLDS: witnessed") == 0);
  CHECK(found.find("outside of the constraint") == std::string::npos);
}

TEST_CASE("questions: a trace to one is shown again") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  CHECK(run_inside({"check", "raft", "--reaches", R"(a.role == "leader" and not b.up)", "--set",
                    "max_crashes=1", "--trace", trace, "--quiet"})
            .exit_status == 0);
  const ProgramResult shown = run_inside({"show", trace});
  CHECK(has(shown.out, "reaches: a.role == \"leader\" and not b.up"));
  CHECK(run_inside({"replay", trace}).exit_status == 0);
}

TEST_CASE("questions: an expression is shown in the beginning, and where it changes") {
  const std::vector<std::string> two = {"split-brain", "--servers", "2", "--max-term", "1"};
  const auto told = [&](std::vector<std::string> words, const std::string& expression) {
    words.insert(words.end(), {"--show", expression});
    const ProgramResult result = run_inside(words);
    CHECK_MESSAGE(result.err.empty(), result.err);
    std::vector<std::string> lines;
    for (const std::string& line : lines_of(result.out)) {
      const std::size_t at = line.find(expression + ": ");
      if (at != std::string::npos) lines.push_back(line.substr(at + expression.size() + 2));
    }
    return lines;
  };
  using Lines = std::vector<std::string>;
  std::vector<std::string> check = {"check"};
  check.insert(check.end(), two.begin(), two.end());
  CHECK(told(check, "a.term") == Lines{"n1 0, n2 0", "n1 1, n2 0", "n1 1, n2 1"});
  CHECK(told(check, "a.role == \"leader\"") == Lines{"nobody", "n1", "n1, n2"});
  CHECK(told(check, "a.term > b.term") == Lines{"nobody", "n1 n2", "nobody"});
  CHECK(told(check, "a.votes + b.id") == Lines{"n1 n2 {n2}, n2 n1 {n1}"});
  CHECK(told(check, "m.term") ==
        Lines{"none", "RequestVote t1 n1>n2 1", "RequestVote t1 n1>n2 1, RequestVote t1 n2>n1 1"});
  CHECK(told(check, "a.term + 1") == Lines{"n1 1, n2 1", "n1 2, n2 1", "n1 2, n2 2"});

  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  check.insert(check.end(), {"--trace", trace, "--quiet"});
  CHECK(run_inside(check).exit_status == 1);
  for (const std::string format : {"text", "markdown", "mermaid", "svg", "html", "shiviz"}) {
    CAPTURE(format);
    CHECK(told({"show", trace, "--format", format}, "a.term").size() >= 3);
  }
  CHECK(told({"simulate", "split-brain", "--seed", "1"}, "a.term").size() >= 2);
}

TEST_CASE("questions: an expression that cannot be shown is refused before a search") {
  for (const auto& [words, reason] : std::vector<std::pair<std::vector<std::string>, std::string>>{
           {{"raft", "--show", "a.rol"}, "expression: a.rol: unknown member of a node 'rol'"},
           {{"raft", "--show", "before.term"}, "accepted: in holds only"},
           {{"raft", "--show", "servers"}, "it mentions no node"}}) {
    const std::string& reason_here = reason;
    CAPTURE(reason_here);
    std::vector<std::string> all = {"check"};
    all.insert(all.end(), words.begin(), words.end());
    const ProgramResult result = run_inside(all);
    CHECK(result.exit_status == 65);
    CHECK_MESSAGE(has(result.err, reason), result.err);
  }
}

TEST_CASE("questions: a settings file asks those that it names, and their traces stand alone") {
  const TemporaryFolder folder;
  const std::string settings = folder.write(
      "mine.toml",
      "max_term = 3\n[questions.close_terms]\nholds = \"a.term <= b.term + 1\"\n"
      "sentence = \"no server is two terms ahead\"\n"
      "[questions.some_leader]\nreaches = 'a.role == \"leader\"'\nsentence = \"someone leads\"\n");
  const std::string trace = folder.path() + "/trace.json";
  const std::string result = folder.path() + "/result.json";
  const ProgramResult both =
      run_line("check " + settings + " --trace " + trace + " --json " + result);
  CHECK(both.exit_status == 1);
  CHECK(has(both.out,
            "close_terms is violated in 2 steps: it says that no server is two terms ahead"));
  CHECK(has(both.out, "some_leader"));
  CHECK(run_line("check " + settings + " --property some_leader --quiet").exit_status == 0);
  CHECK(run_line("check " + settings + " --property vote_once --quiet").exit_status == 0);
  for (const std::string& file : {trace, result}) {
    CHECK(run_line("replay " + file).exit_status == 0);
    CHECK(has(run_line("show " + file).out, "it says that no server is two terms ahead"));
  }
  const std::string checkpoint = folder.path() + "/checkpoint";
  CHECK(run_line("check " + settings + " --max-states 2 --quiet --checkpoint " + checkpoint)
            .exit_status == 2);
  const ProgramResult resumed = run_line("resume " + checkpoint + " --max-states none");
  CHECK_MESSAGE(resumed.exit_status == 1, resumed.err);
  CHECK(has(resumed.out, "close_terms"));

  const std::string wrong = folder.write("wrong.toml", "servers = 2\nproperties = ['vote_onc']\n");
  const ProgramResult refused = run_line("check " + wrong);
  CHECK(refused.exit_status == 65);
  CHECK(has(refused.err, "wrong.toml:2: unknown property 'vote_onc', did you mean 'vote_once'?"));
}

TEST_CASE("questions: possible and settle ask whether what a settings file seeks can come about") {
  const TemporaryFolder folder;
  const auto file = [&](const std::string& name, const std::string& text) {
    return folder.write(name, "servers = 2\nmax_term = 1\n" + text);
  };
  const auto question = [](const std::string& name, const std::string& kind,
                           const std::string& expression) {
    return "[questions." + name + "]\n" + kind + " = '" + expression +
           "'\nsentence = \"it is so\"\n";
  };
  const std::string led = question("led", "reaches", R"(a.role == "leader")");
  const std::string never = question("never", "reaches", "a.id == none");
  const std::string close = question("close", "holds", "a.term <= b.term + 1");
  const auto verdict = [&](const std::string& words) { return run_line(words + " --quiet"); };

  const std::string one = file("one.toml", close + led);
  CHECK(has(verdict("possible " + one).out, "HOLDS: always possible: led\n"));
  CHECK(has(verdict("settle " + one).out, "chance: led"));
  CHECK(has(verdict("check " + one + " --property settles").out, "chance: led"));
  CHECK(has(verdict("possible " + one + " --property leader_elected").out, ": leader_elected"));
  CHECK(verdict("possible " + file("never.toml", never)).exit_status == 2);  // in no term so far
  const std::string named =
      file("named.toml", "properties = [\"vote_once\", \"leader_elected\"]\n");
  CHECK(has(verdict("possible " + named).out, ": always possible: leader_elected"));
  // Nothing in it can come about or not.
  CHECK(has(verdict("possible " + file("none.toml", close)).out, ": leader_followed"));
  const ProgramResult two = verdict("possible " + file("two.toml", led + never));
  CHECK(two.exit_status == 64);
  CHECK(has(two.err, "names several goals: led, never; accepted: one of them"));
}

TEST_CASE("questions: others that violate a property take other steps, on any number of threads") {
  std::string first;
  for (const std::string threads : {"1", "2", "3"}) {
    const auto json = check_json("vote-twice --another 3 --threads " + threads);
    const auto others = property_in(json, "election_safety").at("others");
    CHECK(others.size() == 3);
    for (const auto& other : others) CHECK(other.at("steps").size() == 6);
    if (first.empty()) first = others.dump();
    CHECK(others.dump() == first);
  }
  const ProgramResult told = run_line("check forget-vote --another 1");
  CHECK(has(told.out, "Another way: election_safety is violated in 8 steps."));
  CHECK(has(told.out, "violated in 8 steps; 1 other way is shown too"));
  const ProgramResult only = run_line("check split-brain --servers 2 --max-term 1 --another 2");
  CHECK(has(only.out, "violated in 2 steps; no other way was found"));
  CHECK(run_line("check raft --another 10").exit_status == 64);
}

TEST_CASE("questions: of messages and steps that never are, nothing holds") {
  const TemporaryFolder folder;
  const std::string silent = folder.write("silent.lua", R"(protocol("silent", "nobody speaks")
volatile { old = flag }
message "Never" {}
function input.Age(me) needs(false) end
function receive.Never(me, m) end
invariant("up", "all are up", function(a) return a.up end)
)");
  const auto asked = [](const std::string& target, const std::string& question) {
    return run_inside({"check", target, "--quiet", "--holds", question});
  };
  const ProgramResult result = asked(silent, "m.from ~= m.to");
  CHECK(result.exit_status == 3);
  CHECK(has(result.out, " says nothing here: no message is ever in flight\n"));
  const ProgramResult still = asked(silent, "before.old == after.old");
  CHECK(still.exit_status == 3);
  CHECK(has(still.out, " says nothing here: nothing ever happens\n"));
  CHECK(asked("raft", "m.from ~= m.to").exit_status == 0);
}

TEST_CASE("questions: a trace begins a check of its own question, and finds its protocol file") {
  const TemporaryFolder folder;
  const std::string examples = SCRUTINEER_SOURCE_DIR "/examples/protocols/";
  std::filesystem::create_directory(folder.path() + "/first");
  const std::string file = folder.write("first/raft.lua", read_file(examples + "raft.lua"));
  const std::string trace = folder.path() + "/first/trace.json";
  const std::vector<std::string> question = {"--holds", "a.role ~= \"leader\"", "--quiet"};
  const auto with = [&](std::vector<std::string> words) {
    words.insert(words.end(), question.begin(), question.end());
    return run_inside(words);
  };
  CHECK(with({"check", file, "--trace", trace}).exit_status == 1);
  const ProgramResult again = with({"check", "--start", trace, "--at", "1"});
  CHECK(again.exit_status == 1);
  CHECK_MESSAGE(again.err.empty(), again.err);
  std::filesystem::rename(folder.path() + "/first", folder.path() + "/second");
  CHECK(run_inside({"replay", folder.path() + "/second/trace.json"}).exit_status == 0);
}

TEST_CASE("questions: files have constraints, and expressions that traces tell") {
  const TemporaryFolder folder;
  const std::string keys = "variant = 'split-brain'\nwithin = 'a.term <= term_0 + 1'\n";
  const std::string file = folder.write("a.toml", keys + "show = ['#a.votes']\n");
  const ProgramResult told = run_inside({"check", file});
  CHECK(told.exit_status == 1);
  CHECK(has(told.out, "#a.votes: n1 "));
  CHECK(has(told.out, "only from states with a.term <= term_0 + 1"));
  const std::string calm = folder.write("b.toml", "within = 'a.term <= term_0 + 1'\n");
  CHECK(run_inside({"check", calm, "--property", "vote_once", "--quiet"}).exit_status == 2);
  const std::string suite = folder.write("c.toml", "[[run]]\nwithin = 'a.term <= term_0 + 1'\n");
  CHECK(run_inside({"suite", suite, "--no-cache"}).exit_status == 2);
  const std::string unknown = folder.write("e.toml", keys + "show = ['a.rol']\n");
  CHECK(has(run_inside({"check", unknown}).err, "e.toml:3: expression: a.rol: unknown member"));
  const std::string wrong = folder.write("d.toml", "\nwithin = 'a.trm <= term_0 + 1'\n");
  CHECK(has(run_inside({"check", wrong}).err,
            "d.toml:2: within: a.trm <= term_0 + 1: unknown member"));
}

TEST_CASE("questions: one that a settings file only has in a list is told its line") {
  const TemporaryFolder folder;
  const auto fault = [&](const std::string& text) {
    const ProgramResult result = run_inside({"check", folder.write("a.toml", text)});
    CHECK(result.exit_status == 65);
    return result.err;
  };
  CHECK(has(fault("servers = 3\nproperties = ['holds: a.rol == 1']\n"),
            "a.toml:2: holds: a.rol == 1: unknown member"));
  CHECK(has(fault("properties = [\n  'vote_once',\n  'holds: a.rol == 1',\n]\n"),
            "a.toml:3: holds: a.rol == 1: unknown member"));
}

TEST_CASE("questions: a constraint has a name and a sentence, in settings files and suites") {
  const TemporaryFolder folder;
  const std::string constraint =
      "[questions.first_term]\nwithin = 'a.term <= term_0 + 1'\nsentence = 'none is beyond 1'\n";
  const std::string says =
      "only from states with a.term <= term_0 + 1 (first_term: none is beyond 1)";
  const std::string file = folder.write("a.toml", "within = 'first_term'\n" + constraint);
  const ProgramResult checked = run_inside({"check", file, "--property", "vote_once"});
  CHECK(checked.exit_status == 2);
  CHECK_MESSAGE(has(checked.out, says), checked.out << checked.err);
  const std::string run = "[[run]]\nproperties = 'vote_once'\n";
  const std::string suite = folder.write("b.toml", constraint + run + "within = 'first_term'\n");
  CHECK(run_inside({"suite", suite, "--no-cache"}).exit_status == 2);
  const std::string unused = folder.write("c.toml", constraint + run);
  CHECK(has(run_inside({"suite", unused, "--no-cache"}).err,
            "no run asks 'first_term'; accepted: a run with it in its within"));
}

TEST_CASE("questions: the runs of a suite tell expressions in their traces") {
  const TemporaryFolder folder;
  const std::string run = "[[run]]\nvariant = 'split-brain'\n";
  const std::string page = folder.path() + "/page.md";
  const auto told = [&](const std::string& text) {
    const std::string suite = folder.write("a.toml", text);
    const ProgramResult result = run_inside({"suite", suite, "--no-cache", "--markdown", page});
    return result.exit_status == 65 ? result.err : read_file(page);
  };
  CHECK(has(told(run + "show = '#a.votes'\n"), "#a.votes: n1 "));
  CHECK(has(told("[defaults]\nshow = ['#a.votes']\n" + run), "#a.votes: n1 "));
  CHECK_FALSE(has(told(run), "#a.votes"));
  CHECK(has(told(run + "show = 'a.rol'\n"), "a.toml:3: expression: a.rol: unknown member"));
  folder.write("b.toml", "variant = 'split-brain'\nshow = '#a.votes'\n");
  CHECK(has(told("[[run]]\nfile = 'b.toml'\n"), "#a.votes: n1 "));
}

// The last one to come in is too old by one tick, which all take: before or after it looked.
TEST_CASE("questions: a step of all nodes before and after another one makes two stories") {
  const TemporaryFolder folder;
  const std::string file = folder.write("ticks.lua", R"(protocol("ticks", "two are never ready")
volatile { age = up_to(2), ready = flag }
function input.Look(me) needs(not me.ready) me.ready = true end
function input.Tick(me, late)
  needs(not late)
  wants(me.age < 1)
  if me.age < 1 then me.age = me.age + 1 end
end
invariant("unready", "nobody is ready and old", function(a) return not a.ready or a.age == 0 end)
)");
  const ProgramResult result = run_inside({"check", file, "--servers", "1", "--another", "3"});
  CHECK(has(result.out, "violated in 2 steps; 1 other way is shown too"));
}

}  // namespace scrutineer::test
