#include "model/kit/actions.h"

#include <algorithm>
#include <cctype>
#include <stdexcept>

#include <fmt/format.h>

namespace scrutineer::kit {
namespace {

unsigned inputs_alone(const Protocol& protocol) {
  const std::vector<InputText>& inputs = protocol.inputs();
  const auto shared = std::find_if(inputs.begin(), inputs.end(),
                                   [](const InputText& input) { return !input.is_alone(); });
  if (std::any_of(shared, inputs.end(), [](const InputText& input) {
        return input.waits_for_silence || input.waits_for_isolation;
      })) {
    throw std::logic_error("inputs that wait are a node's alone, and come before all others");
  }
  return static_cast<unsigned>(shared - inputs.begin());
}

// How many types of messages go to nodes.
unsigned node_types(const Protocol& protocol) {
  const auto types = static_cast<unsigned>(protocol.types().size());
  unsigned count = 0;
  while (count < types && protocol.service_of(count) < 0) ++count;
  for (unsigned type = count; type < types; ++type) {
    if (protocol.service_of(type) < 0) throw std::logic_error("messages to services come last");
  }
  return count;
}

bool tears_any(const Protocol& protocol) {
  for (unsigned type = 0; type < protocol.types().size(); ++type) {
    if (protocol.tears(type)) return true;
  }
  return false;
}

}  // namespace

ActionKinds::ActionKinds(const Protocol& protocol)
    : first_delivery(inputs_alone(protocol)),
      crash(first_delivery + node_types(protocol)),
      first_post(first_shared + static_cast<unsigned>(protocol.inputs().size()) - first_delivery),
      torn(first_post + static_cast<unsigned>(protocol.types().size()) - node_types(protocol)),
      count(torn + (tears_any(protocol) ? static_cast<unsigned>(protocol.other_ways()) : 0)) {
  const auto add_inputs = [&](std::size_t begin, std::size_t end) {
    for (std::size_t k = begin; k < end; ++k) names.emplace_back(protocol.inputs()[k].name);
  };
  const auto add_deliveries = [&](std::size_t begin, std::size_t end) {
    for (std::size_t k = begin; k < end; ++k) {
      names.push_back(fmt::format("Receive{}", protocol.types()[k]));
    }
  };
  add_inputs(0, first_delivery);
  add_deliveries(0, crash - first_delivery);
  names.insert(names.end(), {"Crash", "Restart", "Partition", "CutLink", "HealLink"});
  add_inputs(first_delivery, protocol.inputs().size());
  add_deliveries(crash - first_delivery, protocol.types().size());
  for (unsigned kind = 0; kind < torn; ++kind) {
    const InputText* const input = is_input(kind) ? &protocol.inputs()[input_of(kind)] : nullptr;
    step_variant.push_back(input != nullptr ? input->step_variant : StepVariant::none);
    is_crash.push_back(input != nullptr ? input->is_crash : kind == crash);
    is_no_help.push_back(is_step_variant(kind) || (input != nullptr && input->is_no_help));
  }
  const auto add_ways = [&](const std::string& name, std::size_t ways, StepVariant taken) {
    for (std::size_t way = 1; way <= ways && count > torn; ++way) {
      names.push_back(way == 1 ? name : fmt::format("{}_{}", name, way));
      step_variant.push_back(taken);
      is_crash.push_back(taken == StepVariant::none);
      is_no_help.push_back(taken != StepVariant::none);
    }
  };
  add_ways(std::string(protocol.torn_name()), protocol.abilities().crash_points, StepVariant::none);
  for (const StepVariant one : step_variants) {
    add_ways(fmt::format("{}Receive", step_variant_texts[one].action),
             protocol.abilities().step_variants[one], one);
  }
}

LinkSet ActionKinds::cut_after(LinkSet cut, const Action& action) const {
  if (action.kind == partition) return action.links;
  action.kind == cut_link ? cut.insert(action.links) : cut.erase(action.links);
  return cut;
}

std::string lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return result;
}

namespace {

bool is_alphanumeric(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

}  // namespace

std::vector<std::string> tokens_of(std::string_view text) {
  std::vector<std::string> tokens;
  for (std::size_t k = 0; k < text.size();) {
    std::size_t end = k + 1;
    if (is_alphanumeric(text[k])) {
      while (end < text.size() && is_alphanumeric(text[end])) ++end;
    } else if (text.substr(k, 2) == "->") {
      end = k + 2;
    }
    const std::string token = lower(text.substr(k, end - k));
    const bool is_blank = token == "," || token == "(" || token == ")" ||
                          std::isspace(static_cast<unsigned char>(token[0])) != 0;
    if (!is_blank) tokens.push_back(token == "->" ? ">" : token);
    k = end;
  }
  return tokens;
}

}  // namespace scrutineer::kit
