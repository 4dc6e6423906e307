#include "programs/confinement/limits.h"

#include <array>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <system_error>

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace scrutineer::node {
namespace {

// Debian 12's headers end at version 2 of Landlock.
struct LandlockRuleset {
  std::uint64_t files = 0, network = 0, scopes = 0;
};
constexpr std::uint64_t landlock_truncate = 1U << 14U, landlock_signals = 1U << 1U;

// The next four functions return 0 or an error number.

int limit_writes(std::span<const std::string> writable) {
  const long version =
      syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
  if (version < 0) return errno;
  const std::uint64_t of_file =
      LANDLOCK_ACCESS_FS_WRITE_FILE | (version >= 3 ? landlock_truncate : 0);
  const std::uint64_t of_folder =
      of_file | LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |
      LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |
      LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO | LANDLOCK_ACCESS_FS_MAKE_BLOCK |
      LANDLOCK_ACCESS_FS_MAKE_SYM | (version >= 2 ? LANDLOCK_ACCESS_FS_REFER : 0);
  const LandlockRuleset handled{.files = of_folder, .scopes = version >= 6 ? landlock_signals : 0};
  const auto rules =
      static_cast<int>(syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0));
  if (rules < 0) return errno;
  for (const std::string& path : writable) {
    // If a path is missing, it stays forbidden.
    std::error_code missing;
    const landlock_path_beneath_attr rule{
        std::filesystem::is_directory(path, missing) ? of_folder : of_file,
        open(path.c_str(), O_PATH | O_CLOEXEC)};
    syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(rule.parent_fd);
  }
  const int error = syscall(SYS_landlock_restrict_self, rules, 0) == 0 ? 0 : errno;
  close(rules);
  return error;
}

// Under root, a leader could otherwise give this machine its virtual address.
int drop_network_right() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, 2> rights{};
  if (syscall(SYS_capget, &header, rights.data()) != 0) return errno;
  for (auto* const set : {&rights[0].effective, &rights[0].permitted, &rights[0].inheritable})
    *set &= ~(1U << CAP_NET_ADMIN);
  return syscall(SYS_capset, &header, rights.data()) == 0 ? 0 : errno;
}

// libseccomp's own loader keeps one listener for the whole process, but each program needs its own.
int load_filter(scmp_filter_ctx filter, int& held_calls) {
  const int file = memfd_create("filter", MFD_CLOEXEC);
  std::array<sock_filter, 256> code{};
  const ssize_t bytes =
      seccomp_export_bpf(filter, file) == 0 ? pread(file, code.data(), sizeof code, 0) : 0;
  close(file);
  const sock_fprog program{static_cast<std::uint16_t>(bytes / ssize_t{sizeof(sock_filter)}),
                           code.data()};
  // Without the second flag, older kernels slow the code down to guard it against speculation.
  held_calls = static_cast<int>(
      syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
              SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program));
  return held_calls < 0 ? errno : 0;
}

int hold_addressed_calls(int& held_calls) {
  static std::mutex mutex;  // libseccomp has global state.
  const std::lock_guard lock(mutex);
  const std::unique_ptr<void, void (*)(void*)> filter(seccomp_init(SCMP_ACT_ALLOW),
                                                      seccomp_release);
  int error = 0;
  const auto add = [&](std::uint32_t action, int call, std::initializer_list<scmp_arg_cmp> tests) {
    if (error == 0) {
      error = -seccomp_rule_add_array(filter.get(), action, call,
                                      static_cast<unsigned>(tests.size()), tests.begin());
    }
  };
  for (const int call : {SCMP_SYS(connect), SCMP_SYS(bind), SCMP_SYS(sendmsg), SCMP_SYS(sendmmsg)})
    add(SCMP_ACT_NOTIFY, call, {});
  add(SCMP_ACT_NOTIFY, SCMP_SYS(sendto), {{4, SCMP_CMP_NE, 0, 0}});
  // A socket of a later family can act without any address. Netlink's first protocol lists the
  // network's interfaces, and changes nothing without the right that `drop_network_right` takes.
  const std::uint32_t unsupported = SCMP_ACT_ERRNO(EAFNOSUPPORT);
  for (scmp_datum_t family = AF_INET6 + 1; family < AF_NETLINK; ++family)
    add(unsupported, SCMP_SYS(socket), {{0, SCMP_CMP_EQ, family, 0}});
  add(unsupported, SCMP_SYS(socket), {{0, SCMP_CMP_EQ, AF_NETLINK, 0}, {2, SCMP_CMP_NE, 0, 0}});
  add(unsupported, SCMP_SYS(socket), {{0, SCMP_CMP_GT, AF_NETLINK, 0}});
  // io_uring connects without any of these calls.
  add(SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(io_uring_setup), {});
  // Before version 3, Landlock lets this call empty any file.
  add(SCMP_ACT_ERRNO(EACCES), SCMP_SYS(truncate), {});
  // Landlock would allow these on any file. A copy within our own folders needs them to succeed, so
  // they do nothing. Debian 12 has no name for the last one.
  constexpr int fchmodat2 = 452;
  for (const int call :
       {SCMP_SYS(chmod), SCMP_SYS(fchmod), SCMP_SYS(fchmodat), SCMP_SYS(chown), SCMP_SYS(fchown),
        SCMP_SYS(lchown), SCMP_SYS(fchownat), SCMP_SYS(utime), SCMP_SYS(utimes),
        SCMP_SYS(futimesat), SCMP_SYS(utimensat), SCMP_SYS(setxattr), SCMP_SYS(lsetxattr),
        SCMP_SYS(fsetxattr), SCMP_SYS(removexattr), SCMP_SYS(lremovexattr), SCMP_SYS(fremovexattr),
        fchmodat2})
    add(SCMP_ACT_ERRNO(0), call, {});
  return error != 0 ? error : load_filter(filter.get(), held_calls);
}

}  // namespace

KernelLimits limit_this_thread(std::span<const std::string> writable) {
  KernelLimits limits;
  const auto note = [&](const char* name, int error) {
    if (error != 0) limits.lack = name + (": " + std::generic_category().message(error));
  };
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  note("capabilities", drop_network_right());
  note("Landlock", limit_writes(writable));
  note("seccomp", hold_addressed_calls(limits.held_calls));
  return limits;
}

}  // namespace scrutineer::node
