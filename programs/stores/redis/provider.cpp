#include "programs/stores/redis/provider.h"

#include <re2/re2.h>

#include "model/function_ref.h"
#include "programs/stores/redis/calls.h"
#include "programs/stores/redis/refusals.h"
#include "programs/stores/redis/sessions.h"
#include "programs/wire/reading.h"

namespace scrutineer::redis {
namespace {

using nlohmann::json;
using stores::Options;

Setup setup_of(const Options& options) try {
  const json own = json::parse(options.greeting).at("redis");
  Setup setup{{},
              {},
              own.value("epoch", Milliseconds{1'800'000'000}) * 1000,
              std::max<Milliseconds>(options.tick.count() / 1000, 1)};
  if (own.contains("lease")) setup.lease = own.at("lease").get<std::string>();
  if (own.contains("protects") && own.at("lease") != nlohmann::json(""))
    setup.protects = own.at("protects").get<std::string>();
  return setup;
} catch (const json::exception& error) {
  throw kit::Refusal(fmt::format(
      R"(the node program's answer to hello is wrong: {}; accepted: "redis": {{"lease": KEY, )"
      R"("protects": KEY, "epoch": NUMBER}})",
      printable(error.what())));
}

class RedisStore final : public stores::Store {
 public:
  RedisStore(Pool& pool, const Options& options)
      : calls_(pool, setup_of(options), options.use == Options::Use::search) {
    if (options.use == Options::Use::sockets)
      sessions_ = std::make_shared<Sessions>(pool, calls_.keyspace, effects, options.explains);
  }

  json view() override { return calls_.keyspace.view(); }
  stores::Grant grant() override { return calls_.keyspace.grant(); }
  json take(const json& request) override { return calls_.take(request); }
  [[nodiscard]] std::unique_ptr<Store> copy() const override {
    return std::make_unique<RedisStore>(*this);
  }

  [[nodiscard]] std::optional<stores::Frame> frame_of(std::string_view written) const override {
    static const RE2 greeting("HELLO|AUTH|SELECT|CLIENT|READONLY|CLUSTER");
    const std::optional<Command> request = command_in(written);
    if (!request) return std::nullopt;
    return stores::Frame{request->size, RE2::FullMatch(request->words[0], greeting)};
  }
  [[nodiscard]] std::string label_of(stores::ConnectionId /*connection*/,
                                     std::string_view request) const override {
    return label_of_command(command_in(request).value().words);
  }
  void serve(const stores::Call& call) override {
    refusing([&] { sessions_->serve(call); });
  }
  void advance(stores::Time now) override {
    refusing([&] { sessions_->advance(now); });
  }
  void close(stores::ConnectionId connection) override { sessions_->close(connection); }
  void restart() override { sessions_->restart(); }
  bool change(stores::Change change) override { return sessions_->change(change); }
  std::optional<stores::Time> next_timer() override { return sessions_->next_timer(); }

 private:
  static void refusing(FunctionRef<void()> work) try { work(); } catch (const Obstacle& obstacle) {
    throw kit::Refusal(printable(fmt::format("{}; {}", obstacle.what(), obstacle.advice)));
  }

  Calls calls_;
  std::shared_ptr<Sessions> sessions_;  // Only a store without it is copied.
};

class RedisProvider final : public stores::Provider {
 public:
  std::unique_ptr<stores::Store> start(const Options& options) override {
    return std::make_unique<RedisStore>(pool_, options);
  }

  std::vector<std::string> assumptions(const Options& /*options*/) override {
    return {"all clients reach one Redis server, which never loses a write or fails over",
            "no code depends on the order of the keys or of a set in Redis"};
  }

 private:
  Pool pool_;
};

}  // namespace

std::unique_ptr<stores::Provider> make_provider() { return std::make_unique<RedisProvider>(); }

}  // namespace scrutineer::redis
