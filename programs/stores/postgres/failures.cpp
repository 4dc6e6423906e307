#include "programs/stores/postgres/failures.h"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"

namespace scrutineer::postgres {
namespace {

// Correct code expects these errors: a rival has the row or the lock, the transaction has failed
// already, an object exists already, or the code's own trigger says no.
constexpr auto expected_codes = std::to_array<std::string_view>(
    {"23505", "23P01", "40001", "40P01", "55P03", "57014", "25P02", "42P05", "42P06", "42P07",
     "42701", "42710", "42723", "P0001"});

}  // namespace

void Failures::note(const std::string& hello, const std::string& sql, const Error& error) {
  if (!error.empty() && std::ranges::count(expected_codes, error.at("code")) > 0) return;
  const std::string message = error.empty() ? "" : error.at("message");
  const std::lock_guard lock(mutex_);
  // The least message is kept, so that the order of the threads does not matter.
  std::string& known = messages_[sql].try_emplace(hello, message).first->second;
  known = std::min(known, message);
}

void Failures::read_place(std::string_view answer) {
  if (answer.find(R"("failed_sql":)") == std::string_view::npos) return;
  const nlohmann::json all = nlohmann::json::parse(answer, nullptr, false);
  if (!all.is_object() || !all.contains("failed_sql") || !all["failed_sql"].is_object()) return;
  const std::lock_guard lock(mutex_);
  for (const auto& [sql, place] : all["failed_sql"].items()) {
    if (!place.is_string()) continue;
    std::string& known = places_.try_emplace(sql, place).first->second;
    known = std::min(known, place.get<std::string>());
  }
}

std::vector<std::string> Failures::sentences(const std::string& hello) {
  const std::lock_guard lock(mutex_);
  std::set<std::string> all;
  for (const auto& [sql, by_hello] : messages_) {
    std::set<std::string> messages;
    for (const auto& [its_hello, message] : by_hello) {
      if (hello.empty() || its_hello == hello) messages.insert(message);
    }
    if (messages.empty() || messages.contains("")) continue;
    const std::string place = places_.contains(sql) ? " at " + places_[sql] : "";
    all.insert(printable(fmt::format("the statement{} fails each time: {}; it is: {}", place,
                                     *messages.begin(), one_line(sql, 100))));
  }
  return {all.begin(), all.end()};
}

}  // namespace scrutineer::postgres
