#include "programs/cache/store_writes.h"

#include <re2/re2.h>

#include "programs/stores/postgres/scripts.h"
#include "programs/wire/reading.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;
using Targets = std::set<std::string>;

std::string text_at(const json& body, const char* name) {
  const json& value = member_of(body, name);
  return value.is_string() ? value.get<std::string>() : value.is_null() ? "" : value.dump();
}

// Each function adds the tables, keys or objects that a call writes. It returns false if it cannot
// tell.

bool add_tables(const std::string& sql, Targets& targets) {
  static const RE2 routine(R"(^(?:CALL|DO|EXECUTE) |\bSELECT (?:\* FROM )?(?:\w+ \. )?(\w+) \()"),
      built_in(
          "PG_.*|NOW|CLOCK_TIMESTAMP|COUNT|M(IN|AX)|EXISTS|COALESCE|EXTRACT|VERSION|"
          "CURRENT_.*|SET_CONFIG|DATETIME|JULIANDAY|UNIXEPOCH|STRFTIME");
  const std::string code = postgres::code_of(sql);
  // An advisory lock that outlasts its transaction is the lease itself.
  if (code.find("ADVISORY_LOCK") != code.npos) targets.insert("(a session)");
  targets.merge(postgres::tables_written_by(code));
  std::string name;
  return !RE2::PartialMatch(code, routine, &name) || RE2::FullMatch(name, built_in);
}

bool add_redis_keys(const std::string& command, const json& args, Targets& targets) {
  static const RE2 other(
      "H?GET.*|MGET|H?EXISTS|P?TTL|TYPE|TIME|PING|INFO|(UN)?WATCH|SCRIPT|CLIENT|"
      "PUBLISH|.*SUBSCRIBE|SELECT|KEYS|SCAN");
  if (args.empty() || RE2::FullMatch(command, other)) return true;
  if (!command.starts_with("EVAL")) {
    targets.insert(args[0].dump());
    return command != "MSET" || args.size() <= 2;
  }
  std::size_t keys = 0;
  if (!RE2::FullMatch(args[0].dump(), "\"(\\d+)\"", &keys) || keys >= args.size()) return false;
  for (std::size_t k = 1; k <= keys; ++k) targets.insert(args[k].dump());
  return keys > 0;
}

// These are the paths of etcd's version 2, of Consul, and of the API server of Kubernetes.
bool add_path(const json& body, Targets& targets) {
  static const RE2 written(R"(^/v2/keys/([^?]+)|^/v1/kv/([^?]+)|/namespaces/[^/]+/([^/?]+))");
  const std::string path = text_at(body, "path");
  if (text_at(body, "method") == "GET" || path.starts_with("/v1/session/")) return true;
  std::string key, entry, kind;
  if (!RE2::PartialMatch(path, written, &key, &entry, &kind)) return false;
  if (kind != "events") targets.insert(key + entry + kind);
  return true;
}

bool add_targets(const json& body, Targets& targets) {
  static const RE2 without_write(
      "Get|Watch|Poll|Delete|Grant|KeepAlive|Revoke|TimeToLive|Leases|Close|Break|UNWATCH|PING");
  const std::string type = text_at(body, "type");
  if (body.contains("sql")) return add_tables(text_at(body, "sql"), targets);
  if (body.contains("path")) return add_path(body, targets);
  if (RE2::FullMatch(type, without_write)) return true;
  if (type == "Txn" || type == "EXEC") {
    bool is_known = true;
    for (const char* list : {"then", "else", "commands"}) {
      for (const json& one : member_of(body, list)) is_known &= add_targets(one, targets);
    }
    return is_known;
  }
  if (member_of(body, "args").is_array()) return add_redis_keys(type, body["args"], targets);
  // In etcd, each candidate has a key of its own, which ends with its session.
  const std::string key = text_at(body, "key") + text_at(body, "name");
  targets.insert(type == "Put" && body.contains("lease") ? "(a session)" : key);
  return !key.empty();
}

}  // namespace

void StoreWrites::read(std::string_view requests) {
  constexpr std::string_view call = R"({"type":"deliver","src":"n)";
  constexpr std::size_t known_max = 100'000;
  for (std::size_t end = 0; !may_go_beyond_lease_ && end != requests.npos;
       requests.remove_prefix(end == requests.npos ? 0 : end + 1)) {
    const std::string_view line = requests.substr(0, end = requests.find('\n'));
    if (!line.starts_with(call) || line.ends_with(R"("replay":true})")) continue;
    // A simulation gives each request another seed.
    const std::string_view steady = line.substr(0, line.rfind(R"(,"seed":)"));
    const std::lock_guard lock(mutex_);
    if (known_calls_.size() == known_max) known_calls_.clear();
    if (!known_calls_.insert(std::hash<std::string_view>()(steady)).second) continue;
    const json request = json::parse(line, nullptr, false);
    if (!add_targets(member_of(request, "body"), targets_) || targets_.size() > 1)
      may_go_beyond_lease_ = true;
  }
}

void StoreWrites::note(const std::vector<std::string>& targets) {
  if (may_go_beyond_lease_ || targets.empty()) return;
  const std::lock_guard lock(mutex_);
  targets_.insert(targets.begin(), targets.end());
  if (targets_.size() > 1) may_go_beyond_lease_ = true;
}

std::string unchecked_fencing_text(const Environment& environment, const Code& code) {
  std::string text =
      "fencing is not checked, so an old leader's late write to the store would go unnoticed";
  const char* advice = "give the store's view the members term and write_term";
  if (environment.has_connections) {
    advice = "give the adapter's store a view that selects term and write_term";
  } else if (environment.hosted == "zookeeper" || code.language == "java") {
    return text;
  } else if (code.language == "go") {
    advice = "set Lease and Protected in sim.StoreOptions, which etcd and sim.UseStore take";
  } else if (code.language == "python") {
    advice = "pass protects= to the store, which Redis and SQLite take";
  }
  return text + "; to check it, " + advice;
}

}  // namespace scrutineer::node
