// Answers the wire's requests to the store, for a program that lets Scrutineer play it. So the
// runtime of a language only needs the client's side. Its answer to hello has `service`, `tick`,
// `events`, and an object with the store's name. Each member of that object may be missing, and its
// `epoch` is the Unix time at which a run begins.
#pragma once

#include <map>
#include <mutex>

#include "model/function_ref.h"
#include "programs/stores/store.h"
#include "programs/wire/child.h"

namespace scrutineer::stores {

/// What all processes of one program share. It starts no server unless the program asks for one.
/// The class is thread-safe.
class Host {
 public:
  /// The paths in a store's options begin at `folder`.
  explicit Host(std::filesystem::path folder);
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host();

  /// REQUIRES: `greeting`, the answer to this `hello`, names a store.
  [[nodiscard]] Provider& provider_for(const std::string& greeting);
  /// See `Provider::failing_calls`.
  [[nodiscard]] std::vector<std::string> failing_calls(const std::string& hello);

 private:
  friend class Party;
  class Searched;

  const std::filesystem::path folder_;
  std::mutex mutex_;
  std::unique_ptr<Provider> provider_;
  std::map<std::string, std::unique_ptr<Searched>> searched_;  // The key is a hello.
};

/// `greeting` is the program's answer to `hello`.
[[nodiscard]] Options options_of(Options::Use use, std::string hello, std::string greeting);

/// The store of one process. Not thread-safe. The functions throw kit::Refusal.
class Party final : public node::StoreEnd {
 public:
  /// The host must outlive this object.
  Party(Host& host, const std::string& hello, const std::string& greeting);

  [[nodiscard]] node::Process::Response ask(std::string_view text, AskProcess ask_process,
                                            FunctionRef<void()> heed_limits) override;

  const Options options;
  Provider& provider;

 private:
  struct Known;
  friend class Host::Searched;

  [[nodiscard]] bool is_for_store(std::string_view line);
  [[nodiscard]] std::string answer(std::string_view line);

  Host::Searched& searched_;
  bool has_store_ = false;  // The latest `start` has begun the store, and not a node.
  Known* position_ = nullptr;
  std::unique_ptr<Store> simulated_;  // It only runs forward, and its states seldom repeat.
};

}  // namespace scrutineer::stores
