// Protocols with questions as further properties: see `question_text.h`.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "properties/lua/question_text.h"
#include "properties/served_protocol.h"

namespace scrutineer {

/// The protocol with the questions among these names as further properties. Throws kit::RuleFault,
/// which begins with the question.
[[nodiscard]] ServedProtocol asking(const ServedProtocol& protocol,
                                    std::span<const std::string> names);

/// Reads expressions of the same kind, but with any value, in a state of these rules. Throws
/// kit::RuleFault.
[[nodiscard]] std::function<std::vector<Reading>(const kit::Cluster&)> reader_of(
    const ServedProtocol& protocol, std::span<const std::string> expressions,
    const std::shared_ptr<const kit::Protocol>& rules);

}  // namespace scrutineer
