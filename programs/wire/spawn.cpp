#include "programs/wire/spawn.h"

#include <csignal>
#include <cstdlib>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include <spawn.h>
#include <unistd.h>

namespace scrutineer::node {
namespace {

std::shared_mutex environment_mutex;
std::vector<std::string> kept_variables;  // Each has the form NAME=VALUE.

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
  std::vector<char*> words;
  for (std::string& word : command.words) words.push_back(word.data());
  words.push_back(nullptr);
  const std::shared_lock lock(environment_mutex);
  std::vector<char*> variables;
  for (char** one = environ; *one != nullptr; ++one) variables.push_back(*one);
  for (std::string& one : kept_variables) variables.push_back(one.data());
  variables.push_back(nullptr);
  const int error =
      posix_spawnp(&started, words[0], &files, &attributes, words.data(), variables.data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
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
