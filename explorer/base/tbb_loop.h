// oneTBB's parallel loop, for `Workers`.
//
// It has a file of its own, so that the build can hide it from ThreadSanitizer. oneTBB's templates
// and its shared library hand tasks to each other, and the sanitizer would see only the templates.
#pragma once

#include <cstddef>

#include "model/function_ref.h"

namespace scrutineer {

using LoopBody = FunctionRef<void(std::size_t)>;
using BodyRunner = void (*)(void* context, const LoopBody& body, std::size_t index);

/// Calls run(context, body, index) for each index below `count`, as tasks of the caller's arena.
/// It never reads `body`: `run` must first show the sanitizer that the loop has begun.
void tbb_loop(std::size_t count, const LoopBody& body, BodyRunner run, void* context);

}  // namespace scrutineer
