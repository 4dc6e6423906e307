// The answers of a slow protocol, remembered for all threads.
//
// Idea: a search asks the same few questions millions of times. A question and its answer are a few
// words side by side in one of many shards. Each shard has its own lock, so threads seldom meet. A
// full shard forgets everything and fills again, which bounds the memory at 72 MiB.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include <oneapi/tbb/spin_mutex.h>
#include <boost/container/small_vector.hpp>

#include "model/function_ref.h"
#include "model/kit/protocol.h"

namespace scrutineer::kit {

/// Each function calls `ask` only if it does not know the answer, and holds no lock meanwhile. A
/// RuleFault from `ask` is an answer too: the same question throws it again. Any thread.
class Remembered {
 public:
  [[nodiscard]] Outcome turn(ServerId me, Value node, const Event& event,
                             FunctionRef<Outcome()> ask);
  [[nodiscard]] int signal(ServerId me, Value node, FunctionRef<int()> ask);
  [[nodiscard]] Heed heeds(ServerId me, Value node, FunctionRef<Heed()> ask);

 private:
  using Question = std::array<std::uint64_t, 4>;
  using Answer = boost::container::small_vector<std::uint64_t, 16>;
  struct alignas(64) Shard {
    tbb::spin_mutex mutex;
    std::uint32_t rows = 0;
    std::vector<std::uint16_t> slots;  // open addressing: where an answer begins in `words`, or 0
    std::vector<std::uint64_t> words;  // of each row: the question, then the answer

    [[nodiscard]] std::uint16_t& slot_of(const std::uint64_t* question, std::uint64_t hash);
    void add(const Question& question, std::span<const std::uint64_t> answer);
  };

  void find(const Question& question, Answer& answer, FunctionRef<void()> ask);

  std::vector<Shard> shards_ = std::vector<Shard>(256);
};

}  // namespace scrutineer::kit
