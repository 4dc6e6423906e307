// The *vocabulary* of a node program: the names, or *words*, of its inputs, messages and members.
//
// The kit needs all these names in advance, but a program declares none. So a few seeded walks
// collect them. A step that uses an unknown name throws kit::RuleFault. If a run reaches that step,
// the vocabulary grows and the search restarts. A restart is cheap, because the transitions stay
// cached.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/bounds.h"
#include "programs/cache/transitions.h"

namespace scrutineer::node {

/// Returns whether this input lets a preempted thread go on, as `resume` and `resume_2` do.
[[nodiscard]] inline bool is_resume(std::string_view input) { return input.starts_with("resume"); }

/// Returns the name under which a vocabulary has a client's request: "(put)" or "(get)".
[[nodiscard]] inline std::string name_of_client_call(bool is_put) {
  return is_put ? "(put)" : "(get)";
}

/// The largest number of step variants of one kind, for each type of step.
struct Choices {
  std::map<std::string, std::size_t> of_inputs = {};  // The empty name covers all deliveries.
  std::size_t of_reply = 0, of_start = 0;

  bool operator==(const Choices&) const = default;
  [[nodiscard]] std::size_t of(const std::string& input) const;
};

struct Vocabulary {
  // These map each input and message type to its largest number of crash points.
  std::map<std::string, std::size_t> inputs, types;
  std::size_t start_points = 0;
  std::set<std::string> members, roles;
  bool leads_in_term_0 = false;
  /// Traces of release de478f2 read the view literally: only the role "leader" leads, every member
  /// of a log entry counts, and `log_start` is ignored.
  bool is_literal = false;
  kit::ByStepVariant<Choices> choices = {};
  bool has_service = false;
  std::set<std::string> calls = {}, service_members = {};
  std::size_t reply_points = 0;
  // These say whether a node draws tokens as it starts, draws them later, or exits. Only programs
  // with a service set them.
  bool draws_first = false, draws_later = false, exits = false;
  bool keeps_announced = false;  // See `ballots.h`.
  /// A simulated run has no bound on terms. So its trace lists all its terms, and the last few in
  /// which a node has led. Both lists ascend.
  std::vector<int> terms = {}, led_terms = {};
  bool has_clients = false;
  std::size_t client_points = 0;  // A put or a get has at most this many crash points.

  static constexpr std::size_t calls_max = 16;

  bool operator==(const Vocabulary&) const = default;
  [[nodiscard]] bool has(const std::string& member) const { return members.contains(member); }
  [[nodiscard]] bool is_of_simulation() const { return !terms.empty(); }
  [[nodiscard]] bool leads(std::string_view role) const;
  [[nodiscard]] bool compacts() const { return !is_literal && has("log_start"); }
  /// Returns whether a node may draw a token while another party holds an earlier one of its
  /// tokens.
  [[nodiscard]] bool draws_again(const kit::Bounds& bounds) const {
    return draws_later || (draws_first && (exits || bounds.max_crashes > 0));
  }
  /// Returns the whole vocabulary as text. Checkpoints store its hash, so a new kind of word must
  /// leave the text unchanged for programs that do not use it.
  [[nodiscard]] std::string text() const;

  /// Adds the words that the transition needs within the bounds. `add_choices` adds only its step
  /// variants.
  void add(const Transition& transition, const kit::Bounds& bounds);
  void add_choices(const Transition& transition, const kit::Bounds& bounds);
};

/// Collects the words that steps have needed. Several Rules share it, under the mutex.
struct NeededWords {
  /// Adds the roles and the members of the other vocabulary.
  void add_views(const Vocabulary& other) {
    const std::lock_guard lock(mutex);
    words.roles.insert(other.roles.begin(), other.roles.end());
    words.members.insert(other.members.begin(), other.members.end());
  }

  std::mutex mutex;
  Vocabulary words;
};

}  // namespace scrutineer::node
