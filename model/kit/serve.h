// A protocol for the kit out of an author's types.
//
// An author's class P has
//   Node, Message         structs with fields() (`fields.h`); a Node has a member `up`, a Message
//                         `type`, `from` and `to`. NoMessage, if nodes send none.
//   Turn                  kit::Turn<Node, Message>
//   Services              a tuple of what is beside the nodes, if anything is: structs with
//                         fields() and a static `name`
//   inputs()              a list of Input<P>; orders(), if there are any, of Order<P>
//   posts()               the same of Post<P>, for messages to a service
//   receive(Turn&, const Message&), crash(Turn&)
//   sights(), seen_in(signals)   history of all nodes together, see Protocol
//   signal(const Node&), heeds(ServerId, const Node&), signaller   see Protocol::signal; only where
//                         some input waits for silence
//   listens(type), company(const Node&)   see Protocol; only where something depends on them
//   tears(type), torn_name, receive_torn(Turn&, const Message&)   the same of crashes in the middle
//   is_used(type, const GuardList&), type_names(), service_count()   if they are not the same under
//                         all settings
//   takes_many_terms      a constant, where nothing in the rules is sized by `terms_max`
// A Turn may have a third type, of marks: a struct with fields() and a static `name`.
#pragma once

#include <algorithm>
#include <memory>
#include <span>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "model/kit/input.h"
#include "model/kit/protocol.h"

namespace scrutineer::kit {

namespace detail {

template <class Services>
struct Packings;
template <class... Service>
struct Packings<std::tuple<Service...>> {
  Packings(const Extent& extent, std::size_t count) : all(Packing<Service>(extent)...) {
    [[maybe_unused]] const auto add = [this, count](std::string_view name, const auto& packing) {
      if (texts.size() < count) texts.push_back({name, packing.places()});
    };
    std::apply([&](const auto&... packing) { (add(Service::name, packing), ...); }, all);
  }
  Packings(const Packings&) = delete;
  Packings& operator=(const Packings&) = delete;

  // f(packing) for the k-th.
  template <class F>
  void with(int k, const F& f) const {
    std::apply([&](const auto&... packing) { ((k-- == 0 ? f(packing) : void()), ...); }, all);
  }

  std::tuple<Packing<Service>...> all;
  std::vector<ServiceText> texts;
};

}  // namespace detail

/// What a protocol is told about its run.
struct ServedBounds {
  Extent extent;
  GuardList guards = {};
  unsigned records = 0;
  std::string_view record_name = {};
  std::string (*record_text)(unsigned) = nullptr;
};

template <class P>
class Served final : public Protocol {
 public:
  Served(P protocol, const ServedBounds& bounds)
      : protocol_(std::move(protocol)),
        bounds_(bounds),
        nodes_(bounds.extent),
        messages_(bounds.extent),
        marks_(bounds.extent),
        services_(bounds.extent, service_count()) {
    if constexpr (requires { protocol_.type_names(); }) {
      messages_.call("type", protocol_.type_names());
    }
    for (const Input<P>& input : protocol_.inputs()) handlers_.push_back(input);
    for (const Input<P>& input : handlers_) inputs_.push_back(input.text);
    for (const FieldPlace& field : messages_.places()) {
      if (field.name == "type") types_ = field.words;
    }
    if constexpr (requires { P::posts(); }) {
      for (const Post<P>& post : P::posts()) posts_.push_back(post);
    }
    if constexpr (requires { P::orders(); }) {
      for (const Order<P>& order : P::orders()) orders_.push_back(order);
    }
  }

  [[nodiscard]] const Extent& extent() const override { return bounds_.extent; }
  [[nodiscard]] const std::vector<InputText>& inputs() const override { return inputs_; }
  [[nodiscard]] std::span<const ServiceText> services() const override { return services_.texts; }
  [[nodiscard]] std::span<const std::string_view> types() const override { return types_; }
  [[nodiscard]] int service_of(unsigned type) const override {
    const Post<P>* const post = post_of(type);
    return post == nullptr ? -1 : post->service;
  }
  [[nodiscard]] unsigned orders() const override { return static_cast<unsigned>(orders_.size()); }
  [[nodiscard]] unsigned records() const override { return bounds_.records; }
  [[nodiscard]] std::string_view record_name() const override { return bounds_.record_name; }
  [[nodiscard]] std::string record_text(unsigned k) const override {
    return bounds_.record_text(k);
  }
  [[nodiscard]] std::span<const std::string_view> sights() const override {
    if constexpr (has_sights) return protocol_.sights();
    return {};
  }
  [[nodiscard]] unsigned seen_in(std::span<const int> signals) const override {
    if constexpr (has_sights) return protocol_.seen_in(signals);
    return 0;
  }
  [[nodiscard]] std::span<const FieldPlace> mark_fields() const override {
    if constexpr (has_marks) return marks_.places();
    return {};
  }
  [[nodiscard]] std::string_view mark_name() const override { return Mark::name; }
  [[nodiscard]] std::span<const FieldPlace> node_fields() const override { return nodes_.places(); }
  [[nodiscard]] std::span<const FieldPlace> message_fields() const override {
    return messages_.places();
  }

  [[nodiscard]] Value initial(ServerId) const override { return nodes_.pack({}); }
  [[nodiscard]] bool is_up(Value node) const override {
    typename P::Node one = nodes_.unpack(node);
    return up_of(one);
  }
  [[nodiscard]] Envelope envelope(Value message) const override {
    const typename P::Message m = messages_.unpack(message);
    return {static_cast<unsigned>(m.type), m.from, m.to};
  }
  [[nodiscard]] int signal(ServerId, Value node) const override {
    if constexpr (has_signal) return P::signal(nodes_.unpack(node));
    return 0;
  }
  [[nodiscard]] Heed heeds(ServerId me, Value node) const override {
    if constexpr (has_signal) return P::heeds(me, nodes_.unpack(node));
    return {};
  }
  [[nodiscard]] bool takes_many_terms() const override {
    return requires { P::takes_many_terms; };
  }
  [[nodiscard]] std::string_view signaller() const override {
    if constexpr (has_signal) return P::signaller;
    return {};
  }
  [[nodiscard]] bool listens(unsigned type) const override {
    if constexpr (requires { protocol_.listens(type); }) return protocol_.listens(type);
    return false;
  }
  [[nodiscard]] int company(Value node) const override {
    if constexpr (requires { protocol_.company(nodes_.unpack(node)); }) {
      return protocol_.company(nodes_.unpack(node));
    }
    return 0;
  }
  [[nodiscard]] bool tears(unsigned type) const override {
    if constexpr (has_torn) return protocol_.tears(type);
    return false;
  }
  [[nodiscard]] std::string_view torn_name() const override {
    if constexpr (has_torn) return P::torn_name;
    return {};
  }
  [[nodiscard]] bool is_used(unsigned type) const override {
    if constexpr (requires { protocol_.is_used(type, bounds_.guards); }) {
      return protocol_.is_used(type, bounds_.guards);
    }
    return true;
  }

  [[nodiscard]] Outcome turn(ServerId me, Value node, const Event& event,
                             TurnNotes* notes) const override {
    Outcome outcome;  // the only one that is returned, so that it is never moved
    outcome.service = event.service;
    if (me == no_server) {
      take_turn_of_service(event, notes, outcome);
      return outcome;
    }
    typename P::Turn t(nodes_.unpack(node), me, bounds_.extent, bounds_.guards, notes);
    t.set_hears(event.hears);
    const bool is_input = event.kind == Event::Kind::input;
    const bool is_common = is_input && inputs_[event.number].is_common;
    const bool is_for_all = is_input ? inputs_[event.number].is_for_all : is_post(event);
    if (is_common && !is_for_all && !is_up_in(t)) {  // it takes no part
      outcome.is_possible = !event.chosen.is_me;
      outcome.node = node;
      outcome.is_wanted = false;
      return outcome;
    }
    outcome.is_possible = is_for_all || is_up_in(t) != (event.kind == Event::Kind::restart);
    if (outcome.is_possible) run(event, t, outcome.service);
    outcome.is_possible = outcome.is_possible && t.is_possible();
    if (!outcome.is_possible) return outcome;
    outcome.is_wanted = !is_common || t.is_wanted();
    outcome.node = nodes_.pack(t.node());
    outcome.records = t.records();
    for (const typename P::Message& m : t.sent()) {
      if (m.from != me || m.to < 1 || m.to > servers()) reject(me, m);
      outcome.sent.push_back(messages_.pack(m));
    }
    for (const Mark& mark : t.marks()) outcome.marks.push_back(marks_.pack(mark));
    return outcome;
  }

 private:
  using Mark = typename P::Turn::Mark;
  static constexpr bool has_marks = !std::is_same_v<Mark, NoMark>;
  static constexpr bool has_torn = requires { P::torn_name; };
  static constexpr bool has_signal = requires { P::signaller; };
  static constexpr bool has_sights = requires(const P& p) { p.sights(); };

  // A node's `up` may be that of a part of it.
  template <class Node>
  [[nodiscard]] static bool& up_of(Node& node) {
    if constexpr (requires { node.up; }) {
      return node.up;
    } else {
      return P::up(node);
    }
  }
  [[nodiscard]] static bool is_up_in(typename P::Turn& t) { return up_of(t.node()); }

  // Those that there are under these settings, the first ones.
  [[nodiscard]] std::size_t service_count() const {
    if constexpr (requires { protocol_.service_count(); }) return protocol_.service_count();
    return services_max;
  }

  [[nodiscard]] bool is_post(const Event& event) const {
    return event.kind == Event::Kind::delivery && !posts_.empty() &&
           service_of(envelope(event.message).type) >= 0;
  }
  [[nodiscard]] const Post<P>* post_of(unsigned type) const {
    const auto found = std::find_if(posts_.begin(), posts_.end(),
                                    [&](const Post<P>& post) { return post.type == type; });
    return found == posts_.end() ? nullptr : &*found;
  }

  // Its part in an input of all nodes.
  void take_turn_of_service(const Event& event, TurnNotes* notes, Outcome& outcome) const {
    TurnBase t(no_server, bounds_.extent, bounds_.guards, notes);
    with_service(inputs_[event.number].service, event.service, outcome.service, [&](void* state) {
      handlers_[event.number].serve(protocol_, t, {state, no_server, 0, event.chosen});
    });
    outcome.is_possible = t.is_possible();
    outcome.is_wanted = t.is_wanted();
  }

  // f(state) with the state of a service, which it may change.
  template <class F>
  void with_service(int k, Value before, Value& after, const F& f) const {
    services_.with(k, [&](const auto& packing) {
      auto state = packing.unpack(before);
      f(&state);
      after = packing.pack(state);
    });
  }

  [[noreturn]] void reject(ServerId me, const typename P::Message& m) const {
    throw OutOfRange(fmt::format("n{} sends {} from n{} to n{}; accepted: from itself to n1 to n{}",
                                 me, types_[static_cast<std::size_t>(m.type)], m.from, m.to,
                                 servers()));
  }

  void run(const Event& event, typename P::Turn& t, Value& service) const {
    switch (event.kind) {
      case Event::Kind::input: return run_input(event, t, service);
      case Event::Kind::delivery: return deliver(messages_.unpack(event.message), t, service);
      case Event::Kind::crash:
        protocol_.crash(t);
        up_of(t.node()) = false;
        return;
      case Event::Kind::restart: up_of(t.node()) = true; return;
      case Event::Kind::torn:
        if constexpr (has_torn) protocol_.receive_torn(t, messages_.unpack(event.message));
        up_of(t.node()) = false;
        return;
      case Event::Kind::order: break;
    }
    (protocol_.*orders_[event.number].handler)(t);
  }

  void deliver(const typename P::Message& m, typename P::Turn& t, Value& service) const {
    if (const Post<P>* const post = post_of(static_cast<unsigned>(m.type)); post != nullptr) {
      return with_service(post->service, service, service,
                          [&](void* state) { post->run(protocol_, t, state, &m); });
    }
    if constexpr (requires { protocol_.receive(t, m); }) protocol_.receive(t, m);
  }

  void run_input(const Event& event, typename P::Turn& t, Value& service) const {
    const Input<P>& input = handlers_[event.number];
    const auto run_with = [&](void* state) {
      input.run(protocol_, t, {state, event.peer, event.amount, event.chosen});
    };
    if (input.text.service < 0 || input.text.is_common) return run_with(nullptr);
    with_service(input.text.service, service, service, run_with);
  }

  P protocol_;
  ServedBounds bounds_;
  Packing<typename P::Node> nodes_;
  Packing<typename P::Message> messages_;
  Packing<Mark> marks_;
  detail::Packings<typename detail::ServicesOf<P>::Type> services_;
  std::vector<Input<P>> handlers_;  // as `inputs_`
  std::vector<InputText> inputs_;
  std::span<const std::string_view> types_;
  std::vector<Post<P>> posts_;
  std::vector<Order<P>> orders_;
};

/// The protocol for the kit.
template <class P>
[[nodiscard]] std::shared_ptr<const Protocol> serve(P protocol, const ServedBounds& bounds) {
  return std::make_shared<const Served<P>>(std::move(protocol), bounds);
}

}  // namespace scrutineer::kit
