// A trace as something to be told: lanes, moments and messages, in no protocol's terms.
//
// Every format of `formats/format_list.h` renders a story and nothing else; what knows a protocol
// (`traces/kit/story.cpp`) makes one. So a new format is one file, and a new protocol, or a lock
// service beside the servers, gets all formats at once.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/kit/links.h"
#include "properties/property.h"
#include "traces/explanation.h"
#include "traces/story/lease_timeline.h"
#include "traces/story/node_details.h"
#include "traces/value.h"

namespace scrutineer {

/// Somebody who acts or is acted on: a server, a lock service, a store, an operator.
struct Lane {
  std::string name;                 // "n1"; unique
  std::vector<std::string> fields;  // what is shown of it: "role", "term"
  /// If set, the lane has no short text of its own. Tables and diagrams then show this many fields
  /// at every change, and the others only when they change.
  std::optional<std::size_t> leading = {};
};

/// A lane at one moment. Its rank is 0 for a server as all begin, 1 for one that is on its way to
/// more, 2 for one that others heed; -1 for what is no server.
struct LaneState {
  std::vector<std::string> fields;  // a text for each field of the lane; "" for nothing
  std::string brief;                // all of it in a few characters: "C t1 >n1 {n1n2}"
  std::string tone;                 // its state in a word, if it has one; "down" for a server
  int rank = -1;                    // for colours: see below
  bool is_up = true;
  bool is_changed = false;             // since the moment before
  std::string text;                    // as `brief`, a little longer: "candidate t1 >n1 {n1 n2}"
  std::vector<std::string> lost = {};  // entries of its log, since the moment before: "1:n1"
  std::string change = {};             // see Lane::leading: "leader t1, heard {}"
  /// By field, at the last moment only: whether the property reads it. `change` then has it too.
  std::vector<bool> is_read = {};
  bool is_same_view = false;  // No visible field has changed, and `change` says only that.
};

/// A lost entry in a format that cannot strike it through: "~1:n1~".
[[nodiscard]] inline std::string struck_text(const std::string& entry) { return "~" + entry + "~"; }

/// A lane's text or brief, followed by what it has lost, each as `strike(entry)` writes it.
template <class Strike = decltype(struck_text)>
[[nodiscard]] std::string with_lost(std::string text, const std::vector<std::string>& lost,
                                    const Strike& strike = struck_text) {
  for (const std::string& entry : lost) text += " " + strike(entry);
  return text;
}

/// A message from its sending on. Moments are indices into Story::moments.
struct Transit {
  std::string text;      // "Answer t1 n2>n1"
  std::string label;     // without the lanes: "Answer t1"
  std::size_t from = 0;  // lanes
  std::size_t to = 0;
  std::size_t sent = 0;
  std::vector<std::size_t> resent;     // sent again while it was in flight
  std::vector<std::size_t> delivered;  // several times in a network that duplicates
  std::optional<std::size_t> lost;     // to a failed link or a crash; may be that of sending
  bool is_in_flight_at_end = false;    // never lost, and still there (or never delivered)
};

/// A client's write or read. Moments are indices into Story::moments.
struct ClientOperation {
  /// An open operation still waits at the end of the story. A crash of its node fails it.
  enum class Ending : std::uint8_t { open, succeeded, failed };
  std::size_t lane = 0;
  std::string label;  // "put a", "get a", or "get" without a result
  std::size_t begin = 0;
  std::size_t end = 0;  // It may equal `begin`.
  Ending ending = Ending::open;
  bool is_cited = false;  // The proof speaks of it.
};

enum class Standing { holds, violated, witnessed, open };  // open: a witness is still to come

struct Moment {
  std::string action;       // "Timeout(n1)"; "(initial)" for moment 0
  std::string action_kind;  // "Timeout"; empty for moment 0
  std::vector<NamedValue> parameters;
  std::optional<std::size_t> actor;  // lane; none for what happens to the network
  bool is_fault = false;             // crash, restart, partition
  bool is_folded = false;            // an idle tick, which the row of the next one may include
  std::vector<LaneState> lanes;      // one a lane
  // Indices into Story::transits: in flight after the step; and what the step did.
  std::vector<std::size_t> in_flight;
  std::vector<std::size_t> sent;
  std::vector<std::size_t> delivered;
  std::vector<std::size_t> lost;
  std::vector<std::pair<std::size_t, std::size_t>> failed_links;  // lanes from, to
  std::string failed_links_text;                                  // "{n1} {n2 n3}"; "" for none
  std::vector<std::string> remarks;   // "elected in term 1: n1 n3  <- more than one"
  std::vector<Standing> properties;   // one for each of Story::properties
  std::vector<NamedValue> variables;  // every variable of the model
  std::vector<std::string> log;       // the lines that a node program logged in this step
  std::vector<std::string> changes;   // of its state and disk: "state.votes: [] -> [n1]"
  // For the list of steps (`formats/text/steps.h`):
  std::string event;                // the action in plain words, "timeout"; empty: as `action`
  std::vector<std::string> twists;  // what is unusual about it: "with a failed write"
  std::optional<Site> site;         // where it has done the most
  std::vector<std::string> shown;   // the remarks that the reader has asked for

  /// Names the step in a table or a picture, whose lanes cannot show what happens to no node.
  [[nodiscard]] const std::string& caption() const {
    return actor || event.empty() ? action : event;
  }
};

/// A variable of the model and its type in Apalache's notation, "Int -> Set(Int)".
struct Variable {
  std::string name;
  std::string type;
};

/// The last steps of a story, which repeat for ever.
struct Loop {
  std::size_t from = 0;  // the moment that the last one is like
  std::string text;      // "steps 6 to 11 repeat for ever, each time 2 terms later"
};

struct Story {
  std::string program;      // "scrutineer 0.1.0"
  std::string model;        // "raft"
  std::string variant;      // printable
  std::string description;  // of the variant; may be empty
  std::string bounds;       // bounds, network and guards in force, one line
  std::string headline;     // what came of it; empty: what the standing of `property` says
  std::vector<NamedValue> settings;
  std::string property;  // the one that the trace decides
  PropertyKind kind = PropertyKind::invariant;
  std::string sentence;                 // what it says
  bool is_another = false;              // beside one of the same property: another way
  std::vector<std::string> properties;  // all whose standing the moments have, `property` first
  std::vector<PropertyKind> kinds;      // of `properties`, one each
  std::vector<Lane> lanes;
  std::string key;        // how to read a lane's text: "t1 term 1; ..."
  std::string brief_key;  // and its brief: "F follower, ...; t1 term 1; ..."
  std::vector<Variable> variables;
  std::vector<Moment> moments;  // at least the initial one
  std::vector<Transit> transits;
  std::vector<ClientOperation> operations;  // in the order of their beginnings
  std::optional<Loop> loop;
  std::size_t losses = 0;  // the last moments, as many, lose what is in flight: see `sequel.h`
  Explanation explanation;
  std::optional<LeaseTimeline> timeline;     // only a finding of a lease in real code has one
  bool is_of_code = false;                   // the rules are the user's real code, and not a model
  bool has_sites = false;                    // and that code names its lines
  std::vector<std::string> margins;          // what a sweep has found that the code survives
  std::vector<kit::LinkSet> failing_shapes;  // Each of these sets of links breaks the property.
  /// The nearest run that keeps the property (see Contrast), told the same way; at most one.
  std::vector<Story> passing;
  /// Writes the trace file that `replay` reads back. Most forms need none.
  std::function<std::string()> document;
  /// Only real code has details. They cost a replay of each node, and only a page shows them.
  std::function<DetailsOfSteps()> details = [] { return DetailsOfSteps(); };

  [[nodiscard]] std::size_t length() const { return moments.size() - 1; }
  [[nodiscard]] bool repeats(std::size_t moment) const { return loop && moment > loop->from; }
};

}  // namespace scrutineer
