// What only some protocols can do, or need. General code asks for one of these by its name, and
// never asks what kind of protocol it has.
//
// The defaults fit rules in C++ and in Lua. Node programs (`programs/`) need the other values.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/function_ref.h"
#include "model/kit/event.h"
#include "model/kit/step_variants.h"

namespace scrutineer::kit {

struct Cluster;

/// A node program's values contain more than their members show. Only a turn can make one, or show
/// what a renaming does to it (`model/packed/images.h`). Only these values have data (`Datum`).
class OpaqueValues {
 public:
  virtual ~OpaqueValues() = default;

  /// Whether all that properties see of `image` is `value` under the new names. Both have these
  /// members.
  [[nodiscard]] virtual bool shows_renamed(std::span<const FieldPlace> fields, Value value,
                                           Value image, std::span<const std::uint8_t> to) const = 0;
  /// The messages that any turn has sent so far.
  [[nodiscard]] virtual std::set<Value> sent_messages() const = 0;
  /// What texts say of a message's body, beside its type and term.
  [[nodiscard]] virtual std::string body_text(std::uint64_t body) const = 0;
  /// Returns that text for a report, which is short and has no hidden members.
  [[nodiscard]] virtual std::string shown_body_text(std::uint64_t body) const = 0;
  /// Keeps this JSON as a datum, and returns its number.
  [[nodiscard]] virtual std::uint64_t datum_number(std::string_view json) const = 0;

  struct Entry {
    std::uint64_t term = 0;
    std::string text;
  };
  [[nodiscard]] virtual std::vector<Entry> entries_of_log(std::uint64_t datum) const = 0;
};

/// A turn that somebody is about to ask for (`coming_turns.h`).
struct ComingTurn {
  enum class Guess : std::uint8_t { none, idle, changing };  // what it will do to the node
  ServerId me = no_server;
  Value node = 0;
  Event event;
  Guess guess = Guess::none;
  auto operator<=>(const ComingTurn&) const = default;
};

/// How much a node program has been asked so far.
struct CallCounts {
  std::uint64_t calls = 0;         // pairs of a local state and a request
  std::uint64_t local_states = 0;  // that are up
};

/// Each new turn of a node program is a request to a process, which is slow and may hang. So the
/// answers are cached, and a batch of turns costs less than the same turns one by one.
class CostlyTurns {
 public:
  virtual ~CostlyTurns() = default;

  /// Makes these turns quick, and changes no outcome. It calls `poll` every few hundredths of a
  /// second, which may throw.
  virtual void prepare(std::span<const ComingTurn> turns, FunctionRef<void()> poll) const = 0;
  [[nodiscard]] virtual CallCounts call_counts() const = 0;
  [[nodiscard]] virtual std::uint64_t remembered_bytes() const = 0;
};

/// A way in which a bound takes behaviours away.
struct Cut {
  enum class Kind : std::uint8_t {
    input,     // the bound withholds one
    delivery,  // likewise
    drop,      // a message finds its queue full
    burst,     // a step sends more messages over one link than its queue can ever hold
    declared,  // a node program's adapter reports a bound of its own
    start,     // likewise, at a first start, which every run has
  };
  std::string bound;  // the key of its setting, or the text of a declared bound
  Kind kind = Kind::input;
  auto operator<=>(const Cut&) const = default;

  [[nodiscard]] bool is_declared() const { return kind == Kind::declared || kind == Kind::start; }
};

/// A node program knows where bounds have cut its turns.
class CutLog {
 public:
  virtual ~CutLog() = default;

  /// The cuts in all turns so far, whether or not a run reaches them. They say nothing of budgets
  /// and of queues that fill up, which the rules cannot know.
  [[nodiscard]] virtual std::set<Cut> known_cuts() const = 0;
  /// What a remark calls a declared bound.
  [[nodiscard]] virtual std::string name_of_bound(const std::string& text) const = 0;
};

/// A node's turn depends on the whole cluster. Such a protocol can have no tables.
class Glances {
 public:
  virtual ~Glances() = default;

  /// What it depends on, from 0 to 255. The turn finds that in Event::amount.
  [[nodiscard]] virtual int glance(const Cluster& cluster, ServerId me) const = 0;
};

/// A pointer is null if the protocol lacks the ability, and else lives as long as the protocol.
struct Abilities {
  const OpaqueValues* opaque_values = nullptr;
  const CostlyTurns* costly_turns = nullptr;
  const CutLog* cut_log = nullptr;
  const Glances* glances = nullptr;

  /// Of a delivery that `Protocol::tears`: at how many places a crash may come, and how many
  /// step variants it may take.
  std::size_t crash_points = 1;
  ByStepVariant<std::size_t> step_variants = {};

  /// Nobody can make the same rules with room for any number of terms.
  bool has_last_term = false;
  /// The last of `Protocol::records` is about term 0.
  bool records_term_0 = false;
  /// A turn that is not possible notes the condition that has failed.
  bool explains_refusals = true;
  /// Who answers the turns, if that may change between two runs without any sign; else empty.
  std::string_view outside_source = {};
};

}  // namespace scrutineer::kit
