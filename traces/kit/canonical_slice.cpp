// The needed steps of a trace as text, the same for all traces that differ in nothing but the names
// of servers: the least text under any names.
#include <algorithm>
#include <numeric>
#include <set>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "model/kit/renaming.h"
#include "model/packed/tables.h"
#include "model/reduction/symmetry.h"

namespace scrutineer::served {
namespace {

// "ReceiveVote t1 n2>n1 granted". Links are listed, not grouped: the text of a group would name
// servers that have nothing to do with the slice.
std::string step_text(const kit::Machine& machine, const Action& action) {
  if (!machine.kinds().is_of_links(action.kind)) {
    std::string text = kit::describe(machine, action);
    text.back() = '\n';
    text[text.find('(')] = ' ';
    return text;
  }
  std::string text = machine.kinds().names[action.kind];
  for (const auto& [from, to] : kit::all_links(machine.bounds().servers)) {
    if (action.links.contains(from, to)) text += fmt::format(" n{}/n{}", from, to);
  }
  return text + "\n";
}

std::string slice_text(const kit::Machine& machine, const std::vector<Action>& steps,
                       const kit::NewNames& to) {
  std::string text;
  for (const Action& step : steps) text += step_text(machine, renamed(machine, step, to));
  return text;
}

}  // namespace

std::string Services::canonical_slice(const scrutineer::Settings& values, std::string_view property,
                                      const Trace& trace,
                                      const std::vector<bool>& is_needed) const {
  const Settings settings = to_tell(values, property);
  const kit::Machine& machine = *settings.machine;
  std::vector<Action> steps;
  const Path<Model>& path = path_of<Model>(trace);
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    if (is_needed.empty() || is_needed[k]) steps.push_back(path.steps[k].first);
  }
  kit::NewNames names{};
  std::iota(names.begin(), names.end(), std::uint8_t{0});
  std::string least = slice_text(machine, steps, names);
  const kit::Symmetry symmetry(kit::tables_of(machine));
  if (!symmetry.obstacle().empty()) return least;
  const auto end = names.begin() + machine.bounds().servers + 1;
  while (std::next_permutation(names.begin() + 1, end)) {
    least = std::min(least, slice_text(machine, steps, names));
  }
  return least;
}

}  // namespace scrutineer::served
