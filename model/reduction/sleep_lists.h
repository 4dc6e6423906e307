// Sleep sets for a search with reductions.
//
// Idea: steps of two nodes commute, so a search need not take both orders
// (`explorer/search/sleep_sets.h`). But a representative has other names for its servers, so a
// sleep set must be renamed with its state. Few steps of a representative change anything, so the
// set is a short list of their codes. A code is the bit of a message, or an input with its node.
//
// Suppose that step b leads from p to x, and step a of another node comes before b or is asleep in
// p. Then a is asleep in x. The search has expanded the representative of the state after a before
// it comes to x. That state has a step like b, or needs none (R7 of `model/transition_system.h`).
// So the representative of the state after both is known already.
//
// A step commutes with nothing if it involves a service, the links, all nodes or an amount. The
// same goes for a torn delivery, and for a crash or restart where crashes lose messages. Two
// crashes do not commute, since they share a budget. If a delivery takes its message away, then a
// step that sends this message again may not commute with that delivery. So such a step commutes
// with nothing, and neither does an input with a peer, whose messages are not looked at.
//
// A step may always stay awake. That happens if the list is full, or if the representative has
// another message in the place of the sleeping one.
//
// Rejected: the sets of `sleeping.h`. They also know the steps of one node that commute, but their
// tables are too large where reductions matter, and a set is as wide as a state.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "model/function_ref.h"
#include "model/packed/world.h"
#include "model/reduction/representatives.h"

namespace scrutineer::kit {

/// Says which node each action belongs to, and which code it has. Immutable; any thread.
class StepCodes {
 public:
  /// REQUIRES: EventSets::are_events_apart(tables).
  explicit StepCodes(const Tables& tables);

 private:
  friend class SleepLists;

  struct Step {
    std::uint16_t code = 0;
    std::uint8_t node = 0;  // It is 0 if the step commutes with nothing.
    bool is_crash = false;
    const Effect* effects = nullptr;  // These are null unless the step must not send again.
  };
  // The steps of a kind begin at `first`, and have the order of their parameters under `mask`.
  struct Kind {
    std::size_t first = 0;
    std::size_t mask = 0;
  };

  void add_input(unsigned kind, bool has_peer, FunctionRef<const Effect*(ServerId)> effects_of);
  [[nodiscard]] bool sends_again(const Step& step, std::span<const std::uint64_t> state) const;

  const Tables& tables_;
  bool takes_messages_;
  std::vector<Kind> kinds_;
  std::vector<Step> steps_;
};

/// Passes sleep sets from states to their successors. One thread.
class SleepLists {
 public:
  /// A list takes at most this many words, and each word has four codes.
  static constexpr std::size_t words_max = 4;
  /// Any later steps of a state stay awake.
  static constexpr std::size_t steps_max = 64;

  /// This is what sleeps in a successor. Most successors are dropped, and never need a list.
  struct Note {
    std::uint64_t steps = 0;  // It has a bit for each step of the parent that sleeps on.
    std::size_t first_code = 0;
    ServerOrder order = {};  // The caller sets this, as the representative has it.
  };
  using RenameMessages = FunctionRef<void(std::span<std::uint16_t> bits, const NewNames& names)>;

  /// `codes` must outlive it. If they are null, no function may be called.
  explicit SleepLists(const StepCodes* codes);

  /// Takes a state with its list and its steps, and returns a bit for each step that is asleep.
  [[nodiscard]] std::uint64_t begin(std::span<const std::uint64_t> state,
                                    std::span<const std::uint64_t> list,
                                    std::span<const PackedAction> actions);
  /// Notes what sleeps after the k-th step of that state.
  void note_step(std::size_t k, Note& note) const {
    note.steps = 0;
    note.first_code = first_code_;
    if (k >= steps_max) return;
    const std::uint64_t earlier = (std::uint64_t{1} << k) - 1;
    const std::uint64_t rivals = (crashes_ >> k & 1U) != 0 ? crashes_ : 0;
    note.steps = (asleep_ | earlier) & commuting_[node_[k]] & ~rivals;
  }
  /// Writes the list of a note. REQUIRES: `list` is zero, and the note is not forgotten.
  void write(const Note& note, RenameMessages rename, std::span<std::uint64_t> list) const;
  void forget_notes() { codes_of_notes_.clear(); }

 private:
  const StepCodes* codes_;
  std::vector<std::uint8_t> is_listed_;  // by code
  std::vector<std::uint16_t> codes_of_notes_;
  // The rest is about the steps of the last state.
  std::size_t first_code_ = 0;
  std::uint64_t asleep_ = 0;
  std::uint64_t crashes_ = 0;
  std::array<std::uint64_t, servers_max + 1> commuting_{};  // with the steps of each node
  std::array<std::uint8_t, steps_max> node_{};
};

}  // namespace scrutineer::kit
