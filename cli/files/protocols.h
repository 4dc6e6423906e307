// The protocols that this program checks.
//
// The built-in ones are in the list of `protocols.cpp`, one line each. A program for a protocol of
// its own has that one alone (`run.h`).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "checks/subject/subject.h"
#include "model/kit/protocol.h"

namespace scrutineer::cli {

/// All that are built in; the first is meant where none is named.
[[nodiscard]] std::vector<const Subject*> protocols();

/// The name of the first one, which is that of its first variant.
[[nodiscard]] std::string default_target();

/// What the help of a command ("" for the program) shows of that one, each line after a newline;
/// empty if it has no examples of its own.
[[nodiscard]] std::string_view default_examples(std::string_view command);

/// Takes the place of the built-in ones, in a program of this name. To be called before anything
/// else, by one thread.
void offer(const Subject& only, std::string program);

/// What the user typed: "scrutineer", or the name of a program of one's own.
[[nodiscard]] const std::string& program_name();

/// Whether the name is that of a protocol file, which describes one; also FILE:VARIANT.
[[nodiscard]] bool is_protocol_file(std::string_view name);

/// The protocol of this name, or in this file, which is read once; null if no protocol has the
/// name. Throws ConfigurationError for a file that is at fault.
[[nodiscard]] const Subject* find_protocol(std::string_view name);
[[nodiscard]] std::vector<std::string_view> protocol_names();

/// The built-in protocols, and those of the files that were read.
[[nodiscard]] std::vector<const Subject*> known_protocols();

/// A variant with its protocol. Names are unique among the built-in protocols.
struct FoundVariant {
  const Subject* protocol = nullptr;
  const Variant* variant = nullptr;  // null if there is none of the name
};
/// `of`: the protocol that has it; null for any that is built in.
[[nodiscard]] FoundVariant find_variant(std::string_view name, const Subject* of = nullptr);
[[nodiscard]] std::vector<std::string_view> variant_names();

/// The variant that a name of a protocol file stands for: that after the colon, else the first.
/// Throws ConfigurationError.
[[nodiscard]] FoundVariant variant_in_file(const std::string& name);
/// The rules of a protocol file under these settings, within any bounds.
[[nodiscard]] std::function<std::shared_ptr<const kit::Protocol>(const kit::Extent&)> rules_of_file(
    const Subject& protocol, const Settings& values);

}  // namespace scrutineer::cli
