// The wire of node programs, version 1: requests as lines, and answers as checked values.
// `docs/wire.md` has the format.
//
// Whatever JSON a program may choose (a body, a disk, a member of its view) becomes a kit::Datum.
// So two of them are equal exactly if their numbers are, in whatever order their members came.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "model/kit/step_variants.h"
#include "model/servers.h"

namespace scrutineer::node {

/// The number of this JSON as a datum; 0 for null.
[[nodiscard]] std::uint64_t number_of_json(const nlohmann::json& json);
/// JSON as the text of a file, or of a message. Never throws.
[[nodiscard]] std::string text_of_json(const nlohmann::json& json);
/// The server that has this name, "n2"; else `no_server`.
[[nodiscard]] ServerId server_named(std::string_view name, int servers = servers_max);
/// A name of the program's as an identifier: "request-vote" becomes "request_vote".
[[nodiscard]] std::string identifier_of(std::string_view name);
/// What a message with this body is called: an identifier.
[[nodiscard]] std::string type_of_body(const nlohmann::json& body);
/// The body without the type and the term that a message shows by itself.
[[nodiscard]] nlohmann::json rest_of_body(nlohmann::json body);
/// Removes the members with these names, at any depth.
void leave_out(nlohmann::json& value, const std::set<std::string>& names);
/// The beginning of a line, in quotes, and safe to print.
[[nodiscard]] std::string quoted_line(std::string_view line);

/// What the answer to hello adds to the nodes. The service has the number `no_server`.
struct Environment {
  std::string service = {};             // its name; empty if there is none
  std::string tick = {};                // how long one takes, as a text; empty if there is no time
  int age_max = 0;                      // greater ages count as this one; 0 if nobody asks for ages
  std::vector<std::string> reads = {};  // the types of the calls that leave no orphan

  /// A call cannot grow older within any finite `max_delay` and `max_drift`.
  static constexpr int exact_ages = 511;

  /// Throws kit::Refusal.
  [[nodiscard]] static Environment of(const nlohmann::json& greeting);
  [[nodiscard]] bool has_service() const { return !service.empty(); }
  [[nodiscard]] bool has_time() const { return !tick.empty(); }
  /// "n2", or the name of the service.
  [[nodiscard]] std::string name_of(ServerId party) const;
  /// So many ticks in the program's unit: "1500 ms".
  [[nodiscard]] std::string time_text(std::size_t ticks) const;
  bool operator==(const Environment&) const = default;
};

struct Request {
  enum class Kind : std::uint8_t { start, input, deliver, tick };
  Kind kind = Kind::start;
  ServerId server = no_server;  // who starts, or who has sent
  std::uint64_t what = 0;       // a datum: the disk, the name of the input, or the body
  std::size_t choice = 0;       // from 1 on: which `detour` of the step it takes
  std::uint64_t service = 0;    // the datum of its name, if it starts or has sent
  std::uint64_t call = 0;       // of a reply: the datum of the call's name
  int age = 0;                  // of a call or a reply
  kit::StepVariant step_variant = kit::StepVariant::delay;
  std::uint8_t taken = 0;  // a bit for each token of the node that still exists

  /// The name of whoever starts, or has sent.
  [[nodiscard]] std::string party() const;
  [[nodiscard]] std::vector<std::size_t> taken_numbers() const;
  /// Without the end of the line. `text` is `what` as the program wrote it, if that is known.
  [[nodiscard]] std::string line(bool is_replay = false, std::string_view text = {}) const;
  /// The inverse of `line`. Throws nlohmann's exceptions.
  [[nodiscard]] static Request of(const nlohmann::json& json);
  auto operator<=>(const Request&) const = default;
};

struct Sent {
  ServerId to = no_server;  // `no_server` for a call of the service
  std::uint64_t body = 0;
  std::string type = {};   // an identifier
  std::uint64_t term = 0;  // of the body, if it has one that is small
  std::string call = {};   // the name of a call
};

struct CrashPoint {
  std::size_t sent = 0;
  std::uint64_t disk = 0;
};
inline constexpr std::size_t crash_points_max = 15;
/// How many detours of one step a search tries.
inline constexpr kit::ByStepVariant<std::size_t> choices_max = {{32, 8, 8}};
/// What the wire calls a detour other than a delay: the members of `faults`, and the value of
/// `fail`.
inline constexpr kit::ByStepVariant<const char*> fault_names = {{"", "write", "dial"}};

/// See `tokens.h`.
struct DrawnToken {
  std::size_t number = 0;
  std::vector<std::string> texts;
};
inline constexpr std::size_t tokens_max = 8;  // of one node

/// The name of the input that delivers a signal: "(SIGTERM)".
[[nodiscard]] inline std::string input_of_signal(const std::string& name) {
  return "(" + name + ")";
}

/// An entry of a view's `log`.
struct LogEntry {
  std::uint64_t term = 0;
  std::uint64_t entry = 0;  // the datum of its term and value; without a value, of all of it
  bool operator==(const LogEntry&) const = default;
};
/// `is_literal`: see Vocabulary. REQUIRES: the datum is the `log` of an answer without a fault. Any
/// thread.
[[nodiscard]] const std::vector<LogEntry>& log_of(std::uint64_t datum, bool is_literal = false);

inline constexpr std::uint64_t term_limit = (std::uint64_t{1} << 31U) - 1;

/// The text of a `state`, which many answers share, and its hashes (see Answer).
struct StateText {
  std::string text;
  std::uint64_t state = 0;
  std::uint64_t whole_state = 0;
  std::uint64_t key = 0;  // a hash of the text as it is
};

struct Answer {
  // The line; if there is a `state_text`, the character at `state_place` stands for that.
  std::string text;
  const StateText* state_text = nullptr;
  std::size_t state_place = 0;

  std::optional<std::string> panic = {};  // with one, nothing below is set
  std::string fault = {};                 // why the answer makes no sense; the same holds then
  bool is_unsupported = false;  // the fault is the program's own word that it cannot go on
  bool is_end = false;          // the panic is the end of the process

  std::optional<std::uint64_t> state = {};         // a hash
  std::map<std::string, std::uint64_t> view = {};  // data
  std::vector<Sent> sent = {};        // by receiver, unless crash points give their order a meaning
  std::set<std::string> inputs = {};  // with the ones that are due
  std::set<std::string> due = {};
  std::uint64_t disk = 0;
  std::vector<CrashPoint> crash_points = {};
  kit::ByStepVariant<std::size_t> choices = {};  // how many detours the step could have taken
  std::string bound = {};                        // what the adapter has cut in this step
  std::set<std::string> signals = {};            // as inputs
  std::string exit = {};  // how the process has ended, as it may; there is no state or view then
  std::vector<DrawnToken> tokens = {};
  std::uint64_t recorded_tokens = 0;  // in a trace file: the ones that its state and disk hold
  // These are no part of the effect:
  std::optional<bool> renews = {};  // of a service that can tell a renewal
  bool abandons = false;            // the step drops a call or a thread, which real code would not
  std::uint64_t ran = 0;            // a datum: see `coverage.h`
  std::uint64_t asks = 0;           // a datum: the least values of the program's own settings
  std::uint64_t fixed = 0;          // a datum: the choices that the step could not explore
  // The members of the view that have a meaning:
  std::string role = "none";
  std::uint64_t term = 0;  // at most `term_limit`
  ServerId voted_for = no_server;
  std::uint64_t log = 0;
  std::uint64_t log_start = 0;  // how many entries a snapshot has replaced
  std::uint64_t commit = 0;

  std::uint64_t effect = 0;       // a hash of all that the wire defines
  std::uint64_t whole_state = 0;  // a hash of `state` with the members that are left out, if any

  [[nodiscard]] std::string line() const;
  /// The datum of this member of the view; 0 if it is absent.
  [[nodiscard]] std::uint64_t shown(const std::string& member) const {
    const auto found = view.find(member);
    return found == view.end() ? 0 : found->second;
  }
  [[nodiscard]] bool goes_on() const { return !panic && fault.empty(); }
  /// Whether the node has a local state after it.
  [[nodiscard]] bool leaves_it_up() const { return goes_on() && exit.empty(); }
};

/// How the lines of one program are read.
struct Dialect {
  int servers = 0;
  std::set<std::string> left_out = {};  // names of members that are no part of `state`
  bool has_hashes = false;              // `state` is its hash already, as in a trace file
  Environment environment = {};
  // An older program may have its own use for the members that these two switch on.
  bool has_events = false;
  std::string coverage = {};  // "go" or "lcov"; empty if it has none
};

/// Throws kit::Refusal, which quotes the line, unless it is a JSON object.
[[nodiscard]] nlohmann::json object_in(std::string_view line);
/// The number of the datum in this text. REQUIRES: it is a value of a line that `object_in` takes.
[[nodiscard]] std::uint64_t number_of_text(std::string_view text);
/// The `assumes`, `warns` or `hides` of an answer to hello. Throws kit::Refusal.
[[nodiscard]] std::vector<std::string> texts_in(const nlohmann::json& greeting, const char* name);
/// Throws as `object_in`. If the state is `known`, the line may have any value in its place.
[[nodiscard]] Answer read_answer(std::string line, const Dialect& dialect,
                                 const StateText* known = nullptr);
/// Returns what Answer::effect has to be, by the other members.
[[nodiscard]] std::uint64_t effect_of(const Answer& answer);
/// The answer's `note` or `pause`, as lines that are safe to print. Only traces read these, so they
/// are no part of the effect.
[[nodiscard]] std::string note_in(const Answer& answer, const char* name);
/// The `note` of a crash point, as such lines. Points count from 1, and the point 0 has no note.
[[nodiscard]] std::string note_on_crash(const Answer& answer, std::size_t point);
/// The same hello, which also asks for what only traces read.
[[nodiscard]] std::string explaining(std::string hello);
/// Returns the members of the answer that the wire defines.
[[nodiscard]] nlohmann::json defined_part(const Answer& answer, const Dialect& dialect);

/// The first difference between a repaired program's answer and a recorded one, in a panic, in the
/// messages, or in a member that both views have; empty if there is none.
[[nodiscard]] std::string visible_difference(const Answer& now, const Answer& old, bool only_view);
/// Returns `view.term is 1 THEN, and 2 NOW` of the first difference; empty if there is none.
[[nodiscard]] std::string first_difference(const nlohmann::json& one, std::string_view then,
                                           const nlohmann::json& other, std::string_view now);

}  // namespace scrutineer::node
