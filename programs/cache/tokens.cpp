#include "programs/cache/tokens.h"

#include <nlohmann/json.hpp>

#include "model/kit/fields.h"

namespace scrutineer::node {
namespace {

template <class Search>
Tokens kept_tokens(const Shards<Tokens>& found, std::uint64_t key, const Search& search) {
  if (const Tokens* const known = found.find(key)) return *known;
  const Tokens tokens = search();
  found.with(key, [&](Shards<Tokens>::Map& map) { map.emplace(key, tokens); });
  return tokens;
}

}  // namespace

void TokenFinder::learn(const Transition& transition) {
  for (const DrawnToken& token : transition.answer->tokens) {
    const Tokens bit = Tokens{1} << (tokens_max * at(transition.server) + token.number);
    const std::lock_guard lock(mutex_);
    for (const std::string& text : token.texts) {
      texts_.emplace(bit, text);
      // We search JSON as we write it, and the program may escape other characters than we do.
      const auto plain = nlohmann::json::parse('"' + text + '"', nullptr, false);
      const std::string ours = text_of_json(plain.is_string() ? plain : nlohmann::json(text));
      texts_.emplace(bit, ours.substr(1, ours.size() - 2));
    }
    has_any_ = true;
  }
}

Tokens TokenFinder::search(std::string_view text) const {
  const std::lock_guard lock(mutex_);
  Tokens all = 0;
  for (const auto& [bit, piece] : texts_) {
    if ((all & bit) == 0 && text.find(piece) != std::string_view::npos) all |= bit;
  }
  return all;
}

Tokens TokenFinder::held_by(const Answer& answer) const {
  if (dialect_.has_hashes) return answer.recorded_tokens;
  if (!has_any_ || !answer.state) return 0;
  return held_by(answer.disk) | kept_tokens(found_, *answer.state, [&] {
           return search(text_of_json(defined_part(answer, dialect_)["state"]));
         });
}

Tokens TokenFinder::held_by(std::uint64_t datum) const {
  if (!has_any_ || datum == 0) return 0;
  return kept_tokens(found_, datum, [&] { return search(kit::datum_of(datum).json); });
}

}  // namespace scrutineer::node
