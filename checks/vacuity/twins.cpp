#include "checks/vacuity/twins.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <boost/container_hash/hash.hpp>

#include "checks/safety/kit_check.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/learner.h"
#include "explorer/base/small_search.h"
#include "model/kit/condition.h"
#include "model/packed/tables.h"

namespace scrutineer::served {
namespace {

using kit::Action;
using kit::World;
using Pair = std::pair<World, World>;
using Steps = std::vector<std::pair<Action, World>>;

Steps steps_from(const kit::Machine& machine, const World& world) {
  Steps steps;
  machine.for_each_step(world, [&](const Action& action, World next) {
    steps.emplace_back(action, std::move(next));
  });
  return steps;
}

// Whether both are the same but for what live servers know.
bool look_alike(const kit::Protocol& rules, const World& one, World other) {
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (rules.is_up(one.node[at(i)]) != rules.is_up(other.node[at(i)])) return false;
    other.node[at(i)] = one.node[at(i)];
  }
  return one == other;
}

bool have_same_answers(const Twins& twins, const Pair& before, const Pair& after) {
  return std::ranges::equal(twins.one.properties, twins.other.properties,
                            [&](const auto& here, const auto& there) {
                              if (here.holds)
                                return here.holds(after.first) == there.holds(after.second);
                              return here.holds_on_step(before.first, after.first) ==
                                     there.holds_on_step(before.second, after.second);
                            });
}

// The initial pair, and the pairs after each step that both twins can take.
std::vector<Pair> pairs_along(const Twins& twins, const std::vector<Way>& ways) {
  const Pair initial = {twins.one.machine.initial(), twins.other.machine.initial()};
  std::vector<Pair> pairs = {initial};
  for (const Way& way : ways) {
    Pair last = initial;
    for (const Action& action : way) {
      const auto here = twins.one.machine.after(last.first, action);
      std::optional<World> there;
      (void)kit::fails([&] { there = twins.other.machine.after(last.second, action); });
      if (!here || !there) break;
      last = pairs.emplace_back(*here, *there);
    }
  }
  return pairs;
}

}  // namespace

Likeness compare(const Twins& twins, std::size_t pairs_max, const std::vector<Way>& ways) {
  const kit::Machine& one = twins.one.machine;
  const std::vector<Pair> first = pairs_along(twins, ways);
  SmallSearch<Pair> search(first.front());
  for (const Pair& pair : first) search.add(pair);
  const std::size_t given = search.size();
  for (std::size_t done = 0; search.next(); ++done) {
    const bool is_stopped = twins.stop_requested != nullptr && twins.stop_requested->load();
    const bool is_spent = done >= given && search.size() > pairs_max;
    if (is_spent || is_stopped) return Likeness::unknown;
    const Pair& before = search.state();
    Steps steps;
    Steps others;
    // The check may have ended before it came to a handler that fails.
    if (kit::fails([&] { steps = steps_from(one, before.first); })) return Likeness::unknown;
    if (kit::fails([&] { others = steps_from(twins.other.machine, before.second); })) {
      return Likeness::different;
    }
    if (steps.size() != others.size()) return Likeness::different;
    for (std::size_t k = 0; k < steps.size(); ++k) {
      const Pair after{steps[k].second, std::move(others[k].second)};
      const bool is_same = steps[k].first == others[k].first &&
                           look_alike(one.protocol(), after.first, after.second) &&
                           have_same_answers(twins, before, after);
      if (!is_same) return Likeness::different;
      search.add(after);
    }
  }
  return Likeness::alike;
}

// -------------------------------------------------------------------------------------------------
// Two sets of rules as one protocol, whose search shows that they never part: see `twins.h`.
//
// A node has its members under the first rules and, in the bits above them, a copy of each member
// under the other rules. Where a turn looks different from outside, the node records "parted". So
// it does where the rules disagree on a member that had no room for a copy.

namespace {

using kit::FieldPlace;
using kit::Value;

// The rules differ where no node can record it.
struct CannotPair : std::exception {};

class TwinProtocol final : public kit::Protocol {
 public:
  /// Both protocols must outlive it. Throws CannotPair.
  TwinProtocol(const kit::Protocol& one, const kit::Protocol& other, std::size_t turns_max)
      : one_(one),
        other_(other),
        turns_max_(turns_max),
        fields_(one.node_fields().begin(), one.node_fields().end()) {
    if (!declare_the_same() || one.records() >= 32) throw CannotPair();
    if (is_wide(fields_)) return;  // it has no room for copies
    unsigned bits = 0;
    for (const FieldPlace& field : fields_) bits = std::max(bits, field.shift + field.width());
    own_bits_ = bits < 64 ? (Value{1} << bits) - 1 : ~Value{0};
    std::vector<FieldPlace> narrow_first = fields_;
    std::ranges::stable_sort(narrow_first, {}, &FieldPlace::width);
    for (FieldPlace field : narrow_first) {
      // Renaming finds a member that each node has by its neighbours in the list.
      if (field.limit == 0 || field.of_node != 0 || bits + field.width() > 64) continue;
      copies_.push_back({field.mask(), field.shift, bits});
      field.shift = bits;
      fields_.push_back(field);
      bits += field.width();
    }
  }

  [[nodiscard]] std::uint32_t parted() const { return std::uint32_t{1} << one_.records(); }
  [[nodiscard]] Value first(Value node) const { return node & own_bits_; }
  [[nodiscard]] Value second(Value node) const {
    Value value = first(node);
    for (const Copy& copy : copies_) {
      value = (value & ~(copy.mask << copy.from)) | ((node >> copy.to) & copy.mask) << copy.from;
    }
    return value;
  }
  [[nodiscard]] kit::Cluster side(kit::Cluster cluster, bool is_second) const {
    for (Value& node : cluster.node) node = is_second ? second(node) : first(node);
    for (std::uint32_t& records : cluster.records) records &= ~parted();
    return cluster;
  }

  [[nodiscard]] kit::Outcome turn(ServerId me, Value node, const kit::Event& event,
                                  kit::TurnNotes*) const override {
    kit::Outcome here = one_.turn(me, first(node), event);
    const bool is_unknown_there =
        event.kind == kit::Event::Kind::torn && !other_.tears(envelope(event.message).type);
    kit::Outcome there;
    there.is_possible = false;
    if (!is_unknown_there) there = other_.turn(me, second(node), event);
    if (!here.is_possible && !there.is_possible) return here;
    const Value next = paired(here.node, there.node);
    const bool is_kept = second(next) == there.node;
    here.node = there.node = next;
    if (here == there && is_kept && (me == no_server || notice_the_same(me, next))) return here;
    if (me == no_server) throw CannotPair();
    kit::Outcome parting;
    parting.node = node;
    parting.service = event.service;
    parting.records = parted();
    return parting;
  }

  [[nodiscard]] Value initial(ServerId i) const override {
    const Value node = paired(one_.initial(i), one_.initial(i));
    if (one_.initial(i) != other_.initial(i) || !notice_the_same(i, node)) throw CannotPair();
    return node;
  }
  std::size_t turns_max() const override { return turns_max_; }
  [[nodiscard]] std::size_t runaways() const override {
    return std::max(one_.runaways(), other_.runaways());
  }
  unsigned records() const override { return one_.records() + 1; }
  std::span<const FieldPlace> node_fields() const override { return fields_; }
  bool is_up(Value node) const override { return one_.is_up(first(node)); }
  int signal(ServerId me, Value node) const override { return one_.signal(me, first(node)); }
  kit::Heed heeds(ServerId me, Value node) const override { return one_.heeds(me, first(node)); }
  int company(Value node) const override { return one_.company(first(node)); }

  const kit::Extent& extent() const override { return one_.extent(); }
  const std::vector<kit::InputText>& inputs() const override { return one_.inputs(); }
  std::span<const kit::ServiceText> services() const override { return one_.services(); }
  std::span<const std::string_view> types() const override { return one_.types(); }
  int service_of(unsigned type) const override { return one_.service_of(type); }
  unsigned orders() const override { return one_.orders(); }
  std::string_view record_name() const override { return one_.record_name(); }
  std::string record_text(unsigned k) const override { return std::to_string(k); }
  std::span<const std::string_view> sights() const override { return one_.sights(); }
  unsigned seen_in(std::span<const int> signals) const override { return one_.seen_in(signals); }
  std::span<const FieldPlace> mark_fields() const override { return one_.mark_fields(); }
  std::string_view mark_name() const override { return one_.mark_name(); }
  std::span<const FieldPlace> message_fields() const override { return one_.message_fields(); }
  kit::Envelope envelope(Value message) const override { return one_.envelope(message); }
  std::string_view signaller() const override { return one_.signaller(); }
  bool listens(unsigned type) const override { return one_.listens(type); }
  bool tears(unsigned type) const override { return one_.tears(type); }
  std::string_view torn_name() const override { return one_.torn_name(); }
  bool is_used(unsigned type) const override { return one_.is_used(type); }

 private:
  struct Copy {
    Value mask;
    unsigned from;  // the shift of the member
    unsigned to;    // the shift of its copy
  };

  [[nodiscard]] Value paired(Value node, Value other) const {
    for (const Copy& copy : copies_) node |= ((other >> copy.from) & copy.mask) << copy.to;
    return node;
  }

  [[nodiscard]] bool declare_the_same() const {
    for (unsigned type = 0; type < one_.types().size(); ++type) {
      const bool tears_more = other_.tears(type) && !one_.tears(type);
      if (tears_more || one_.listens(type) != other_.listens(type)) return false;
    }
    return std::ranges::equal(one_.inputs(), other_.inputs(), [](const auto& a, const auto& b) {
      return a.waits_for_silence == b.waits_for_silence &&
             a.waits_for_isolation == b.waits_for_isolation;
    });
  }

  // Whether other nodes notice the same of this node under both rules, and it the same of them.
  [[nodiscard]] bool notice_the_same(ServerId i, Value node) const {
    const auto noticed = [i](const kit::Protocol& rules, Value value) {
      const kit::Heed heed = rules.heeds(i, value);
      return std::tuple(rules.signal(i, value), rules.company(value), heed.least, heed.of);
    };
    return is_up(node) == other_.is_up(second(node)) &&
           (!is_up(node) || noticed(one_, first(node)) == noticed(other_, second(node)));
  }

  const kit::Protocol& one_;
  const kit::Protocol& other_;
  std::size_t turns_max_;
  std::vector<FieldPlace> fields_;
  std::vector<Copy> copies_;
  Value own_bits_ = ~Value{0};
};

// The bits of a node in which the twins differ in some local state.
Value differing_bits(const TwinProtocol& rules, const kit::Tables& tables) {
  Value bits = 0;
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    for (const Value node : tables.locals(i)) bits |= rules.first(node) ^ rules.second(node);
  }
  return bits;
}

bool reads_any(const Property<kit::Cluster>& property, const kit::Protocol& rules, Value bits) {
  return std::ranges::any_of(rules.node_fields(), [&](const FieldPlace& field) {
    const auto is_named = [&](std::string_view name) {
      return name == field.name || name == field.member;
    };
    const bool is_read = property.reads.empty() || std::ranges::any_of(property.reads, is_named);
    return is_read && field.limit != 0 && ((bits >> field.shift) & field.mask()) != 0;
  });
}

// The invariant that a property has the same answer for both twins.
Property<kit::Cluster> agreement(const TwinProtocol& rules, const Property<kit::Cluster>& here,
                                 const Property<kit::Cluster>& there) {
  Property<kit::Cluster> same;
  same.name = here.name;
  same.reads_messages = here.reads_messages;
  same.is_symmetric = here.is_symmetric && there.is_symmetric;
  if (here.holds) {
    same.holds = [&](const kit::Cluster& state) {
      return here.holds(rules.side(state, false)) == there.holds(rules.side(state, true));
    };
    return same;
  }
  same.kind = PropertyKind::step_invariant;
  same.holds_on_step = [&](const kit::Cluster& before, const kit::Cluster& after) {
    return here.holds_on_step(rules.side(before, false), rules.side(after, false)) ==
           there.holds_on_step(rules.side(before, true), rules.side(after, true));
  };
  return same;
}

// The invariants of twins that are alike, but for those that a closure proves. It may be null.
std::vector<Property<kit::Cluster>> open_invariants(const Twins& twins, const TwinProtocol& rules,
                                                    const kit::Tables* closure) {
  std::vector<Property<kit::Cluster>> open;
  const std::uint32_t parted = rules.parted();
  const bool is_whole = closure != nullptr && !closure->has_marks();
  if (!is_whole || std::ranges::count(closure->gains(), parted, &kit::Gain::records) > 0) {
    Property<kit::Cluster>& together = open.emplace_back();
    together.name = "together";
    together.is_symmetric = true;
    together.holds = [parted](const kit::Cluster& state) {
      return std::ranges::none_of(state.records, [&](auto one) { return (one & parted) != 0; });
    };
  }
  const Value bits = is_whole ? differing_bits(rules, *closure) : ~Value{0};
  const kit::Protocol& first = twins.one.machine.protocol();
  // The properties of a protocol file read its guards through the parts.
  const bool reads_guards = first.extent().parts != twins.other.machine.protocol().extent().parts;
  for (std::size_t k = 0; k < twins.one.properties.size(); ++k) {
    const Property<kit::Cluster>& here = twins.one.properties[k];
    if (reads_guards || reads_any(here, first, bits)) {
      open.push_back(agreement(rules, here, twins.other.properties[k]));
    }
  }
  return open;
}

Parting search_twins(const Twins& twins, std::size_t turns_max, std::uint64_t states_max) {
  const auto rules = std::make_shared<const TwinProtocol>(
      twins.one.machine.protocol(), twins.other.machine.protocol(), turns_max);
  const kit::Machine machine(rules, twins.one.machine.bounds());
  CheckOptions options;
  options.search.threads = 1;  // a suite asks this of several runs at once
  options.search.limits.states_max = states_max;
  options.search.stop_requested = twins.stop_requested;
  options.table_rows_max = turns_max / 4;  // they are made anew in each round
  options.may_lack_tables = false;
  const auto closure = Learner(options).closure_of(machine);
  if (closure == nullptr) options.closure_rows_max = 0;
  const auto invariants = open_invariants(twins, *rules, closure.get());
  if (invariants.empty()) return {true};
  ReductionNames all;
  for (const ReductionText& text : kit_reductions()) all.emplace_back(text.name);
  const auto found = check(kit::ReadableModel(machine), invariants, options, all);
  Parting parting{found.verdict == Verdict::holds};
  for (const auto& one : found.properties) {
    if (!one.trace) continue;
    Way& way = parting.ways.emplace_back();
    for (const auto& step : one.trace->steps) way.push_back(step.first);
  }
  return parting;
}

}  // namespace

// The other rules may fail where the checked ones do not.
Parting find_parting(const Twins& twins, std::size_t turns_max, std::uint64_t states_max) {
  try {
    return search_twins(twins, turns_max, states_max);
  } catch (const CannotPair&) {
  } catch (const WorkStopped&) {
  } catch (const TellsServersApart&) {
  } catch (const kit::RuleFault&) {
  } catch (const kit::OutOfRange&) {
  }
  return {};
}

}  // namespace scrutineer::served
