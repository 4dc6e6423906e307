// Gives the effect of one entry on any contents. It remembers its answers, so that a search of
// millions of states asks the server a few thousand times.
//
// That is sound only if the effect follows from the contents. But they leave out the date, the
// exact ages of old timestamps and the ids of processes and transactions. So each entry runs twice,
// with other values for all of these, and is refused if the results differ.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "programs/stores/postgres/database.h"

namespace scrutineer::postgres {

/// A search asks, or the replay of a stored simulation in ticks.
struct Timing {
  Milliseconds tick = 1000;
  /// A search keeps ages up to this many ticks.
  int memory = 0;
  /// A simulation keeps all ages, and the server's clock shows this Unix time.
  std::optional<Milliseconds> present = {};
};

struct Effect {
  Contents contents = {};
  std::map<std::string, Reply> replies = {};  // The statements of these connections have finished.
  std::vector<std::string> changes = {};      // Traces show these lines.
  std::string obstacle = {};                  // If set, only the next member counts.
  int needed_memory = 0;
  std::string bound = {};  // If set, this says what the contents have left out.

  bool operator==(const Effect&) const = default;
};

/// Gives the timestamps beyond the memory the least ages that keep their order.
void forget_old_ages(Contents& contents, const Timing& timing);
[[nodiscard]] bool is_old(Milliseconds from_now, const Timing& timing);

/// The class is thread-safe, and starts the server when it first needs it. The functions throw
/// kit::Refusal.
class Engine {
 public:
  [[nodiscard]] Contents create(const std::vector<Script>& scripts, const Timing& timing);
  [[nodiscard]] std::shared_ptr<const Effect> effect_of(const Contents& contents,
                                                        const Entry& entry, const Timing& timing);

  /// Says whether the schema has a function, a view or a policy.
  [[nodiscard]] bool has_own_sql(const Contents& contents);

  struct Costs {
    std::chrono::duration<double> start{}, work{};
    std::uint64_t effects = 0;
  };
  [[nodiscard]] Costs costs();

 private:
  class Question;

  Database& database();

  std::mutex mutex_;
  std::optional<Database> database_;
  std::map<std::string, Contents> created_;
  std::unordered_map<std::string, std::shared_ptr<const Effect>> effects_;
  Costs costs_;
};

}  // namespace scrutineer::postgres
