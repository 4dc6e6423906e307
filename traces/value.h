// A value of the modelling language: what a variable holds, for formats that are typed (ITF, TLC's
// JSON) and for tables of changes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "model/kit/fields.h"
#include "model/kit/links.h"

namespace scrutineer {

/// An integer, a truth value, a string, or one of the collections below. A set or a function has
/// each element once, in the order in which its maker put them.
struct Value {
  struct Pair;
  struct Field;
  struct Set {
    std::vector<Value> elements;
    bool operator==(const Set& other) const;
  };
  struct Sequence {
    std::vector<Value> elements;
    bool operator==(const Sequence& other) const;
  };
  struct Tuple {
    std::vector<Value> elements;
    bool operator==(const Tuple& other) const;
  };
  struct Function {
    std::vector<Pair> pairs;
    bool operator==(const Function& other) const;
  };
  struct Record {
    std::vector<Field> fields;
    bool operator==(const Record& other) const;
  };
  std::variant<std::int64_t, bool, std::string, Set, Sequence, Tuple, Function, Record> form;

  bool operator==(const Value& other) const;
};

// No std::pair: while that is being made, Clang wants to know how a Value is destroyed.
struct Value::Pair {
  Value first;
  Value second;
  bool operator==(const Pair&) const = default;
};
struct Value::Field {
  std::string first;
  Value second;
  bool operator==(const Field&) const = default;
};

inline bool Value::operator==(const Value& other) const { return form == other.form; }
inline bool Value::Set::operator==(const Set& other) const { return elements == other.elements; }
inline bool Value::Sequence::operator==(const Sequence& other) const {
  return elements == other.elements;
}
inline bool Value::Tuple::operator==(const Tuple& other) const {
  return elements == other.elements;
}
inline bool Value::Function::operator==(const Function& other) const {
  return pairs == other.pairs;
}
inline bool Value::Record::operator==(const Record& other) const { return fields == other.fields; }

using NamedValue = std::pair<std::string, Value>;

}  // namespace scrutineer

// -------------------------------------------------------------------------------------------------
// Members and links as values of the modelling language (`value.h`): servers are integers, nobody
// is 0, a choice is its word.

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
