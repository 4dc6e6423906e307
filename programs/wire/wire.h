// Writes requests and validates answers in version 1 of the wire protocol (`docs/wire.md`).
// The files `docs/schemas/wire-*.json` describe each member.
//
// Any JSON that the program chooses freely, such as a message body, a disk or a member of its view,
// is interned as a kit::Datum. A *datum* in this layer is the number of the interned value. Two
// values have the same number exactly if they are equal, whatever the order of their members.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "model/kit/faults.h"
#include "model/servers.h"

namespace scrutineer::node {

/// Interns the JSON and returns its datum. The datum of null is 0.
[[nodiscard]] std::uint64_t number_of_json(const nlohmann::json& json);
/// Returns compact JSON text. Replaces invalid UTF-8 instead of throwing.
[[nodiscard]] std::string text_of_json(const nlohmann::json& json);
/// Returns the server with this name, such as 2 for "n2", or else `no_server`.
[[nodiscard]] ServerId server_named(std::string_view name, int servers = servers_max);
/// Turns a name into an identifier: "request-vote" becomes "request_vote".
[[nodiscard]] std::string identifier_of(std::string_view name);
/// Returns the body's `type` as an identifier, or "Message" if it has none.
[[nodiscard]] std::string type_of_body(const nlohmann::json& body);
/// Returns the body without its type and term, which traces show separately.
[[nodiscard]] nlohmann::json rest_of_body(nlohmann::json body);
/// Removes the members with these names, at any depth.
void leave_out(nlohmann::json& value, const std::set<std::string>& names);
/// Returns the beginning of a line, quoted and safe to print.
[[nodiscard]] std::string quoted_line(std::string_view line);

/// An answer to hello with an object of such a name lets Scrutineer play that store.
inline constexpr std::array<const char*, 5> hosted_stores = {"postgres", "redis", "kubernetes",
                                                             "etcd", "zookeeper"};

/// The service and the clock that a program declares in its answer to hello. The service has the
/// number `no_server`.
struct Environment {
  std::string service = {};  // The service's name, or empty if there is none.
  std::string tick = {};  // The length of a tick, such as "1s". Empty if the program has no time.
  /// Ages of calls are capped at this value. 0 means that the program needs no ages.
  int age_max = 0;
  std::vector<std::string> reads = {};  // The types of read-only calls, which never become orphans.
  /// Scrutineer plays the store on PostgreSQL, and each name of a call is a connection.
  bool has_connections = false;
  std::string hosted = {};   // Scrutineer plays this store, which is one of `hosted_stores`.
  bool has_sockets = false;  // A simulation runs whole clients of that store, on real timers.

  /// No call reaches this age under finite `max_delay` and `max_drift`, so this cap loses nothing.
  static constexpr int exact_ages = 511;

  /// Throws kit::Refusal if the answer to hello is invalid.
  [[nodiscard]] static Environment of(const nlohmann::json& greeting);
  [[nodiscard]] bool has_service() const { return !service.empty(); }
  [[nodiscard]] bool has_time() const { return !tick.empty(); }
  /// Says whether a fault that has these needs comes from this store or this clock.
  [[nodiscard]] bool meets(kit::Needs needs) const {
    using enum kit::Needs;
    return (needs == time && has_time()) || (needs == store && has_service()) ||
           (needs == timed_store && has_service() && has_time()) ||
           (needs == connections && has_connections);
  }
  /// Returns a node's name, such as "n2", or the service's name for `no_server`.
  [[nodiscard]] std::string name_of(ServerId party) const;
  /// Formats a number of ticks in the program's unit, as in "1500 ms".
  [[nodiscard]] std::string time_text(std::size_t ticks) const;
  /// A tick in an unknown unit counts as a second.
  [[nodiscard]] double tick_seconds() const;
  bool operator==(const Environment&) const = default;
};

struct Request {
  enum class Kind : std::uint8_t { start, input, deliver, tick, client };
  Kind kind = Kind::start;
  ServerId server = no_server;  // The node that starts, or the sender of the message.
  /// The datum of the disk, the input's name, the message body, or a client's whole request.
  std::uint64_t what = 0;
  /// Selects one variant of the kind `step_variant`, counting from 1. 0 is the plain step.
  std::size_t choice = 0;
  /// The datum of the service's name, if the service starts or is the sender.
  std::uint64_t service = 0;
  std::uint64_t call = 0;  // In a reply, this is the datum of the call's name.
  int age = 0;             // The age of a call or a reply, in ticks.
  kit::StepVariant step_variant = kit::StepVariant::delay;
  std::uint8_t taken = 0;  // Has a bit for each token of the node that still exists.
  /// A store with connections must know what its caller has done with a call since sending it.
  /// With `lets_stall`, the caller waits too, and the store may stop half way through the call.
  /// `was_served` tells a node that the store has not rejected the call which now fails.
  enum class Caller : std::uint8_t { waits, cancels, is_gone, lets_stall, was_served };
  Caller caller = Caller::waits;

  /// Returns the name of the party that starts, or of the sender.
  [[nodiscard]] std::string party() const;
  [[nodiscard]] std::vector<std::size_t> taken_numbers() const;
  /// Returns the request as JSON, without a newline. `text`, if given, is `what` as the program
  /// originally wrote it.
  [[nodiscard]] std::string line(bool is_replay = false, std::string_view text = {}) const;
  /// The inverse of `line`. Throws nlohmann's exceptions.
  [[nodiscard]] static Request of(const nlohmann::json& json);
  auto operator<=>(const Request&) const = default;
};

struct Sent {
  ServerId to = no_server;  // `no_server` marks a call to the service.
  std::uint64_t body = 0;
  std::string type = {};   // See `type_of_body`.
  std::uint64_t term = 0;  // The body's term, or 0 if it has none up to `term_limit`.
  std::string call = {};   // The name of the call, if the message is one.
};

/// A node's reply to a put or a get.
struct ClientReply {
  std::size_t client = 0;
  std::string value = {};  // A get has returned this.
  std::optional<std::string> error = {};
};

struct CrashPoint {
  std::size_t sent = 0;
  std::uint64_t disk = 0;
  std::size_t replied = 0;
};
inline constexpr std::size_t crash_points_max = 15;
/// A search tries at most this many variants of each kind for one step.
[[nodiscard]] constexpr std::size_t choices_max(kit::StepVariant one) {
  return one == kit::StepVariant::delay ? 32 : 8;
}
/// A unique value that a step has generated (`programs/cache/tokens.h`).
struct DrawnToken {
  std::size_t number = 0;
  std::vector<std::string> texts;
};
inline constexpr std::size_t tokens_max = 8;  // This limit applies to each node.

/// Returns the name of the input that delivers a signal, such as "(SIGTERM)".
[[nodiscard]] inline std::string input_of_signal(const std::string& name) {
  return "(" + name + ")";
}

/// An entry of a view's `log`.
struct LogEntry {
  std::uint64_t term = 0;
  /// The datum of the entry's `term` and `value`, or of the whole entry if it has no `value`.
  std::uint64_t entry = 0;
  bool operator==(const LogEntry&) const = default;
};
/// Returns the entries of a log, from a thread-safe cache. Vocabulary explains `is_literal`.
/// REQUIRES: the datum is the `log` of an answer without a fault.
[[nodiscard]] const std::vector<LogEntry>& log_of(std::uint64_t datum, bool is_literal = false);

inline constexpr std::uint64_t term_limit = (std::uint64_t{1} << 31U) - 1;

/// The text of a `state`, which many answers share, and its hashes (see Answer).
struct StateText {
  std::string text;
  std::uint64_t state = 0;
  std::uint64_t whole_state = 0;
  std::uint64_t key = 0;  // A hash of the text as the program wrote it.
};

struct Answer {
  // The answer's line. If `state_text` is set, the line has a one-character placeholder for the
  // state at `state_place`.
  std::string text;
  const StateText* state_text = nullptr;
  std::size_t state_place = 0;

  /// After a panic, the members that describe the step are unset.
  std::optional<std::string> panic = {};
  /// Says why the answer is invalid. The members that describe the step are then unset.
  std::string fault = {};
  bool is_unsupported = false;  // The fault comes from the program's member `unsupported`.
  bool is_end = false;          // We made up the panic, because the process died or hung.

  std::optional<std::uint64_t> state = {};         // The hash of the state.
  std::map<std::string, std::uint64_t> view = {};  // The datum of each member.
  /// Sorted by receiver, unless crash points make the original order matter.
  std::vector<Sent> sent = {};
  std::set<std::string> inputs = {};  // Includes the inputs in `due`.
  std::set<std::string> due = {};
  std::uint64_t disk = 0;
  std::vector<CrashPoint> crash_points = {};
  /// The number of variants of each kind that the step offers.
  kit::ByStepVariant<std::size_t> choices = {};
  std::string bound = {};  // Describes what a bound of the adapter has left out of this step.
  std::set<std::string> signals = {};  // The inputs of signals and operations (`operations.h`).
  /// Describes an orderly exit of the node. The answer then has no state or view.
  std::string exit = {};
  std::vector<DrawnToken> tokens = {};
  /// The tokens in the state and the disk. Only trace files set this.
  std::uint64_t recorded_tokens = 0;
  bool takes_clients = false;
  std::vector<ClientReply> replies = {};

  // ---- members that `effect` does not cover

  /// Says whether the call renews a lease, if the service knows that.
  std::optional<bool> renews = {};
  bool abandons = false;  // The step drops a call or a thread that real code would keep.
  std::uint64_t ran = 0;  // The datum of the executed blocks (`programs/cache/coverage.h`).
  /// The datum of the minimum values that the program requests for its own settings.
  std::uint64_t asks = 0;
  std::uint64_t fixed = 0;  // The datum of the choices that the step could not explore.

  // ---- members of the view that Scrutineer interprets

  std::string role = "none";
  std::uint64_t term = 0;  // It is capped at `term_limit`.
  ServerId voted_for = no_server;
  std::uint64_t log = 0;
  std::uint64_t log_start = 0;  // The number of entries that a snapshot has replaced.
  std::uint64_t commit = 0;

  // ---- hashes

  /// A hash of the step's result. Two answers agree if their effects are equal.
  std::uint64_t effect = 0;
  /// The hash of `state` before `leave_out` applies, or 0 if nothing is left out.
  std::uint64_t whole_state = 0;

  [[nodiscard]] std::string line() const;
  [[nodiscard]] std::vector<Sent> sent_by_receiver() const;
  /// Returns the datum of this member of the view, or 0 if it is absent.
  [[nodiscard]] std::uint64_t shown(const std::string& member) const {
    const auto found = view.find(member);
    return found == view.end() ? 0 : found->second;
  }
  [[nodiscard]] bool goes_on() const { return !panic && fault.empty(); }
  /// Returns whether the node still runs after this step.
  [[nodiscard]] bool leaves_it_up() const { return goes_on() && exit.empty(); }
};

/// The options for reading one program's answers.
struct Dialect {
  int servers = 0;
  std::set<std::string> left_out = {};  // Members with these names are removed from `state`.
  bool has_hashes = false;              // `state` is already a hash, as in a trace file.
  Environment environment = {};
  // The next three options enable further members of answers. The answer to hello sets them.
  bool has_events = false;
  std::string coverage = {};  // "go", "lcov", or empty if the program reports no coverage.
  bool has_clients = false;
  std::set<std::string> hidden = {};  // Reports leave these members out of messages.
  bool reads_log_start = true;        // See `Vocabulary::is_literal`.
};

/// Parses a line. Throws kit::Refusal, which quotes the line, unless it is a JSON object.
[[nodiscard]] nlohmann::json object_in(std::string_view line);
/// Interns a JSON text and returns its datum. REQUIRES: the text is a value from a line that
/// `object_in` accepts.
[[nodiscard]] std::uint64_t number_of_text(std::string_view text);
/// Returns the list `assumes`, `warns`, `hides` or `reads` of an answer to hello. Throws
/// kit::Refusal unless it is a list of strings.
[[nodiscard]] std::vector<std::string> texts_in(const nlohmann::json& greeting, const char* name);
/// Parses an answer, and throws like `object_in`. If `known` is given, it replaces the line's
/// state.
[[nodiscard]] Answer read_answer(std::string line, const Dialect& dialect,
                                 const StateText* known = nullptr);
/// Computes Answer::effect from the other members.
[[nodiscard]] std::uint64_t effect_of(const Answer& answer);
/// Returns the answer's `note` or `pause` as lines that are safe to print. Only traces read these
/// members, so Answer::effect ignores them.
[[nodiscard]] std::string note_in(const Answer& answer, const char* name);
/// Returns the `note` of a crash point as printable lines. Points count from 1, and 0 gives "".
[[nodiscard]] std::string note_on_crash(const Answer& answer, std::size_t point);
/// Adds `explain` to a hello request, which asks for the notes that only traces need.
[[nodiscard]] std::string explaining(std::string hello);
/// Returns the members of the answer that the wire defines.
[[nodiscard]] nlohmann::json defined_part(const Answer& answer, const Dialect& dialect);

/// Describes the first difference between a repaired program's answer and a recorded answer, or
/// returns "". Compares panics, replies, the members that both views have, and the receiver, type
/// and term of each message. The rest of a message may have random numbers.
[[nodiscard]] std::string visible_difference(const Answer& now, const Answer& old, bool only_view);
/// Describes the first difference, as in `view.term is 1 THEN, and 2 NOW`, or returns "".
[[nodiscard]] std::string first_difference(const nlohmann::json& one, std::string_view then,
                                           const nlohmann::json& other, std::string_view now);

}  // namespace scrutineer::node
