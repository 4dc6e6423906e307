#include "traces/explain/causes.h"

#include <algorithm>
#include <optional>
#include <span>

namespace scrutineer {
namespace {

using kit::World;

// Further back nobody looks: that keeps long traces cheap.
constexpr std::ptrdiff_t writes_max = 32;

void sort_out(std::vector<std::size_t>& steps) {
  std::sort(steps.begin(), steps.end());
  steps.erase(std::unique(steps.begin(), steps.end()), steps.end());
}

// Whether two events leave the same behind: what one of them does not write is as it was.
template <class T>
bool leaves_the_same(const T& before, const T& after, const T& other, const T& after_other) {
  return after == after_other || (before == after && other == after_other);
}

bool are_members_the_same(std::span<const kit::FieldPlace> fields, kit::Value before,
                          kit::Value after, kit::Value other, kit::Value after_other) {
  return std::all_of(fields.begin(), fields.end(), [&](const kit::FieldPlace& field) {
    return leaves_the_same(field.number_in(before), field.number_in(after), field.number_in(other),
                           field.number_in(after_other));
  });
}

}  // namespace

Causes::Causes(const Trial& trial, const WorldPath& path)
    : trial_(trial), path_(path), sent_at_(sending_steps(trial.machine(), path)) {
  const auto servers = static_cast<std::size_t>(trial.machine().bounds().servers);
  for (std::size_t i = 1; i <= servers; ++i) {
    parts_.push_back({Part::Kind::node, i, {}});
    parts_.push_back({Part::Kind::records, i, {}});
  }
  for (std::size_t k = 0; k < trial.machine().protocol().services().size(); ++k) {
    parts_.push_back({Part::Kind::service, k, {}});
  }
  parts_.push_back({Part::Kind::cut, 0, {}});
  parts_.push_back({Part::Kind::seen, 0, {}});
  parts_.push_back({Part::Kind::marks, 0, {}});
  for (std::size_t k = 1; k <= path.steps.size(); ++k) {
    for (Part& part : parts_) {
      if (!is_same(part, state_after(path, k - 1), state_after(path, k))) part.writes.push_back(k);
    }
  }
}

bool Causes::is_same(const Part& part, const World& a, const World& b) {
  switch (part.kind) {
    case Part::Kind::node: return a.node[part.at] == b.node[part.at];
    case Part::Kind::records: return a.records[part.at] == b.records[part.at];
    case Part::Kind::service: return a.service[part.at] == b.service[part.at];
    case Part::Kind::cut: return a.cut == b.cut;
    case Part::Kind::seen: return a.seen == b.seen;
    case Part::Kind::marks: break;
  }
  return a.marks == b.marks;
}

void Causes::put(const Part& part, const World& from, World& to) {
  switch (part.kind) {
    case Part::Kind::node: to.node[part.at] = from.node[part.at]; break;
    case Part::Kind::records: to.records[part.at] = from.records[part.at]; break;
    case Part::Kind::service: to.service[part.at] = from.service[part.at]; break;
    case Part::Kind::cut: to.cut = from.cut; break;
    case Part::Kind::seen: to.seen = from.seen; break;
    case Part::Kind::marks: to.marks = from.marks; break;
  }
}

// From the last write backward: each time the state as it was after a write, and before it.
template <class Result, class Test, class IsSame>
void Causes::add_writes(const World& state, std::size_t last, const Test& test,
                        const IsSame& is_same, std::vector<std::size_t>& causes) const {
  const Result as_it_was = test(state);
  for (const Part& part : parts_) {
    auto end = std::upper_bound(part.writes.begin(), part.writes.end(), last);
    const auto begin = end - std::min<std::ptrdiff_t>(end - part.writes.begin(), writes_max);
    Result after = as_it_was;
    World other = state;
    while (end != begin) {
      const std::size_t write = *--end;
      put(part, state_after(path_, write - 1), other);
      Result before = test(other);
      if (!is_same(before, after)) causes.push_back(write);
      after = std::move(before);
    }
  }
}

// The second step may begin with other parts than the first.
bool Causes::does_the_same(const World& before, const World& after, const World& other,
                           const World& after_other) const {
  const kit::Protocol& protocol = trial_.machine().protocol();
  for (std::size_t i = 1; i <= static_cast<std::size_t>(protocol.servers()); ++i) {
    if (!are_members_the_same(protocol.node_fields(), before.node[i], after.node[i], other.node[i],
                              after_other.node[i]) ||
        !leaves_the_same(before.records[i], after.records[i], other.records[i],
                         after_other.records[i])) {
      return false;
    }
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    if (!are_members_the_same(protocol.services()[k].fields, before.service[k], after.service[k],
                              other.service[k], after_other.service[k])) {
      return false;
    }
  }
  return leaves_the_same(before.cut, after.cut, other.cut, after_other.cut) &&
         leaves_the_same(before.seen, after.seen, other.seen, after_other.seen) &&
         leaves_the_same(before.marks, after.marks, other.marks, after_other.marks) &&
         after.messages == after_other.messages;
}

std::vector<std::size_t> Causes::of(std::size_t k) const {
  const kit::Action& action = path_.steps[k - 1].first;
  std::vector<std::size_t> causes;
  if (sent_at_[k] != 0) causes.push_back(sent_at_[k]);
  // In a queue, what was ahead of the message had to be delivered first.
  const kit::ActionKinds& kinds = trial_.machine().kinds();
  if (trial_.machine().bounds().has_queues() && kinds.is_delivery(action.kind)) {
    const kit::Protocol& protocol = trial_.machine().protocol();
    const kit::Envelope way = protocol.envelope(action.message);
    std::size_t earlier = k - 1;
    for (; earlier > sent_at_[k]; --earlier) {
      if (!kinds.is_delivery(path_.steps[earlier - 1].first.kind)) continue;
      const kit::Envelope other = protocol.envelope(path_.steps[earlier - 1].first.message);
      if (other.from == way.from && other.to == way.to) break;
    }
    if (earlier != 0) causes.push_back(earlier);
  }
  struct Taken {
    World before;
    std::optional<World> after;
  };
  add_writes<Taken>(
      state_after(path_, k - 1), k - 1,
      [&](const World& state) { return Taken{state, trial_.successor(state, action)}; },
      [&](const Taken& a, const Taken& b) {
        if (!a.after || !b.after) return a.after.has_value() == b.after.has_value();
        return does_the_same(a.before, *a.after, b.before, *b.after);
      },
      causes);
  sort_out(causes);
  return causes;
}

std::vector<std::size_t> Causes::of_end() const {
  const std::size_t last = path_.steps.size();
  std::vector<std::size_t> causes;
  if (trial_.property().kind == PropertyKind::step_invariant) {
    add_writes<bool>(
        state_after(path_, last - 1), last - 1,
        [&](const World& state) {
          const auto next = trial_.successor(state, path_.steps.back().first);
          return next && trial_.decides(state, *next);
        },
        std::equal_to<>(), causes);
  } else {
    add_writes<bool>(
        state_after(path_, last), last,
        [&](const World& state) { return trial_.decides(state, state); }, std::equal_to<>(),
        causes);
  }
  causes.push_back(last);
  sort_out(causes);
  return causes;
}

}  // namespace scrutineer
