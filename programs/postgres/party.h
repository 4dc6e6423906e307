// Answers the requests to the store, for a program that has `postgres` in its answer to hello. So
// the runtime of a language only needs the client's side (`docs/wire.md`). Begin reading here.
//
// party -> store -> engine -> database -> replay -> server
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/function_ref.h"
#include "programs/wire/child.h"

namespace scrutineer::postgres {

/// What all processes of one program share, above all the server. The class is thread-safe.
class Host {
 public:
  /// The paths of migrations begin at `folder`.
  explicit Host(std::filesystem::path folder);
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host();

  /// Returns a sentence for each statement that has failed each time under the settings of this
  /// `hello`, or under all settings if it is empty.
  [[nodiscard]] std::vector<std::string> failing_statements(const std::string& hello);

 private:
  friend class Party;
  class Setup;
  struct Shared;
  const std::unique_ptr<Shared> shared_;
};

/// The store of one process. Not thread-safe. The functions throw kit::Refusal.
class Party {
 public:
  /// `greeting` is the program's answer to `hello`. The host must outlive this object.
  Party(Host& host, const std::string& hello, const std::string& greeting);
  Party(const Party&) = delete;
  Party& operator=(const Party&) = delete;
  ~Party();

  /// These return what a report says about the store.
  [[nodiscard]] std::vector<std::string> assumptions() const;
  [[nodiscard]] std::vector<std::string> warnings() const;

  using AskProcess = FunctionRef<node::Process::Response(std::string_view, std::size_t)>;
  /// Answers the store's lines of the text, and passes the others on in one piece. `heed_limits`
  /// may throw. REQUIRES: each line ends in a newline.
  [[nodiscard]] node::Process::Response ask(std::string_view text, AskProcess ask_process,
                                            FunctionRef<void()> heed_limits);

 private:
  struct Position;
  [[nodiscard]] bool is_for_store(std::string_view line);
  [[nodiscard]] std::string answer(std::string_view line);

  Host::Shared& shared_;
  Host::Setup& setup_;
  const bool explains_;
  bool has_store_ = false;  // The latest `start` has begun the store, and not a node.
  const std::unique_ptr<Position> position_;
};

}  // namespace scrutineer::postgres
