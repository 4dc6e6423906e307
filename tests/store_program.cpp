// Offers one of our stores on a real port, so that tests can send the same calls to it and to the
// real server.
//
//   scrutineer_store '{"redis": {}}'
//
// It prints its port on 127.0.0.1. A client that connects from 127.0.0.K is the node nK. Its clock
// stands still, and it answers each line of its input with a line:
//
//   advance MICROSECONDS    view    holder    restart    reject on|off
//
// With the program's request `hello` as a second argument, it instead answers the wire's requests
// to the store, as in a search.
#include <iostream>
#include <map>

#include <arpa/inet.h>
#include <poll.h>
#include <unistd.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "programs/stores/party.h"
#include "programs/stores/surroundings.h"

namespace scrutineer::test::of_store {
namespace {

class Listener {
 public:
  explicit Listener(stores::Store& store) : store_(store) {
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t size = sizeof address;
    auto* const plain = reinterpret_cast<sockaddr*>(&address);  // NOLINT(*-reinterpret-cast)
    if (bind(port_, plain, size) != 0 || listen(port_, 64) != 0) throw kit::Refusal("no port");
    getsockname(port_, plain, &size);
    std::cout << ntohs(address.sin_port) << '\n' << std::flush;
  }

  // Returns false at the end of the input.
  bool take_events() {
    std::vector<pollfd> ends = {{STDIN_FILENO, POLLIN, 0}, {port_, POLLIN, 0}};
    std::vector<stores::ConnectionId> ids;
    for (const auto& [id, one] : clients_)
      ends.push_back({one.socket, POLLIN, 0}), ids.push_back(id);
    poll(ends.data(), ends.size(), -1);
    for (std::size_t k = 0; k < ids.size(); ++k) {
      if (ends[k + 2].revents != 0 && clients_.contains(ids[k])) read_from(ids[k]);
    }
    if (ends[1].revents != 0) accept_one();
    std::string line;
    if (ends[0].revents == 0) return true;
    if (!std::getline(std::cin, line)) return false;
    std::cout << obey(line) << '\n' << std::flush;
    return true;
  }

 private:
  struct Client {
    int socket;
    ServerId node;
    std::string written = {};
    int grant = 0;
  };

  void accept_one() {
    sockaddr_in from{};
    socklen_t size = sizeof from;
    const int socket = accept(port_, reinterpret_cast<sockaddr*>(&from), &size);  // NOLINT(*-cast)
    clients_.emplace(++last_id_,
                     Client{socket, static_cast<ServerId>(ntohl(from.sin_addr.s_addr) & 7U)});
  }

  void read_from(stores::ConnectionId id) try {
    std::string bytes(65536, '\0');
    const ssize_t size = read(clients_.at(id).socket, bytes.data(), bytes.size());
    if (size <= 0) return end(id);
    clients_.at(id).written.append(bytes, 0, static_cast<std::size_t>(size));
    while (clients_.contains(id)) {
      Client& client = clients_.at(id);
      const std::optional<stores::Frame> frame = store_.frame_of(client.written);
      if (!frame) break;
      const std::string request = client.written.substr(0, frame->size);
      client.written.erase(0, frame->size);
      std::cerr << id << "> " << store_.label_of(id, request) << '\n';
      store_.serve({id, client.node, "store:1", request, client.grant, rejects_});
      send_outputs();
    }
  } catch (const kit::Refusal& refusal) {
    std::cerr << "refused: " << refusal.what() << '\n';
    end(id);
  }

  void end(stores::ConnectionId id) {
    forget(id);
    store_.close(id);
    send_outputs();
  }

  void forget(stores::ConnectionId id) { close(clients_.extract(id).mapped().socket); }

  void send_outputs() {
    for (const stores::Output& one : std::exchange(store_.effects, {}).outputs) {
      if (!clients_.contains(one.connection)) continue;
      Client& client = clients_.at(one.connection);
      std::cerr << one.connection << "< " << one.label << '\n';
      client.grant = std::max(client.grant, one.grant);
      send(client.socket, one.bytes.data(), one.bytes.size(), MSG_NOSIGNAL);
      if (one.closes) forget(one.connection);
    }
  }

  nlohmann::json obey(const std::string& line) {
    if (line == "view") return store_.view();
    if (line == "holder") return store_.grant().holder;
    if (line.starts_with("reject ")) rejects_ = line == "reject on";
    if (line == "restart") {
      store_.restart();
      while (!clients_.empty()) forget(clients_.begin()->first);
    }
    if (!line.starts_with("advance ")) return true;
    const stores::Time end = now_ + stores::Time(std::stoll(line.substr(line.find(' '))));
    while (now_ < end) {
      store_.advance(now_ = std::clamp(store_.next_timer().value_or(end), now_, end));
      send_outputs();
    }
    return true;
  }

  stores::Store& store_;
  const int port_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  std::map<stores::ConnectionId, Client> clients_;
  stores::ConnectionId last_id_ = 0;
  stores::Time now_{};
  bool rejects_ = false;
};

void answer_calls(stores::Provider& provider, const char* hello, const std::string& greeting) {
  using Use = stores::Options::Use;
  std::unique_ptr<stores::Store> store;
  for (std::string line; std::getline(std::cin, line);) {
    const nlohmann::json request = nlohmann::json::parse(line);
    const Use use = request.contains("seed") ? Use::ticks : Use::search;
    if (request.at("type") == "start")
      store = provider.start(stores::options_of(use, hello, greeting));
    std::cout << store->take(request) << '\n' << std::flush;
  }
}

}  // namespace
}  // namespace scrutineer::test::of_store

int main(int count, char** words) try {
  using namespace scrutineer;
  if (count < 2) throw std::runtime_error("expected the store's member of an answer to hello");
  const auto variable = [](const char* name) -> std::string {
    const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
    return value == nullptr ? "" : value;
  };
  stores::surroundings = {variable(stores::Surroundings::postgres_variable),
                          variable(stores::Surroundings::redis_variable), variable("PATH")};
  nlohmann::json greeting = {{"service", "store"}, {"tick", "1s"}, {"events", true}};
  greeting.update(nlohmann::json::parse(words[1]));
  stores::Host host("");
  if (count > 2) {
    test::of_store::answer_calls(host.provider_for(greeting.dump()), words[2], greeting.dump());
    return 0;
  }
  const auto store =
      host.provider_for(greeting.dump())
          .start(stores::options_of(stores::Options::Use::sockets,
                                    R"({"type":"hello","explain":true})", greeting.dump()));
  for (test::of_store::Listener listener(*store); listener.take_events();) {
  }
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
