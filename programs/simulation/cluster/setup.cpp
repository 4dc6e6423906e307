#include "programs/simulation/cluster/setup.h"

#include <climits>
#include <cmath>

namespace scrutineer::simulation {
namespace {

// The slots are named "a", "b" and so on. The bodies of a simulation are not interned, so the rules
// must not look for calls that only read.
node::CallRules call_rules(const node::CallBounds& bounds, node::Environment environment) {
  std::set<std::string> names;
  for (std::size_t k = 0; k < node::Vocabulary::calls_max && environment.has_service(); ++k)
    names.emplace(1, static_cast<char>('a' + k));
  environment.reads.clear();
  node::CallBounds exact = bounds.with_exact_ages();
  // Ages depend on the ticks that a clock has missed, which the rules count only under a bound.
  if (exact.max_drift == no_bound) exact.max_drift = INT_MAX;
  return {exact, environment, names};
}

// Returns INT_MAX unless the user has set this bound.
int given_bound(const Settings& values, const Request& request, std::string_view key) {
  const Setting* const setting = find_setting(values.table(), key);
  const bool is_given = setting != nullptr && request.given_keys.contains(std::string(key));
  return is_given && values.get(*setting) != no_bound ? values.get(*setting) : INT_MAX;
}

FaultCounts limits_of_faults(const Setup& setup, const Request& request) {
  const Settings& values = setup.values;
  FaultCounts most;
  for (const kit::FaultRow& row : kit::faults)
    most[row.fault] = row.counts_ticks() ? INT_MAX : given_bound(values, request, row.key);
  if (setup.is_lease) {
    if (values["max_failures"] != no_bound) most[Fault::failed_call] = values["max_failures"];
    const Setting* const breaks = kit::row_of(Fault::broken_connection).setting_in(values.table());
    if (!setup.has_sockets && (breaks == nullptr || !setup.terms))
      most[Fault::broken_connection] = breaks == nullptr ? 0 : values.get(*breaks);
    if (most[Fault::store_error] > 0) most[Fault::store_error] = INT_MAX;  // It is a switch.
    // A restart breaks any number of connections, and fails any number of dials.
    if (std::min(most[Fault::failed_call], most[Fault::broken_connection]) < INT_MAX)
      most[Fault::store_restart] = 0;
    most[Fault::outside_change] = std::min(most[Fault::store_restart], most[Fault::store_error]);
    return most;
  }
  most[Fault::broken_connection] = 0;
  const auto is = [&](std::string_view key, std::string_view text) {
    const Setting* const setting = find_setting(values.table(), key);
    return setting != nullptr && value_text(*setting, values) == text;
  };
  if (setup.bounds.network != kit::Network::duplicating) most[Fault::duplicate] = 0;
  if (setup.bounds.has_queues()) most[Fault::lost_message] = most[Fault::reordering] = 0;
  if (setup.program.rules_out_pauses(values)) most[Fault::pause] = 0;
  if (is(node::lasting_cuts_key, "false")) most[Fault::lasting_cut] = 0;
  if (setup.slowdown_max <= 1) most[Fault::slow_clock] = most[Fault::clock_jump] = 0;
  return most;
}

}  // namespace

Setup::Setup(node::CheckedProgram& its_program, const Settings& its_values, const Request& request)
    : program(its_program),
      values(its_values),
      hello(program.hello_for(values)),
      bounds(kit::bounds_of(values)),
      calls(call_rules({}, program.environment())),
      unbounded_calls(calls),
      depth_max(request.depth_max),
      real_tick_(std::llround(program.environment().tick_seconds() * 1e6)) {
  longest.all.fill(Time::max());
  if (request.allows_limits && is_lease && program.environment().has_time()) allow_limits(request);
  take_call_bounds();
  for (const auto& [fault, ticks] : {std::pair(Fault::slow_call, call_bounds.max_delay),
                                     {Fault::pause, call_bounds.max_pause},
                                     {Fault::slow_clock, call_bounds.max_drift}}) {
    if (ticks != no_bound && !terms) longest[fault] = ticks * tick();
  }
  if (has_sockets) {
    program.pool().give_back(program.pool().take(hello));
    greeting = program.pool().caveats(hello).greeting;
  }
  if (const Setting* const setting = find_setting(values.table(), node::max_slowdown_key))
    slowdown_max = values.get(*setting);
  faults_max = limits_of_faults(*this, request);
  term_max = at(given_bound(values, request, "max_term"));
  entries_max = at(given_bound(values, request, "max_entries"));
  if (program.added_value(values, node::max_puts_key))
    puts_max = at(given_bound(values, request, node::max_puts_key));
  if (program.added_value(values, node::max_gets_key))
    gets_max = at(given_bound(values, request, node::max_gets_key));
  if (is_lease) time_max = tick() * given_bound(values, request, "max_ticks");
  for (const auto& [name, most] : bounds.max_inputs) {
    if (kit::own_budget_key(name).empty()) inputs_max[name] = most;
  }
}

// A failed call may hang for any time, so the drivers and the connections limit the slow ones.
void Setup::allow_limits(const Request& request) {
  terms.emplace();
  for (const Fault one : faults_of_time) {
    const std::string key(kit::row_of(one).key);
    const bool is_given = request.given_keys.contains(key);
    if (is_given && values[key] != no_bound) longest[one] = values[key] * tick();
    if (request.given_times.contains(key))
      longest[one] = time_of(std::chrono::duration<double>(request.given_times.at(key)).count());
    if (is_given) terms->demanded[one] = longest[one];
    const int any = one == Fault::slow_clock ? drift_max : no_bound;
    const bool is_open = longest[one] == Time::max() || one == Fault::slow_call;
    values.set(setting_named(values.table(), key),
               is_open ? any
                       : std::min(static_cast<int>((longest[one] + tick() - Time(1)) / tick()),
                                  drift_max));
  }
  terms->slowest_call = longest[Fault::slow_call];
}

void Setup::take_call_bounds() {
  call_bounds = node::CallBounds::of(values, program.environment());
  calls = call_rules(call_bounds, program.environment());
  unbounded_calls = call_rules(
      {no_bound, no_bound, call_bounds.max_drift, call_bounds.max_orphans, call_bounds.linger},
      program.environment());
}

Setup Setup::demanding(const Lengths& lengths) const {
  Setup other = *this;
  other.longest.all.fill(Time::max());
  other.allow_limits({});
  other.take_call_bounds();
  other.terms = terms;
  std::tie(other.terms.value().demanded, other.terms->slowest_call) =
      std::pair(lengths, Time::max());
  return other;
}

Time Setup::time_of(double seconds) const {
  const double units = has_ticks() ? seconds / program.environment().tick_seconds() : seconds;
  return Time(std::llround(units * 1e6));
}

double Setup::seconds(Time time) const {
  const double units = std::chrono::duration<double>(time).count();
  return has_ticks() ? units * program.environment().tick_seconds() : units;
}

std::string Setup::text_of(Time time) const { return simulated_time_text(seconds(time)); }

}  // namespace scrutineer::simulation
