#include "traces/story/moments.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "model/kit/texts.h"
#include "model/user_text.h"
#include "model/version.h"
#include "traces/json/fields.h"

namespace scrutineer {

Story begin_story(std::string_view protocol, std::string_view variant, std::string_view description,
                  const Settings& settings) {
  Story story;
  story.program = fmt::format("scrutineer {}", version);
  story.model = protocol;
  story.variant = printable(variant);
  story.description = printable(description);
  story.settings = setting_values(settings);
  return story;
}

namespace {

Transit transit_of(const kit::Protocol& protocol, kit::Value message) {
  const kit::Envelope envelope = protocol.envelope(message);
  Transit transit;
  transit.text = kit::describe(protocol, message);
  const std::string way = " " + kit::way_of(protocol, message);
  transit.label = transit.text;
  transit.label.erase(transit.label.find(way), way.size());
  transit.from = at(envelope.from) - 1;
  transit.to = at(envelope.to) - 1;
  // Lanes of services come after those of nodes.
  const int service = protocol.service_of(envelope.type);
  if (service >= 0) transit.to = at(protocol.servers() + service);
  return transit;
}

std::size_t count_in(const kit::World& world, kit::Value message) {
  return static_cast<std::size_t>(
      std::count(world.messages.begin(), world.messages.end(), message));
}

}  // namespace

std::size_t MessageTracing::open(Transit transit) {
  transit.sent = moment();
  fates_.moments.back().sent.push_back(fates_.transits.size());
  others_.push_back(fates_.transits.size());
  fates_.transits.push_back(std::move(transit));
  return others_.back();
}

void MessageTracing::deliver(std::size_t transit) {
  fates_.transits[transit].delivered.push_back(moment());
  fates_.moments.back().delivered.push_back(transit);
  std::erase(others_, transit);
}

void MessageTracing::lose(std::size_t transit) {
  fates_.transits[transit].lost = moment();
  fates_.moments.back().lost.push_back(transit);
  std::erase(others_, transit);
}

void MessageTracing::send(kit::Value message, const kit::World& after) {
  std::deque<std::size_t>& same = messages_[message];
  if (!same.empty() && !machine_.bounds().has_queues()) {
    fates_.transits[same.front()].resent.push_back(moment());
    fates_.moments.back().sent.push_back(same.front());
    return;
  }
  const std::size_t transit = open(transit_of(machine_.protocol(), message));
  std::erase(others_, transit);
  if (count_in(after, message) > same.size()) {
    same.push_back(transit);
  } else {
    lose(transit);
  }
}

void MessageTracing::add_step(const kit::World& before, const kit::Action* action,
                              const kit::World& after) {
  settle();
  fates_.moments.emplace_back();
  if (action != nullptr) {
    for (const auto& [node, event] : machine_.events_of(before, *action)) {
      const bool is_delivery = event.kind == kit::Event::Kind::delivery;
      if (is_delivery && !messages_[event.message].empty()) deliver_message(event.message);
      const kit::Value before_it = before.node[static_cast<std::size_t>(node)];
      for (const kit::Value message : machine_.protocol().turn(node, before_it, event).sent) {
        send(message, after);
      }
    }
  }
  for (auto& [message, transits] : messages_) {
    for (std::size_t count = count_in(after, message); transits.size() > count;) {
      lose(transits.back());
      transits.pop_back();
    }
  }
}

// The one that was sent first; a network that duplicates keeps it, a service does not.
void MessageTracing::deliver_message(kit::Value message) {
  std::deque<std::size_t>& same = messages_[message];
  deliver(same.front());
  const bool is_post =
      machine_.protocol().service_of(machine_.protocol().envelope(message).type) >= 0;
  if (is_post || machine_.bounds().network != kit::Network::duplicating) same.pop_front();
}

void MessageTracing::settle() {
  MessagesAt& at = fates_.moments.back();
  for (const auto& [message, transits] : messages_) {
    at.in_flight.insert(at.in_flight.end(), transits.begin(), transits.end());
  }
  at.in_flight.insert(at.in_flight.end(), others_.begin(), others_.end());
  for (auto* list : {&at.in_flight, &at.sent, &at.lost}) std::sort(list->begin(), list->end());
}

MessageFates MessageTracing::finished() && {
  settle();
  for (const std::size_t transit : fates_.moments.back().in_flight) {
    fates_.transits[transit].is_in_flight_at_end = true;
  }
  return std::move(fates_);
}

void tell_messages(Story& story, MessageFates fates) {
  story.transits = std::move(fates.transits);
  for (std::size_t k = 0; k < story.moments.size(); ++k) {
    story.moments[k].in_flight = std::move(fates.moments[k].in_flight);
    story.moments[k].sent = std::move(fates.moments[k].sent);
    story.moments[k].delivered = std::move(fates.moments[k].delivered);
    story.moments[k].lost = std::move(fates.moments[k].lost);
  }
}

}  // namespace scrutineer
