#include "tests/election/readable_model.h"

#include <bit>
#include <utility>

#include "properties/property.h"

namespace scrutineer::raft {
namespace {

using mitigations::Mail;
using mitigations::MailType;
using mitigations::Member;

// Of the environment's actions in the kit's terms: who it is about, whom it chooses, what arrives.
kit::Action around(const mitigations::Action& one, const kit::Packing<Mail>& mails) {
  kit::Action action;
  action.kind = static_cast<unsigned>(action_kind_count) + static_cast<unsigned>(one.kind);
  if (one.kind == mitigations::ActionKind::tick) {
    action.chosen = one.late;
  } else if (one.kind == mitigations::ActionKind::repair) {
    action.chosen.insert(one.server);
  } else if (one.kind == mitigations::ActionKind::receive_write) {
    const auto [n, from, token] = one.write;
    action.message = mails.pack({MailType::write, n, 0, from, from, false, token});
  } else {
    action.server = one.server;
    action.peer = one.peer;
  }
  return action;
}

mitigations::Action around(const kit::Action& action, const kit::Packing<Mail>& mails) {
  mitigations::Action one;
  one.kind =
      static_cast<mitigations::ActionKind>(action.kind - static_cast<unsigned>(action_kind_count));
  one.server = static_cast<std::uint8_t>(action.server);
  one.peer = static_cast<std::uint8_t>(action.peer);
  if (one.kind == mitigations::ActionKind::tick) one.late = action.chosen;
  if (one.kind == mitigations::ActionKind::repair) {
    one.server = static_cast<std::uint8_t>(std::bit_width(action.chosen.mask()));
  }
  if (one.kind == mitigations::ActionKind::receive_write) {
    const Mail write = mails.unpack(action.message);
    one.write = {write.n, write.from, write.token};
  }
  return one;
}

}  // namespace

Translation::Translation(const Settings& settings, const mitigations::History& history)
    : Translation({settings.servers, settings.max_term,
                   is_surrounded(settings, history) ? unsigned{part::surrounded} : 0U},
                  !is_surrounded(settings, history)) {}

Translation::Translation(const kit::Extent& extent, bool is_alone)
    : is_alone_(is_alone),
      server_count_(extent.servers),
      max_term_(extent.terms),
      servers_(extent),
      messages_(extent),
      members_(extent),
      mails_(extent),
      locks_(extent),
      stores_(extent),
      operators_(extent) {}

kit::World Translation::world(const State& state) const {
  kit::World world;
  for (ServerId i = 1; i <= server_count_; ++i) {
    if (is_alone_) world.node[at(i)] = servers_.pack(state.server(i));
    for (int t = 1; t <= max_term_; ++t) {
      world.records[at(i)] |= (state.elected[at(t)].contains(i) ? 1U : 0U) << (t - 1);
    }
  }
  for (const Message& m : state.messages) {
    world.messages.push_back(is_alone_ ? messages_.pack(m) : mails_.pack(mitigations::mail_of(m)));
  }
  world.cut = state.cut;
  world.crashes = state.crashes;
  world.cuts = state.cuts;
  if (!is_alone_) add_environment(state, world);
  return world;
}

void Translation::add_environment(const State& state, kit::World& world) const {
  const mitigations::Environment& e = state.environment;
  for (ServerId i = 1; i <= server_count_; ++i) {
    world.node[at(i)] =
        members_.pack({state.server(i), e.reply[at(i)], e.lease[at(i)], e.token_left[at(i)]});
  }
  world.service = {locks_.pack(e.lock), stores_.pack({e.sent, e.highest, e.stale}),
                   operators_.pack({e.removals, e.repairs, e.misrepaired})};
  for (const mitigations::Write& write : e.writes) {
    if (write.from == no_server) continue;
    world.messages.push_back(
        mails_.pack({MailType::write, write.n, 0, write.from, write.from, false, write.token}));
  }
  world.seen = e.alerted ? 1 : 0;
}

State Translation::state(const kit::World& world) const {
  State state;
  for (ServerId i = 1; i <= server_count_; ++i) {
    state.server(i) = (is_alone_ ? servers_.unpack(world.node[at(i)])
                                 : members_.unpack(world.node[at(i)]).server);
    for (int t = 1; t <= max_term_; ++t) {
      if (((world.records[at(i)] >> (t - 1)) & 1U) != 0) state.elected[at(t)].insert(i);
    }
  }
  for (const kit::Value one : world.messages) {
    const Mail m = is_alone_ ? mitigations::mail_of(messages_.unpack(one)) : mails_.unpack(one);
    if (m.type == MailType::write) {
      state.environment.writes.at(m.n) = {m.n, m.from, m.token};
    } else {
      state.messages.push_back(mitigations::message_in(m));
    }
  }
  state.cut = world.cut;
  state.crashes = world.crashes;
  state.cuts = world.cuts;
  if (!is_alone_) read_environment(world, state);
  return state;
}

void Translation::read_environment(const kit::World& world, State& state) const {
  mitigations::Environment& e = state.environment;
  for (ServerId i = 1; i <= server_count_; ++i) {
    const Member one = members_.unpack(world.node[at(i)]);
    e.reply[at(i)] = one.reply;
    e.lease[at(i)] = one.lease;
    e.token_left[at(i)] = one.token_left;
  }
  e.lock = locks_.unpack(world.service[0]);
  const mitigations::Store known = stores_.unpack(world.service[1]);
  e.sent = known.sent;
  e.highest = known.highest;
  e.stale = known.stale;
  const mitigations::Operator done = operators_.unpack(world.service[2]);
  e.removals = done.removals;
  e.repairs = done.repairs;
  e.misrepaired = done.misrepaired;
  e.alerted = world.seen != 0;
}

kit::Action Translation::action(const Action& action) const {
  if (action.kind == ActionKind::environment) return around(action.around, mails_);
  kit::Action one;
  one.kind = static_cast<unsigned>(action.kind);
  one.server = action.server;
  one.links = action.links;
  if (!is_delivery(action.kind)) return one;
  one.message = is_alone_ ? messages_.pack(action.message)
                          : mails_.pack(mitigations::mail_of(action.message));
  return one;
}

Action Translation::action(const kit::Action& action) const {
  if (action.kind >= action_kind_count) return of_environment(around(action, mails_));
  Action readable;
  readable.kind = static_cast<ActionKind>(action.kind);
  readable.server = static_cast<std::uint8_t>(action.server);
  if (is_delivery(readable.kind)) {
    readable.message = is_alone_ ? messages_.unpack(action.message)
                                 : mitigations::message_in(mails_.unpack(action.message));
  }
  readable.links = action.links;
  return readable;
}

Rules::Rules(const Settings& settings, const mitigations::History& history)
    : settings_(settings),
      history_(history),
      translation_(settings, history),
      machine_(protocol_of(settings, history), surroundings_of(settings)) {}

std::vector<Step> Rules::steps(const State& state) const {
  std::vector<Step> steps;
  const kit::World world = translation_.world(state);
  machine_.for_each_step(world, [&](const kit::Action& action, const kit::World& next) {
    steps.push_back({translation_.action(action), translation_.state(next)});
  });
  return steps;
}

std::vector<Property<State>> bind_properties(const ReadableModel& model,
                                             const PropertyChoice& choice) {
  const Rules& rules = model.rules();
  return rebound<State>(
      cluster_properties(rules.settings(), rules.machine().protocol().extent(), choice),
      [&rules](const State& state) { return rules.translation().world(state); });
}

}  // namespace scrutineer::raft
