// A real PostgreSQL behind the wire.
#pragma once

#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "programs/stores/party.h"
#include "tests/skipping.h"

namespace scrutineer::test::of_postgres {

using nlohmann::json;

// All cases share one server.
inline stores::Host& shared_host() {
  static stores::Host host("");
  return host;
}

// Each node has the one connection c1.
class PlayedDatabase {
 public:
  enum class Mode : std::uint8_t { search, simulation };

  explicit PlayedDatabase(const std::string& schema, Mode mode = Mode::search, int memory = 0,
                          const std::string& view = "", const std::string& migrations = "")
      : hello_(
            json{{"type", "hello"}, {"settings", {{"memory", memory}, {"case", ++count}}}}.dump()),
        party_(shared_host(), hello_,
               json{{"service", "store"},
                    {"tick", "1s"},
                    {"events", true},
                    {"postgres", {{"schema", schema}, {"view", view}, {"migrations", migrations}}}}
                   .dump()) {
    ask(mode == Mode::search ? R"({"type":"start","node":"store"})"
                             : R"({"type":"start","node":"store","seed":1})");
  }

  // Returns the rows, an error's code, "waits", "Lost", or why the statement is refused.
  std::string run(const std::string& node, const std::string& sql, const json& args = {},
                  const std::string& caller = "waits") {
    json body = {{"type", "Query"}, {"connection", "c1"}, {"sql", sql}};
    if (!args.is_null()) body["args"] = args;
    if (!sessions_[node].is_null()) body["session"] = sessions_[node];
    deliver(node, body, caller);
    if (last.contains("unsupported")) return last["unsupported"];
    if (!last.contains("send")) return "waits";
    const json& reply = last["send"][0]["body"];
    sessions_[node] = reply.value("session", json());
    if (reply.contains("error")) return reply["error"]["code"];
    if (reply.contains("unsupported")) return reply["unsupported"];
    return reply.contains("rows") ? reply["rows"].dump()
                                  : reply.value("tag", reply["type"].get<std::string>());
  }

  std::string stall(const std::string& node, const std::string& sql) {
    return run(node, sql, {}, "lets_stall");
  }

  void deliver(const std::string& node, const json& body, const std::string& caller = "waits") {
    ask(fmt::format(R"({{"type":"deliver","src":"{}","body":{},"caller":"{}"}})", node, body.dump(),
                    caller));
  }

  void tick(int ticks = 1) {
    for (int k = 0; k < ticks; ++k) ask(R"({"type":"tick"})");
  }

  [[nodiscard]] std::string due() const { return last.value("due", json::array()).dump(); }
  [[nodiscard]] std::vector<std::string> failing() const {
    return shared_host().failing_calls(hello_);
  }

  [[nodiscard]] std::string warnings() const {
    return json(party_.provider.warnings(party_.options)).dump();
  }

  json last;

 private:
  void ask(const std::string& line) {
    const auto no_process = [](std::string_view, std::size_t) { return node::Process::Response(); };
    last = json::parse(party_.ask(line + "\n", no_process, [] {}).lines.at(0));
  }

  static inline int count = 0;
  std::string hello_;
  stores::Party party_;
  std::map<std::string, json> sessions_;
};

inline bool lacks_postgres() {
  const bool lacks = run_shell("ls /usr/lib/postgresql/*/bin/initdb").exit_status != 0;
  if (lacks) report_missing("postgresql");
  return lacks;
}

inline bool has_part(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

}  // namespace scrutineer::test::of_postgres
