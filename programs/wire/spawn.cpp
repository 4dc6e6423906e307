#include "programs/wire/spawn.h"

#include <csignal>
#include <cstdlib>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include <spawn.h>
#include <unistd.h>

#include "programs/confinement/confinement.h"

namespace scrutineer::node {
namespace {

std::shared_mutex environment_mutex;
std::vector<std::string> kept_variables;  // Each has the form NAME=VALUE.

int spawn_with(pid_t& started, Command command, const posix_spawn_file_actions_t* files,
               const posix_spawnattr_t* attributes) {
  std::vector<char*> words;
  for (std::string& word : command.words) words.push_back(word.data());
  words.push_back(nullptr);
  const std::shared_lock lock(environment_mutex);
  std::vector<char*> variables;
  for (char** one = environ; *one != nullptr; ++one) variables.push_back(*one);
  for (std::string& one : kept_variables) variables.push_back(one.data());
  std::string sockets = "SCRUTINEER_SOCKETS=1";
  if (command.has_sockets) variables.push_back(sockets.data());
  int error = 0;
  const auto spawn = [&] {
    variables.push_back(nullptr);
    error = posix_spawnp(&started, words[0], files, attributes, words.data(), variables.data());
  };
  if (command.confinement == nullptr) return spawn(), error;
  std::string temporary = "TMPDIR=" + command.confinement->terms.temporary_folder;
  std::erase_if(variables, [](std::string_view one) { return one.starts_with("TMPDIR="); });
  variables.push_back(temporary.data());
  command.confinement->start(spawn);
  return error;
}

}  // namespace

int spawn_in_group(pid_t& started, Command command, std::array<int, 3> streams, pid_t group) {
  posix_spawn_file_actions_t files;
  posix_spawnattr_t attributes;
  posix_spawn_file_actions_init(&files);
  posix_spawnattr_init(&attributes);
  for (int k = 0; k < 3; ++k) {
    posix_spawn_file_actions_adddup2(&files, streams.at(static_cast<std::size_t>(k)), k);
  }
  posix_spawn_file_actions_addclosefrom_np(&files, 3);
  if (!command.folder.empty()) posix_spawn_file_actions_addchdir_np(&files, command.folder.c_str());
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigfillset(&signals);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setpgroup(&attributes, group);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const std::unique_ptr<posix_spawnattr_t, int (*)(posix_spawnattr_t*)> own_attributes(
      &attributes, posix_spawnattr_destroy);
  const std::unique_ptr<posix_spawn_file_actions_t, int (*)(posix_spawn_file_actions_t*)> own_files(
      &files, posix_spawn_file_actions_destroy);
  return spawn_with(started, std::move(command), &files, &attributes);
}

int spawn_on_terminal(pid_t& started, Command command) {
  return spawn_with(started, std::move(command), nullptr, nullptr);
}

void keep_variables_for_children(std::string_view prefix) {
  const std::lock_guard lock(environment_mutex);
  for (char** one = environ; *one != nullptr; ++one) {
    if (std::string_view(*one).starts_with(prefix)) kept_variables.emplace_back(*one);
  }
  for (const std::string& one : kept_variables)
    unsetenv(one.substr(0, one.find('=')).c_str());  // NOLINT(concurrency-mt-unsafe)
}

}  // namespace scrutineer::node
