#include "checks/liveness/situations.h"

#include <algorithm>
#include <mutex>
#include <set>

#include "checks/liveness/judges.h"
#include "checks/safety/kit_check.h"
#include "checks/safety/learner.h"
#include "checks/safety/packed_check.h"
#include "explorer/base/state_index.h"

namespace scrutineer::served {
namespace {

// A dead message can do nothing; but one whose effect the bound on terms withholds would do
// something without the bound, so it stays alive, and amounts to no other.
kit::Reductions reductions_at_bound(const std::shared_ptr<const kit::Tables>& tables,
                                    const Asked& asked) {
  TermBound bound(tables->machine());
  const auto is_withheld = [&](ServerId to, kit::Value node, kit::Value message) {
    bool stops = true;  // nobody knows what a handler that fails would do
    (void)kit::fails([&] { stops = bound.stops(to, node, message); });
    return stops;
  };
  return reductions_for(asked, asked.settings, tables, is_withheld);
}

// Lowers the terms before all else.
class Lowering final : public kit::Representatives {
 public:
  Lowering(const std::shared_ptr<const kit::Tables>& tables, kit::Reductions reductions)
      : terms_(tables), reductions_(std::move(reductions)) {}

  kit::ServerOrder represent(std::span<std::uint64_t> words) const override {
    PackedSpace::State state{};
    std::copy(words.begin(), words.end(), state.begin());
    terms_.forget_history(state);
    terms_.lower(state, ServerSet::all());
    state = reductions_.represented(state);
    std::copy_n(state.begin(), words.size(), words.begin());
    return {};  // which only traces ask for
  }

 private:
  kit::RelativeTerms terms_;
  kit::Reductions reductions_;
};

}  // namespace

Situations::Situations(const Asked& asked, const Visit& visit)
    : asked_(asked),
      visit_(visit),
      machine_(*asked.settings.machine),
      losses_max_(asked.settings.values["max_losses"]),
      keeps_messages_(losses_max_ == 0 || machine_.bounds().has_queues()),
      tables_(asked.options.learner->tables_of(machine_)),
      reduced_(reductions_at_bound(tables_, asked)),
      space_(tables_) {
  if (machine_.bounds().has_relative_terms) terms_.emplace(tables_);
}

Situations::Packed Situations::simplified(Packed state) const {
  if (terms_) {
    terms_->forget_history(state);
    terms_->lower(state, ServerSet::all());
  }
  return reduced_.simplified(state);
}

// The states of later terms are there for the way to the goal only.
bool Situations::is_asked(const kit::Cluster& cluster) const {
  const kit::TermRange terms = terms_of_nodes(machine_.protocol(), cluster, ServerSet::all());
  const int first = terms_ ? std::clamp(terms.least, 1, kit::least_relative_term) : 1;
  return terms.greatest < first + asked_.terms || terms.greatest == 0;
}

std::vector<Situations::Packed> Situations::after_each_loss(const kit::Cluster& cluster) const {
  State state = machine_.with_faults_spent({cluster});
  if (!keeps_messages_) state.messages.clear();
  if (visit_) state.records = {};  // those of earlier terms are not visited
  std::vector<Packed> all;
  for (const Sequel& loss : all_losses(machine_, state, losses_max_)) {
    all.push_back(simplified(space_.pack(after_losses(machine_, state, loss))));
    rename(all.back());
  }
  return all;
}

bool Situations::is_one_of(const State& state, const std::vector<Packed>& some) const {
  const bool has_lost_all = keeps_messages_ || state.messages.empty();
  return has_lost_all && std::ranges::binary_search(some, after_each_loss(state).front());
}

// Empty if the search has to find them. (This too is a reduction, so it is off with all others.)
std::vector<kit::LinkSet> Situations::cuts_to_add() const {
  const kit::Bounds& bounds = machine_.bounds();
  const bool begins_whole = machine_.initial().cuts == 0;
  if (can_tell_links(machine_) || keeps_messages_ || !begins_whole || bounds.max_cuts == 0 ||
      asked_.reductions.empty()) {
    return {};
  }
  std::set<kit::LinkSet> all = {{}};
  if (bounds.cut == kit::CutKind::groups) {
    for (const kit::LinkSet& split : kit::splits_of(bounds)) all.insert(split);
  }
  for (int k = 0; bounds.cut == kit::CutKind::links && k < bounds.max_cuts; ++k) {
    for (const kit::LinkSet& fewer : std::set(all)) {
      for (const auto& [from, to] : kit::all_links(bounds.servers)) {
        kit::LinkSet more = fewer;
        more.insert(from, to);
        all.insert(more);
      }
    }
  }
  return {all.begin(), all.end()};
}

// `within`: is asked of each cluster that is reached, at least once. Only a search for nothing has
// relative terms: a trace needs real ones.
Outcome<kit::ReadableModel> Situations::search(
    const kit::Bounds& bounds, std::vector<Property<kit::Cluster>> sought,
    const CheckOptions& options, std::function<bool(const kit::Cluster&)> within) const {
  const kit::Machine machine(asked_.settings.rules, bounds, machine_.initial());
  const bool is_own = bounds == machine_.bounds();
  PackedCheck check{kit::ReadableModel(machine), std::move(sought),
                    is_own ? tables_ : options.learner->tables_of(machine)};
  ReductionNames names = asked_.reductions;
  if (reduced_.symmetry == nullptr) std::erase(names, "symmetry");
  check.reductions = keeps_messages_ ? reduced_ : find_reductions(check.tables, names);
  if (terms_ && check.properties.empty()) {
    auto own = std::make_shared<Lowering>(check.tables, check.reductions);
    check.reductions = {};
    check.reductions.own = std::move(own);
  }
  Property<kit::Cluster>& constraint = check.within.emplace_back();
  constraint.name = "within";
  constraint.is_symmetric = true;
  constraint.reads_messages = keeps_messages_;
  constraint.holds = std::move(within);
  return run(check, options);
}

// A message that is dead below one term need not be so below the next.
StopReason Situations::take_over(const Situations& narrower) {
  CheckOptions options = asked_.options;
  options.search.checkpoint = nullptr;
  if (keeps_messages_) return collect(options);
  for (const Packed& one : narrower.all_) {
    const State state = narrower.space_.unpack(one);
    all_.push_back(space_.pack(moved(narrower.machine_, state, machine_)));
    rename(all_.back());
  }
  std::sort(all_.begin(), all_.end());
  return StopReason::exhausted;
}

StopReason Situations::collect(const CheckOptions& options) {
  const std::vector<kit::LinkSet> cuts = cuts_to_add();
  kit::Bounds bounds = machine_.bounds();
  if (!cuts.empty()) bounds.max_cuts = 0;
  StateIndex<Packed> found;
  std::mutex finding;
  const auto add = [&](const kit::Cluster& cluster) {
    if (!is_asked(cluster)) {
      if (terms_ && lags_less(machine_.protocol(), cluster, ServerSet::all(), asked_.terms))
        is_held_back_ = true;
      return false;
    }
    const std::vector<Packed> some = after_each_loss(cluster);
    const std::lock_guard lock(finding);
    for (const Packed& one : some) found.insert(one);
    return true;
  };
  const StopReason stop =
      visit_ ? visit_(bounds, options, add) : search(bounds, {}, options, add).stop;
  for (std::size_t k = 0, count = found.size(); k < count; ++k) {
    for (const kit::LinkSet& cut : cuts) {
      Packed other = found[k];
      tables_->layout().cut.write(other, tables_->cut_code().encode(cut));
      rename(other);
      found.insert(other);
    }
  }
  all_ = asked_.options.search.ranks->joined(std::vector<Packed>(found.begin(), found.end()));
  std::sort(all_.begin(), all_.end());
  all_.erase(std::unique(all_.begin(), all_.end()), all_.end());
  return stop == StopReason::constraint ? StopReason::exhausted : stop;
}

std::optional<Path<Model>> Situations::way_into(const std::vector<Packed>& some,
                                                StopReason& stop) const {
  Property<kit::Cluster> there;
  there.name = "there";
  there.kind = PropertyKind::reachable;
  there.is_symmetric = true;
  there.reads_messages = keeps_messages_;
  there.holds = [&](const kit::Cluster& cluster) {
    return std::ranges::any_of(after_each_loss(cluster), [&](const Packed& one) {
      return std::ranges::binary_search(some, one);
    });
  };
  CheckOptions options = asked_.options;
  options.search.checkpoint = nullptr;
  auto searched = search(machine_.bounds(), {there}, options,
                         [&](const kit::Cluster& cluster) { return is_asked(cluster); });
  const bool is_early = is_limit(searched.stop) && searched.stop != StopReason::constraint;
  stop = is_early ? searched.stop : StopReason::max_term;
  auto& trace = searched.properties.front().trace;
  if (!trace) return std::nullopt;
  return Path<Model>{*std::move(trace)};
}

}  // namespace scrutineer::served
