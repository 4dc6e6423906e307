// The settings that every protocol of the kit has: what surrounds its nodes (`bounds.h`).
#pragma once

#include <string_view>
#include <vector>

#include "model/kit/bounds.h"
#include "model/settings.h"

namespace scrutineer::kit {

inline constexpr std::string_view network_sentence =
    "a delivered message stays in flight, or is gone; rpc: a crash of either end takes it too; "
    "fifo: the same, and each link is a queue";
inline constexpr std::string_view queue_sentence =
    "messages that a link carries in the network fifo, at most";

[[nodiscard]] Setting max_queue_setting();

/// Three rows for questions about progress: `terms`, `max_lag` and `max_losses`.
[[nodiscard]] Setting terms_setting();
[[nodiscard]] Setting max_lag_setting();
[[nodiscard]] Setting max_losses_setting();

/// Terms and a suspicion are settings only where the protocol has something of the kind.
struct Surroundings {
  bool has_terms = false;
  bool has_suspicion = false;
};

/// servers, max_term, max_crashes, max_cuts, network, max_queue, cut, cut_messages, timeouts,
/// terms, max_lag, max_losses: in this order.
[[nodiscard]] std::vector<Setting> surrounding_settings(const Surroundings& of);

/// The bounds under settings that have these rows.
[[nodiscard]] Bounds bounds_of(const Settings& settings);

/// The greatest term; 0 where there are none.
[[nodiscard]] int max_term_of(const Settings& settings);

/// Whether there are any number of terms; and of how many terms no server is behind another then.
[[nodiscard]] bool has_relative_terms(const Settings& settings);
[[nodiscard]] int span_of(const Settings& settings);
/// The same with terms up to this one, which need not be one that a user may ask for.
[[nodiscard]] Settings with_last_term(Settings settings, int term);

}  // namespace scrutineer::kit
