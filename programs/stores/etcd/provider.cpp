#include "programs/stores/etcd/provider.h"

#include <span>
#include <sstream>

#include "model/user_text.h"
#include "programs/stores/etcd/data.h"
#include "programs/stores/etcd/grpc_frames.h"
#include "programs/stores/etcd/messages.h"

namespace scrutineer::stores::etcd {
namespace {

using http::line_of;

// Clients compare this with their own. The behaviour is that of 3.4, with which tests compare it.
constexpr const char* server_version = "3.7.0";
constexpr std::string_view json_type = "application/json";

// Returns null for a method whose response depends on the data. Any password is right.
json fixed_response(std::string_view method, std::string_view address) {
  if (method == "Status") return {{"version", server_version}, {"leader", 1}, {"raftTerm", 2}};
  if (method == "Check") return {{"status", "SERVING"}};
  if (method == "Authenticate") return {{"token", "token"}};
  if (method != "MemberList") return {};
  const json urls = json::array({fmt::format("http://{}", address)});
  return {{"members", {{{"ID", 1}, {"name", "store"}, {"clientURLs", urls}}}}};
}

// One call of version 3. A call through the gateway has the stream 0.
struct Stream {
  struct Watch {
    json request;
    Number next;  // The events go on at this revision.
  };

  ConnectionId connection;
  int number;
  ServerId node;
  const Method* method;
  bool needs_leader = false;
  std::map<Number, Watch> watches = {};
  Number next_id = 0;
};

// A watch of version 2, which ends with its first event.
struct Wait {
  Tree::Request request;
  Number from;
};

class EtcdStore final : public Store {
 public:
  explicit EtcdStore(const Options& options) : data_(options), explains_(options.explains) {}

  json view() override { return data_.view(); }
  Grant grant() override { return data_.grant(); }
  json take(const json& request) override { return data_.take(request); }
  [[nodiscard]] std::unique_ptr<Store> copy() const override {
    return std::make_unique<EtcdStore>(*this);
  }

  [[nodiscard]] std::optional<Frame> frame_of(std::string_view written) const override {
    if (!GrpcFrame::begins(written)) return http::frame_of(written);
    const std::optional<GrpcFrame> frame = GrpcFrame::in(written);
    if (!frame) return {};
    return Frame{frame->size, frame->kind == "hello",
                 frame->kind != "cancel" && frame->kind != "close"};
  }

  [[nodiscard]] std::string label_of(ConnectionId /*connection*/,
                                     std::string_view bytes) const override try {
    if (GrpcFrame::begins(bytes)) {
      const GrpcFrame frame = GrpcFrame::in(bytes).value();
      if (frame.text.empty()) return "gRPC " + frame.kind;
      const Method& method = method_of(frame);
      return request_label(method.name, method.request_in_protobuf(frame.message));
    }
    const http::Request request = http::request_in(bytes).value();
    if (request.path.starts_with("/v3")) {
      const Method& method = Method::at(request.path);
      return request_label(method.name, messages_in(method, request.body).front());
    }
    std::string label = request.method + " " + request.path;
    for (const auto& pairs : {request.query, http::parameters_of(request.body)}) {
      for (const auto& [name, value] : pairs) label += fmt::format(" {}={}", name, value);
    }
    return printable(label);
  } catch (const std::exception&) {
    return "an unknown request";  // `serve` says what is wrong with it.
  }

  void serve(const Call& call) override try {
    if (GrpcFrame::begins(call.bytes))
      serve_frame(call, GrpcFrame::in(call.bytes).value());
    else
      serve_http(call, http::request_in(call.bytes).value());
    send_events();
  } catch (const json::exception& error) {
    throw kit::Refusal(fmt::format("a request to etcd is malformed: {}", printable(error.what())));
  }

  void close(ConnectionId connection) override {
    std::erase_if(streams_, [&](const auto& one) { return one.first.first == connection; });
    waits_.erase(connection);
  }

  void restart() override {
    streams_.clear();
    waits_.clear();
    data_.keys.restart();
  }

  // An election watches its session, and not its key. So an operator revokes the session.
  bool change(Change change) override {
    Keys& keys = data_.keys;
    if (change == Change::compaction)
      return std::exchange(keys.compacted, keys.revision()) < keys.revision();
    const ServerId holder = data_.grant().holder;
    const auto lease = std::ranges::find_if(keys.leases, [&](const auto& one) {
      return one.second.node == holder && !keys.keys_of(one.first).empty();
    });
    if (change != Change::deletion || lease == keys.leases.end()) return false;
    (void)data_.serve("LeaseRevoke", {{"ID", lease->first}}, no_server, 0);
    send_events();
    return true;
  }

  void advance(Time now) override {
    for (const auto& [id, one] : data_.keys.leases) {
      if (explains_ && one.end <= now)
        effects.notes.push_back(fmt::format("the lease {:x} of n{} expires", id, int{one.node}));
    }
    for (const auto& [key, one] : data_.tree.nodes) {
      if (explains_ && one.end && *one.end <= now)
        effects.notes.push_back(printable(key) + " expires");
    }
    data_.advance(now);
    send_events();
  }

  std::optional<Time> next_timer() override { return data_.next_timer(); }

 private:
  static const Method& method_of(const GrpcFrame& frame) {
    return Method::at(std::string_view(frame.text).substr(0, frame.text.find(' ')));
  }

  // The body of a stream may have several messages.
  static std::vector<json> messages_in(const Method& method, const std::string& body) {
    std::vector<json> all;
    std::istringstream rest(body.empty() ? "{}" : body);
    for (json one; all.empty() || (method.is_stream() && !(rest >> std::ws).eof());)
      rest >> one, all.push_back(method.request_in_gateway(one));
    return all;
  }

  // The parts of one reply leave together, and the first part names them.
  void send(ConnectionId connection, const std::string& bytes, std::string label = "",
            int grant = 0) {
    if (effects.outputs.empty() || effects.outputs.back().connection != connection ||
        (!label.empty() && !effects.outputs.back().label.empty()))
      effects.outputs.push_back({connection});
    Output& output = effects.outputs.back();
    output.bytes += bytes;
    output.grant = std::max(output.grant, grant);
    if (!label.empty()) output.label = std::move(label);
  }

  // ---- gRPC and HTTP

  void serve_frame(const Call& call, const GrpcFrame& frame) {
    if (frame.stream == 0) return send(call.connection, frame.bytes(), "OK");
    const std::pair key(call.connection, frame.stream);
    if (frame.kind == "open") {
      streams_.try_emplace(key, Stream{call.connection, frame.stream, call.node, &method_of(frame),
                                       frame.text.ends_with(" hasleader")});
    }
    const auto found = streams_.find(key);
    if (found == streams_.end()) return;  // The stream's end is on its way to the client.
    Stream& stream = found->second;
    bool is_open = frame.kind != "cancel";
    if (frame.kind == "close")
      is_open = goes_on_after_requests(stream);
    else if (is_open)
      is_open = serve_message(call, stream, stream.method->request_in_protobuf(frame.message));
    if (!is_open) streams_.erase(found);
  }

  void serve_http(const Call& call, const http::Request& request) {
    const std::string url = fmt::format("http://{}", call.address);
    const auto reply = [&](const std::string& body) {
      send(call.connection, http::response(200, json_type, body), "200");
    };
    if (request.path == "/v2/keys" || request.path.starts_with("/v2/keys/")) {
      serve_tree(call, Tree::Request(request));
    } else if (request.path == "/version") {
      reply(line_of({{"etcdserver", server_version}, {"etcdcluster", server_version}}));
    } else if (request.path == "/health") {
      reply(line_of({{"health", "true"}}));
    } else if (request.path == "/v2/machines") {
      reply(url);
    } else if (request.path == "/v2/members") {
      reply(line_of({{"members", {{{"id", "1"}, {"name", "store"}, {"clientURLs", {url}}}}}}));
    } else {
      Stream stream{call.connection, 0, call.node, &Method::at(request.path),
                    request.header("grpc-metadata-hasleader") == "true"};
      if (stream.method->is_stream()) send(call.connection, http::stream_head(200, json_type));
      const auto takes = [&](const json& one) { return serve_message(call, stream, one); };
      if (std::ranges::all_of(messages_in(*stream.method, request.body), takes) &&
          goes_on_after_requests(stream))
        streams_.insert_or_assign({call.connection, 0}, std::move(stream));
    }
    const bool is_done =
        !waits_.contains(call.connection) && !streams_.contains({call.connection, 0});
    effects.outputs.back().closes = is_done && !request.keeps_alive;
  }

  void respond(const Stream& stream, json response, int grant = 0) {
    response["header"] = {
        {"cluster_id", 1},
        {"member_id", 1},
        {"raft_term", 2},
        {"revision", response.contains("compact_revision") ? 0 : data_.keys.revision()}};
    const Method& method = *stream.method;
    send(stream.connection,
         stream.number > 0
             ? GrpcFrame{"message", stream.number, "", method.protobuf_of(response)}.bytes()
         : method.is_stream() ? http::chunk(line_of({{"result", gateway_form_of(response)}}))
                              : http::response(200, json_type, line_of(gateway_form_of(response))),
         explains_ ? response_label(method.name, response) : "OK", grant);
  }

  void finish(const Stream& stream, const Error* error = nullptr) {
    const int code = error == nullptr ? 0 : error->code;
    const std::string text = code == 0 ? "" : std::string("etcdserver: ") + error->what();
    const int status = code == Error::not_found             ? 404
                       : code == Error::failed_precondition ? 412
                       : code == Error::unavailable         ? 503
                                                            : 400;
    std::string bytes;
    if (stream.number > 0) {
      bytes = GrpcFrame{"status", stream.number, fmt::format("{} {}", code, text)}.bytes();
    } else if (stream.method->is_stream()) {
      const json details = {{"grpc_code", code}, {"http_code", status}, {"message", text}};
      bytes = (code == 0 ? "" : http::chunk(line_of({{"error", details}}))) + http::chunk("");
    } else if (code != 0) {
      bytes = http::response(status, json_type,
                             line_of({{"error", text}, {"message", text}, {"code", code}}));
    }
    send(stream.connection, bytes, text);
  }

  // ---- version 3

  // The client has sent its last message. Only a watch outlasts that.
  bool goes_on_after_requests(const Stream& stream) {
    if (stream.method->name != "Watch") finish(stream);
    return stream.method->name == "Watch";
  }

  // Returns whether the stream stays open.
  bool serve_message(const Call& call, Stream& stream, const json& request) try {
    const std::string& name = stream.method->name;
    if (call.is_rejected) reject(stream, request);
    if (name == "Watch")
      serve_watch(stream, request, call.is_rejected);
    else if (json fixed = fixed_response(name, call.address); !fixed.is_null())
      respond(stream, std::move(fixed));
    else
      serve_keys(call, stream, request);
    if (!stream.method->is_stream()) finish(stream);
    return stream.method->is_stream();
  } catch (const Error& error) {
    finish(stream, &error);
    return false;
  }

  // Throws the error that etcd gives while it elects a leader of its own, if the method has one.
  void reject(const Stream& stream, const json& request) {
    const std::string& name = stream.method->name;
    const char* const text = stream.needs_leader ? "no leader"
                             : name == "LeaseKeepAlive" || may_write(name, request)
                                 ? "request timed out"
                             : name == "Range" || name == "Txn" ? "leader changed"
                                                                : nullptr;
    if (text == nullptr) return;
    effects.has_rejected = true;
    throw Error(Error::unavailable, text);
  }

  void serve_keys(const Call& call, const Stream& stream, const json& request) {
    const std::string& name = stream.method->name;
    const Keys& keys = data_.keys;
    const std::size_t known = keys.history.size();
    json response = data_.serve(name, request, call.node, call.grant);
    respond(stream, std::move(response),
            name.starts_with("Lease") ? 0 : keys.fence.reached_by(call.node));
    for (const Entry& one : std::span(keys.history).subspan(known)) {
      if (one.exists()) effects.written.push_back(one.lease == 0 ? one.key : "(a session)");
    }
  }

  void serve_watch(Stream& stream, const json& request, bool is_rejected) {
    if (request.contains("progress_request")) return respond(stream, {{"watch_id", -1}});
    if (request.contains("cancel_request")) {
      const Number id = number_in(request["cancel_request"], "watch_id");
      if (stream.watches.erase(id) > 0) respond(stream, {{"watch_id", id}, {"canceled", true}});
    }
    if (!request.contains("create_request")) return;
    json watch = request["create_request"];
    if (watch.value("key", "").empty()) watch["key"] = std::string(1, '\0');
    const Span span = Span::of(watch);
    Number id = number_in(watch, "watch_id");
    if (!span.has(span.key) || (id != 0 && stream.watches.contains(id))) {
      return respond(stream,
                     {{"watch_id", -1},
                      {"created", true},
                      {"canceled", true},
                      {"cancel_reason", span.has(span.key)
                                            ? "mvcc: duplicate watch ID provided on the WatchStream"
                                            : "mvcc: watcher range is empty"}});
    }
    while (number_in(watch, "watch_id") == 0 && stream.watches.contains(id = stream.next_id++)) {
    }
    respond(stream, {{"watch_id", id}, {"created", true}});
    const Number revision = data_.keys.revision(), start = number_in(watch, "start_revision");
    // A rejected watch finds that the history has been compacted, as an operator may do at any
    // time.
    const Number compacted = is_rejected ? revision : data_.keys.compacted;
    if (start == 0 || start >= compacted) {
      stream.watches[id] = {std::move(watch), start == 0 ? revision + 1 : start};
    } else {
      effects.has_rejected |= is_rejected;
      stream.watches[id] = {std::move(watch), std::numeric_limits<Number>::max()};
      respond(stream, {{"watch_id", id}, {"canceled", true}, {"compact_revision", compacted}});
    }
  }

  void send_events() {
    const Keys& keys = data_.keys;
    for (auto& [key, stream] : streams_) {
      for (auto& [id, watch] : stream.watches) {
        if (watch.next > keys.revision()) continue;
        json events = keys.events(watch.request, std::exchange(watch.next, keys.revision() + 1));
        if (!events.empty())
          respond(stream, {{"watch_id", id}, {"events", std::move(events)}},
                  keys.fence.reached_by(stream.node));
      }
    }
    std::erase_if(waits_, [&](const auto& one) {
      const json event = data_.tree.event_for(one.second.request, one.second.from);
      if (!event.is_null())
        send(one.first, http::chunk(line_of(event)) + http::chunk(""), label_of_event(event));
      return !event.is_null();
    });
  }

  // ---- version 2

  static std::string label_of_event(const json& event) {
    return event.at("action").get<std::string>() + " " +
           printable(event.at("node").value("key", "/"));
  }

  void serve_tree(const Call& call, const Tree::Request& request) {
    Tree& tree = data_.tree;
    const auto headers = [&] {
      return fmt::format("X-Etcd-Cluster-Id: 1\r\nX-Etcd-Index: {}\r\n", tree.index);
    };
    if (request.watches()) {
      Number from = 0;
      std::istringstream(request.text("waitIndex")) >> from;
      waits_.insert_or_assign(call.connection, Wait{request, from == 0 ? tree.index + 1 : from});
      return send(call.connection, http::stream_head(200, json_type, headers()), "200");
    }
    // A plain read needs no leader.
    const bool is_rejected =
        call.is_rejected && (request.method != "GET" || request.is_on("quorum"));
    effects.has_rejected |= is_rejected;
    const auto [status, body] = is_rejected ? Tree::timeout() : tree.serve(request, call.node);
    if (request.method != "GET" && status < 300) effects.written.push_back(request.key);
    send(call.connection, http::response(status, json_type, line_of(body), headers()),
         fmt::format("{} {}", status,
                     status < 300 ? label_of_event(body) : body.value("message", "")));
  }

  Data data_;
  bool explains_;
  std::map<std::pair<ConnectionId, int>, Stream> streams_;
  std::map<ConnectionId, Wait> waits_;
};

class EtcdProvider final : public Provider {
 public:
  std::unique_ptr<Store> start(const Options& options) override try {
    return std::make_unique<EtcdStore>(options);
  } catch (const json::exception& error) {
    throw kit::Refusal(fmt::format(
        R"(the node program's answer to hello is wrong: {}; accepted: "etcd": {{"lease": KEY, )"
        R"("protects": PREFIX, "sessions": true, "epoch": NUMBER}})",
        printable(error.what())));
  }

  std::vector<std::string> assumptions(const Options& /*options*/) override {
    return {"etcd takes each call in one step, never loses a write, and gives no stale read",
            "etcd ends each lease on time, and those of one moment in the order of their ids"};
  }
};

}  // namespace

std::unique_ptr<Provider> make_provider() { return std::make_unique<EtcdProvider>(); }

}  // namespace scrutineer::stores::etcd
