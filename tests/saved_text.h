// One text as editors and shells save it: in each encoding, with each line end.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <boost/locale/encoding_utf.hpp>

namespace scrutineer::test {

struct SavedText {
  std::string way;
  std::string bytes;
  bool is_wide = false;
  bool has_mark = false;
};

/// `text`, which is UTF-8, in the code units of `Unit`.
template <class Unit>
std::string encoded_as(const std::string& text, bool is_big_endian) {
  std::string bytes;
  for (const Unit unit : boost::locale::conv::utf_to_utf<Unit>(text)) {
    for (std::size_t k = 0; k < sizeof(Unit); ++k) {
      bytes += static_cast<char>(unit >> (8 * (is_big_endian ? sizeof(Unit) - 1 - k : k)));
    }
  }
  return bytes;
}

/// Thirty ways to save `text`, which is UTF-8 with LF. The first is `text` itself.
inline std::vector<SavedText> ways_to_save(std::string_view text) {
  std::vector<SavedText> all;
  for (const std::string_view end : {"\n", "\r\n", "\r"}) {
    for (const bool has_mark : {false, true}) {
      std::string plain = has_mark ? "\xEF\xBB\xBF" : "";
      for (const char& c : text) plain += c == '\n' ? end : std::string_view(&c, 1);
      const auto add = [&](std::string_view encoding, const std::string& bytes) {
        const char* const ends = end == "\n" ? "LF" : end == "\r" ? "CR" : "CRLF";
        all.push_back({fmt::format("{}, {}{}", encoding, ends, has_mark ? ", mark" : ""), bytes,
                       encoding != "UTF-8", has_mark});
      };
      add("UTF-8", plain);
      add("UTF-16LE", encoded_as<char16_t>(plain, false));
      add("UTF-16BE", encoded_as<char16_t>(plain, true));
      add("UTF-32LE", encoded_as<char32_t>(plain, false));
      add("UTF-32BE", encoded_as<char32_t>(plain, true));
    }
  }
  return all;
}

}  // namespace scrutineer::test
