#include "traces/proofs/ready.h"

#include <algorithm>
#include <map>

#include "traces/proofs/elections.h"
#include "traces/proofs/logs.h"

namespace scrutineer::proofs {

Sentences ready_proof(const Timeline& timeline, std::string_view property) {
  static const std::map<std::string_view, Sentences (*)(const Timeline&)> all = {
      {"election_safety", of_election_safety},
      {"single_leader", of_single_leader},
      {"two_leaders_at_most", of_three_leaders},
      {"leader_has_quorum", of_leader_without_quorum},
      {"term_monotonic", of_falling_term},
      {"vote_once", of_changed_vote},
      {"leader_elected", of_elected_leader},
      {"log_matching", of_mismatched_logs},
      {"leader_completeness", of_incomplete_leader},
      {"state_machine_safety", of_diverged_data},
      {"committed_stays", of_lost_entry},
      {"leader_append_only", of_rewritten_log},
      {"commit_monotonic", of_falling_commit},
      {"entry_decided", of_committed_entry}};
  const auto found = all.find(property);
  Sentences sentences = found == all.end() ? Sentences() : found->second(timeline);
  // Only a trace with several faults at once has more. Its facts then share a sentence.
  while (sentences.size() > sentences_max) {
    Sentence& first = sentences[2];
    const Sentence& second = sentences[3];
    first.text.back() = ';';
    first.text += " " + second.text;
    if (!first.culprit) first.culprit = second.culprit;
    first.steps.insert(first.steps.end(), second.steps.begin(), second.steps.end());
    std::ranges::sort(first.steps);
    first.steps.erase(std::unique(first.steps.begin(), first.steps.end()), first.steps.end());
    sentences.erase(sentences.begin() + 3);
  }
  return sentences;
}

}  // namespace scrutineer::proofs
