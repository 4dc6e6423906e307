// The parts of SARIF 2.1.0 that a suite and an audit both write.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "model/version.h"
#include "traces/text/escaping.h"

namespace scrutineer {

[[nodiscard]] inline nlohmann::ordered_json sarif_message(std::string_view text) {
  return {{"text", sarif_text(text)}};
}

/// GitHub needs all three texts of a rule. `sentence` says what must be true.
[[nodiscard]] inline nlohmann::ordered_json sarif_rule(std::string_view id,
                                                       std::string_view sentence,
                                                       std::string_view help) {
  const std::string claim = sentence.empty() ? std::string(id) + " holds" : std::string(sentence);
  return {{"id", id},
          {"shortDescription", sarif_message(claim)},
          {"fullDescription", sarif_message("Scrutineer checks that " + claim + ".")},
          {"help", sarif_message(help.empty() ? claim : help)},
          {"defaultConfiguration", {{"level", "error"}}}};
}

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
