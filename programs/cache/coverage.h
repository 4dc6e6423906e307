// Finds the blocks of the user's code that ran in any cached transition.
//
// Each answer names the blocks of its own step, so the result does not depend on which process
// answered. Tables and covers also request transitions that no run reaches, so a block that ran may
// still be unreachable. But a block that never ran was certainly not checked.
#pragma once

#include <map>
#include <memory>
#include <string>

#include <boost/dynamic_bitset.hpp>
#include <nlohmann/json_fwd.hpp>

#include "checks/subject/coverage.h"

namespace scrutineer::node {

class Program;

/// The numbers of the blocks that have run, for each file.
struct BlockSets {
  std::map<std::string, boost::dynamic_bitset<>> files;

  /// Adds the member `ran` of an answer. Throws kit::Refusal.
  void add(const nlohmann::json& ran);
  void add(const BlockSets& other);
  [[nodiscard]] std::size_t size() const;
};

/// Asks the program for its blocks, and marks the ones in its transitions or in `ran`. Returns null
/// if the program has no coverage or the time is up, since no verdict needs it. Throws
/// kit::Refusal.
[[nodiscard]] std::shared_ptr<const Coverage> coverage_of(Program& program, BlockSets ran = {});

}  // namespace scrutineer::node
