#include "programs/stores/zookeeper/provider.h"

#include <cmath>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/stores/zookeeper/server.h"

namespace scrutineer::stores::zookeeper {
namespace {

using nlohmann::json;

struct Settings {
  std::string lease;  // The election's znodes are at or below this path. It may be empty.
  Time epoch;
  Time tick;
  bool explains;
};

Settings settings_of(const Options& options) {
  const auto wrong = [](std::string_view flaw) {
    return kit::Refusal(
        fmt::format(R"(the node program's answer to hello is wrong: {}; accepted: "zookeeper": )"
                    R"({{"lease": PATH, "epoch": NUMBER}})",
                    printable(flaw)));
  };
  try {
    const json own = json::parse(options.greeting).at("zookeeper");
    std::string lease = own.value("lease", "");
    if (!lease.empty() && lease[0] != '/')
      throw wrong(fmt::format("the path {} does not begin with a slash", lease));
    if (lease.size() > 1 && lease.ends_with('/')) lease.pop_back();
    return {lease, Time(std::llround(own.value("epoch", 1.8e9) * 1e6)), options.tick,
            options.explains};
  } catch (const json::exception& error) {
    throw wrong(error.what());
  }
}

class ZooKeeperStore final : public Store {
 public:
  explicit ZooKeeperStore(Settings settings)
      : settings_(std::move(settings)), server_(effects, settings_.epoch, settings_.explains) {}

  json view() override {
    const Grant now = grant();
    return {
        {"holder", now.holder == no_server ? json() : json(fmt::format("n{}", int{now.holder}))},
        {"ttl", (now.left.value_or(Time()) + settings_.tick - Time(1)) / settings_.tick}};
  }

  // The sequential znodes of one folder form one election. Any other ephemeral one may be a lock.
  Grant grant() override {
    Grant grant;
    std::set<std::string> elections;
    for (const auto& [path, one] : server_.tree.znodes) {
      if (!is_candidate(path, one)) continue;
      elections.insert(one.is_sequential ? parent_of(path) : path);
      grant.sessions.insert(server_.sessions.at(one.owner).node);
    }
    grant.is_ambiguous = elections.size() > 1;
    if (const Znode* const first = oldest_candidate()) {
      const Session& session = server_.sessions.at(first->owner);
      std::tie(grant.holder, grant.left) = std::pair(session.node, session.end - server_.now);
    }
    return grant;
  }

  // A search starts the store before any node can say that its client needs a simulation. So the
  // store of a search exists, but stays empty.
  json take(const json& request) override {
    if (request.at("type") != "deliver") return {{"state", json::object()}, {"view", view()}};
    throw kit::Refusal(
        "the node program sends a call to ZooKeeper; accepted: whole clients on sockets, which "
        "answer a search with unsupported and search_only");
  }
  [[nodiscard]] std::unique_ptr<Store> copy() const override {
    return std::make_unique<ZooKeeperStore>(settings_);
  }

  [[nodiscard]] std::optional<Frame> frame_of(std::string_view written) const override {
    return first_frame_in(written);
  }
  [[nodiscard]] std::string label_of(ConnectionId /*connection*/,
                                     std::string_view request) const override try {
    return zookeeper::label_of(request_in(request));
  } catch (const kit::Refusal&) {
    return "an unknown request";  // `serve` says what is wrong with it.
  }

  // A server without a quorum drops its connections, and has no error for it. So it rejects no
  // call.
  void serve(const Call& call) override {
    const std::string& lease = settings_.lease;
    for (const Event& one : server_.serve(call)) {
      if (one.type == Event::Type::children_changed) continue;
      effects.written.push_back(one.is_of_lasting_data ? one.path : "(a session)");
      effects.is_work |= one.is_of_lasting_data && !lease.empty() && !is_within(one.path, lease) &&
                         !is_within(lease, one.path);
    }
  }

  void close(ConnectionId connection) override { server_.close(connection); }
  void restart() override { server_.restart(); }

  // The usual recipes watch their session, and not their own znode. So an operator ends the
  // session.
  bool change(Change change) override {
    const Znode* const first = oldest_candidate();
    if (change != Change::deletion || first == nullptr) return false;
    server_.expire(first->owner);
    return true;
  }

  void advance(Time now) override { server_.advance(now); }
  std::optional<Time> next_timer() override { return server_.next_timer(); }

 private:
  [[nodiscard]] bool is_candidate(const std::string& path, const Znode& znode) const {
    return znode.owner != 0 && (settings_.lease.empty() || is_within(path, settings_.lease));
  }

  [[nodiscard]] const Znode* oldest_candidate() const {
    const Znode* oldest = nullptr;
    for (const auto& [path, one] : server_.tree.znodes) {
      if (is_candidate(path, one) && (oldest == nullptr || one.czxid < oldest->czxid))
        oldest = &one;
    }
    return oldest;
  }

  Settings settings_;
  Server server_;
};

class ZooKeeperProvider final : public Provider {
 public:
  std::unique_ptr<Store> start(const Options& options) override {
    return std::make_unique<ZooKeeperStore>(settings_of(options));
  }

  std::vector<std::string> assumptions(const Options& /*options*/) override {
    return {"ZooKeeper takes each call in one step, never loses a write, and gives no stale read",
            "ZooKeeper has a tickTime of 2 s, so a session lasts 4 to 40 s; it enforces no ACL",
            "a node that pauses still hears at once that ZooKeeper has ended its session"};
  }
};

}  // namespace

std::unique_ptr<Provider> make_provider() { return std::make_unique<ZooKeeperProvider>(); }

}  // namespace scrutineer::stores::zookeeper
