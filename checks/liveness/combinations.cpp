// A proof that every reachable state has a path to the goal, without a search for those states.
//
// It needs relative terms, complete tables and no service. No node may detect a failed link, each
// local state must have one term, and a node that is down must be able to restart in its term.
//
// 1. Take any reachable state. Links may heal, servers may restart, and no message has to arrive.
//    With the terms lowered, what remains is one local state per running node: a *combination*.
//    If every combination has a path to the goal, every reachable state has one.
// 2. Take a path from one combination, and replace one node's local state. Suppose that the node
//    can take the same steps, still sends each message that it first sent on the path, and ends the
//    same in all that the goal reads. Handlers read only their node and a message, so the other
//    nodes notice nothing, and the path still reaches the goal. This holds for all nodes at once.
// 3. So one path decides a whole *case*: a set of local states for each node, in every combination.
//    The other combinations split into at most one case per node, until none remain.
//
// The proof stores no states, so the limits on states and memory do not apply. The ordinary search
// takes over if a combination has no near path, or if there are too many cases.
#include "checks/liveness/futures.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "checks/liveness/short_ways.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/learner.h"
#include "explorer/graph/graph_checkpoint.h"
#include "model/reduction/relative_terms.h"

namespace scrutineer::served {
namespace {

// Where the goal tells more combinations apart, the search is likely to be faster.
constexpr std::uint64_t cases_max = 2'000'000;

class Combinations {
 public:
  // Throws SettingError where terms cannot be relative.
  Combinations(const Asked& asked, std::shared_ptr<const kit::Tables> tables)
      : tables_(std::move(tables)),
        rules_(tables_->protocol()),
        span_(asked.terms),
        terms_(tables_),
        space_(tables_),
        shifted_goal_(asked.settings, asked.question),
        plain_goal_(goal_of(asked.settings, asked.question)),
        goal_(on_packed<kit::state_words_max>(tables_, nullptr, {plain_goal_}).front()) {
    const bool says_what_it_reads = !kit::Reading::of_all(*tables_, plain_goal_.reads).is_empty();
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      auto& groups = groups_.emplace_back(kit::local_groups(*tables_, i, plain_goal_.reads));
      if (!says_what_it_reads) std::iota(groups.begin(), groups.end(), 0);
    }
  }

  // Whether each combination has a way; false too if `effort` is over first.
  bool prove(const Effort& effort, LivenessResult& found) {
    if (!is_each_node_in_one_term()) return false;
    // Terms are lowered only once every node has left the first ones behind.
    const Product late = in_terms(kit::least_relative_term, span_ + 1);
    const Product early = in_terms(0, span_);
    if (size_as_read(late) + size_as_read(early) > cases_max) return false;
    std::vector<Product> rest = {late};
    split(early, rest,
          [&](std::size_t n, Local l) { return term_of(n, l) >= kit::least_relative_term; });
    double all = 0;
    for (const Product& one : rest) all += size_of(one);
    if (all >= 0x1p53) return false;  // too many to be counted
    found.combinations = static_cast<std::uint64_t>(all);
    while (!rest.empty()) {
      Product product = std::move(rest.back());
      rest.pop_back();
      if (size_of(product) == 0) continue;
      if (++found.situations > cases_max || effort.is_over()) return false;
      Combination first;
      for (const std::vector<Local>& locals : product) first.push_back(locals.front());
      const Way* const way = way_from(first);
      if (way == nullptr) return false;
      found.steps_at_most = std::max(found.steps_at_most, way->steps + repairs_at_most());
      split(std::move(product), rest, [&](std::size_t n, Local l) {
        const Local end = way->ends[n][l];
        return end != none && groups_[n][end] == groups_[n][way->ends[n][first[n]]];
      });
    }
    return true;
  }

 private:
  using Packed = PackedSpace::State;
  using Local = std::uint32_t;
  static constexpr Local none = kit::Effect::none;
  // These are by node, from 0 on.
  using Combination = std::vector<Local>;
  using Product = std::vector<std::vector<Local>>;
  struct Way {
    std::uint32_t steps = 0;
    Product ends;  // by the local state at its start; `none` where that cannot take its part
  };

  [[nodiscard]] static ServerId id_of(std::size_t n) { return static_cast<ServerId>(n + 1); }
  [[nodiscard]] kit::TermRange terms_of(std::size_t n, Local l) const {
    return terms_in(rules_.node_fields(), tables_->locals(id_of(n))[l], {kit::terms_max + 1, 0});
  }
  [[nodiscard]] int term_of(std::size_t n, Local l) const { return terms_of(n, l).greatest; }
  [[nodiscard]] bool is_up(std::size_t n, Local l) const {
    return rules_.is_up(tables_->locals(id_of(n))[l]);
  }

  // Then nothing keeps terms from being lowered. And who is down can come back in that term, so
  // only live nodes have to be combined.
  [[nodiscard]] bool is_each_node_in_one_term() const {
    for (std::size_t n = 0; n < groups_.size(); ++n) {
      for (Local l = 0; l < groups_[n].size(); ++l) {
        if (terms_of(n, l).least != term_of(n, l)) return false;
        if (is_up(n, l)) continue;
        const Local back = tables_->of_restart(id_of(n))[l].next;
        if (back == none || !is_up(n, back) || term_of(n, back) != term_of(n, l)) return false;
      }
    }
    return true;
  }

  [[nodiscard]] std::uint32_t repairs_at_most() const {
    const kit::Bounds& bounds = tables_->bounds();
    const bool heals_at_once = bounds.cut == kit::CutKind::groups;
    return static_cast<std::uint32_t>(
        bounds.max_crashes + (heals_at_once ? std::min(bounds.max_cuts, 1) : bounds.max_cuts));
  }

  [[nodiscard]] Product in_terms(int least, int greatest) const {
    Product product(groups_.size());
    for (std::size_t n = 0; n < groups_.size(); ++n) {
      for (const Local l : tables_->locals_by_value(id_of(n))) {  // the cases follow this order
        const int term = term_of(n, l);
        if (is_up(n, l) && term >= least && term <= greatest) product[n].push_back(l);
      }
    }
    return product;
  }

  [[nodiscard]] static double size_of(const Product& product) {
    double size = 1;
    for (const std::vector<Local>& locals : product) size *= static_cast<double>(locals.size());
    return size;
  }

  // Those count once that the goal does not tell apart.
  [[nodiscard]] double size_as_read(const Product& product) const {
    double size = 1;
    for (std::size_t n = 0; n < product.size(); ++n) {
      std::set<Local> groups;
      for (const Local l : product[n]) groups.insert(groups_[n][l]);
      size *= static_cast<double>(groups.size());
    }
    return size;
  }

  // Adds to `rest`, each once, the combinations in which some node's state is not settled.
  template <class IsSettled>
  static void split(Product product, std::vector<Product>& rest, const IsSettled& is_settled) {
    for (std::size_t n = 0; n < product.size(); ++n) {
      std::vector<Local> settled, others;
      for (const Local l : product[n]) (is_settled(n, l) ? settled : others).push_back(l);
      product[n] = std::move(others);
      if (!product[n].empty()) rest.push_back(product);
      product[n] = std::move(settled);
    }
  }

  [[nodiscard]] Packed packed(const Combination& locals) const {
    Packed state{};
    for (std::size_t n = 0; n < locals.size(); ++n) {
      tables_->layout().node[n + 1].write(state, locals[n]);
    }
    return state;
  }

  [[nodiscard]] bool leads_to_goal(const Way& way, const Combination& from) const {
    Packed end{};
    for (std::size_t n = 0; n < from.size(); ++n) {
      if (way.ends[n][from[n]] == none) return false;
      tables_->layout().node[n + 1].write(end, way.ends[n][from[n]]);
    }
    if (!goal_.holds(end)) return false;
    shifted_goal_.require_same({kit::unpack_cluster(*tables_, end)});
    return true;
  }

  // One that is known, or a new one; null if none is found.
  const Way* way_from(const Combination& from) {
    for (const Way& way : ways_) {
      if (leads_to_goal(way, from)) return &way;
    }
    const auto steps = [&](const Packed& state, const ShortWays::Wanted& is_wanted,
                           const ShortWays::Sink& sink) {
      auto note = [&](const kit::PackedAction& action, Packed next) {
        // Own inputs and deliveries: what concerns one node alone.
        const kit::ActionKinds& kinds = tables_->kinds();
        if (action.kind >= kinds.crash || kinds.is_no_help[action.kind] || !is_wanted(action))
          return;
        terms_.forget_history(next);
        sink(action, next);
      };
      space_.for_each_successor(state, note);
    };
    std::optional<std::vector<kit::PackedAction>> actions(std::in_place);
    if (!goal_.holds(packed(from))) actions = ShortWays::nearest(steps, goal_.holds, packed(from));
    if (!actions) return nullptr;
    ways_.push_back(widened(*actions, from));
    if (!leads_to_goal(ways_.back(), from)) throw std::logic_error("a way does not lead there");
    return &ways_.back();
  }

  // The same steps from all local states. Each has to send what it was the first to send from
  // `from`, if a later step delivers that.
  [[nodiscard]] Way widened(const std::vector<kit::PackedAction>& actions,
                            const Combination& from) const {
    Way way{static_cast<std::uint32_t>(actions.size()), groups_};
    for (std::vector<Local>& ends : way.ends) std::iota(ends.begin(), ends.end(), 0);
    const kit::ActionKinds& kinds = tables_->kinds();
    std::set<std::uint16_t> unsent;
    for (const kit::PackedAction& action : actions) {
      if (kinds.is_delivery(action.kind)) unsent.insert(action.parameter);
    }
    for (const kit::PackedAction& action : actions) {
      const ServerId i = tables_->machine().actor_of(space_.unpack(action));
      const kit::Tables::Effects effects = kinds.is_delivery(action.kind)
                                               ? tables_->of_delivery(action.parameter)
                                               : tables_->of_input(action.kind, i);
      const auto sent_by = [&](Local l) -> const auto& {
        return tables_->gains()[effects[l].gain].sent;
      };
      const std::size_t n = at(i) - 1;
      std::vector<std::uint16_t> needed = sent_by(way.ends[n][from[n]]);
      std::erase_if(needed, [&](std::uint16_t message) { return unsent.erase(message) == 0; });
      for (Local& end : way.ends[n]) {
        const auto is_sent = [&](std::uint16_t m) {
          return std::ranges::count(sent_by(end), m) > 0;
        };
        const bool takes_part =
            end != none && effects[end].is_possible() && std::ranges::all_of(needed, is_sent);
        end = takes_part ? effects[end].next : none;
      }
    }
    return way;
  }

  std::shared_ptr<const kit::Tables> tables_;
  const kit::Protocol& rules_;
  int span_;
  kit::RelativeTerms terms_;
  PackedSpace space_;
  ShiftedGoal shifted_goal_;
  Property<kit::Cluster> plain_goal_;
  Property<Packed> goal_;
  Product groups_;  // by local state: the same number where the goal reads the same
  std::vector<Way> ways_;
};

// Null where the search has to say what is wrong, or has a way of its own.
std::unique_ptr<Combinations> combinations_for(const Asked& asked) {
  const kit::Machine& machine = *asked.settings.machine;
  if (can_tell_links(machine) || !machine.protocol().services().empty()) return nullptr;
  if (machine.bounds().network != kit::Network::duplicating) return nullptr;
  try {
    // Combinations are of all local states, reachable or not, so no row may be missing.
    auto tables = asked.options.learner->closure_of(machine);
    if (tables == nullptr || tables->has_marks() || tables->may_stop_alone()) return nullptr;
    (void)reductions_for(asked, asked.settings, tables);  // for the report
    return std::make_unique<Combinations>(asked, std::move(tables));
  } catch (const SettingError&) {
    return nullptr;
  }
}

}  // namespace

std::optional<LivenessResult> judge_combinations(const Asked& asked) {
  const SearchOptions& options = asked.options.search;
  const Effort effort(options);
  LivenessResult found;
  found.settings = asked.settings.values;
  const std::unique_ptr<Combinations> combinations = combinations_for(asked);
  if (!options.ranks->any(combinations == nullptr || !combinations->prove(effort, found))) {
    found.verdict = Verdict::holds;
    complete(options);
    return found;
  }
  const std::optional<StopReason> stop = options.ranks->any(effort.is_over());
  if (!stop) return std::nullopt;
  found = {};
  found.settings = asked.settings.values;
  found.stop = *stop;
  return found;
}

}  // namespace scrutineer::served
