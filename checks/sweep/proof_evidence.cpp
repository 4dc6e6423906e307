#include "checks/sweep/proof_evidence.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/contract.h"

namespace scrutineer::sweep {
namespace {

constexpr int servers_min = 3;  // A smaller cluster has only one majority.

bool is_large_enough(const ResultTable& table, const BoundsResult& result) {
  return table.plan.servers_of(result.bounds) >= servers_min && result.proof->has_two_elections;
}

// Returns why this proof has not tested `subject`, which names a property or the subject of a
// remark. Returns "" if the proof has tested it.
std::string inconclusive_reason(const std::string& subject, const Attempt& proof) {
  for (const Remark& one : proof.outcome.remarks) {
    if (one.subject == subject && one.is_decisive && !one.is_allowed) return one.text;
  }
  const auto& all = proof.outcome.properties;
  const auto one = std::ranges::find(all, subject, &CheckedProperty::name);
  const bool is_unmet = one != all.end() && one->verdict == PropertyVerdict::expectation_not_met;
  return is_unmet ? fmt::format("no state is a witness of {}", subject) : "";
}

// Returns the untested subjects, each with its reason. A property needs one proof that has tested
// it. Any other remark stays unless some proof with two elections lacks it. Proofs with two servers
// count only if there is no larger one.
std::map<std::string, std::string> inconclusive_reasons(const ResultTable& table) {
  std::vector<const BoundsResult*> proofs = table.validated_results();
  const auto is_small = [&](const BoundsResult* one) {
    return table.plan.servers_of(one->bounds) < servers_min;
  };
  if (!std::ranges::all_of(proofs, is_small)) std::erase_if(proofs, is_small);
  const bool has_elections = std::ranges::any_of(
      proofs, [](const BoundsResult* one) { return one->proof->has_two_elections; });
  std::map<std::string, bool> subjects;  // The value says whether the subject is a property.
  for (const BoundsResult* one : proofs) {
    const CheckOutcome& outcome = one->proof->attempt.outcome;
    for (const Remark& remark : outcome.remarks) subjects.emplace(remark.subject, false);
    for (const CheckedProperty& property : outcome.properties) subjects[property.name] = true;
  }
  std::map<std::string, std::string> inconclusive;
  for (const auto& [subject, is_property] : subjects) {
    std::string last;
    bool is_cleared = false;
    for (const BoundsResult* one : proofs) {
      const auto& asked = one->proof->attempt.outcome.properties;
      const bool counts = is_property
                              ? std::ranges::count(asked, subject, &CheckedProperty::name) > 0
                              : one->proof->has_two_elections || !has_elections;
      if (!counts) continue;
      last = inconclusive_reason(subject, one->proof->attempt);
      is_cleared |= last.empty();
    }
    if (!is_cleared && !last.empty()) inconclusive[subject] = last;
  }
  return inconclusive;
}

bool has_large_proof(const ResultTable& table) {
  return std::ranges::any_of(table.validated_results(),
                             [&](const BoundsResult* one) { return is_large_enough(table, *one); });
}

bool may_decide_verdict(const ResultTable& table, const BoundsResult& result) {
  const BoundsPlan& plan = table.plan;
  const Axis* const terms = plan.axis_of("max_term");
  if (terms != nullptr && terms->values.size() > 1 && !result.bounds.raises(*terms)) return false;
  const int servers = plan.servers_of(result.bounds);
  return result.status != Status::refused && !plan.has_failure(result.bounds) &&
         (servers == servers_min || (servers > servers_min && plan.servers().values.size() == 1));
}

SweepEvidence evidence_of(const ResultTable& table) {
  const auto is_open = [&](const BoundsResult& one) {
    return one.status < Status::proved && may_decide_verdict(table, one);
  };
  return {.has_proof = has_large_proof(table),
          .is_inconclusive = !inconclusive_reasons(table).empty(),
          .has_work_left = std::ranges::any_of(table.results, is_open)};
}

}  // namespace

bool has_enough_proofs(const ResultTable& table) {
  return earned_verdict(evidence_of(table)) == Verdict::holds;
}

std::vector<const BoundsResult*> deciding_results(const ResultTable& table) {
  constexpr std::size_t few = 3;
  std::vector<const BoundsResult*> all;
  for (const BoundsResult& one : table.results) {
    if (all.size() < few && may_decide_verdict(table, one)) all.push_back(&one);
  }
  return all;
}

bool would_help_verdict(const ResultTable& table, const BoundsResult& result) {
  SCRUTINEER_REQUIRES(result.proof.has_value());
  return !has_enough_proofs(table) && is_large_enough(table, result);
}

void record_evidence(ResultTable& table) {
  std::vector<std::string> texts;
  for (const auto& [subject, text] : inconclusive_reasons(table)) {
    table.inconclusive.insert(subject);
    texts.push_back(text);
  }
  SweepEvidence& evidence = table.evidence = evidence_of(table);
  evidence.can_ask = table.plan.unobservable_reason.empty();
  if (table.plan.lacks_terms && earned_verdict(evidence) != Verdict::expectation_not_met) {
    evidence = {};
    table.reason =
        "the view has no term, so only recovers tests the election, and that is a sample. If your "
        "nodes have terms, add term to the view";
  } else if (!evidence.can_ask) {
    table.reason = table.plan.unobservable_reason;
  } else if (evidence.has_proof) {
    table.reason = fmt::format(
        "{}{}",
        evidence.has_work_left ? "larger bounds were not proved in time, and on the proved ones "
                               : "",
        fmt::join(texts, "; "));
  } else {
    table.reason = evidence.has_work_left
                       ? "no proof of 3 servers with two elections came to its end in time"
                       : "no run within these bounds has 3 servers and two elections";
  }
}

}  // namespace scrutineer::sweep
