#include "programs/stores/private_server.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <system_error>
#include <thread>

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/surroundings.h"
#include "programs/wire/spawn.h"

namespace scrutineer::stores {
namespace {

namespace fs = std::filesystem;

constexpr uid_t nobody = 65534;

// The words that drop root's rights follow the four named arguments.
constexpr const char* keeper_script = R"sh(
trap '' HUP INT TERM
folder=$1 programs=$2 commands=$3 signal=$4
shift 4
set -- "$@" env LD_PRELOAD="$folder/clock.so"
exec 3<&0 </dev/null
cd "$folder/own" && {
  (eval "$commands") 3<&- &
  server=$!
  (read -r line <&3; while kill -s "$signal" $server; do sleep 0.05; done) 2>/dev/null &
  wait $server
  kill -s KILL $!
}
cd / && rm -rf "$folder"
)sh";

// The path of a socket has at most 107 bytes, and LD_PRELOAD cannot have a blank or a colon.
bool suits_server(const fs::path& folder) {
  const std::string& text = folder.native();
  return folder.is_absolute() && text.size() <= 56 && text.find_first_of(" :,'\\") == text.npos &&
         may_server_enter(folder);
}

fs::path parent_folder() {
  const fs::path wished = surroundings.temporary_folder;
  return suits_server(wished) ? wished : "/tmp";
}

gid_t unused_group() {
  gid_t group = 65'000 + static_cast<gid_t>(getpid()) % 500;
  while (getgrgid(group) != nullptr) --group;  // NOLINT(concurrency-mt-unsafe)
  return group;
}

void require_success(bool has_worked, const std::string& what) {
  if (!has_worked) throw std::system_error(errno, std::generic_category(), what);
}

}  // namespace

bool may_server_enter(const fs::path& folder) {
  fs::path walked;
  return geteuid() != 0 || std::ranges::all_of(folder, [&](const fs::path& part) {
           return (fs::status(walked /= part).permissions() & fs::perms::others_exec) !=
                  fs::perms::none;
         });
}

void throw_full_disk(std::string_view server, const std::string& folder) {
  throw FullDisk(
      fmt::format("the private {} server cannot write in {}: No space left on device; "
                  "TMPDIR chooses another place",
                  server, folder));
}

void PrivateServer::start(const Kind& kind, const fs::path& programs,
                          FunctionRef<std::int64_t()> connect) try {
  make_folder(parent_folder() / "scrutineer-server-XXXXXX",
              geteuid() == 0 && may_server_enter(programs));
  spawn_keeper(kind, programs);
  wait_for(connect);
} catch (const std::runtime_error& error) {
  if (speaks_of_full_disk(error.what())) throw_full_disk(kind.name, parent_folder());
  throw kit::Refusal(fmt::format("the private {} server from {} does not start: {}", kind.name,
                                 programs.string(), printable(error.what())));
}

// PostgreSQL does not run as root. Other processes may run as nobody too, so it is the group that
// opens the folder.
void PrivateServer::make_folder(std::string name, bool drops_root) {
  require_success(mkdtemp(name.data()) != nullptr, name);
  outer_folder_ = name;
  const fs::path own = folder();
  fs::create_directory(own);
  std::ofstream library(outer_folder_ / "clock.so", std::ios::binary);
  require_success(!(library << clock_library()).flush().fail(), name);
  const int file = open((outer_folder_ / "clock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  // A file with a hole would raise SIGBUS on a full disk.
  void* const memory =
      write(file, &first_second, sizeof first_second) < 0
          ? MAP_FAILED
          : mmap(nullptr, sizeof(std::int64_t), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  require_success(memory != MAP_FAILED, name);
  close(file);
  clock_ = static_cast<std::int64_t*>(memory);
  set_clock(first_second * 1'000'000);
  if (!drops_root) return;
  group_ = unused_group();
  require_success(chown(own.c_str(), nobody, group_) == 0 && chown(name.c_str(), 0, group_) == 0,
                  "cannot give " + name + " to the user nobody");
  for (const char* one : {"clock", "clock.so"})
    fs::permissions(outer_folder_ / one, fs::perms::others_read, fs::perm_options::add);
  fs::permissions(outer_folder_, fs::perms::group_exec, fs::perm_options::add);
}

void PrivateServer::spawn_keeper(const Kind& kind, const fs::path& programs) {
  // The user's variables, such as PGOPTIONS or the locale, must not change the server.
  node::Command command{{"env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin:" + surroundings.path,
                         "/bin/sh", "-c", keeper_script, "keeper", outer_folder_, programs,
                         kind.commands, kind.stop_signal}};
  if (group_ != 0) {
    command.words.insert(command.words.end(),
                         {"setpriv", fmt::format("--reuid={}", nobody),
                          fmt::format("--regid={}", group_), "--clear-groups"});
  }
  std::array<int, 2> ends{};
  log_ = memfd_create("server", MFD_CLOEXEC);
  require_success(log_ >= 0 && pipe2(ends.data(), O_CLOEXEC) == 0, "no pipe");
  lifeline_ = ends[1];
  const int error = node::spawn_in_group(keeper_, command, {ends[0], log_, log_}, 0);
  close(ends[0]);
  if (error != 0) throw std::system_error(error, std::generic_category(), "env");
}

void PrivateServer::wait_for(FunctionRef<std::int64_t()> connect) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(5))) {
    const std::int64_t second = connect();
    if (second == first_second) return;
    if (second != 0) {
      throw std::runtime_error(
          fmt::format("it cannot load its clock from {}; set TMPDIR to a folder without noexec",
                      outer_folder_.string()));
    }
    if (waitpid(keeper_, nullptr, WNOHANG) == keeper_) {
      keeper_ = 0;
      throw std::runtime_error(log());
    }
    if (std::chrono::steady_clock::now() > end)
      throw std::runtime_error("it takes no connection after a minute. " + log());
  }
}

std::string PrivateServer::log() const {
  std::string text(1000, '\0');
  text.resize(
      static_cast<std::size_t>(std::max<ssize_t>(pread(log_, text.data(), text.size(), 0), 0)));
  return text.erase(text.find_last_not_of('\n') + 1);
}

PrivateServer::~PrivateServer() {
  for (const int file : {lifeline_, log_}) {
    if (file >= 0) close(file);
  }
  while (keeper_ != 0 && waitpid(keeper_, nullptr, 0) < 0 && errno == EINTR) {
  }
  if (clock_ != nullptr) munmap(const_cast<std::int64_t*>(clock_), sizeof(std::int64_t));
  std::error_code ignored;
  fs::remove_all(outer_folder_, ignored);
}

}  // namespace scrutineer::stores
