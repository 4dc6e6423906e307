// Members and links as values of the modelling language (`value.h`): servers are integers, nobody
// is 0, a choice is its word.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/fields.h"
#include "model/kit/links.h"
#include "traces/value.h"

namespace scrutineer::values {

[[nodiscard]] inline Value integer(std::int64_t value) { return {value}; }
[[nodiscard]] inline Value truth(bool value) { return {value}; }
[[nodiscard]] inline Value text(std::string_view value) { return {std::string(value)}; }
[[nodiscard]] Value set_of(const ServerSet& servers);

/// <<from, to>>, and a set of them.
[[nodiscard]] Value link(ServerId from, ServerId to);
[[nodiscard]] Value set_of(const kit::LinkSet& links, int servers);

[[nodiscard]] Value of_field(const kit::FieldText& field, std::uint64_t number);

/// A message in flight, and the link that carries it.
struct Carried {
  ServerId from;
  ServerId to;
  Value message;
};
/// What is in flight: a set; or where links are queues, a function from links to sequences.
/// REQUIRES: messages in the order of a World. And the type of that, in Apalache's notation.
[[nodiscard]] Value of_messages(const kit::Bounds& bounds, std::vector<Carried> messages);
[[nodiscard]] std::string messages_type(const kit::Bounds& bounds, const std::string& message);

/// [i \in first..last |-> value(i)]
template <class ValueOf>
[[nodiscard]] Value function(int first, int last, const ValueOf& value) {
  Value::Function function;
  for (int i = first; i <= last; ++i) function.pairs.push_back({integer(i), value(i)});
  return {std::move(function)};
}

/// The variable that has a member of all servers: "votedFor" for "voted_for", and its type in
/// Apalache's notation, "Int -> Set(Int)".
[[nodiscard]] std::string variable_name(std::string_view member);
[[nodiscard]] std::string variable_type(kit::FieldKind kind);

}  // namespace scrutineer::values
