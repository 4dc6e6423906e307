#include "traces/explain/uncited_causes.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/texts.h"
#include "traces/explain/wording.h"

namespace scrutineer {
namespace {

// The causes of a step and theirs in turn, as far as they are not `told`; they are so afterwards.
std::set<std::size_t> untold_causes(const Slice& slice, std::size_t step,
                                    std::set<std::size_t>& told) {
  std::set<std::size_t> found;
  for (std::vector<std::size_t> rest = {step}; !rest.empty();) {
    const std::size_t k = rest.back();
    rest.pop_back();
    for (const std::size_t cause : slice.causes[k - 1]) {
      if (cause == 0 || !told.insert(cause).second) continue;
      found.insert(cause);
      rest.push_back(cause);
    }
  }
  return found;
}

// Equal actions stand together. Of many the latest are named.
std::string named_steps(const std::set<std::size_t>& steps, const std::vector<std::string>& actions,
                        Citations& cite) {
  constexpr std::size_t named_max = 4;
  std::vector<std::pair<std::string, std::vector<std::size_t>>> groups;
  for (const std::size_t k : steps) {
    auto group = std::ranges::find_if(groups, [&](auto& one) { return one.first == actions[k]; });
    if (group == groups.end()) group = groups.insert(group, {actions[k], {}});
    group->second.push_back(k);
  }
  const std::size_t first = groups.size() - std::min(groups.size(), named_max);
  std::vector<std::size_t> earlier;
  std::vector<std::string> parts;
  for (std::size_t g = 0; g < groups.size(); ++g) {
    const auto& [action, where] = groups[g];
    if (g < first) earlier.insert(earlier.end(), where.begin(), where.end());
    if (g >= first) parts.push_back(fmt::format("{} at {}", action, cite.steps(where)));
  }
  std::ranges::sort(earlier);
  if (!earlier.empty()) parts.insert(parts.begin(), cite.steps(earlier));
  return fmt::format("{}", fmt::join(parts, "; by "));
}

}  // namespace

std::vector<Sentence> uncited_causes(const kit::Machine& machine, const WorldPath& path,
                                     const Slice& slice) {
  std::vector<std::string> actions = {""};  // by step
  for (const auto& step : path.steps) actions.push_back(kit::describe(machine, step.first));
  std::set<std::size_t> told;
  for (const Sentence& one : slice.proof) told.insert(one.steps.begin(), one.steps.end());
  const std::size_t last = path.steps.size();
  const bool is_last_untold = told.insert(last).second;
  std::vector<Sentence> sentences;
  Citations cite;
  for (const std::size_t k : std::set(told)) {
    const std::set<std::size_t> causes = untold_causes(slice, k, told);
    if (causes.empty()) continue;
    const std::string step = cite.step(k);
    sentences.push_back(cite.sentence(fmt::format("{} at {} was made possible by {}.", actions[k],
                                                  step, named_steps(causes, actions, cite))));
  }
  // A cause may be hidden behind later writes to its node; that it is needed was tried.
  std::set<std::size_t> rest;
  for (std::size_t k = 1; k < last && slice.grade >= SliceGrade::minimal; ++k) {
    if (slice.is_needed[k - 1] && !told.contains(k)) rest.insert(k);
  }
  if (!rest.empty()) {
    sentences.push_back(cite.sentence(
        fmt::format("All this was also made possible by {}.", named_steps(rest, actions, cite))));
  }
  if (!is_last_untold) return sentences;
  const std::string step = cite.step(last);
  sentences.push_back(cite.sentence(fmt::format("{} at {} decides it.", actions[last], step)));
  return sentences;
}

}  // namespace scrutineer
