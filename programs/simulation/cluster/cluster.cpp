#include "programs/simulation/cluster/cluster.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "model/user_text.h"
#include "programs/wire/json_text.h"
#include "programs/wire/operations.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;
using node::member_in;
using node::parts_of;

// No machine is more punctual than this, so a smaller delay of a timer is not a pause.
constexpr Time usual_lateness = std::chrono::milliseconds(2);

std::string first_line(const std::string& text) {
  return printable(node::beginning_of(text.substr(0, text.find('\n')), 400));
}

std::vector<std::string> lines_in(std::string_view answer, std::string_view name) {
  constexpr std::size_t lines_max = 6;
  std::vector<std::string> lines = texts_in(member_in(parts_of(answer), name));
  lines.resize(std::min(lines.size(), lines_max));
  for (std::string& one : lines) one = printable(node::beginning_of(one, 200));
  return lines;
}

constexpr std::string_view waits_request = "{\"type\":\"waits\"}\n";

// The numbers in a panic differ from run to run, except for its line.
std::uint64_t hash_of_panic(std::string_view text) {
  std::uint64_t hash = 0;
  char last = ' ';
  for (const char c : text) {
    if (std::isdigit(static_cast<unsigned char>(c)) == 0) last = c;
    if (last == c || last == ':') hash = hash_of(hash, c);
  }
  return hash;
}

}  // namespace

Cluster::Cluster(const Setup& its_setup, const Deadline& deadline, Use use)
    : setup(its_setup),
      processes(its_setup, use),
      deadline_(deadline),
      records_(use != Use::run),
      watch_(its_setup.watched, its_setup.servers) {
  for (Party& one : parties_) one.pending.slots.resize(setup.calls.slots());
  if (setup.has_sockets) connections.emplace(setup, records_, now, faults, is_within_bounds_);
  if (setup.terms && setup.overlap_property) overlaps.emplace(*setup.terms);
}

std::uint64_t Cluster::sent() const {
  std::uint64_t count = messages.size();
  for (ServerId i = 1; i <= setup.servers && connections; ++i) count += connections->calls_of(i);
  return count;
}

std::vector<ServerId> Cluster::leaders() const {
  std::vector<ServerId> all;
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (leads(i)) all.push_back(i);
  }
  return all;
}

std::uint64_t Cluster::top_term() const {
  return std::ranges::max(statuses, {}, &recovery::NodeStatus::term).term;
}

bool Cluster::is_formed() const {
  return std::ranges::all_of(std::span(parties_).subspan(1, at(setup.servers)), [&](auto& one) {
    return !one.view.has_members || one.view.status.counts_all(setup.servers);
  });
}

// Until all nodes have joined, the cluster may depend on any one of them.
int Cluster::spare_nodes() const {
  if (setup.is_lease) return setup.servers - 1;
  return is_formed() || !removed.is_empty() ? std::max(setup.servers - removed.size() - 1, 0) / 2
                                            : 0;
}

const Violation* Cluster::first_broken_rule() const {
  const auto found = std::ranges::find(violations, false, &Violation::is_of_clients);
  return found == violations.end() ? nullptr : &*found;
}

std::uint64_t Cluster::delivery_kind(const Message& message) const {
  return hash_of(message.kind, statuses[at(message.to)].role);
}

// ---- requests that are not steps

std::vector<std::string> waits_after(const Setup& setup, const node::Transition& history) {
  std::string lines;
  for (const node::Request& one : node::requests_of(&history)) lines += one.line(true) + '\n';
  lines += waits_request;
  return lines_in(Processes(setup, Use::run).ask(history.server, lines, history.length + 1),
                  R"("waits")");
}

void Cluster::stop(ServerId i) {
  has_stopped_node_ = true;
  leave_bounds();
  parties_[at(i)].is_up = false;
  parties_[at(i)].is_stopped = true;
  if (connections) connections->hang_up(i, false);
  parties_[at(i)].pending.slots.assign(calls().slots(), {});
  calls().crash(parties_[at(i)].pending);
  note_status(i);
}

std::vector<std::string> Cluster::waits(ServerId i) {
  if (!setup.program.reports_waits() || !(*this)[i].is_up || is_over()) return {};
  return lines_in(processes.ask(i, waits_request), R"("waits")");
}

std::int64_t Cluster::threads(ServerId i) {
  if (!setup.program.reports_waits() || !(*this)[i].is_up || is_over()) return 0;
  const std::string answer = processes.ask(i, waits_request);
  return static_cast<std::int64_t>(
      number_in(member_in(parts_of(answer), R"("threads")"), "threads"));
}

std::vector<std::string> Cluster::fire_long_timers(ServerId i) {
  if (!(*this)[i].is_up || is_over()) return {};
  leave_bounds();
  if (connections) parties_[at(i)].clock = std::max((*this)[i].clock, now - (*this)[i].lag);
  const std::string answer =
      processes.ask(i, fmt::format("{{\"type\":\"long_timers\",\"seed\":1,\"now\":{}}}\n",
                                   (*this)[i].clock.count()));
  Step timer{.kind = Kind::timer, .node = i, .time = now, .skew = (*this)[i].clock - now};
  const Reply reply = Reply::of(answer);
  if (connections) connections->post(i, reply.sockets, false);
  apply(timer, i, reply);
  return lines_in(answer, R"("fired")");
}

// ---- steps

bool Cluster::take(Step step) {
  if (!allows(step)) return false;
  if (step.id == 0) step.id = last_id_ + 1;
  last_id_ = std::max(last_id_, step.id);
  step.time = now = std::max(now, step.time);
  if (!setup.is_lease) step.skew = std::max(step.skew, (*this)[step.node].clock - now);
  if (connections) begin_socket_step(step);
  if (step.kind == Kind::input && node::is_stop(step.input)) stops.begin(*this, step);
  delivery_ = 0;
  if (step.has_message()) {
    const Message& message = messages[step.message];
    std::tie(step.key, step.cause, step.nth) = std::tie(message.key, message.cause, message.nth);
    if (step.kind == Kind::deliver) delivery_ = delivery_kind(message);
    step.is_copy = step.kind == Kind::deliver && message.deliveries > 0;
    step.is_orphan = message.to == no_server && calls().is_orphan(slot_of(step.message).value());
  }
  if (step.kind == Kind::tick) {
    take_tick(step);
  } else if (step.kind == Kind::lose) {
    for (Message& one : messages) one.is_lost = true;
    if (connections) heal();
  } else if (connections && step.is_at_store()) {
    take_at_store(step);
  } else if (step.kind == Kind::drop) {
    note_request(step);
  } else if (!take_at_party(step)) {
    return false;
  }
  steps.push_back(std::move(step));
  stops.see(*this);
  if (overlaps && is_within_bounds_ && faults[Fault::outside_change] == 0 && !is_over() &&
      overlaps->see(*this)) {
    violations.push_back({.property = *setup.overlap_property,
                          .steps = steps.size(),
                          .signature = kit::hash_of_text(overlaps->bug->symptom),
                          .variety = hash_of(faults[Fault::signal] + faults[Fault::operation] > 0,
                                             faults[Fault::failed_call] > 0)});
  }
  return true;
}

std::string Cluster::ask(ServerId party, const std::string& request) {
  deadline_.heed();
  ++requests;
  std::string answer = processes.ask(party, request);
  if (records_) {
    events.push_back({steps.size(), party, request.substr(0, request.size() - 1), answer,
                      (*this)[party].view.text, processes.take_log(party)});
  }
  return answer;
}

bool Cluster::take_at_party(Step& step) {
  const ServerId i = step.is_at_store() ? no_server : step.node;
  const std::string answer = ask(i, request_of(step));
  const Reply reply = Reply::of(answer);
  if (!reply.skipped.empty()) {
    if (records_) events.pop_back();
    if (step.kind == Kind::resume) parties_[at(i)].preempted.erase(step.cause);
    if (step.kind == Kind::timer && (*this)[i].next_timer && step.key == (*this)[i].timer_key)
      void_reason = "the node program skips the timer that it has named as its next one";
    return false;
  }
  // A replay waits for a timer that is not due yet. A start that sleeps moves only its own clock.
  const Time lead = std::max(Time(number_in(reply.now, "now")) - step.time - step.skew, Time());
  if (step.kind == Kind::timer) step.time = now += lead;
  if (!setup.is_lease && step.kind != Kind::crash) note_clock(step);
  parties_[at(i)].clock = step.time + step.skew + (step.kind == Kind::timer ? Time() : lead);
  if (connections) take_sockets(step, reply);
  note_request(step, step.kind == Kind::serve && parts_of(reply.send).empty());
  apply(step, i, reply);
  if (records_ && setup.is_lease && i != no_server && leads(i) && setup.program.reports_waits() &&
      !is_over())
    events.back().waits = processes.ask(i, waits_request);
  return true;
}

// The properties see a tick as one step, since a lease may end at two parties at once.
void Cluster::take_tick(const Step& tick) {
  now += tick_time;
  late_ticks += tick.late.size();
  for (ServerId i = setup.servers; i >= no_server && !is_over(); --i) {
    Party& party = parties_[at(i)];
    const auto is_open = [](const node::OpenCall& one) {
      return one != node::OpenCall() && !one.is_held;
    };
    slow_ticks += std::ranges::any_of(party.pending.slots, is_open) ? 1 : 0;
    paused_ticks += party.has_due() ? 1 : 0;
    party.paused = party.has_due() ? party.paused + tick_time : Time();
    party.longest[Fault::pause] = std::max(party.longest[Fault::pause], party.paused);
    if (tick.late.contains(i)) party.longest[Fault::slow_clock] += tick_time;
    for (const node::OpenCall& one : party.pending.slots) {
      if (is_open(one) && setup.faults_max[Fault::failed_call] == 0)
        note_slow_call(messages[one.body]);
    }
    (void)tick_calls(i, tick, party.pending);
    if (!party.is_up || tick.late.contains(i)) continue;
    Step own = tick;
    own.node = i;
    own.seed += static_cast<std::uint32_t>(i);
    apply(own, i, Reply::of(ask(i, request_of(own))));
  }
}

void Cluster::note_slow_call(const Message& call) {
  Time& slowest = parties_[at(call.from)].longest[Fault::slow_call];
  slowest = std::max(slowest, now - call.sent);
}

// A driver lets each clock begin at another time, so a clock counts only once it has moved.
void Cluster::note_clock(const Step& step) {
  Party& party = parties_[at(step.node)];
  const Time clock = step.time + step.skew;
  const bool is_late = party.next_timer && clock > *party.next_timer + usual_lateness;
  if (records_) events.back().is_late = is_late;
  if (is_late) ++time_faults.pauses;
  if (step.kind == Kind::start) return party.skew.reset();
  if (!party.skew && clock <= party.clock) return;
  const Time gain = step.skew - party.skew.value_or(step.skew);
  if (party.skew && std::chrono::abs(gain) <= usual_lateness) return;
  if (party.skew) ++(gain > Time() ? time_faults.clock_jumps : time_faults.slow_clocks);
  party.skew = step.skew;
}

// Updates the threads, messages and calls that the step uses up.
void Cluster::note_request(const Step& step, bool is_held) {
  Party& party = parties_[at(step.node)];
  if (step.is_of_client()) party.waiting.begin(step.call(), clients.history);
  if (step.kind == Kind::resume) party.preempted.erase(step.cause);
  if (step.kind == Kind::start && steps.size() >= setup.parties()) lose_messages_of(step.node);
  if (step.kind == Kind::start) party.is_stopped = false;
  if (step.kind == Kind::close) party.pending.endings = {};
  has_had_operation |= node::is_operation(step.input);
  for (ServerId i = 1; i <= setup.servers && node::changes_members(step.input); ++i) {
    if (step.input == node::input_of_operation("remove", i)) removed.insert(i);
  }
  party.has_failed_call |= step.kind == Kind::fail || step.kind == Kind::cut;
  if (!step.has_message()) return;
  Message& message = messages[step.message];
  if (message.to == no_server) {
    if (step.kind == Kind::serve || step.kind == Kind::deliver) note_slow_call(message);
    const std::size_t slot = slot_of(step.message).value();
    if (step.kind == Kind::serve)
      return calls().serve(party.pending, slot,
                           is_held ? std::nullopt : std::optional(step.message));
    if (step.kind == Kind::fail) calls().fail(party.pending, slot);
    party.pending.slots[slot] = {};
  } else if (step.kind == Kind::fail) {
    close_calls(step.node, [&](const Message& one) { return &one == &message; });
  } else {
    ++message.deliveries;
    if (!message.reply_to) return;
    const Message& call = messages[*message.reply_to];
    close_calls(call.from, [&](const Message& one) { return &one == &call; });
  }
}

// ---- answers

void Cluster::apply(Step& step, ServerId i, const Reply& reply) {
  if (ends_run(step, i, reply)) return;
  Twist& twist = step.twist;
  if (twist.failure != kit::StepVariant::none) {
    const std::string name = fmt::format("\"{}\"", kit::operation_of(twist.failure));
    parties_[at(i)].writes = number_in(member_in(parts_of(reply.faults), name), "faults");
    if (parties_[at(i)].writes < twist.failure_at)
      std::tie(twist.failure, twist.failure_at) = std::pair(kit::StepVariant::none, 0U);
  }
  if (reply.preempted.empty() && reply.exit.empty())
    std::tie(twist.preempt, twist.one_in, twist.lets_others_first) = std::tuple(0U, 0U, false);

  std::vector<std::string_view> sent = parts_of(reply.send);
  std::string_view disk = reply.disk, crash_point;
  if (!disk.empty() && disk != "null") setup.program.note_disk(setup.values);
  const std::vector<std::string_view> points = parts_of(reply.crash_points);
  twist.has_crash_point = twist.has_crash_point && !points.empty();
  if (twist.has_crash_point) {
    const std::size_t k = step.seed % points.size();
    const std::vector<std::string_view> point = parts_of(crash_point = points[k]);
    sent.resize(std::min(sent.size(), number_in(member_in(point, R"("sent")"), "sent")));
    disk = member_in(point, R"("disk")");
    if (records_) events.back().crash_point = k + 1;
  }
  if (records_ && !reply.view.empty()) events.back().view = reply.view;
  if (step.kind == Kind::serve && sent.size() != 1 && setup.program.environment().hosted.empty())
    throw kit::Refusal("the store does not answer a call; accepted: exactly one message");
  for (const std::string_view one : sent) post(step, one);
  if (!reply.exit.empty()) {
    parties_[at(i)].last_exit = first_line(text_in(reply.exit));
    ++exits;
  }
  if (setup.speaks_of_clients && !reply.replies.empty())
    hear_replies(i, reply.replies_before(crash_point), reply.view);
  if (step.kind == Kind::crash || twist.has_crash_point || !reply.exit.empty())
    return go_down(step, disk, !sent.empty());

  Party& party = parties_[at(i)];
  read_outlook(step, party, reply);
  const bool ends_tick = step.kind == Kind::tick && i == no_server;
  if (!std::exchange(party.is_up, true) || ends_tick ||
      (!reply.view.empty() && reply.view != party.view.text)) {
    show(step, i, reply.view, false);
  }
  if (!sent.empty() && !leads(i))
    watch_.announce(i, reply.announced_ballot(i, party.view.ballot()));
  party.spins.read(reply.spins, party.view.status.leads());
}

// A panic of the store says nothing about the user's code.
bool Cluster::ends_run(const Step& step, ServerId i, const Reply& reply) {
  if (void_reason.empty() && !reply.unsupported.empty()) {
    void_reason = printable(node::obstacles_text(text_in(reply.unsupported)));
    is_refused = true;
  }
  for (const std::string_view why : {reply.bound, i == no_server ? reply.panic : ""}) {
    if (void_reason.empty() && !why.empty()) void_reason = first_line(text_in(why));
  }
  if (!void_reason.empty() || reply.panic.empty()) return !void_reason.empty();
  parties_[at(i)].panic = first_line(text_in(reply.panic));
  has_panic = true;
  show(step, i, "", false);
  return true;
}

void Cluster::read_outlook(Step& step, Party& party, const Reply& reply) {
  party.next_timer.reset();
  if (!reply.next.empty()) party.next_timer = Time(number_in(reply.next, "next"));
  party.timer_key = static_cast<std::uint32_t>(number_in(reply.timer, "timer"));
  longest_timer = std::max(longest_timer, Time(number_in(reply.longest, "longest")));
  party.inputs = texts_in(reply.inputs);
  party.takes_clients = setup.speaks_of_clients && reply.clients == "true";
  party.due = texts_in(reply.due);
  party.signals = texts_in(reply.signals);
  for (std::string& one : party.signals) one = node::input_of_signal(one);
  party.operations.clear();
  for (const std::string& name : texts_in(reply.operations))
    std::ranges::move(node::inputs_of_operation(name, setup.servers),
                      std::back_inserter(party.operations));
  party.running = texts_in(reply.running);
  if (!reply.stop_error.empty()) party.stop_error = first_line(text_in(reply.stop_error));
  if (reply.enters_work == "true") party.entered_work_at = party.worked_at = now;
  if (std::exchange(party.works, reply.works == "true") || party.works) party.worked_at = now;
  if (!reply.preempted.empty()) party.preempted[step.id] = number_in(reply.preempted, "preempted");
  if (!party.has_due()) party.pending.overdue = 0;
  for (const std::string_view id : parts_of(reply.gave_up)) {
    close_calls(step.node,
                [&](const Message& one) { return one.call_id == number_in(id, "gave_up"); });
  }
}

// An empty view is the one that the node has shown before.
void Cluster::hear_replies(ServerId i, const std::vector<node::ClientReply>& replies,
                           std::string_view view) try {
  node::WaitingClients& waiting = parties_[at(i)].waiting;
  waiting.hear(replies, (view.empty() ? (*this)[i].view : View::of(view)).status.term);
  for (node::Finished& one : waiting.finish(clients)) results.push_back({std::move(one), i});
  node::RegisterFlags flags = node::RegisterFlags::of(clients);
  // The last reads come after the faults, so the user's bounds do not apply to them.
  flags.is_linearizable |= !is_within_bounds_;
  for (const std::size_t p : watch_.see(flags))
    violations.push_back({p, steps.size() + 1, 0, 0, true, has_time_fault()});
} catch (const kit::RuleFault& fault) {
  throw kit::Refusal(fault.what());
}

std::string Cluster::crash_loop() const {
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (!connections || (*this)[i].last_exit.empty()) return "";
  }
  return "even without faults, each node exits: " + (*this)[1].last_exit;
}

void Cluster::post(const Step& step, std::string_view text) {
  const std::vector<std::string_view> members = parts_of(text);
  const auto number = [&](std::string_view name) {
    return number_in(member_in(members, name), name);
  };
  const std::string dest = text_in(member_in(members, R"("dest")"));
  Message message{step.node, node::server_named(dest, setup.servers),
                  std::string(member_in(members, R"("body")"))};
  const std::uint64_t reply_to = number(R"("reply_to")");
  const bool has_dest =
      message.to != no_server || (setup.has_ticks() && dest == setup.program.environment().service);
  if (!has_dest || !message.body.starts_with('{') || reply_to > messages.size()) {
    throw kit::Refusal(fmt::format(
        R"(the node program sends {}; accepted: {{"dest": NAME, "body": {{...}}}}, and as reply_to )"
        "the id of a call that it has got",
        node::quoted_line(text)));
  }
  if (step.kind == Kind::serve) {
    messages[step.message].store_reply = std::move(message.body);
    return;
  }
  std::uint64_t thread = number(R"("thread")");
  if (reply_to != 0) {
    message.reply_to = reply_to - 1;
    messages[reply_to - 1].is_answered = true;
    thread = messages[reply_to - 1].key;
  }
  message.kind = kind_of_body(message.body);
  message.key =
      static_cast<std::uint32_t>(hash_of(message.kind, message.from, message.to, thread) >> 33U);
  std::tie(message.cause, message.sent) = std::pair(step.id, now);
  for (auto one = messages.rbegin(); one != messages.rend() && one->cause == step.id; ++one)
    message.nth += one->key == message.key ? 1U : 0U;
  message.call_id = number(R"("id")");
  message.call_name = member_in(members, R"("call")");
  message.is_open = message.to != no_server && message.call_id != 0;
  if (message.is_open) parties_[at(step.node)].open_calls.push_back(messages.size());
  messages.push_back(std::move(message));
  if (messages.back().to == no_server) call_store(messages.size() - 1);
}

void Cluster::call_store(std::size_t message) {
  std::string& name = messages[message].call_name;
  if (name.empty()) name = R"("")";
  const std::string plain = text_in(name);
  if (std::ranges::count(call_names_, plain) == 0) call_names_.push_back(plain);
  if (call_names_.size() > node::Vocabulary::calls_max) {
    void_reason = fmt::format("the calls have more than {} names", node::Vocabulary::calls_max);
    return;
  }
  const auto slot = std::ranges::find(call_names_, plain) - call_names_.begin();
  const std::string type = setup.program.environment().has_connections
                               ? text_in(member_in(parts_of(messages[message].body), R"("type")"))
                               : "";
  calls().send(
      parties_[at(messages[message].from)].pending,
      {.body = message, .type = type, .call = std::string(1, static_cast<char>('a' + slot))});
}

void Cluster::close_calls(ServerId i, FunctionRef<bool(const Message&)> is_meant) {
  std::erase_if(parties_[at(i)].open_calls, [&](std::size_t k) {
    messages[k].is_open = !is_meant(messages[k]);
    return !messages[k].is_open;
  });
}

void Cluster::lose_messages_of(ServerId i) {
  if (!setup.bounds.are_messages_lost_in_crash()) return;
  for (Message& one : messages) one.is_lost |= one.from == i || one.to == i;
}

// As in a search, the properties see what the disk has kept, from a start that has no other effect.
void Cluster::go_down(const Step& step, std::string_view disk, bool has_sent) {
  const ServerId i = step.node;
  Party& party = parties_[at(i)];
  party.is_up = party.has_led = party.works = false;
  party.disk = disk.empty() ? "null" : disk;
  has_lost_state |= party.disk == "null";
  party.next_timer.reset();
  party.preempted.clear();
  party.running.clear();
  party.stop_error.clear();
  party.spins = {};
  party.waiting.hang_up();
  calls().crash(party.pending);
  close_calls(i, [](const Message&) { return true; });
  lose_messages_of(i);
  if (connections) {
    connections->hang_up(i, party.disk != "null");
    party.idle_until = now + (step.kind == Kind::crash ? step.trouble.length : setup.tick());
    party.next_input = {};
  }
  const std::string answer = ask(i, request_of({.node = i, .time = party.clock}));
  const std::string_view view = Reply::of(answer).view;
  if (records_) events.back().is_preview = true;
  if (records_ && connections) events.back().traffic = connections->take_traffic();
  if (records_ && !view.empty()) events.back().view = view;
  show(step, i, view, has_sent);
}

// ---- views

// An empty text leaves the view as it is.
void Cluster::show(const Step& step, ServerId i, std::string_view view, bool has_sent) {
  Party& party = parties_[at(i)];
  const View before = std::exchange(party.view, view.empty() ? party.view : View::of(view));
  if (i != no_server) note_status(i);
  if (party.view.has_members && steps.size() >= setup.parties()) note_members(i);
  const recovery::NodeStatus& status = party.view.status;
  if (status.term > setup.term_max || status.entries > setup.entries_max || now > setup.time_max)
    leave_bounds();
  if (is_within_bounds_) watch(step, {i, party.view, before, party.is_up, has_sent, has_panic});
}

void Cluster::note_status(ServerId i) {
  Party& party = parties_[at(i)];
  const recovery::NodeStatus before =
      std::exchange(statuses[at(i)], party.is_up ? party.view.status : recovery::NodeStatus());
  if (statuses[at(i)].has_role_and_term_of(before)) return;
  changed_at = now;
  ++role_changes;
  if (before.leads()) party.left_office_at = now;
  const recovery::NodeStatus& status = statuses[at(i)];
  if (status.role == recovery::Role::candidate && status.members && !status.members->contains(i))
    standing_outsider = i;
  if (!leads(i)) return;
  party.leads_since = now;
  party.succeeds_itself = std::exchange(party.has_led, true) && last_leader_ == i;
  ++elections;
  if (last_leader_ != no_server && last_leader_ != i) ++leader_changes;
  last_leader_ = i;
}

// Any operation may change the members, and so may the code itself.
void Cluster::note_members(ServerId i) {
  has_formed_ = has_formed_ || is_formed();
  const std::optional<ServerSet>& members = statuses[at(i)].members;
  for (ServerId j = 1; j <= setup.servers && has_formed_ && leads(i) && members; ++j) {
    if (!members->contains(j)) removed.insert(j);
  }
}

// After a change of the store from outside, no lease can keep its promises.
void Cluster::watch(const Step& step, const PropertyWatch::Change& change) try {
  Party& party = parties_[at(change.party)];
  const View &before = change.view_before, &after = change.view;
  const bool is_from_leader =
      delivery_ != 0 && watch_.has_led(messages[step.message].from, after.status.term);
  std::uint64_t signature =
      hash_of(step.kind, delivery_, is_from_leader, after.status.role, after.vote == no_server,
              after.status.term == before.status.term);
  // A crash has no code, so it takes the signature of the change that it may have lost.
  if (party.is_up) party.last_change = signature;
  if (!party.is_up) signature = hash_of(Kind::crash, party.last_change);
  if (has_panic) signature = hash_of_panic(party.panic);
  const bool is_whole = steps.size() + 1 >= setup.parties() &&
                        (step.kind != Kind::tick || change.party == no_server || has_panic);
  for (const std::size_t p : watch_.see(change, is_whole)) {
    if (setup.watched[p].kind == PropertyKind::reachable) {
      witnessed.push_back(p);
    } else if ((!overlaps || p != setup.overlap_property) &&
               (has_panic || faults[Fault::outside_change] == 0)) {
      violations.push_back({p, steps.size() + 1, signature, delivery_});
    }
  }
} catch (const kit::RuleFault& fault) {
  void_reason = first_line(fault.what());
}

}  // namespace scrutineer::simulation
