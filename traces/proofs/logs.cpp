#include "traces/proofs/logs.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "properties/ready_premises.h"
#include "traces/proofs/elections.h"
#include "traces/text/amounts.h"

namespace scrutineer::proofs {
namespace {

// Different entries have different texts.
struct Entry {
  int term = 0;
  std::string text;
  bool operator==(const Entry&) const = default;
};

struct Log {
  std::size_t start = 0;  // how many entries a snapshot has replaced
  std::vector<Entry> entries;
  std::size_t commit = 0;

  [[nodiscard]] std::size_t size() const { return start + entries.size(); }
  /// Null beyond the log, and within its snapshot.
  [[nodiscard]] const Entry* find(std::size_t index) const {
    return index > start && index <= size() ? &entries[index - start - 1] : nullptr;
  }
  [[nodiscard]] std::string text() const {
    std::vector<std::string> texts;
    if (start > 0) texts.push_back(fmt::format("(snapshot up to {})", start));
    for (const Entry& one : entries) texts.push_back(one.text);
    return texts.empty() ? "empty" : fmt::format("[{}]", fmt::join(texts, " "));
  }
};

// A log is a datum, the kit's own entries, or a list of records in a Lua file.
Log log_in(const Timeline& h, kit::Value node) {
  const auto count = [&](std::string_view name) {
    return static_cast<std::size_t>(count_in(h.member(name), node));
  };
  Log log{count("log_start"), {}, count("commit")};
  const kit::FieldPlace* const field = h.member("log");
  if (field == nullptr) return log;
  const std::uint64_t number = field->number_in(node);
  const kit::OpaqueValues* const opaque = h.machine().protocol().abilities().opaque_values;
  if (field->kind == kit::FieldKind::datum && opaque != nullptr) {
    for (const kit::OpaqueValues::Entry& one : opaque->entries_of_log(number)) {
      log.entries.push_back({static_cast<int>(one.term), one.text});
    }
  } else if (field->kind == kit::FieldKind::entries) {
    for (auto rest = kit::Entries::from_mask(number); rest.size() > 0; rest = rest.after(1)) {
      log.entries.push_back({rest[1].term, kit::text_of(*field, rest.first(1).mask())});
    }
  }
  for (std::uint64_t k = 1; !field->member.empty() && k <= number; ++k) {
    const std::string name = fmt::format("log[{}]", k);
    if (h.member(name + ".term") == nullptr) break;  // it has another shape
    log.entries.push_back({static_cast<int>(count(name + ".term")),
                           kit::text_of_part(h.machine().protocol().node_fields(), name, node)});
  }
  return log;
}

struct Commit {
  std::size_t index = 0;
  Entry entry;
  std::size_t step = 0;
  ServerId server = no_server;
  int term = 0;  // of that server then

  /// A snapshot counts as having the entries that it has replaced.
  [[nodiscard]] bool is_in(const Log& log) const {
    return index <= log.start || (log.find(index) != nullptr && *log.find(index) == entry);
  }
};

class LogProof {
 public:
  explicit LogProof(const Timeline& timeline) : h(timeline) {
    for (std::size_t k = 0; k <= last; ++k) {
      for (ServerId i = 1; i <= h.servers(); ++i) add_commits(k, i);
    }
  }

  [[nodiscard]] const Log& log(std::size_t k, ServerId i) {
    const auto [place, is_new] = logs_.try_emplace(h.node(k, i));
    if (is_new) place->second = log_in(h, h.node(k, i));
    return place->second;
  }
  [[nodiscard]] std::vector<ServerId> holders(const Commit& one, std::size_t k) {
    std::vector<ServerId> all;
    for (ServerId i = 1; i <= h.servers(); ++i) {
      if (one.is_in(log(k, i))) all.push_back(i);
    }
    return all;
  }
  /// The last step up to `k` that gave the server this entry or took it away; 0 if none did.
  [[nodiscard]] std::size_t last_change(const Commit& one, ServerId i, std::size_t k) {
    while (k > 0 && one.is_in(log(k, i)) == one.is_in(log(k - 1, i))) --k;
    return k;
  }
  /// "n2 lost it at step 8, Crash(n2): ..."; empty if the server has not lost it by step `k`.
  [[nodiscard]] std::string loss_text(const Commit& one, ServerId i, std::size_t k) {
    const std::size_t lost = last_change(one, i, k);
    if (lost == 0 || one.is_in(log(k, i))) return "";
    return fmt::format("n{} lost it at {}", i, change_text(lost, i));
  }
  /// "step 8, Crash(n2): its log went from [1:n1] to empty".
  [[nodiscard]] std::string change_text(std::size_t k, ServerId i) {
    // A receiver has to trust the leader of its term, so a false leader's message is to blame.
    const ServerId sender = h.sender_to(i, k);
    const int term = h.voter(k, i).term;
    const auto is_senders = [&](const Election& e) { return e.leader == sender && e.term == term; };
    const bool is_usurped = sender != no_server && !h.is_crash(k) && h.sender(k).term == term &&

                            std::ranges::none_of(h.elections(), is_senders) &&
                            std::ranges::count(h.elections(), sender, &Election::leader) > 0;
    cite.blame(is_usurped ? Culprit{h.sent_at(k), "(network)"} : Culprit{k, "log", true});
    return fmt::format(
        "{}: its log went from {} to {}{}", h.step_and_cause(k, cite), log(k - 1, i).text(),
        log(k, i).text(),
        is_usurped ? fmt::format(", although n{} never led term {}", sender, term) : "");
  }

  void say(const std::vector<std::string>& clauses) { cite.add_to(sentences, clauses); }
  /// Says who committed the entry, and why; then which of the answers behind that were empty.
  void say_commit(const Commit& one);
  /// Says how a leader that lacks the entry got past the servers that had it.
  void say_election(const Commit& one, const Election& election);

  const Timeline& h;
  const std::size_t last = h.length();
  Citations cite = h.citations();
  Sentences sentences;
  std::vector<Commit> commits;  // in the order of their steps

 private:
  void add_commits(std::size_t k, ServerId i);
  [[nodiscard]] std::string empty_answer_text(const Commit& one, std::size_t k);

  std::map<kit::Value, Log> logs_;
};

// A step may commit an entry and compact it. Only a leader surely had that entry before.
void LogProof::add_commits(std::size_t k, ServerId i) {
  const Log& now = log(k, i);
  const std::size_t first = k == 0 ? 1 : log(k - 1, i).commit + 1;
  for (std::size_t index = first; index <= std::min(now.commit, now.size()); ++index) {
    const Entry* entry = now.find(index);
    if (entry == nullptr && k > 0 && h.leads(k - 1, i)) entry = log(k - 1, i).find(index);
    const int term = h.voter(k, i).term;
    const auto is_known = [&](const Commit& one) {
      return one.index == index && one.entry == *entry && one.term <= term;
    };
    if (entry == nullptr || std::ranges::any_of(commits, is_known)) continue;
    commits.push_back({index, *entry, k, i, term});
  }
}

// Step `k` delivers an answer from a server that lacks the entry when it is committed.
std::string LogProof::empty_answer_text(const Commit& one, std::size_t k) {
  const ServerId i = h.sender_to(one.server, k);
  const std::size_t sent = h.sent_at(k);
  const std::string when = cite.step(sent);
  if (one.is_in(log(sent, i))) {
    return fmt::format("n{} acknowledged the entry at {}, but lost it at {}", i, when,
                       change_text(last_change(one, i, one.step), i));
  }
  if (one.is_in(log_in(h, h.sending_node(sent, i)))) {
    cite.blame({sent, "log"});
    return fmt::format(
        "n{} acknowledged the entry at {} before it had stored it, and crashed inside that step: "
        "its log on disk was {}",
        i, when, log(sent, i).text());
  }
  cite.blame({one.step, "commit"});
  std::string text =
      fmt::format("n{} did not have the entry when it sent that {} at {}", i, h.noun(k), when);
  if (h.sender(k).term != one.term) text += fmt::format(", in term {}", h.sender(k).term);
  text += ": its log was " + log(sent, i).text();
  if (h.sender_to(i, sent) != one.server || one.is_in(log(h.sent_at(sent), one.server)))
    return text;
  return fmt::format("{}, and it answered the {} of {}, when n{} did not have the entry either",
                     text, h.noun(sent), cite.step(h.sent_at(sent)), one.server);
}

void LogProof::say_commit(const Commit& one) {
  const ServerId i = one.server;
  const Voter who = h.voter(one.step, i);
  std::string text =
      fmt::format("n{} committed the entry {} at index {}", i, one.entry.text, one.index);
  if (one.step == 0) return say({text + " at the start"});
  text += fmt::format(" as {} of term {}, at ", who.role, who.term);
  const ServerId sender = h.sender_to(i, one.step);
  text += who.leads && sender != no_server ? h.step_and_line(one.step, cite)
                                           : h.step_and_cause(one.step, cite);
  if (!who.leads) {
    if (sender == no_server) return say({text});
    const Log& theirs = log(h.sent_at(one.step), sender);
    return say({text, fmt::format("n{} then had the log {} and commit {}", sender, theirs.text(),
                                  theirs.commit)});
  }
  std::map<ServerId, std::size_t> answers;  // the last from each server
  for (const std::size_t k : h.heeded(i, h.election_of(i, one.step).step, one.step)) {
    answers[h.sender_to(i, k)] = k;
  }
  std::vector<std::string> causes;
  for (const auto& [from, k] : answers) {
    causes.push_back(
        fmt::format("the {} that n{} sent at {}", h.noun(k), from, cite.step(h.sent_at(k))));
  }
  text += causes.empty() ? ", without an answer from anybody" : ", after " + listed(causes);
  if (one.index <= log(one.step, i).start) text += ", and put it into a snapshot";
  std::vector<ServerId> owners = holders(one, one.step);
  const bool are_few = !h.is_majority(static_cast<int>(owners.size()));
  // Nobody knows which entry another server's snapshot has replaced.
  const auto snapshots = std::erase_if(
      owners, [&](ServerId j) { return j != i && one.index <= log(one.step, j).start; });
  text += fmt::format(
      "; {}{} had it{}", are_few ? "only " : "", names_of(owners),
      snapshots > 0 ? fmt::format(", and {} more had a snapshot up to there", snapshots) : "");
  const Entry* const newest = log(one.step, i).find(log(one.step, i).commit);
  if (newest != nullptr && newest->term > 0 && newest->term < who.term) {
    text += fmt::format(", but n{} had committed no entry of term {}", i, who.term);
    cite.blame({one.step, "commit"});
  }
  const auto has_it = [&](const auto& answer) { return one.is_in(log(one.step, answer.first)); };
  if (are_few && std::ranges::all_of(answers, has_it)) cite.blame({one.step, "commit"});
  say({text});
  if (!are_few) return;
  std::vector<std::string> empty;
  for (const auto& [from, k] : answers) {
    if (!one.is_in(log(one.step, from))) empty.push_back(empty_answer_text(one, k));
  }
  say(empty);
}

void LogProof::say_election(const Commit& one, const Election& election) {
  const ServerId i = election.leader;
  sentences.push_back(election_sentence(h, election));
  std::vector<std::string> clauses = {loss_text(one, i, last)};
  for (ServerId j = 1; j <= h.servers(); ++j) {
    const Ballot* const ballot = election.support_of(j);
    if (j == i || ballot == nullptr) continue;
    const std::size_t before = std::max<std::size_t>(ballot->cast, 1) - 1;
    const std::size_t change = last_change(one, j, last);
    if (one.is_in(log(before, j))) {
      cite.blame({ballot->cast, "voted_for"});
      clauses.push_back(
          fmt::format("n{} had the entry when it {}, at {}: its log was {}, and n{}'s was {}", j,
                      h.shows_votes() ? "voted" : "answered", h.step_and_line(ballot->cast, cite),
                      log(before, j).text(), i, log(before, i).text()));
    } else if (change > before && one.is_in(log(change, j))) {
      clauses.push_back(fmt::format("n{} took the entry only after it had supported n{}, at {}", j,
                                    i, h.step_and_cause(change, cite)));
    } else {
      clauses.push_back(loss_text(one, j, before));
    }
  }
  if (cite.add_to(sentences, clauses)) return;
  const Sentences flaws = flaw_sentences(h, {election});
  if (!flaws.empty()) return sentences.push_back(flaws.front());
  say({"none of its voters had the entry: the two quorums do not meet"});
}

// The first index at which both have an entry, and these differ; 0 if there is none.
std::size_t first_difference(const Log& one, const Log& other) {
  const std::size_t end = std::min(one.size(), other.size());
  for (std::size_t k = std::max(one.start, other.start) + 1; k <= end; ++k) {
    if (*one.find(k) != *other.find(k)) return k;
  }
  return 0;
}

}  // namespace

Sentences of_mismatched_logs(const Timeline& h) {
  LogProof p(h);
  const ServerId i = h.actor(p.last);
  for (ServerId j = 1; j <= h.servers() && i != no_server; ++j) {
    const Log& one = p.log(p.last, i);
    const Log& other = p.log(p.last, j);
    const std::size_t first = first_difference(one, other);
    std::size_t k = std::min(one.size(), other.size());
    while (first > 0 && k >= first && one.find(k)->term != other.find(k)->term) --k;
    if (first == 0 || k < first) continue;
    std::size_t since = p.last;
    while (since > 0 && p.log(since - 1, j).entries == other.entries) --since;
    p.say({fmt::format("the log of n{} has been {} since {}", j, other.text(),
                       h.step_and_cause(since, p.cite))});
    p.say({fmt::format("n{} changed its log at {}", i, p.change_text(p.last, i))});
    p.say({fmt::format(
        "both have an entry of term {} at index {}, but at index {} n{} has {} and "
        "n{} has {}",
        one.find(k)->term, k, first, j, other.find(first)->text, i, one.find(first)->text)});
    break;
  }
  return p.sentences;
}

Sentences of_incomplete_leader(const Timeline& h) {
  LogProof p(h);
  for (const Election& election : last_elections(h, h.leaders(p.last))) {
    const Log& log = p.log(p.last, election.leader);
    for (const Commit& one : p.commits) {
      if (one.term >= election.term || one.is_in(log)) continue;
      p.say_commit(one);
      p.say_election(one, election);
      p.say({fmt::format("so n{} leads term {} without that entry: its log is {}", election.leader,
                         election.term, log.text())});
      return p.sentences;
    }
  }
  return {};
}

Sentences of_diverged_data(const Timeline& h) {
  LogProof p(h);
  for (const Commit& one : p.commits) {
    for (const Commit& other : p.commits) {
      if (other.index != one.index || other.entry == one.entry) continue;
      p.say_commit(one);
      if (h.leads(other.step, other.server) && other.term > one.term) {
        p.say_election(one, h.election_of(other.server, other.step));
      }
      p.say_commit(other);
      p.say({fmt::format("so two entries are committed at index {}: {} and {}", one.index,
                         one.entry.text, other.entry.text)});
      return p.sentences;
    }
  }
  for (ServerId i = 1; i <= h.servers(); ++i) {
    const Log& log = p.log(p.last, i);
    for (const Commit& one : p.commits) {
      if (one.index > log.commit || one.is_in(log)) continue;
      p.say_commit(one);
      const std::string loss = p.loss_text(one, i, p.last);
      std::size_t since = p.last;
      while (since > 0 && p.log(since - 1, i).commit >= one.index) --since;
      p.say({!loss.empty() ? loss
                           : fmt::format("n{} raised its commit to {} at {}", i,
                                         p.log(since, i).commit, h.step_and_cause(since, p.cite))});
      p.say({fmt::format("so n{} counts {} as committed, but its log is {}", i,
                         count_text(log.commit, "entry", "entries"), log.text())});
      return p.sentences;
    }
    const auto reaches = [&](const Commit& one) { return one.index >= log.start; };
    if (p.last == 0 || log.start <= p.log(p.last - 1, i).start ||
        std::ranges::any_of(p.commits, reaches))
      continue;
    p.say({fmt::format("n{} made or took a snapshot at {}", i, p.change_text(p.last, i))});
    p.say({fmt::format("but nobody has committed an entry at index {}", log.start)});
    break;
  }
  return p.sentences;
}

Sentences of_lost_entry(const Timeline& h) {
  LogProof p(h);
  for (const Commit& one : p.commits) {
    const std::vector<ServerId> owners = p.holders(one, p.last);
    if (h.is_majority(static_cast<int>(owners.size()))) continue;
    p.say_commit(one);
    std::vector<std::string> losses;
    for (ServerId i = 1; i <= h.servers(); ++i) {
      if (p.last_change(one, i, p.last) > one.step) losses.push_back(p.loss_text(one, i, p.last));
    }
    p.say(losses);
    p.say({fmt::format("so {} {} the entry, but {}",
                       owners.empty() ? "nobody" : "only " + names_of(owners),
                       owners.size() > 1 ? "have" : "has", majority_text(h.servers()))});
    break;
  }
  return p.sentences;
}

Sentences of_rewritten_log(const Timeline& h) {
  LogProof p(h);
  for (const ServerId i : h.leaders(p.last - 1)) {
    const Log& before = p.log(p.last - 1, i);
    const Log& after = p.log(p.last, i);
    if (after.size() >= before.size() && first_difference(before, after) == 0) continue;
    p.sentences.push_back(election_sentence(h, h.election_of(i, p.last - 1)));
    p.say({fmt::format("in that term it gave up an entry at {}", p.change_text(p.last, i))});
    break;
  }
  return p.sentences;
}

Sentences of_falling_commit(const Timeline& h) {
  LogProof p(h);
  const ServerId i = h.actor(p.last);
  if (i == no_server || p.log(p.last, i).commit >= p.log(p.last - 1, i).commit) return {};
  const std::size_t before = p.log(p.last - 1, i).commit;
  std::size_t since = p.last - 1;
  while (since > 0 && p.log(since - 1, i).commit == before) --since;
  p.say({fmt::format("n{} had committed {} since {}", i, count_text(before, "entry", "entries"),
                     h.step_and_cause(since, p.cite))});
  p.cite.blame({p.last, "commit"});
  p.say({fmt::format("without a crash, its commit fell to {} at {}", p.log(p.last, i).commit,
                     h.step_and_cause(p.last, p.cite))});
  return p.sentences;
}

Sentences of_committed_entry(const Timeline& h) {
  LogProof p(h);
  if (p.commits.empty() || p.commits.back().step != p.last) return {};
  const Commit& one = p.commits.back();
  if (h.leads(p.last, one.server)) {
    p.sentences.push_back(election_sentence(h, h.election_of(one.server, p.last)));
  }
  p.say_commit(one);
  return p.sentences;
}

}  // namespace scrutineer::proofs
