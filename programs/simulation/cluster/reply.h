// Reads the answers of a simulated node.
//
// A search interns every view and body, because it meets them again. A simulation meets new ones
// for as long as it runs, so it keeps nothing, and scans each line without building a JSON tree.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checks/recovery/node_status.h"
#include "programs/rules/ballots.h"
#include "programs/rules/commits.h"
#include "programs/simulation/cluster/step.h"
#include "programs/wire/wire.h"

namespace scrutineer::simulation {

// All functions throw kit::Refusal for a member that the wire does not allow.

struct View {
  std::string text = "{}";
  std::string role = {};
  recovery::NodeStatus status = {};
  ServerId vote = no_server;
  std::vector<node::LogEntry> log = {};  // An entry has a hash in place of its datum.
  std::uint64_t log_start = 0;
  bool has_term = false, has_members = false;

  [[nodiscard]] static View of(std::string_view text);
  [[nodiscard]] node::Ballot ballot() const { return {status.term, vote}; }
  [[nodiscard]] node::LogView log_view() const { return {log, log_start, status.commit}; }
  /// Returns a text such as "candidate t7".
  [[nodiscard]] std::string summary() const;
};

/// The members of one answer, as JSON texts that point into its line. An absent member is empty.
struct Reply {
  std::string_view view, send, inputs, due, signals, next, timer, longest, now, skipped, gave_up,
      preempted, faults, disk, crash_points, exit, panic, bound, unsupported, clients, replies,
      spins, sockets, operations, running;
  std::string_view line;

  [[nodiscard]] static Reply of(std::string_view line);
  /// Returns the ballot that the step's messages announce (`programs/rules/announcements.h`).
  [[nodiscard]] node::Ballot announced_ballot(ServerId me, const node::Ballot& last) const;
  /// Returns the replies that the clients get. `crash_point` is the JSON of one, or is empty.
  [[nodiscard]] std::vector<node::ClientReply> replies_before(std::string_view crash_point) const;
};

/// An absent or null value gives 0, "" or an empty list. `name` is for the refusal.
[[nodiscard]] std::uint64_t number_in(std::string_view value, std::string_view name);
[[nodiscard]] std::string text_in(std::string_view value);
[[nodiscard]] std::vector<std::string> texts_in(std::string_view list);

/// Hashes the members that look like the type of a message, such as `type`, `Kind` or `MsgType`. A
/// wrong guess only makes faults and shrinking less effective.
[[nodiscard]] std::uint64_t kind_of_body(std::string_view body, int depth = 2);

}  // namespace scrutineer::simulation
