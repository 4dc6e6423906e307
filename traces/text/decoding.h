// The one decoder for the text that people give us. It turns a file, as an editor, a shell or `cat`
// left it, into UTF-8 with LF line ends and without byte-order marks.
#pragma once

#include <strings.h>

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

// -------------------------------------------------------------------------------------------------
// UTF-8, for text that came from outside and goes into formats that are strict about it.

/// Bytes of the UTF-8 character that `text` begins with (RFC 3629), 1 to 4; 0 if it begins with
/// none. REQUIRES: `text` is not empty.
[[nodiscard]] constexpr std::size_t utf8_length(std::string_view text) {
  const auto byte = [&](std::size_t k) { return static_cast<unsigned char>(text[k]); };
  const unsigned first = byte(0);
  if (first < 0x80) return 1;
  const std::size_t length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4 || text.size() < length) return 0;
  for (std::size_t k = 1; k < length; ++k) {
    if ((byte(k) & 0xC0U) != 0x80U) return 0;
  }
  // Overlong forms, surrogates and what lies beyond Unicode begin with these pairs of bytes.
  const unsigned second = byte(1);
  const bool is_bad = (first == 0xE0 && second < 0xA0) || (first == 0xED && second > 0x9F) ||
                      (first == 0xF0 && second < 0x90) || (first == 0xF4 && second > 0x8F);
  return is_bad ? 0 : length;
}

/// U+FFFE and U+FFFF, which XML 1.0 does not have (section 2.2 of the recommendation).
[[nodiscard]] constexpr bool is_noncharacter_of_xml(std::string_view character) {
  return character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF";
}

/// U+FFFD, for what is none.
inline constexpr std::string_view replacement_character = "\xEF\xBF\xBD";

// -------------------------------------------------------------------------------------------------
// The ending of a file's name counts in any letter case.

[[nodiscard]] inline bool has_ending(std::string_view name, std::string_view ending) {
  return name.size() >= ending.size() &&
         strncasecmp(name.data() + name.size() - ending.size(), ending.data(), ending.size()) == 0;
}

/// The FILE of "FILE" or "FILE:VARIANT", if it ends in .lua; otherwise empty.
[[nodiscard]] inline std::string_view protocol_file_in(std::string_view name) {
  while (!has_ending(name, ".lua")) {
    if (name.find(':') == std::string_view::npos) return {};
    name = name.substr(0, name.rfind(':'));
  }
  return name;
}

}  // namespace scrutineer
