// The one table of faults. Settings, the plans of sweeps, remarks, reports, JSON and the manual's
// table all come from it. Only the code that causes a fault knows more about it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/kit/step_variants.h"
#include "model/settings.h"

namespace scrutineer::kit {

/// Reports list faults in this order, and the sweep of a lease tries them in it.
enum class Fault : std::uint8_t {
  partition,
  lost_message,
  late_message,
  reordering,
  duplicate,
  slow_call,
  pause,
  clock_jump,
  slow_clock,
  lasting_cut,
  failed_call,
  broken_connection,
  orphan,
  crash,
  preemption,
  signal,
  failed_write,
  failed_dial,
  power_loss,
  store_error,
  store_restart,
  operation,
  outside_change,
};

/// What a program must have for a search to cause the fault.
enum class Needs : std::uint8_t {
  peers,  // The settings of the network decide, or only a simulation has the fault.
  nothing,
  events,  // It reports what its operating system could do to it.
  time,
  store,
  timed_store,
  connections,  // Its store keeps something for each connection.
  own_switch,   // It causes the fault itself, if a boolean setting of its own says so.
};

struct FaultRow {
  Fault fault;
  std::string_view name;         // A report says that a run has this, such as "a crash".
  std::string_view plural = {};  // A simulation counts the fault under this name, if it has it.
  Needs needs = Needs::peers;
  std::optional<Fault> comes_with = {};  // The fault shows only in a run that has this one too.

  std::string_view key = {};    // This setting bounds the fault.
  std::string_view alias = {};  // See Setting::alias.
  std::string_view sentence = {};
  int usual = 0, most = 7;

  /// Only a fault whose setting counts ticks has these: the fault with its length, and a heading.
  std::string_view with_length = {}, topic = {};
  /// Only a fault that is off at 0 has these: its name among the budgets of inputs, what 0 leaves
  /// out, and why a higher bound has tested nothing.
  std::string_view budget = {}, left_out = {}, unseen = {};
  /// Only a switch has this. It ends with the case in which the user may switch the fault off.
  std::string_view advice = {};

  [[nodiscard]] constexpr bool counts_ticks() const { return !with_length.empty(); }
  [[nodiscard]] constexpr bool has_budget() const { return !budget.empty(); }
  [[nodiscard]] constexpr bool is_switch() const { return needs == Needs::own_switch; }
  [[nodiscard]] constexpr bool is_event() const { return needs == Needs::events; }
  [[nodiscard]] Setting setting() const;
  /// Returns null if the table has no setting for this fault. A protocol may have another setting
  /// with the same key.
  [[nodiscard]] const Setting* setting_in(SettingTable table) const;
};

// clang-format off
inline constexpr auto faults = std::to_array<FaultRow>({
    {.fault = Fault::partition, .name = "a partition", .plural = "partitions",
     .key = "max_cuts", .sentence = "changes that fail a link, at most"},
    {Fault::lost_message, "a lost message", "lost messages"},
    {Fault::late_message, "a late message", "late messages"},
    {Fault::reordering, "reordering", "reorderings"},
    {Fault::duplicate, "a duplicate", "duplicates"},
    {.fault = Fault::slow_call, .name = "a slow call", .plural = "slow calls",
     .needs = Needs::timed_store,
     .key = "max_delay", .sentence = "ticks from a call to its reply, at most",
     .usual = no_bound, .most = no_bound,
     .with_length = "a call that takes {}", .topic = "slow calls"},
    {.fault = Fault::pause, .name = "a pause", .plural = "pauses", .needs = Needs::time,
     .key = "max_pause", .sentence = "ticks in a row that a node stands still, at most",
     .most = no_bound,
     .with_length = "a pause of {}", .topic = "pauses between calls"},
    {Fault::clock_jump, "a clock that jumps", "clock jumps"},
    {.fault = Fault::slow_clock, .name = "a slow clock", .plural = "slow clocks",
     .needs = Needs::time,
     .key = "max_drift", .sentence = "ticks that each clock misses in a run, at most",
     .most = no_bound,
     .with_length = "a clock that loses {}", .topic = "clock drift"},
    {.fault = Fault::lasting_cut, .name = "a lasting cut", .plural = "lasting cuts",
     .key = "max_cuts"},
    {.fault = Fault::failed_call, .name = "a failed call", .plural = "failed calls",
     .needs = Needs::store,
     .key = "max_failures", .sentence = "calls that fail in a run, at most",
     .usual = no_bound, .most = no_bound},
    {.fault = Fault::broken_connection, .name = "a broken connection",
     .plural = "broken connections", .needs = Needs::connections,
     .key = "max_breaks",
     .sentence = "connections to the store that break unnoticed by their node in a run, at most",
     .budget = "(broken_connections)",
     .left_out = "that a connection breaks while its node does not use it",
     .unseen = "no connection has held a lock or a transaction"},
    {.fault = Fault::orphan, .name = "a call that arrives after its caller gave up",
     .needs = Needs::store,
     .key = "max_orphans",
     .sentence = "calls that a node has given up and that may still land, at most", .most = 3},
    {.fault = Fault::crash, .name = "a crash", .plural = "crashes", .needs = Needs::nothing,
     .key = "max_crashes", .sentence = "crashes in one run, at most"},
    {.fault = Fault::preemption, .name = "a preemption", .plural = "preemptions",
     .needs = Needs::nothing,
     .key = "max_preemptions", .alias = "max_delays",
     .sentence = "steps in a run in which a node's threads go another way, at most",
     .budget = step_variant_texts[StepVariant::delay].budget,
     .left_out = "the races inside a node", .unseen = "no step has had choices"},
    {.fault = Fault::signal, .name = "a signal", .plural = "signals", .needs = Needs::events,
     .key = "max_signals", .sentence = "signals in a run that the code listens for, at most",
     .budget = "(signals)",
     .left_out = "the signals that the code listens for",
     .unseen = "no node has listened for a signal"},
    {.fault = Fault::failed_write, .name = "a failed write", .plural = "failed writes",
     .needs = Needs::events, .comes_with = Fault::crash,  // Only a restart reads the disk.
     .key = "max_write_failures", .sentence = "writes to a disk that fail in a run, at most",
     .budget = step_variant_texts[StepVariant::failed_write].budget,
     .left_out = "that a write to the disk may fail", .unseen = "no node has written to its disk"},
    {.fault = Fault::failed_dial, .name = "a failed dial", .plural = "failed dials",
     .needs = Needs::events,
     .key = "max_dial_failures", .sentence = "dials that fail in a run, at most",
     .budget = step_variant_texts[StepVariant::failed_dial].budget,
     .left_out = "that a dial may fail", .unseen = "no node has dialled"},
    {.fault = Fault::power_loss, .name = "a power loss", .needs = Needs::own_switch,
     .comes_with = Fault::crash,
     .key = "power_loss",
     .advice = "a power loss drops what is not synced. Sync each file, and its folder after a "
               "rename, before the node acts on it; or, to accept that risk"},
    {.fault = Fault::store_error, .name = "an error of the server",
     .plural = "errors of the server", .needs = Needs::own_switch,
     .comes_with = Fault::failed_call,
     .key = "store_errors",
     .advice = "a store may answer with an error of its own, such as READONLY or 429. Handle it as "
               "a failed call; or, if your store never does"},
    {Fault::store_restart, "a restart of the store", "restarts of the store"},
    {.fault = Fault::operation, .name = "an operation", .plural = "operations",
     .needs = Needs::events,
     .key = "max_operations", .sentence = "calls of the adapter's operations in a run, at most",
     .budget = "(operations)",
     .left_out = "the adapter's operations", .unseen = "no node has offered an operation"},
    {Fault::outside_change, "a change of the store from outside", "changes from outside"},
});
// clang-format on

[[nodiscard]] constexpr const FaultRow& row_of(Fault fault) {
  return faults.at(static_cast<std::size_t>(fault));
}
static_assert(std::ranges::all_of(faults, [](auto& one) { return &row_of(one.fault) == &one; }));

/// Returns all rows, with these first. The digest of a stored trace covers the order of its
/// settings and budgets, so that order cannot follow the table.
[[nodiscard]] std::vector<FaultRow> faults_in_stored_order(std::initializer_list<Fault> first);

inline constexpr ByStepVariant<Fault> step_variant_faults = {
    {Fault::preemption, Fault::failed_write, Fault::failed_dial}};

inline constexpr std::string_view break_budget = row_of(Fault::broken_connection).budget;
inline constexpr std::string_view signal_budget = row_of(Fault::signal).budget;
inline constexpr std::string_view operation_budget = row_of(Fault::operation).budget;

/// One value for each fault.
template <class Value>
struct ByFault {
  std::array<Value, faults.size()> all{};

  [[nodiscard]] Value& operator[](Fault one) { return all[static_cast<std::size_t>(one)]; }
  [[nodiscard]] Value operator[](Fault one) const { return all[static_cast<std::size_t>(one)]; }
};

}  // namespace scrutineer::kit
