#include "programs/stores/redis/server.h"

#include <array>
#include <cerrno>
#include <sstream>

#include <fmt/format.h>
#include <re2/re2.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/surroundings.h"
#include "programs/wire/child.h"

namespace scrutineer::redis {
namespace {

using nlohmann::json;

constexpr int command_seconds_max = 20;

// The allocator's thread computes its deadlines from our clock, but waits by the real one. So it
// would spin whenever our clock is in the past.
constexpr const char* server_commands = R"sh(
exec "$@" "$programs" --port 0 --unixsocket socket --save '' --databases 256 --maxmemory 1gb \
  --enable-debug-command yes --sanitize-dump-payload yes --busy-reply-threshold 0 --hz 1 \
  --crash-log-enabled no --loglevel warning --jemalloc-bg-thread no
)sh";

// These commands reach the machine or a replica, or their replies differ from run to run.
constexpr std::string_view never =
    "-@admin -migrate -swapdb -wait -waitaof -spop -srandmember -hrandfield -zrandmember "
    "-randomkey -vrandmember -info -memory -object -lolwut -client|info -client|reply -acl "
    "-function|stats +role";
// `refusals.cpp` limits CONFIG to harmless settings.
constexpr std::string_view on_sockets = "+config|get +config|set";
// A state of a search has only the five plain types and the ttls of keys.
constexpr std::string_view in_searches =
    "-@blocking -@stream -@pubsub -@connection -@transaction -config -cluster -function -fcall "
    "-fcall_ro -script -move -copy -dump -restore -expiretime -pexpiretime -hexpire -hpexpire "
    "-hexpireat -hpexpireat -hgetex -hsetex +multi +exec +unwatch +ping +echo +publish "
    "+script|load "
    "+client|setname +client|setinfo";

// The arguments are the number of a database, and the names of keys.
constexpr const char* reading_script = R"lua(
local reads = {string = {'mget'}, hash = {'hgetall'}, list = {'lrange', 0, -1},
               set = {'smembers'}, zset = {'zrange', 0, -1, 'withscores'}}
local all = {}
redis.call('select', ARGV[1])
for k = 2, #ARGV do
  local kind = redis.call('type', ARGV[k]).ok
  local read = reads[kind]
  all[k - 1] = {kind, redis.call('pttl', ARGV[k]),
                read and redis.call(read[1], ARGV[k], unpack(read, 2)) or {}}
end
return all
)lua";

Words split(std::string_view text) {
  std::istringstream stream{std::string(text)};
  return {std::istream_iterator<std::string>(stream), {}};
}

Key key_of(const json& read) {
  Key key{read.at(0), read.at(2)};
  if (read.at(1) >= 0) key.left = read.at(1).get<Milliseconds>();
  if (key.type == "set") std::ranges::sort(key.parts);
  for (std::size_t k = 0; key.type == "zset" && k < key.parts.size(); k += 2)
    std::swap(key.parts[k], key.parts[k + 1]);  // ZADD takes the score first.
  return key;
}

Installed find_server() {
  using stores::Surroundings;
  const std::string& chosen = stores::surroundings.redis;
  std::vector<std::filesystem::path> programs = {chosen};
  std::istringstream path(chosen.empty() ? stores::surroundings.path + ":/usr/bin" : "");
  for (std::string one; std::getline(path, one, ':');) programs.emplace_back(one + "/redis-server");
  std::string found = chosen.empty() ? "it is not installed"
                                     : fmt::format("{} is {}, which is not a redis-server",
                                                   Surroundings::redis_variable, chosen);
  for (const std::filesystem::path& program : programs) {
    if (access(program.c_str(), X_OK) != 0 || !is_regular_file(program)) continue;
    // The program may be a link, whose name it reads.
    Installed one{absolute(program), "", {}};
    node::Process process({{one.program, "--version"}});
    const auto lines = process.ask("", std::chrono::seconds(10)).lines;
    if (lines.empty() || !RE2::PartialMatch(lines[0], R"(server v=((\d+)\.(\d+)\S*))", &one.version,
                                            &one.release.first, &one.release.second))
      continue;
    if (one.release.first >= 7) return one;
    found = fmt::format("{} has version {}", program.string(), one.version);
  }
  throw kit::Refusal(
      fmt::format("this check needs the server of Redis 7.0 or later, but {}. Install it with "
                  "'apt-get install redis-server', or set {} to the path of a redis-server",
                  printable(found), Surroundings::redis_variable));
}

}  // namespace

// ---- a connection

Connection::Connection(const std::filesystem::path& folder, bool& is_stuck)
    : is_stuck_(is_stuck), socket_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  sockaddr_un address{AF_UNIX, {}};
  (folder / "socket").native().copy(address.sun_path, sizeof address.sun_path - 1);
  const timeval limit{command_seconds_max, 0};
  setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  is_open_ = ::connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
}

Connection::~Connection() { close(socket_); }

void Connection::send(std::string_view bytes) {
  while (is_open_ && !bytes.empty()) {
    const ssize_t size = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    is_open_ = size >= 0 || errno == EINTR;
    if (size > 0) bytes.remove_prefix(static_cast<std::size_t>(size));
  }
}

bool Connection::receive(bool waits) {
  std::array<char, 16384> bytes;  // NOLINT(*-member-init)
  ssize_t size = 0;
  do {
    size = recv(socket_, bytes.data(), bytes.size(), waits ? 0 : MSG_DONTWAIT);
  } while (size < 0 && errno == EINTR);
  if (size == 0 || (size < 0 && errno != EAGAIN)) is_open_ = false;
  if (size > 0) received_.append(bytes.data(), static_cast<std::size_t>(size));
  return size > 0;
}

Value Connection::next() {
  do {
    if (std::optional<Value> value = value_in(received_)) {
      received_.erase(0, value->bytes.size());
      return *std::move(value);
    }
  } while (receive(true));
  is_stuck_ = true;
  throw kit::Refusal(is_open_ ? fmt::format("a command has kept Redis busy for {} s; if it is a "
                                            "script, mend its endless loop",
                                            command_seconds_max)
                              : "the private Redis server has ended a connection by itself");
}

std::vector<Value> Connection::arrived() {
  std::vector<Value> all;
  while (!received_.empty() || receive(false)) all.push_back(next());
  return all;
}

// ---- a server

Server::Server(Installed found) : installed(std::move(found)) {
  process_.start({"Redis", server_commands, "KILL"}, installed.program, [&]() -> std::int64_t {
    own_ = connect();
    if (!own_->is_open()) return 0;
    return std::stoll(ask({{"TIME"}}).at(0).get<std::string>());
  });
  // The server's own timers follow the real time, so we remove expired keys ourselves.
  ask({split("ACL SETUSER scrutineer on nopass ~* &* +@all"), split("HELLO 3 AUTH scrutineer any"),
       split("DEBUG PAUSE-CRON 1"), split("DEBUG SET-ACTIVE-EXPIRE 0"),
       split("CLIENT TRACKING ON BCAST NOLOOP")});
  limit_users();
}

void Server::limit_users() {
  for (const auto& [user, rules] : {std::pair("default", on_sockets), {"search", in_searches}}) {
    for (const std::string& rule :
         split(fmt::format("on nopass ~* &* +@all {} {}", never, rules))) {
      own_->send(bytes_of({"ACL", "SETUSER", user, rule}));
      (void)own_->next();  // A rule fails only if this version lacks its command.
    }
  }
}

std::unique_ptr<Connection> Server::connect() {
  return std::make_unique<Connection>(process_.folder(), is_stuck);
}

json Server::ask(const std::vector<Words>& commands) {
  std::string bytes;
  for (const Words& one : commands) bytes += bytes_of(one);
  own_->send(bytes);
  json reply;
  for (std::size_t count = 0; count < commands.size();) {
    Value value = own_->next();
    if (value.bytes.starts_with('>')) {
      has_flushed_ |= value.plain.at(1).is_null();
      for (const json& name : value.plain.at(1)) written_.insert(name.get<std::string>());
      continue;
    }
    reply = std::move(value.plain);
    if (reply.is_object()) {
      is_stuck = true;
      throw kit::Refusal(fmt::format("the private Redis server answers our {} with `{}`",
                                     commands[count][0], label_of_reply(reply)));
    }
    ++count;
  }
  return reply;
}

void Server::restore(const Keys& keys) {
  static const std::map<std::string, std::string> creating = {
      {"string", "SET"}, {"hash", "HSET"}, {"list", "RPUSH"}, {"set", "SADD"}, {"zset", "ZADD"}};
  static const RE2 database(R"(db(\d+):)");
  // The server may not yet have noticed the end of a connection that waits for a key.
  const std::string counts = ask({{"CLIENT", "KILL", "USER", "default"}, {"INFO", "keyspace"}});
  re2::StringPiece rest(counts);
  for (int number = 0; RE2::FindAndConsume(&rest, database, &number);) used_.insert(number);
  std::vector<Words> commands;
  for (const int number : used_)  // FLUSHALL takes milliseconds in Redis 8.
    commands.insert(commands.end(), {{"SELECT", std::to_string(number)}, {"FLUSHDB"}});
  commands.push_back({"ACL", "LOG", "RESET"});
  for (const auto& [name, key] : keys) {
    commands.push_back({"SELECT", std::to_string(name.second)});
    commands.push_back({creating.at(key.type), name.first});
    commands.back().insert(commands.back().end(), key.parts.begin(), key.parts.end());
    if (key.left) commands.push_back({"PEXPIRE", name.first, std::to_string(*key.left)});
  }
  ask(commands);
  written_.clear();
  has_flushed_ = false;
}

std::string Server::denied_command() {
  const json log = ask({{"ACL", "LOG", "1"}});
  if (log.empty()) return "";
  std::string name = in_capitals(*std::next(std::find(log[0].begin(), log[0].end(), "object")));
  std::ranges::replace(name, '|', ' ');
  ask({{"ACL", "LOG", "RESET"}});
  return name;
}

Keys Server::written_keys(const Keys& known, const std::set<int>& numbers) {
  if (std::exchange(has_flushed_, false)) {
    for (const auto& [name, key] : known) written_.insert(name.first);
  }
  const std::set<std::string> names = std::exchange(written_, {});
  Keys keys;
  if (names.empty()) return keys;
  for (const int number : numbers) {
    used_.insert(number);
    Words command = {"EVAL", reading_script, "0", std::to_string(number)};
    command.insert(command.end(), names.begin(), names.end());
    const json read = ask({command});
    for (std::size_t k = 0; const std::string& name : names)
      keys[{name, number}] = key_of(read.at(k++));
  }
  return keys;
}

// ---- the pool

Pool::Pool() : installed(find_server()) {}

std::shared_ptr<Server> Pool::lend() {
  std::unique_ptr<Server> server;
  if (const std::lock_guard lock(mutex_); !idle_.empty()) {
    server = std::move(idle_.back());
    idle_.pop_back();
  }
  if (server == nullptr) server = std::make_unique<Server>(installed);
  return {server.release(), [this](Server* lent) {
            std::unique_ptr<Server> returned(lent);
            const std::lock_guard lock(mutex_);
            if (!returned->is_stuck) idle_.push_back(std::move(returned));
          }};
}

}  // namespace scrutineer::redis
