#include "programs/stores/postgres/backend.h"

#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "model/contract.h"
#include "model/kit/condition.h"
#include "programs/stores/postgres/protocol.h"

namespace scrutineer::postgres {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t idle_backends_max = 32;
// A backend that has written this much in one turn may have stopped at a full socket.
constexpr std::size_t block_size = 8192;

[[noreturn]] void throw_failure() {
  throw kit::Refusal("the private PostgreSQL server has failed: it has closed a connection");
}

}  // namespace

Backend::Backend(const Server& server, std::string its_startup)
    : startup(std::move(its_startup)), socket_(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  try {
    log_in(server);
  } catch (...) {
    close(socket_);
    throw;
  }
}

void Backend::log_in(const Server& server) {
  sockaddr_un address{AF_UNIX, {}};
  (server.folder() / ".s.PGSQL.5432").native().copy(address.sun_path, sizeof address.sun_path - 1);
  if (connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) throw_failure();
  send(socket_, startup.data(), startup.size(), MSG_NOSIGNAL);
  char last = 0;
  while (last != 'Z' && last != 'E') {
    pollfd end{socket_, POLLIN, 0};
    if (poll(&end, 1, -1) > 0 && read_all() == 0) throw_failure();
    for (std::string_view rest = received; const auto one = take_message(rest);) {
      last = one->type;
      if (last == 'K') pid_ = static_cast<int>(Fields{one->body}.number(4));
    }
  }
  greeting = std::exchange(received, {});
  if (last == 'E') return;
  auto& turns = server.turns().all;
  turn_ = std::ranges::find(turns, 0, [](const Turn& one) { return one.pid.load(); });
  SCRUTINEER_REQUIRES(turn_ != turns.end());
  for (sem_t* one : {&turn_->begin, &turn_->end}) sem_init(one, 1, 0);
  turn_->has_exited = false;
  turn_->pid = pid_;
  // The signal wakes the backend, which then finds its place and says when its alarm is due.
  signal(SIGALRM);
  if (!waits_for_end_of_turn()) throw_failure();
  (void)take_turn();
}

Backend::~Backend() {
  if (!has_ended()) {
    signal(SIGTERM);
    do {
      read_all();
      sem_post(&turn_->begin);
    } while (waits_for_end_of_turn() && !has_ended());
  }
  if (turn_ != nullptr) turn_->pid = 0;
  close(socket_);
}

std::size_t Backend::read_all() {
  const std::size_t before = received.size();
  std::array<char, block_size> block;  // NOLINT(*-member-init)
  for (ssize_t size = block_size; size == block_size;) {
    size = recv(socket_, block.data(), block.size(), MSG_DONTWAIT);
    if (size > 0) received.append(block.data(), static_cast<std::size_t>(size));
  }
  return received.size() - before;
}

bool Backend::waits_for_end_of_turn() {
  timespec end{};
  clock_gettime(CLOCK_REALTIME, &end);
  for (auto left = statement_time_max.count(); left > 0 && kill(pid_, 0) == 0; --left) {
    ++end.tv_sec;
    if (sem_timedwait(&turn_->end, &end) == 0) return true;
  }
  return sem_trywait(&turn_->end) == 0;
}

bool Backend::take_turn() {
  if (has_ended()) return false;
  turn_->has_run = false;
  for (bool goes_on = true; goes_on && !has_ended();) {
    const ssize_t sent =
        unsent.empty() ? 0
                       : send(socket_, unsent.data(), unsent.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent > 0) unsent.erase(0, static_cast<std::size_t>(sent));
    sem_post(&turn_->begin);
    if (!waits_for_end_of_turn()) {
      if (kill(pid_, 0) != 0) throw_failure();
      throw kit::Refusal(
          fmt::format("a statement has not ended within {} s", statement_time_max.count()));
    }
    goes_on = read_all() >= block_size || (sent > 0 && !unsent.empty());
  }
  return turn_->has_run || has_ended();
}

void Backend::signal(int number) {
  if (has_ended()) return;
  if (number == SIGALRM) turn_->alarm = 0;
  kill(pid_, number);
}

bool Backend::reset() {
  for (const std::string_view sql : {"ROLLBACK\0"sv, "DISCARD ALL\0"sv}) {
    received.clear();
    unsent = message('Q', sql);
    (void)take_turn();
  }
  const bool has_worked = std::exchange(received, {}).find("DISCARD ALL") != std::string::npos;
  // The server leaves its alarm set when a timeout is no longer needed.
  if (alarm() != 0) {
    signal(SIGALRM);
    (void)take_turn();
  }
  return has_worked && !has_ended() && alarm() == 0;
}

std::unique_ptr<Backend> BackendPool::take(const std::string& startup) {
  const auto found = std::ranges::find(idle_.rbegin(), idle_.rend(), startup,
                                       [](const auto& one) { return one->startup; });
  if (found == idle_.rend()) return std::make_unique<Backend>(server_, startup);
  std::unique_ptr<Backend> backend = std::move(*found);
  std::erase(idle_, nullptr);
  return backend;
}

void BackendPool::give_back(std::unique_ptr<Backend> backend) {
  if (!backend->reset()) return;
  if (idle_.size() == idle_backends_max) idle_.erase(idle_.begin());
  idle_.push_back(std::move(backend));
}

}  // namespace scrutineer::postgres
