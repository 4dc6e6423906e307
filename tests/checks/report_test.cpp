#include "checks/report/text.h"

#include <doctest/doctest.h>

#include "checks/check.h"
#include "checks/report/plain_text.h"
#include "tests/checks/raft_subjects.h"
#include "tests/configurations.h"
#include "tests/election/variants.h"
#include "tests/explorer/toy_models.h"
#include "traces/text/amounts.h"

namespace scrutineer::test {
namespace {

Check correct_raft(const std::string& settings) {
  return subject_of("raft", "", settings_of(settings));
}

// Without reductions.
CheckOutcome checked(const Check& subject, const std::vector<std::string>& properties = {},
                     const CheckOptions& options = {}) {
  return subject.protocol->check(subject.settings, raft::choose_properties(properties), options,
                                 {});
}

TEST_CASE("report: the verdict line names bounds, network, guards, reductions and storage") {
  const Check subject = correct_raft("servers=2 max_term=1 max_cuts=1 cut=links");
  CHECK(verdict_line(subject, checked(subject)) ==
        "HOLDS: election_safety, leader_has_quorum, term_monotonic, vote_once; witnessed: "
        "leader_elected\n"
        "  within servers 2, max_term 1, max_crashes 0, max_cuts 1; network duplicating, cut "
        "links, cut_messages lost; timeouts any; all guards on; reductions none; storage exact\n");
}

TEST_CASE("report: a limit never reads like a proof") {
  Check subject = correct_raft("");
  subject.limits.states_max = 10;
  CheckOptions options;
  options.search.limits = subject.limits;
  const std::string text = render_report(subject, checked(subject, {}, options), {});
  CHECK(text.find("INCOMPLETE: the limit of 10 states was reached; nothing is proved") !=
        std::string::npos);
  CHECK(text.find("HOLDS") == std::string::npos);
  CHECK(text.find(" properties       undecided: the search ended early") != std::string::npos);
}

TEST_CASE("report: a search of no property says that it proves nothing about any") {
  const Check subject = correct_raft("servers=2 max_term=1");
  const std::string line = verdict_line(subject, checked(subject, {"none"}));
  CHECK(line.find("no property was checked") != std::string::npos);
}

TEST_CASE("text: counts and sizes are written for people") {
  CHECK(count_text(0) == "0");
  CHECK(count_text(999) == "999");
  CHECK(count_text(1000) == "1,000");
  CHECK(count_text(60859470) == "60,859,470");
  CHECK(size_text(512) == "512 B");
  CHECK(size_text(1536) == "1.5 KiB");
  CHECK(size_text(std::uint64_t{3} << 30U) == "3.0 GiB");
  CHECK(steps_text(1) == "1 step");
}

TEST_CASE("plain trace: a user's model is told line by line") {
  GraphModel model;
  model.successors = {{1}, {}};
  CHECK(plain_trace(model, Path<GraphModel>{0, {{0U, 1U}}}) ==
        "   0  (initial)                         0\n"
        "   1  0                                 1\n");
}

}  // namespace
}  // namespace scrutineer::test
