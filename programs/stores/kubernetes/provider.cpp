#include "programs/stores/kubernetes/provider.h"

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/kubernetes/calls.h"
#include "programs/stores/kubernetes/server.h"

namespace scrutineer::stores::kubernetes {
namespace {

class ApiServer final : public Store {
 public:
  explicit ApiServer(const Options& options)
      : has_sockets_(options.use == Options::Use::sockets),
        calls_(options),
        server_(json::parse(options.greeting).at("kubernetes"), options.explains) {}

  json view() override {
    if (!has_sockets_) return calls_.view();
    const Stored* const lock = server_.held_lock();
    return {{"holder", lock == nullptr ? json() : json(lock->holder)}};
  }
  Grant grant() override { return server_.grant(); }

  json take(const json& request) override { return calls_.take(request); }
  [[nodiscard]] std::unique_ptr<Store> copy() const override {
    return std::make_unique<ApiServer>(*this);
  }

  [[nodiscard]] std::optional<Frame> frame_of(std::string_view written) const override {
    return http::frame_of(written);
  }
  [[nodiscard]] std::string label_of(ConnectionId /*connection*/,
                                     std::string_view request) const override {
    return server_.label_of(request);
  }
  void serve(const Call& call) override { server_.serve(call, effects); }
  void close(ConnectionId connection) override { server_.close(connection); }
  void restart() override { server_.restart(); }
  bool change(stores::Change change) override { return server_.change(change, effects); }
  void advance(Time now) override { server_.advance(now, effects); }
  std::optional<Time> next_timer() override { return server_.next_timer(); }

 private:
  bool has_sockets_;
  Calls calls_;
  Server server_;
};

class ApiServers final : public Provider {
 public:
  std::unique_ptr<Store> start(const Options& options) override try {
    return std::make_unique<ApiServer>(options);
  } catch (const json::exception& error) {
    throw kit::Refusal(
        fmt::format(R"(the node program's answer to hello is wrong: {}; accepted: "kubernetes": )"
                    R"({{"objects": {{PATH: OBJECT}}, "epoch": NUMBER}})",
                    printable(error.what())));
  }

  std::vector<std::string> assumptions(const Options& options) override {
    std::vector<std::string> all = {"only the nodes change objects, and no read is stale"};
    if (options.use == Options::Use::search)
      all.emplace_back("a stale version is refused, except that an orphan's may be accepted");
    return all;
  }
};

}  // namespace

std::unique_ptr<Provider> make_provider() { return std::make_unique<ApiServers>(); }

}  // namespace scrutineer::stores::kubernetes
