#include "checks/sweep/verdict.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/bounds.h"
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

// By subject. A property needs one proof that has tested it. Any other doubt counts unless a proof
// with two elections is free of it. Two servers count only while no more are proved.
std::map<std::string, std::string> open_doubts(const Climb& climb) {
  std::vector<const RungResult*> proofs = judged_proofs(climb);
  const auto is_small = [&](const RungResult* one) {
    return climb.ladder.servers_of(one->rung) < servers_min;
  };
  if (!std::ranges::all_of(proofs, is_small)) std::erase_if(proofs, is_small);
  const bool has_elections = std::ranges::any_of(proofs, &RungResult::has_two_elections);
  std::map<std::string, bool> subjects;  // with whether it is a property
  for (const RungResult* one : proofs) {
    const CheckOutcome& outcome = one->proof->outcome;
    for (const Remark& remark : outcome.remarks) subjects.emplace(remark.subject, false);
    for (const CheckedProperty& property : outcome.properties) subjects[property.name] = true;
  }
  std::map<std::string, std::string> doubts;
  for (const auto& [subject, is_property] : subjects) {
    std::string last;
    bool is_cleared = false;
    for (const RungResult* one : proofs) {
      const auto& asked = one->proof->outcome.properties;
      const bool counts = is_property
                              ? std::ranges::count(asked, subject, &CheckedProperty::name) > 0
                              : one->has_two_elections || !has_elections;
      if (!counts) continue;
      last = doubt_about(subject, *one->proof);
      is_cleared |= last.empty();
    }
    if (!is_cleared && !last.empty()) doubts[subject] = last;
  }
  return doubts;
}

bool has_large_proof(const Climb& climb) {
  return std::ranges::any_of(judged_proofs(climb),
                             [&](const RungResult* one) { return is_large_enough(climb, *one); });
}

bool may_earn(const Climb& climb, const RungResult& result) {
  const Ladder& ladder = climb.ladder;
  for (std::size_t a = 1; a < result.rung.size(); ++a) {
    const Axis& axis = ladder.axes[a];
    if (axis.keys[0] == "max_term" && result.rung[a] == 0 && axis.values.size() > 1) return false;
  }
  const int servers = ladder.servers_of(result.rung);
  return result.status != Status::refused && !ladder.has_fault(result.rung) &&
         (servers == servers_min || (servers > servers_min && ladder.axes[0].values.size() == 1));
}

void conclude(Climb& climb) {
  std::vector<std::string> texts;
  for (const auto& [subject, text] : open_doubts(climb)) {
    climb.doubts.insert(subject);
    texts.push_back(text);
  }
  climb.verdict = Verdict::expectation_not_met;
  if (!climb.reason.empty()) return;
  if (climb.ladder.is_blind) {
    climb.reason =
        "the view shows no election; give it a role and a term, or name what to check with "
        "--property or --holds";
    return;
  }
  if (has_large_proof(climb) && texts.empty()) {
    climb.verdict = Verdict::holds;
    return;
  }
  const auto is_open = [&](const RungResult& one) {
    return one.status < Status::proved && may_earn(climb, one);
  };
  const bool is_short = std::ranges::any_of(climb.rungs, is_open);
  if (is_short) climb.verdict = Verdict::incomplete;
  if (has_large_proof(climb)) {
    climb.reason = fmt::format(
        "{}{}", is_short ? "larger rungs were not proved in time, and on the proved ones " : "",
        fmt::join(texts, "; "));
  } else {
    climb.reason = is_short ? "no proof of 3 servers with two elections came to its end in time"
                            : "no run within these bounds has 3 servers and two elections";
  }
}

}  // namespace

bool has_two_elections(const Attempt& proof) {
  const auto& all = proof.outcome.properties;
  const auto witness = std::ranges::find(all, premise_of_sweep, &CheckedProperty::name);
  if (witness != all.end()) return witness->verdict == PropertyVerdict::holds;
  return kit::max_term_of(proof.check.settings) != 1;
}

bool is_earned(const Climb& climb) { return has_large_proof(climb) && open_doubts(climb).empty(); }

std::vector<const RungResult*> earning_rungs(const Climb& climb) {
  constexpr std::size_t few = 3;
  std::vector<const RungResult*> all;
  for (const RungResult& one : climb.rungs) {
    if (all.size() < few && may_earn(climb, one)) all.push_back(&one);
  }
  return all;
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
    if (!climb.is_concluded) conclude(climb);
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
