// What every SARIF 2.1.0 file of this program has around its rules and results.
#pragma once

#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "model/version.h"

namespace scrutineer {

/// `notifications`: what is told beside the results; `is_successful`: whether nothing went wrong.
[[nodiscard]] inline std::string sarif_document(nlohmann::ordered_json rules,
                                                nlohmann::ordered_json notifications,
                                                bool is_successful,
                                                nlohmann::ordered_json results) {
  using Part = nlohmann::ordered_json;
  Part driver = {{"name", "scrutineer"}, {"version", version}, {"rules", std::move(rules)}};
  Part invocation = {{"executionSuccessful", is_successful},
                     {"toolExecutionNotifications", std::move(notifications)}};
  Part run = {{"tool", {{"driver", std::move(driver)}}},
              {"invocations", Part::array({std::move(invocation)})},
              {"results", std::move(results)},
              {"columnKind", "unicodeCodePoints"}};
  const Part json = {{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
                     {"version", "2.1.0"},
                     {"runs", Part::array({std::move(run)})}};
  return json.dump(2, ' ', false, Part::error_handler_t::replace) + "\n";
}

}  // namespace scrutineer
