// One connection to the private server, through libpq.
//
// We load libpq when the first connection opens. Linking it would load two dozen libraries into
// every command, and would make PostgreSQL a requirement of the build.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::postgres {

using Oid = unsigned;
/// A value in PostgreSQL's text format, or nothing for NULL.
using Text = std::optional<std::string>;

struct Column {
  std::string name;
  Oid type = 0;
};

/// What one SQL statement has returned.
struct Result {
  std::optional<std::vector<Column>> columns = {};  // Most writes return none.
  std::vector<std::vector<Text>> rows = {};
  std::string tag = {};                           // A tag reads like "UPDATE 1".
  std::map<std::string, std::string> error = {};  // The keys are "code", "message" and so on.
  std::vector<Oid> parameters = {};               // Only a description has these types.
};

/// Looks for libpq in the system, and then in `folder`. Throws kit::Refusal.
void load_libpq(const std::filesystem::path& folder);

/// Not thread-safe. The functions throw kit::Refusal if the server is gone, or FullDisk.
class Connection {
 public:
  /// REQUIRES: libpq is loaded. The connection may have failed; see `problem`.
  Connection(const std::string& socket_folder, const std::string& user);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  /// Returns "" if the connection works.
  [[nodiscard]] std::string problem() const;
  [[nodiscard]] int pid() const;
  enum class Status : std::uint8_t { idle, busy, in_transaction, failed };
  [[nodiscard]] Status status() const;

  /// The text may have several statements.
  void send(const std::string& sql);
  /// The server infers each type that is missing or 0.
  void send(const std::string& sql, const std::vector<Text>& arguments, std::vector<Oid> types);
  /// Asks for the types of a statement's parameters and columns, without running it.
  void send_describe(const std::string& sql, const std::vector<Oid>& types);
  /// Returns the results of what was sent; nothing if the server needs longer than `patience`.
  [[nodiscard]] std::optional<std::vector<Result>> receive(std::chrono::microseconds patience);
  /// Like `receive`, for statements that wait for no lock.
  [[nodiscard]] std::vector<Result> await();
  /// Runs SQL of our own. Throws kit::Refusal if it fails.
  std::vector<Result> run(const std::string& sql);

 private:
  void require(bool has_worked) const;

  std::string folder_, parameters_;
  void* handle_;
  bool describes_ = false;
  std::vector<Result> received_;
};

/// No statement may compute for longer than this.
inline constexpr std::chrono::seconds statement_time_max{20};

/// Returns the text as a literal of SQL.
[[nodiscard]] std::string literal_of(const Text& text);

}  // namespace scrutineer::postgres
