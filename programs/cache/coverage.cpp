#include "programs/cache/coverage.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/contract.h"
#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "model/user_text.h"
#include "programs/cache/program.h"

namespace scrutineer::node {
namespace {

// Maps each file to ranges of blocks, such as "0-3,7".
constexpr const char* unknown_block =
    "the node program names a block that its answer to blocks does not have";

[[noreturn]] void refuse_blocks(const nlohmann::json::exception& error) {
  throw kit::Refusal("the node program's blocks cannot be read: " + printable(error.what()));
}

void add_transitions(const Program& program, BlockSets& ran) {
  std::set<std::uint64_t> data;
  for (const Transition* transition : program.transitions()) data.insert(transition->answer->ran);
  for (const std::uint64_t datum : data) ran.add(nlohmann::json::parse(kit::datum_of(datum).json));
}

CoveredFile file_in(const nlohmann::json& file) {
  CoveredFile one{file.at("path"), file.value("profile", ""), {}};
  for (const nlohmann::json& block : file.at("blocks")) {
    one.blocks.push_back({block.at("line"), block.value("column", 1), block.at("end_line"),
                          block.value("end_column", 1), block.value("statements", 1),
                          block.value("function", ""), block.at("entry"),
                          block.value("lines", std::vector<int>())});
  }
  for (const CodeBlock& block : one.blocks) (void)one.blocks.at(block.entry);
  return one;
}

}  // namespace

// A file has ranges such as "0-3,7".
void BlockSets::add(const nlohmann::json& ran) try {
  constexpr std::size_t blocks_max = 1U << 24U;
  for (const auto& [name, ranges] : ran.items()) {
    boost::dynamic_bitset<>& blocks = files[name];
    std::istringstream stream(ranges.get<std::string>());
    for (std::string range; std::getline(stream, range, ',');) {
      const std::size_t last = std::stoul(range.substr(range.find('-') + 1));
      if (last >= blocks_max) throw kit::Refusal(unknown_block);
      blocks.resize(std::max(blocks.size(), last + 1));
      for (std::size_t k = std::stoul(range); k <= last; ++k) blocks.set(k);
    }
  }
} catch (const nlohmann::json::exception& error) {
  refuse_blocks(error);
} catch (const std::logic_error&) {
  throw kit::Refusal(unknown_block);
}

void BlockSets::add(const BlockSets& other) {
  for (const auto& [name, more] : other.files) {
    boost::dynamic_bitset<>& blocks = files[name];
    blocks.resize(std::max(blocks.size(), more.size()));
    for (std::size_t k = more.find_first(); k != more.npos; k = more.find_next(k)) blocks.set(k);
  }
}

std::size_t BlockSets::size() const {
  std::size_t count = 0;
  for (const auto& [name, blocks] : files) count += blocks.count();
  return count;
}

std::shared_ptr<const Coverage> coverage_of(Program& program, BlockSets ran) try {
  if (program.dialect.coverage.empty() || !program.is_live()) return nullptr;
  add_transitions(program, ran);
  nlohmann::json request = {{"type", "blocks"}, {"files", nlohmann::json::array()}};
  for (const auto& [name, blocks] : ran.files) request["files"].push_back(name);
  const nlohmann::json answer = object_in(program.answer_to(text_of_json(request)));
  Coverage all{program.dialect.coverage == "go", {}};
  for (const nlohmann::json& file : answer.at("files")) {
    CoveredFile& one = all.files.emplace_back(file_in(file));
    const boost::dynamic_bitset<>& blocks = ran.files[file.at("name")];
    for (std::size_t k = 0; k < blocks.size(); ++k) one.blocks.at(k).has_run = blocks[k];
  }
  std::ranges::sort(all.files, {}, &CoveredFile::path);
  return std::make_shared<const Coverage>(std::move(all));
} catch (const WorkStopped&) {
  return nullptr;
} catch (const nlohmann::json::exception& error) {
  refuse_blocks(error);
} catch (const BrokenContract&) {
  throw;
} catch (const std::logic_error&) {
  throw kit::Refusal(unknown_block);
}

}  // namespace scrutineer::node
