// The nodes' connections to the store in a simulation with sockets, and the store itself.
//
// A connection has a queue of segments in each direction. A segment is a whole request or reply, or
// an event such as a dial. Its fate is decided when it is sent: the node's present `Trouble` may
// delay it, or let it break the connection. The user's bounds limit both.
//
// `max_delay` limits the time from a request to its reply or its failure. A dial, the greetings
// after it and the first real request share that time, and so do dials that fail in a row.
//
// On the wire, a program whose store we play offers this with `"sockets":true` in its answer to
// hello. Its processes then have SCRUTINEER_SOCKETS=1, real timers (`reply.h`) and no ticks. `now`
// is the same at all nodes unless a clock is slow. After `start`, a node may offer the input
// `begin`. Its view may depend on the time, so we send `wait` to read it anew.
//
// The node numbers its connections anew after each start. `sockets` in an answer lists what it has
// done with them, in order, as in {"socket":3,"event":"data","data":"2a31"}. Bytes are in hex.
//
//   dial        it connects to `address`. `keepalive` may say after how many microseconds of
//               silence its own TCP gives up an idle connection
//   keepalive   it changes that time after the dial; 0 means never
//   data        it writes these bytes. Writes never block
//   end         it closes the socket, also during the dial
//
// The request {"type":"socket","socket":3,"event":...} has one of these events:
//
//   open, refused    the dial has succeeded, or fails with ECONNREFUSED
//   data             these bytes arrive
//   end              the store has closed the connection, so a read meets its end
//   reset, timeout   the connection or the dial fails with ECONNRESET or ETIMEDOUT
#pragma once

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "programs/simulation/cluster/setup.h"
#include "programs/stores/store.h"

namespace scrutineer::simulation {

/// A segment needs this long in either direction, unless there is trouble.
inline constexpr Time usual_latency{250};

/// Not thread-safe. The functions throw kit::Refusal.
class Connections {
 public:
  /// The references belong to the cluster. Beyond the bounds, any number of calls may fail.
  Connections(const Setup& setup, bool explains, const Time& now, FaultCounts& faults,
              const bool& is_within_bounds);

  /// A step of the kind `arrive`, `receive` or `expire`, with its time.
  struct Due {
    Time time = Time::max();
    Step::Kind kind = Step::Kind::expire;
    ServerId node = no_server;
    int connection = 0;
  };
  void for_each_due(FunctionRef<void(const Due&)> visit) const;

  /// Takes the member `sockets` of a node's answer.
  void post(ServerId i, std::string_view sockets, bool leads);
  /// The first segment on its way to the store arrives there, or breaks the connection.
  void arrive(int connection, bool may_stall);
  /// Returns the beginning of the request that hands the node what has reached it.
  [[nodiscard]] std::string receive(int connection);
  /// Moves the store's clock to the present, and lets its timers fire.
  void expire();

  [[nodiscard]] bool allows(const Trouble& trouble, ServerId i) const;
  void begin(const Trouble& trouble, ServerId i);
  /// Ends all trouble. What was held up arrives now, and a dead connection fails now.
  void heal();
  /// The node's process has ended. Without a disk, it forgets the grants that it has heard of.
  void hang_up(ServerId i, bool has_disk);
  /// A node that waits for its own timer does not spin.
  void note_timer(ServerId i) {
    links_[at(i)].burst = 0;
    links_[at(i)].repeats.clear();
  }

  /// Returns the store's answer to its last step, as a trace has it.
  [[nodiscard]] std::string answer(bool is_late_write);
  /// Returns what has happened since the last call. Only `explains` records that.
  [[nodiscard]] node::Traffic take_traffic() { return std::exchange(traffic_, {}); }

  [[nodiscard]] bool has_trouble(ServerId i) const { return now_ < links_[at(i)].until; }
  /// Returns whether any call of the node has failed or has been held up, or is held up now.
  [[nodiscard]] bool has_had_trouble(ServerId i) const { return links_[at(i)].has_had_trouble; }
  [[nodiscard]] bool is_held_up(ServerId i) const;
  /// Returns whether anything is on its way from or to the node.
  [[nodiscard]] bool is_busy(ServerId i) const;
  /// Only a call that has taken effect or has got its answer counts, unless none may fail.
  [[nodiscard]] Time slowest_call_of(ServerId i) const { return links_[at(i)].slowest_call; }
  [[nodiscard]] stores::Grant grant() { return store_->grant(); }
  /// Returns what the latest `arrive` has brought to the store.
  [[nodiscard]] std::string served_call() const;
  [[nodiscard]] std::string_view served_bytes() const { return served_.second; }
  /// Counts the node's dials and requests.
  [[nodiscard]] std::uint64_t calls_of(ServerId i) const { return links_[at(i)].calls; }
  /// REQUIRES: the node has made a call.
  [[nodiscard]] std::string last_call_of(ServerId i) const;

  int slow_calls = 0;
  bool has_written = false;  // The latest `arrive` has changed the store, but is no work.
  /// If it is work, which a leader has sent, this is that node. See `Effects::is_work`.
  ServerId writing_leader = no_server;
  bool has_seen_work = false;
  std::string work_of_standby;  // If set, a node has done this work before it has ever led.
  std::string busy_call;        // If set, a node has repeated this call without a pause.
  std::string first_bytes;      // The newest connection that has carried any has begun with these.

 private:
  struct Segment {
    /// The wire has the same names, except that `open` goes to the store as a dial.
    enum class Kind : std::uint8_t { open, data, end, reset, refused, timeout };
    Kind kind = Kind::data;
    std::string bytes = {};
    bool is_greeting = false;
    bool gets_reply = true;
    int grant = 0;
    int number = 0;  // See `node::Traffic::Packet`.
    Time due{}, sent{};
    bool is_troubled = false;
    bool is_rejected = false;
    bool is_of_leader = false;
    /// When the segment is due, the connection ends with this event instead.
    std::optional<Kind> failure = {};
  };
  struct Connection {
    int id = 0;
    ServerId node = no_server;
    std::uint64_t socket = 0;
    std::string address = {};
    Time keepalive{};
    std::string written = {};  // This is the beginning of a request.
    std::deque<Segment> up = {}, down = {};
    std::optional<Time> waits_since = {};
    Time delay{};               // Trouble has held up its present call for this long.
    Segment last_request = {};  // The store has got this one last; it has no bytes.
    bool has_node = true;       // The node has not closed its end, or heard of the other end.
    bool has_store = true;
    bool is_dead = false;  // Nothing passes any more, and nobody is told.
  };
  struct Link {
    Trouble trouble;
    Time until{};
    int grant = 0;
    int burst = 0;  // The node has sent this many segments since its last timer.
    std::map<std::size_t, int> repeats;  // It counts the recent ones of each size.
    Time repeats_since{};
    bool has_failed_dial = false, has_had_trouble = false, leads = false, has_led = false;
    Time slowest_call{};
    Time written_at{};
    std::uint64_t calls = 0;
    int last_connection = 0;
    std::string last_request;
  };

  void dial(ServerId i, std::uint64_t socket, std::string address, Time keepalive);
  void write(Connection& connection, std::string_view bytes);
  void close(Connection& connection, Time delay);
  void send_up(Connection& connection, Segment segment, const std::string& label);
  void note_repeat(ServerId i);
  void note_effects(const Connection& connection, const Segment& request);
  void send_down(Connection& connection, Segment segment, const std::string& label);
  void decide(Connection& connection, Segment& segment, bool is_up, const Trouble& trouble,
              Time left);
  [[nodiscard]] Time delay_max(const Connection& connection, const Segment& segment) const;
  void note_delay(Connection& connection, const Segment& segment);
  void note_wait(const Connection& connection, Time wait);
  void fail(Connection& connection, Segment::Kind failure);
  void lose(std::deque<Segment>& segments);
  void collect_outputs();
  void forget_ended();
  bool spend(Fault fault);

  const Setup& setup_;
  const bool explains_;
  const Time& now_;
  FaultCounts& faults_;
  const bool& is_within_bounds_;
  const std::unique_ptr<stores::Store> store_;
  std::optional<Time> store_timer_;
  Time store_time_{}, down_until_{}, viewed_at_{};
  std::map<int, Connection> all_;
  std::array<Link, servers_max + 1> links_;
  int last_id_ = 0, last_packet_ = 0, newest_writer_ = 0;
  std::pair<int, std::string> served_;  // This has the connection, and the bytes of a request.
  node::Traffic traffic_;
};

}  // namespace scrutineer::simulation
