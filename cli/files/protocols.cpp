#include "cli/files/protocols.h"

#include <functional>
#include <map>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "cli/files/input.h"
#include "cli/files/node_programs.h"
#include "cli/system/errors.h"
#include "model/contract.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "properties/bully/properties.h"
#include "properties/lua/protocol_file.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

std::string& name() {
  static std::string program = "scrutineer";
  return program;
}

// A protocol is made when it is asked for: that takes a millisecond, a small check a dozen.
struct Offer {
  std::string_view name;
  std::function<const Subject*()> subject;
  std::string_view (*examples)(std::string_view command) = nullptr;
};
template <class P>
const Subject* subject_for(auto properties) {
  static const served::KitSubject all(serve<P>(properties()));
  return &all;
}
std::vector<Offer>& list() {
  static std::vector<Offer> all = {
      {raft::protocol_name, [] { return &raft::subject(); }, raft::examples_of},
      {bully::Bully::name, [] { return subject_for<bully::Bully>(bully::properties); }},
  };
  return all;
}

// By name; each is read once.
std::map<std::string, served::KitSubject>& files() {
  static std::map<std::string, served::KitSubject> known;
  return known;
}

const Subject& protocol_in_file(const std::string& path) {
  constexpr std::uint64_t bytes_max = std::uint64_t{1} << 20U;
  const auto found = files().find(path);
  if (found != files().end()) return found->second;
  const std::string text = read_input(path, "a protocol file", bytes_max);
  try {
    return files().try_emplace(path, read_protocol(path, text)).first->second;
  } catch (const kit::RuleFault& fault) {
    throw ConfigurationError(fault.what());
  } catch (const std::invalid_argument& error) {  // names that cannot stand side by side
    throw ConfigurationError(fmt::format("{}: {}", path, error.what()));
  }
}

}  // namespace

std::vector<const Subject*> protocols() {
  std::vector<const Subject*> all;
  for (const Offer& one : list()) all.push_back(one.subject());
  return all;
}

void offer(const Subject& only, std::string program) {
  list() = {{only.name, [&only] { return &only; }}};
  name() = std::move(program);
}

const std::string& program_name() { return name(); }

std::string default_target() { return std::string(list().front().name); }

std::string_view default_examples(std::string_view command) {
  return list().front().examples == nullptr ? "" : list().front().examples(command);
}

bool is_protocol_file(std::string_view name) { return !protocol_file_in(name).empty(); }

FoundVariant variant_in_file(const std::string& name) {
  const std::size_t end = protocol_file_in(name).size();
  const std::string path = name.substr(0, end);
  const Subject& protocol = protocol_in_file(path);
  if (end == name.size()) return {&protocol, &protocol.variants.front()};
  const std::string variant = name.substr(end + 1);
  const FoundVariant found = find_variant(variant, &protocol);
  if (found.variant != nullptr) return found;
  const std::vector<std::string_view> names = protocol.variant_names();
  throw ConfigurationError(fmt::format("{} has no variant '{}'{}; accepted: {}", path, variant,
                                       did_you_mean(variant, names), fmt::join(names, ", ")));
}

std::function<std::shared_ptr<const kit::Protocol>(const kit::Extent&)> rules_of_file(
    const Subject& protocol, const Settings& values) {
  SCRUTINEER_REQUIRES(protocol.rulebook() != nullptr);
  return [rulebook = protocol.rulebook(), values](const kit::Extent& extent) {
    return rulebook->rules_within(extent, values);
  };
}

const Subject* find_protocol(std::string_view name) {
  if (is_protocol_file(name)) return &protocol_in_file(std::string(name));
  for (const Offer& one : list()) {
    if (one.name == name) return one.subject();
  }
  return nullptr;
}

std::vector<std::string_view> protocol_names() {
  std::vector<std::string_view> names;
  for (const Offer& one : list()) names.push_back(one.name);
  return names;
}

FoundVariant find_variant(std::string_view name, const Subject* of) {
  const auto variant_of = [&](const Subject* protocol) -> FoundVariant {
    for (const Variant& variant : protocol->variants) {
      if (variant.name == name) return {protocol, &variant};
    }
    return {};
  };
  if (of != nullptr) return variant_of(of);
  for (const Offer& one : list()) {
    if (const FoundVariant found = variant_of(one.subject()); found.variant) return found;
  }
  return {};
}

std::vector<const Subject*> known_protocols() {
  std::vector<const Subject*> all = protocols();
  for (const auto& [name, protocol] : files()) all.push_back(&protocol);
  for (const Subject* program : known_programs()) all.push_back(program);
  return all;
}

std::vector<std::string_view> variant_names() {
  std::vector<std::string_view> names;
  for (const Subject* protocol : protocols()) {
    const std::vector<std::string_view> own = protocol->variant_names();
    names.insert(names.end(), own.begin(), own.end());
  }
  return names;
}

}  // namespace scrutineer::cli
