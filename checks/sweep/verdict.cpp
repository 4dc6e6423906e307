#include "checks/sweep/verdict.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/protocols/kit_subject.h"
#include "properties/ready_premises.h"

namespace scrutineer::sweep {
namespace {

constexpr int servers_min = 3;  // with fewer, no two majorities differ

std::vector<const RungResult*> judged_proofs(const Climb& climb) {
  std::vector<const RungResult*> all;
  for (const RungResult& one : climb.rungs) {
    if (one.is_judged) all.push_back(&one);
  }
  return all;
}

bool is_large_enough(const Climb& climb, const RungResult& result) {
  return climb.ladder.servers_of(result.rung) >= servers_min && result.has_two_elections;
}

// Why the subject of a remark, or a property, has not been put to the test in this proof.
std::string doubt_about(const std::string& subject, const Attempt& proof) {
  for (const Remark& one : proof.outcome.remarks) {
    if (one.subject == subject && one.is_decisive && !one.is_allowed) return one.text;
  }
  const auto& all = proof.outcome.properties;
  const auto one = std::ranges::find(all, subject, &CheckedProperty::name);
  const bool is_unmet = one != all.end() && one->verdict == PropertyVerdict::expectation_not_met;
  return is_unmet ? fmt::format("no state is a witness of {}", subject) : "";
}

// A property needs one proof that has tested it. Any other doubt counts unless a proof that is
// large enough is free of it.
std::vector<std::string> open_doubts(const Climb& climb) {
  const std::vector<const RungResult*> proofs = judged_proofs(climb);
  std::map<std::string, bool> subjects;  // with whether it is a property
  for (const RungResult* one : proofs) {
    for (const Remark& remark : one->proof->outcome.remarks)
      subjects.emplace(remark.subject, false);
    for (const CheckedProperty& property : one->proof->outcome.properties)
      subjects[property.name] = true;
  }
  std::vector<std::string> doubts;
  for (const auto& [subject, is_property] : subjects) {
    std::string last;
    bool is_cleared = false;
    for (const RungResult* one : proofs) {
      const auto& asked = one->proof->outcome.properties;
      const bool counts = is_property
                              ? std::ranges::count(asked, subject, &CheckedProperty::name) > 0
                              : is_large_enough(climb, *one);
      if (!counts) continue;
      last = doubt_about(subject, *one->proof);
      is_cleared |= last.empty();
    }
    if (!is_cleared && !last.empty()) doubts.push_back(last);
  }
  return doubts;
}

bool has_large_proof(const Climb& climb) {
  return std::ranges::any_of(judged_proofs(climb),
                             [&](const RungResult* one) { return is_large_enough(climb, *one); });
}

void conclude(Climb& climb) {
  climb.verdict = Verdict::expectation_not_met;
  if (!climb.reason.empty()) return;
  if (has_large_proof(climb)) {
    climb.reason = fmt::format("{}", fmt::join(open_doubts(climb), "; "));
    if (climb.reason.empty()) climb.verdict = Verdict::holds;
    return;
  }
  const auto is_open = [&](const RungResult& one) {
    return one.status < Status::proved && climb.ladder.servers_of(one.rung) >= servers_min;
  };
  if (std::ranges::any_of(climb.rungs, is_open)) {
    climb.verdict = Verdict::incomplete;
    climb.reason = "no proof of 3 servers with two elections has come to its end";
  } else {
    climb.reason = "no run within these bounds has 3 servers and two elections";
  }
}

}  // namespace

bool has_two_elections(const Attempt& proof) {
  const auto& all = proof.outcome.properties;
  const auto witness = std::ranges::find(all, premise_of_sweep, &CheckedProperty::name);
  if (witness != all.end()) return witness->verdict == PropertyVerdict::holds;
  // A view without a role or a term shows no election, unless the user says what to look at.
  const Check& check = proof.check;
  if (check.protocol->is_program() && !check.properties.companions_stop) return false;
  return kit::max_term_of(check.settings) != 1;
}

bool is_earned(const Climb& climb) { return has_large_proof(climb) && open_doubts(climb).empty(); }

bool may_earn(const Climb& climb, const Rung& rung) {
  const Ladder& ladder = climb.ladder;
  for (std::size_t a = 1; a < rung.size(); ++a) {
    const Axis& axis = ladder.axes[a];
    if (axis.keys[0] == "max_term" && rung[a] == 0 && axis.values.size() > 1) return false;
    if (axis.keys[0] == "max_crashes" && rung[a] > 0) return false;
  }
  return ladder.servers_of(rung) == servers_min || ladder.axes[0].values.size() == 1;
}

bool would_help_verdict(const Climb& climb, const RungResult& result) {
  return !is_earned(climb) && climb.ladder.servers_of(result.rung) >= servers_min &&
         has_two_elections(*result.proof);
}

std::string final_remarks_text(const CheckOutcome& outcome) {
  std::vector<std::string> texts;
  for (const Remark& one : outcome.remarks) {
    if (one.is_final && !one.is_allowed) texts.push_back(one.text);
  }
  return fmt::format("{}", fmt::join(texts, "; "));
}

void conclude(SweepResult& result, std::size_t planned) {
  result.verdict = result.climbs.size() == planned ? Verdict::holds : Verdict::incomplete;
  if (result.verdict != Verdict::holds) result.reason = "some varied settings were not tried";
  for (Climb& climb : result.climbs) {
    conclude(climb);
    if (climb.verdict == Verdict::holds || result.verdict == Verdict::expectation_not_met) continue;
    result.verdict = climb.verdict;
    const Assignments& varied = climb.ladder.varied;
    result.reason =
        (varied.empty() ? "" : fmt::format("with {}, ", text_of(varied))) + climb.reason;
  }
  if (result.findings.empty()) return;
  result.verdict = Verdict::violated;
  result.reason.clear();
}

}  // namespace scrutineer::sweep
