// A cluster of real nodes that only runs forward. It takes the steps that a driver or a replay
// chooses, and keeps the messages, the views and the violations.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "programs/simulation/cluster/connections.h"
#include "programs/simulation/cluster/overlap_watch.h"
#include "programs/simulation/cluster/processes.h"
#include "programs/simulation/cluster/property_watch.h"
#include "programs/simulation/cluster/setup.h"
#include "programs/simulation/cluster/spins.h"
#include "programs/simulation/cluster/stop_watch.h"

namespace scrutineer::simulation {

struct Message {
  ServerId from = no_server, to = no_server;  // A call to the store goes to `no_server`.
  std::string body = {};
  std::uint64_t kind = 0;                        // See `kind_of_body`.
  std::uint32_t key = 0, cause = 0, nth = 0;     // See Step.
  std::uint64_t call_id = 0;                     // The sender's number for a call to a peer, or 0.
  std::optional<std::size_t> reply_to = {};      // The message answers this call.
  std::string call_name = {}, store_reply = {};  // Only a call to the store has these JSON texts.
  Time sent{};
  int deliveries = 0;
  bool is_open = false;  // The sender waits for the reply to this call.
  bool is_answered = false;
  bool is_lost = false;
};

/// A node, or the store.
struct Party {
  View view;  // A node that is down shows the view with which it would start.
  bool is_up = false;
  std::string disk = "null";
  Time clock{};
  std::optional<Time> next_timer;  // This time is on the node's clock.
  std::uint32_t timer_key = 0;
  std::vector<std::string> inputs, due, signals, operations;
  std::vector<std::string> running;  // These operations have not returned.
  std::string stop_error;
  std::uint64_t writes = 0;                          // Only a step with a failed write counts them.
  std::map<std::uint32_t, std::uint64_t> preempted;  // The id of a step maps to its thread.
  std::vector<std::size_t> open_calls;               // These messages are calls to peers.
  node::Pending pending;  // The body of a call to the store is the index of its message.
  bool takes_clients = false;
  node::WaitingClients waiting;
  std::optional<Time> skew;  // The clock has been this far ahead since it began to run.
  std::string panic, last_exit;
  Spins spins;
  Time leads_since{}, left_office_at = Time::min();
  Time entered_work_at = Time::min(), worked_at = Time::min();
  bool succeeds_itself = false;   // This process has also won the election before its latest.
  bool works = false;             // A thread is inside the leader's work.
  bool has_led = false;           // The node has led since its last start.
  std::uint64_t last_change = 0;  // The last step that changed the view had this signature.
  Lengths longest;                // See `Cluster::longest`.
  Time paused{};                  // In ticks, a due timer has waited this long.
  bool has_failed_call = false;   // Only a run in ticks notes that.

  // ---- only a simulation with sockets has these members

  Time idle_until{};  // Until then, the node is down, has not begun, or lets its timers wait.
  Time resumes_at{}, next_input{};
  Time lag{}, frozen_until{};  // From the second time on, the clock is behind by the first.
  Time seen_at{};              // The view is as of this time.
  std::uint64_t automatic_steps = 0;
  bool is_stopped = false;  // It does not restart by itself.

  /// Returns whether a tick now would be a pause.
  [[nodiscard]] bool has_due() const { return is_up && !(due.empty() && preempted.empty()); }
};

/// One request with its answer, as a trace needs it.
struct Event {
  std::size_t step = 0;  // This is an index into `Cluster::steps`.
  ServerId party = no_server;
  std::string request = {}, answer = {}, view = {}, log = {};
  std::size_t crash_point = 0;
  bool is_preview = false;
  bool is_late = false;  // A timer of the node is overdue, as after a pause.
  node::Traffic traffic = {};
  std::string waits = {};  // A lease's leader then has this answer to the request `waits`.
};

struct Violation {
  std::size_t property = 0;  // This is an index into `Setup::watched`.
  std::size_t steps = 0;
  /// Describes the last step without names and numbers. Equal signatures suggest the same cause.
  std::uint64_t signature = 0;
  std::uint64_t delivery = 0;   // If that step is a delivery, this is its `Cluster::delivery_kind`.
  bool is_of_clients = false;   // Such a violation has no signature.
  bool has_time_fault = false;  // Only such a violation notes `Cluster::has_time_fault`.
  /// Hashes the faults so far that may tell two causes apart. Shrinking may drop them.
  std::uint64_t variety = 0;
};

/// Returns "node.go:31" for a text of `Cluster::waits`.
[[nodiscard]] inline std::string place_of_wait(const std::string& wait) {
  return wait.substr(0, wait.find(" waits"));
}

/// Counts the steps of peers at which time has gone wrong.
struct TimeFaults {
  int pauses = 0, clock_jumps = 0, slow_clocks = 0;

  [[nodiscard]] bool has_any() const { return pauses + clock_jumps + slow_clocks > 0; }
};

/// Not thread-safe. The functions throw kit::Refusal and WorkStopped.
class Cluster {
 public:
  /// The setup must outlive the cluster. No party runs yet.
  Cluster(const Setup& its_setup, const Deadline& deadline, Use use = Use::run);

  [[nodiscard]] bool allows(const Step& step) const;
  /// Returns whether the step was possible. `steps` then has it, without the twists that did not
  /// happen, and with a later time if its timer was not due.
  bool take(Step step);
  /// The node takes no more steps. This is not a step, so the run can no longer become a trace.
  void stop(ServerId i);
  /// From now on, calls and pauses may last any time, and no property is watched.
  void leave_bounds() { is_within_bounds_ = false; }

  /// With sockets: returns the step that comes next if no fault does. Its time may be the maximum.
  [[nodiscard]] Step next_automatic() const;
  /// The driver has declined the node's input, which then waits for a tick.
  void skip_input(ServerId i);
  /// Ends the node's only pause now, if it has one. Its step then has that shorter length.
  void shorten_pause(ServerId i);
  /// Counts the steps so far at this time, which is not in the past.
  [[nodiscard]] std::uint32_t steps_at(Time time) const {
    return time == instant_ ? steps_at_now_ : 0;
  }

  /// Both return texts with source lines. The second fires the timers that last over an hour.
  [[nodiscard]] std::vector<std::string> waits(ServerId i);
  std::vector<std::string> fire_long_timers(ServerId i);
  /// Returns 0 if the node is down, or does not count its threads.
  [[nodiscard]] std::int64_t threads(ServerId i);

  [[nodiscard]] const Party& operator[](ServerId i) const { return parties_[at(i)]; }
  [[nodiscard]] bool leads(ServerId i) const { return statuses[at(i)].leads(); }
  [[nodiscard]] std::vector<ServerId> leaders() const;
  /// Returns a sentence if each node with a whole client has exited, or else "". Early in a run
  /// without faults, that means that the adapter lacks something.
  [[nodiscard]] std::string crash_loop() const;
  /// Returns whether the nodes have exited so often before any election that none will come.
  [[nodiscard]] bool fails_each_start() const {
    return elections == 0 && exits >= 3 * setup.servers && !crash_loop().empty();
  }
  [[nodiscard]] std::uint64_t top_term() const;
  [[nodiscard]] bool is_within_bounds() const { return is_within_bounds_; }
  /// Returns whether `events` and `steps` have all that has happened.
  [[nodiscard]] bool can_become_trace() const { return records_ && !has_stopped_node_; }
  [[nodiscard]] bool is_over() const { return has_panic || !void_reason.empty(); }
  /// Once a rule about terms or logs is broken, a stuck cluster is only a consequence. But two
  /// leaders for ever are worse, so they still count.
  [[nodiscard]] bool is_damaged() const {
    return first_broken_rule() != nullptr && !setup.is_lease && (*this)[1].view.has_term;
  }
  /// Returns whether a driver has paused a node or made its clock wrong, or a call to a store has
  /// been slow. `time_faults` alone would also count a timer that is overdue for other reasons.
  [[nodiscard]] bool has_time_fault() const {
    const int drawn = faults[Fault::pause] + faults[Fault::clock_jump] + faults[Fault::slow_clock];
    return (drawn > 0 && time_faults.has_any()) || slow_calls() + paused_ticks + late_ticks > 0;
  }
  [[nodiscard]] int slow_calls() const {
    return connections ? connections->slow_calls : slow_ticks;
  }
  /// Returns the node's slowest call, its longest pause, or all that its clock has lost.
  [[nodiscard]] Time longest(Fault fault, ServerId i) const {
    return connections && fault == Fault::slow_call ? connections->slowest_call_of(i)
                                                    : (*this)[i].longest[fault];
  }
  [[nodiscard]] bool has_had_trouble(ServerId i) const {
    return connections ? connections->has_had_trouble(i) : (*this)[i].has_failed_call;
  }
  /// Returns whether the last step has brought a call to the store that may have changed it.
  [[nodiscard]] bool has_written() const {
    return connections ? steps.back().kind == Step::Kind::arrive && connections->has_written
                       : steps.back().kind == Step::Kind::serve;
  }
  /// Counts the messages, calls and dials.
  [[nodiscard]] std::uint64_t sent() const;
  /// Returns whether each node has last shown all servers as its members, or shows no members.
  [[nodiscard]] bool is_formed() const;
  /// Returns how many nodes may stay down, while each set of members that may be in force still has
  /// a majority.
  [[nodiscard]] int spare_nodes() const;
  /// Returns the first violation that is not about clients, or null.
  [[nodiscard]] const Violation* first_broken_rule() const;
  /// Hashes the kind of a message with the role of its receiver.
  [[nodiscard]] std::uint64_t delivery_kind(const Message& message) const;
  /// Returns the slot of a call to the store; nothing if the call has ended.
  [[nodiscard]] std::optional<std::size_t> slot_of(std::size_t message) const;

  const Setup& setup;
  Processes processes;
  Time now{};
  FaultCounts faults;  // The drivers count the faults that they cause.

  // ---- others only read these members

  Steps steps;
  std::optional<Connections> connections;  // Only a simulation with sockets has them.
  std::optional<OverlapWatch> overlaps;    // It judges `single_leader` if the setup has terms.
  StopWatch stops;
  std::deque<Message> messages;
  std::vector<Event> events;  // A cluster for `Use::run` records none.
  recovery::NodeStatuses statuses;
  node::Register clients;
  struct Result : node::Finished {
    ServerId node;
  };
  std::vector<Result> results;
  std::vector<Violation> violations;
  std::vector<std::size_t> witnessed;  // These are indices into `Setup::watched`.
  std::string void_reason;             // If set, this says what the runtime could not imitate.
  bool is_refused = false;             // That reason is the program's `unsupported`.
  bool has_panic = false;
  bool has_lost_state = false;  // A node without a disk has gone down.
  std::uint64_t requests = 0, elections = 0, leader_changes = 0;
  int exits = 0;
  std::uint64_t role_changes = 0;          // A new term counts too.
  ServerSet removed;                       // These nodes may have left the cluster at some time.
  ServerId standing_outsider = no_server;  // It has stood for election, and knew it was no member.
  bool has_had_operation = false;
  int slow_ticks = 0, paused_ticks = 0;  // A call or a due timer has waited for this many ticks.
  int late_ticks = 0;                    // A clock has missed this many ticks.
  TimeFaults time_faults;
  Time longest_timer{};
  Time changed_at{};  // A role or a term last changed at this time.
  /// The store's last step has accepted a write of this former leader, while another node leads.
  ServerId late_writer = no_server;
  Time jump_ends_at{};  // Until then, nodes sleep through a jump of time, and may overlap.

 private:
  [[nodiscard]] const node::CallRules& calls() const {
    return is_within_bounds_ ? setup.calls : setup.unbounded_calls;
  }
  [[nodiscard]] bool allows_delivery(std::size_t message) const;
  [[nodiscard]] bool allows_store_step(const Step& step) const;
  [[nodiscard]] bool tick_calls(ServerId i, const Step& tick, node::Pending& pending) const;

  // `requests.cpp` turns steps into requests.
  [[nodiscard]] std::string head_of_request(const Step& step);
  [[nodiscard]] std::string request_of(const Step& step);

  // `socket_steps.cpp` has these.
  [[nodiscard]] bool allows_trouble(const Step& step) const;
  [[nodiscard]] Time length_within_bounds(const Step& step) const;
  [[nodiscard]] std::string begin_trouble(const Step& step);
  void begin_socket_step(Step& step);
  void take_at_store(Step& step);
  void take_sockets(const Step& step, const Reply& reply);
  void refresh_views(ServerId changed);
  void heal();

  [[nodiscard]] std::string ask(ServerId party, const std::string& request);
  bool take_at_party(Step& step);
  void take_tick(const Step& tick);
  void note_slow_call(const Message& call);
  void note_clock(const Step& step);
  void note_request(const Step& step, bool is_held = false);
  void apply(Step& step, ServerId i, const Reply& reply);
  [[nodiscard]] bool ends_run(const Step& step, ServerId i, const Reply& reply);
  void read_outlook(Step& step, Party& party, const Reply& reply);
  void hear_replies(ServerId i, const std::vector<node::ClientReply>& replies,
                    std::string_view view);
  void post(const Step& step, std::string_view text);
  void call_store(std::size_t message);
  void close_calls(ServerId i, FunctionRef<bool(const Message&)> is_meant);
  void lose_messages_of(ServerId i);
  void go_down(const Step& step, std::string_view disk, bool has_sent);
  void show(const Step& step, ServerId i, std::string_view view, bool has_sent);
  void note_status(ServerId i);
  void note_members(ServerId i);
  void watch(const Step& step, const PropertyWatch::Change& change);

  const Deadline deadline_;
  const bool records_;
  std::array<Party, servers_max + 1> parties_;
  PropertyWatch watch_;
  std::vector<std::string> call_names_;  // The position of a name is its slot.
  std::uint32_t last_id_ = 0;
  std::uint64_t delivery_ = 0;  // The current step delivers a message of this kind.
  ServerId last_leader_ = no_server;
  bool is_within_bounds_ = true;
  bool has_stopped_node_ = false, has_formed_ = false;
  bool is_refreshing_ = false;
  std::uint32_t seed_ = 0;          // The automatic steps draw from this seed.
  Time instant_{}, wakes_at_{};     // At the second time, the leader wakes from a jump.
  std::uint32_t steps_at_now_ = 0;  // This many steps have had the time `instant_`.
};

/// Returns what a node waits for in a state of a search.
[[nodiscard]] std::vector<std::string> waits_after(const Setup& setup,
                                                   const node::Transition& history);

}  // namespace scrutineer::simulation
