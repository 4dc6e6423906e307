#include "audit/reading/follower.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <istream>
#include <streambuf>

#include "audit/reading/lines.h"

namespace scrutineer::audit {
namespace {

// The bytes of a file from one place to another.
class FilePart : public std::streambuf {
 public:
  FilePart(int descriptor, std::uint64_t from, std::uint64_t to)
      : descriptor_(descriptor), at_(from), end_(to), block_(std::size_t{1} << 17U) {}

 protected:
  int_type underflow() override {
    const std::size_t wanted = std::min<std::uint64_t>(block_.size(), end_ - at_);
    const ssize_t count = pread(descriptor_, block_.data(), wanted, static_cast<off_t>(at_));
    if (count <= 0) return traits_type::eof();
    at_ += static_cast<std::uint64_t>(count);
    setg(block_.data(), block_.data(), block_.data() + count);
    return traits_type::to_int_type(block_.front());
  }

 private:
  int descriptor_;
  std::uint64_t at_;
  std::uint64_t end_;
  std::vector<char> block_;
};

}  // namespace

class LogFollower::OpenLog {
 public:
  explicit OpenLog(const std::string& path)
      : descriptor_(open(path.c_str(), O_RDONLY | O_CLOEXEC)) {
    look();
  }
  ~OpenLog() {
    if (descriptor_ >= 0) close(descriptor_);
  }
  OpenLog(const OpenLog&) = delete;
  OpenLog& operator=(const OpenLog&) = delete;

  /// Finds out how it is now.
  void look() {
    is_there_ = descriptor_ >= 0 && fstat(descriptor_, &status_) == 0 && S_ISREG(status_.st_mode);
  }
  [[nodiscard]] bool is_there() const { return is_there_; }
  [[nodiscard]] bool is_deleted() const { return !is_there_ || status_.st_nlink == 0; }
  [[nodiscard]] int descriptor() const { return descriptor_; }
  [[nodiscard]] std::uint64_t size() const { return static_cast<std::uint64_t>(status_.st_size); }
  [[nodiscard]] bool is_file_of(const Followed& log) const {
    return log.device == status_.st_dev && log.inode == status_.st_ino;
  }
  [[nodiscard]] Followed begin() const {
    Followed log;
    log.device = status_.st_dev;
    log.inode = status_.st_ino;
    return log;
  }

  [[nodiscard]] std::string bytes(std::uint64_t from, std::uint64_t to) const {
    std::string text(to - from, '\0');
    const ssize_t count = pread(descriptor_, text.data(), text.size(), static_cast<off_t>(from));
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    return text;
  }
  [[nodiscard]] bool is_packed() const { return audit::is_packed(bytes(0, 4)); }
  // Behind the last line that has an end. A CR at the end of the file may yet get its LF.
  [[nodiscard]] std::uint64_t end_of_lines(std::uint64_t from) const {
    constexpr std::uint64_t block = std::uint64_t{1} << 16U;
    // In UTF-16 and UTF-32 half or more of the first bytes are zero, apart from the mark.
    const auto zeros = std::ranges::count(bytes(4, 8), '\0');
    const std::uint64_t width = zeros == 3 ? 4 : zeros == 2 ? 2 : 1;
    for (std::uint64_t end = size() / width * width; end > from;) {
      const std::uint64_t begin = end - std::min(block, end - from);
      const std::string text = bytes(begin, end);
      for (std::size_t at = text.size(); at-- > 0;) {
        const std::uint64_t behind = ((begin + at) / width + 1) * width;
        if (text[at] == '\n' || (text[at] == '\r' && behind + width <= size())) return behind;
      }
      end = begin;
    }
    return from;
  }

 private:
  int descriptor_;
  struct stat status_ = {};
  bool is_there_ = false;
};

bool LogFollower::read_news(const std::atomic<bool>* stop, bool is_last) {
  bool has_news = false;
  for (Followed& log : logs_) log.is_named = false;
  for (const std::string& path : paths_) has_news = read_path(path, stop, is_last) || has_news;
  for (auto log = logs_.rbegin(); log != logs_.rend(); ++log) {
    if (log->is_named) continue;
    reader_.rename(log->file, log->path, true);
    if (!log->open) continue;
    log->open->look();
    has_news = read_on(*log, stop, is_last) || has_news;
    const bool is_second = std::any_of(logs_.rbegin(), log, [&](const Followed& later) {
      return !later.is_named && later.path == log->path;
    });
    if (log->open->is_deleted()) log->inode = 0;  // another file can get it
    if (log->open->is_deleted() || is_second) log->open.reset();
  }
  return has_news;
}

bool LogFollower::read_path(const std::string& path, const std::atomic<bool>* stop, bool is_last) {
  const auto file = std::make_shared<OpenLog>(path);
  if (!file->is_there()) return false;
  auto log = std::find_if(logs_.begin(), logs_.end(),
                          [&](const Followed& one) { return file->is_file_of(one); });
  if (log != logs_.end() && log->offset == file->size()) {
    name(*log, path);
    return false;
  }
  const bool is_packed = file->is_packed();
  if (is_packed && !is_last) {
    const std::pair seen(path, file->size());
    if (std::find(packed_.begin(), packed_.end(), seen) == packed_.end()) {
      std::erase_if(packed_, [&](const auto& one) { return one.first == path; });
      packed_.push_back(seen);
      if (log != logs_.end()) name(*log, path);
      return false;
    }
  }
  if (log != logs_.end()) {
    const bool goes_on = !is_packed && file->size() > log->offset &&
                         file->bytes(log->offset - log->tail.size(), log->offset) == log->tail;
    if (!goes_on) {
      log->inode = 0;  // of no file
      log->open.reset();
      reader_.note_emptied(log->file);
      log = logs_.end();
    }
  }
  if (log == logs_.end()) {
    logs_.push_back(file->begin());
    log = logs_.end() - 1;
    log->file = reader_.begin(path);
  }
  log->open = file;
  name(*log, path);
  return read_on(*log, stop, is_last);
}

// What came to it since the last time.
bool LogFollower::read_on(Followed& log, const std::atomic<bool>* stop, bool is_last) {
  const OpenLog& file = *log.open;
  const std::uint64_t from = log.offset;
  const std::uint64_t to = is_last || file.is_packed() ? file.size() : file.end_of_lines(from);
  if (to <= from) return false;
  FilePart part(file.descriptor(), from, to);
  std::istream in(&part);
  reader_.read_on(log.file, in, stop);
  constexpr std::uint64_t tail_bytes = 256;
  log.offset = to;
  log.tail = file.bytes(to - std::min(tail_bytes, to), to);
  return true;
}

void LogFollower::name(Followed& log, const std::string& path) {
  log.is_named = true;
  log.path = path;
  reader_.rename(log.file, path, false);
}

}  // namespace scrutineer::audit
