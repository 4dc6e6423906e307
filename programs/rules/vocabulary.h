// The names that a node program uses.
//
// The kit wants to know all inputs, types of messages and members beforehand, and a program
// declares none. So a few seeded walks collect them: the *vocabulary*. A step that needs a word
// beyond it fails like a handler. If a run reaches such a step, the vocabulary grows, and the
// search begins again. That is cheap, since the program keeps its rows.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "model/kit/bounds.h"
#include "programs/cache/transitions.h"

namespace scrutineer::node {

/// Whether this input lets a preempted thread go on, as `resume` and `resume_2` do.
[[nodiscard]] inline bool is_resume(std::string_view input) { return input.starts_with("resume"); }

/// The most detours of one kind that each sort of step has.
struct Choices {
  std::map<std::string, std::size_t> of_inputs = {};  // the empty name stands for all deliveries
  std::size_t of_reply = 0, of_start = 0;

  bool operator==(const Choices&) const = default;
  [[nodiscard]] std::size_t of(const std::string& input) const;
};

struct Vocabulary {
  // By name: the most crash points that such a step has.
  std::map<std::string, std::size_t> inputs, types;
  std::size_t start_points = 0;
  std::set<std::string> members, roles;
  bool leads_in_term_0 = false;
  /// Traces of release de478f2 were made with the view read to the letter: only "leader" leads,
  /// every member of an entry counts, and `log_start` means nothing.
  bool is_literal = false;
  kit::ByStepVariant<Choices> choices = {};
  bool has_service = false;
  std::set<std::string> calls = {}, service_members = {};
  std::size_t reply_points = 0;
  // Beside a service: whether a node draws tokens as it begins; later; and whether it ends.
  bool draws_first = false, draws_later = false, exits = false;
  bool keeps_announced = false;  // see `ballots.h`

  static constexpr std::size_t calls_max = 16;

  bool operator==(const Vocabulary&) const = default;
  [[nodiscard]] bool has(const std::string& member) const { return members.contains(member); }
  [[nodiscard]] bool leads(std::string_view role) const;
  [[nodiscard]] bool compacts() const { return !is_literal && has("log_start"); }
  /// Whether a node may draw a token while another party holds an earlier one of its tokens.
  [[nodiscard]] bool draws_again(const kit::Bounds& bounds) const {
    return draws_later || (draws_first && (exits || bounds.max_crashes > 0));
  }
  /// All words in one text. Checkpoints have its hash, so a word of a new kind adds to it only
  /// where a program has one.
  [[nodiscard]] std::string text() const;

  /// Adds the words that this row needs within these bounds; `add_choices` adds only its choices.
  void add(const Transition& transition, const kit::Bounds& bounds);
  void add_choices(const Transition& transition, const kit::Bounds& bounds);
};

/// The words that steps have needed, for all rules that share them. Any thread.
struct NeededWords {
  std::mutex mutex;
  Vocabulary words;
};

}  // namespace scrutineer::node
