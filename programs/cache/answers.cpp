#include "programs/cache/answers.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "programs/wire/json_text.h"
#include "programs/wire/sorted_text.h"

namespace scrutineer::node {
namespace {

using Parts = std::vector<std::string_view>;

// These hashes never reach a file, so they need not be stable across builds.
std::uint64_t key_of_text(std::string_view text) { return std::hash<std::string_view>()(text); }

// Estimates the memory of an answer, including the nodes of its maps.
std::uint64_t bytes_of(const Answer& answer) {
  return sizeof(Answer) + answer.text.capacity() +
         96 * (answer.view.size() + answer.inputs.size()) + sizeof(Sent) * answer.sent.capacity();
}

// Returns the index of a member's name, or nothing unless exactly one member has this name.
std::optional<std::size_t> only_member(const Parts& object, std::string_view name) {
  std::optional<std::size_t> place;
  for (std::size_t k = 0; k + 1 < object.size(); k += 2) {
    if (object[k] != name) continue;
    if (place) return std::nullopt;
    place = k;
  }
  return place;
}

std::size_t place_in(std::string_view whole, std::string_view part) {
  return static_cast<std::size_t>(part.data() - whole.data());
}

// Returns nothing if the text is not valid JSON.
std::optional<StateText> with_hashes(std::string_view text, const Dialect& dialect) {
  StateText state{std::string(text)};
  std::string sorted = sorted_text(text, dialect.left_out);
  if (sorted.empty()) return std::nullopt;
  state.state = kit::hash_of_text(sorted);
  if (dialect.left_out.empty()) return state;
  sorted = sorted_text(text, {});
  state.whole_state = kit::hash_of_text(sorted);
  return state;
}

void copy_view(const Answer& from, Answer& to) {
  to.view = from.view;
  to.role = from.role;
  to.term = from.term;
  to.voted_for = from.voted_for;
  to.log = from.log;
  to.log_start = from.log_start;
  to.commit = from.commit;
}

}  // namespace

// ---- states

// Returns null for invalid JSON. A new state goes into `unkept` if that is given, and otherwise
// into the store.
const StateText* AnswerStore::state_of(std::string_view text, StateText* unkept) {
  const std::uint64_t key = key_of_text(text);
  if (const StateText* const known = states_.find(key)) return known;
  std::optional<StateText> state = with_hashes(text, dialect_);
  if (!state) return nullptr;
  state->key = key;
  if (unkept != nullptr) return &(*unkept = *std::move(state));
  return states_.with(key, [&](Shards<StateText>::Map& map) {
    const auto [kept, is_new] = map.try_emplace(key, *std::move(state));
    if (is_new) bytes_ += sizeof(StateText) + text.size();
    return &kept->second;
  });
}

void AnswerStore::learn_digest(std::string& line) {
  constexpr std::string_view name = R"("state")";
  // Few lines have a state, and a substring search is faster than splitting the line.
  if (memmem(line.data(), line.size(), name.data(), name.size()) == nullptr) return;
  const Parts parts = parts_of(line);
  const auto digest = only_member(parts, R"("digest")"), state = only_member(parts, name);
  if (!digest || !state) return;
  const StateText* const text = state_of(parts[*state + 1], nullptr);
  if (text == nullptr) return;
  const std::uint64_t key = key_of_text(parts[*digest + 1]);
  const StateText* const named = digests_.with(key, [&](auto& map) {
    const auto [kept, is_new] = map.try_emplace(key, text);
    if (is_new) bytes_ += 48;
    return kept->second;
  });
  if (named->state != text->state) {
    throw kit::Refusal(fmt::format(
        "the node program gives the digest {} to two states; accepted: one state for each digest, "
        "in all copies of the program",
        quoted_line(parts[*digest + 1])));
  }
  // Remove the member together with one adjacent comma.
  const auto end_of = [&](std::size_t k) { return place_in(line, parts[k]) + parts[k].size(); };
  const std::size_t begin = *state == 0 ? place_in(line, parts[0]) : end_of(*state - 1);
  const std::size_t end = *state == 0 ? place_in(line, parts[2]) : end_of(*state + 1);
  line.erase(begin, end - begin);
}

AnswerStore::Line AnswerStore::without_state(std::string text, StateText* unkept) {
  Line line;
  const Parts parts = dialect_.has_hashes ? Parts() : parts_of(text);
  auto member = only_member(parts, R"("state")");
  if (member) {
    if (is_structured(parts[*member + 1])) line.state = state_of(parts[*member + 1], unkept);
  } else if (has_digests_ && (member = only_member(parts, R"("digest")"))) {
    const StateText* const* const named = digests_.find(key_of_text(parts[*member + 1]));
    if (named == nullptr) {
      throw kit::Refusal(fmt::format(
          "the node program answers with the digest {}, and has not given its state; accepted: "
          "each digest together with its state, when it first appears after a hello",
          quoted_line(parts[*member + 1])));
    }
    line.state = *named;
  }
  if (line.state != nullptr) {
    constexpr std::string_view stub = R"("state":0)";
    const std::string_view value = parts[*member + 1];
    const std::size_t begin = place_in(text, parts[*member]);
    text.replace(begin, place_in(text, value) + value.size() - begin, stub);
    line.state_place = begin + stub.size() - 1;
  }
  line.key = key_of_text(text) + (line.state == nullptr ? 0 : 3 * line.state->key);
  line.text = std::move(text);
  return line;
}

// ---- the rest of a line

// Parses the concatenation of the three texts as an answer, and caches it. Returns null unless the
// answer is valid and leaves the node up.
const Answer* AnswerStore::piece(std::string_view before, std::string_view value,
                                 std::string_view after) {
  const std::uint64_t key = key_of_text(value) + 3 * key_of_text(before);
  if (const Answer* const known = pieces_.find(key)) return known;
  Answer answer;
  try {
    answer = read_answer(fmt::format("{}{}{}", before, value, after), dialect_);
  } catch (const kit::Refusal&) {
    return nullptr;  // The caller then parses the whole line, so that the error quotes all of it.
  }
  if (!answer.leaves_it_up()) return nullptr;
  if (!before.empty()) note_spellings(answer.text);
  std::string().swap(answer.text);
  return pieces_.with(key, [&](Shards<Answer>::Map& map) {
    const auto [kept, is_new] = map.try_emplace(key, std::move(answer));
    if (is_new) bytes_ += bytes_of(kept->second);
    return &kept->second;
  });
}

// Assembles an answer from cached pieces and a *frame*, which is the line with a short stub for
// each piece. Returns nothing if the answer is unusual in any way.
std::optional<Answer> AnswerStore::from_pieces(std::string_view line) {
  std::string frame;
  std::size_t copied = 0;
  bool is_ordinary = true;
  const auto take = [&](std::string_view before, std::string_view value, std::string_view after,
                        std::string_view stub) {
    (frame += line.substr(copied, place_in(line, value) - copied)) += stub;
    copied = place_in(line, value) + value.size();
    const Answer* const one = piece(before, value, after);
    is_ordinary = is_ordinary && one != nullptr;
    return one;
  };
  const Answer *view = nullptr, *disk = nullptr, *ran = nullptr;
  std::vector<const Answer*> sent, points;
  const Parts parts = parts_of(line);
  for (std::size_t k = 0; k + 1 < parts.size() && is_ordinary; k += 2) {
    const std::string_view name = parts[k], value = parts[k + 1];
    if (only_member(parts, name) != k || name.find('\\') != name.npos) return std::nullopt;
    if (name == R"("view")") view = take(R"({"view":)", value, "}", "{}");
    if (name == R"("disk")") disk = take(R"({"disk":)", value, "}", "0");
    if (name == R"("ran")") ran = take(R"({"ran":)", value, "}", "null");
    if (name != R"("send")" && name != R"("crash_points")") continue;
    for (const std::string_view one : parts_of(value)) {
      if (name == R"("send")") {
        sent.push_back(take(R"({"send":[)", one, "]}", R"({"dest":"n1","body":{}})"));
        continue;
      }
      const Parts point = parts_of(one);
      const auto place = only_member(point, R"("disk")");
      if (!place) return std::nullopt;
      points.push_back(take(R"({"disk":)", point[*place + 1], "}", "0"));
    }
  }
  const Answer* const rest = is_ordinary ? piece("", frame += line.substr(copied), "") : nullptr;
  if (rest == nullptr) return std::nullopt;
  Answer answer = *rest;
  if (view != nullptr) copy_view(*view, answer);
  if (disk != nullptr) answer.disk = disk->disk;
  if (ran != nullptr) answer.ran = ran->ran;
  for (std::size_t k = 0; k < sent.size(); ++k) answer.sent[k] = sent[k]->sent[0];
  for (std::size_t k = 0; k < points.size(); ++k) answer.crash_points[k].disk = points[k]->disk;
  if (points.empty()) std::ranges::stable_sort(answer.sent, {}, &Sent::to);
  return answer;
}

Answer AnswerStore::read(Line line) {
  // Parsing a line of this size is as fast as looking up its pieces.
  constexpr std::size_t short_line = 256;
  std::optional<Answer> answer;
  if (line.state != nullptr && line.text.size() > short_line) answer = from_pieces(line.text);
  if (answer) {
    answer->state = line.state->state;
    answer->whole_state = line.state->whole_state;
    answer->effect = effect_of(*answer);
  } else {
    try {
      answer = read_answer(line.text, dialect_, line.state);
    } catch (const kit::Refusal&) {
      if (line.state != nullptr) line.text.replace(line.state_place, 1, line.state->text);
      (void)object_in(line.text);  // This throws an error that quotes the line with its state.
      throw;
    }
    if (answer->goes_on()) note_spellings(line.text);
  }
  answer->text = std::move(line.text);
  answer->state_text = line.state;
  answer->state_place = line.state_place;
  return *std::move(answer);
}

const Answer* AnswerStore::keep(std::string text, bool is_end) {
  if (text.size() > longest_line_) longest_line_ = text.size();
  Line line = without_state(std::move(text), nullptr);
  const std::uint64_t key = is_end ? ~line.key : line.key;
  if (const Answer* const known = answers_.find(key)) return known;
  Answer answer = read(std::move(line));
  answer.text.shrink_to_fit();
  answer.is_end = is_end;
  if (answer.state) has_state_ = true;
  return answers_.with(key, [&](Shards<Answer>::Map& map) {
    const auto [kept, is_new] = map.try_emplace(key, std::move(answer));
    if (is_new) bytes_ += bytes_of(kept->second);
    return &kept->second;
  });
}

AnswerStore::Hashes AnswerStore::hashes_of(std::string text) {
  StateText unkept;
  Line line = without_state(std::move(text), &unkept);
  if (const Answer* const known = answers_.find(line.key)) {
    return {known->effect, known->whole_state};
  }
  const Answer answer = read(std::move(line));
  return {answer.effect, answer.whole_state};
}

// ---- spellings

// Stores a text before marking it as seen, because another thread may need it immediately.
void AnswerStore::note_spellings(const std::string& line) {
  for (const std::string& text : bodies_and_disks_in(line)) {
    const std::uint64_t key = key_of_text(text);
    if (spelled_.find(key) != nullptr) continue;
    const std::uint64_t datum = number_of_text(text);
    spellings_.with(datum, [&](auto& map) {
      std::vector<std::string>& known = map[datum];
      if (known.size() < 2 && std::ranges::count(known, text) == 0) known.push_back(text);
    });
    if (!spelled_.with(key, [&](auto& map) { return map.emplace(key, true).second; })) continue;
    bytes_ += 3 * text.size() + 256;  // The datum holds copies of the text too.
  }
}

std::vector<std::string> AnswerStore::spellings_of(std::uint64_t datum) const {
  return spellings_.with(datum, [&](const auto& map) {
    const auto found = map.find(datum);
    return found == map.end() ? std::vector<std::string>() : found->second;
  });
}

std::string AnswerStore::line_of(const Request& request, bool is_replay) const {
  return spellings_.with(request.what, [&](const auto& map) {
    const auto found = map.find(request.what);
    return request.line(is_replay, found == map.end() ? std::string_view() : found->second[0]);
  });
}

bool AnswerStore::any_of(FunctionRef<bool(const Answer&)> predicate) const {
  bool is_any = false;
  answers_.for_each([&](std::uint64_t, const Answer& one) { is_any = is_any || predicate(one); });
  return is_any;
}

}  // namespace scrutineer::node
