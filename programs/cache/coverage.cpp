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
using RangeTexts = std::map<std::string, std::set<std::string>>;

RangeTexts executed_ranges(const Program& program) {
  std::set<std::uint64_t> data;
  for (const Transition* transition : program.transitions()) data.insert(transition->answer->ran);
  data.erase(0);
  RangeTexts all;
  for (const std::uint64_t datum : data) {
    const nlohmann::json files = nlohmann::json::parse(kit::datum_of(datum).json);
    for (const auto& [name, ranges] : files.items()) all[name].insert(ranges.get<std::string>());
  }
  return all;
}

void mark_as_run(const std::string& ranges, std::vector<CodeBlock>& blocks) {
  std::istringstream stream(ranges);
  for (std::string range; std::getline(stream, range, ',');) {
    const std::size_t last = std::stoul(range.substr(range.find('-') + 1));
    for (std::size_t k = std::stoul(range); k <= last; ++k) blocks.at(k).has_run = true;
  }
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

Coverage coverage_of(Program& program) try {
  SCRUTINEER_REQUIRES(!program.dialect.coverage.empty());
  RangeTexts ranges = executed_ranges(program);
  nlohmann::json request = {{"type", "blocks"}, {"files", nlohmann::json::array()}};
  for (const auto& [name, texts] : ranges) request["files"].push_back(name);
  const nlohmann::json answer = object_in(program.answer_to(text_of_json(request)));
  Coverage all{program.dialect.coverage == "go", {}};
  for (const nlohmann::json& file : answer.at("files")) {
    CoveredFile& one = all.files.emplace_back(file_in(file));
    for (const std::string& text : ranges[file.at("name")]) mark_as_run(text, one.blocks);
  }
  std::ranges::sort(all.files, {}, &CoveredFile::path);
  return all;
} catch (const nlohmann::json::exception& error) {
  throw kit::Refusal("the node program's blocks cannot be read: " + printable(error.what()));
} catch (const BrokenContract&) {
  throw;
} catch (const std::logic_error&) {
  throw kit::Refusal("the node program names a block that its answer to blocks does not have");
}

}  // namespace scrutineer::node
