#include "programs/spot_checks/spot_plan.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <tuple>
#include <unordered_map>

#include <boost/container_hash/hash.hpp>
#include <nlohmann/json.hpp>

namespace scrutineer::node {
namespace {

// Limits the changes of state after a walk's first transition.
constexpr std::size_t walk_moves_max = 16;
constexpr std::size_t lookahead_states = 300;
constexpr std::size_t short_series = 4;
constexpr std::size_t series_of_message = 40;
constexpr std::size_t series_of_input = 300;
constexpr std::size_t states_per_series = 6;

// What a neighbour history does before the transition that it tests.
enum Variant : std::uint8_t { other_path_and_idle_steps, other_path, idle_steps, variants };

std::size_t bit_of_transition(std::size_t kind) { return 2 * kind; }
std::size_t bit_of_series(std::size_t kind) { return 2 * kind + 1; }

// The parts may be pointers, because a transition keeps its address while its program lives.
template <class... Parts>
std::uint64_t ledger_key(const Parts&... parts) {
  return boost::hash_value(std::tie(parts...));
}

}  // namespace

SpotPlan::SpotPlan(const std::vector<const Transition*>& transitions, const kit::Bounds& bounds,
                   PlanLedger& ledger, std::uint64_t seed)
    : ledger_(ledger),
      graph_(transitions, ledger.kinds),
      random_(seed + 1000003 * ledger.done.size()) {
  for (const auto& [name, most] : bounds.max_inputs) input_budgets_[number_of_json(name)] = most;
  for (std::vector<Kinds>* pairs : {&ledger.far, &ledger.near}) {
    pairs->resize(ledger.kinds.size());
    for (Kinds& before : *pairs) before.resize(bit_of_transition(ledger.kinds.size()));
  }
}

// Each sort of history gets its share first, and then what the others have left.
std::vector<SpotTrial> SpotPlan::trials(const Effort& effort) {
  const auto share_of_rest = [&](std::uint64_t parts) {
    return cost_ + (effort.budget - std::min(cost_, effort.budget)) / parts;
  };
  add_all_series(0, 1, share_of_rest(2));
  add_all_series(1, effort.series_max, share_of_rest(5));
  add_neighbours(share_of_rest(3));
  bool has_all_pairs = add_walks(effort.budget);
  // Try the pairs again, since a step between the two may have overwritten what the first one
  // wrote.
  const std::uint64_t end = std::min(share_of_rest(2), cost_ + effort.extra_walks_budget);
  for (std::uint64_t before = 0; has_all_pairs && cost_ < end && cost_ > before;) {
    before = cost_;
    const auto known = std::pair(ledger_.far, ledger_.near);
    for (Kinds& kinds : ledger_.far) kinds.reset();
    for (Kinds& kinds : ledger_.near) kinds.reset();
    has_all_pairs = add_walks(end);
    std::tie(ledger_.far, ledger_.near) = known;
  }
  add_neighbours(share_of_rest(2));
  add_all_series(1, effort.series_max, effort.budget);
  add_neighbours(effort.budget);
  return std::exchange(trials_, {});
}

// ---- random choices

template <class T>
std::vector<T> SpotPlan::shuffled(std::vector<T> all) {
  for (std::size_t k = all.size(); k > 1; --k) std::swap(all[k - 1], all[below(k)]);
  return all;
}

std::vector<std::size_t> SpotPlan::shuffled_kinds() {
  std::vector<std::size_t> all;
  for (std::size_t kind = 0; kind < graph_.by_kind.size(); ++kind) {
    if (!graph_.by_kind[kind].empty()) all.push_back(kind);
  }
  return shuffled(std::move(all));
}

// ---- one history

// Takes a random shortest path to the state. It stops early if the path exceeds an input's budget.
SpotPlan::Walk SpotPlan::replay_to(std::size_t local) {
  Edges path;
  for (; local != 0; local = path.back()->from) {
    const TransitionGraph::Local& here = graph_.locals[local];
    const auto is_shortest = [&](const Edge* in) {
      return graph_.locals[in->from].depth < here.depth;
    };
    const auto count =
        std::ranges::partition_point(here.incoming, is_shortest) - here.incoming.begin();
    path.push_back(here.incoming[below(static_cast<std::size_t>(count))]);
  }
  const Kinds none(bit_of_transition(ledger_.kinds.size()));
  Walk walk{{}, none, none};
  while (!path.empty() && append(walk, *path.back(), false)) path.pop_back();
  return walk;
}

bool SpotPlan::may_append(const Walk& walk, const Edge& edge) const {
  const Edges& edges = walk.trial.edges;
  if (edge.from != (edges.empty() ? 0 : edges.back()->to)) return false;
  const Request& request = edge.transition->request;
  const auto budget = input_budgets_.find(request.what);
  if (budget == input_budgets_.end() || request.kind != Request::Kind::input) return true;
  const auto is_same = [&](const Edge* other) {
    return other->transition->request.kind == request.kind &&
           other->transition->request.what == request.what;
  };
  return std::ranges::count_if(edges, is_same) < budget->second;
}

// Only a prefix of a history can skip the comparison.
bool SpotPlan::append(Walk& walk, const Edge& edge, bool is_compared) {
  if (!may_append(walk, edge)) return false;
  walk.trial.edges.push_back(&edge);
  if (is_compared) {
    walk.has_new_pair = walk.has_new_pair || makes_new_pair(walk, edge.kind, true);
    ledger_.far[edge.kind] |= walk.seen;
    ledger_.near[edge.kind] |= walk.recent;
  } else {
    walk.trial.replayed = walk.trial.edges.size();
  }
  if (!edge.is_idle()) walk.recent.reset();
  walk.seen.set(bit_of_transition(edge.kind));
  walk.recent.set(bit_of_transition(edge.kind));
  return true;
}

// Returns false if the history compares nothing or has been tried before.
bool SpotPlan::keep(Walk walk) {
  if (walk.trial.compared() == 0) return false;
  std::vector<const Transition*> transitions;
  for (const Edge* edge : walk.trial.edges) transitions.push_back(edge->transition);
  if (!ledger_.done.insert(ledger_key(transitions, walk.trial.replayed)).second) return false;
  cost_ += walk.trial.cost();
  trials_.push_back(std::move(walk.trial));
  return true;
}

// ---- walks

// Returns whether a transition of this kind would make a new pair with a transition of the walk.
bool SpotPlan::makes_new_pair(const Walk& walk, std::size_t kind, bool is_near) const {
  return !walk.seen.is_subset_of(ledger_.far[kind]) ||
         (is_near && !walk.recent.is_subset_of(ledger_.near[kind]));
}

// Appends the idle transitions that complete a new pair, or that may begin one.
void SpotPlan::take_idle_steps(Walk& walk) {
  const TransitionGraph::Local& here = graph_.locals[walk.trial.edges.back()->to];
  Kinds before_all = ~Kinds(walk.seen.size());
  for (const Edge* edge : here.changing) before_all &= ledger_.near[edge->kind];
  std::set<std::size_t> taken;
  for (const Edge* edge : shuffled(here.idle)) {
    const std::size_t bit = bit_of_transition(edge->kind);
    const bool is_first_of_pair = !walk.recent[bit] && !before_all[bit];
    if (!is_first_of_pair && !makes_new_pair(walk, edge->kind, true)) continue;
    if (taken.insert(edge->kind).second) (void)append(walk, *edge);
  }
}

// Returns a shortest continuation that makes a new pair, or that reaches an idle transition which
// does.
SpotPlan::Edges SpotPlan::path_to_new_pair(const Walk& walk) {
  const std::size_t start = walk.trial.edges.back()->to;
  std::unordered_map<std::size_t, const Edge*> incoming = {{start, nullptr}};
  const auto path_with = [&](const Edge* last) {
    Edges path;
    for (; last != nullptr; last = incoming[last->from]) path.insert(path.begin(), last);
    return path;
  };
  const auto makes_far_pair = [&](const Edge* edge) {
    return makes_new_pair(walk, edge->kind, false);
  };
  std::vector<std::size_t> queue = {start};
  for (std::size_t k = 0; k < std::min(queue.size(), lookahead_states); ++k) {
    const TransitionGraph::Local& here = graph_.locals[queue[k]];
    if (k > 0 && std::ranges::any_of(here.idle, makes_far_pair))
      return path_with(incoming[queue[k]]);
    // Prefer low terms, because a node in the last term has little left to do.
    Edges changing = shuffled(here.changing);
    std::ranges::stable_sort(changing, {},
                             [](const Edge* one) { return one->transition->answer->term; });
    for (const Edge* edge : changing) {
      if (!may_append(walk, *edge) && k == 0) continue;
      if (makes_new_pair(walk, edge->kind, k == 0)) return path_with(edge);
      if (edge->to != TransitionGraph::nowhere && incoming.emplace(edge->to, edge).second) {
        queue.push_back(edge->to);
      }
    }
  }
  return {};
}

void SpotPlan::walk_on(Walk& walk) {
  for (std::size_t moves = 0; walk.trial.edges.back()->to != TransitionGraph::nowhere;) {
    take_idle_steps(walk);
    const Edges path = moves < walk_moves_max ? path_to_new_pair(walk) : Edges();
    if (path.empty()) return;
    for (const Edge* edge : path) {
      if (!append(walk, *edge)) return;
    }
    moves += path.size();
  }
}

// Adds a walk that begins with a transition of this kind, preferably in an early term. Returns
// whether the walk has a new pair.
bool SpotPlan::add_walk(std::size_t kind) {
  const Edges& all = graph_.by_kind[kind];
  const Edge* first = all[below(all.size())];
  for (std::size_t tries = below(8); tries > 0; --tries) {
    const Edge* const other = all[below(all.size())];
    if (other->transition->answer->term < first->transition->answer->term) first = other;
  }
  Walk walk = replay_to(first->from);
  // A counter may need a few steps before it shows, and a replay costs little.
  const bool is_repeated = first->is_idle() && below(4) > 0;
  for (std::size_t k = 0; is_repeated && k < short_series; ++k) (void)append(walk, *first, false);
  if (!append(walk, *first) && !is_repeated) return false;
  if (walk.trial.edges.empty()) return false;
  walk_on(walk);
  return walk.has_new_pair && keep(std::move(walk));
}

// Returns whether the walks have stopped finding new pairs.
bool SpotPlan::add_walks(std::uint64_t until) {
  constexpr int tries = 4;  // Transitions of one kind lead to different states, so try several.
  std::vector<std::size_t> open = shuffled_kinds();
  while (!open.empty() && cost_ < until) {
    std::erase_if(open, [&](std::size_t kind) {
      for (int k = 0; k < tries; ++k) {
        if (cost_ >= until || add_walk(kind)) return false;
      }
      return true;
    });
  }
  return open.empty();
}

// ---- series

// Chooses where the series of this kind begin, with as many different views as possible. It avoids
// nodes that have only just started, where an expiring counter changes little. It also avoids late
// terms, where little is left to do.
SpotPlan::Edges SpotPlan::beginnings_of_series(std::size_t kind) {
  Edges all = shuffled(graph_.by_kind[kind]);
  std::erase_if(all, [&](const Edge* edge) { return graph_.repeated(*edge) == nullptr; });
  std::map<std::map<std::string, std::uint64_t>, std::size_t> views;
  std::vector<std::tuple<std::size_t, bool, std::uint64_t, std::size_t>> order;
  for (std::size_t k = 0; k < all.size(); ++k) {
    const Answer& before = *all[k]->transition->before->answer;
    const bool has_done_little = graph_.locals[all[k]->from].depth == 1 && before.disk == 0;
    order.emplace_back(views[before.view]++, has_done_little || before.term == 0, before.term, k);
  }
  std::ranges::sort(order);
  order.resize(std::min(order.size(), states_per_series));
  Edges best;
  for (const auto& one : order) best.push_back(all[std::get<3>(one)]);
  return best;
}

// Once each beginning has had a round, later rounds replay a series and continue with a new walk.
void SpotPlan::add_series(const Edges& beginnings, std::size_t round) {
  const Edge& first = *beginnings[round % beginnings.size()];
  const bool is_message = first.transition->request.kind == Request::Kind::deliver;
  if (is_message && round >= beginnings.size()) return;
  Walk walk = replay_to(first.from);
  const std::size_t path = walk.trial.edges.size();
  const std::size_t most = is_message ? series_of_message : series_of_input;
  for (const Edge* edge = &first;
       edge != nullptr && walk.trial.edges.size() < path + most && append(walk, *edge, false);) {
    edge = graph_.repeated(*edge);
  }
  const std::size_t length = walk.trial.edges.size() - path;
  if (length < 2) return;
  std::size_t& rounds = ledger_.series[{first.kind, length}];
  if (rounds > round) return;
  rounds = round + 1;
  const bool is_known = round >= beginnings.size();
  if (!is_known) walk.trial.replayed = path;
  walk.seen.set(bit_of_series(first.kind));
  walk.recent.set(bit_of_series(first.kind));
  walk_on(walk);
  if (walk.has_new_pair || !is_known) (void)keep(std::move(walk));
}

// Timers are the usual counters, so inputs and ticks come before messages.
void SpotPlan::add_all_series(std::size_t first_round, std::size_t end_round, std::uint64_t until) {
  std::vector<std::size_t> kinds = shuffled_kinds();
  std::stable_partition(kinds.begin(), kinds.end(), [&](std::size_t kind) {
    return graph_.by_kind[kind][0]->transition->request.kind != Request::Kind::deliver;
  });
  for (std::size_t round = first_round; round < end_round; ++round) {
    for (const std::size_t kind : kinds) {
      if (cost_ >= until) return;
      const auto [place, is_new] = beginnings_.try_emplace(kind);
      if (is_new) place->second = beginnings_of_series(kind);
      if (!place->second.empty()) add_series(place->second, round);
    }
  }
}

// ---- neighbours

// Tries the state's untried idle transitions, and one untried transition that changes the state.
// Returns false if none was left.
bool SpotPlan::add_neighbour(std::size_t local, unsigned variant) {
  const TransitionGraph::Local& here = graph_.locals[local];
  if (here.incoming.size() < (variant == idle_steps ? 1U : 2U)) return false;
  if (here.idle.empty() && variant != other_path) return false;
  const auto key_of = [&](const Edge* edge) { return ledger_key(edge->transition, variant); };
  const auto is_open = [&](const Edge* edge) { return !ledger_.done.contains(key_of(edge)); };
  const Edges changing = shuffled(here.changing);
  const auto last = std::ranges::find_if(changing, is_open);
  const bool has_open_idle = variant != other_path && std::ranges::any_of(here.idle, is_open);
  if (last == changing.end() && !has_open_idle) return false;

  const Edge& in = *here.incoming[variant == idle_steps ? 0 : 1 + below(here.incoming.size() - 1)];
  Walk walk = replay_to(in.from);
  (void)append(walk, in, false);
  // The search asked for the idle transitions in sorted order, so the reverse order reveals more.
  for (auto edge = here.idle.rbegin(); edge != here.idle.rend() && variant != other_path; ++edge) {
    (void)append(walk, **edge, has_open_idle);
    ledger_.done.insert(key_of(*edge));
  }
  if (last != changing.end()) {
    (void)append(walk, **last);
    ledger_.done.insert(key_of(*last));
  }
  (void)keep(std::move(walk));
  return true;
}

// Every state gets a history before any state gets its second one.
void SpotPlan::add_neighbours(std::uint64_t until) {
  std::vector<std::size_t> locals(graph_.locals.size());
  std::iota(locals.begin(), locals.end(), 0);
  locals = shuffled(std::move(locals));
  for (unsigned pass = 0; !locals.empty() && cost_ < until; ++pass) {
    std::erase_if(locals, [&](std::size_t local) {
      for (unsigned k = 0; k < variants; ++k) {
        const unsigned variant = pass == 0 ? (variants - k) % variants : (pass + k) % variants;
        if (cost_ >= until || add_neighbour(local, variant)) return false;
      }
      return true;
    });
  }
}

// ---- aimed

// The shortest paths come first, because they have the simplest values.
std::vector<SpotTrial> SpotPlan::aimed(const std::vector<SpotTrial>& tried,
                                       const std::vector<std::vector<std::uint64_t>>& whole_states,
                                       std::uint64_t budget) {
  // Each element is a length, a trial's index and a whole state.
  std::set<std::tuple<std::size_t, std::size_t, std::uint64_t>> paths;
  for (std::size_t t = 0; t < tried.size(); ++t) {
    for (std::size_t k = 0; k < whole_states[t].size(); ++k) {
      if (whole_states[t][k] != 0) paths.emplace(tried[t].replayed + k + 1, t, whole_states[t][k]);
    }
  }
  const std::uint64_t until = cost_ + budget;
  for (const auto& [length, t, value] : paths) {
    if (cost_ >= until) break;
    const Edge& last = *tried[t].edges[length - 1];
    if (last.to == TransitionGraph::nowhere) continue;
    if (!ledger_.done.insert(ledger_key(last.transition->local, value)).second) continue;
    Walk path = replay_to(0);
    for (std::size_t k = 0; k < length; ++k) (void)append(path, *tried[t].edges[k], false);
    const TransitionGraph::Local& here = graph_.locals[last.to];
    std::set<std::size_t> kinds;
    for (const Edge* edge : shuffled(here.changing)) {
      Walk one = path;
      if (kinds.insert(edge->kind).second && append(one, *edge)) (void)keep(std::move(one));
    }
    for (const Edge* edge : here.idle) (void)append(path, *edge);
    (void)keep(std::move(path));
  }
  return std::exchange(trials_, {});
}

}  // namespace scrutineer::node
