#include "explorer/base/durable_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

namespace scrutineer {
namespace {

[[noreturn]] void fail(int error) { throw std::system_error(error, std::generic_category()); }

struct stat status_of(int file) {
  struct stat status{};
  if (fstat(file, &status) != 0) fail(errno);
  return status;
}

bool is_same(const struct stat& a, const struct stat& b) {
  return a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

std::string size_text(std::uint64_t bytes) {
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  return bytes % mebibyte == 0 ? fmt::format("{} MiB", bytes / mebibyte)
                               : fmt::format("{} bytes", bytes);
}

// A file server that does not answer has not said that a file is gone.
bool is_passing(int error) { return error == EIO || error == ETIMEDOUT; }

}  // namespace

// Without O_NONBLOCK a pipe would be waited for before it can be seen to be one.
DurableFile::DurableFile(const std::string& path, Mode mode, std::optional<int> folder)
    : file_(openat(folder.value_or(AT_FDCWD), path.c_str(),
                   (mode == Mode::write ? O_RDWR | O_CREAT : O_RDONLY) | O_CLOEXEC | O_NONBLOCK,
                   0666)) {
  if (file_ < 0) fail(errno);
  struct stat status{};
  const int error = fstat(file_, &status) == 0 ? 0 : errno;
  if (error == 0 && S_ISREG(status.st_mode)) return;
  close(file_);  // no destructor is called
  if (error != 0) fail(error);
  throw UnfitFile(S_ISDIR(status.st_mode) ? "is a directory" : "is not a regular file");
}

DurableFile::~DurableFile() {
  if (file_ >= 0) close(file_);
}

std::uint64_t DurableFile::size() const {
  return static_cast<std::uint64_t>(status_of(file_).st_size);
}

void DurableFile::write(std::uint64_t place, std::span<const char> bytes) {
  while (!bytes.empty()) {
    const ssize_t count = pwrite(file_, bytes.data(), bytes.size(), static_cast<off_t>(place));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) fail(count < 0 ? errno : ENOSPC);
    bytes = bytes.subspan(static_cast<std::size_t>(count));
    place += static_cast<std::uint64_t>(count);
  }
}

std::size_t DurableFile::read(std::uint64_t place, std::span<char> bytes) const {
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t count =
        pread(file_, bytes.data() + done, bytes.size() - done, static_cast<off_t>(place + done));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) fail(errno);
    if (count == 0) break;
    done += static_cast<std::size_t>(count);
  }
  return done;
}

void DurableFile::truncate(std::uint64_t size) {
  if (ftruncate(file_, static_cast<off_t>(size)) != 0) fail(errno);
}

void DurableFile::sync() {
  if (fsync(file_) != 0) fail(errno);
}

bool DurableFile::lock() {
  while (flock(file_, LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK) return false;
    if (errno != EINTR) fail(errno);
  }
  return true;
}

bool DurableFile::is_named(const std::string& name, int folder) const {
  struct stat named{};
  if (fstatat(folder, name.c_str(), &named, 0) != 0) return is_passing(errno);
  return is_same(named, status_of(file_));
}

// Block by block: the size that the system tells need not be that of the text (as in /proc).
std::string read_whole_file(const std::string& path, std::uint64_t bytes_max,
                            std::optional<int> folder) {
  const DurableFile file(path, DurableFile::Mode::read, folder);
  const auto fits = [&](std::uint64_t size) {
    if (size > bytes_max) throw UnfitFile("is larger than " + size_text(bytes_max));
    return static_cast<std::size_t>(size);
  };
  // A byte more than there should be shows the end at once; what grows, or has no size, needs more.
  const std::size_t block = std::clamp<std::size_t>(fits(file.size()) + 1, 1U << 12U, 1U << 20U);
  std::string text;
  text.reserve(fits(file.size()) + block);
  for (std::size_t count = block; count == block;) {
    const std::size_t size = text.size();
    text.resize(size + block);
    count = file.read(size, std::span(text).subspan(size));
    text.resize(fits(size + count));
  }
  return text;
}

std::optional<std::string> read_if_there(const std::string& path, std::uint64_t bytes_max) {
  try {
    return read_whole_file(path, bytes_max);
  } catch (const std::system_error& error) {
    if (error.code() != std::errc::no_such_file_or_directory) throw;
  }
  return std::nullopt;
}

// ---- folders

HeldFolder::HeldFolder(std::string path)
    : path_(std::move(path)), folder_(open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  if (folder_ < 0) fail(errno);
}

HeldFolder::~HeldFolder() {
  if (folder_ >= 0) close(folder_);
}

std::string HeldFolder::path() const {
  const auto leads_here = [&](const std::string& path) {
    struct stat status{};
    return stat(path.c_str(), &status) == 0 && is_same(status, status_of(folder_));
  };
  if (leads_here(path_)) return path_;
  std::error_code unknown;  // where the system does not tell
  const auto now = std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", folder_), unknown);
  return !unknown && leads_here(now.string()) ? now.string() : path_;
}

std::vector<std::string> HeldFolder::names() const {
  const int own = openat(folder_, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR* const entries = own < 0 ? nullptr : fdopendir(own);
  if (entries == nullptr) {
    const int error = errno;
    if (own >= 0) close(own);
    fail(error);
  }
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* const entry = readdir(entries)) {
    const std::string name = entry->d_name;
    if (name != "." && name != "..") names.push_back(name);
    errno = 0;
  }
  const int error = errno;
  closedir(entries);
  if (error != 0) fail(error);
  std::sort(names.begin(), names.end());
  return names;
}

bool HeldFolder::has(const std::string& name) const {
  return faccessat(folder_, name.c_str(), F_OK, 0) == 0 || is_passing(errno);
}

void HeldFolder::replace(const std::string& name, const std::string& text) const {
  const std::string temporary = name + ".tmp";
  unlinkat(folder_, temporary.c_str(), 0);  // a leftover, or nothing
  try {
    DurableFile file(temporary, DurableFile::Mode::write, folder_);
    file.write(0, text);
    file.sync();
    if (renameat(folder_, temporary.c_str(), folder_, name.c_str()) != 0) fail(errno);
  } catch (const std::runtime_error&) {
    unlinkat(folder_, temporary.c_str(), 0);
    throw;
  }
}

bool HeldFolder::remove(const std::string& name) const {
  return unlinkat(folder_, name.c_str(), 0) == 0;
}

void HeldFolder::sync() const {
  // EINVAL: a file system that does not have it.
  if (fsync(folder_) != 0 && errno != EINVAL) fail(errno);
}

}  // namespace scrutineer
