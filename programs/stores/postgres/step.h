// The steps of the store: a node's statement, the end of a connection, and a tick.
//
// The engine says what SQL does. This file adds what happens in time: the server's timeouts, its
// detection of deadlocks, and how long it keeps a session whose connection has broken.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "programs/stores/postgres/engine.h"
#include "programs/stores/postgres/ties.h"

namespace scrutineer::postgres {

struct StoreState {
  /// What the store knows of a connection beside the contents.
  struct Link {
    Milliseconds waited = 0;  // Its statement has waited this long, or its transaction has idled.
    int linger = 0;           // If positive, the connection is broken, and ends after these ticks.
    nlohmann::json reply = {};  // The next call gets this.
    bool is_due = false;        // That call has been waiting.
    bool operator==(const Link&) const = default;
  };
  Contents contents = {};
  std::map<std::string, Link> links = {};
  Ties ties = {};

  /// Returns the members `state`, `inputs` and `due` of an answer (`docs/wire.md`).
  [[nodiscard]] nlohmann::json members(bool has_state) const;
};

/// Takes one step. The functions throw kit::Refusal, and nlohmann's exceptions for a bad body.
class StoreStep {
 public:
  StoreStep(Engine& engine, const Timing& timing, StoreState before)
      : state(std::move(before)), engine_(engine), timing_(timing) {}

  /// REQUIRES: `request` is a `deliver` or a `tick` of the wire.
  void take(const nlohmann::json& request);

  StoreState state;
  nlohmann::json answer = nlohmann::json::object();  // It lacks the members about the state.
  nlohmann::json notes = nlohmann::json::array();
  /// Each statement that has finished in this step, with its error if it has one.
  std::vector<std::pair<std::string, Error>> statements;

 private:
  struct Refused {
    Effect effect;
  };

  void serve(const std::string& node, const nlohmann::json& request);
  void advance(Entry entry, const nlohmann::json& session, bool may_stall);
  void serve_orphan(const std::string& node, const nlohmann::json& body, const Entry& entry);
  void hear_endings(const std::string& node, const nlohmann::json& body);
  void break_connection(const std::string& connection, int linger);
  void tick();
  void heed_timeouts(const std::string& connection);

  void apply(const Entry& entry);
  void note_effect(const Entry& entry, const Effect& effect);
  void close(const std::string& connection);
  void abandon(const std::string& connection, int linger);
  void end_with(const std::string& connection, const Error& error);
  void limit_journal();
  [[nodiscard]] std::set<std::string> connections() const;
  [[nodiscard]] nlohmann::json session_of(const std::string& connection) const;

  Engine& engine_;
  const Timing& timing_;
};

/// Returns the members of an answer that refuse the check because of this effect.
[[nodiscard]] nlohmann::json refusal_for(const Effect& effect, std::string_view subject);

}  // namespace scrutineer::postgres
