#include "programs/simulation/findings/tracing.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/properties/view_properties.h"
#include "traces/judge.h"
#include "traces/replay/replay.h"

namespace scrutineer::simulation {

Tracer::Tracer(const Context& context, const Cluster& cluster, Script script, TimeNeeds time,
               const std::optional<FaultCounts>& its_faults)
    : recording(cluster, context.words),
      faults(its_faults.value_or(faults_in(cluster))),
      context_(context),
      script_(std::move(script)) {
  script_.steps = cluster.steps;
  script_.note(context.setup);
  common_.loses_state = cluster.has_lost_state && !context.setup.is_lease;
  if (common_.loses_state)
    common_.advice = advice_on_lost_state(faults[Fault::crash] > 0 ? Fault::crash : Fault::signal);
  // Each condition has been tried without. But only a search can show that a fault is needed.
  for (std::string& text : script_.conditions.needs(context.setup.servers))
    common_.needs.push_back({std::move(text), true});
  FaultCounts needed = faults;
  if (time != TimeNeeds::none && context.setup.faults_max[Fault::pause] > 0 &&
      std::ranges::any_of(cluster.events, &Event::is_late))
    needed[Fault::pause] = 1;
  if (time == TimeNeeds::pauses_and_clocks) {
    needed[Fault::clock_jump] += cluster.time_faults.clock_jumps;
    needed[Fault::slow_clock] += cluster.time_faults.slow_clocks;
  }
  for (const kit::FaultRow& row : kit::faults) {
    if (!row.plural.empty() && !row.key.empty() && !row.counts_ticks())
      common_.least_bounds[row.key] = needed[row.fault];
    if (needed[row.fault] > 0) common_.needs.push_back(Need::of(row.fault, false));
  }
  common_.least_bounds[node::max_puts_key] = static_cast<int>(cluster.clients.history.puts());
  common_.least_bounds[node::max_gets_key] = static_cast<int>(cluster.clients.history.gets());
  for (const node::Exchange& one : recording.run()) {
    int& terms = common_.least_bounds["max_term"];
    int& entries = common_.least_bounds["max_entries"];
    terms = std::max(terms, static_cast<int>(one.answer->term));
    entries = std::max(
        entries, static_cast<int>(one.answer->log_start + node::log_of(one.answer->log).size()));
  }
}

std::optional<Found> Tracer::of_violation(const WatchedProperty& property,
                                          std::vector<std::string> conclusions) const {
  node::SimulatedRun about;
  about.conclusions = std::move(conclusions);
  std::optional<Found> found = traced({summary_of(property)}, {}, std::move(about));
  if (found) node::classify(found->cause, faults);
  return found;
}

std::optional<Found> Tracer::of_setback(const Setback& setback,
                                        const std::optional<Site>& site) const {
  const auto answer = std::make_shared<LivenessResult>();
  answer->question = {LivenessKind::recovers, ""};
  answer->verdict = Verdict::violated;
  answer->settings = context_.setup.values;
  answer->situations = answer->failing = 1;
  answer->sequel = {.question = answer->question.name(),
                    .name = answer->question.name(),
                    .loses_all = true,
                    .setback = setback};
  CheckOutcome outcome;
  add_answer(outcome, answer);
  std::optional<Found> found = traced(outcome.properties[0], answer->sequel, {"", {}, site});
  if (!found) return found;
  answer->trace = found->property.trace;
  found->is_searchable = false;
  found->cause.harm = setback.has_two_leaders ? Harm::two_leaders : Harm::no_leader;
  return found;
}

std::optional<Found> Tracer::traced(CheckedProperty property, const std::optional<Sequel>& sequel,
                                    node::SimulatedRun about) const try {
  about.script = script_.json();
  for (const Need& one : common_.needs) about.needs.push_back(one.text);
  const auto program = recording.program(std::move(about));
  const Subject& subject = context_.subject_of(program);
  const Settings values = moved_to(subject.settings, context_.setup.values);
  const std::string name(property.of_trace());
  const served::Settings here = subject.rulebook()->for_traces(values, name);
  const auto path = recording.path(*program->rules_of(here.rules->extent()), *here.machine);
  TraceFile file{std::string(subject.name),    "",    subject.model(values, name), name,
                 served::trace_of(here, path), sequel};
  // The rules may see the violation sooner than the run has. But an overlap is shown to its end.
  if (!sequel && !(context_.setup.has_sockets && name == node::without_terms))
    file.path = until_decided(file.model->property(name), std::move(file.path));
  if ((sequel && file.length() < recording.length()) || scrutineer::replay(file, false).fault)
    return std::nullopt;

  Found found = common_;
  const Explanation why = file.model->story(file).explanation;
  found.cause = {
      .property = property.name, .line = why.site, .symptom = why.symptom, .panic = why.panic};
  property.verdict = PropertyVerdict::violated;
  property.trace = std::move(file.path);
  property.simulated_model = file.model;
  found.property = std::move(property);
  return found;
} catch (const kit::RuleFault&) {
  return std::nullopt;
}

}  // namespace scrutineer::simulation
