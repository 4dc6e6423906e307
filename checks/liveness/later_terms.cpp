#include "checks/liveness/later_terms.h"

#include <algorithm>
#include <bit>

#include "explorer/base/small_search.h"
#include "model/kit/condition.h"
#include "model/kit/term_gaps.h"

namespace scrutineer::served {
namespace {

using kit::TermSet;
using Fields = std::span<const kit::FieldPlace>;

constexpr std::size_t choices_max = 20'000;

// A node, a service or a message.
struct Holder {
  Fields fields;
  kit::Value value = 0;
  unsigned type = 0;

  // Bit k stands for the term `last` + 1 + k.
  [[nodiscard]] TermSet later_than(int last) const {
    return kit::term_set(fields, value, type) >> (last + 1);
  }
  // With these later terms in the place of its own, in the same order.
  [[nodiscard]] kit::Value placed(int last, TermSet places) const {
    const TermSet own = later_than(last);
    const std::vector<int> terms = kit::terms_in(places);
    const auto other = [&](int term) {
      if (term <= last) return term;
      return last + 1 + terms[at(std::popcount(own & ((1U << (term - last - 1)) - 1)))];
    };
    return own == 0 ? value : with_terms(fields, value, other, type);
  }
  [[nodiscard]] kit::Value ranked(int last) const {
    return placed(last, (1U << std::popcount(later_than(last))) - 1);
  }
};

// Calls visit(choice) with one element of each list, until it returns false. Returns false then,
// and if the choices are too many.
template <class T, class Visit>
bool for_each_choice(const std::vector<std::vector<T>>& lists, const Visit& visit) {
  std::size_t count = 1;
  for (const std::vector<T>& list : lists) count = std::min(count * list.size(), choices_max + 1);
  if (count > choices_max) return false;
  std::vector<T> choice(lists.size());
  for (std::size_t number = 0; number < count; ++number) {
    for (std::size_t k = 0, rest = number; k < lists.size(); rest /= lists[k++].size()) {
      choice[k] = lists[k][rest % lists[k].size()];
    }
    if (!visit(choice)) return false;
  }
  return true;
}

// The places that the later terms of each holder can have, where gaps up to `width` differ. Nothing
// if they need more than `room` terms.
std::optional<std::vector<std::vector<TermSet>>> places_of(const std::vector<Holder>& holders,
                                                           int last, int width, int room) {
  int window = 0;
  for (const Holder& one : holders) window += width * std::popcount(one.later_than(last));
  if (window > 0 && window > room) return std::nullopt;
  std::vector<std::vector<TermSet>> lists;
  for (const Holder& one : holders) {
    const int count = std::popcount(one.later_than(last));
    std::vector<TermSet>& list = lists.emplace_back();
    for (TermSet places = 0; places < (count == 0 ? 1U : 1U << window); ++places) {
      if (std::popcount(places) == count) list.push_back(places);
    }
  }
  return lists;
}

bool is_read(const Property<kit::Cluster>& goal, std::string_view name) {
  return goal.reads.empty() || std::ranges::count(goal.reads, name) > 0;
}

// These values with only the members that the goal reads, each once.
std::vector<kit::Value> as_read(const Property<kit::Cluster>& goal, Fields fields,
                                const std::set<kit::Value>& values, int last) {
  kit::FieldSet read;
  for (const kit::FieldPlace& field : fields) {
    if (is_read(goal, field.name) || field.name == "up") read.insert(field);
  }
  std::set<kit::Value> all;
  for (const kit::Value one : values) all.insert(Holder{fields, read.of(one)}.ranked(last));
  return {all.begin(), all.end()};
}

// The sets know nothing of history.
bool reads_only_members(const Property<kit::Cluster>& goal, const kit::Protocol& rules) {
  const auto reads = [&](std::string_view name) { return !name.empty() && is_read(goal, name); };
  return !(rules.records() > 0 && reads(rules.record_name())) &&
         !(!rules.mark_fields().empty() && reads(rules.mark_name())) &&
         std::ranges::none_of(rules.sights(), reads);
}

}  // namespace

LaterTerms::LaterTerms(const Settings& settings, const LivenessQuestion& question)
    : narrow_(*settings.machine),
      question_(question),
      wide_(settings.rules->abilities().has_last_term ? settings : with_many_terms(settings)),
      machine_(*wide_.machine),
      rules_(*wide_.rules),
      goal_(goal_of(wide_, question)),
      bound_(machine_) {}

bool LaterTerms::Reach::holds(const State& state) const {
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!nodes[i].contains(state.node[i])) return false;
  }
  for (std::size_t k = 0; k < services.size(); ++k) {
    if (!services[k].contains(state.service[k])) return false;
  }
  return cut == state.cut &&
         std::ranges::all_of(state.messages, [&](auto one) { return messages.contains(one); });
}

bool LaterTerms::rules_out_goal(const State& begin) {
  if (rules_.abilities().has_last_term ||
      std::ranges::any_of(rules_.inputs(), &kit::InputText::is_common) ||
      !reads_only_members(goal_, rules_)) {
    return false;
  }
  const State state = moved(narrow_, begin, machine_);
  for (;;) {
    bool is_proved = false;
    // No run need reach a call that fails here.
    if (kit::fault_in([&] { is_proved = prove(state); }) || !is_proved) return false;
    if (rules_.terms_ahead() == terms_ahead_) return true;
    terms_ahead_ = rules_.terms_ahead();
    turns_.clear();
    proved_.clear();
  }
}

bool LaterTerms::prove(const State& begin) {
  Reach reach;
  reach.last = kit::TermGaps(machine_, {}).terms_of(begin, ServerSet::all()).latest();
  reach.cut = begin.cut;
  const auto holds = [&](const Reach& one) { return one.last == reach.last && one.holds(begin); };
  if (std::ranges::any_of(proved_, holds)) return true;
  for (std::size_t i = 0; i < reach.nodes.size(); ++i) reach.nodes[i] = {begin.node[i]};
  for (std::size_t k = 0; k < reach.services.size(); ++k) reach.services[k] = {begin.service[k]};
  reach.messages.insert(begin.messages.begin(), begin.messages.end());
  for (Reach known; known != reach;) {
    known = reach;
    if (may_have_goal(known) || !grow(known, reach)) return false;
  }
  proved_.push_back(std::move(reach));
  return true;
}

// Adds what one more turn brings. Returns false if that cannot be told.
bool LaterTerms::grow(const Reach& known, Reach& next) {
  using Kind = kit::Event::Kind;
  const kit::ActionKinds& kinds = machine_.kinds();
  const bool has_repairs = question_.kind == LivenessKind::possible;
  for (const Action& input : machine_.all_inputs()) {
    if (!kinds.is_calm(input.kind)) continue;
    const kit::Event event{Kind::input, kinds.input_of(input.kind), 0, 0, input.peer, input.amount};
    if (!add_turns(known, input.server, event, next)) return false;
  }
  for (ServerId i = 1; i <= rules_.servers() && has_repairs; ++i) {
    if (!add_turns(known, i, {Kind::restart}, next)) return false;
  }
  for (const kit::Value message : known.messages) {
    const kit::Envelope way = rules_.envelope(message);
    if (!has_repairs && known.cut.contains(way.from, way.to)) continue;
    kit::Event event{Kind::delivery, 0, message};
    if (!add_turns(known, way.to, event, next)) return false;
    event.hears = true;
    if (rules_.listens(way.type) && !add_turns(known, way.to, event, next)) return false;
  }
  return true;
}

bool LaterTerms::add_turns(const Reach& known, ServerId i, kit::Event event, Reach& next) {
  using Kind = kit::Event::Kind;
  const bool needs_silence =
      event.kind == Kind::input
          ? machine_.bounds().needs_suspicion && rules_.inputs()[event.number].waits_for_silence
          : event.kind == Kind::delivery && !event.hears &&
                rules_.listens(rules_.envelope(event.message).type);
  const int service = machine_.service_in({i, event});
  const Values states = service < 0 ? Values{0} : known.services[at(service)];
  for (const kit::Value node : known.nodes[at(i)]) {
    if (rules_.is_up(node) == (event.kind == Kind::restart)) continue;
    if (needs_silence && surely_hears(known, i, node)) continue;
    for (const kit::Value state : states) {
      event.service = state;
      const auto [place, is_new] = turns_.try_emplace({known.last, i, node, event});
      if (is_new) place->second = results_of(known.last, i, node, event);
      if (!place->second) return false;
      const Results& results = *place->second;
      next.nodes[at(i)].insert(results.nodes.begin(), results.nodes.end());
      next.messages.insert(results.sent.begin(), results.sent.end());
      if (service < 0) continue;
      next.services[at(service)].insert(results.services.begin(), results.services.end());
    }
  }
  return true;
}

std::optional<LaterTerms::Results> LaterTerms::results_of(int last, ServerId i, kit::Value node,
                                                          const kit::Event& event) {
  const auto of_message = [&](kit::Value one) {
    return Holder{rules_.message_fields(), one, rules_.envelope(one).type};
  };
  const int service = machine_.service_in({i, event});
  const Fields of_service = service < 0 ? Fields() : rules_.services()[at(service)].fields;
  const bool is_delivery = event.kind == kit::Event::Kind::delivery;
  const std::vector<Holder> holders = {{rules_.node_fields(), node},
                                       {of_service, event.service},
                                       is_delivery ? of_message(event.message) : Holder{}};
  const auto lists = places_of(holders, last, terms_ahead_ + rules_.term_period(),
                               rules_.extent().terms - last - terms_ahead_);
  Results results;
  bool is_first = true;
  const auto take = [&](const std::vector<TermSet>& places) {
    const kit::Value placed = holders[0].placed(last, places[0]);
    kit::Event one = event;
    one.service = holders[1].placed(last, places[1]);
    one.message = holders[2].placed(last, places[2]);
    const kit::Outcome outcome = rules_.turn(i, placed, one);
    if (!outcome.is_possible) {  // a full log withholds it wherever the terms lie
      return !std::exchange(is_first, false) || !bound_.stops(i, placed, one);
    }
    results.nodes.insert(Holder{rules_.node_fields(), outcome.node}.ranked(last));
    results.services.insert(Holder{of_service, outcome.service}.ranked(last));
    for (const kit::Value sent : outcome.sent) results.sent.insert(of_message(sent).ranked(last));
    return true;
  };
  return lists && for_each_choice(*lists, take) ? std::optional(results) : std::nullopt;
}

// Links only heal, so it is enough that one other node gives a heeded signal whatever it becomes.
bool LaterTerms::surely_hears(const Reach& reach, ServerId i, kit::Value node) const {
  const auto is_exact = [&](kit::Value one) {
    return rules_.is_up(one) && Holder{rules_.node_fields(), one}.later_than(reach.last) == 0;
  };
  if (!is_exact(node)) return false;
  const kit::Heed heed = rules_.heeds(i, node);
  for (ServerId j = 1; j <= rules_.servers(); ++j) {
    if (j == i || !heed.of.contains(j) || reach.cut.contains(j, i)) continue;
    const auto is_heeded = [&](kit::Value one) {
      return is_exact(one) && rules_.signal(j, one) >= std::max(heed.least, 1);
    };
    if (std::ranges::all_of(reach.nodes[at(j)], is_heeded)) return true;
  }
  return false;
}

bool LaterTerms::may_have_goal(const Reach& reach) {
  std::vector<std::vector<kit::Value>> lists;
  for (ServerId i = 1; i <= rules_.servers(); ++i) {
    lists.push_back(as_read(goal_, rules_.node_fields(), reach.nodes[at(i)], reach.last));
  }
  for (std::size_t k = 0; k < rules_.services().size(); ++k) {
    lists.push_back(as_read(goal_, rules_.services()[k].fields, reach.services[k], reach.last));
  }
  State cluster = machine_.with_faults_spent({});
  cluster.cut = reach.cut;
  const bool may_heal = question_.kind == LivenessKind::possible && is_read(goal_, "cut");
  for (SmallSearch<State> links(cluster); links.next();) {
    for (const Action& action : machine_.actions_to_try(links.state())) {
      if (!may_heal || !machine_.kinds().is_of_links(action.kind)) continue;
      if (const auto healed = machine_.after(links.state(), action)) links.add(*healed);
    }
    cluster = links.state();
    const auto misses = [&](const std::vector<kit::Value>& values) {
      std::copy_n(values.begin(), rules_.servers(), cluster.node.begin() + 1);
      std::copy(values.begin() + rules_.servers(), values.end(), cluster.service.begin());
      const auto [place, is_new] = goals_.try_emplace({reach.last, cluster}, true);
      if (is_new) place->second = may_have_goal(reach.last, cluster);
      return !place->second;
    };
    if (!for_each_choice(lists, misses)) return true;
  }
  return false;
}

// Nobody knows how far a goal looks. So where all terms are next to each other, each gap is also
// tried with every width.
bool LaterTerms::may_have_goal(int last, const State& cluster) const {
  std::vector<Holder> holders;
  for (ServerId i = 1; i <= rules_.servers(); ++i) {
    holders.push_back({rules_.node_fields(), cluster.node[at(i)]});
  }
  for (std::size_t k = 0; k < rules_.services().size(); ++k) {
    holders.push_back({rules_.services()[k].fields, cluster.service[k]});
  }
  const int room = rules_.extent().terms - last;
  const kit::TermGaps gaps(machine_, {});
  const auto misses = [&](const std::vector<TermSet>& places) {
    State state = cluster;
    TermSet all = 0;
    for (std::size_t k = 0; k < holders.size(); ++k) {
      const auto servers = at(rules_.servers());
      (k < servers ? state.node[k + 1] : state.service[k - servers]) =
          holders[k].placed(last, places[k]);
      all |= places[k];
    }
    const int count = std::has_single_bit(all + 1) ? std::popcount(all) : 0;
    for (int gap = last + 1; gap <= last + count; ++gap) {
      for (int by = 1; count + by <= room; ++by) {
        if (goal_.holds(gaps.widened(state, ServerSet::all(), gap, by))) return false;
      }
    }
    return !goal_.holds(state);
  };
  const auto lists = places_of(holders, last, 1 + rules_.term_period(), room);
  return !lists || !for_each_choice(*lists, misses);
}

}  // namespace scrutineer::served
