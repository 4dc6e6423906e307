// Raft's log as far as elections depend on it: requests, appends, what is decided, and whose log is
// good enough for a vote (Raft sections 5.3 and 5.4).
//
// A leader sends all entries after the first `prev`, for any `prev`: every rule for nextIndex
// chooses among these. It adds no entry by itself when it is elected; a no-op is a client's
// request.
#include <algorithm>

#include "model/raft/guard_list.h"
#include "model/raft/raft.h"

namespace scrutineer::raft {

// Raft section 5.3.
void Raft::take_request(Turn& t) const {
  Server& me = t.node();
  const ServerId i = t.me();
  kit::Entries& log = me.replica.log;
  if (!t.needs({t.that(me.role == Role::leader, "n{} is [|not ]leader", i),
                Turn::by("max_entries",
                         t.that(log.size() < settings_.max_entries,
                                "the log of n{} ({}) is [|not ]shorter than max_entries ({})", i,
                                log.size(), settings_.max_entries))})) {
    return;
  }
  log.push_back({me.term, static_cast<std::uint8_t>(i)});
}

// Raft section 5.2, Figure 2 "Leaders": AppendEntries to each server. Without logs, a heartbeat.
void Raft::send_append(Turn& t, int prev) const {
  const Server& me = t.node();
  const kit::Entries& log = me.replica.log;
  const kit::Condition leads = t.that(me.role == Role::leader, "n{} is [|not ]leader", t.me());
  const bool is_sent =
      prev == 0 ? t.needs({leads})
                : t.needs({leads, t.that(prev <= log.size(), "n{} [has|does not have] an entry {}",
                                         t.me(), prev)});
  if (!is_sent) return;
  broadcast(t, MessageType::heartbeat, me.term,
            {.prev = static_cast<std::uint8_t>(prev),
             .prev_term = log.first(prev).last_term(),
             .entries = log.after(prev),
             .commit = me.replica.commit});
}

// Raft section 5.3, Figure 2 "AppendEntries RPC", 2 to 5. The commit index never goes beyond the
// last entry that the message vouches for. A mismatch is not answered.
void Raft::take_entries(Turn& t, const Message& m) const {
  Replica& mine = t.node().replica;
  const ServerId j = t.me();
  const int p = std::min<int>(m.news.prev, mine.log.size());
  const bool fits = p == m.news.prev && mine.log.first(p).last_term() == m.news.prev_term;
  if (!t.decides(
          "takes_entries",
          {t.waived_without(
              rule("check_prev"),
              t.that(fits, "n{} [has|does not have] the preceding entries ({} up to term {})", j,
                     m.news.prev, m.news.prev_term))},
          "n{} takes the entries of n{}", j, m.from)) {
    return;
  }
  const int last = p + m.news.entries.size();
  mine.log = merged(mine.log, p, m.news.entries);
  mine.commit =
      static_cast<std::uint8_t>(std::max<int>(mine.commit, std::min<int>(m.news.commit, last)));
  t.send({MessageType::append_reply,
          m.term,
          static_cast<std::uint8_t>(j),
          m.from,
          false,
          {.match = static_cast<std::uint8_t>(last)}});
}

// The log `old` after the entries have come that follow its first p.
kit::Entries Raft::merged(const kit::Entries& old, int p, const kit::Entries& entries) const {
  kit::Entries result = old;
  int taken = 0;  // entries that it had, or does not want
  switch (guards_.truncate_rule) {
    case Truncation::conflict:
      while (taken < entries.size() && p + taken < old.size() &&
             old[p + taken + 1].term == entries[taken + 1].term) {
        ++taken;
      }
      if (taken < entries.size()) result = old.first(p + taken);
      break;
    case Truncation::always: result = old.first(p); break;  // a late message loses what came since
    case Truncation::never: break;
  }
  while (taken < entries.size() && result.size() < settings_.max_entries) {
    result.push_back(entries[++taken]);
  }
  return result;
}

// Raft sections 5.3 and 5.4.2, Figure 2 "Leaders": an entry is decided when a quorum has it, and
// only entries of one's own term are counted. The commit index moves here and nowhere else at a
// leader.
void Raft::receive_append_reply(Turn& t, const Message& m) const {
  if (steps_down(t, m, "answer")) return;
  Server& me = t.node();
  const ServerId i = t.me();
  if (!t.decides("counts",
                 {t.that(me.role == Role::leader, "n{} is [|not ]leader", i),
                  t.waived_without(rule("check_reply_term"),
                                   t.that(m.term == me.term,
                                          "the term of the answer ({}) is [|not ]that of n{} ({})",
                                          m.term, i, me.term))},
                 "n{} notes that n{} has {} entries", i, m.from, m.news.match)) {
    return;
  }
  Replica& mine = me.replica;
  mine.match.set(m.from, std::max<int>(mine.match.of(m.from), m.news.match));
  for (int k = mine.log.size(); k > mine.commit; --k) {
    int stored = 1;
    for (ServerId j = 1; j <= t.servers(); ++j) stored += j != i && mine.match.of(j) >= k ? 1 : 0;
    const int quorum = quorum_of(me);
    const bool is_decided = t.decides(
        "decides",
        {t.that(stored >= quorum,
                "the servers that have entry {} ({}) [reach|do not reach] the quorum ({})", k,
                stored, quorum),
         t.waived_without(
             rule("commit_own_term"),
             t.that(mine.log[k].term == me.term, "the entry is of [its own|an earlier] term ({})",
                    mine.log[k].term))},
        "n{} treats its first {} entries as decided", i, k);
    if (is_decided) return decide(t, k);
  }
}

void Raft::decide(Turn& t, int commit) const {
  Replica& mine = t.node().replica;
  for (int k = mine.commit + 1; k <= commit; ++k) {
    t.leave({mine.log.first(k).after(k - 1), static_cast<std::uint8_t>(k), t.node().term});
  }
  mine.commit = static_cast<std::uint8_t>(commit);
}

// Raft section 5.4.1: nobody is elected whose log lacks what a quorum has.
kit::Condition Raft::is_log_good(const Turn& t, const Message& m) const {
  const kit::Entries& log = t.node().replica.log;
  const int term = log.last_term();
  const int size = log.size();
  const bool is_longer = m.news.last_index >= size;
  const bool is_good = m.news.last_term > term || (m.news.last_term == term && is_longer);
  bool holds = is_good;
  if (guards_.check_log == LogCheck::none) holds = true;
  if (guards_.check_log == LogCheck::last_term) holds = m.news.last_term >= term;
  if (guards_.check_log == LogCheck::last_index) holds = is_longer;
  return t.under(rule("check_log"),
                 t.that(holds,
                        "the log of n{} ({} up to term {}) is [good enough|behind] for n{}, which "
                        "has {} up to term {}",
                        m.from, m.news.last_index, m.news.last_term, t.me(), size, term));
}

}  // namespace scrutineer::raft
