#include "programs/confinement/confinement.h"

#include <cerrno>
#include <future>
#include <utility>

#include <fmt/format.h>
#include <linux/seccomp.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "model/kit/condition.h"
#include "programs/confinement/culprit.h"
#include "programs/confinement/held_call.h"
#include "programs/confinement/limits.h"

namespace scrutineer::node {
namespace {

void watch_descriptor(int events, int descriptor) {
  epoll_event wanted{EPOLLIN, {.fd = descriptor}};
  epoll_ctl(events, EPOLL_CTL_ADD, descriptor, &wanted);
}

std::string unconfined_text(std::string_view lack) {
  return fmt::format(
      "the kernel cannot confine your code ({}), so it could reach real servers and change real "
      "files; use Linux 5.13 or later with Landlock and seccomp, or accept that risk with {}=1 in "
      "the environment",
      lack, Confinement::risk_variable);
}

}  // namespace

Confinement::Confinement(Terms its_terms)
    : terms(std::move(its_terms)),
      events_(epoll_create1(EPOLL_CLOEXEC)),
      ending_(eventfd(0, EFD_CLOEXEC)) {
  if (events_ < 0 || ending_ < 0) throw std::system_error(errno, std::generic_category());
  watch_descriptor(events_, ending_);
  supervisor_ = std::thread([this] { supervise(); });
}

Confinement::~Confinement() {
  eventfd_write(ending_, 1);
  supervisor_.join();
  for (const int one : listeners_) close(one);
  close(ending_);
  close(events_);
}

void Confinement::start(FunctionRef<void()> spawn) {
  std::async(std::launch::async, [&] {
    std::vector<std::string> writable = terms.writable;
    writable.insert(writable.end(), {terms.temporary_folder, "/dev/null"});
    const KernelLimits limits = limit_this_thread(writable);
    if (limits.held_calls >= 0) {
      const std::lock_guard lock(mutex_);
      listeners_.insert(limits.held_calls);
      watch_descriptor(events_, limits.held_calls);
    }
    if (!limits.lack.empty() && !terms.accepts_risk)
      throw kit::Refusal(unconfined_text(limits.lack));
    spawn();
  }).get();
}

void Confinement::require_no_connection() {
  if (!has_refusal_) return;
  const std::lock_guard lock(mutex_);
  throw kit::Refusal(refusal_);
}

void Confinement::supervise() {
  while (true) {
    epoll_event event{};
    if (epoll_wait(events_, &event, 1, -1) < 1) continue;
    const int source = event.data.fd;
    if (source == ending_) return;
    const std::lock_guard lock(mutex_);
    if ((event.events & EPOLLIN) != 0) {
      answer(source);
    } else if ((event.events & EPOLLHUP) != 0) {  // The last process with this filter has ended.
      epoll_ctl(events_, EPOLL_CTL_DEL, source, nullptr);
      listeners_.erase(source);
      close(source);
    }
  }
}

void Confinement::answer(int held_calls) {
  seccomp_notif call{};
  if (ioctl(held_calls, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) return;
  const Destination destination = destination_of(call);
  // A process that was killed meanwhile has no memory to read.
  if (ioctl(held_calls, SECCOMP_IOCTL_NOTIF_ID_VALID, &call.id) != 0) return;
  using Kind = Destination::Kind;
  const bool is_unknown = destination.kind == Kind::unknown;
  if (destination.kind == Kind::server || (is_unknown && !terms.accepts_risk)) {
    if (has_refusal_.exchange(true)) return;
    refusal_ = is_unknown
                   ? unconfined_text("it does not let us read the addresses in its calls")
                   : fmt::format(
                         "{} tries to {}, but checked code cannot reach the real "
                         "world, and nothing was sent; {}",
                         end_and_name_culprit(held_calls, call), destination.purpose, terms.advice);
    return;
  }
  seccomp_notif_resp response{call.id, 0, -EACCES, 0};
  if (destination.kind == Kind::own) response = {call.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  ioctl(held_calls, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

}  // namespace scrutineer::node
