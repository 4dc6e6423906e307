#include "programs/rows/rows.h"

#include <algorithm>
#include <utility>

#include "programs/wire/json_text.h"

namespace scrutineer::node {
namespace {

// No file has these hashes, so the library's quick one will do.
std::uint64_t key_of_text(std::string_view text) { return std::hash<std::string_view>()(text); }

// With the nodes of its maps.
std::uint64_t bytes_of(const Answer& answer) {
  return sizeof(Answer) + answer.text.capacity() +
         96 * (answer.view.size() + answer.inputs.size()) + sizeof(Sent) * answer.sent.capacity();
}

auto place_among(const std::vector<const History*>& rows, const Request& request) {
  return std::ranges::lower_bound(rows, request, {}, &History::request);
}

}  // namespace

// ---- answers

Answer AnswerStore::read(std::string line, bool keeps_state) {
  const std::string_view state = dialect_.has_hashes ? "" : state_in(line);
  if (state.empty()) return read_answer(std::move(line), dialect_);
  const std::uint64_t key = key_of_text(state);
  const auto place = static_cast<std::size_t>(state.data() - line.data());
  std::string rest = line.substr(0, place) + '0' + line.substr(place + state.size());
  const StateText* known = states_.find(key);
  Answer answer = read_answer(known != nullptr ? rest : line, dialect_, known);
  if (known == nullptr && keeps_state && answer.state) {
    known = states_.with(key, [&](Shards<StateText>::Map& map) {
      const auto [kept, is_new] =
          map.try_emplace(key, StateText{std::string(state), *answer.state, answer.whole_state});
      if (is_new) bytes_ += sizeof(StateText) + state.size();
      return &kept->second;
    });
  }
  if (known == nullptr) return answer;
  answer.text = std::move(rest);
  answer.text.shrink_to_fit();
  answer.state_text = known;
  answer.state_place = place;
  return answer;
}

const Answer* AnswerStore::keep(std::string line, bool is_end) {
  const std::uint64_t key = is_end ? ~key_of_text(line) : key_of_text(line);
  if (const Answer* const known = answers_.find(key)) return known;
  if (line.size() > longest_line_) longest_line_ = line.size();
  Answer answer = read(std::move(line), true);
  answer.is_end = is_end;
  if (answer.goes_on()) note_spellings(answer.text);
  if (answer.state) has_state_ = true;
  return answers_.with(key, [&](Shards<Answer>::Map& map) {
    const auto [kept, is_new] = map.try_emplace(key, std::move(answer));
    if (is_new) bytes_ += bytes_of(kept->second);
    return &kept->second;
  });
}

AnswerStore::Digest AnswerStore::digest_of(std::string line) {
  if (const Answer* const known = answers_.find(key_of_text(line))) {
    return {known->effect, known->whole_state};
  }
  const Answer answer = read(std::move(line), false);
  if (answer.goes_on()) note_spellings(answer.text);
  return {answer.effect, answer.whole_state};
}

// A text counts as looked at only once it is kept, since another thread may need it at once.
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
    bytes_ += 3 * text.size() + 256;  // the datum has it too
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

bool AnswerStore::any_of(FunctionRef<bool(const Answer&)> is_so) const {
  bool is_any = false;
  answers_.for_each([&](std::uint64_t, const Answer& one) { is_any = is_any || is_so(one); });
  return is_any;
}

// ---- rows

const History* RowStore::history_of(std::uint64_t local) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) {
    const auto found = map.find(local);
    return found == map.end() ? nullptr : found->second.shortest;
  });
}

const History* RowStore::find(std::uint64_t local, const Request& request) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) -> const History* {
    const auto found = map.find(local);
    if (found == map.end()) return nullptr;
    const auto row = place_among(found->second.rows, request);
    return row != found->second.rows.end() && (*row)->request == request ? *row : nullptr;
  });
}

bool RowStore::has_rows(std::uint64_t local) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) {
    const auto found = map.find(local);
    return found != map.end() && !found->second.rows.empty();
  });
}

// The local state comes first, so that whoever finds the row finds that too.
const History* RowStore::add(const History& row, FunctionRef<void(const History&)> compare) {
  const History* const added = locals_.with(row.local, [&](Shards<Local>::Map& map) {
    Local& there = map[row.local];
    if (there.shortest != nullptr) compare(*there.shortest);
    const History* const kept = there.ways_in.emplace_back(std::make_unique<History>(row)).get();
    if (row.local == 0) return kept;
    if (there.shortest == nullptr) ++local_count_;
    if (there.shortest == nullptr || row.length < there.shortest->length) there.shortest = kept;
    return kept;
  });
  const std::uint64_t from = row.before == nullptr ? 0 : row.before->local;
  return locals_.with(from, [&](Shards<Local>::Map& map) {
    std::vector<const History*>& rows = map[from].rows;
    const auto place = place_among(rows, row.request);
    if (place != rows.end() && (*place)->request == row.request) return *place;
    ++size_;
    return *rows.insert(place, added);
  });
}

std::vector<const History*> RowStore::all() const {
  std::vector<std::pair<std::uint64_t, std::vector<const History*>>> by_local;
  locals_.for_each(
      [&](std::uint64_t key, const Local& one) { by_local.emplace_back(key, one.rows); });
  std::ranges::sort(by_local, {}, [](const auto& one) { return one.first; });
  std::vector<const History*> rows;
  for (const auto& [local, some] : by_local) rows.insert(rows.end(), some.begin(), some.end());
  return rows;
}

std::uint64_t RowStore::bytes() const {
  constexpr std::uint64_t beside_row = 112;  // its places in our lists, and in the rules' memory
  return size_ * (sizeof(History) + beside_row) + local_count_ * 2 * sizeof(Local);
}

}  // namespace scrutineer::node
