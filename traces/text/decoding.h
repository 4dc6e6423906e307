// The one decoder for the text that people give us. It turns a file, as an editor, a shell or `cat`
// left it, into UTF-8 with LF line ends and without byte-order marks.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace scrutineer {

/// Reads UTF-8, UTF-16 and UTF-32 in either byte order, with or without a mark, and with LF, CRLF
/// or CR. The encoding may change where files were joined. Bytes in no such encoding (Latin-1,
/// binary data) pass unchanged. The decoder holds one block in memory.
class TextDecoder {
 public:
  /// Writes up to `size` bytes to `to` and returns their number, which is 0 only at the end.
  using Source = std::function<std::size_t(char* to, std::size_t size)>;

  explicit TextDecoder(Source source) : source_(std::move(source)) {}

  /// The decoded text, as a `Source` gives it. REQUIRES: `size` is not 0.
  [[nodiscard]] std::size_t read(char* to, std::size_t size);

  /// Why a character read so far became U+FFFD, as in "its UTF-16 is damaged"; otherwise empty.
  [[nodiscard]] const std::string& damage() const { return damage_; }

 private:
  void load();
  void choose_encoding(std::string_view rest);
  void decode_character(std::string_view rest);

  Source source_;
  std::string bytes_;      // from the source
  std::size_t at_ = 0;     // the first byte that is not decoded
  std::size_t ready_ = 0;  // the bytes before this one can be decoded without the next block
  bool is_ended_ = false;
  std::size_t width_ = 1;  // of a code unit, in bytes
  bool is_big_endian_ = false;
  char32_t last_ = U'\uFFFF';  // the character before `at_`; this value before the first
  std::string decoded_;        // what the caller has not yet got of that character
  std::string damage_;
};

}  // namespace scrutineer
