// What surrounds the nodes of a protocol, and how often it may fail them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/container/static_vector.hpp>

#include "model/kit/faults.h"
#include "model/settings.h"

namespace scrutineer::kit {

/// The greatest `max_term` of any protocol.
inline constexpr int terms_max = 7;

/// duplicating: a delivered message stays in flight; at_most_once: it is consumed. Both lose and
/// reorder. rpc: at_most_once, and every message belongs to a call, which a crash of either end
/// closes. So nothing outlives a crash, and nothing is sent to a server that is down. fifo: every
/// link is a queue, as a connection is. Its head is delivered; what finds it full is dropped; a
/// crash of either end empties it. What is sent to a server that is down waits there.
enum class Network : std::uint8_t { duplicating, at_most_once, rpc, fifo };

/// A partition splits the servers into groups, or one direction of one link fails at a time.
enum class CutKind : std::uint8_t { groups, links };

/// What a failed link does to the messages it carries.
enum class CutMessages : std::uint8_t { lost, held };

/// The budgets that `max_failures` and `max_ticks` set, among the budgets of inputs and faults. No
/// input has such a name.
inline constexpr std::string_view failure_budget = "(failures)";
inline constexpr std::string_view tick_budget = "(ticks)";

struct Bounds {
  int servers = 0;
  int max_crashes = 0;
  int max_cuts = 0;  // changes that fail a link
  Network network = Network::duplicating;
  CutKind cut = CutKind::groups;
  CutMessages cut_messages = CutMessages::lost;
  bool needs_suspicion = false;     // see Protocol::signal
  int max_queue = 2;                // messages that a link carries, where it is a queue
  bool has_relative_terms = false;  // tables are closed under lowering: see `renaming.h`
  // How often some inputs and step variants may happen in a run, at all nodes together.
  std::vector<std::pair<std::string, int>> max_inputs = {};
  std::string failing_links = {};  // see `with_failing_links`; empty: any

  bool operator==(const Bounds&) const = default;

  [[nodiscard]] bool has_queues() const { return network == Network::fifo; }
  /// Signals and step variants happen only if they have a budget.
  [[nodiscard]] bool has_budget(std::string_view name) const;
  [[nodiscard]] bool allows(StepVariant step_variant) const {
    return has_budget(step_variant_texts[step_variant].budget);
  }
  /// Whether a crash takes what is in flight from its server and to it.
  [[nodiscard]] bool are_messages_lost_in_crash() const {
    return network == Network::rpc || has_queues();
  }
};

// -------------------------------------------------------------------------------------------------
// The settings that every protocol of the kit has: what surrounds its nodes (`bounds.h`).

inline constexpr std::string_view network_sentence =
    "a delivered message stays in flight, or is gone; rpc: a crash of either end takes it too; "
    "fifo: the same, and each link is a queue";
inline constexpr std::string_view queue_sentence =
    "messages that a link carries in the network fifo, at most";

[[nodiscard]] Setting max_queue_setting();

inline constexpr std::string_view budget_prefix = "max_inputs.";
inline constexpr std::size_t budgets_max = 8;
/// What one action spends, as places in Bounds::max_inputs: its input's budget, then its step
/// variant's.
using Budgets = boost::container::static_vector<std::uint8_t, 2>;
/// The row of an input's budget. `key` begins with the prefix, and must outlive the row.
[[nodiscard]] Setting budget_setting(std::string_view key);
/// The key of a budget's setting: "max_inputs.timeout", or "max_signals".
[[nodiscard]] std::string budget_key(std::string_view name);
/// The same, if the budget is not that of an input; else "".
[[nodiscard]] std::string_view own_budget_key(std::string_view name);
/// What a budget counts: "inputs timeout", or "delays".
[[nodiscard]] std::string budget_text(const std::string& name);

/// Three rows for questions about progress: `terms`, `max_lag` and `max_losses`.
[[nodiscard]] Setting terms_setting();
[[nodiscard]] Setting max_lag_setting();
[[nodiscard]] Setting max_losses_setting();

/// The row that names the links which fail; and the bounds under its value. Only these links fail
/// then, all at once as in a partition, and at least once. Throws SettingError for a server that is
/// not there.
[[nodiscard]] const Setting& failing_links_setting();
[[nodiscard]] Bounds with_failing_links(Bounds bounds, int value);

/// Terms and a suspicion are settings only where the protocol has something of the kind.
struct Surroundings {
  bool has_terms = false;
  bool has_suspicion = false;
};

/// servers, max_term, max_crashes, max_cuts, network, max_queue, cut, cut_messages, timeouts,
/// terms, max_lag, max_losses, failing_links: in this order.
[[nodiscard]] std::vector<Setting> surrounding_settings(const Surroundings& of);

/// The bounds under settings that have these rows. Throws SettingError for too many budgets.
[[nodiscard]] Bounds bounds_of(const Settings& settings);

/// The greatest term; 0 where there are none.
[[nodiscard]] int max_term_of(const Settings& settings);

/// Whether there are any number of terms; and of how many terms no server is behind another then.
[[nodiscard]] bool has_relative_terms(const Settings& settings);
[[nodiscard]] int span_of(const Settings& settings);
/// The same with terms up to this one, which need not be one that a user may ask for.
[[nodiscard]] Settings with_last_term(Settings settings, int term);

}  // namespace scrutineer::kit
