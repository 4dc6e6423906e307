// What a protocol file says of its protocol, as it runs under one configuration.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "model/kit/fields.h"
#include "model/kit/protocol.h"
#include "model/lua/interpreter.h"

namespace scrutineer::script {

struct NamedText {
  std::string name;
  std::string sentence;
  std::string source;
  int line = 0;  // of the file, which declares it
};
struct OwnSetting : NamedText {
  int usual = 0;
  int least = 0;
  int most = 0;
  std::vector<std::string> words;  // of a choice
};
/// A function about up to 3 different nodes; of a step invariant, about one node before and after.
struct OwnProperty : NamedText {
  int kind = 0;  // of PropertyKind
  int parameters = 1;
  bool has_others = false;              // it is told all other nodes too
  bool has_links = false;               // it asks who reaches whom
  bool has_message = false;             // it is about a message in flight, too
  std::vector<std::string> reads = {};  // members of nodes and the history; empty: unknown
  bool has_services = false;            // it reads a service
  std::string premise_of = {};          // the property that says nothing without it
};

/// Of `properties/liveness.h`.
struct OwnQuestion : NamedText {
  std::string asks;  // "always possible: leader"
};

struct OwnVariant : NamedText {
  std::vector<std::string> keys;
  std::vector<std::string> values;
  std::string violated;  // a property, or nothing
  int length = -1;       // of the shortest counterexample; -1: unknown
  std::string kept;      // a property that holds, or nothing
};

/// All views refer to the object itself.
struct Declarations {
  NamedText protocol;
  std::vector<NamedText> guards;
  std::vector<OwnSetting> settings;
  std::vector<OwnProperty> properties;
  std::vector<OwnQuestion> questions;
  std::vector<OwnVariant> variants;
  OwnVariant usual;  // its settings only
  std::vector<kit::InputText> inputs;
  std::vector<NamedText> steps;  // that functions of the file take, as traces name them
  std::vector<std::string_view> types;
  std::vector<bool> hears;  // by type: whether it matters to a delivery that a signal is heard
  std::string signaller;    // "" if no input waits for silence
  int company = 0;          // with how many live nodes one is not isolated
  std::string history;      // "" if there is none
  bool has_own_quorums = false;

  struct Service {
    std::string name;
    std::vector<kit::FieldText> fields;
  };
  std::vector<Service> services;

  /// In the order of their list in the file; of a node then `up`, of a message first `type`, `from`
  /// and `to`. `types` of a message's member says which have it.
  std::vector<kit::FieldText> node;
  std::vector<kit::FieldText> message;

  std::deque<std::string> texts;
  std::deque<std::vector<std::string_view>> words;
};

[[nodiscard]] Declarations declarations_of(const Interpreter& interpreter);

// -------------------------------------------------------------------------------------------------
// What is chosen in a protocol file, guards and settings, as a part of its extent.
//
// A property may keep what the file has read of them: `local limit = settings.limit`. So properties
// are made for a configuration. What they are made from is an extent, which has room for a number.

/// With a number in `parts` that stands for the guards and settings, the same for equal ones; 0 if
/// all are as usual. Any thread.
[[nodiscard]] kit::Extent extent_of(const Configuration& configuration);

/// The configuration of which that is the extent. With `all_parts`, a text is read before anybody
/// knows how many nodes there are: then all have names. Any thread.
[[nodiscard]] Configuration configuration_of(const kit::Extent& extent);

}  // namespace scrutineer::script
