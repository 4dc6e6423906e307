#include "traces/story/moments.h"

#include <algorithm>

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

MessageTracing::MessageTracing(const kit::Machine& machine, Story& story, const WorldPath& path)
    : machine_(machine),
      story_(story),
      is_apart_(machine.protocol().tells_sendings_apart()),
      sent_at_(sending_steps(machine, path)) {
  for (const kit::Value message : path.initial.messages) send(message, path.initial);
  settle(path.initial);
}

void MessageTracing::lose(std::size_t transit) {
  story_.transits[transit].lost = story_.length();
  story_.moments.back().lost.push_back(transit);
}

void MessageTracing::send(kit::Value message, const kit::World& after) {
  std::deque<std::size_t>& same = messages_[message];
  if (!same.empty() && !is_apart_ && !machine_.bounds().has_queues()) {
    story_.transits[same.front()].resent.push_back(story_.length());
    story_.moments.back().sent.push_back(same.front());
    return;
  }
  const std::size_t transit = story_.transits.size();
  story_.transits.emplace_back(transit_of(machine_.protocol(), message)).sent = story_.length();
  story_.moments.back().sent.push_back(transit);
  if (count_in(after, message) > (is_apart_ ? 0 : same.size())) {
    same.push_back(transit);
  } else {
    lose(transit);
  }
}

// A message has arrived even if its receiver crashes inside the step.
void MessageTracing::add_step(const kit::World& before, const kit::Action* action,
                              const kit::World& after) {
  if (action != nullptr) {
    if (machine_.kinds().is_delivery(action->kind)) deliver(action->message);
    for (const kit::Value message : sent_by(machine_, before, *action)) send(message, after);
  }
  settle(after);
}

// A network that duplicates keeps the message, and a service does not.
void MessageTracing::deliver(kit::Value message) {
  std::deque<std::size_t>& same = messages_.at(message);
  // One step may have sent several equal messages. Each arrives once before any arrives again.
  const std::size_t transit = std::ranges::min(same, {}, [&](std::size_t t) {
    const Transit& one = story_.transits[t];
    return std::pair(one.sent != sent_at_[story_.length()], one.delivered.size());
  });
  story_.transits[transit].delivered.push_back(story_.length());
  story_.moments.back().delivered.push_back(transit);
  const bool is_post =
      machine_.protocol().service_of(machine_.protocol().envelope(message).type) >= 0;
  if (is_post || machine_.bounds().network != kit::Network::duplicating) same.pop_front();
}

void MessageTracing::settle(const kit::World& after) {
  Moment& now = story_.moments.back();
  for (Transit& transit : story_.transits) transit.is_in_flight_at_end = false;
  for (auto& [message, transits] : messages_) {
    const std::size_t count = count_in(after, message);
    while (transits.size() > count && (count == 0 || !is_apart_)) {
      lose(transits.back());
      transits.pop_back();
    }
    now.in_flight.insert(now.in_flight.end(), transits.begin(), transits.end());
  }
  for (const std::size_t t : now.in_flight) story_.transits[t].is_in_flight_at_end = true;
  for (auto* list : {&now.in_flight, &now.sent, &now.lost}) std::ranges::sort(*list);
}

}  // namespace scrutineer
