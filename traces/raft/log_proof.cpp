#include "traces/raft/log_proof.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/raft/election_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::raft {
namespace {

using Sentences = std::vector<Sentence>;

std::string log_of(const kit::Entries& log) {
  std::vector<std::string> parts;
  for (int k = 1; k <= log.size(); ++k) {
    parts.push_back(fmt::format("{}:n{}", log[k].term, log[k].writer));
  }
  return parts.empty() ? "empty" : fmt::format("[{}]", fmt::join(parts, " "));
}

class Proof {
 public:
  explicit Proof(const History& history) : h_(history), decided_(history.decided(last())) {}

  Sentences run(std::string_view property) && {
    if (property == "leader_append_only") tell_changed_log();
    if (property == "leader_completeness") tell_incomplete_leader();
    if (property == "committed_stays") tell_lost_entry();
    if (property == "state_machine_safety") tell_divergence();
    if (property == "log_matching") tell_mismatch();
    return std::move(sentences_);
  }

 private:
  [[nodiscard]] std::size_t last() const { return h_.length(); }
  [[nodiscard]] int servers() const { return h_.settings().servers; }
  [[nodiscard]] const kit::Entries& log(std::size_t k, ServerId i) const {
    return h_.server(k, i).replica.log;
  }
  [[nodiscard]] const kit::Entries& log(ServerId i) const { return log(last(), i); }
  [[nodiscard]] bool had(std::size_t k, ServerId i, const Decided& one) const {
    return one.index <= log(k, i).size() && log(k, i)[one.index] == one.entry[1];
  }
  void add(Citations& cite, std::string text) {
    sentences_.push_back(cite.sentence(std::move(text)));
  }
  // "step 7, ReceiveAppend(...),"
  [[nodiscard]] std::string step_text(Citations& cite, std::size_t k) const {
    return fmt::format("{}, {}", cite.step(k), h_.text(k));
  }

  void tell_changed_log() {
    const ServerId i = h_.actor(last());  // a step changes the log of no other
    const Server& before = h_.server(last() - 1, i);
    Citations cite = h_.citations();
    const std::string when = step_text(cite, last());
    add(cite, fmt::format("{} led term {} with the log {}. After {}, its log is {}.", name_of(i),
                          before.term, log_of(before.replica.log), when, log_of(log(i))));
  }

  // "n1 took the entry 1:n1 at index 1 for decided in term 3, at step 19: n1 and n3 had it."
  void tell_decision(const Decided& one) {
    std::size_t k = 1;
    const auto is_decided = [&](std::size_t step) {
      const std::vector<Decided> all = h_.decided(step);
      return std::any_of(all.begin(), all.end(), [&](const Decided& other) {
        return other.index == one.index && other.entry == one.entry && other.by == one.by;
      });
    };
    while (!is_decided(k)) ++k;
    const ServerId leader = h_.actor(k);
    std::vector<std::string> owners;
    std::vector<std::string> others;  // whose answers it counted
    for (ServerId i = 1; i <= servers(); ++i) {
      const bool has_counted = h_.server(k, leader).replica.match.of(i) >= one.index;
      if (had(k, i, one)) {
        owners.push_back(name_of(i));
      } else if (has_counted) {
        others.push_back(name_of(i));
      }
    }
    Citations cite = h_.citations();
    const std::string when = cite.step(k);
    add(cite,
        fmt::format(
            "{} took the entry {}:n{} at index {} for decided in term {}, at {}: {} had it{}.",
            name_of(leader), one.entry[1].term, one.entry[1].writer, one.index, one.by, when,
            owners.empty() ? "nobody" : listed(owners),
            others.empty() ? "" : fmt::format("; it also counted {}", listed(others))));
  }

  void tell_incomplete_leader() {
    for (const ServerId i : leaders_at(h_, last())) {
      const int term = h_.server(last(), i).term;
      for (const Decided& one : decided_) {
        if (one.by >= term || had(last(), i, one)) continue;
        tell_decision(one);
        Citations none = h_.citations();
        add(none, fmt::format("{} leads term {} without it: its log is {}.", name_of(i), term,
                              log_of(log(i))));
        const Election* const election = h_.last_election(i);
        if (election == nullptr) return;
        sentences_.push_back(election_sentence(h_, *election));
        return tell_voters_with(*election, one);
      }
    }
  }
  // Those who had the entry when they voted for one who has not.
  void tell_voters_with(const Election& election, const Decided& one) {
    const ServerId i = election.leader;
    for (ServerId j = 1; j <= servers(); ++j) {
      if (j == i || !election.voters().contains(j)) continue;
      const std::size_t vote = election.ballot_of(j).cast;
      if (!had(vote - 1, j, one)) continue;
      Citations cite = h_.citations();
      const std::string when = cite.step(vote);
      add(cite, fmt::format("{} had the entry when it voted, at {}: its log was {}, that of {} {}.",
                            name_of(j), when, log_of(log(vote - 1, j)), name_of(i),
                            log_of(log(vote - 1, i))));
    }
  }

  void tell_lost_entry() {
    for (const Decided& one : decided_) {
      std::vector<std::string> owners;
      for (ServerId i = 1; i <= servers(); ++i) {
        if (had(last(), i, one)) owners.push_back(name_of(i));
      }
      if (static_cast<int>(owners.size()) >= servers() / 2 + 1) continue;
      tell_decision(one);
      for (ServerId i = 1; i <= servers(); ++i) tell_loss(i, one);
      Citations none = h_.citations();
      return add(none, fmt::format("In the end {} it, of {} servers.",
                                   owners.empty() ? "nobody has"
                                                  : fmt::format("only {} {}", listed(owners),
                                                                owners.size() > 1 ? "have" : "has"),
                                   servers()));
    }
  }
  void tell_loss(ServerId i, const Decided& one) {
    for (std::size_t k = last(); k > 0; --k) {
      if (had(k, i, one) || !had(k - 1, i, one)) continue;
      Citations cite = h_.citations();
      const std::string when = step_text(cite, k);
      return add(cite, fmt::format("{} lost it at {}.", name_of(i), when));
    }
  }

  void tell_divergence() {
    for (std::size_t k = 0; k < decided_.size(); ++k) {
      const Decided& one = decided_[k];
      for (std::size_t other = 0; other < k; ++other) {
        if (decided_[other].index != one.index || decided_[other].entry == one.entry) continue;
        tell_decision(decided_[other]);
        return tell_decision(one);
      }
      for (ServerId i = 1; i <= servers(); ++i) {
        const int commit = h_.server(last(), i).replica.commit;
        if (one.index > commit || had(last(), i, one)) continue;
        tell_decision(one);
        Citations none = h_.citations();
        return add(
            none,
            fmt::format("{} counts {} as committed, and has not got it: its log is {}.", name_of(i),
                        count_text(static_cast<std::uint64_t>(commit), "entry", "entries"),
                        log_of(log(i))));
      }
    }
  }

  void tell_mismatch() {
    for (ServerId i = 1; i <= servers(); ++i) {
      for (ServerId j = 1; j < i; ++j) {
        for (int k = std::min(log(i).size(), log(j).size()); k > 0; --k) {
          const bool is_same_term = log(i)[k].term == log(j)[k].term;
          if (!is_same_term || log(i).first(k) == log(j).first(k)) continue;
          for (const ServerId one : {j, i}) tell_log(one);
          Citations none = h_.citations();
          return add(none,
                     fmt::format("Both have an entry of term {} at index {}, and yet they differ "
                                 "up to there.",
                                 log(i)[k].term, k));
        }
      }
    }
  }
  // "The log of n1 is [2:n1] since step 7, ReceiveAppend(...)."
  void tell_log(ServerId i) {
    std::size_t since = last();
    while (since > 1 && log(since - 1, i) == log(i)) --since;
    Citations cite = h_.citations();
    const std::string when = step_text(cite, since);
    add(cite, fmt::format("The log of {} is {} since {}.", name_of(i), log_of(log(i)), when));
  }

  const History& h_;
  std::vector<Decided> decided_;
  Sentences sentences_;
};

}  // namespace

Sentences log_proof(const History& history, std::string_view property) {
  return Proof(history).run(property);
}

}  // namespace scrutineer::raft
