#include "programs/confinement/held_call.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <string_view>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/seccomp.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "model/user_text.h"

namespace scrutineer::node {
namespace {

// Python's launcher finds the template at such an address (sim/scripts/template.py), and libpq
// finds its own process (sim/stores/postgres/libpq.py).
constexpr std::string_view template_address = "@scrutineer-";

// The C library asks these services for users, hosts and logs, and does without them.
constexpr auto system_services =
    std::to_array<std::string_view>({"/run/nscd/", "/run/nslcd/", "/run/systemd/", "/run/samba/",
                                     "/run/avahi-daemon/", "/lib/sss/", "/dev/log"});

Destination local_destination(const sockaddr_storage& address, std::size_t size) {
  constexpr std::size_t begin = offsetof(sockaddr_un, sun_path);
  std::string path(reinterpret_cast<const char*>(&address) + begin, std::max(size, begin) - begin);
  if (path.starts_with('\0')) path[0] = '@';
  path.resize(std::strlen(path.c_str()));
  if (path.starts_with(template_address)) return {Destination::Kind::own};
  const std::string_view rest = std::string_view(path).substr(path.starts_with("/var/") ? 4 : 0);
  if (std::ranges::any_of(system_services, [&](auto one) { return rest.starts_with(one); }))
    return {Destination::Kind::probe};
  return {Destination::Kind::server, "connect to " + printable(path)};
}

Destination network_destination(const sockaddr_storage& address, std::size_t size) {
  std::array<char, NI_MAXHOST> host{};
  std::array<char, NI_MAXSERV> digits{};
  const int error = getnameinfo(reinterpret_cast<const sockaddr*>(&address),
                                static_cast<socklen_t>(size), host.data(), host.size(),
                                digits.data(), digits.size(), NI_NUMERICHOST | NI_NUMERICSERV);
  const std::string_view port = digits.data();
  // No server has port 0. The C library uses it to see which addresses have a route.
  if (error != 0 || port == "0") return {Destination::Kind::probe};
  if (port == "53") return {Destination::Kind::server, "look up the name of a host"};
  return {Destination::Kind::server, address.ss_family == AF_INET6
                                         ? fmt::format("connect to [{}]:{}", host.data(), port)
                                         : fmt::format("connect to {}:{}", host.data(), port)};
}

}  // namespace

bool read_memory(const seccomp_notif& call, std::uint64_t address, void* copy, std::size_t size) {
  const int memory = open(fmt::format("/proc/{}/mem", call.pid).c_str(), O_RDONLY | O_CLOEXEC);
  const bool has_any = pread(memory, copy, size, static_cast<off_t>(address)) > 0;
  close(memory);
  return has_any;
}

Destination destination_of(const seccomp_notif& call) {
  const auto& arguments = call.data.args;
  const std::size_t place = call.data.nr == SYS_sendto ? 4 : 1;
  std::uint64_t pointer = arguments[place], size = arguments[place + 1];
  if (call.data.nr == SYS_sendmsg || call.data.nr == SYS_sendmmsg) {
    msghdr message{};
    if (!read_memory(call, pointer, &message, sizeof message)) return {};
    pointer = reinterpret_cast<std::uintptr_t>(message.msg_name);
    size = message.msg_namelen;
    // No socket gets connected to the outside, so a message without an address stays inside.
    if (pointer == 0 && call.data.nr == SYS_sendmsg) return {Destination::Kind::own};
  }
  sockaddr_storage address{};
  size = std::min<std::uint64_t>(static_cast<socklen_t>(size), sizeof address);
  if (pointer == 0 || size == 0) return {Destination::Kind::probe};
  if (!read_memory(call, pointer, &address, size)) return {};
  if (address.ss_family == AF_NETLINK) return {Destination::Kind::own};
  const Destination destination = address.ss_family == AF_UNIX ? local_destination(address, size)
                                                               : network_destination(address, size);
  // A test for IPv6 binds a socket, and so does a server of metrics that an import starts.
  const bool is_probe = call.data.nr == SYS_bind && destination.kind == Destination::Kind::server;
  return is_probe ? Destination{Destination::Kind::probe} : destination;
}

}  // namespace scrutineer::node
