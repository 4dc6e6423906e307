#include "traces/audit/reading/lines.h"

#include <zlib.h>
#include <zstd.h>

#include <cstring>
#include <istream>

namespace scrutineer::audit {

class Unpacker {
 public:
  explicit Unpacker(std::istream& in) : in_(in), block_(std::size_t{1} << 17U) { load(); }
  Unpacker(const Unpacker&) = delete;
  Unpacker& operator=(const Unpacker&) = delete;
  virtual ~Unpacker() = default;

  /// Up to `size` bytes to `to`; 0 at the end.
  virtual std::size_t read(char* to, std::size_t size) {
    if (begin_ == end_) load();
    const std::size_t count = std::min(size, end_ - begin_);
    std::memcpy(to, block_.data() + begin_, count);
    begin_ += count;
    return count;
  }

  [[nodiscard]] bool begins_with(std::string_view magic) const {
    return std::string_view(block_.data(), end_).starts_with(magic);
  }
  [[nodiscard]] const std::string& damage() const { return damage_; }

 protected:
  Unpacker(Unpacker&& first) noexcept
      : in_(first.in_), block_(std::move(first.block_)), begin_(first.begin_), end_(first.end_) {}

  void load() {
    in_.read(block_.data(), static_cast<std::streamsize>(block_.size()));
    begin_ = 0;
    end_ = static_cast<std::size_t>(in_.gcount());
    if (in_.bad()) damage_ = "it cannot be read further";
  }

  std::istream& in_;
  std::vector<char> block_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::string damage_;
};

namespace {

class GzipUnpacker : public Unpacker {
 public:
  explicit GzipUnpacker(Unpacker&& first) : Unpacker(std::move(first)) {
    constexpr int gzip_only = 16;
    if (inflateInit2(&stream_, MAX_WBITS + gzip_only) != Z_OK) throw std::bad_alloc();
  }
  ~GzipUnpacker() override { inflateEnd(&stream_); }

  std::size_t read(char* to, std::size_t size) override {
    stream_.next_out = reinterpret_cast<Bytef*>(to);
    stream_.avail_out = static_cast<uInt>(size);
    while (stream_.avail_out == size && damage_.empty()) {
      if (begin_ == end_) load();
      if (begin_ == end_) {
        if (is_within_) damage_ = "the gzip file ends too early";
        break;
      }
      stream_.next_in = reinterpret_cast<Bytef*>(block_.data() + begin_);
      stream_.avail_in = static_cast<uInt>(end_ - begin_);
      const int result = inflate(&stream_, Z_NO_FLUSH);
      begin_ = end_ - stream_.avail_in;
      is_within_ = result != Z_STREAM_END;
      // Rotated logs are often packed one by one and then put together.
      if (result == Z_STREAM_END) inflateReset(&stream_);
      if (result != Z_OK && result != Z_STREAM_END) damage_ = "the gzip file is damaged";
    }
    return size - stream_.avail_out;
  }

 private:
  z_stream stream_ = {};
  bool is_within_ = false;
};

class ZstdUnpacker : public Unpacker {
 public:
  explicit ZstdUnpacker(Unpacker&& first)
      : Unpacker(std::move(first)), stream_(ZSTD_createDStream()) {
    if (stream_ == nullptr) throw std::bad_alloc();
  }
  ~ZstdUnpacker() override { ZSTD_freeDStream(stream_); }

  std::size_t read(char* to, std::size_t size) override {
    ZSTD_outBuffer out{to, size, 0};
    while (out.pos == 0 && damage_.empty()) {
      if (begin_ == end_) load();
      ZSTD_inBuffer in{block_.data(), end_, begin_};
      const std::size_t result = ZSTD_decompressStream(stream_, &out, &in);
      const bool is_at_end = begin_ == end_;
      begin_ = in.pos;
      if (ZSTD_isError(result) != 0) damage_ = "the zstd file is damaged";
      if (is_at_end && out.pos == 0) {
        if (is_within_) damage_ = "the zstd file ends too early";
        break;
      }
      is_within_ = result != 0;
    }
    return out.pos;
  }

 private:
  ZSTD_DStream* stream_;
  bool is_within_ = false;
};

class PlainBytes : public Unpacker {
 public:
  using Unpacker::Unpacker;
  explicit PlainBytes(Unpacker&& first) : Unpacker(std::move(first)) {}
};

std::unique_ptr<Unpacker> unpacker_for(std::istream& in) {
  PlainBytes first(in);
  if (first.begins_with("\x1f\x8b")) return std::make_unique<GzipUnpacker>(std::move(first));
  if (first.begins_with("\x28\xb5\x2f\xfd")) {
    return std::make_unique<ZstdUnpacker>(std::move(first));
  }
  return std::make_unique<PlainBytes>(std::move(first));
}

}  // namespace

LogLines::LogLines(std::istream& in) : unpacker_(unpacker_for(in)), text_(std::size_t{1} << 20U) {}

LogLines::~LogLines() = default;

const std::string& LogLines::damage() const { return unpacker_->damage(); }

// Moves what is left to the front and reads more behind it.
bool LogLines::fill() {
  if (is_ended_) return false;
  std::memmove(text_.data(), text_.data() + begin_, end_ - begin_);
  end_ -= begin_;
  begin_ = 0;
  const std::size_t count = unpacker_->read(text_.data() + end_, text_.size() - end_);
  end_ += count;
  return count > 0;
}

std::string_view LogLines::peek() {
  if (begin_ == end_) (void)fill();
  return {text_.data() + begin_, end_ - begin_};
}

// The next line or the first MiB of it, of which `is_cut` tells.
bool LogLines::read_line(std::string_view& line, bool& is_cut) {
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
  is_cut = newline == nullptr && end_ - begin_ == text_.size();
  line = {from, newline == nullptr ? end_ - begin_ : static_cast<std::size_t>(newline - from)};
  begin_ += line.size() + (newline == nullptr ? 0 : 1);
  is_unfinished_ = newline == nullptr;
  return newline != nullptr || !line.empty();
}

bool LogLines::next(std::string_view& line) {
  bool is_rest = false;
  do {
    is_rest = is_rest_of_long_line_;
    if (!read_line(line, is_rest_of_long_line_)) return false;
  } while (is_rest);
  if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
  return true;
}

}  // namespace scrutineer::audit
