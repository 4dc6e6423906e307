// The steps of a cluster with sockets. Each party has real time, and `connections.h` carries the
// bytes. A script has only the faults, and `next_automatic` gives all other steps.

#include <algorithm>

#include <fmt/format.h>

#include "programs/simulation/cluster/cluster.h"
#include "programs/wire/json_text.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;
using Form = Trouble::Form;

namespace {

// A clock that stands still shows each time this late.
Time lag_at(const Party& party, Time now) {
  return party.lag - std::max(party.frozen_until - now, Time());
}

}  // namespace

// Steps of one instant come in an order that the seed decides, but the store's timers go first.
Step Cluster::next_automatic() const {
  Step next{.is_automatic = true, .time = Time::max()};
  std::uint64_t rank = 0;
  const auto offer = [&](Time time, Kind kind, ServerId i, std::uint32_t key,
                         const std::string& input = {}) {
    time = std::max(time, now);
    if (time > next.time) return;
    const std::uint64_t own =
        kind == Kind::expire ? 0 : hash_of(seed_, time.count(), steps_at(time), kind, i, key) | 1U;
    if (time == next.time && own >= rank) return;
    std::tie(next.time, next.kind, next.node, next.key, next.input, rank) =
        std::tie(time, kind, i, key, input, own);
  };
  connections->for_each_due([&](const Connections::Due& one) {
    offer(one.time, one.kind, one.node, static_cast<std::uint32_t>(one.connection));
  });
  // A leader's view may change by time alone, and the length of an overlap matters most.
  const Time look = setup.tick() / (leaders().size() > 1 ? 10 : 1);
  for (ServerId i = 1; i <= setup.servers; ++i) {
    const Party& party = (*this)[i];
    const Time ready = party.idle_until;
    if (!party.is_up && !party.is_stopped) offer(ready, Kind::start, i, 0);
    if (!party.is_up) continue;
    if (party.next_timer) {
      const Time due = *party.next_timer <= party.clock ? now : *party.next_timer + party.lag;
      offer(std::max(due, ready), Kind::timer, i, party.timer_key);
    }
    for (const auto& [cause, thread] : party.preempted)
      offer(std::max(party.resumes_at, ready), Kind::resume, i, cause);
    for (const std::string& name : party.due) offer(ready, Kind::input, i, 0, name);
    for (std::uint32_t k = 0; k < party.inputs.size(); ++k)
      offer(std::max(party.next_input, ready), Kind::input, i, k, party.inputs[k]);
    if (leads(i))
      offer(std::max(party.seen_at + look + usual_latency, wakes_at_), Kind::wait, i, 0);
  }
  if (next.kind == Kind::resume) next.cause = next.key;
  next.seed = 1 + static_cast<std::uint32_t>(
                      hash_of(seed_, next.node, (*this)[next.node].automatic_steps) >> 34U);
  return next;
}

void Cluster::skip_input(ServerId i) {
  parties_[at(i)].next_input = now + setup.tick();
  parties_[at(i)].due.clear();
}

void Cluster::shorten_pause(ServerId i) {
  Party& party = parties_[at(i)];
  for (Step& one : steps) {
    if (one.node != i || one.trouble.form != Form::pause) continue;
    party.idle_until = std::min(party.idle_until, now + usual_latency);
    party.longest[Fault::pause] = one.trouble.length = party.idle_until - one.time;
  }
}

bool Cluster::allows_trouble(const Step& step) const {
  const Party& party = (*this)[step.node];
  const Form form = step.trouble.form;
  // Once a node has begun, its wait would be a pause that no bound counts.
  if (form == Form::waits) return party.automatic_steps == 0 || step.trouble.length == Time();
  if (form == Form::jump) return leads(step.node) && now >= jump_ends_at;
  if (form != Form::pause && form != Form::drift)
    return connections->allows(step.trouble, step.node);
  // Between two pauses, the node gets to run.
  const Time last_end = form == Form::pause ? party.idle_until : party.frozen_until;
  return party.is_up && now > last_end + setup.tick() / 100 && length_within_bounds(step) > Time();
}

// A timer that is as late as the bound allows must still come before the next tick's events.
Time Cluster::length_within_bounds(const Step& step) const {
  const bool is_pause = step.trouble.form == Form::pause;
  const int bound = is_pause ? setup.call_bounds.max_pause : setup.call_bounds.max_drift;
  if (bound == no_bound) return step.trouble.length;
  const Time spent = is_pause ? usual_latency : (*this)[step.node].lag;
  return std::min(step.trouble.length, bound * setup.tick() - spent);
}

// Returns the text for a trace.
std::string Cluster::begin_trouble(const Step& step) {
  Party& party = parties_[at(step.node)];
  Trouble trouble = step.trouble;
  if (trouble.form == Form::waits) {
    party.idle_until = now + trouble.length;
  } else if (trouble.form == Form::jump) {
    // A lease with a ttl runs out meanwhile, so the leader gets the time to notice that.
    party.idle_until = wakes_at_ = now + trouble.length;
    jump_ends_at = wakes_at_ + trouble.delay;
    for (Party& other : parties_) {
      if (&other != &party)
        std::tie(other.idle_until, other.longest[Fault::pause]) =
            std::tie(jump_ends_at, trouble.length);
    }
  } else if (trouble.form == Form::pause) {
    party.idle_until = now + (trouble.length = length_within_bounds(step));
    party.longest[Fault::pause] = std::max(party.longest[Fault::pause], trouble.length);
    ++faults[Fault::pause], ++paused_ticks;
  } else if (trouble.form == Form::drift) {
    party.lag += trouble.length = length_within_bounds(step);
    party.frozen_until = now + trouble.length;
    party.longest[Fault::slow_clock] = party.lag;
    ++faults[Fault::slow_clock], ++late_ticks;
  } else {
    connections->begin(trouble, step.node);
  }
  const bool is_instant =
      trouble.form == Form::reset || trouble.form == Form::dead || is_from_outside(trouble.form);
  if (!records_ || (trouble.length == Time() && !is_instant)) return "";
  const std::string text = fmt::format(fmt::runtime(row_of(trouble.form).text), step.node);
  if (text.empty() || is_instant) return text;
  return text + (trouble.length >= Trouble::for_good ? " from now on"
                                                     : " for " + setup.text_of(trouble.length));
}

// The store runs in this process. Its refusal ends the run as a node's does.
void Cluster::take_at_store(Step& step) try {
  deadline_.heed();
  ++requests;
  std::string event;
  if (step.kind == Kind::arrive) connections->arrive(static_cast<int>(step.key), step.may_stall);
  if (step.kind == Kind::expire || step.kind == Kind::trouble) connections->expire();
  if (step.kind == Kind::trouble) event = begin_trouble(step);
  const ServerId writer = std::exchange(connections->writing_leader, no_server);
  const bool is_late = writer != no_server && !leads(writer) && !leaders().empty();
  const bool was_late = std::exchange(late_writer, is_late ? writer : no_server) != no_server;
  if (!records_ && !setup.reads_store && step.kind != Kind::start && !is_late && !was_late) return;
  Event own{steps.size(), no_server, "", connections->answer(is_late)};
  if (records_) {
    own.traffic = connections->take_traffic();
    const stores::Grant grant = connections->grant();
    if (!grant.is_ambiguous) {
      own.traffic.grant = {grant.holder, grant.left ? (now + *grant.left).count() : 0,
                           step.kind == Kind::arrive && connections->has_written};
    }
  }
  own.traffic.event = std::move(event);
  const Reply reply = Reply::of(own.answer);
  own.view = reply.view;
  const bool has_changed = own.view != (*this)[no_server].view.text || step.kind == Kind::start;
  if (has_changed && setup.has_users_property) refresh_views(no_server);
  own.step = steps.size();
  if (records_) events.push_back(own);
  parties_[0].is_up = true;
  if (has_changed) show(step, no_server, own.view, false);
} catch (const kit::Refusal& refusal) {
  if (step.kind == Kind::start) throw;
  std::tie(void_reason, is_refused) = std::pair(refusal.what(), true);
}

// A node's view is only as new as its last step, but a lease that asks its clock ends by itself. So
// before a change that matters, the other nodes say what they show at this moment.
void Cluster::refresh_views(ServerId changed) {
  if (is_refreshing_ || steps.size() < setup.parties()) return;
  is_refreshing_ = true;
  for (ServerId i = 1; i <= setup.servers; ++i) {
    const bool matters = leads(i) || setup.has_users_property;
    if (i != changed && (*this)[i].is_up && (*this)[i].seen_at < now && matters)
      (void)take({.kind = Kind::wait, .node = i, .is_automatic = true});
  }
  if (changed != no_server && setup.reads_store)
    (void)take({.kind = Kind::expire, .is_automatic = true});
  is_refreshing_ = false;
}

// Updates the node's times before its step, and gives the step its clock.
void Cluster::begin_socket_step(Step& step) {
  if (now > instant_) steps_at_now_ = 0;
  instant_ = now;
  step.nth = steps_at_now_;
  if (is_refreshing_) step.seed = 1;
  Party& party = parties_[at(step.node)];
  step.skew = -lag_at(party, now);
  if (step.kind == Kind::lose || steps.empty()) seed_ = step.seed;
  if (!is_refreshing_) ++steps_at_now_;
  if (step.is_automatic && step.kind != Kind::wait && step.kind != Kind::expire)
    ++party.automatic_steps;
  if (step.is_at_store() || step.kind == Kind::lose) return;
  party.seen_at = now;
  if (step.kind == Kind::timer) connections->note_timer(step.node);
  if (step.kind == Kind::input && step.is_automatic) party.next_input = now + setup.tick();
  if (step.twist.preempt != 0) party.resumes_at = now + usual_latency * (step.seed % 8);
}

// A crash inside the step comes before TCP has sent anything.
void Cluster::take_sockets(const Step& step, const Reply& reply) try {
  const View& before = (*this)[step.node].view;
  const bool is_same = reply.view.empty() || reply.view == before.text;
  const bool will_lead = is_same ? before.status.leads() : View::of(reply.view).status.leads();
  if (!step.twist.has_crash_point || node::parts_of(reply.crash_points).empty())
    connections->post(step.node, reply.sockets, will_lead);
  if (records_) events.back().traffic = connections->take_traffic();
  if (is_same || (!setup.has_users_property && will_lead == before.status.leads())) return;
  const std::size_t own = events.size() - 1;
  refresh_views(step.node);
  if (!records_) return;
  events[own].step = steps.size();
  std::rotate(events.begin() + static_cast<std::ptrdiff_t>(own),
              events.begin() + static_cast<std::ptrdiff_t>(own) + 1, events.end());
} catch (const kit::Refusal& refusal) {
  std::tie(void_reason, is_refused) = std::pair(refusal.what(), true);
}

void Cluster::heal() {
  connections->heal();
  wakes_at_ = {};
  for (Party& one : parties_) one.idle_until = std::min(one.idle_until, now);
}

}  // namespace scrutineer::simulation
