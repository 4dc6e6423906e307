#include "programs/simulation/runs/peer_faults.h"

#include <algorithm>

#include "programs/simulation/runs/baseline.h"
#include "programs/simulation/runs/mutual_waits.h"
#include "programs/simulation/runs/peer_driver.h"
#include "programs/simulation/runs/workload.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;
using recovery::NodeStatus;

// A fault that hits one node at one moment.
enum class Strike : std::uint8_t {
  isolation,
  one_way_isolation,
  cut_link,
  lost_kinds,  // Some kinds of message are lost for a while, such as appends but not votes.
  pause,
  early_timeout,
  crash,
  crash_inside,
  failed_write,
  signal,
  preemption,
};

// All chances are in percent. Changing any number in this file changes which runs a seed gives.
struct PeerProfile {
  std::vector<Strike> strikes;
  int length;  // The faults last this many times as long as an election.
  Time strike_gap, write_gap, latency, time_to_fail;
  int at_leader, at_term, at_entry, at_commit;  // A strike follows each event with this chance.
  int loss, lateness, duplicate, failed_dial;
  int loss_of_kinds;  // This chance applies to a quarter of the kinds of message.
  int preemption;     // A step may be preempted at the places of this run.
  bool reorders, has_slow_clock, ends_at_rare_shape;
  bool shapes_have_event;  // A shape also says which kind of event has led to it.
  int idle_steps_max;      // With 0, a run may stay idle.
  std::uint32_t salt;      // It picks the kinds of message and the places of this run.

  PeerProfile(Chance& chance, Time election) {
    const auto maybe = [&](std::initializer_list<int> odds) {
      return chance.percent(50) ? chance.one_of(odds) : 0;
    };
    for (int k = 0; k <= static_cast<int>(Strike::preemption); ++k) {
      if (chance.percent(50)) strikes.push_back(static_cast<Strike>(k));
    }
    length = chance.one_of({6, 12, 25, 50});
    strike_gap = election * chance.one_of({7, 20, 40}) / 10;
    write_gap = election * chance.one_of({15, 50, 300}) / 100;
    latency = election / chance.one_of({500, 50, 10});
    time_to_fail = election * chance.one_of({1, 1, 5, 5, 30, 1000}) / 10;
    at_leader = maybe({30, 80});
    at_term = maybe({12, 30});
    at_entry = maybe({10, 25});
    at_commit = maybe({10, 25});
    loss = maybe({1, 5, 20});
    lateness = maybe({1, 5, 20});
    duplicate = maybe({1, 5, 15});
    failed_dial = maybe({0, 5, 30});
    loss_of_kinds = maybe({50, 90, 100});
    preemption = maybe({10, 50});
    reorders = chance.percent(50);
    has_slow_clock = chance.percent(20);
    ends_at_rare_shape = chance.percent(50);
    shapes_have_event = chance.percent(50);
    idle_steps_max = chance.one_of({0, 6, 12, 30});
    salt = chance.seed();
  }
};

class PeerFaults final : PeerDriver {
 public:
  PeerFaults(Cluster& its_cluster, Time its_election, std::uint64_t seed, const Knowledge& known,
             const Avoided& avoided)
      : PeerDriver(its_cluster, its_election, seed),
        known_(known),
        avoided_(avoided),
        workload_(its_cluster, seed) {
    faults_max_ = avoided.faults_max;
    // Nodes that start together time out together, which splits the vote.
    if (chance.percent(30)) clocks_.fill({});
  }

  FaultsOutcome run() && {
    constexpr std::uint64_t steps_of_election = 40;
    constexpr std::uint64_t silent_timers_of_step = 20;
    start_all();
    bool ends_at_wrong_read = false;  // A later write would hide a loss from the last reads.
    if (cluster[1].view.has_members || cluster[1].takes_clients) {
      flaps_ = chance.one_of({0, 0, 2, 6});
      ends_at_wrong_read = setup.asks_last_reads && chance.percent(70);
      if (chance.percent(50)) form_cluster();
    }
    if (blocks_calls_) flaps_ = setup.servers - 1;
    const Time begin = cluster.now;
    if (profile_.has_slow_clock && spend(Fault::slow_clock)) {
      const ServerId i = any_node();
      clocks_[at(i)].slowdown = 100 + chance.below(100 * (setup.slowdown_max - 1) + 1);
    }
    repeat(profile_.strike_gap, [this] { strike(likely_leader(60)); });
    repeat(profile_.write_gap, [this] { write_somewhere(); });
    const std::uint64_t depth_max =
        std::min(setup.depth_max, steps_of_election * at(profile_.length));
    while (depth_ < depth_max &&
           cluster.steps.size() < steps_to_form_ + silent_timers_of_step * depth_max &&
           !(ends_at_wrong_read && !cluster.clients.history.is_linearizable()) &&
           outcome_.pair.is_empty() && cluster.is_within_bounds() &&
           advance(begin + election * profile_.length)) {
    }
    outcome_.mutual_wait = mutual_waits_.warning;
    return std::move(outcome_);
  }

 private:
  struct Cut {
    Time until{};
    bool keeps_messages = false;  // They arrive when the cut heals.
    bool spares_replies = false;
  };
  // These faults wait for a step that can have them.
  struct Armed {
    Time crash_until{}, write_until{}, preempt_until{};
    Twist preemption = {};
  };
  struct Preempted {
    std::uint32_t cause;
    NodeStatus status;
    bool waits_to_lead;
  };

  // Both arguments are in percent of an election.
  [[nodiscard]] Time some_time(int least, int most) {
    return chance.between(election * least / 100, election * most / 100);
  }
  [[nodiscard]] Time soon() {
    return chance.percent(50) ? Time() : chance.between(profile_.latency / 4, 4 * profile_.latency);
  }
  [[nodiscard]] ServerId other_than(ServerId i) {
    return 1 + (i + chance.below(setup.servers - 1)) % setup.servers;
  }
  [[nodiscard]] Time time_to_fail() override {
    return chance.between(profile_.time_to_fail / 2, profile_.time_to_fail);
  }
  [[nodiscard]] Time downtime() override { return chance.between(election / 300, 4 * election); }

  void repeat(Time gap, const std::function<void()>& action) {
    after(chance.up_to(2 * gap), [this, gap, action] {
      action();
      repeat(gap, action);
    });
  }

  // Faults from the first moment on would seldom let all nodes join.
  void form_cluster() {
    const FaultCounts faults_max = std::exchange(faults_max_, {});
    is_forming_ = true;
    await_members(*this);
    std::tie(faults_max_, is_forming_) = std::pair(faults_max, false);
    steps_to_form_ = cluster.steps.size();
    if (flaps_ > 0 && !cluster.leaders().empty()) flap(cluster.leaders()[0]);
  }

  // ---- steps

  bool take(Step step) override {
    const ServerId i = step.node;
    if (const Time left = clocks_[at(i)].paused_until - cluster.now;
        left > Time() && step.kind != Kind::crash) {
      // After a pause, either the timers or the messages come first.
      after(left + Time(profile_.salt % 2), [this, step] { (void)take(step); });
      return true;
    }
    if (step.kind != Kind::crash) add_twist(step);
    const NodeStatus before = cluster.statuses[at(i)];
    const std::size_t sent_before = cluster.messages.size(), results = cluster.results.size();
    mutual_waits_.before(step);
    if (!PeerDriver::take(std::move(step))) return false;
    const Step& taken = cluster.steps.back();
    mutual_waits_.after(taken);
    if (!cluster[i].is_up) armed_[at(i)] = {};
    if (taken.twist.failure == kit::StepVariant::failed_write) armed_[at(i)].write_until = {};
    plan_resumes(taken, before);
    if (is_forming_) return true;
    aim_clients(i, before, results);
    const bool has_news = before != cluster.statuses[at(i)];
    if (!has_news && taken.kind == Kind::timer && cluster.messages.size() == sent_before)
      return true;
    ++depth_;
    if (has_news) {
      idle_steps_ = 0;
      aim_at(i, before);
      end_at_rare_shape(i);
    } else if (++idle_steps_ == profile_.idle_steps_max * setup.servers / 3) {
      after({}, [this] { end_idleness(); });
    }
    return true;
  }

  void add_twist(Step& step) {
    constexpr std::size_t preempted_max = 2;
    constexpr std::uint32_t places_of_run = 8;
    const Armed& armed = armed_[at(step.node)];
    if (may(Fault::preemption) && cluster[step.node].preempted.size() < preempted_max) {
      if (cluster.now < armed.preempt_until) {
        step.twist = armed.preemption;
      } else if (chance.percent(profile_.preemption)) {
        step.twist = {profile_.salt, places_of_run};
      }
    }
    add_failure(step, cluster.now < armed.write_until ? 100 : 0, profile_.failed_dial);
    step.twist.has_crash_point = step.kind != Kind::start && cluster.now < armed.crash_until &&
                                 may(Fault::crash) && chance.percent(50);
  }

  // A race does the most harm if the thread goes on under another role or term.
  void plan_resumes(const Step& taken, const NodeStatus& before) {
    const ServerId i = taken.node;
    const NodeStatus& now = cluster.statuses[at(i)];
    const auto resume = [&](std::uint32_t cause, Time delay) {
      after(delay,
            [this, i, cause] { (void)take({.kind = Kind::resume, .node = i, .cause = cause}); });
    };
    if (cluster[i].preempted.contains(taken.id)) {
      const bool is_long = chance.percent(80);
      resume(taken.id, is_long ? some_time(200, 800) : some_time(1, 100));
      if (is_long)
        preempted_[at(i)].push_back(
            {taken.id, chance.percent(80) ? now : before, chance.percent(25)});
    }
    std::erase_if(preempted_[at(i)], [&](const Preempted& one) {
      const bool has_moved =
          cluster[i].view.has_term ? now.term != one.status.term : now.role != one.status.role;
      if (!has_moved || (one.waits_to_lead && !now.leads())) return false;
      resume(one.cause, chance.between(election / 2000, election / 2));
      return true;
    });
  }

  // ---- messages

  void carry(std::size_t message) override {
    const bool is_late = chance.percent(profile_.lateness) && spend(Fault::late_message);
    Time delay =
        is_late ? some_time(10, 400) : chance.between(profile_.latency / 4, profile_.latency);
    if (!may(Fault::reordering) || !(is_late || profile_.reorders))
      delay = in_order(cluster.messages[message], delay);
    after(delay, [this, message] { arrive_or_not(message); });
  }

  void arrive_or_not(std::size_t message) {
    const Message& one = cluster.messages[message];
    const auto is_picked = [&](std::uint32_t salt) { return hash_of(salt, one.kind) % 4 == 0; };
    const auto again = [this, message] { arrive_or_not(message); };
    const Cut& cut = cluster.now < lost_kinds_.until && is_picked(kinds_salt_)
                         ? lost_kinds_
                         : cuts_[at(one.from)][at(one.to)];
    if (cluster.now < cut.until && !(cut.spares_replies && one.reply_to))
      return cut.keeps_messages ? after(cut.until - cluster.now, again) : lose(message);
    const bool is_unlucky = chance.percent(profile_.loss) ||
                            (is_picked(profile_.salt) && chance.percent(profile_.loss_of_kinds)) ||
                            avoided_.deliveries.contains(cluster.delivery_kind(one));
    if (is_unlucky && spend(Fault::lost_message)) return lose(message);
    arrive(message);
    if (!one.reply_to && chance.percent(profile_.duplicate) && spend(Fault::duplicate))
      after(chance.percent(50) ? soon() : some_time(1, 400), again);
  }

  // ---- when faults come

  void aim_at(ServerId i, const NodeStatus& before) {
    const NodeStatus& now = cluster.statuses[at(i)];
    const bool is_elected = now.leads() && !before.leads();
    const bool has_committed = now.leads() && now.commit > before.commit;
    for (int writes = is_elected ? 2 : has_committed ? 1 : 0; writes > 0; --writes) {
      if (chance.percent(40)) after(soon(), [this] { write_somewhere(); });
    }
    if (is_elected && flaps_ > 0) flap(i);
    int odds = has_committed ? profile_.at_commit : 0;
    if (now.leads() && now.entries > before.entries) odds = profile_.at_entry;
    if (now.term > before.term) odds = profile_.at_term;
    if (cluster.now < last_aim_ + election / 2) odds = 0;
    if (!chance.percent(is_elected ? profile_.at_leader : odds)) return;
    last_aim_ = cluster.now;
    after(soon(), [this, i] { strike(i); });
  }

  // Deposes a leader, often while its code still reacts to the election. Nobody hears it for a
  // moment, and another node times out.
  void flap(ServerId leader) {
    --flaps_;
    after(chance.percent(50) ? Time() : some_time(1, 100), [this, leader] {
      if (!cluster.leads(leader) || setup.servers < 2) return;
      if (cluster[leader].takes_clients && chance.percent(40)) return outlast_lease(leader);
      if (!spend(Fault::partition)) return;
      if (blocks_calls_) return block_calls_to(leader);
      heal();
      const bool may_jump = may(Fault::clock_jump);
      const Cut cut{cluster.now + (may_jump ? some_time(20, 100) : some_time(200, 400)),
                    setup.bounds.has_queues()};
      for (Cut& one : cuts_[at(leader)]) {
        if (one.until < cluster.now) one = cut;
      }
      time_out_early(other_than(leader));
    });
  }

  // As behind a firewall, the leader can call others, but nobody can call it. So it learns of its
  // successor from a reply alone, which takes other code than a call does.
  void block_calls_to(ServerId leader) {
    for (auto& from : cuts_) from[at(leader)] = {.until = Time::max(), .spares_replies = true};
    time_out_early(other_than(leader));
  }

  // The leader still trusts its lease while its successor takes writes.
  void outlast_lease(ServerId leader) {
    const Time end = cluster.now + some_time(200, 400);
    Clock& clock = clocks_[at(leader)];
    if (chance.percent(50) && clock.paused_until < cluster.now && spend(Fault::pause)) {
      clock.paused_until = end;
    } else if (may(Fault::partition) && spend(Fault::slow_clock)) {
      set_clock(leader, clock.at_time(cluster.now), 100 * setup.slowdown_max);
      partition(Strike::isolation, leader, {end, setup.bounds.has_queues()});
    }
  }

  // A node that fails just after it has acknowledged a write may take the write with it.
  void aim_clients(ServerId i, const NodeStatus& before, std::size_t known_results) {
    for (const Step& one : workload_.after_step(i, before))
      after(soon(), [this, one] { (void)take(one); });
    const bool has_acknowledged =
        cluster.results.size() > known_results && cluster.results.back().operation.is_put();
    if (has_acknowledged && chance.percent(profile_.at_leader / 2))
      after(soon(), [this, i] { strike(i); });
  }

  void end_idleness() {
    const int choice = chance.below(4);
    if (choice == 0) {
      write_somewhere();
    } else if (choice == 1) {
      for (ServerId i = 1; i <= setup.servers; ++i) (void)take({Kind::start, i});
      heal();
    } else {
      inflict(may(Fault::clock_jump) ? Strike::early_timeout : Strike::isolation, any_node());
    }
    idle_steps_ = 0;
  }

  // A bug of recovery often needs one shape, which seldom lasts until the faults end by themselves.
  void end_at_rare_shape(ServerId i) {
    const auto order = [](std::uint64_t a, std::uint64_t b) { return a < b ? 0 : a == b ? 1 : 2; };
    for (ServerId j = 1; j <= setup.servers && outcome_.pair.is_empty(); ++j) {
      if (j == i || !cluster[i].is_up || !cluster[j].is_up) continue;
      const View &own = cluster[i].view, &other = cluster[j].view;
      const NodeStatus &a = own.status, &b = other.status;
      const std::uint64_t shape = hash_of(
          kit::hash_of_text(own.role), kit::hash_of_text(other.role), order(a.term, b.term),
          order(a.entries, b.entries), order(a.last_term, b.last_term), own.log_start > b.entries);
      // The kind of event tells of hidden state, such as a timer that only some events restart.
      const std::uint64_t with_event = hash_of(shape, cluster[i].last_change);
      const bool is_new = outcome_.shapes.insert(shape).second;
      const bool has_new_event = outcome_.shapes.insert(with_event).second;
      const bool is_rare =
          profile_.shapes_have_event ? has_new_event && picks(with_event) : is_new && picks(shape);
      if (!is_rare || !profile_.ends_at_rare_shape) continue;
      outcome_.pair.insert(i);
      outcome_.pair.insert(j);
    }
  }

  // A shape that one run in 50 meets is always picked, and one that all runs meet hardly ever.
  [[nodiscard]] bool picks(std::uint64_t shape) {
    const auto known = known_.shapes.find(shape);
    if (known == known_.shapes.end()) return chance.percent(50);
    const auto percent = static_cast<int>(100 * known->second / known_.runs);
    return chance.below(1 + percent * percent / 5) == 0;
  }

  // ---- the faults

  // Long logs slow every step down, and show few further bugs.
  void write_somewhere() {
    constexpr int writes_max = 16;
    const ServerId i = likely_leader(100);
    if (writes_ < writes_max && write(i)) ++writes_;
    for (const Step& one : workload_.routine()) (void)take(one);
    if (cluster[i].inputs.empty()) return;
    if (const std::string name = chance.one_of(cluster[i].inputs); name != "write")
      (void)take({.kind = Kind::input, .node = i, .input = name});
  }

  void strike(ServerId i) {
    if (!profile_.strikes.empty()) inflict(chance.one_of(profile_.strikes), i);
  }

  void inflict(Strike kind, ServerId i) {
    const Cut cut{cluster.now + some_time(50, 500),
                  setup.bounds.has_queues() || chance.percent(30)};
    Armed& armed = armed_[at(i)];
    switch (kind) {
      case Strike::isolation:
      case Strike::one_way_isolation:
      case Strike::cut_link: return partition(kind, i, cut);
      case Strike::lost_kinds:
        if (may(Fault::lost_message))
          std::tie(lost_kinds_, kinds_salt_) = std::pair(cut, chance.seed());
        return;
      case Strike::pause:
        if (Time& until = clocks_[at(i)].paused_until; until < cluster.now && spend(Fault::pause))
          until = cluster.now + some_time(30, 400);
        return;
      case Strike::early_timeout: return time_out_early(cluster.leads(i) ? other_than(i) : i);
      case Strike::crash: return crash(i);
      case Strike::crash_inside:
        armed_[at(any_node())].crash_until = cluster.now + 2 * election;
        return;
      case Strike::failed_write: armed_[at(any_node())].write_until = cut.until; return;
      case Strike::signal: return send_signal(i);
      case Strike::preemption: break;
    }
    armed.preempt_until = cluster.now + some_time(50, 300);
    armed.preemption = {chance.seed(), static_cast<std::uint32_t>(chance.one_of({2, 4, 12, 30}))};
    // Another fault has to end the term in which the thread has stopped.
    if (const Strike next = chance.one_of(profile_.strikes); next != Strike::preemption)
      after(some_time(2, 100), [this, next, i] { inflict(next, i); });
  }

  // A queue would get its kept messages after newer ones.
  void heal() {
    if (!setup.bounds.has_queues()) cuts_ = {};
  }

  void partition(Strike kind, ServerId i, const Cut& cut) {
    if (!spend(Fault::partition)) return;
    if (chance.percent(50)) heal();  // Otherwise the cuts add up, and no majority is left.
    const ServerId other = other_than(i);
    const bool is_both_ways =
        kind == Strike::isolation || (kind == Strike::cut_link && chance.percent(50));
    const bool is_outward = chance.percent(50);
    ServerSet side = ServerSet::only(i);
    if (kind != Strike::cut_link && setup.servers > 3 && chance.percent(50)) side.insert(other);
    const auto set = [&](ServerId from, ServerId to) {
      if (Cut& old = cuts_[at(from)][at(to)]; old.until < cluster.now) old = cut;
    };
    for (ServerId in = 1; in <= setup.servers; ++in) {
      for (ServerId out = 1; out <= setup.servers && side.contains(in); ++out) {
        if (side.contains(out) || (kind == Strike::cut_link && out != other)) continue;
        if (is_both_ways || is_outward) set(in, out);
        if (is_both_ways || !is_outward) set(out, in);
      }
    }
  }

  // Voters may refuse while they know a leader, so the other followers often time out too.
  void time_out_early(ServerId first) {
    const bool takes_all = chance.percent(50);
    for (ServerId i = 1; i <= setup.servers; ++i) {
      if ((i == first || (takes_all && !cluster.leads(i))) && spend(Fault::clock_jump))
        jump_clock(i);
    }
  }

  // Moves the node's clock from timer to timer, until one of them has an effect.
  void jump_clock(ServerId i) {
    constexpr int timers_max = 1000;
    const Clock& clock = clocks_[at(i)];
    const Time last = clock.at_time(cluster.now) + 4 * election;
    const std::uint64_t depth = depth_;
    for (int k = 0; k < timers_max && depth_ == depth && clock.paused_until <= cluster.now; ++k) {
      const Time next = cluster[i].next_timer.value_or(Time::max());
      if (next > last) return;
      set_clock(i, std::max(next, clock.at_time(cluster.now)), clock.slowdown);
      if (!fire_timer(i)) return;
    }
  }

  const Knowledge& known_;
  const Avoided& avoided_;
  Workload workload_;
  const PeerProfile profile_{chance, election};
  const bool blocks_calls_ = profile_.salt / 2 % 8 == 0 && !setup.bounds.has_queues();
  std::array<std::array<Cut, servers_max + 1>, servers_max + 1> cuts_{};
  Cut lost_kinds_;
  std::uint32_t kinds_salt_ = 0;
  std::array<Armed, servers_max + 1> armed_;
  std::array<std::vector<Preempted>, servers_max + 1> preempted_;
  MutualWaits mutual_waits_{cluster};
  std::uint64_t depth_ = 0;  // It counts all steps but the timers that have no visible effect.
  std::size_t steps_to_form_ = 0;
  bool is_forming_ = false;
  int idle_steps_ = 0, writes_ = 0;
  int flaps_ = 0;  // This many further leaders are deposed at once.
  Time last_aim_ = -election;
  FaultsOutcome outcome_;
};

}  // namespace

FaultsOutcome cause_peer_faults(Cluster& cluster, Time election, std::uint64_t seed,
                                const Knowledge& known, const Avoided& avoided) {
  return PeerFaults(cluster, election, seed, known, avoided).run();
}

}  // namespace scrutineer::simulation
