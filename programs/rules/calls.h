// Tracks a node's open calls to the service, its pauses and its clock drift.
//
// These are hidden members of the node's value, so the kit's machine needs no support for them.
// Rejected: calls as messages. A message has no age, a tick cannot wait for one, and the default
// network would deliver a reply twice.
//
// Each call name has a slot. Further slots hold *orphans*: calls that their node has given up, and
// that the service may still handle. A bound that is `any` needs no counter.
//
// With PostgreSQL, each name is also a connection. The server may hold a call while it waits for a
// lock, and it has to hear when a connection or a node ends. It hears that before the next tick and
// before the node's next call; `linger` says how much later it acts on it.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "model/kit/fields.h"
#include "model/settings.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

inline constexpr std::string_view linger_key = "linger";
inline constexpr int linger_max = 255;
inline constexpr std::string_view unheard_ending = "(the end of a connection)";

/// The settings of the same names. All but `max_orphans` count ticks, and may be `no_bound`.
struct CallBounds {
  int max_delay = no_bound;
  int max_pause = no_bound;
  int max_drift = 0;
  int max_orphans = 0;
  int linger = 0;
  /// Unless it is `no_bound`, a call ages only until all its timestamps are older than this.
  int memory = no_bound;
  /// A client may take a failed call for a rejection, so it must know if the call was served.
  bool has_rejections = false;

  /// Returns the settings that apply to a program in this environment.
  [[nodiscard]] static std::vector<Setting> settings(const Environment& environment);
  /// Throws SettingError if the bounds would let the ages of calls grow without limit.
  [[nodiscard]] static CallBounds of(const Settings& values, const Environment& environment);
  /// A simulation needs no end of its states.
  [[nodiscard]] CallBounds with_exact_ages() const {
    CallBounds exact = *this;
    exact.memory = no_bound;
    return exact;
  }
};

struct OpenCall {
  /// `none` is last, so that free slots sort last.
  enum class Phase : std::uint8_t { asked, answered, none };
  Phase phase = Phase::none;
  std::uint64_t body = 0;  // The datum of the call, or of its reply once it is answered.
  int waited = 0;
  int age = 0;  // The receiver's clock now, minus the sender's clock at the time of sending.
  bool is_held = false;       // The call waits for a lock, which does not count as a delay.
  bool is_cancelled = false;  // Its node has asked the server not to wait.
  auto operator<=>(const OpenCall&) const = default;
};

/// The ends of a node's connections of which the server has not heard yet.
struct Endings {
  int closed = 0, broken = 0;  // Each mask has a bit for each slot.
  bool has_crashed = false;

  [[nodiscard]] bool is_empty() const { return closed == 0 && broken == 0 && !has_crashed; }
};

struct Pending {
  int overdue = 0;  // Counts the consecutive ticks for which a due input has waited.
  int missed = 0;   // Counts the ticks that the node's clock has missed.
  boost::container::small_vector<OpenCall, 4> slots;
  Endings endings = {};
};

/// After `add_fields`, the object is immutable and thread-safe.
class CallRules {
 public:
  CallRules(const CallBounds& bounds, const Environment& environment,
            const std::set<std::string>& names);

  [[nodiscard]] std::size_t slots() const { return names_.size() + at(bounds_.max_orphans); }
  [[nodiscard]] bool is_orphan(std::size_t slot) const { return slot >= names_.size(); }
  /// `slot_of` requires a known name. `datum_of` requires a slot that is not an orphan's.
  [[nodiscard]] std::size_t slot_of(const std::string& name) const;
  [[nodiscard]] std::uint64_t datum_of(std::size_t slot) const { return data_.at(slot); }
  /// Returns the suffix for the names of this slot's actions, such as "", "_t0" or "Orphan_2".
  [[nodiscard]] std::string suffix_of(std::size_t slot) const;

  /// Appends the hidden members to a node's fields. Pass the whole list to `read` and `write`,
  /// after kit::lay_out.
  void add_fields(std::vector<kit::FieldPlace>& fields);
  [[nodiscard]] Pending read(std::span<const kit::FieldPlace> fields, kit::Value node) const;
  void write(std::span<const kit::FieldPlace> fields, Pending pending,
             kit::ValueEditor& node) const;

  /// Returns whether the message is about its connection, and so gets no reply.
  [[nodiscard]] bool is_notice(const Sent& one) const {
    return has_connections_ && (one.type == "Close" || one.type == "Cancel");
  }
  /// A new call abandons any open call with the same name.
  void send(Pending& pending, const Sent& call) const;
  /// Returns the request that lets the service handle the call.
  [[nodiscard]] Request request_for(ServerId node, const Pending& pending, std::size_t slot,
                                    bool may_stall) const;
  /// Without a reply, the service holds the call.
  void serve(Pending& pending, std::size_t slot, std::optional<std::uint64_t> reply) const;
  void fail(Pending& pending, std::size_t slot) const;
  /// Returns what the node learns when this call fails.
  [[nodiscard]] Request::Caller caller_of_failed(const OpenCall& call) const {
    const bool is_told = bounds_.has_rejections && call.phase == OpenCall::Phase::answered;
    return is_told ? Request::Caller::was_served : Request::Caller::waits;
  }
  void crash(Pending& pending) const;
  /// Advances the counters by a tick. Returns "" if the tick is allowed, or else the key of a bound
  /// that forbids it, or `unheard_ending`.
  [[nodiscard]] std::string_view tick(Pending& pending, bool has_due, bool is_late) const;

  /// Returns the body that tells the server of these endings. `names` has a name for each slot.
  [[nodiscard]] nlohmann::json body_for(const Endings& endings,
                                        std::span<const std::string> names) const;
  /// Returns the body that breaks a connection behind its node's back.
  [[nodiscard]] nlohmann::json body_of_break(const std::string& name) const;
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }

 private:
  // Frees the slot. An unserved call becomes an orphan, unless it only reads or no slot is free.
  void abandon(Pending& pending, std::size_t slot) const;
  void take_notice(Pending& pending, const Sent& notice) const;
  [[nodiscard]] int age_max_of(std::uint64_t body) const;
  [[nodiscard]] int first_age_of(std::uint64_t body, int clock_offset) const;
  template <class Visit>
  void for_each_number(Pending& pending, const Visit& visit) const;
  [[nodiscard]] bool is_read(const OpenCall& call) const;

  CallBounds bounds_;
  int age_max_;
  bool has_connections_;
  double tick_seconds_;
  std::vector<std::string> reads_;
  std::vector<std::string> names_;
  std::vector<std::uint64_t> data_;  // The datum of each name.
  std::size_t first_field_ = 0;
  std::deque<std::string> texts_;  // Owns the names of the fields.
};

/// Returns how the store names a connection among its `inputs` and `due`, as in "n1 c2".
[[nodiscard]] std::string name_of_connection(ServerId node, std::string_view call);

}  // namespace scrutineer::node
