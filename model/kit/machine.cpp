#include "model/kit/machine.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <stdexcept>

#include <fmt/format.h>
#include <boost/container_hash/hash.hpp>

namespace scrutineer::kit {

std::size_t hash_value(const World& world) {
  std::size_t seed = boost::hash_range(world.node.begin(), world.node.end());
  boost::hash_range(seed, world.records.begin(), world.records.end());
  boost::hash_range(seed, world.service.begin(), world.service.end());
  boost::hash_range(seed, world.marks.begin(), world.marks.end());
  boost::hash_range(seed, world.messages.begin(), world.messages.end());
  boost::hash_combine(seed, world.cut);
  boost::hash_combine(seed, world.seen);
  boost::hash_combine(seed, world.crashes);
  boost::hash_combine(seed, world.cuts);
  boost::hash_combine(seed, std::bit_cast<std::uint64_t>(world.spent));
  return seed;
}

namespace {

// Who may be chosen in an input that all nodes take together, ascending.
std::vector<ServerSet> choices(const InputText& input, int servers) {
  std::vector<ServerSet> all;
  const unsigned end = input.chosen.empty() ? 1U : 1U << static_cast<unsigned>(servers);
  for (unsigned mask = 0; mask < end; ++mask) {
    const ServerSet chosen = ServerSet::from_mask(mask);
    if (!input.chooses_one || chosen.size() == 1) all.push_back(chosen);
  }
  return all;
}

// Every change of links that may ever happen.
std::vector<Action> cuts_in(const Bounds& bounds, const ActionKinds& kinds) {
  std::vector<Action> all;
  if (bounds.max_cuts == 0) return all;
  if (bounds.cut == CutKind::groups) {
    for (const LinkSet& split : splits_of(bounds)) {
      all.push_back({kinds.partition, no_server, 0, split});
    }
    return all;
  }
  for (const unsigned kind : {kinds.cut_link, kinds.heal_link}) {
    for (const auto& [from, to] : all_links(bounds.servers)) {
      LinkSet link;
      link.insert(from, to);
      all.push_back({kind, no_server, 0, link});
    }
  }
  return all;
}

}  // namespace

// A successor in the making. Many steps change nothing, so the first write makes the copy.
class Machine::Draft {
 public:
  Draft(const World& before, World& scratch) : now_(&before), scratch_(scratch) {}

  [[nodiscard]] const World& read() const { return *now_; }
  [[nodiscard]] World& write() {
    if (now_ != &scratch_) scratch_ = *now_;
    now_ = &scratch_;
    return scratch_;
  }

 private:
  const World* now_;
  World& scratch_;
};

Machine::Machine(std::shared_ptr<const Protocol> protocol, const Bounds& bounds,
                 std::optional<World> start)
    : protocol_(std::move(protocol)),
      bounds_(bounds),
      start_(std::move(start)),
      kinds_(*protocol_),
      glances_(protocol_->abilities().glances),
      budgets_(kinds_.count),
      cuts_(cuts_in(bounds, kinds_)) {
  for (unsigned input = 0; input < protocol_->inputs().size(); ++input) {
    for (std::size_t k = 0; k < bounds.max_inputs.size(); ++k) {
      const InputText& text = protocol_->inputs()[input];
      if (bounds.max_inputs[k].first != (text.budget.empty() ? text.name : text.budget)) continue;
      budgets_[kinds_.kind_of(input)] = {static_cast<std::uint8_t>(k)};
    }
  }
  for (unsigned kind = 0; kind < kinds_.count; ++kind) {
    for (std::size_t k = 0; k < bounds.max_inputs.size() && kinds_.is_step_variant(kind); ++k) {
      if (bounds.max_inputs[k].first != step_variant_texts[kinds_.step_variant[kind]].budget)
        continue;
      budgets_[kind].push_back(static_cast<std::uint8_t>(k));
    }
  }
  for (unsigned kind = kinds_.first_shared; kind < kinds_.first_post; ++kind) {
    const std::vector<Action> all = all_of(kind);
    shared_.insert(shared_.end(), all.begin(), all.end());
  }
  if (protocol_->servers() == bounds.servers) return;
  throw std::invalid_argument(
      fmt::format("a protocol of {} servers, bounds for {}", protocol_->servers(), bounds.servers));
}

World Machine::first_state() const {
  World world;
  Draft next(world, world);
  for (ServerId i = 1; i <= bounds_.servers; ++i) {
    const Outcome first = protocol_->begin(i);
    world.node[at(i)] = first.node;
    apply({i, {Event::Kind::restart}}, first, next);
    for (const Value message : first.sent) put_in_flight(next, message);
  }
  return world;
}

bool Machine::has_costly_inputs() const {
  return !bounds_.max_inputs.empty() ||
         std::ranges::any_of(protocol_->inputs(), &InputText::is_crash);
}

Machine Machine::remembering() const {
  static std::atomic<std::uint64_t> last{0};
  Machine other = *this;
  other.memory_ = ++last;
  return other;
}

namespace {

struct RecentTurn {
  std::uint64_t memory = 0;
  Value node = 0;
  Machine::NodeEvent what{};
  Outcome outcome;

  [[nodiscard]] bool is(std::uint64_t of, const Machine::NodeEvent& other, Value before) const {
    return memory == of && node == before && what.node == other.node && what.event == other.event;
  }
};

// The one place in which this thread may have the turn.
RecentTurn& place_of_turn(const Machine::NodeEvent& what, Value node) {
  constexpr unsigned bits = 13;
  thread_local std::vector<RecentTurn> rows(std::size_t{1} << bits);
  const Event& event = what.event;
  const int small = ((event.amount * 8 + event.peer) * 8 + what.node) * 8 + int(event.kind);
  std::uint64_t hash = event.number + (static_cast<std::uint64_t>(small) << 8U);
  for (const Value word : {event.service, event.message, node}) {
    hash = (hash ^ hash >> 32U ^ word) * 0x9e3779b97f4a7c15;
  }
  return rows[hash >> (64 - bits)];
}

}  // namespace

bool Machine::remembers(const NodeEvent& what, Value node) const {
  return memory_ != 0 && place_of_turn(what, node).is(memory_, what, node);
}

// The result lasts until this thread's next call.
const Outcome& Machine::remembered_turn(const NodeEvent& what, Value node) const {
  RecentTurn& row = place_of_turn(what, node);
  if (!row.is(memory_, what, node)) {
    row = {memory_, node, what, protocol_->turn(what.node, node, what.event)};
  }
  return row.outcome;
}

std::vector<Action> Machine::all_inputs() const {
  std::vector<Action> all;
  for (unsigned kind = 0; kind < kinds_.count; ++kind) {
    if (!kinds_.is_input(kind)) continue;
    for (const Action& input : all_of(kind)) all.push_back(input);
  }
  return all;
}

std::vector<Action> Machine::helpful_inputs() const {
  std::vector<Action> all = all_inputs();
  std::erase_if(all, [&](const Action& input) { return kinds_.is_no_help[input.kind]; });
  return all;
}

void Machine::sort_messages(World& world) const {
  std::vector<Value>& all = world.messages;
  const auto is_unordered = [&](Value one) { return !bounds_.has_queues() || is_post(one); };
  std::sort(std::find_if(all.begin(), all.end(), is_unordered), all.end());
}

World Machine::with_faults_spent(World world) const {
  world.crashes = static_cast<std::uint8_t>(bounds_.max_crashes);
  world.cuts = static_cast<std::uint8_t>(bounds_.max_cuts);
  return world;
}

// From where to where, in the order of links. To services no link leads.
std::pair<ServerId, ServerId> Machine::way_of(Value message) const {
  const Envelope envelope = envelope_of(message);
  if (is_post(message)) return {servers_max + 1, no_server};
  return {envelope.from, envelope.to};
}

// `Carry`: a message sent over a failed link is lost where failed links lose messages. A call to
// somebody who is down does not begin.
bool Machine::is_lost(const World& world, Value message) const {
  if (is_post(message)) return false;
  const Envelope envelope = envelope_of(message);
  const bool is_refused =
      bounds_.network == Network::rpc && !protocol_->is_up(world.node[at(envelope.to)]);
  const bool loses = bounds_.cut_messages == CutMessages::lost;
  return is_refused || (loses && world.cut.contains(envelope.from, envelope.to));
}

void Machine::put_in_flight(Draft& next, Value message) const {
  const std::vector<Value>& messages = next.read().messages;
  const auto insert_at = [&](std::vector<Value>::const_iterator place) {
    const auto index = place - messages.begin();
    std::vector<Value>& written = next.write().messages;
    written.insert(written.begin() + index, message);
  };
  if (!bounds_.has_queues() || is_post(message)) {
    const auto begin = bounds_.has_queues() ? std::find_if(messages.begin(), messages.end(),
                                                           [&](Value one) { return is_post(one); })
                                            : messages.begin();
    const auto place = std::lower_bound(begin, messages.end(), message);
    if (place == messages.end() || *place != message) insert_at(place);
    return;
  }
  const auto way = way_of(message);
  int waiting = 0;
  auto place = messages.begin();
  for (; place != messages.end() && way_of(*place) <= way; ++place) {
    if (way_of(*place) == way) ++waiting;
  }
  if (waiting < bounds_.max_queue) insert_at(place);
}

std::vector<Value> Machine::next_messages(const World& world) const {
  if (!bounds_.has_queues()) return world.messages;
  std::vector<Value> heads;
  for (std::size_t k = 0; k < world.messages.size(); ++k) {
    const Value one = world.messages[k];
    const bool is_first = k == 0 || way_of(world.messages[k - 1]) != way_of(one);
    if (is_first || is_post(one)) heads.push_back(one);
  }
  std::sort(heads.begin(), heads.end());
  return heads;
}

void Machine::hang_up(World& world, ServerId i) const {
  if (!bounds_.are_messages_lost_in_crash()) return;
  std::erase_if(world.messages, [&](Value message) {
    const Envelope envelope = envelope_of(message);
    return !is_post(message) && (envelope.from == i || envelope.to == i);
  });
}

int Machine::signal_in(const World& world, ServerId i) const {
  const Value node = world.node[at(i)];
  return recall(i, node, [&] { return protocol_->is_up(node) ? protocol_->signal(i, node) : 0; });
}

// What the nodes show together after a step is never forgotten.
void Machine::look(Draft& next) const {
  if (protocol_->sights().empty()) return;
  std::array<int, servers_max> signals{};
  for (ServerId i = 1; i <= bounds_.servers; ++i) signals[at(i) - 1] = signal_in(next.read(), i);
  const auto seen = static_cast<std::uint8_t>(
      protocol_->seen_in({signals.data(), static_cast<std::size_t>(bounds_.servers)}));
  if ((seen & ~next.read().seen) != 0) next.write().seen |= seen;
}

ServerId Machine::heard_by(const World& world, ServerId i) const {
  const Value node = world.node[at(i)];
  const Heed heed = recall(i, node, [&] { return protocol_->heeds(i, node); });
  for (ServerId other = 1; other <= bounds_.servers; ++other) {
    if (other == i || world.cut.contains(other, i)) continue;
    const int signal = signal_in(world, other);
    if (signal != 0 && signal >= heed.least && heed.of.contains(other)) return other;
  }
  return no_server;
}

ServerSet Machine::company_of(const World& world, ServerId i) const {
  ServerSet company;
  company.insert(i);
  for (ServerId j = 1; j <= bounds_.servers; ++j) {
    const bool is_linked = !world.cut.contains(i, j) && !world.cut.contains(j, i);
    if (j != i && is_linked && is_up(world.node[at(j)])) company.insert(j);
  }
  return company;
}

const InputText* Machine::common_input(const Action& action) const {
  if (!kinds_.is_input(action.kind)) return nullptr;
  const InputText& input = protocol_->inputs()[kinds_.input_of(action.kind)];
  return input.is_common ? &input : nullptr;
}

ServerId Machine::actor_of(const Action& action) const {
  if (kinds_.is_delivery(action.kind)) return envelope_of(action.message).to;
  return action.server;  // nobody, where there is none
}

Machine::Events Machine::events_of(const World& world, const Action& action) const {
  using Kind = Event::Kind;
  Events events;  // the only one that is returned, so that it is never moved
  if (kinds_.is_of_links(action.kind)) return events;
  Event event;
  if (kinds_.is_delivery(action.kind)) {
    event.kind = action.kind >= kinds_.torn ? Kind::torn : Kind::delivery;
    if (event.kind == Kind::torn) event.number = action.kind - kinds_.torn;
    event.message = action.message;
    const Envelope envelope = envelope_of(action.message);
    event.hears = protocol_->listens(envelope.type) && heard_by(world, envelope.to) != no_server;
  } else if (!kinds_.is_input(action.kind)) {
    event.kind = action.kind == kinds_.crash ? Kind::crash : Kind::restart;
  } else {
    event.number = kinds_.input_of(action.kind);
    event.peer = action.peer;
    event.amount = action.amount;
  }
  const auto add = [&](ServerId node) {
    events.push_back({node, event});
    const int service = service_in(events.back());
    if (service < 0) return;
    events.back().event.service = world.service[static_cast<std::size_t>(service)];
  };
  const InputText* const common = common_input(action);
  if (common == nullptr) {
    if (glances_ != nullptr) event.amount = glances_->glance(world, actor_of(action));
    add(actor_of(action));
    return events;
  }
  for (ServerId i = 1; i <= bounds_.servers && common->chooses_one; ++i) {
    if (action.chosen.contains(i)) event.chosen.signal = signal_in(world, i);
  }
  for (ServerId i = 1; i <= bounds_.servers; ++i) {
    event.chosen.is_me = action.chosen.contains(i);
    add(i);
  }
  if (common->service < 0) return events;
  event.chosen.is_me = false;
  for (const std::uint32_t records : world.records) {
    event.chosen.latest = std::max(event.chosen.latest, static_cast<int>(std::bit_width(records)));
  }
  add(no_server);
  return events;
}

int Machine::service_in(const NodeEvent& what) const {
  const Event& event = what.event;
  if (event.kind == Event::Kind::delivery && is_post(event.message)) {
    return protocol_->service_of(envelope_of(event.message).type);
  }
  if (event.kind != Event::Kind::input) return -1;
  const InputText& input = protocol_->inputs()[event.number];
  return what.node == no_server ? input.service : input.service_of_node();
}

bool Machine::is_allowed(const World& world, const Action& action) const {
  if (kinds_.is_crash[action.kind] && world.crashes >= bounds_.max_crashes) return false;
  if (is_spent(world, action.kind)) return false;
  if (kinds_.is_delivery(action.kind)) {
    const Envelope envelope = envelope_of(action.message);
    if (action.kind >= kinds_.torn && !protocol_->tears(envelope.type)) return false;
    return is_post(action.message) || !world.cut.contains(envelope.from, envelope.to);
  }
  if (!bounds_.needs_suspicion || action.kind >= kinds_.first_delivery) return true;
  const InputText& input = protocol_->inputs()[action.kind];
  if (input.waits_for_isolation && company_of(world, action.server).size() >=
                                       protocol_->company(world.node[at(action.server)])) {
    return false;
  }
  return !input.waits_for_silence || heard_by(world, action.server) == no_server;
}

// Writes all that one turn changes, except the messages that it sends.
void Machine::apply(const NodeEvent& what, const Outcome& outcome, Draft& next) const {
  const auto& [node, event] = what;
  const int service = service_in(what);
  if (service >= 0) next.write().service[static_cast<std::size_t>(service)] = outcome.service;
  if (node == no_server) return;
  const Value before = next.read().node[at(node)];
  if (outcome.node != before) next.write().node[at(node)] = outcome.node;
  if (outcome.records != 0) next.write().records[at(node)] |= outcome.records;
  const bool is_torn = event.kind == Event::Kind::torn;
  const bool is_gone = service >= 0 || bounds_.network != Network::duplicating;
  if ((event.kind == Event::Kind::delivery || is_torn) && is_gone) {
    // In a queue, the first equal message is the head.
    std::vector<Value>& messages = next.write().messages;
    messages.erase(std::find(messages.begin(), messages.end(), event.message));
  }
  const bool may_hang_up = bounds_.are_messages_lost_in_crash();
  if (may_hang_up && protocol_->is_up(before) && !protocol_->is_up(outcome.node)) {
    hang_up(next.write(), node);
  }
  for (const Value mark : outcome.marks) {
    std::vector<Value>& marks = next.write().marks;
    const auto place = std::lower_bound(marks.begin(), marks.end(), mark);
    if (place == marks.end() || *place != mark) marks.insert(place, mark);
  }
}

// REQUIRES: what it delivers is next.
void Machine::take(const World& world, const Action& action, World& scratch, Sink sink) const {
  if (kinds_.is_of_links(action.kind)) return cut(world, action, scratch, sink);
  if (!is_allowed(world, action)) return;
  Draft next(world, scratch);
  bool is_wanted = false;
  for (const NodeEvent& what : events_of(world, action)) {
    const Value node = world.node[at(what.node)];
    std::optional<Outcome> fresh;
    const Outcome& outcome = memory_ != 0
                                 ? remembered_turn(what, node)
                                 : fresh.emplace(protocol_->turn(what.node, node, what.event));
    if (!outcome.is_possible) return;
    is_wanted = is_wanted || outcome.is_wanted;
    apply(what, outcome, next);
    if (what.node == no_server) continue;
    for (const Value message : outcome.sent) {
      if (!is_lost(world, message)) put_in_flight(next, message);
    }
  }
  if (!is_wanted) return;
  if (kinds_.is_crash[action.kind]) ++next.write().crashes;
  for (const std::size_t k : budgets_[action.kind]) ++next.write().spent[k];
  look(next);
  sink(action, next.read());
}

std::vector<Action> Machine::all_of(unsigned input_kind) const {
  const InputText& input = protocol_->inputs()[kinds_.input_of(input_kind)];
  std::vector<Action> all;
  if (input.is_common) {
    for (const ServerSet chosen : choices(input, bounds_.servers)) {
      all.push_back({input_kind, no_server, 0, {}, chosen});
    }
    return all;
  }
  for (ServerId i = 1; i <= bounds_.servers; ++i) {
    if (!input.has_peer && input.amounts == 0) all.push_back({input_kind, i});
    for (int amount = 0; amount < input.amounts; ++amount) {
      all.push_back({input_kind, i, 0, {}, {}, no_server, amount});
    }
    for (ServerId peer = 1; peer <= bounds_.servers && input.has_peer; ++peer) {
      all.push_back({input_kind, i, 0, {}, {}, peer});
    }
  }
  return all;
}

// Calls f(action) for every action that may be enabled, in their order.
template <class F>
void Machine::for_each_action(const World& world, const F& f) const {
  const auto at_each_node = [&](unsigned kind) {
    for (ServerId i = 1; i <= bounds_.servers; ++i) f(Action{kind, i});
  };
  for (unsigned kind = 0; kind < kinds_.first_delivery; ++kind) at_each_node(kind);
  const std::vector<Value> heads =
      bounds_.has_queues() ? next_messages(world) : std::vector<Value>();
  const std::vector<Value>& next = bounds_.has_queues() ? heads : world.messages;
  const auto deliver = [&](bool to_services) {
    for (const Value message : next) {
      if (is_post(message) != to_services) continue;
      f(Action{kinds_.delivery_of(envelope_of(message).type), no_server, message});
    }
  };
  deliver(false);
  at_each_node(kinds_.crash);
  at_each_node(kinds_.restart);
  for (const Action& action : cuts_) f(action);
  for (const Action& action : shared_) f(action);
  deliver(true);
  for (unsigned kind = kinds_.torn; kind < kinds_.count; ++kind) {
    for (const Value message : next) {
      if (!is_post(message)) f(Action{kind, no_server, message});
    }
  }
}

void Machine::for_each_step(const World& world, FunctionRef<bool(const Action&)> is_wanted,
                            Sink sink) const {
  World scratch;
  for_each_action(world, [&](const Action& action) {
    if (is_wanted(action)) take(world, action, scratch, sink);
  });
}

void Machine::for_each_step(const World& world, Sink sink) const {
  World scratch;  // holds each successor in turn
  for_each_action(world, [&](const Action& action) { take(world, action, scratch, sink); });
}

std::vector<Action> Machine::actions_to_try(const World& world) const {
  std::vector<Action> all;
  for_each_action(world, [&](const Action& action) { all.push_back(action); });
  return all;
}

std::optional<World> Machine::after(const World& world, const Action& action) const {
  std::optional<World> next;
  World scratch;
  const auto sink = [&](const Action&, const World& one) { next = one; };
  // A schedule may come from other rules, in which a crash can tear a delivery.
  if (action.kind >= kinds_.count) return next;
  if (kinds_.is_of_links(action.kind) && std::ranges::count(cuts_, action) == 0) return next;
  if (kinds_.is_delivery(action.kind)) {
    const std::vector<Value> messages = next_messages(world);
    if (!std::binary_search(messages.begin(), messages.end(), action.message)) return next;
  }
  take(world, action, scratch, sink);
  return next;
}

// A partition says which links fail from now on, any other action the one that changes. Only a
// change that fails a link counts.
void Machine::cut(const World& world, const Action& action, World& scratch, Sink sink) const {
  const LinkSet links = kinds_.cut_after(world.cut, action);
  if (links == world.cut) return;
  const bool only_heals = links.is_subset_of(world.cut);
  if (!only_heals && world.cuts >= bounds_.max_cuts) return;
  World& next = scratch;
  next = world;
  next.cut = links;
  if (!only_heals) ++next.cuts;
  const auto is_gone = [&](Value message) { return is_lost(next, message); };
  next.messages.erase(std::remove_if(next.messages.begin(), next.messages.end(), is_gone),
                      next.messages.end());
  sink(action, next);
}

}  // namespace scrutineer::kit
