#include "programs/simulation/cluster/connections.h"

#include <algorithm>

#include <fmt/format.h>
#include <boost/algorithm/hex.hpp>
#include <nlohmann/json.hpp>

#include "programs/properties/property_list.h"
#include "programs/simulation/cluster/reply.h"
#include "programs/traces/lease_story.h"
#include "programs/wire/json_text.h"

namespace scrutineer::simulation {
namespace {

using Form = Trouble::Form;
using namespace std::chrono_literals;

// By default, Linux gives up a dial and an unacknowledged write after these times.
constexpr Time dial_timeout = 127s, write_timeout = 924s;

constexpr auto event_names =
    std::to_array<std::string_view>({"open", "data", "end", "reset", "refused", "timeout"});
constexpr auto event_labels = std::to_array<std::string_view>(
    {"its connection", "", "the end of its connection", "a reset of its connection",
     "a refusal of its dial", "a timeout of TCP"});

stores::Options options_for(const Setup& setup, bool explains) {
  stores::Options options =
      stores::options_of(stores::Options::Use::sockets, setup.hello, setup.greeting);
  options.explains = explains;
  return options;
}

}  // namespace

Connections::Connections(const Setup& setup, bool explains, const Time& now, FaultCounts& faults,
                         const bool& is_within_bounds)
    : setup_(setup),
      explains_(explains),
      now_(now),
      faults_(faults),
      is_within_bounds_(is_within_bounds),
      store_(setup.program.pool()
                 .stores.provider_for(setup.greeting)
                 .start(options_for(setup, explains))) {}

// A property that reads the store must see each tick of a ttl, as in a search.
void Connections::for_each_due(FunctionRef<void(const Due&)> visit) const {
  if (store_timer_) visit({*store_timer_});
  if (setup_.reads_store) visit({viewed_at_ + setup_.tick()});
  for (const auto& [id, one] : all_) {
    if (!one.up.empty()) visit({one.up[0].due, Step::Kind::arrive, one.node, id});
    if (!one.down.empty()) visit({one.down[0].due, Step::Kind::receive, one.node, id});
  }
}

bool Connections::spend(Fault fault) {
  return (!is_within_bounds_ || faults_[fault] < setup_.faults_max[fault]) && ++faults_[fault] > 0;
}

// ---- the node's end

void Connections::post(ServerId i, std::string_view sockets, bool leads) try {
  links_[at(i)].has_led |= links_[at(i)].leads = leads;
  for (const std::string_view text : node::parts_of(sockets)) {
    const std::vector<std::string_view> members = node::parts_of(text);
    const auto member = [&](std::string_view name) { return node::member_in(members, name); };
    const std::uint64_t socket = number_in(member(R"("socket")"), "socket");
    const std::string event = text_in(member(R"("event")"));
    const auto own = std::ranges::find_if(all_, [&](const auto& one) {
      return one.second.node == i && one.second.socket == socket && one.second.has_node;
    });
    const Time keepalive(number_in(member(R"("keepalive")"), "keepalive"));
    if (event == "dial") {
      dial(i, socket, text_in(member(R"("address")")), keepalive);
    } else if (event == "keepalive") {
      if (own != all_.end()) own->second.keepalive = keepalive;
    } else if (event != "data" && event != "end") {
      throw kit::Refusal(
          fmt::format("the node program has {} among its sockets; accepted: the "
                      "events dial, keepalive, data and end",
                      node::quoted_line(text)));
    } else if (own != all_.end() && event == "data") {
      write(own->second, boost::algorithm::unhex(text_in(member(R"("data")"))));
    } else if (own != all_.end()) {
      close(own->second, {});
    }
  }
  forget_ended();
} catch (const boost::algorithm::hex_decode_error&) {
  throw kit::Refusal("the node program writes data to a socket that is not hexadecimal");
}

void Connections::dial(ServerId i, std::uint64_t socket, std::string address, Time keepalive) {
  ++last_id_;
  Connection& connection = all_[last_id_] = {last_id_, i, socket, std::move(address), keepalive};
  std::tie(links_[at(i)].last_connection, links_[at(i)].last_request) =
      std::pair(0, "a dial of " + connection.address);
  send_up(connection, {.kind = Segment::Kind::open, .is_greeting = true},
          "a dial of " + connection.address);
}

void Connections::write(Connection& connection, std::string_view bytes) {
  Link& link = links_[at(connection.node)];
  connection.written += bytes;
  if (connection.id > newest_writer_) first_bytes.clear(), newest_writer_ = connection.id;
  if (connection.id == newest_writer_ && first_bytes.size() < 100) first_bytes += bytes;
  while (connection.has_store && !connection.written.empty()) {
    std::optional<stores::Frame> frame;
    try {
      frame = store_->frame_of(connection.written);
    } catch (const kit::Refusal& refusal) {
      throw kit::Refusal(
          fmt::format("n{} calls {}: {}", connection.node, connection.address, refusal.what()));
    }
    if (!frame) return;
    link.last_connection = connection.id;
    link.last_request = connection.written.substr(0, frame->size);
    connection.written.erase(0, frame->size);
    send_up(
        connection,
        {Segment::Kind::data, link.last_request, frame->is_greeting, frame->gets_reply, link.grant},
        explains_ ? last_call_of(connection.node) : "");
  }
}

std::string Connections::last_call_of(ServerId i) const {
  const Link& link = links_[at(i)];
  SCRUTINEER_REQUIRES(link.calls > 0);
  return link.last_connection == 0 ? link.last_request
                                   : store_->label_of(link.last_connection, link.last_request);
}

// TCP still sends what was written before, so a slow request becomes an orphan.
void Connections::close(Connection& connection, Time delay) {
  const auto is_slow = [](const Connection& one) {
    return std::ranges::any_of(one.up, [](const Segment& held) {
      return held.is_troubled && held.kind == Segment::Kind::data;
    });
  };
  const auto orphans = std::ranges::count_if(all_, [&](const auto& one) {
    return one.second.node == connection.node && !one.second.has_node && is_slow(one.second);
  });
  connection.has_node = false;
  if (orphans >= setup_.faults_max[Fault::orphan] && is_slow(connection)) lose(connection.up);
  lose(connection.down);
  if (!connection.has_store) return;
  send_up(connection, {.kind = Segment::Kind::end, .gets_reply = false}, node::end_of_connection);
  connection.up.back().due = std::max(connection.up.back().due, now_ + delay);
}

void Connections::hang_up(ServerId i, bool has_disk) {
  for (auto& [id, one] : all_) {
    if (one.node == i && one.has_node) close(one, setup_.call_bounds.linger * setup_.tick());
  }
  if (!has_disk) links_[at(i)].grant = 0;
  forget_ended();
}

std::string Connections::receive(int id) {
  Connection& connection = all_.at(id);
  Link& link = links_[at(connection.node)];
  if (const auto failure = connection.down[0].failure) fail(connection, *failure);
  const Segment::Kind kind = connection.down[0].kind;
  std::string data;
  do {
    const Segment& one = connection.down[0];
    boost::algorithm::hex_lower(one.bytes, std::back_inserter(data));
    link.grant = std::max(link.grant, one.grant);
    note_delay(connection, one);
    if (!one.is_greeting)
      std::tie(connection.waits_since, connection.delay) = std::pair(std::nullopt, Time());
    if (explains_) traffic_.arrived.push_back(one.number);
    connection.down.pop_front();
  } while (kind == Segment::Kind::data && !connection.down.empty() &&
           connection.down[0].kind == kind && connection.down[0].due <= now_ &&
           !connection.down[0].failure);
  if (kind == Segment::Kind::open) link.has_failed_dial = false;
  connection.has_node = kind <= Segment::Kind::data;
  std::string request =
      fmt::format(R"({{"type":"socket","socket":{},"event":"{}","data":"{}")", connection.socket,
                  event_names.at(static_cast<std::size_t>(kind)), data);
  forget_ended();
  return request;
}

// ---- on the way

// Two tries of one call may differ in a random token, but hardly in their size.
void Connections::note_repeat(ServerId i) {
  constexpr int repeats_max = 48;
  Link& link = links_[at(i)];
  if (now_ > link.repeats_since + 500ms) {
    link.repeats.clear();
    link.repeats_since = now_;
  }
  const int repeats = ++link.repeats[link.last_request.size()];
  if (repeats < repeats_max || !busy_call.empty()) return;
  // A large pool greets and tests all its connections at once.
  const auto open = std::ranges::count_if(
      all_, [&](const auto& one) { return one.second.node == i && one.second.has_node; });
  if (repeats >= 4 * open) busy_call = last_call_of(i);
}

// A node that retries without a pause would keep time from passing, so its calls slow down.
void Connections::send_up(Connection& connection, Segment segment, const std::string& label) {
  constexpr int prompt_calls = 64, calls_of_doubling = 16, doublings_max = 10;
  Link& link = links_[at(connection.node)];
  ++link.calls;
  if (segment.gets_reply) note_repeat(connection.node);
  if (segment.gets_reply && !connection.waits_since) connection.waits_since = now_;
  const int doublings =
      std::clamp((++link.burst - prompt_calls) / calls_of_doubling, 0, doublings_max);
  const Time delay =
      std::min(usual_latency * ((1 << doublings) - 1), delay_max(connection, segment));
  if (delay > setup_.tick() / 100) ++slow_calls;
  std::tie(segment.sent, segment.due) = std::pair(now_, now_ + usual_latency + delay);
  segment.number = ++last_packet_;
  segment.is_of_leader = link.leads;
  if (explains_)
    traffic_.sent.push_back({segment.number, connection.node, label, 0, segment.is_greeting});
  decide(connection, connection.up.emplace_back(std::move(segment)), true, link.trouble,
         link.until - now_);
}

void Connections::send_down(Connection& connection, Segment segment, const std::string& label) {
  if (!connection.has_node) return;
  const Link& link = links_[at(connection.node)];
  const Segment& request = connection.last_request;
  segment.is_greeting = request.is_greeting && segment.kind <= Segment::Kind::data;
  std::tie(segment.sent, segment.due) = std::pair(now_, now_ + usual_latency);
  segment.number = ++last_packet_;
  if (explains_) {
    const std::string_view event = event_labels.at(static_cast<std::size_t>(segment.kind));
    traffic_.sent.push_back({segment.number, connection.node,
                             event.empty() ? label : std::string(event),
                             std::max(request.number, 1), segment.is_greeting});
  }
  decide(connection, connection.down.emplace_back(std::move(segment)), false, link.trouble,
         link.until - now_);
}

// The usual latencies of a dial, its greetings and a call count towards the bound.
Time Connections::delay_max(const Connection& connection, const Segment& segment) const {
  constexpr int segments_of_call = 16;
  const bool is_dial = segment.kind == Segment::Kind::open;
  const int bound = setup_.call_bounds.max_delay;
  if (bound == no_bound) return is_dial ? dial_timeout : write_timeout;
  if (is_dial && links_[at(connection.node)].has_failed_dial) return {};
  const Time end = connection.waits_since.value_or(now_) + bound * setup_.tick();
  return std::max(end - segments_of_call * usual_latency - now_, Time());
}

// `left` is how long the trouble still lasts. A segment keeps the first fate that it gets.
void Connections::decide(Connection& connection, Segment& segment, bool is_up,
                         const Trouble& trouble, Time left) {
  using Kind = Segment::Kind;
  const Form form = connection.is_dead ? Form::dead : left > Time() ? trouble.form : Form::none;
  if (segment.is_troubled || segment.kind > Kind::end || !affects(form, is_up) ||
      (form == Form::dead && !connection.is_dead))
    return;
  Link& link = links_[at(connection.node)];
  const bool is_call = segment.kind == Kind::data && !segment.is_greeting;
  if (form == Form::rejected) {
    link.has_had_trouble |= segment.is_rejected = is_call;
    return;
  }
  const bool is_silent = is_silence(form);
  const Time wanted = form == Form::dead ? Time::max() : is_silent ? left : trouble.delay;
  Time delay = std::min(wanted, delay_max(connection, segment));
  const Time allowed =
      setup_.terms ? std::max(setup_.terms->slowest_call - connection.delay, Time()) : Time::max();
  const bool fails = is_silent ? std::min(delay, allowed) < wanted
                               : form == Form::refused || (form == Form::lost_reply && is_call);
  if (fails && segment.kind != Kind::end && spend(Fault::failed_call)) {
    segment.failure = segment.kind == Kind::open ? Kind::refused : Kind::reset;
    if (is_silent && setup_.call_bounds.max_delay == no_bound) segment.failure = Kind::timeout;
  }
  if (!segment.failure && segment.kind != Kind::end) delay = std::min(delay, allowed);
  if (setup_.faults_max[Fault::failed_call] == 0)
    link.slowest_call = std::max(link.slowest_call, connection.delay + delay);
  segment.is_troubled = delay > Time() || segment.failure;
  link.has_had_trouble |= segment.is_troubled;
  link.has_failed_dial |= segment.is_troubled && segment.kind == Kind::open;
  segment.due = std::max(segment.due, now_ + usual_latency + delay);
  if (delay > Time()) ++slow_calls, ++faults_[Fault::slow_call];
}

void Connections::note_delay(Connection& connection, const Segment& segment) {
  if (segment.kind > Segment::Kind::data || !segment.is_troubled) return;
  connection.delay += std::max(now_ - segment.sent - usual_latency, Time());
  Time& slowest = links_[at(connection.node)].slowest_call;
  slowest = std::max(slowest, connection.delay);
}

// A fault of one node also slows the calls that wait behind its transaction. But if the lease is a
// lock of the session, waiting for it is the election.
void Connections::note_wait(const Connection& connection, Time wait) {
  const bool has_fault = std::ranges::any_of(faults_.all, [](int count) { return count > 0; });
  if (!has_fault || !setup_.terms || setup_.terms->goes_with_session) return;
  Time& slowest = links_[at(connection.node)].slowest_call;
  slowest = std::max(slowest, wait);
}

bool Connections::is_held_up(ServerId i) const {
  return std::ranges::any_of(all_, [&](const auto& one) {
    return one.second.node == i && one.second.has_node &&
           (std::ranges::any_of(one.second.up, &Segment::is_troubled) ||
            std::ranges::any_of(one.second.down, &Segment::is_troubled));
  });
}

bool Connections::is_busy(ServerId i) const {
  return std::ranges::any_of(all_, [&](const auto& one) {
    return one.second.node == i && !(one.second.up.empty() && one.second.down.empty());
  });
}

void Connections::lose(std::deque<Segment>& segments) {
  for (const Segment& one : std::exchange(segments, {})) {
    if (explains_) traffic_.lost.push_back(one.number);
  }
}

// The node learns of the failure at once, and the server after `linger`.
void Connections::fail(Connection& connection, Segment::Kind failure) {
  if (!connection.up.empty()) connection.last_request.number = connection.up[0].number;
  const bool is_unknown = !connection.up.empty() && connection.up[0].kind == Segment::Kind::open;
  lose(connection.up);
  lose(connection.down);
  connection.is_dead = false;
  links_[at(connection.node)].has_had_trouble = true;
  send_down(connection, {failure}, "");
  if (connection.has_node) connection.down[0].due = now_;
  if (!std::exchange(connection.has_store, false) || is_unknown) return;
  const Time due = now_ + std::max(setup_.call_bounds.linger * setup_.tick(), usual_latency);
  connection.up.push_back(
      {.kind = Segment::Kind::end, .number = ++last_packet_, .due = due, .is_troubled = true});
  if (explains_) traffic_.sent.push_back({last_packet_, connection.node, node::end_of_connection});
}

void Connections::forget_ended() {
  std::erase_if(all_,
                [](const auto& one) { return !one.second.has_node && one.second.up.empty(); });
}

// ---- the store's end

void Connections::arrive(int id, bool may_stall) {
  SCRUTINEER_REQUIRES(!store_timer_ || *store_timer_ > now_);
  store_->advance(store_time_ = now_);
  Connection& connection = all_.at(id);
  has_written = false;
  std::optional<Segment::Kind> failure = connection.up[0].failure;
  if (connection.up[0].kind == Segment::Kind::open && now_ < down_until_)
    failure = Segment::Kind::refused, ++faults_[Fault::failed_call];
  if (failure) {
    fail(connection, *failure);
    return forget_ended();
  }
  Segment segment = std::move(connection.up[0]);
  connection.up.pop_front();
  if (explains_) traffic_.arrived.push_back(segment.number);
  note_delay(connection, segment);
  served_ = {id, std::move(segment.bytes)};
  const std::string& bytes = served_.second;
  connection.last_request = segment;
  if (segment.kind == Segment::Kind::open) send_down(connection, {segment.kind}, "");
  if (segment.kind == Segment::Kind::end) store_->close(id);
  if (segment.kind == Segment::Kind::data) {
    const bool may_reject =
        !is_within_bounds_ || faults_[Fault::failed_call] < setup_.faults_max[Fault::failed_call];
    // A stall counts for `max_delay`. Calls of nearly the same moment can overlap in any case.
    const Time most = setup_.terms
                          ? std::min(setup_.terms->usual_call() / 2, setup_.terms->slowest_call)
                          : delay_max(connection, segment);
    const Time stall_time = std::max(std::min(most, setup_.tick() / 2), 8 * usual_latency);
    store_->serve({id, connection.node, connection.address, bytes, segment.grant,
                   segment.is_rejected && may_reject, may_stall, stall_time});
    note_effects(connection, segment);
    if (!connection.has_node && segment.is_troubled) ++faults_[Fault::orphan];
  }
  collect_outputs();
}

// After retries, a renewal may succeed with a time that rivals have long seen. Its node then hears
// late of the earlier renewal, exactly as after a slow reply.
void Connections::note_effects(const Connection& connection, const Segment& request) {
  stores::Effects& effects = store_->effects;
  Link& link = links_[at(connection.node)];
  if (effects.is_work && request.is_of_leader) writing_leader = connection.node;
  if (effects.is_work && !link.has_led && work_of_standby.empty()) work_of_standby = served_call();
  has_seen_work |= effects.is_work;
  if (std::exchange(effects.is_repeat, false) && link.has_had_trouble)
    link.slowest_call = std::max(link.slowest_call, now_ - link.written_at);
  if (!effects.is_work && !effects.written.empty()) link.written_at = now_;
}

std::string Connections::served_call() const {
  return served_.second.empty() ? node::end_of_connection
                                : store_->label_of(served_.first, served_.second);
}

void Connections::expire() {
  for (Time last = Time::min(); store_timer_ > last && store_timer_ <= now_;) {
    store_->advance(last = std::max(*store_timer_, store_time_));
    collect_outputs();
  }
  store_->advance(store_time_ = now_);
}

void Connections::collect_outputs() {
  stores::Effects& effects = store_->effects;
  for (stores::Output& one : std::exchange(effects.outputs, {})) {
    const auto found = all_.find(one.connection);
    if (found == all_.end() || !found->second.has_store) continue;
    Connection& connection = found->second;
    if (one.waited > Time()) note_wait(connection, one.waited);
    if (!one.bytes.empty())
      send_down(connection, {.bytes = std::move(one.bytes), .grant = one.grant}, one.label);
    if (!one.closes) continue;
    send_down(connection, {Segment::Kind::end}, "");
    connection.has_store = false;
    lose(connection.up);
  }
  if (std::exchange(effects.has_rejected, false))
    ++faults_[Fault::store_error], ++faults_[Fault::failed_call];
  if (std::exchange(effects.is_work, false)) effects.written.clear();
  has_written = !effects.written.empty();
  setup_.program.pool().store_writes.note(std::exchange(effects.written, {}));
  store_timer_ = store_->next_timer();
  forget_ended();
}

std::string Connections::answer(bool is_late_write) {
  viewed_at_ = now_;
  nlohmann::json answer = {{"view", store_->view()}};
  if (is_late_write) answer["view"][node::late_write] = 1;
  if (explains_) answer["note"] = std::exchange(store_->effects.notes, {});
  return node::text_of_json(answer);
}

// ---- trouble

bool Connections::allows(const Trouble& trouble, ServerId i) const {
  const auto may = [&](Fault one) { return faults_[one] < setup_.faults_max[one]; };
  const bool has_connection = std::ranges::any_of(all_, [&](const auto& one) {
    return one.second.node == i && one.second.has_node && one.second.has_store;
  });
  if (trouble.form == Form::restart) return may(Fault::store_restart) && now_ >= down_until_;
  if (is_from_outside(trouble.form)) return may(Fault::outside_change) && now_ >= down_until_;
  if (trouble.form == Form::rejected) return may(Fault::store_error) && may(Fault::failed_call);
  if (trouble.form == Form::dead) return has_connection && may(Fault::failed_call);
  return trouble.form != Form::reset || (has_connection && may(Fault::broken_connection) &&
                                         (setup_.counts_breaks_alone() || may(Fault::failed_call)));
}

void Connections::begin(const Trouble& trouble, ServerId i) {
  SCRUTINEER_REQUIRES(allows(trouble, i));
  if (is_from_outside(trouble.form)) {
    if (!store_->change(trouble.form == Form::deletion     ? stores::Change::deletion
                        : trouble.form == Form::compaction ? stores::Change::compaction
                                                           : stores::Change::failover))
      return;
    ++faults_[Fault::outside_change];
    if (trouble.form != Form::failover) return collect_outputs();
  }
  const bool restarts = trouble.form == Form::restart || trouble.form == Form::failover;
  if (restarts) {
    store_->restart();
    collect_outputs();
    // A restart frees each lock at once, so it must not undercut the `linger` that the user grants.
    down_until_ = now_ + std::max(trouble.length, setup_.call_bounds.linger * setup_.tick());
    ++faults_[Fault::store_restart];
  } else if (trouble.form == Form::reset) {
    ++faults_[Fault::broken_connection];
    if (!setup_.counts_breaks_alone()) ++faults_[Fault::failed_call];
  } else if (trouble.length > Time()) {
    std::tie(links_[at(i)].trouble, links_[at(i)].until) =
        std::pair(trouble, now_ + trouble.length);
  }
  const Time left = trouble.form == Form::dead ? Time::max() : std::max(trouble.length, Time(1));
  for (auto& [id, one] : all_) {
    if ((one.node != i && !restarts) || !one.has_store) continue;
    if (restarts || trouble.form == Form::reset) {
      const bool is_dial = !one.up.empty() && one.up[0].kind == Segment::Kind::open;
      one.has_store = !restarts;
      fail(one, is_dial ? Segment::Kind::refused : Segment::Kind::reset);
      continue;
    }
    one.is_dead |= trouble.form == Form::dead;
    for (Segment& segment : one.up) decide(one, segment, true, trouble, left);
    for (Segment& segment : one.down) decide(one, segment, false, trouble, left);
    // The node's own TCP ends a silent connection, if it sends probes.
    if (is_silence(trouble.form) && one.keepalive > Time() && one.keepalive < left &&
        one.has_node && one.down.empty() && spend(Fault::failed_call)) {
      one.down.push_back({.due = now_ + one.keepalive, .is_troubled = true});
      one.down.back().failure = Segment::Kind::timeout;
    }
  }
  forget_ended();
}

void Connections::heal() {
  down_until_ = {};
  for (Link& one : links_) one.until = {};
  for (auto& [id, one] : all_) {
    if (one.is_dead) fail(one, Segment::Kind::timeout);
    for (auto* segments : {&one.up, &one.down}) {
      for (Segment& segment : *segments) segment.due = std::min(segment.due, now_ + usual_latency);
    }
  }
  forget_ended();
}

}  // namespace scrutineer::simulation
