#include "programs/stores/postgres/failures.h"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <re2/re2.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"

namespace scrutineer::postgres {
namespace {

// Correct code expects these errors: a rival has the row or the lock, the transaction has failed
// already, an object exists already, or the code's own trigger says no.
constexpr auto expected_codes = std::to_array<std::string_view>(
    {"23505", "23P01", "40001", "40P01", "55P03", "57014", "25P02", "42P05", "42P06", "42P07",
     "42701", "42710", "42723", "P0001"});

// Some drivers write the arguments into the SQL, and it is still one statement.
std::string without_literals(std::string sql) {
  static const RE2 literal(R"('[^']*'|\b\d+(\.\d+)?\b)", RE2::Latin1);
  RE2::GlobalReplace(&sql, literal, "?");
  return sql;
}

}  // namespace

void Failures::note(const std::string& hello, const std::string& sql, const Error& error) {
  if (!error.empty() && std::ranges::count(expected_codes, error.at("code")) > 0) return;
  const Failure failure = error.empty() ? Failure() : Failure(error.at("message"), sql);
  const std::string key = without_literals(sql);
  const std::lock_guard lock(mutex_);
  // The least one is kept, so that the order of the threads does not matter.
  Failure& known = failures_[key].try_emplace(hello, failure).first->second;
  known = std::min(known, failure);
}

void Failures::read_place(std::string_view answer) {
  if (answer.find(R"("failed_sql":)") == std::string_view::npos) return;
  const nlohmann::json all = nlohmann::json::parse(answer, nullptr, false);
  if (!all.is_object() || !all.contains("failed_sql") || !all["failed_sql"].is_object()) return;
  const std::lock_guard lock(mutex_);
  for (const auto& [sql, place] : all["failed_sql"].items()) {
    if (!place.is_string()) continue;
    std::string& known = places_.try_emplace(without_literals(sql), place).first->second;
    known = std::min(known, place.get<std::string>());
  }
}

std::vector<std::string> Failures::sentences(const std::string& hello) {
  const std::lock_guard lock(mutex_);
  std::set<std::string> all;
  for (const auto& [key, by_hello] : failures_) {
    std::set<Failure> failures;
    for (const auto& [its_hello, failure] : by_hello) {
      if (hello.empty() || its_hello == hello) failures.insert(failure);
    }
    if (failures.empty() || failures.contains({})) continue;
    const auto& [message, sql] = *failures.begin();
    const std::string place = places_.contains(key) ? " at " + places_[key] : "";
    all.insert(printable(fmt::format("the statement{} fails each time: {}; it is: {}", place,
                                     message, one_line(sql, 100))));
  }
  return {all.begin(), all.end()};
}

}  // namespace scrutineer::postgres
