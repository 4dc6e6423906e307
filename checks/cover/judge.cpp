#include "checks/cover/judge.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <stdexcept>
#include <tuple>

#include <fmt/format.h>
#include <boost/range/iterator_range_core.hpp>

#include "model/kit/texts.h"
#include "model/packed/images.h"

namespace scrutineer::cover {
namespace {

using kit::Value;
using kit::World;
using Values = std::vector<Value>;

struct Rejected : std::runtime_error {
  using std::runtime_error::runtime_error;
};

bool have_one_core(const World& a, const World& b) {
  return std::tie(a.node, a.records, a.service, a.cut, a.seen, a.marks, a.crashes, a.cuts,
                  a.spent) ==
         std::tie(b.node, b.records, b.service, b.cut, b.seen, b.marks, b.crashes, b.cuts, b.spent);
}

// The renamings that a cover claims. Where it has none, there is the identity alone.
class Renamings {
 public:
  Renamings(const kit::Machine& machine, const Cover& cover) : machine_(machine), cover_(cover) {}

  [[nodiscard]] std::size_t count() const { return std::max<std::size_t>(cover_.names.size(), 1); }

  [[nodiscard]] static const Values& images_of(const Cover::Images& all, Value value) {
    const auto found = all.find(value);
    if (found == all.end()) throw Rejected("a value has no image");
    return found->second;
  }
  [[nodiscard]] static Values renamed(const Cover::Images& all, std::span<const Value> values,
                                      std::size_t g) {
    Values others(values.begin(), values.end());
    for (Value& one : others) one = g == 0 ? one : images_of(all, one)[g];
    std::ranges::sort(others);
    return others;
  }

  /// Without its messages.
  [[nodiscard]] World core(const World& world, std::size_t g) const {
    World other;
    std::tie(other.node, other.records, other.service, other.cut, other.seen, other.crashes,
             other.cuts, other.spent) =
        std::tie(world.node, world.records, world.service, world.cut, world.seen, world.crashes,
                 world.cuts, world.spent);
    other.marks = renamed(cover_.marks, world.marks, g);
    for (std::size_t i = 1; g > 0 && i <= servers(); ++i) {
      other.node[cover_.names[g][i]] = images_of(cover_.nodes[i], world.node[i])[g];
      other.records[cover_.names[g][i]] = world.records[i];
    }
    return other;
  }

  /// Sets a hash of the nodes and the counters for each renaming.
  void hash(const World& world, std::vector<std::uint64_t>& hashes) const {
    std::size_t common = world.crashes + 8U * world.cuts + 64U * world.marks.size();
    boost::hash_combine(common, std::tie(world.service, world.cut, world.spent));
    hashes.assign(count(), common);
    for (std::size_t i = 1; i <= servers(); ++i) {
      const Value* const images =
          count() == 1 ? &world.node[i] : images_of(cover_.nodes[i], world.node[i]).data();
      for (std::size_t g = 0; g < hashes.size(); ++g) {
        const std::uint64_t place = g == 0 ? i : cover_.names[g][i];
        hashes[g] += scrambled(images[g] ^ (world.records[i] * 8 + place) * 0x9e3779b97f4a7c15);
      }
    }
  }

  // One renaming after another has to be the same as both at once. Exchanges of neighbours make up
  // all renamings, so they are enough as the second.
  void require_group() const {
    if (count() == 1) return;
    const kit::Protocol& rules = machine_.protocol();
    const kit::Bounds& bounds = machine_.bounds();
    if (has_real_service(rules) || !rules.sights().empty() || rules.listens_to_any() ||
        bounds.needs_suspicion || bounds.max_cuts > 0) {
      throw Rejected("the steps read more than one node, and the cover has renamings");
    }
    for (std::size_t g = 0; g < count(); ++g) {
      for (std::size_t i = 1; i <= servers(); ++i) {
        for (const auto& [node, images] : cover_.nodes[i]) require_likeness(node, images, g);
      }
      for (std::size_t i = 1; i < servers(); ++i) require_product(g, i);
    }
  }

  // The renamed turn has to have the renamed outcome.
  void require_same_turn(ServerId i, Value node, const kit::Event& event) const {
    const kit::Protocol& rules = machine_.protocol();
    const kit::Outcome here = rules.turn(i, node, event);
    for (std::size_t g = 1; g < count(); ++g) {
      const kit::NewNames& to = cover_.names[g];
      kit::Event other = event;
      other.peer = to[at(event.peer)];
      if (event.kind == kit::Event::Kind::delivery || event.kind == kit::Event::Kind::torn) {
        other.message = images_of(cover_.messages, event.message)[g];
        if (rules.envelope(other.message).to != to[at(i)]) throw Rejected("an image goes astray");
      }
      const kit::Outcome there =
          rules.turn(to[at(i)], images_of(cover_.nodes[at(i)], node)[g], other);
      if (here.is_possible == there.is_possible &&
          (!here.is_possible || (there.node == images_of(cover_.nodes[at(i)], here.node)[g] &&
                                 std::tie(there.records, there.service, there.is_wanted) ==
                                     std::tie(here.records, here.service, here.is_wanted) &&
                                 are_images(cover_.messages, here.sent, there.sent, g) &&
                                 are_images(cover_.marks, here.marks, there.marks, g)))) {
        continue;
      }
      throw Rejected(fmt::format("a turn of n{} differs from its image at n{}", i, to[at(i)]));
    }
  }

 private:
  [[nodiscard]] std::size_t servers() const { return at(machine_.bounds().servers); }

  [[nodiscard]] static bool are_images(const Cover::Images& all, const auto& here,
                                       const auto& there, std::size_t g) {
    return renamed(all, {here.data(), here.size()}, g) ==
           renamed(all, {there.data(), there.size()}, 0);
  }

  // A property that calls itself symmetric is asked under one renaming only.
  void require_likeness(Value node, const Values& images, std::size_t g) const {
    const kit::Protocol& rules = machine_.protocol();
    const kit::NewNames& to = cover_.names[g];
    if (images.size() == count() && images[0] == node &&
        kit::looks_renamed(rules, node, images[g], to)) {
      return;
    }
    throw Rejected("the image of a node does not look like the renamed node");
  }

  // The renaming g, and then the exchange of servers i and i + 1.
  void require_product(std::size_t g, std::size_t i) const {
    const auto place_after_exchange = [&](kit::NewNames to) {
      std::iter_swap(std::ranges::find(to, i), std::ranges::find(to, i + 1));
      const auto found = std::ranges::find(cover_.names, to);
      if (found == cover_.names.end()) throw Rejected("a renaming is missing");
      return static_cast<std::size_t>(found - cover_.names.begin());
    };
    const std::size_t exchange = place_after_exchange(cover_.names[0]);
    const std::size_t both = place_after_exchange(cover_.names[g]);
    const auto require = [&](const Cover::Images& before, const Cover::Images& after) {
      for (const auto& [value, images] : before) {
        if (images[0] == value && images_of(after, images[g])[exchange] == images[both]) continue;
        throw Rejected("the images of a value do not fit together");
      }
    };
    for (std::size_t k = 1; k <= servers(); ++k) {
      require(cover_.nodes[k], cover_.nodes[cover_.names[g][k]]);
    }
    require(cover_.messages, cover_.messages);
    require(cover_.marks, cover_.marks);
  }

  const kit::Machine& machine_;
  const Cover& cover_;
};

// The members, by a hash that all images of a core share.
class Index {
 public:
  Index(const Renamings& renamings, const Cover& cover) {
    std::vector<std::uint64_t> hashes;
    for (const World& member : cover.members) {
      renamings.hash(member, hashes);
      entries_.emplace(std::ranges::min(hashes), Entry{hashes[0], &member});
    }
  }
  struct Entry {
    std::uint64_t hash;  // as it is
    const World* member;
  };
  [[nodiscard]] auto near(std::span<const std::uint64_t> hashes) const {
    const auto [first, end] = entries_.equal_range(std::ranges::min(hashes));
    return boost::make_iterator_range(first, end);
  }

 private:
  std::unordered_multimap<std::uint64_t, Entry> entries_;
};

// Examines members one after another, in one thread.
class Examiner {
 public:
  Examiner(const kit::Machine& machine, const Cover& cover, const Index& index,
           std::span<const Property<kit::Cluster>> claims)
      : machine_(machine), cover_(cover), index_(index), claims_(claims) {}

  void require_initial() {
    const World initial = machine_.initial();
    begin_with(initial);
    if (!is_covered(initial)) throw Rejected("no member covers the initial state");
  }

  void examine(const World& member) {
    if (member_ == nullptr || !have_one_core(*member_, member)) require_safe(nullptr, member);
    begin_with(member);
    machine_.for_each_step(member, [&](const kit::Action& action, const World& next) {
      if (!have_one_core(member, next)) {
        require_safe(&member, next);
      } else if (std::ranges::includes(member.messages, next.messages)) {
        return;
      }
      if (is_covered(next)) return;
      throw Rejected(fmt::format("no member covers the state after {} in {}",
                                 kit::describe(machine_, action), kit::describe(machine_, member)));
    });
  }

 private:
  void begin_with(const World& member) {
    member_ = &member;
    renamed_messages_.assign(renamings_.count(), {});
  }

  // Most messages of a successor are the member's, which are renamed once for all successors.
  [[nodiscard]] bool has_messages(const World& other, const World& next, std::size_t g) {
    if (g == 0) return std::ranges::includes(other.messages, next.messages);
    Values& old = renamed_messages_[g];
    if (old.empty()) old = Renamings::renamed(cover_.messages, member_->messages, g);
    if (!std::ranges::includes(other.messages, old)) return false;
    added_.clear();
    std::ranges::set_difference(next.messages, member_->messages, std::back_inserter(added_));
    return std::ranges::all_of(added_, [&](Value one) {
      return std::ranges::binary_search(other.messages,
                                        Renamings::images_of(cover_.messages, one)[g]);
    });
  }

  [[nodiscard]] bool is_covered(const World& next) {
    renamings_.hash(next, hashes_);
    for (const auto& [key, entry] : index_.near(hashes_)) {
      for (std::size_t g = 0; g < hashes_.size(); ++g) {
        if (hashes_[g] == entry.hash && has_messages(*entry.member, next, g) &&
            have_one_core(*entry.member, g == 0 ? next : renamings_.core(next, g))) {
          return true;
        }
      }
    }
    return false;
  }

  // The claims about the state, or with `before` the claims about the step.
  void require_safe(const World* before, const World& state) {
    const bool is_new_move = before != nullptr && note_moves(*before, state);
    for (const Property<kit::Cluster>& one : claims_) {
      const bool is_of_step = one.kind == PropertyKind::step_invariant;
      if (is_of_step != (before != nullptr)) continue;
      if (is_of_step && one.judges_nodes_alone && !is_new_move) continue;
      for (std::size_t g = 0; g < renamings_.count(); ++g) {
        const World core = renamings_.core(state, g);
        const bool answer =
            is_of_step ? one.holds_on_step(renamings_.core(*before, g), core) : one.holds(core);
        if (answer == (one.kind == PropertyKind::reachable)) {
          throw Rejected(fmt::format("a member decides {} otherwise", one.name));
        }
        if (one.is_symmetric || (one.tells_names && !one.tells_names())) break;
      }
    }
  }

  // Returns whether any node makes a move that this examiner has not seen.
  bool note_moves(const World& before, const World& after) {
    bool is_new = false;
    for (std::size_t i = 1; i < before.node.size(); ++i) {
      if (before.node[i] == after.node[i]) continue;
      is_new |= moves_.emplace(before.node[i], after.node[i], i).second;
    }
    return is_new;
  }

  const kit::Machine& machine_;
  const Cover& cover_;
  const Index& index_;
  std::span<const Property<kit::Cluster>> claims_;
  Renamings renamings_{machine_, cover_};
  const World* member_ = nullptr;
  std::vector<Values> renamed_messages_;  // of the member, by renaming; made when needed
  std::vector<std::uint64_t> hashes_;
  Values added_;
  std::set<std::tuple<Value, Value, std::size_t>> moves_;
};

// What a local state meets in the members.
struct Met {
  Values messages;
  std::set<Value> histories;
};

// A server, its local state, and the kinds of actions that the budgets still allow. A message may
// exist only once a budget is spent, so members with other budgets must not share their meetings.
using Situation = std::tuple<ServerId, Value, std::vector<bool>>;

std::map<Situation, Met> meetings_in(const kit::Machine& machine, const Cover& cover) {
  std::map<Situation, Met> all;
  const kit::ActionKinds& kinds = machine.kinds();
  std::array<Values, servers_max + 1> inboxes;
  for (const World& member : cover.members) {
    for (Values& one : inboxes) one.clear();
    for (const Value one : member.messages) inboxes[at(machine.envelope_of(one).to)].push_back(one);
    std::vector<bool> allowed(kinds.count);
    for (unsigned kind = 0; kind < kinds.count; ++kind) {
      const bool is_over = kinds.is_crash[kind] && member.crashes >= machine.bounds().max_crashes;
      allowed[kind] = !is_over && !machine.is_spent(member, kind);
    }
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
      Met& met = all[{i, member.node[at(i)], allowed}];
      if (!std::ranges::includes(met.messages, inboxes[at(i)])) {
        Values both;
        std::ranges::set_union(met.messages, inboxes[at(i)], std::back_inserter(both));
        met.messages = std::move(both);
      }
      met.histories.insert(member.service[0]);
    }
  }
  return all;
}

// The image of a member then takes the images of its steps.
void require_symmetric_turns(const kit::Machine& machine, const Cover& cover, kit::Share share) {
  const Renamings renamings(machine, cover);
  if (renamings.count() == 1) return;
  const auto all = meetings_in(machine, cover);
  const std::vector<std::pair<Situation, Met>> locals(all.begin(), all.end());
  share(locals.size(), [&](std::size_t k) {
    const auto& [i, node, allowed] = locals[k].first;
    World world;
    world.node[at(i)] = node;
    world.messages = locals[k].second.messages;
    for (const kit::Action& action : machine.actions_to_try(world)) {
      if (machine.common_input(action) != nullptr) throw Rejected("an input is not one node's");
      if (machine.actor_of(action) != i || !allowed[action.kind]) continue;
      if (!machine.is_allowed(world, action)) continue;
      kit::Machine::NodeEvent turn = machine.events_of(world, action).front();
      for (const Value history : locals[k].second.histories) {
        const bool reads_history = machine.service_in(turn) >= 0;
        if (reads_history) turn.event.service = history;
        renamings.require_same_turn(i, node, turn.event);
        if (!reads_history) break;
      }
    }
  });
}

}  // namespace

std::optional<std::string> fault_of_cover(const kit::Machine& plain, const Cover& cover,
                                          std::span<const Property<kit::Cluster>> claims,
                                          kit::Share share) try {
  const kit::Machine machine = plain.remembering();
  const kit::Bounds& bounds = machine.bounds();
  if (bounds.network != kit::Network::duplicating ||
      (bounds.max_cuts > 0 && bounds.cut_messages != kit::CutMessages::held)) {
    throw Rejected("the network takes messages away");
  }
  if (std::ranges::any_of(claims, &Property<kit::Cluster>::reads_messages)) {
    throw Rejected("a claim speaks of messages");
  }
  const Renamings renamings(machine, cover);
  renamings.require_group();
  require_symmetric_turns(machine, cover, share);
  const Index index(renamings, cover);
  Examiner(machine, cover, index, claims).require_initial();
  const std::size_t slab = std::clamp<std::size_t>(cover.members.size() / 16, 16, 1024);
  share((cover.members.size() + slab - 1) / slab, [&](std::size_t k) {
    Examiner examiner(machine, cover, index, claims);
    const auto rest = std::span(cover.members).subspan(k * slab);
    for (const World& member : rest.first(std::min(slab, rest.size()))) examiner.examine(member);
  });
  return std::nullopt;
} catch (const Rejected& fault) {
  return fault.what();
}

}  // namespace scrutineer::cover
