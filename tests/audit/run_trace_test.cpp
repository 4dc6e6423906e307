// The trace out of an audit replays, and has the elections that the logs have; pictures have them
// too, and stay small.
#include "tests/audit/log_runs.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

using TraceJson = nlohmann::json;

struct WrittenRun {
  ProgramResult result;
  TraceJson audit;
  std::string trace;  // its file
};

WrittenRun written_run(const TemporaryFolder& folder, const LogRun& run,
                       const std::vector<std::string>& options = {}) {
  WrittenRun written;
  written.trace = folder.path() + "/run.json";
  std::vector<std::string> words = {"audit", "--json", "-", "--trace", written.trace};
  for (const auto& [name, text] : run.logs) words.push_back(folder.write(name, text));
  words.insert(words.end(), options.begin(), options.end());
  written.result = run_inside(words);
  written.audit = TraceJson::parse(written.result.out);
  return written;
}

// "1 n2", "2 n3": by term of the trace, who was elected in it.
std::vector<std::string> elections_in(const TraceJson& trace) {
  std::vector<std::string> all;
  for (const TraceJson& one : trace["steps"].back()["state"]["elected"]) {
    for (const TraceJson& server : one["servers"]) {
      all.push_back(one["term"].dump() + " n" + server.dump());
    }
  }
  return all;
}

// The same of the wins of the logs from the first of these terms on, which are numbered from 1 on.
std::vector<std::string> wins_in(const TraceJson& audit, const std::vector<std::string>& terms) {
  std::vector<std::string> all;
  for (const TraceJson& win : audit["wins"]) {
    if (win["term"] < std::stoi(terms.front())) continue;
    const auto term = std::find(terms.begin(), terms.end(), win["term"].dump());
    all.push_back(std::to_string(term - terms.begin() + 1) + " " + win["node"].get<std::string>());
  }
  return all;
}

// The terms that the description says: "...; terms 2, 4 there are 1, 2 here".
std::vector<std::string> terms_said(const TraceJson& trace) {
  const std::string text = trace["description"];
  const std::size_t from = text.find(' ', text.find("; term") + 2);
  std::istringstream stream(text.substr(from, text.rfind(" there") - from));
  std::vector<std::string> terms;
  for (std::string term; std::getline(stream, term, ',');) {
    terms.push_back(term.substr(term.find_first_not_of(' ')));
  }
  return terms;
}

}  // namespace

TEST_CASE("audit: the trace of a run replays and has the elections of the logs") {
  std::size_t whole = 0;
  for (const LogRun& run : all_log_runs()) {
    CAPTURE(run.name);
    const TemporaryFolder folder;
    const WrittenRun written = written_run(folder, run);
    CHECK(run_inside({"replay", written.trace}).exit_status == 0);
    if (has(written.result.err, "run.json ends before")) continue;
    const TraceJson trace = TraceJson::parse(read_file(written.trace));
    CHECK(elections_in(trace) == wins_in(written.audit, terms_said(trace)));
    ++whole;
  }
  CHECK(whole >= 2);
}

TEST_CASE("audit: the trace of an illegal run ends before the line that no run has") {
  for (const LogRun& run : example_log_runs()) {
    if (run.name != "lost-disk") continue;
    const TemporaryFolder folder;
    const WrittenRun written = written_run(folder, run);
    CHECK(has(written.result.err, "run.json ends before n1.log:17: no run explains this line"));
    CHECK(elections_in(TraceJson::parse(read_file(written.trace))).size() == 1);
    // A variant that forgets terms has the whole run, with two leaders in a term.
    const WrittenRun broken = written_run(folder, run, {"--variant", "forget-term"});
    const auto elected = elections_in(TraceJson::parse(read_file(broken.trace)));
    CHECK(std::count(elected.begin(), elected.end(), "1 n2") == 1);
    CHECK(std::count(elected.begin(), elected.end(), "1 n3") == 1);
    CHECK(run_inside({"replay", broken.trace}).exit_status == 0);
  }
}

TEST_CASE("audit: logs without an election give no trace") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/run.json";
  const ProgramResult result =
      run_inside({"audit", "-", "--trace", trace}, R"({"node":"a","election":"start"})");
  CHECK(has(result.err, "run.json was not written: there was no election"));
  CHECK_FALSE(std::filesystem::exists(trace));
}

TEST_CASE("audit: pictures show who led, and messages as arrows") {
  const TemporaryFolder folder;
  const std::vector<LogRun> runs = example_log_runs();
  const auto found = std::find_if(runs.begin(), runs.end(),
                                  [](const LogRun& one) { return one.name == "paused-leader"; });
  REQUIRE(found != runs.end());
  const LogRun& run = *found;
  const std::string file = folder.path() + "/picture";
  const auto drawn = [&](const std::string& option) {
    (void)written_run(folder, run, {option, file});
    return read_file(file);
  };
  const std::string svg = drawn("--svg");
  CHECK(svg.starts_with("<svg"));
  CHECK(has(svg, "LEGAL, as far as these logs tell"));
  CHECK(has(svg, "04:27:40.059 n1 leads term 3"));
  const std::string mermaid = drawn("--mermaid");
  CHECK(mermaid.starts_with("sequenceDiagram"));
  CHECK(has(mermaid, "n1-)n2: 9. vote request t3 (sent at 8)"));
  CHECK(has(mermaid, "n1-)n3: 11. message t3 (sent at 10)"));
  const std::string shiviz = drawn("--shiviz");
  CHECK(has(shiviz, R"(n3 {"n1":)"));
}

TEST_CASE("audit: the picture of a long log has the events around its fault") {
  std::string log;
  const auto lead = [&](const std::string& node, int term) {
    const auto add = [&](const std::string& of, const std::string& event) {
      log += R"({"time":)" + std::to_string(1'700'000'000 + term) + R"(,"node":")" + of +
             R"(","election":")" + event + R"(","term":)" + std::to_string(term) + R"(,"peer":")" +
             node + "\"}\n";
    };
    add(node, "candidate");
    add(node == "a" ? "b" : "a", "vote_given");
    add(node, "leader");
    add(node, "follower");
  };
  for (int term = 1; term <= 2000; ++term) {
    lead("a", term);
    if (term == 1000) lead("b", term);
  }
  const audit::Audit audit = audit_of({{"all.log", log}});
  const Story story = audit::audit_story(audit, {});
  CHECK(story.moments.size() <= 151);
  const auto is_fault = [](const Moment& moment) {
    return has(moment.action, "b leads term 1000") && !moment.remarks.empty();
  };
  CHECK(std::any_of(story.moments.begin(), story.moments.end(), is_fault));
  CHECK(has(story.moments.front().remarks.at(0), "earlier events: --from, --to"));
  CHECK(has(story.moments.back().remarks.at(0), "later events: --from, --to"));
}

}  // namespace scrutineer::test
