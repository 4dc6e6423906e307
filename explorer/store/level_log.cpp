#include "explorer/store/level_log.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <system_error>

namespace scrutineer {

void LevelLog::extend_to(std::uint64_t end) {
  while (end_ < end) {
    // A tiny model touches no huge page.
    constexpr std::size_t huge = MappedPages::huge;
    Chunk chunk{end_,
                end_ < 2 * huge ? std::max<std::size_t>(std::bit_floor(end_ / 4), 8192) : huge};
    if (const auto place = is_in_file_ ? file_.reserve(chunk.bytes) : std::nullopt) {
      chunk.place_in_file = *place;
    } else {
      chunk.pages = std::make_unique<MappedPages>(chunk.bytes);
      bytes_ += chunk.bytes;
    }
    end_ += chunks_.emplace_back(std::move(chunk)).bytes;
  }
}

// Calls f(chunk, place in it, piece of the bytes).
template <class Byte, class F>
void LevelLog::for_each_piece(std::uint64_t place, std::span<Byte> bytes, const F& f) const {
  auto chunk = std::partition_point(chunks_.begin(), chunks_.end(), [&](const Chunk& one) {
    return one.begin + one.bytes <= place;
  });
  for (; !bytes.empty(); ++chunk) {
    const std::size_t offset = place - chunk->begin;
    const std::size_t count = std::min(bytes.size(), chunk->bytes - offset);
    f(*chunk, offset, bytes.first(count));
    bytes = bytes.subspan(count);
    place += count;
  }
}

void LevelLog::write(std::uint64_t place, std::span<const char> bytes) {
  for_each_piece(place, bytes, [&](const Chunk& chunk, std::size_t offset, auto piece) {
    if (!chunk.pages) return file_.write(chunk.place_in_file + offset, piece);
    std::memcpy(chunk.pages->data() + offset, piece.data(), piece.size());
  });
}

void LevelLog::read(std::uint64_t place, std::span<char> bytes) const {
  for_each_piece(place, bytes, [&](const Chunk& chunk, std::size_t offset, auto piece) {
    if (!chunk.pages) return file_.read(chunk.place_in_file + offset, piece);
    std::memcpy(piece.data(), chunk.pages->data() + offset, piece.size());
  });
}

void LevelLog::forget_below(std::uint64_t end) {
  while (!chunks_.empty() && chunks_.front().begin + chunks_.front().bytes <= end) {
    Chunk& chunk = chunks_.emplace_back(std::move(chunks_.front()));
    chunk.begin = std::exchange(end_, end_ + chunk.bytes);
    chunks_.pop_front();
  }
}

void LevelLog::clear() {
  chunks_.clear();
  end_ = bytes_ = 0;
}

void LevelLog::move_to_file() {
  if (std::exchange(is_in_file_, true)) return;
  for (Chunk& chunk : chunks_) {
    const auto place = file_.reserve(chunk.bytes);
    if (!place) return;
    file_.write(*place, {chunk.pages->data(), chunk.bytes});
    chunk.place_in_file = *place;
    chunk.pages.reset();
    bytes_ -= chunk.bytes;
  }
}

namespace {

[[noreturn]] void fail_with(int error) { throw std::system_error(error, std::generic_category()); }

// It has a name for an instant where the file system cannot do without.
DurableFile nameless_file(const std::string& folder) {
  int file = open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
  if (file >= 0) return DurableFile(file);
  std::string name = folder + "/scrutineer-levels-XXXXXX";
  file = mkostemp(name.data(), O_CLOEXEC);
  if (file < 0) fail_with(errno);
  unlink(name.c_str());
  return DurableFile(file);
}

bool share_a_disk(int one, int other) {
  struct stat first{};
  struct stat second{};
  return fstat(one, &first) == 0 && fstat(other, &second) == 0 && first.st_dev == second.st_dev;
}

}  // namespace

void LevelFile::grow(std::uint64_t bytes) {
  if (!file_) file_ = nameless_file(folder_);
  const int file = file_->descriptor();
  struct statfs disk{};
  if (fstatfs(file, &disk) != 0) fail_with(errno);
  if (disk.f_type == TMPFS_MAGIC || disk.f_type == RAMFS_MAGIC) {
    throw UnfitFile("its file system is in memory itself");
  }
  const auto block = static_cast<std::uint64_t>(disk.f_bsize);
  std::uint64_t spared = std::min<std::uint64_t>(disk.f_blocks * block / 20, 1U << 30U);
  if (share_a_disk(other_folder_, file)) spared += other_bytes_;
  const bool is_size_known = disk.f_blocks > 0;
  if (is_size_known && disk.f_bavail * block < bytes + spared) fail_with(ENOSPC);
  while (fallocate(file, 0, static_cast<off_t>(size_), static_cast<off_t>(bytes)) != 0) {
    if (errno == EOPNOTSUPP) return file_->write(size_, std::string(bytes, 0));
    if (errno != EINTR) fail_with(errno);
  }
}

std::optional<std::uint64_t> LevelFile::reserve(std::uint64_t bytes) {
  if (!failure_.empty()) return std::nullopt;
  try {
    grow(bytes);
    return std::exchange(size_, size_ + bytes);
  } catch (const std::system_error& error) {
    const int code = error.code().value();
    is_full_ = code == ENOSPC || code == EDQUOT || code == EFBIG;
    failure_ = error.code().message();
  } catch (const UnfitFile& error) {
    failure_ = error.what();
  }
  return std::nullopt;
}

void LevelFile::write(std::uint64_t place, std::span<const char> bytes) {
  try {
    file_->write(place, bytes);
  } catch (const std::system_error& error) {
    throw std::system_error(error.code(), "a level cannot be written to its file in " + folder_);
  }
}

void LevelFile::read(std::uint64_t place, std::span<char> bytes) const {
  try {
    if (file_->read(place, bytes) != bytes.size()) fail_with(EIO);
  } catch (const std::system_error& error) {
    throw std::system_error(error.code(), "a level cannot be read from its file in " + folder_);
  }
}

}  // namespace scrutineer
