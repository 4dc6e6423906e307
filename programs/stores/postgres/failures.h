// Finds the statements that fail each time, such as `NOW() + 30`. Code often drops such an error,
// and a check would then hold without having tested what the statement was meant to do.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "programs/stores/postgres/statements.h"

namespace scrutineer::postgres {

/// The class is thread-safe.
class Failures {
 public:
  /// `hello` names the settings under which the statement has run. An empty error is a success.
  void note(const std::string& hello, const std::string& sql, const Error& error);
  /// Reads the member `failed_sql` of a node's answer, which has the user's line.
  void read_place(std::string_view answer);
  /// Returns a sentence for each statement that has never succeeded. "" stands for any `hello`.
  [[nodiscard]] std::vector<std::string> sentences(const std::string& hello);

 private:
  using Failure = std::pair<std::string, std::string>;  // These are the message and the SQL.

  std::mutex mutex_;
  // The keys are the SQL without its literals, and the hello. The first success empties the value.
  std::map<std::string, std::map<std::string, Failure>> failures_;
  std::map<std::string, std::string> places_;
};

}  // namespace scrutineer::postgres
