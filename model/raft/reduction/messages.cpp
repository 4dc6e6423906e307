#include "model/raft/reduction/messages.h"

namespace scrutineer::raft {
namespace {

using enum MessageKind;

template <class Set>
constexpr Set only_if(bool holds, Set set) {
  return holds ? set : Set{};
}

// Such a request changes nothing at its receiver from now on. Its term is over there, or the vote
// is another's for good. (For a request that may repeat a vote, see find_idle_requests.)
inline PairSet refused_requests(const ServerSets& sets, std::size_t term,
                                const Premises& premises) {
  return columns(sets.above(term)) |
         only_if(premises.votes_are_firm, columns(sets.at(term)) & sets.refused());
}

// The same of a heartbeat. Its term is over, or its receiver follows for good.
PairSet ignored_heartbeats(const ServerSets& sets, std::size_t term, const Premises& premises) {
  const bool are_ignored = premises.heartbeats_keep_votes && premises.followers_of_a_term_stay;
  return columns(sets.above(term) | only_if(are_ignored, sets.at(term) & sets.followers));
}

ServerBits in_last_term(const ServerSets& sets, const Premises& premises) {
  return only_if(!premises.terms_go_on, sets.at(at(premises.max_term)));
}

// Drops the replies that their receiver's role and term make dead.
void drop_dead_replies(Snapshot& snapshot, std::size_t term, const Premises& premises) {
  const ServerSets& sets = snapshot.sets;
  const PairSet may_count =
      rows(premises.old_votes_die ? sets.below(term) | (sets.at(term) & sets.candidates) : 0xff);
  const PairSet is_news = only_if(premises.replies_tell_terms, rows(sets.below(term)));
  snapshot.in_flight.of(grant, term) &= may_count;
  snapshot.in_flight.of(denial, term) &= is_news | only_if(!premises.denials_only_tell, may_count);
  snapshot.in_flight.of(reject, term) &= is_news;
}

// Returns the rows of the candidates whose votes can no longer make a quorum, together with every
// vote that a request in flight may still obtain. They keep only their own.
PairSet find_hopeless(Snapshot& snapshot, LiveParts& live, const Premises& premises) {
  const ServerBytes voters = row_sizes(snapshot.gathered | live.on_the_way | live.may_grant);
  const PairSet hopeless = rows(snapshot.sets.candidates) & ~rows_from(voters, premises.quorum);
  snapshot.gathered = (snapshot.gathered & ~hopeless) | (diagonal & hopeless);
  live.on_the_way &= ~hopeless;
  live.may_grant &= ~hopeless;
  return hopeless;
}

// A request of the term in which its receiver voted for its sender repeats that vote. It is a
// probe if the vote is dead, or is in flight already and will stay so.
PairSet find_idle_requests(const Snapshot& snapshot, std::size_t term, PairSet dead_votes,
                           const Premises& premises) {
  const ServerSets& sets = snapshot.sets;
  const bool votes_stay = !premises.loses_across_cut || snapshot.are_links_settled;
  return sets.chosen & columns(sets.at(term)) &
         (~rows(sets.at(term) & sets.candidates) | dead_votes |
          only_if(votes_stay, snapshot.in_flight.of(grant, term)));
}

}  // namespace

LiveParts remove_dead_parts(Snapshot& snapshot, const Premises& premises) {
  const ServerSets sets = snapshot.sets;
  const std::size_t terms = at(premises.max_term);
  MessagePairs& in_flight = snapshot.in_flight;
  LiveParts live;
  PairSet votes = 0, may_grant = 0;
  for (std::size_t t = 1; t <= terms; ++t) {
    drop_dead_replies(snapshot, t, premises);
    live.probing_requests[t] = refused_requests(sets, t, premises);
    const PairSet standing = rows(sets.at(t) & sets.candidates);
    votes |= in_flight.of(grant, t) & standing;
    may_grant |= in_flight.of(request, t) & standing & ~live.probing_requests[t];
  }

  PairSet dead_votes =
      only_if(premises.old_votes_die && premises.voters_are_a_set, snapshot.gathered);
  live.on_the_way = only_if(premises.votes_are_a_number, votes & ~dead_votes);
  live.may_grant = only_if(premises.votes_are_a_number, may_grant);
  if (premises.votes_are_a_number) dead_votes |= find_hopeless(snapshot, live, premises);
  // Without clear_votes, gathered votes wait for the next candidacy, which the last term has not.
  const int retired = in_last_term(sets, premises) & ~sets.candidates;
  if (!premises.votes_are_cleared && premises.followers_of_a_term_stay)
    snapshot.gathered &= ~rows(retired);

  // The answer to a probe can never do anything to these askers. If a denial may count as a vote,
  // that needs a server that will not be a candidate again.
  const PairSet deaf = rows(premises.replies_tell_terms ? in_last_term(sets, premises) : 0xff);
  const PairSet deaf_to_denials =
      premises.denials_only_tell ? deaf : only_if(premises.old_votes_die, rows(retired));
  for (std::size_t t = 1; t <= terms; ++t) {
    const PairSet standing = rows(sets.at(t) & sets.candidates);
    in_flight.of(grant, t) &= ~(dead_votes & standing);
    PairSet probes = live.probing_requests[t];
    if (premises.is_duplicating && premises.votes_are_firm && premises.old_votes_die) {
      const PairSet idle = find_idle_requests(snapshot, t, dead_votes, premises);
      live.may_grant &= ~(idle & standing);
      probes |= idle;
    }
    live.probing_requests[t] = probes & (in_flight.of(request, t) &= ~(probes & deaf_to_denials));
    probes = ignored_heartbeats(sets, t, premises);
    live.probing_heartbeats[t] = probes & (in_flight.of(heartbeat, t) &= ~(probes & deaf));
  }
  return live;
}

namespace {

// Where a candidate's votes are enough, a request that can only repeat a vote is a probe, whether
// that vote is lost or not.
void ignore_repeated_votes(NormalForm& form, LiveParts& live, std::size_t term,
                           const Premises& premises) {
  const ServerSets& sets = form.snapshot.sets;
  PairSet& requests = form.snapshot.in_flight.of(request, term);
  const PairSet repeating =
      requests & form.tallies.enough & sets.chosen & rows(sets.at(term)) & columns(sets.at(term));
  if (premises.is_last(static_cast<int>(term)) || !premises.replies_tell_terms) {
    requests &= ~repeating;
    live.probing_requests[term] &= ~repeating;
  } else {
    live.probing_requests[term] |= repeating;
  }
}

void tally_votes(NormalForm& form, LiveParts& live, const Premises& premises) {
  Snapshot& snapshot = form.snapshot;
  const PairSet standing = rows(snapshot.sets.candidates);
  const PairSet counted = snapshot.gathered & standing & ~diagonal;
  const PairSet voters = counted | live.on_the_way;
  Tallies& tallies = form.tallies;
  tallies.kept = snapshot.sets.candidates;
  tallies.counted = row_sizes(counted);
  const ServerBytes on_the_way = row_sizes(live.on_the_way);
  const PairSet enough = standing & rows_from(tallies.counted + on_the_way, premises.quorum - 1);
  // The high bits keep a difference below zero from borrowing in the next byte.
  const ServerBytes needed =
      (columns(0x80 + premises.quorum - 1) - tallies.counted) ^ columns(0x80);
  tallies.enough = enough;
  tallies.on_the_way = (needed & enough) | (on_the_way & ~enough);
  tallies.asked = live.may_grant & ~enough;
  tallies.known = voters & tallies.asked;
  tallies.anonymous = row_sizes(voters & ~live.may_grant & ~enough);
  snapshot.gathered &= ~standing;
  for (std::size_t t = 1; t <= at(premises.max_term); ++t) {
    snapshot.in_flight.of(grant, t) &= ~(standing & rows(snapshot.sets.at(t)));
    if (premises.is_duplicating && premises.votes_are_firm)
      ignore_repeated_votes(form, live, t, premises);
  }
}

// Which message stands for a probe does not matter as long as it is one in this state: of term 1
// always, unless that is the receiver's own term. There a follower ignores a heartbeat, and any
// other server refuses a request.
void merge_probes(Snapshot& snapshot, const LiveParts& live, const Premises& premises) {
  MessagePairs& in_flight = snapshot.in_flight;
  PairSet probed = 0, asked = 0;
  for (std::size_t t = 1; t <= at(premises.max_term); ++t) {
    probed |= live.probing_requests[t] | live.probing_heartbeats[t];
    asked |= in_flight.of(request, t) ^= live.probing_requests[t];
    asked |= in_flight.of(heartbeat, t) ^= live.probing_heartbeats[t];
  }
  const bool follow = premises.followers_of_a_term_stay && premises.heartbeats_keep_votes;
  const PairSet ignoring =
      columns(snapshot.sets.above(1) | only_if(follow, snapshot.sets.followers));
  in_flight.of(heartbeat, 1) |= probed & ~asked & ignoring;
  in_flight.of(request, 1) |= probed & ~asked & ~ignoring;
}

// Each link keeps its number of probes. They become the first of all messages that would be probes
// and cannot be sent again. A heartbeat that its sender may send again stays as it is.
void merge_probes_delivered_once(Snapshot& snapshot, const LiveParts& live,
                                 const Premises& premises) {
  const ServerSets& sets = snapshot.sets;
  MessagePairs& in_flight = snapshot.in_flight;
  const int over = only_if(premises.followers_of_a_term_stay, sets.followers);
  PairCounts probes;
  for (std::size_t t = 1; t <= at(premises.max_term); ++t) {
    const PairSet for_good = live.probing_heartbeats[t] & ~rows(sets.at(t) & ~over);
    probes.add(live.probing_requests[t]);
    probes.add(for_good);
    in_flight.of(request, t) ^= live.probing_requests[t];
    in_flight.of(heartbeat, t) ^= for_good;
  }
  for (std::size_t t = 1; t <= at(premises.max_term); ++t) {
    in_flight.of(request, t) |=
        probes.take(rows(~sets.below(t)) & refused_requests(sets, t, premises));
    in_flight.of(heartbeat, t) |= probes.take(rows(sets.above(t) | (sets.at(t) & over)) &
                                              ignored_heartbeats(sets, t, premises));
  }
}

// Returns the replies of this term whose news a heartbeat tells too.
inline PairSet told_by_heartbeats(const Snapshot& snapshot, std::size_t term) {
  const PairSet telling =
      snapshot.in_flight.of(heartbeat, term) & columns(snapshot.sets.below(term));
  return snapshot.are_links_settled ? rows(used_columns(telling)) : transposed(telling);
}

void merge_news(NormalForm& form, const Premises& premises) {
  MessagePairs& in_flight = form.snapshot.in_flight;
  for (std::size_t t = 1; t <= at(premises.max_term); ++t) {
    PairSet news = in_flight.of(denial, t) | in_flight.of(reject, t);
    if (premises.is_duplicating) news &= ~told_by_heartbeats(form.snapshot, t);
    in_flight.of(reject, t) = 0;
    in_flight.of(denial, t) = only_if(!form.snapshot.are_links_settled, news);
    if (form.snapshot.are_links_settled) form.news |= used_rows(news) & each_byte << t;
  }
}

}  // namespace

void gather_facts(NormalForm& form, LiveParts& live, const Premises& premises) {
  if (premises.votes_are_a_number && form.snapshot.are_links_settled)
    tally_votes(form, live, premises);
  if (!premises.denials_only_tell) return;
  merge_news(form, premises);
  if (premises.is_duplicating) {
    merge_probes(form.snapshot, live, premises);
  } else {
    merge_probes_delivered_once(form.snapshot, live, premises);
  }
}

PairSet needless_replies(const Snapshot& snapshot, std::size_t term) {
  const PairSet news = snapshot.in_flight.of(denial, term);
  return rows(~snapshot.sets.below(term)) | told_by_heartbeats(snapshot, term) |
         (snapshot.are_links_settled ? used_rows(news) : news);
}

}  // namespace scrutineer::raft
