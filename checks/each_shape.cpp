#include "checks/each_shape.h"

#include <algorithm>
#include <atomic>

#include <fmt/format.h>

#include "checks/subject/evidence.h"
#include "checks/subject/liveness.h"
#include "explorer/activity.h"
#include "explorer/base/workers.h"
#include "model/kit/shapes.h"

namespace scrutineer {
namespace {

struct Part {
  std::size_t shape;
  kit::LinkSet links;
  Check check;
  CheckOutcome outcome = {};
};

// The highest rank among the parts decides. One trace is enough, and a proof needs all parts.
int rank_of(const CheckedProperty& one) {
  const bool is_goal = one.kind == PropertyKind::reachable;
  if (one.verdict == (is_goal ? PropertyVerdict::holds : PropertyVerdict::violated)) return 3;
  if (one.verdict == PropertyVerdict::undecided) return 2;
  return one.verdict == PropertyVerdict::holds ? 1 : 0;
}

CheckedProperty merged_property(const std::vector<Part>& parts, std::size_t k, int setting,
                                bool are_alike) {
  const auto order = [k](const Part& part) {
    const CheckedProperty& one = part.outcome.properties.at(k);
    return std::pair(-rank_of(one), one.trace && !one.liveness ? one.length() : 0);
  };
  CheckedProperty whole = std::ranges::min_element(parts, {}, order)->outcome.properties[k];
  whole.shortest.reset();  // It counts the traces of one set.
  std::optional<std::size_t> last_shape;
  for (const Part& part : parts) {
    if (part.outcome.properties[k].verdict == PropertyVerdict::violated &&
        std::exchange(last_shape, part.shape) != part.shape)
      whole.failing_shapes.push_back(part.links);
  }
  if (!whole.liveness) return whole;
  const auto sum = std::make_shared<LivenessResult>(*whole.liveness);
  const auto chosen = std::exchange(whole.liveness, sum);
  sum->failing_shapes = whole.failing_shapes;
  if (whole.trace) return whole;  // The answer has the settings of its trace.
  if (are_alike && sum->verdict == Verdict::holds) {
    std::erase_if(sum->reductions.switched_off,
                  [](const auto& one) { return one.name == "symmetry"; });
    sum->reductions.in_force.emplace_back("symmetry");
  }
  sum->settings.set(setting_named(sum->settings.table(), "failing_links"), setting);
  for (const Part& part : parts) {
    const LivenessResult& one = *part.outcome.properties[k].liveness;
    if (&one == chosen.get()) continue;
    for (const auto count : {&LivenessResult::situations, &LivenessResult::visited,
                             &LivenessResult::at_bound, &LivenessResult::without_majority})
      (*sum).*count += one.*count;
    sum->steps_at_most = std::max(sum->steps_at_most, one.steps_at_most);
    sum->is_cut |= one.is_cut;
  }
  return whole;
}

void add_counts(CheckOutcome& whole, const CheckOutcome& part) {
  whole.distinct += part.distinct;
  whole.generated += part.generated;
  whole.expanded += part.expanded;
  whole.depth = std::max(whole.depth, part.depth);
  whole.levels.resize(std::max(whole.levels.size(), part.levels.size()));
  for (std::size_t k = 0; k < part.levels.size(); ++k) whole.levels[k] += part.levels[k];
  for (const auto& [name, count] : part.actions) {
    auto known = std::ranges::find(whole.actions, name, [](const auto& one) { return one.first; });
    if (known == whole.actions.end()) known = whole.actions.insert(known, {name, 0});
    known->second += count;
  }
}

CheckOutcome merged(const std::vector<Part>& parts, int setting, bool are_alike) {
  // A limit says more than a violation, since it leaves the list of shapes open.
  const Part& first = *std::ranges::max_element(parts, {}, [](const Part& one) {
    return std::pair(is_limit(one.outcome.stop), one.outcome.stop != StopReason::exhausted);
  });
  CheckOutcome whole = first.outcome;
  whole.shapes = {parts.back().shape + 1, parts.size()};
  std::optional<std::size_t> last_shape;
  for (const Part& part : parts) {
    if (&part != &first) add_counts(whole, part.outcome);
    const auto fails = [&](const Part& other) {
      return other.shape == part.shape && other.outcome.verdict == Verdict::violated;
    };
    if (part.outcome.verdict == Verdict::incomplete && std::ranges::none_of(parts, fails) &&
        std::exchange(last_shape, part.shape) != part.shape)
      whole.shapes->undecided.push_back(part.links);
  }
  for (std::size_t k = 0; k < whole.properties.size(); ++k)
    whole.properties[k] = merged_property(parts, k, setting, are_alike);
  whole.verdict = earned_verdict(whole);
  return whole;
}

// With two cuts, a run may have two sets, and a start may have chosen one. Real code shares its
// answers among all sets.
bool needs_one_search(const Check& check, const kit::Bounds& bounds, const CheckOptions& options) {
  return bounds.max_cuts > 1 || bounds.servers == 1 || !check.protocol->start().empty() ||
         check.protocol->runs_code() || check.method != Method::check ||
         check.properties.recovery() != nullptr || options.graph_states_max ||
         options.search.checkpoint != nullptr || !options.search.ranks->is_alone();
}

// The plan has switched symmetry off for a single search, unless the user has not asked for it.
bool may_use_symmetry(const Check& check) {
  return std::ranges::count(check.reductions.switched_off, "symmetry", &SwitchedOff::name) > 0 &&
         check.protocol->are_servers_alike(check.settings, check.properties);
}

std::vector<Part> parts_of(const Check& check, const kit::Bounds& bounds, bool is_one_enough) {
  const std::vector<kit::Shape> shapes = kit::shapes_of(bounds);
  std::vector<Part> parts;
  for (std::size_t k = 0; k < shapes.size(); ++k) {
    for (const kit::LinkSet& links : shapes[k]) {
      parts.push_back({k, links, check});
      assign_text(parts.back().check.settings, "failing_links", kit::setting_text(links));
      if (is_one_enough) break;
    }
  }
  return parts;
}

}  // namespace

std::optional<CheckOutcome> search_each_shape(
    Check& check, const CheckOptions& options,
    FunctionRef<CheckOutcome(Check&, const CheckOptions&)> search) {
  const Setting* const row = find_setting(check.settings.table(), "failing_links");
  if (row == nullptr || !kit::names_every_set(value_text(*row, check.settings))) return {};
  const kit::Bounds bounds = kit::bounds_of(check.settings);
  if (needs_one_search(check, bounds, options)) return {};
  const auto begin = WorkClock::now();
  const bool are_alike = may_use_symmetry(check);
  std::vector<Part> parts = parts_of(check, bounds, are_alike);
  Workers workers(options.search.threads);
  const std::size_t threads = std::min<std::size_t>(workers.threads(), parts.size());
  CheckOptions own = options;
  own.known = nullptr;
  own.may_rename_servers = are_alike;
  own.search.threads = 1;
  own.search.on_progress = nullptr;
  if (auto& bytes = own.search.limits.memory_bytes_max) *bytes /= threads;
  std::atomic<std::size_t> next{0};
  const Activity activity([&] {
    return fmt::format("set {} of {} of failing links", std::min(next.load(), parts.size()),
                       parts.size());
  });
  // The simplest shapes come first, so that a time limit leaves only the others open.
  workers.for_each_index(threads, true, [&](std::size_t) {
    for (std::size_t k = next++; k < parts.size(); k = next++)
      parts[k].outcome = search(parts[k].check, own.left_since(begin));
  });
  for (const Part& part : parts) check.reductions.switch_off(part.check.reductions.switched_off);
  CheckOutcome whole = merged(parts, check.settings.get(*row), are_alike);
  whole.seconds = std::chrono::duration<double>(WorkClock::now() - begin).count();
  return whole;
}

}  // namespace scrutineer
