#include "programs/stores/kubernetes/provider.h"

#include <mutex>

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/kubernetes/calls.h"
#include "programs/stores/kubernetes/server.h"
#include "programs/stores/websocket.h"

namespace scrutineer::stores::kubernetes {
namespace {

class ApiServer final : public Store {
 public:
  ApiServer(const Options& options, const json& own, std::span<const Manifest> manifests)
      : has_sockets_(options.use == Options::Use::sockets),
        calls_(options),
        server_(own, manifests, options.explains) {}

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
    return websocket::begins_with_frame(written) ? websocket::frame_of(written)
                                                 : http::frame_of(written);
  }
  [[nodiscard]] std::string label_of(ConnectionId /*connection*/,
                                     std::string_view request) const override {
    return websocket::begins_with_frame(request) ? websocket::label_of(request)
                                                 : server_.label_of(request);
  }
  void serve(const Call& call) override {
    if (!websocket::begins_with_frame(call.bytes)) return server_.serve(call, effects);
    std::optional<Output> reply = websocket::reply_to(call);
    if (reply && reply->closes) close(call.connection);
    if (reply) effects.outputs.push_back(*std::move(reply));
  }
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
  explicit ApiServers(std::filesystem::path folder) : folder_(std::move(folder)) {}

  std::unique_ptr<Store> start(const Options& options) override try {
    const json own = json::parse(options.greeting).at("kubernetes");
    return std::make_unique<ApiServer>(options, own, manifests_in(member_at(own, {"files"})));
  } catch (const json::exception& error) {
    throw kit::Refusal(
        fmt::format(R"(the node program's answer to hello is wrong: {}; accepted: "kubernetes": )"
                    R"({{"objects": {{PATH: OBJECT}}, "files": [PATH], "epoch": NUMBER}})",
                    printable(error.what())));
  }

  std::vector<std::string> assumptions(const Options& options) override {
    std::vector<std::string> all = {"only the nodes change objects, and no read is stale"};
    if (json::parse(options.greeting).at("kubernetes").contains("files"))
      all[0] = "no controller of Kubernetes runs, no webhook is called, and no read is stale";
    if (options.use == Options::Use::search)
      all.emplace_back("a stale version is refused, except that an orphan's may be accepted");
    return all;
  }

 private:
  // A definition may have megabytes, so it is read only once.
  const std::vector<Manifest>& manifests_in(const json& files) {
    const std::lock_guard lock(mutex_);
    const std::string key = files.dump();
    if (!manifests_.contains(key)) manifests_.emplace(key, read_manifests(folder_, files));
    return manifests_[key];
  }

  std::filesystem::path folder_;
  std::mutex mutex_;
  std::map<std::string, std::vector<Manifest>> manifests_;
};

}  // namespace

std::unique_ptr<Provider> make_provider(const std::filesystem::path& folder) {
  return std::make_unique<ApiServers>(folder);
}

}  // namespace scrutineer::stores::kubernetes
