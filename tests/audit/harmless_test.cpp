// A changed line with which the audit finds nothing wrong: on small runs another program, which
// tries everything, has to agree that Raft has such a run.
#include "tests/audit/brute_force.h"
#include "tests/audit/log_mutations.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

constexpr std::size_t facts_max = 30;

// The beginning of a run, as if all logs had been cut behind its first facts.
LogRun shortened(const LogRun& run) {
  const audit::Audit audit = audit_of(run.logs);
  if (audit.order.size() <= facts_max) return run;
  std::map<std::string, std::size_t> last;
  for (std::size_t k = 0; k < facts_max; ++k) {
    const audit::Place& place = audit.order[k]->place;
    last[audit.logs.files[place.file].path] = place.line;
  }
  LogRun part = run;
  for (auto& [name, text] : part.logs) {
    std::vector<std::string> lines = log_lines_of(text);
    lines.resize(last[name]);
    text = joined_lines(lines);
  }
  return part;
}

bool is_called_harmless(const audit::Audit& audit) {
  const bool has_faults =
      std::any_of(audit.judgements.begin(), audit.judgements.end(),
                  [](const audit::Judgement& one) { return !one.places.empty(); });
  return audit.verdict == audit::LogVerdict::legal && !has_faults;
}

}  // namespace

TEST_CASE("audit: what it calls harmless in a small run, Raft has" *
          doctest::test_suite("unsanitized")) {
  std::mt19937 random(1);
  std::size_t harmless = 0;
  std::size_t refuted = 0;
  const std::size_t refutations = sized(1U, 6U);
  for (const LogRun& whole : all_log_runs()) {
    if (!whole.expected.contains("ids") || whole.expected["verdict"] != "legal") continue;
    const LogRun run = shortened(whole);
    const audit::Audit usual = audit_of(run.logs);
    CHECK_MESSAGE(BruteForce(usual).finds_run(), run.name);
    const LinePlaces places = places_of_facts(usual);
    for (int k = 0; k < sized(8, 60); ++k) {
      const auto mutation = mutated(run, places, random);
      if (!mutation) continue;
      const audit::Audit audit = audit_of(mutation->logs);
      // A refutation can take many minutes, and a few show that the other program can say no.
      if (!is_called_harmless(audit) && refuted >= refutations) continue;
      const bool has_run = BruteForce(audit).finds_run();
      if (!has_run) ++refuted;
      if (!is_called_harmless(audit)) continue;
      ++harmless;
      const std::string& file = mutation->place.first;
      const std::size_t line = mutation->place.second - 1;
      CHECK_MESSAGE(has_run, run.name << " " << file << ": "
                                      << log_lines_of(run.logs.at(file))[line] << " is now "
                                      << log_lines_of(mutation->logs.at(file))[line]);
    }
  }
  MESSAGE(harmless << " harmless changes; " << refuted << " that no run has");
  CHECK(refuted >= refutations);
  CHECK(harmless > sized(0U, 10U));
}

}  // namespace scrutineer::test
