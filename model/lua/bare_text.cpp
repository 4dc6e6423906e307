#include "model/lua/bare_text.h"

#include "model/lua/grammar.h"

namespace scrutineer::script {
namespace {

struct ToBlanks {
  template <class Input>
  static void apply(const Input& piece, std::string& text, const char* begin) {
    for (const char* c = piece.begin(); c != piece.end(); ++c) {
      if (*c != '\n') text[static_cast<std::size_t>(c - begin)] = ' ';
    }
  }
};
template <class Rule>
struct OfPieces : grammar::nothing<Rule> {};
template <>
struct OfPieces<grammar::comment> : ToBlanks {};
template <>
struct OfPieces<grammar::text> {
  template <class Input>
  static void apply(const Input& piece, std::string& text, const char* begin) {
    const bool is_sentence = piece.string_view().find(' ') != std::string_view::npos;
    if (is_sentence) ToBlanks::apply(piece, text, begin);
  }
};
}  // namespace

std::string without_remarks(std::string_view text) {
  std::string bare(text);
  tao::pegtl::memory_input input(text.data(), text.size(), "");
  tao::pegtl::parse<grammar::pieces, OfPieces>(input, bare, text.data());
  return bare;
}

}  // namespace scrutineer::script
