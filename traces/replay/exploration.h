// A walk through a model, step by step, with its history: what `explore` moves about in; and a
// trace that was read, with what can be asked of it. Both for any protocol.
//
// The history is one line of steps with a position on it. Going back keeps what lies ahead, until
// another step is taken there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/texts.h"
#include "model/settings.h"
#include "traces/replay/replay.h"
#include "traces/story/story.h"

namespace scrutineer {

class ProtocolServices;

/// What a trace is of.
struct TraceSubject {
  std::string variant;      // a variant's name or a settings file's
  std::string description;  // may be empty
  Settings settings;
  std::string property;               // that its end decides; or "none"
  std::optional<Sequel> sequel = {};  // of the whole history
};

/// A property along a history up to its position.
struct PropertyStanding {
  std::string name;
  Standing standing = Standing::open;
  std::optional<std::size_t> decided_at;  // the first step that violates or witnesses it
};

/// One thread at a time. Numbers of steps are 1-based, 0 is the initial state.
class Exploration {
 public:
  Exploration() = default;
  Exploration(const Exploration&) = delete;
  Exploration& operator=(const Exploration&) = delete;
  virtual ~Exploration() = default;

  [[nodiscard]] virtual const ProtocolServices& protocol() const = 0;
  [[nodiscard]] virtual const TraceSubject& subject() const = 0;
  /// ProtocolServices::bounds_text of its settings.
  [[nodiscard]] virtual std::string bounds() const = 0;

  /// Steps from the initial state to here, and to the end of the history.
  [[nodiscard]] virtual std::size_t position() const = 0;
  [[nodiscard]] virtual std::size_t length() const = 0;
  /// REQUIRES: k <= length().
  virtual void go_to(std::size_t k) = 0;

  /// The text of step k. REQUIRES: 1 <= k <= length().
  [[nodiscard]] virtual std::string action(std::size_t k) const = 0;
  /// The state here in lines, and what the step that leads here changed.
  [[nodiscard]] virtual std::string state_lines() const = 0;
  [[nodiscard]] virtual std::vector<kit::Change> changes() const = 0;

  struct Offer {
    std::string action;
    bool changes_nothing = false;
  };
  /// The enabled actions here, in their order.
  [[nodiscard]] virtual const std::vector<Offer>& enabled() const = 0;
  /// Takes one of them. What lay ahead is dropped, unless it begins with this very step.
  virtual void take(std::size_t place) = 0;
  /// The same by its words; returns why not if it is not enabled. Throws kit::UnreadableAction.
  virtual std::optional<std::string> take(std::string_view words) = 0;
  [[nodiscard]] virtual bool begins_with_action(std::string_view words) const = 0;
  /// "Timeout(n1)".
  [[nodiscard]] virtual std::string example_of_action() const = 0;

  /// The text of `why_not.h`. Throws kit::UnreadableAction.
  [[nodiscard]] virtual std::string why_not(std::string_view words) const = 0;

  /// Every property that is told, at the position.
  [[nodiscard]] virtual std::vector<PropertyStanding> standings() const = 0;

  /// The history up to the position as a trace file, of the first property that is decided there
  /// and not before, else of none.
  struct Saved {
    std::string text;
    std::string property;
  };
  [[nodiscard]] virtual Saved saved() const = 0;
};

/// A trace out of a file. Immutable; any thread.
class OpenedTrace {
 public:
  OpenedTrace() = default;
  OpenedTrace(const OpenedTrace&) = delete;
  OpenedTrace& operator=(const OpenedTrace&) = delete;
  virtual ~OpenedTrace() = default;

  [[nodiscard]] virtual const TraceSubject& subject() const = 0;
  [[nodiscard]] virtual std::size_t length() const = 0;
  /// Where the file does not agree with itself.
  [[nodiscard]] virtual std::vector<std::string> contradictions() const = 0;

  /// Looks at the initial state, then at each step (the model first, then what the file says of
  /// it), then at the claim, then at the digest. `heeds_contradictions`: else only the steps and
  /// the claim count.
  [[nodiscard]] virtual Replay replay(bool heeds_contradictions) const = 0;

  // ---- REQUIRES of these: it replays

  /// Told and explained.
  [[nodiscard]] virtual Story tell() const = 0;
  /// By moment, see `check/outlook.h`.
  [[nodiscard]] virtual std::vector<Outlook> outlook(std::uint64_t states_max) const = 0;

  /// The answer of `why_not.h` in the state after a step, for a person or as JSON. Throws
  /// kit::UnreadableAction.
  [[nodiscard]] virtual std::string why_not(std::size_t step, std::string_view words,
                                            bool is_json) const = 0;

  /// The first `steps` steps, to go on from. REQUIRES: they are legal.
  [[nodiscard]] virtual std::unique_ptr<Exploration> explore(std::size_t steps) const = 0;
};

}  // namespace scrutineer
