// The judges of what follows a trace (`traces/story/sequel.h`). They run the handlers on plain
// states: no tables, no reductions, no graph of the search. Every trap and every loop passes them
// before anybody sees it, and `replay` asks them again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "properties/future_question.h"
#include "traces/kit/terms.h"
#include "traces/story/sequel.h"

namespace scrutineer::served {

/// Why a trace is no counterexample.
struct Objection {
  std::string text;              // "ReceiveVote(t2 n3>n1 granted) stays possible and never comes"
  std::vector<Action> way = {};  // from its end on, which shows that
};

/// REQUIRES: a behaviour of the machine, and a sequel that is no longer than it.
[[nodiscard]] std::optional<Objection> objection_to_loop(const Settings& settings,
                                                         const Path<Model>& path,
                                                         const FutureQuestion& question,
                                                         const Sequel& sequel);
/// How much later the latest term is of those who take part.
[[nodiscard]] int terms_between(const Settings& settings, const State& before, const State& after);

/// What can follow from a state by calm steps, nearest first.
struct CalmFuture {
  std::uint64_t states = 0;
  bool is_whole = true;                    // else there are more than were looked at
  bool is_at_bound = false;                // max_term or a full queue withholds a step from one
  std::optional<State> end;                // the nearest from which nothing follows
  std::optional<std::vector<Action>> way;  // to the goal; then the others say nothing
};
inline constexpr std::size_t judged_states_max = 200'000;
/// Where several losses are tried.
inline constexpr std::size_t tried_states_max = 5000;
/// With or without repairs, and in as many steps, as the question says.
[[nodiscard]] CalmFuture calm_future(const Settings& settings, const State& begin,
                                     const FutureQuestion& question,
                                     std::size_t states_max = judged_states_max);

/// The state after each loss of a sequel, with the words for it: "Lose(n1>n2)".
[[nodiscard]] std::vector<std::pair<std::string, State>> losses_after(const kit::Machine& machine,
                                                                      State state,
                                                                      const Sequel& sequel);
/// The state after all of them.
[[nodiscard]] State after_losses(const kit::Machine& machine, const State& state,
                                 const Sequel& sequel);
/// Each way to lose what is in flight in so many losses, fewest links first; the first loses
/// nothing, the last all.
[[nodiscard]] std::vector<Sequel> all_losses(const kit::Machine& machine, const State& state,
                                             int losses_max);

/// The question of a trace file, with the name that its goal has here. REQUIRES: a sequel.
[[nodiscard]] FutureQuestion question_of(const TraceFile& trace);
/// Of either kind. REQUIRES: `is_answerable`.
[[nodiscard]] std::optional<Objection> objection_to(const TraceFile& trace);

/// Adds to the story of such a trace what it claims, and why that is so
/// (`checks/progress/sequel_story.cpp`).
void tell_sequel(Story& story, const TraceFile& trace);
void explain_sequel(Story& story, const TraceFile& trace);

}  // namespace scrutineer::served
