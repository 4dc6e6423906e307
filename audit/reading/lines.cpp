#include "audit/reading/lines.h"

#include <zlib.h>
#include <zstd.h>

#include <cstring>
#include <istream>

#include <fmt/format.h>

namespace scrutineer::audit {
namespace {

constexpr std::size_t packed_block_bytes = std::size_t{1} << 17U;

// The program that unpacks a file with this beginning, if this program cannot; otherwise null.
const char* other_unpacker(std::string_view begin) {
  if (begin.starts_with("\xfd\x37zXZ")) return "xz -dc";
  if (begin.starts_with("BZh")) return "bzip2 -dc";
  if (begin.starts_with("\x04\x22\x4d\x18")) return "lz4 -dc";
  if (begin.starts_with("\x1f\x9d")) return "gzip -dc";
  return begin.starts_with("PK\x03\x04") ? "unzip -p" : nullptr;
}

}  // namespace

bool is_packed(std::string_view begin) {
  const bool is_skippable = begin.find("\x2a\x4d\x18") == 1 && (begin[0] & 0xf0) == 0x50;
  return begin.starts_with("\x1f\x8b") || begin.starts_with("\x28\xb5\x2f\xfd") || is_skippable;
}

// A packed file is a sequence of gzip members and zstd frames: rotated logs are often packed one by
// one and then joined.
class Unpacker {
 public:
  explicit Unpacker(std::istream& in) : in_(in), block_(packed_block_bytes) {
    load();
    is_packed_ = is_packed({block_.data(), end_});
    if (const char* const program = other_unpacker({block_.data(), end_})) {
      damage_ =
          fmt::format("its compression is neither gzip nor zstd; unpack it with '{}'", program);
    }
    if (!is_packed_) return;
    constexpr int gzip_only = 16;
    zstd_.reset(ZSTD_createDStream());
    if (!zstd_ || inflateInit2(&gzip_, MAX_WBITS + gzip_only) != Z_OK) throw std::bad_alloc();
    // `zstd --long` announces a window of up to 2 GiB; only the part that the log fills is touched.
    ZSTD_DCtx_setParameter(zstd_.get(), ZSTD_d_windowLogMax,
                           ZSTD_dParam_getBounds(ZSTD_d_windowLogMax).upperBound);
  }
  Unpacker(const Unpacker&) = delete;
  Unpacker& operator=(const Unpacker&) = delete;
  ~Unpacker() { inflateEnd(&gzip_); }

  /// Writes up to `size` bytes to `to`; returns 0 at the end.
  std::size_t read(char* to, std::size_t size) {
    std::size_t count = 0;
    while (count == 0 && damage_.empty()) {
      if (begin_ == end_) load();
      const bool is_at_end = begin_ == end_;
      if (is_at_end && !is_within_) break;
      if (!is_packed_) {
        count = std::string_view(block_.data(), end_).copy(to, size, begin_);
        begin_ += count;
      } else if (!is_within_ && block_[begin_] == '\0') {
        ++begin_;  // tapes and `dd` pad a file
      } else {
        if (!is_within_) is_gzip_ = block_[begin_] == '\x1f' || !zstd_may_begin();
        count = is_gzip_ ? read_gzip(to, size) : read_zstd(to, size);
        if (is_at_end && count == 0 && is_within_) note("ends too early");
      }
    }
    return count;
  }

  [[nodiscard]] const std::string& damage() const { return damage_; }

 private:
  void load() {
    in_.read(block_.data(), static_cast<std::streamsize>(block_.size()));
    begin_ = 0;
    end_ = static_cast<std::size_t>(in_.gcount());
    if (in_.bad()) damage_ = "the rest of it cannot be read";
  }

  // Garbage after the last member counts as damage of the format that came before it.
  [[nodiscard]] bool zstd_may_begin() const {
    return !is_gzip_ || block_[begin_] == '\x28' || (block_[begin_] & 0xf0) == 0x50;
  }

  void note(std::string_view what) {
    damage_ = fmt::format("the {} file {}", is_gzip_ ? "gzip" : "zstd", what);
  }

  std::size_t read_gzip(char* to, std::size_t size) {
    gzip_.next_out = reinterpret_cast<Bytef*>(to);
    gzip_.avail_out = static_cast<uInt>(size);
    gzip_.next_in = reinterpret_cast<Bytef*>(block_.data() + begin_);
    gzip_.avail_in = static_cast<uInt>(end_ - begin_);
    const int result = inflate(&gzip_, Z_NO_FLUSH);
    begin_ = end_ - gzip_.avail_in;
    is_within_ = result != Z_STREAM_END;
    if (!is_within_) inflateReset(&gzip_);
    if (is_within_ && result != Z_OK && result != Z_BUF_ERROR) note("is damaged");
    return size - gzip_.avail_out;
  }

  std::size_t read_zstd(char* to, std::size_t size) {
    ZSTD_outBuffer out{to, size, 0};
    ZSTD_inBuffer in{block_.data(), end_, begin_};
    const std::size_t result = ZSTD_decompressStream(zstd_.get(), &out, &in);
    begin_ = in.pos;
    is_within_ = result != 0;
    if (ZSTD_isError(result) != 0) {
      note(fmt::format("cannot be unpacked ({})", ZSTD_getErrorName(result)));
    }
    return out.pos;
  }

  std::istream& in_;
  std::vector<char> block_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::string damage_;
  bool is_packed_ = false;
  bool is_within_ = false;  // a member or frame
  bool is_gzip_ = false;
  z_stream gzip_ = {};
  std::unique_ptr<ZSTD_DStream, decltype(&ZSTD_freeDStream)> zstd_{nullptr, ZSTD_freeDStream};
};

LogLines::LogLines(std::istream& in)
    : unpacker_(std::make_unique<Unpacker>(in)),
      decoder_([this](char* to, std::size_t size) { return unpacker_->read(to, size); }),
      text_(line_bytes_max) {}

LogLines::~LogLines() = default;

const std::string& LogLines::damage() const {
  return unpacker_->damage().empty() ? decoder_.damage() : unpacker_->damage();
}

// Moves what is left to the front and reads more behind it.
bool LogLines::fill() {
  if (is_ended_) return false;
  std::memmove(text_.data(), text_.data() + begin_, end_ - begin_);
  end_ -= begin_;
  begin_ = 0;
  const std::size_t count = decoder_.read(text_.data() + end_, text_.size() - end_);
  end_ += count;
  return count > 0;
}

std::string_view LogLines::peek() {
  while (end_ - begin_ < packed_block_bytes && fill()) continue;
  return {text_.data() + begin_, end_ - begin_};
}

bool LogLines::next(std::string_view& line) {
  std::size_t searched = 0;
  const char* newline = nullptr;
  while (newline == nullptr) {
    const std::size_t size = end_ - begin_;
    newline = static_cast<const char*>(
        std::memchr(text_.data() + begin_ + searched, '\n', size - searched));
    searched = size;
    if (newline == nullptr && (size == text_.size() || !fill())) break;
  }
  const char* const from = text_.data() + begin_;
  line = {from, newline == nullptr ? end_ - begin_ : static_cast<std::size_t>(newline - from)};
  begin_ += line.size() + (newline == nullptr ? 0 : 1);
  is_unfinished_ = newline == nullptr;
  return newline != nullptr || !line.empty();
}

}  // namespace scrutineer::audit
