// What a node waits for: its open calls of the service, and how late it is.
//
// Idea: these are hidden members of the node's value, so the kit's machine knows nothing of them.
// Rejected: calls as messages. A message has no age, a tick cannot wait for one, and the usual
// network would deliver a reply twice.
//
// Each name of a call has a slot. After these come the slots of orphans: calls that their node has
// given up, and that the service may still handle. A bound that is `any` keeps no counter.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "model/kit/fields.h"
#include "model/settings.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// The settings of the same names. All but `max_orphans` count ticks, and may be `no_bound`.
struct CallBounds {
  int max_delay = no_bound;
  int max_pause = no_bound;
  int max_drift = 0;
  int max_orphans = 0;

  /// The rows that a program in this environment has.
  [[nodiscard]] static std::vector<Setting> settings(const Environment& environment);
  /// Throws SettingError for bounds under which ages would have no end.
  [[nodiscard]] static CallBounds of(const Settings& values, const Environment& environment);
};

struct OpenCall {
  enum class Phase : std::uint8_t { asked, answered, none };  // free slots come last
  Phase phase = Phase::none;
  std::uint64_t body = 0;  // a datum: the call, or the reply
  int waited = 0;
  int age = 0;  // the receiver's clock now, less the sender's clock when it sent
  auto operator<=>(const OpenCall&) const = default;
};

struct Pending {
  int overdue = 0;  // the ticks in a row for which it has left a due input waiting
  int missed = 0;   // the ticks that its clock has missed
  boost::container::small_vector<OpenCall, 4> slots;
};

/// Immutable after `add_fields`; any thread.
class CallRules {
 public:
  CallRules(const CallBounds& bounds, const Environment& environment,
            const std::set<std::string>& names);

  [[nodiscard]] std::size_t slots() const { return names_.size() + at(bounds_.max_orphans); }
  [[nodiscard]] bool is_orphan(std::size_t slot) const { return slot >= names_.size(); }
  /// Only for a name that is known, and a slot that is not an orphan's.
  [[nodiscard]] std::size_t slot_of(const std::string& name) const;
  [[nodiscard]] std::uint64_t datum_of(std::size_t slot) const { return data_.at(slot); }
  /// What the name of an action on this slot ends with: "", "_t0", "Orphan", "Orphan_2".
  [[nodiscard]] std::string suffix_of(std::size_t slot) const;

  /// Appends the hidden members of a node; `read` and `write` take all fields, once laid out.
  void add_fields(std::vector<kit::FieldPlace>& fields);
  [[nodiscard]] Pending read(std::span<const kit::FieldPlace> fields, kit::Value node) const;
  void write(std::span<const kit::FieldPlace> fields, Pending pending,
             kit::ValueEditor& node) const;

  /// A new call abandons the open one of its name.
  void send(Pending& pending, const Sent& call) const;
  void serve(Pending& pending, std::size_t slot, std::uint64_t reply) const;
  /// A call that the service has not seen becomes an orphan, if there is room and it is no read.
  void abandon(Pending& pending, std::size_t slot) const;
  void crash(Pending& pending) const;
  /// Counts a tick. Returns the key of a bound that forbids it; else an empty text.
  [[nodiscard]] std::string_view tick(Pending& pending, bool has_due, bool is_late) const;

 private:
  template <class Visit>
  void for_each_number(Pending& pending, const Visit& visit) const;
  [[nodiscard]] bool is_read(const OpenCall& call) const;

  CallBounds bounds_;
  int age_max_;
  std::vector<std::string> reads_;
  std::vector<std::string> names_;
  std::vector<std::uint64_t> data_;  // of the names
  std::size_t first_field_ = 0;
  std::deque<std::string> texts_;  // the names of the fields
};

}  // namespace scrutineer::node
