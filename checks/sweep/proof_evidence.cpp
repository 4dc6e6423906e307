#include "checks/sweep/proof_evidence.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/contract.h"

namespace scrutineer::sweep {
namespace {

constexpr int servers_min = 3;  // with fewer, no two majorities differ

bool is_large_enough(const Climb& climb, const Row& row) {
  return climb.ladder.servers_of(row.rung) >= servers_min && row.proof->has_two_elections;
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
  std::vector<const Row*> proofs = climb.judged_rows();
  const auto is_small = [&](const Row* one) {
    return climb.ladder.servers_of(one->rung) < servers_min;
  };
  if (!std::ranges::all_of(proofs, is_small)) std::erase_if(proofs, is_small);
  const bool has_elections =
      std::ranges::any_of(proofs, [](const Row* one) { return one->proof->has_two_elections; });
  std::map<std::string, bool> subjects;  // with whether it is a property
  for (const Row* one : proofs) {
    const CheckOutcome& outcome = one->proof->attempt.outcome;
    for (const Remark& remark : outcome.remarks) subjects.emplace(remark.subject, false);
    for (const CheckedProperty& property : outcome.properties) subjects[property.name] = true;
  }
  std::map<std::string, std::string> doubts;
  for (const auto& [subject, is_property] : subjects) {
    std::string last;
    bool is_cleared = false;
    for (const Row* one : proofs) {
      const auto& asked = one->proof->attempt.outcome.properties;
      const bool counts = is_property
                              ? std::ranges::count(asked, subject, &CheckedProperty::name) > 0
                              : one->proof->has_two_elections || !has_elections;
      if (!counts) continue;
      last = doubt_about(subject, one->proof->attempt);
      is_cleared |= last.empty();
    }
    if (!is_cleared && !last.empty()) doubts[subject] = last;
  }
  return doubts;
}

bool has_large_proof(const Climb& climb) {
  return std::ranges::any_of(climb.judged_rows(),
                             [&](const Row* one) { return is_large_enough(climb, *one); });
}

bool may_earn(const Climb& climb, const Row& row) {
  const Ladder& ladder = climb.ladder;
  const Axis* const terms = ladder.axis_of("max_term");
  if (terms != nullptr && terms->values.size() > 1 && !row.rung.raises(*terms)) return false;
  const int servers = ladder.servers_of(row.rung);
  return row.status != Status::refused && !ladder.has_failure(row.rung) &&
         (servers == servers_min || (servers > servers_min && ladder.servers().values.size() == 1));
}

SweepEvidence evidence_of(const Climb& climb) {
  const auto is_open = [&](const Row& one) {
    return one.status < Status::proved && may_earn(climb, one);
  };
  return {.has_proof = has_large_proof(climb),
          .has_doubts = !open_doubts(climb).empty(),
          .has_work_left = std::ranges::any_of(climb.rows, is_open)};
}

}  // namespace

bool is_earned(const Climb& climb) { return earned_verdict(evidence_of(climb)) == Verdict::holds; }

std::vector<const Row*> earning_rows(const Climb& climb) {
  constexpr std::size_t few = 3;
  std::vector<const Row*> all;
  for (const Row& one : climb.rows) {
    if (all.size() < few && may_earn(climb, one)) all.push_back(&one);
  }
  return all;
}

bool would_help_verdict(const Climb& climb, const Row& row) {
  SCRUTINEER_REQUIRES(row.proof.has_value());
  return !is_earned(climb) && is_large_enough(climb, row);
}

void weigh_proofs(Climb& climb) {
  std::vector<std::string> texts;
  for (const auto& [subject, text] : open_doubts(climb)) {
    climb.doubts.insert(subject);
    texts.push_back(text);
  }
  SweepEvidence& evidence = climb.evidence = evidence_of(climb);
  evidence.can_ask = climb.ladder.blindness.empty();
  if (!evidence.can_ask) {
    climb.reason = climb.ladder.blindness;
  } else if (evidence.has_proof) {
    climb.reason = fmt::format(
        "{}{}",
        evidence.has_work_left ? "larger bounds were not proved in time, and on the proved ones "
                               : "",
        fmt::join(texts, "; "));
  } else {
    climb.reason = evidence.has_work_left
                       ? "no proof of 3 servers with two elections came to its end in time"
                       : "no run within these bounds has 3 servers and two elections";
  }
}

}  // namespace scrutineer::sweep
