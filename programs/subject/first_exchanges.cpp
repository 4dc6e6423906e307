#include "programs/subject/first_exchanges.h"

#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"
#include "programs/traces/recording.h"

namespace scrutineer::node {
namespace {

std::string exchange_text(const std::string& request, const std::string& answer) {
  constexpr std::size_t size_max = 600;
  return fmt::format("  > {}\n  < {}{}\n", printable(request),
                     printable(answer.substr(0, size_max)), answer.size() > size_max ? "..." : "");
}

}  // namespace

std::string first_exchanges(CheckedProgram& program, const served::Settings& here) {
  constexpr std::size_t steps_max = 4;
  const Settings& values = here.values;
  // Take an input, and then prefer calls and deliveries that change the state.
  Path<served::Model> path{{here.machine->initial(), {}}};
  while (path.steps.size() < steps_max) {
    const kit::World now = state_after(path, path.steps.size());
    std::optional<std::pair<kit::Action, kit::World>> step;
    const kit::ActionKinds& kinds = here.machine->kinds();
    const auto rank_of = [&](const kit::Action& action) {
      if (kinds.is_delivery(action.kind)) return action.kind + 1;
      if (!kinds.is_input(action.kind)) return 0U;
      const Meaning::Step what =
          program.rules(values)->meaning_of(kinds.input_of(action.kind)).step;
      return what == Meaning::Step::serve || what == Meaning::Step::reply ? kinds.count + 1 : 0U;
    };
    (void)kit::fault_in([&] {
      here.machine->for_each_step(now, [&](const kit::Action& action, const kit::World& next) {
        if (next == now || kinds.is_fault(action.kind)) return;
        if (!step || rank_of(action) > rank_of(step->first)) step.emplace(action, next);
      });
    });
    if (!step) break;
    path.steps.push_back(*std::move(step));
  }
  std::string text = "the first exchanges; each node has a process of its own\n";
  text += exchange_text(program.hello_for(values), program.greeting());
  for (const Exchange& one : run_of(program, here, path)) {
    if (one.step > 0) text += fmt::format("  {}:\n", program.environment().name_of(one.server));
    text += exchange_text(one.text(), one.answer->line());
  }
  const Vocabulary& words = program.rules(values)->words();
  const auto names_in = [](const auto& map) {
    std::vector<std::string> names;
    for (const auto& [name, points] : map) names.push_back(printable(name));
    return fmt::format("{}", fmt::join(names, ", "));
  };
  return text + fmt::format("inputs      {}\nmessages    {}\nview        {}\n",
                            names_in(words.inputs), names_in(words.types),
                            printable(fmt::format("{}", fmt::join(words.members, ", "))));
}

}  // namespace scrutineer::node
