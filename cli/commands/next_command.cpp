#include "cli/commands/next_command.h"

#include <algorithm>

#include <fmt/format.h>

#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/protocols.h"
#include "model/kit/bounds.h"
#include "model/user_text.h"
#include "traces/formats/text/line.h"

namespace scrutineer::cli {
namespace {

bool has_option(const Words& command, const std::string& option) {
  return std::ranges::any_of(command, [&](const std::string& word) {
    return word == option || word.starts_with(option + "=");
  });
}

// The same question for `sweep` or `hunt`.
Words asked_of(std::string_view name, const Target& target, const PropertyWords& properties) {
  Words words = {program_name(), std::string(name)};
  for (const std::string& word : target_words(target)) words.push_back(word);
  for (const std::string& one : properties.named) words.insert(words.end(), {"--property", one});
  for (const std::string& one : properties.holds) words.insert(words.end(), {"--holds", one});
  for (const std::string& one : properties.reaches) words.insert(words.end(), {"--reaches", one});
  return words;
}

// Both take a protocol of the kit from its first state, with bounded terms and an invariant.
bool suits_sweep_and_hunt(const CheckArguments& arguments, const Check& check) {
  const auto is_invariant = [&](std::string_view name) {
    const auto& all = check.protocol->properties;
    const auto found = std::ranges::find(all, name, &PropertyText::name);
    return found != all.end() && found->kind != PropertyKind::reachable;
  };
  return check.protocol->rulebook() != nullptr && arguments.target.start.empty() &&
         check.properties.liveness.empty() && !check.protocol->leaves_states_out &&
         !kit::has_relative_terms(check.settings) &&
         std::ranges::any_of(check.properties.names, is_invariant);
}

}  // namespace

// An option stays on one line with its value.
std::string command_text(std::string_view label, const Words& command, std::size_t columns) {
  if (command.empty()) return "";
  const std::string indent(label.size() + 2, ' ');
  std::string text;
  std::string line = std::string(label) + shell_word(command[0]);
  for (std::size_t k = 1; k < command.size(); ++k) {
    std::string part = shell_word(command[k]);
    const bool has_value = k + 1 < command.size() && !command[k + 1].starts_with('-');
    if (part.starts_with("--") && has_value) part += " " + shell_word(command[++k]);
    part = printable(part);
    if (columns_of(line) + columns_of(part) + 3 <= columns) {
      line += " " + part;
    } else {
      text += std::exchange(line, indent + part) + " \\\n";
    }
  }
  return text + line + "\n";
}

Words with_option(Words command, const std::string& option, const std::string& value) {
  std::erase_if(command, [&](const std::string& word) { return word.starts_with(option + "="); });
  const auto found = std::ranges::find(command, option);
  if (command.end() - found >= 2) command.erase(found, found + 2);
  command.insert(command.end(), {option, value});
  return command;
}

Words target_words(const Target& target) {
  Words words;
  const NodeOptions& node = node_options();
  if (!node.is_typed() || target.name != default_target()) words.push_back(target.name);
  std::ranges::copy(node.words(), std::back_inserter(words));
  if (node.timeout != NodeOptions().timeout) {
    words.insert(words.end(), {"--node-timeout", fmt::format("{}ms", node.timeout.count())});
  }
  for (const auto& [key, value] : target.settings()) {
    words.insert(words.end(), {"--set", fmt::format("{}={}", key, value)});
  }
  return words;
}

Words next_after_violation(const Words& command, const std::string& trace) {
  const bool is_kept = !trace.empty() && trace != "-";
  if (is_kept) return {program_name(), "show", trace, "--output", unused_name("trace", ".html")};
  const Words again = with_option(command, "--trace", unused_name("trace", ".json"));
  const bool is_drawn = has_option(command, "--output") || has_option(command, "--format");
  return is_drawn ? again : with_option(again, "--output", unused_name("trace", ".html"));
}

Words next_after_search(const CheckArguments& arguments, const Check& check, Verdict verdict) {
  const Words& typed = arguments.typed;
  // A checkpoint's folder serves only `resume`. After a limit, its own line says how to go on.
  const bool can_repeat = !typed.empty() && arguments.checkpoint.empty();
  if (verdict == Verdict::violated) {
    Words resume = {program_name(), "resume", arguments.checkpoint};
    std::ranges::copy(node_options().words(), std::back_inserter(resume));
    return next_after_violation(can_repeat ? typed : resume, arguments.trace);
  }
  if (!can_repeat || check.properties.recovery() != nullptr) return {};
  Target target = arguments.target;
  if (verdict == Verdict::incomplete) {
    const bool is_exhaustive = typed[1] != "hunt" && typed[1] != "simulate";
    if (is_exhaustive && suits_sweep_and_hunt(arguments, check)) {
      return asked_of("hunt", target, arguments.properties);
    }
    if (is_exhaustive) return {};
  }
  if (suits_sweep_and_hunt(arguments, check)) {
    // A sweep leaves a typed bound as it is. Other bounds may switch on what the check is about.
    target.servers = target.max_term = "";
    std::erase_if(target.assignments, [](const std::string& one) {
      const std::string key = one.substr(0, one.find('='));
      return key == "servers" || key == "max_term" || key == "max_crashes" ||
             key == "directed_runs";
    });
    return asked_of("sweep", target, arguments.properties);
  }
  const Setting* const servers = find_setting(check.settings.table(), "servers");
  if (servers == nullptr || check.settings.get(*servers) >= servers->max || !target.start.empty()) {
    return {};
  }
  const std::string more = std::to_string(check.settings.get(*servers) + 1);
  Words words = typed;
  for (std::string& word : words) {
    if (!word.starts_with("servers=") && !word.starts_with("--set=servers=")) continue;
    word.replace(word.rfind('=') + 1, std::string::npos, more);
    return words;
  }
  return with_option(typed, "--servers", more);
}

}  // namespace scrutineer::cli
