#include "programs/stores/redis/comparisons.h"

namespace scrutineer::redis {
namespace {

// The arguments are the test, the value that it compares with, and then the rest of the command.
constexpr const char* set_script = R"(
  local old = redis.pcall('GET', KEYS[1])
  if type(old) == 'table' then return old end
  if (old == ARGV[2]) == (ARGV[1] == '=') then
    return redis.pcall('SET', KEYS[1], unpack(ARGV, 3))
  end
  for k = 4, #ARGV do
    if ARGV[k]:upper() == 'GET' then return old end
  end
  return false)";

constexpr const char* delete_script = R"(
  local old = redis.pcall('GET', KEYS[1])
  if type(old) == 'table' then
    return {err = 'ERR Key should be of string type if conditions are specified'}
  end
  return (old == ARGV[2]) == (ARGV[1] == '=') and redis.pcall('DEL', KEYS[1]) or 0)";

}  // namespace

Words with_comparison_as_script(Words command, const Installed& installed) {
  const bool is_set = command[0] == "SET";
  if (installed.release >= std::pair(8, 4) || (!is_set && command[0] != "DELEX")) return command;
  if (!is_set && command.size() == 2) return {"DEL", command[1]};
  Words test, rest;
  for (std::size_t k = 2; k < command.size(); ++k) {
    const std::string word = is_set && k == 2 ? "" : in_capitals(command[k]);
    if (word == "NX" || word == "XX") return command;
    if ((word == "IFEQ" || word == "IFNE") && test.empty() && k + 1 < command.size()) {
      test = {word == "IFEQ" ? "=" : "!=", command[++k]};
    } else {
      rest.push_back(command[k]);
    }
  }
  if (test.empty() || (!is_set && !rest.empty())) return command;
  Words script = {"EVAL", is_set ? set_script : delete_script, "1", command[1], test[0], test[1]};
  script.insert(script.end(), rest.begin(), rest.end());
  return script;
}

}  // namespace scrutineer::redis
