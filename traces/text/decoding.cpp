#include "traces/text/decoding.h"

#include <algorithm>
#include <cstring>
#include <iterator>

#include <fmt/format.h>
#include <boost/locale/utf.hpp>

namespace scrutineer {
namespace {

constexpr char32_t byte_order_mark = 0xFEFF;
constexpr char32_t no_code_unit = 0xFFFFFFFF;
// An encoding is recognised by at most this many bytes.
constexpr std::size_t encoding_window = 64;

char32_t code_unit(std::string_view bytes, std::size_t index, std::size_t width, bool is_big) {
  if (bytes.size() < (index + 1) * width) return no_code_unit;
  char32_t unit = 0;
  for (std::size_t k = 0; k < width; ++k) {
    const char byte = bytes[index * width + (is_big ? k : width - 1 - k)];
    unit = unit << 8U | static_cast<unsigned char>(byte);
  }
  return unit;
}

bool is_ascii_text(char32_t c) { return (c >= ' ' && c <= '~') || (c >= '\t' && c <= '\x1b'); }

// UTF-16 and UTF-32 do not stay valid UTF-8 without a zero byte for as long as the window.
bool begins_as_utf8(std::string_view bytes) {
  if (bytes.size() < encoding_window && !bytes.ends_with('\n')) return false;
  for (std::size_t at = 0; at < std::min(bytes.size(), encoding_window - 3);) {
    const std::size_t length = utf8_length(bytes.substr(at));
    if (length == 0 || bytes[at] == '\0') return false;
    at += length;
  }
  return true;
}

}  // namespace

void TextDecoder::load() {
  constexpr std::size_t block = std::size_t{1} << 16U;
  bytes_.erase(0, std::exchange(at_, 0));
  const std::size_t kept = bytes_.size();
  bytes_.resize(kept + block);
  bytes_.resize(kept + source_(bytes_.data() + kept, block));
  is_ended_ = bytes_.size() == kept;
  // A whole line of UTF-8 does not wait for the next block, which a growing log may not have yet.
  const bool is_whole_line = width_ == 1 && bytes_.ends_with('\n') && bytes_[0] != '\xFF' &&
                             bytes_.find('\0') == std::string::npos;
  const std::size_t waiting = is_ended_ || is_whole_line ? 0 : encoding_window;
  ready_ = bytes_.size() - std::min(bytes_.size(), waiting);
}

void TextDecoder::choose_encoding(std::string_view rest) {
  const bool is_first = last_ == U'\uFFFF';
  const bool may_lack_mark = width_ == 1 && (is_first || last_ == '\n' || last_ == '\r');
  if (width_ > 1 && is_ascii_text(code_unit(rest, 0, width_, is_big_endian_))) return;
  if (begins_as_utf8(rest)) width_ = 1;
  for (const std::size_t width : {4U, 2U}) {
    for (const bool is_big : {false, true}) {
      // Binary data within a log has marks too, so a later mark counts only if text follows it.
      const char32_t first = code_unit(rest, 0, width, is_big);
      const bool is_text_next = is_ascii_text(code_unit(rest, 1, width, is_big));
      if (first == byte_order_mark ? is_first || is_text_next
                                   : may_lack_mark && is_ascii_text(first) && is_text_next) {
        width_ = width;
        is_big_endian_ = is_big;
        return;
      }
    }
  }
}

void TextDecoder::decode_character(std::string_view rest) {
  char32_t c = code_unit(rest, 0, width_, is_big_endian_);
  std::size_t length = std::min(width_, rest.size());
  if (width_ == 1 && rest.starts_with("\xEF\xBB\xBF")) {
    c = byte_order_mark;
    length = 3;
  } else if (width_ == 2 && c >> 10U == 0xD800 >> 10U) {
    const char32_t low = code_unit(rest, 1, width_, is_big_endian_);
    if (low >> 10U == 0xDC00 >> 10U) {
      c = 0x10000 + ((c & 0x3FFU) << 10U | (low & 0x3FFU));
      length = 4;
    }
  }
  at_ += length;
  if (!boost::locale::utf::is_valid_codepoint(c)) {
    damage_ = fmt::format("its UTF-{} {}", 8 * width_,
                          rest.size() < 4 ? "ends in the middle of a character" : "is damaged");
    c = 0xFFFD;
  }
  if (c == byte_order_mark) return;
  // A terminal that translates a line end twice writes CR CR LF.
  if (width_ == 1 && (rest.starts_with("\r\n") || rest.starts_with("\r\r\n"))) return;
  if (std::exchange(last_, c) == '\r' && c == '\n') return;
  if (width_ == 1 || c == '\r') {
    decoded_ += c == '\r' ? '\n' : rest[0];
  } else {
    boost::locale::utf::utf_traits<char>::encode(c, std::back_inserter(decoded_));
  }
}

std::size_t TextDecoder::read(char* to, std::size_t size) {
  std::size_t count = 0;
  while (count < size) {
    if (!decoded_.empty()) {
      to[count++] = decoded_[0];
      decoded_.erase(0, 1);
    } else if (at_ >= ready_) {
      if (count > 0 || is_ended_) break;
      load();
    } else {
      // UTF-8 is copied up to the next byte that needs a look; strcspn also stops at a zero byte.
      // The byte before that one may begin a unit of UTF-16.
      const std::string_view rest = std::string_view(bytes_).substr(at_);
      const bool is_plain = width_ == 1 && last_ != '\r';
      const std::size_t plain = is_plain ? std::strcspn(rest.data(), "\r\xEF\xFE\xFF") : 0;
      if (plain > 1) {
        const std::size_t run = std::min({plain - 1, ready_ - at_, size - count});
        count += rest.copy(to + count, run);
        at_ += run;
        last_ = static_cast<unsigned char>(rest[run - 1]);
      } else {
        const auto is_wide = [](char c) { return c == '\0' || c == '\xFE'; };
        if (width_ > 1 || is_wide(rest[0]) || is_wide(bytes_[at_ + 1])) choose_encoding(rest);
        decode_character(rest);
      }
    }
  }
  return count;
}

}  // namespace scrutineer
