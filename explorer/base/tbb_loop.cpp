#include <oneapi/tbb/parallel_for.h>
#include <oneapi/tbb/partitioner.h>

#include "explorer/base/tbb_loop.h"

namespace scrutineer {

void tbb_loop(std::size_t count, const LoopBody& body, BodyRunner run, void* context) {
  oneapi::tbb::parallel_for(
      std::size_t{0}, count, [&](std::size_t index) { run(context, body, index); },
      oneapi::tbb::simple_partitioner{});
}

}  // namespace scrutineer
