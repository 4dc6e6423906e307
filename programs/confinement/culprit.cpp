#include "programs/confinement/culprit.h"

#include <array>
#include <csignal>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <re2/re2.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "model/user_text.h"
#include "programs/confinement/held_call.h"

namespace scrutineer::node {
namespace {

std::string file_of_caller(const seccomp_notif& call, const char* name) {
  std::ostringstream text;
  text << std::ifstream(fmt::format("/proc/{}/{}", call.pid, name)).rdbuf();
  return text.str();
}

// Returns "" if the program itself has made the call.
std::string shared_library_of(const seccomp_notif& call) {
  // Further down, the stack would also have the remains of earlier calls.
  std::array<std::uint64_t, 128> words{call.data.instruction_pointer};
  std::uint64_t stack = 0;
  if (RE2::PartialMatch(file_of_caller(call, "syscall"), R"((\S+) \S+\n)", RE2::Hex(&stack)))
    read_memory(call, stack, &words[1], sizeof words - sizeof stack);
  const std::string maps = file_of_caller(call, "maps");
  const RE2 code(R"((?m)^(\w+)-(\w+) ..x.*/(.*)$)");
  for (const std::uint64_t word : words) {
    re2::StringPiece rest = maps;
    std::uint64_t begin = 0, end = 0;
    std::string name;
    while (RE2::FindAndConsume(&rest, code, RE2::Hex(&begin), RE2::Hex(&end), &name)) {
      // These libraries only pass a call on.
      if (word < begin || word >= end || RE2::PartialMatch(name, "^(ld|lib(c|pthread))[-.]"))
        continue;
      return RE2::PartialMatch(name, "[.]so") ? name : "";
    }
  }
  return "";
}

// Returns what the process prints at SIGQUIT, and kills it.
std::string last_stacks(int held_calls, const seccomp_notif& call) {
  pid_t process = 0;
  std::uint64_t caught = 0;
  if (!RE2::PartialMatch(file_of_caller(call, "status"), R"((?s)Tgid:\s(\d+).*SigCgt:\s(\w+))",
                         &process, RE2::Hex(&caught)))
    return "";
  std::string text;
  std::array<int, 2> ends{};
  if ((caught >> (SIGQUIT - 1U)) % 2 == 1 && pipe2(ends.data(), O_CLOEXEC) == 0) {
    seccomp_notif_addfd errors{call.id, SECCOMP_ADDFD_FLAG_SETFD,
                               static_cast<std::uint32_t>(ends[1]), STDERR_FILENO, 0};
    if (ioctl(held_calls, SECCOMP_IOCTL_NOTIF_ADDFD, &errors) >= 0) kill(process, SIGQUIT);
    close(ends[1]);
    constexpr int first_wait_ms = 3000, later_wait_ms = 300;
    constexpr std::size_t bytes_max = 1U << 20U;
    pollfd output{ends[0], POLLIN, 0};
    std::array<char, 4096> buffer{};
    while (text.size() < bytes_max &&
           poll(&output, 1, text.empty() ? first_wait_ms : later_wait_ms) > 0) {
      const ssize_t size = read(ends[0], buffer.data(), buffer.size());
      if (size <= 0) break;
      text.append(buffer.data(), static_cast<std::size_t>(size));
    }
    close(ends[0]);
  }
  kill(process, SIGKILL);
  return text;
}

struct Frames {
  std::string package, place;  // The innermost library, and the user's innermost line.
};

Frames frames_in(const std::string& stack, const std::string& standard_go) {
  const RE2 place(R"(([^/"(\s]+\.(?:go|py|java))(?::|", line )(\d+))");
  const RE2 package(R"(-packages/(\w+)|(?:/packages/\w+|/fd/3)/src/(\S+)/|/pkg/mod/([^@]+))");
  const RE2 not_users(R"(/src/scrutineer/|/lib/python3|_cgo_|at (scrutineer|jdk|java|sun)\.)");
  Frames found;
  std::istringstream lines(stack);
  for (std::string line, file, number; found.place.empty() && std::getline(lines, line);) {
    if (!RE2::PartialMatch(line, place, &file, &number) || line.starts_with(standard_go)) continue;
    if (std::string python, go, module; RE2::PartialMatch(line, package, &python, &go, &module)) {
      if (found.package.empty()) found.package = python.append(go).append(module);
    } else if (!RE2::PartialMatch(line, not_users)) {
      found.place = fmt::format("{}:{}", file, number);
    }
  }
  return found;
}

// Each thread has a paragraph. Go looks up a name in a goroutine of its own, which shows
// nobody, so the second pattern finds the goroutine that waits for it.
Frames frames_of_caller(const std::string& stacks) {
  std::string standard_go = "\n";
  RE2::PartialMatch(stacks, R"((\t/.*/src/)runtime/proc\.go)", &standard_go);
  for (const char* const mark :
       {R"((?m)^(Current thread|"main"|runtime\.cgocall|syscall\.(connect|send)))",
        R"((?m)^net[./])"}) {
    re2::StringPiece rest = stacks;
    for (std::string stack; RE2::FindAndConsume(&rest, R"(((?:.+\n)+))", &stack);) {
      if (!RE2::PartialMatch(stack, mark)) continue;
      Frames found = frames_in(stack, standard_go);
      if (!found.package.empty() || !found.place.empty()) return found;
    }
  }
  return {};
}

}  // namespace

std::string end_and_name_culprit(int held_calls, const seccomp_notif& call) {
  std::string native = shared_library_of(call), program;
  RE2::PartialMatch(file_of_caller(call, "comm"), "(.*)", &program);
  const auto [package, place] = frames_of_caller(last_stacks(held_calls, call));
  if (native.starts_with("libffi")) native = "ctypes or cffi";
  std::string name = package;
  if (name.empty() && place.empty()) name = "the process " + program;
  if (!native.empty()) name = name.empty() ? native : fmt::format("{} (through {})", name, native);
  if (place.empty()) return printable(name);
  return printable(name.empty() ? "the call at " + place
                                : fmt::format("{}, called at {},", name, place));
}

}  // namespace scrutineer::node
