// The decoder gives the same text however a file was saved, joined or split into blocks.
#include "traces/text/decoding.h"

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/saved_text.h"

namespace scrutineer::test {
namespace {

struct Decoded {
  std::string text;
  std::string damage;
};

Decoded decoded_in_blocks(std::string_view bytes, std::size_t block = 1000, std::size_t ask = 999) {
  TextDecoder decoder([&](char* to, std::size_t size) {
    const std::size_t count = bytes.copy(to, std::min(size, block));
    bytes.remove_prefix(count);
    return count;
  });
  std::string text;
  std::vector<char> part(ask);
  while (const std::size_t count = decoder.read(part.data(), ask)) text.append(part.data(), count);
  return {text, decoder.damage()};
}

const std::string decoder_sample =
    "# Größe ──────── 上不一一一一 😀\nservers = 3\n\n"
    "ありがとうございます\na line that is longer than the window in which an encoding shows\n";

}  // namespace

TEST_CASE("decoding: every way to save a text gives that text, in blocks of any size") {
  for (const SavedText& saved : ways_to_save(decoder_sample)) {
    for (const std::size_t block : {1U, 2U, 3U, 7U, 65U, 1000U}) {
      CAPTURE(saved.way);
      CAPTURE(block);
      const Decoded result = decoded_in_blocks(saved.bytes, block, block % 5 + 1);
      CHECK(result.text == decoder_sample);
      CHECK(result.damage == "");
    }
  }
}

TEST_CASE("decoding: files that were joined may each have their own encoding") {
  for (const SavedText& first : ways_to_save(decoder_sample)) {
    for (const SavedText& second : ways_to_save(decoder_sample)) {
      // Only a mark separates two wide encodings.
      if (first.is_wide && second.is_wide && !second.has_mark) continue;
      CAPTURE(first.way);
      CAPTURE(second.way);
      CHECK(decoded_in_blocks(first.bytes + second.bytes).text == decoder_sample + decoder_sample);
    }
  }
  CHECK(decoded_in_blocks("a\xEF\xBB\xBFz").text == "az");
  CHECK(decoded_in_blocks("a\r\r\nb\r\rc").text == "a\nb\n\nc");
}

TEST_CASE("decoding: a file of marks alone is empty") {
  for (const SavedText& saved : ways_to_save("")) CHECK(decoded_in_blocks(saved.bytes).text == "");
}

TEST_CASE("decoding: bytes in no known encoding pass unchanged") {
  const std::string holes = "a line\n" + std::string(100, '\0') + "after a hole\n";
  for (const std::string& bytes : {holes, std::string("Gr\xF6\xDF\xE9 \xEF \xFF\xFE\xFD\n")}) {
    CHECK(decoded_in_blocks(bytes).text == bytes);
  }
  // Random bytes may look like UTF-16 for a while. The lines after them are still read.
  std::mt19937 random(38);
  for (int round = 0; round < 50; ++round) {
    std::string noise = round % 2 == 0 ? "\xFF\xFE" : "";
    for (int k = 0; k < 500; ++k) noise += static_cast<char>(random());
    CHECK(decoded_in_blocks(noise + "\n\n" + decoder_sample).text.ends_with(decoder_sample));
  }
}

TEST_CASE("decoding: damaged UTF-16 is named") {
  using namespace std::string_literals;
  const Decoded cut = decoded_in_blocks("\xFF\xFEx\0y"s);
  CHECK(cut.text == "x\xEF\xBF\xBD");
  CHECK(cut.damage == "its UTF-16 ends in the middle of a character");
  const Decoded lone = decoded_in_blocks("\xFF\xFEx\0\x00\xD8y\0z\0"s);
  CHECK(lone.text == "x\xEF\xBF\xBDyz");
  CHECK(lone.damage == "its UTF-16 is damaged");
}

TEST_CASE("decoding: a whole line does not wait for the next block") {
  int calls = 0;
  TextDecoder decoder([&](char* to, std::size_t size) {
    ++calls;
    return std::string_view("a line\n").copy(to, size);
  });
  std::vector<char> part(100);
  CHECK(decoder.read(part.data(), part.size()) == 7);
  CHECK(calls == 1);
}

}  // namespace scrutineer::test
