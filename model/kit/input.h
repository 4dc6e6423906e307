// What an author's protocol lists of its events: each a name and a handler.
//
//   kit::Input<Raft>{"Timeout", &Raft::time_out}
//
// What else takes part is in the handler's signature.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "model/kit/protocol.h"

namespace scrutineer::kit {

namespace detail {

template <class P>
struct ServicesOf {
  using Type = std::tuple<>;
};
template <class P>
  requires requires { typename P::Services; }
struct ServicesOf<P> {
  using Type = typename P::Services;
};

// The place of a type in a tuple.
template <class T, class... All>
constexpr int place_in(const std::tuple<All...>*) {
  int place = 0;
  const bool is_there = ((std::is_same_v<T, All> || (++place, false)) || ...);
  return is_there ? place : -1;
}

template <class P, class Service>
constexpr int place_of() {
  constexpr int place =
      place_in<Service>(static_cast<const typename ServicesOf<P>::Type*>(nullptr));
  static_assert(place >= 0, "a handler asks for a service that is not in Services");
  return place;
}

}  // namespace detail

/// Who is chosen where all nodes take an input together.
enum class Choice : std::uint8_t { any, one };

/// Something that a node may do by itself, or with a service, or all nodes together.
template <class P>
class Input {
 public:
  using Turn = typename P::Turn;
  struct Beside {
    void* service = nullptr;
    ServerId peer = no_server;
    int amount = 0;
    Chosen chosen = {};
  };

  Input(std::string_view name, void (P::*handler)(Turn&) const, bool waits_for_silence = false)
      : text{name, waits_for_silence},
        run([handler](const P& p, Turn& t, const Beside&) { (p.*handler)(t); }) {}

  /// About a number from 0 to `most`, at most 7.
  Input(std::string_view name, void (P::*handler)(Turn&, int amount) const, int most)
      : text{.name = name, .amounts = most + 1},
        run([handler](const P& p, Turn& t, const Beside& beside) {
          (p.*handler)(t, beside.amount);
        }) {}

  /// An atomic question to a service, one of P::Services, which may change it.
  template <class Service>
  Input(std::string_view name, void (P::*handler)(Turn&, Service&) const)
      : text{.name = name, .service = detail::place_of<P, Service>()},
        run([handler](const P& p, Turn& t, const Beside& beside) {
          (p.*handler)(t, *static_cast<Service*>(beside.service));
        }) {}
  /// The same about another server, any one.
  template <class Service>
  Input(std::string_view name, void (P::*handler)(Turn&, Service&, ServerId peer) const)
      : text{.name = name, .service = detail::place_of<P, Service>(), .has_peer = true},
        run([handler](const P& p, Turn& t, const Beside& beside) {
          (p.*handler)(t, *static_cast<Service*>(beside.service), beside.peer);
        }) {}

  /// All live nodes at once. Any of them may be `chosen`: "late", in a tick of all clocks.
  Input(std::string_view name, void (P::*handler)(Turn&, bool is_chosen) const,
        std::string_view chosen)
      : text{.name = name, .is_common = true, .chosen = chosen},
        run([handler](const P& p, Turn& t, const Beside& beside) {
          (p.*handler)(t, beside.chosen.is_me);
        }) {}

  /// All nodes at once, also those that are down, and a service by a turn of its own.
  template <class Service>
  Input(std::string_view name, void (P::*handler)(Turn&, const Chosen&) const,
        void (P::*of_service)(TurnBase&, Service&, const Chosen&) const, Choice choice,
        std::string_view chosen)
      : text{.name = name,
             .service = detail::place_of<P, Service>(),
             .is_common = true,
             .chosen = chosen,
             .chooses_one = choice == Choice::one,
             .is_for_all = true},
        run([handler](const P& p, Turn& t, const Beside& beside) {
          (p.*handler)(t, beside.chosen);
        }),
        serve([of_service](const P& p, TurnBase& t, const Beside& beside) {
          (p.*of_service)(t, *static_cast<Service*>(beside.service), beside.chosen);
        }) {}

  InputText text;
  std::function<void(const P&, Turn&, const Beside&)> run;
  std::function<void(const P&, TurnBase&, const Beside&)> serve;  // the service's own turn
};

/// A type of messages that a service receives, see Protocol::service_of.
template <class P>
class Post {
 public:
  template <class Type, class Service, class Message>
  Post(Type its_type, void (P::*handler)(typename P::Turn&, Service&, const Message&) const)
      : type(static_cast<unsigned>(its_type)),
        service(detail::place_of<P, Service>()),
        run([handler](const P& p, typename P::Turn& t, void* state, const void* message) {
          (p.*handler)(t, *static_cast<Service*>(state), *static_cast<const Message*>(message));
        }) {}

  unsigned type;
  int service;
  std::function<void(const P&, typename P::Turn&, void* state, const void* message)> run;
};

/// Something that is done to a node from outside.
template <class P>
struct Order {
  void (P::*handler)(typename P::Turn&) const;
};

}  // namespace scrutineer::kit
