#include "traces/raft/surroundings.h"

#include <algorithm>
#include <bit>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/setting_table.h"
#include "traces/proofs/elections.h"

namespace scrutineer::raft {
namespace {

using mitigations::Fencing;
using mitigations::Lock;
using mitigations::Member;
using mitigations::Operator;
using mitigations::Store;

// A step with what it read and wrote.
class Remarks {
 public:
  Remarks(const served::Settings& settings, const served::State& before,
          const served::Action& action, const served::State& after, std::vector<std::string>& all)
      : settings_(settings_of(settings.values)),
        codec_(settings.rules->extent()),
        before_(before),
        action_(action),
        after_(after),
        all_(all) {}

  void add(std::string_view name) {
    if (name == "Tick") add_tick();
    if (name == "ReceiveWrite") add_write(codec_.write(action_.message).value());
    if (name == "RemovePeer") {
      all_.push_back(fmt::format("the operator tells {} that {} is gone", name_of(action_.server),
                                 name_of(action_.peer)));
    }
    if (name == "Repair") add_repair(static_cast<ServerId>(std::bit_width(action_.chosen.mask())));
    if (after_.seen != before_.seen) {
      all_.emplace_back("the alert rings: several servers lead");
    }
  }

 private:
  [[nodiscard]] Member member(const served::State& state, ServerId i) const {
    return codec_.member(state.node[at(i)]);
  }

  void add_tick() {
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      const Member was = member(before_, i);
      const Member is = member(after_, i);
      if (action_.chosen.contains(i)) {
        all_.push_back(fmt::format("the clock of {} misses this tick", name_of(i)));
      } else if (was.lease.left > 0 && is.lease.left == 0) {
        all_.push_back(
            fmt::format("{} no longer believes in lease #{}", name_of(i), was.lease.epoch));
      }
      if (was.token_left > 0 && is.token_left == 0) {
        all_.push_back(fmt::format("the token of {} expires", name_of(i)));
      }
    }
    const Lock lock = codec_.service<Lock>(before_.service[0]);
    if (lock.left > 0 && codec_.service<Lock>(after_.service[0]).left == 0) {
      all_.push_back(fmt::format("lease #{} of {} ends at the lock service", lock.epoch,
                                 name_of(lock.holder)));
    }
  }

  void add_write(const mitigations::Write& write) {
    const std::string what =
        fmt::format("write {} of {}, marked #{}", write.n, name_of(write.from), write.token);
    const int highest = codec_.service<Store>(before_.service[1]).highest;
    const int left = member(before_, write.from).token_left;
    const Fencing fencing = settings_.mitigations.fencing;
    if (fencing == Fencing::expiring && left == 0) {
      return all_.push_back(fmt::format("the store refuses {}: it has no live token", what));
    }
    if (fencing == Fencing::monotonic && write.token < highest) {
      return all_.push_back(fmt::format("the store refuses {}: below #{}", what, highest));
    }
    std::string text = fmt::format("the store takes {}", what);
    if (has_tokens(settings_.mitigations)) {
      text += fmt::format(" (its token has {} left)", counted(left, "tick"));
    }
    if (write.token < highest) text += fmt::format(", after #{}  <- stale", highest);
    all_.push_back(std::move(text));
  }

  void add_repair(ServerId kept) {
    const int term = member(before_, kept).server.term;
    std::vector<std::string> stopped;
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      const Server was = member(before_, i).server;
      if (!was.up || member(after_, i).server.up) continue;
      stopped.push_back(fmt::format("{} of term {}", name_of(i), was.term));
    }
    const bool is_newer = codec_.service<Operator>(after_.service[2]).misrepaired &&
                          !codec_.service<Operator>(before_.service[2]).misrepaired;
    all_.push_back(fmt::format("the operator keeps {} of term {} and stops {}{}", name_of(kept),
                               term, fmt::join(stopped, " and "),
                               is_newer ? "  <- a newer leader" : ""));
  }

  Settings settings_;
  Codec codec_;
  const served::State& before_;
  const served::Action& action_;
  const served::State& after_;
  std::vector<std::string>& all_;
};

}  // namespace

std::string belongings_text(const Member& member, bool is_brief) {
  std::string text;
  if (member.reply.epoch > 0) {
    text += fmt::format("{}#{}", is_brief ? " ?" : " granted ", member.reply.epoch);
  }
  const mitigations::Lease& lease = member.lease;
  if (lease.left > 0 || lease.lag > 0) text += is_brief ? " " : " lease ";
  if (lease.left > 0) text += fmt::format("#{}:{}", lease.epoch, lease.left);
  if (lease.lag > 0) text += fmt::format("+{}", lease.lag);
  if (member.token_left > 0) {
    text += fmt::format("{}{}", is_brief ? " T" : " token:", member.token_left);
  }
  return text;
}

std::string belongings_key(const Settings& settings, bool is_brief) {
  std::string key;
  if (settings.mitigations.leases) {
    key += "; #1:2 lease 1 with 2 ticks left, +1 a tick missed by the clock";
    key += fmt::format("; {}#1 the answer is on its way", is_brief ? "?" : "granted ");
  }
  if (has_tokens(settings.mitigations))
    key += fmt::format("; {} a token with 2 ticks left", is_brief ? "T2" : "token:2");
  if (settings.mitigations.max_removals > 0) key += "; -n2 heard that n2 is gone";
  return key;
}

std::string lock_text(const Lock& lock, bool is_brief) {
  if (lock.left > 0) {
    return fmt::format("{}{} #{}:{}", name_of(lock.holder), is_brief ? "" : " has", lock.epoch,
                       lock.left);
  }
  return lock.epoch > 0 && !is_brief ? fmt::format("free after #{}", lock.epoch) : "free";
}

std::string store_text(const Store& store, bool is_brief) {
  if (store.highest == 0) return "empty";
  return fmt::format("{}#{}{}", is_brief ? "" : "saw ", store.highest,
                     store.stale ? (is_brief ? " stale" : ", stale") : "");
}

std::string operator_text(const Operator& op) {
  std::vector<std::string> done;
  if (op.removals > 0) done.push_back(fmt::format("removed {}", op.removals));
  if (op.repairs > 0) done.push_back(fmt::format("repaired {}", op.repairs));
  return done.empty() ? "idle" : fmt::format("{}", fmt::join(done, ", "));
}

void add_surroundings_remarks(const served::Settings& settings, const served::State& before,
                              const served::Action& action, const served::State& after,
                              std::vector<std::string>& remarks) {
  Remarks(settings, before, action, after, remarks)
      .add(settings.machine->kinds().names[action.kind]);
}

namespace {

// The last step up to `k` whose action is such; 0 if none is.
template <class IsWanted>
std::size_t last_step(std::size_t k, const IsWanted& is_wanted) {
  while (k > 0 && !is_wanted(k)) --k;
  return k;
}

std::size_t last_around(const History& h, std::size_t k, std::string_view name, ServerId server) {
  return last_step(k, [&](std::size_t s) { return h.is(s, name, server); });
}

// The leader that an operator keeps.
ServerId kept_by(const kit::Action& repair) {
  return static_cast<ServerId>(std::bit_width(repair.chosen.mask()));
}

// The servers that lead and believe that they hold the lease, ascending.
std::vector<ServerId> believers_at(const History& h, std::size_t k) {
  std::vector<ServerId> believers;
  for (const ServerId i : h.leaders(k)) {
    if (h.server(k, i).up && h.member(k, i).lease.left > 0) believers.push_back(i);
  }
  return believers;
}

// A leader, and a live server that is more than one term ahead of it; `no_server` twice if none is.
std::pair<ServerId, ServerId> leader_and_server_ahead(const History& h) {
  const std::size_t last = h.length();
  for (const ServerId leader : h.leaders(last)) {
    for (ServerId i = 1; i <= h.settings().servers; ++i) {
      const Server& other = h.server(last, i);
      if (other.up && other.term > h.server(last, leader).term + 1) return {leader, i};
    }
  }
  return {no_server, no_server};
}

std::string ticks(int count) { return counted(count, "tick"); }

// A holder: when it asked, when the answer came, the ticks in between and those it missed.
struct Holding {
  ServerId server = no_server;
  mitigations::Lease lease;
  std::size_t asked = 0;
  std::size_t received = 0;
  std::vector<std::size_t> waited;  // ticks while the answer was on its way
  std::vector<std::size_t> missed;  // ticks that its clock slept through since
};

Holding holding_of(const History& h, ServerId i) {
  Holding holding;
  holding.server = i;
  holding.lease = h.member(h.length(), i).lease;
  holding.received = last_around(h, h.length(), "ReceiveLease", i);
  holding.asked = last_around(h, holding.received, "Acquire", i);
  for (std::size_t k = holding.asked + 1; k <= h.length(); ++k) {
    if (!h.is(k, "Tick")) continue;
    if (k < holding.received) {
      holding.waited.push_back(k);
    } else if (h.action(k).chosen.contains(i)) {
      holding.missed.push_back(k);
    }
  }
  return holding;
}

Sentence holding_sentence(const History& h, const Holding& one) {
  Citations cite = h.citations();
  return cite.sentence(fmt::format(
      "{} asked for lease #{} at {} and got the answer at {}; by its clock {} left after {}.",
      name_of(one.server), one.lease.epoch, cite.step(one.asked), cite.step(one.received),
      ticks(one.lease.left) + (one.lease.left == 1 ? " is" : " are"), cite.step(h.length())));
}

// For the lock service the earlier lease had ended, and why its holder does not know.
Sentences end_sentences(const History& h, const Holding& one) {
  Sentences sentences;
  Citations cite = h.citations();
  const std::size_t ended = last_step(h.length(), [&](std::size_t k) {
    const mitigations::Lock before = h.lock(k - 1);
    return before.epoch == one.lease.epoch && before.left > 0 && h.lock(k).left == 0;
  });
  if (ended > 0) {
    sentences.push_back(cite.sentence(fmt::format("For the lock service lease #{} ended at {}.",
                                                  one.lease.epoch, cite.step(ended))));
  }
  if (!one.missed.empty()) {
    sentences.push_back(cite.sentence(
        fmt::format("The clock of {} missed the {} at {}.", name_of(one.server),
                    one.missed.size() == 1 ? "tick" : "ticks", cite.steps(one.missed))));
  }
  const bool counts_late = h.settings().mitigations.lease_from == mitigations::LeaseFrom::reply;
  if (counts_late && !one.waited.empty()) {
    sentences.push_back(cite.sentence(fmt::format(
        "The {} at {} passed while the answer was on its way, and {} counts from its arrival.",
        one.waited.size() == 1 ? "tick" : "ticks", cite.steps(one.waited), name_of(one.server))));
  }
  return sentences;
}

Sentences lease_exclusive(const History& h) {
  const auto believers = believers_at(h, h.length());
  if (believers.size() < 2) return {};
  Holding early = holding_of(h, believers[0]);
  Holding late = holding_of(h, believers[1]);
  if (late.asked < early.asked) std::swap(early, late);
  Sentences sentences = {holding_sentence(h, early)};
  for (Sentence& one : end_sentences(h, early)) sentences.push_back(std::move(one));
  sentences.push_back(holding_sentence(h, late));
  return sentences;
}

// "lease #1", "term 1": what a write's mark is the number of.
std::string mark_text(const Settings& settings, int token) {
  return fmt::format("{}{}", settings.mitigations.leases ? "lease #" : "term ", token);
}

Sentence token_sentence(const History& h, const mitigations::Write& write) {
  const std::size_t last = h.length();
  Citations cite = h.citations();
  const Fencing fencing = h.settings().mitigations.fencing;
  if (fencing != Fencing::expiring) {
    return cite.sentence("The store ignores marks: it takes every write that arrives.");
  }
  const std::size_t registered = last_around(h, last, "RegisterToken", write.from);
  return cite.sentence(
      fmt::format("The store checks only that the sender's token is live: {} registered one at {}, "
                  "with {} left at {}. This kind of token says who writes, but not when.",
                  name_of(write.from), cite.step(registered),
                  ticks(h.member(last - 1, write.from).token_left), cite.step(last)));
}

Sentences no_stale_write(const History& h) {
  const std::size_t last = h.length();
  const mitigations::Write write = h.write(last);
  const int highest = h.store(last - 1).highest;
  const std::size_t taken = last_step(last - 1, [&](std::size_t k) {
    return h.store(k - 1).highest != highest && h.store(k).highest == highest;
  });
  if (taken == 0) return {};
  const mitigations::Write newer = h.write(taken);
  Citations cite = h.citations();
  const std::size_t sent = h.sent_at(last);
  const std::size_t newer_sent = h.sent_at(taken);
  Sentences sentences;
  sentences.push_back(
      cite.sentence(fmt::format("{} sent write {} at {}, under {}.", name_of(write.from), write.n,
                                cite.step(sent), mark_text(h.settings(), write.token))));
  sentences.push_back(cite.sentence(fmt::format(
      "{} sent write {} at {}, under {}, and the store took it at {}.", name_of(newer.from),
      newer.n, cite.step(newer_sent), mark_text(h.settings(), newer.token), cite.step(taken))));
  sentences.push_back(cite.sentence(
      fmt::format("Write {} was late: it arrived at {}, and the store took it after one of {}.",
                  write.n, cite.step(last), mark_text(h.settings(), highest))));
  sentences.push_back(token_sentence(h, write));
  return sentences;
}

Sentences repair_keeps_newest(const History& h) {
  const std::size_t last = h.length();
  const ServerId kept = kept_by(h.action(last));
  Sentences sentences = {election_sentence(h, h.election_of(kept, last - 1))};
  Citations cite = h.citations();
  std::vector<std::string> stopped;
  for (ServerId i = 1; i <= h.settings().servers; ++i) {
    if (!h.server(last - 1, i).up || h.server(last, i).up) continue;
    sentences.push_back(election_sentence(h, h.election_of(i, last - 1)));
    stopped.push_back(fmt::format("{} of term {}", name_of(i), h.server(last - 1, i).term));
  }
  sentences.push_back(
      cite.sentence(fmt::format("At {} the operator kept {} of term {} and stopped {}, although a "
                                "term later than the term of {} had elected a leader.",
                                cite.step(last), name_of(kept), h.server(last - 1, kept).term,
                                listed(stopped), name_of(kept))));
  return sentences;
}

Sentence nothing_wrong_sentence(const History& h) {
  Citations cite = h.citations();
  return cite.sentence(fmt::format(
      "So the alert rings, and nothing is wrong: up to {} no term has elected two servers.",
      cite.step(h.length())));
}

Sentences no_false_alarm(const History& h) {
  Sentences sentences = election_sentences(h, last_elections(h, h.leaders(h.length())));
  sentences.push_back(nothing_wrong_sentence(h));
  return sentences;
}

Sentences no_false_term_alarm(const History& h) {
  const std::size_t last = h.length();
  const auto [leader, ahead] = leader_and_server_ahead(h);
  if (leader == no_server) return {};
  Sentences sentences = {election_sentence(h, h.election_of(leader, last))};
  Citations cite = h.citations();
  sentences.push_back(cite.sentence(
      fmt::format("{} entered term {} at {}, more than one ahead of term {}.", name_of(ahead),
                  h.server(last, ahead).term, cite.step(h.term_since(ahead, h.length())),
                  h.server(last, leader).term)));
  sentences.push_back(nothing_wrong_sentence(h));
  return sentences;
}

// Why nobody noticed: the leaders of the disputed term led one after the other.
Sentences silence_sentences(const History& h) {
  const std::vector<Election> rivals = proofs::rivals(h);
  Sentences sentences = proofs::elections_proof(h, rivals);
  for (const Election& e : rivals) {
    const auto is_over = [&](std::size_t k) { return h.server(k, e.leader).role != Role::leader; };
    std::size_t over = e.step;
    while (over <= h.length() && !is_over(over)) ++over;
    if (over > h.length()) continue;
    Citations cite = h.citations();
    sentences.push_back(cite.sentence(fmt::format("{} led only from {} to {}.", name_of(e.leader),
                                                  cite.step(e.step), cite.step(over))));
  }
  Citations cite = h.citations();
  sentences.push_back(cite.sentence(fmt::format(
      "Up to {} no two servers led at once, so the alert never rang.", cite.step(h.length()))));
  return sentences;
}

std::string tick_difference(const served::Fork& fork, const std::string& at) {
  if (!fork.is_possible()) {
    return fmt::format("no lease is left that the tick at {} could count down", at);
  }
  std::vector<ServerId> late;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (fork.action().chosen.contains(i)) late.push_back(i);
  }
  if (late.empty()) return fmt::format("the answer on its way loses the tick at {}", at);
  return fmt::format("the clock of {} does not miss the tick at {}", names_of(late), at);
}

}  // namespace

Sentences surroundings_proof(const History& h, std::string_view property) {
  if (property == "lease_exclusive") return lease_exclusive(h);
  if (property == "no_stale_write") return no_stale_write(h);
  if (property == "repair_keeps_newest") return repair_keeps_newest(h);
  if (property == "no_false_alarm") return no_false_alarm(h);
  if (property == "no_false_term_alarm") return no_false_term_alarm(h);
  if (property == "alarm_catches") return silence_sentences(h);
  return {};
}

std::string surroundings_ending(std::string_view property, const History& there) {
  if (property == "lease_exclusive") {
    const auto believers = believers_at(there, there.length());
    if (believers.empty()) return "nobody believes that it holds the lease";
    return fmt::format("only {} believes that it holds the lease", name_of(believers[0]));
  }
  if (property == "no_stale_write") return "no stale write has been taken";
  if (property == "repair_keeps_newest") return "no newer leader has been stopped";
  if (property == "no_false_alarm" || property == "no_false_term_alarm") {
    return "the alert is not false";
  }
  if (property == "two_leaders_at_most") return "there are not three leaders";
  if (property == "alarm_catches") return "no term has two leaders that the alert missed";
  return "";
}

std::string surroundings_difference(const served::Fork& fork, const History& here,
                                    const std::string& at) {
  const std::size_t k = fork.step();
  if (here.is(k, "Tick")) return tick_difference(fork, at);
  if (here.is(k, "ReceiveWrite")) {
    const mitigations::Store before = here.store(k - 1);
    const mitigations::Store after = here.store(k);
    const bool was_taken = after.highest != before.highest || after.stale != before.stale;
    const mitigations::Write write = here.write(k);
    return fmt::format("the store {} write {} of {} at {}", was_taken ? "refuses" : "takes",
                       write.n, name_of(write.from), at);
  }
  if (here.is(k, "RemovePeer")) {
    return fmt::format("the operator does not tell {} that {} is gone at {}",
                       name_of(fork.action().server), name_of(fork.action().peer), at);
  }
  if (here.is(k, "Repair")) {
    return fmt::format("the operator does not keep {} at {}", name_of(kept_by(fork.action())), at);
  }
  return "";
}

}  // namespace scrutineer::raft
