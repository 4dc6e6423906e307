// What happens to one node, and what that does to it: the question and the answer of a turn.
#pragma once

#include <compare>
#include <cstdint>

#include <boost/container/small_vector.hpp>

#include "model/kit/fields.h"
#include "model/kit/turn.h"
#include "model/servers.h"

namespace scrutineer::kit {

/// What happens to a node.
struct Event {
  enum class Kind : std::uint8_t {
    input,     // `number` of inputs(): something that it does by itself
    delivery,  // of `message`
    crash,
    restart,
    order,  // `number` of orders(): something that is done to it from outside
    torn,   // a delivery of `message` that goes the way `number`: see Protocol::other_ways
  };
  Kind kind = Kind::input;
  unsigned number = 0;
  Value message = 0;
  // Where others take part (see InputText and Protocol::service_of):
  Value service = 0;          // the state of the service
  ServerId peer = no_server;  // whom the input is about
  int amount = 0;             // or which number; or see Glances
  Chosen chosen = {};
  bool hears = false;  // of deliveries, see Protocol::listens
  auto operator<=>(const Event&) const = default;
};

/// What an event does to a node.
struct Outcome {
  bool is_possible = true;    // if not, nothing else is set
  Value node = 0;             // the node after it
  std::uint32_t records = 0;  // what became history: bits of records()
  Value service = 0;          // the service after it
  boost::container::small_vector<Value, servers_max> sent;
  boost::container::small_vector<Value, Entries::usual_room> marks;  // see Protocol::mark_fields
  // GCC 12 warns of a read past the end when it moves a struct that ends with a small_vector.
  bool is_wanted = true;  // see TurnBase::wants
  bool operator==(const Outcome&) const = default;
};

}  // namespace scrutineer::kit
