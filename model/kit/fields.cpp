#include "model/kit/fields.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <oneapi/tbb/concurrent_unordered_map.h>

namespace scrutineer::kit {

std::string names_in(const ServerSet& servers) {
  std::vector<std::string> names;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (servers.contains(i)) names.push_back(fmt::format("n{}", i));
  }
  return names.empty() ? "nobody" : fmt::format("{{{}}}", fmt::join(names, " "));
}

namespace {

// "1:n1 2:n3", each entry its term and its writer.
std::string text_of(const Entries& entries) {
  std::vector<std::string> texts;
  for (int k = 1; k <= entries.size(); ++k) {
    texts.push_back(fmt::format("{}:n{}", entries[k].term, entries[k].writer));
  }
  return texts.empty() ? "nothing" : fmt::format("{}", fmt::join(texts, " "));
}

// "n2:1 n3:2": who has any.
std::string text_of(const Counts& counts) {
  std::vector<std::string> texts;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (counts.of(i) > 0) texts.push_back(fmt::format("n{}:{}", i, counts.of(i)));
  }
  return texts.empty() ? "nothing" : fmt::format("{}", fmt::join(texts, " "));
}

}  // namespace

std::uint64_t hash_of_text(std::string_view text) {
  std::uint64_t hash = text.size();
  for (std::size_t k = 0; k < text.size(); k += 8) {
    std::uint64_t word = 0;
    for (const char c : text.substr(k, 8)) word = word << 8U | static_cast<unsigned char>(c);
    hash = scrambled(hash + 0x9e3779b97f4a7c15) ^ word;
  }
  return std::max<std::uint64_t>(scrambled(hash) & datum_max, 1);
}

namespace {

auto& kept_data() {
  using Entry = std::pair<const std::uint64_t, Datum>;
  static tbb::concurrent_unordered_map<std::uint64_t, Datum, std::hash<std::uint64_t>,
                                       std::equal_to<>, std::allocator<Entry>>
      all{{0, {"null", "none"}}};
  return all;
}

}  // namespace

void keep_datum(std::uint64_t number, Datum datum) {
  kept_data().emplace(number, std::move(datum));
}
bool is_kept(std::uint64_t number) { return kept_data().contains(number); }
const Datum& datum_of(std::uint64_t number) { return kept_data().at(number); }

std::string text_of(const FieldText& field, std::uint64_t number) {
  switch (field.kind) {
    case FieldKind::choice: return std::string(field.words[number]);
    case FieldKind::flag:
      if (field.words.empty()) return number != 0 ? "true" : "false";
      return std::string(field.words[number]);
    case FieldKind::server:
    case FieldKind::peer: return number == 0 ? "nobody" : fmt::format("n{}", number);
    case FieldKind::servers: return names_in(ServerSet::from_mask(number));
    case FieldKind::entries: return text_of(Entries::from_mask(number));
    case FieldKind::counts: return text_of(Counts::from_mask(number));
    case FieldKind::datum:
      return field.is_hidden ? fmt::format("{:016x}", number) : datum_of(number).text;
    case FieldKind::term:
    case FieldKind::number: break;
  }
  return std::to_string(number);
}

namespace {

// The stored members of a wide struct, without zero words at the end. The name of no words is 0.
using StoredWords = std::vector<std::uint64_t>;
using WideStore =
    tbb::concurrent_unordered_map<Value, StoredWords, std::hash<Value>, std::equal_to<>,
                                  std::allocator<std::pair<const Value, StoredWords>>>;

WideStore& wide_store() {
  static WideStore store{{0, {}}};
  return store;
}

const StoredWords& words_named(Value name) {
  // Most callers read all members of one struct in a row.
  thread_local const WideStore::value_type* last = nullptr;
  if (last == nullptr || last->first != name) {
    const auto found = wide_store().find(name);
    if (found == wide_store().end()) throw std::logic_error("a wide value is from another process");
    last = &*found;
  }
  return last->second;
}

// The members that every step reads, and by which messages are sorted. Each takes at most 5 bits.
bool stays_in_value(const FieldPlace& field) {
  const std::string_view name = field.name;
  return field.limit < 32 && (name == "up" || name == "type" || name == "from" || name == "to");
}

}  // namespace

std::uint64_t FieldPlace::stored_word(Value value) const {
  const StoredWords& all = words_named(value & name_mask);
  return word <= all.size() ? all[word - 1] : 0;
}

void lay_out(std::span<FieldPlace> fields) {
  unsigned bits = 0;
  for (const FieldPlace& field : fields) bits += field.width();
  if (bits <= 64) {
    for (FieldPlace& field : fields) field.shift = (bits -= field.width()) % 64;
    return;
  }
  unsigned name_bits = 63;
  unsigned word = 1;
  unsigned used = 0;
  for (FieldPlace& field : fields) {
    if (field.width() == 0) continue;
    if (stays_in_value(field)) {
      field.shift = name_bits -= field.width();
      continue;
    }
    if (used + field.width() > 64) ++word, used = 0;
    field.word = word;
    field.shift = used;
    used += field.width();
  }
  for (FieldPlace& field : fields) field.name_mask = (Value{1} << name_bits) - 1;
}

bool is_wide(std::span<const FieldPlace> fields) {
  return !fields.empty() && fields.front().name_mask != 0;
}

std::uint64_t& ValueEditor::word_of(const FieldPlace& field) {
  if (name_mask_ == 0) {
    name_mask_ = field.name_mask;
    words_ = words_named(value_ & name_mask_);
  }
  if (words_.size() < field.word) words_.resize(field.word);
  return words_[field.word - 1];
}

// Trace files list messages in the order of their values, so this hash must not change.
Value ValueEditor::stored() const {
  std::span<const std::uint64_t> words = words_;
  while (!words.empty() && words.back() == 0) words = words.first(words.size() - 1);
  Value name = 0;
  for (const std::uint64_t word : words) name = scrambled(name + word + 0x9e3779b97f4a7c15);
  name &= name_mask_;
  auto found = wide_store().find(name);
  if (found == wide_store().end()) {
    found = wide_store().emplace(name, StoredWords(words.begin(), words.end())).first;
  }
  if (!std::ranges::equal(found->second, words)) {
    throw std::runtime_error("two wide structs have the same hash; reorder their members");
  }
  return (value_ & ~name_mask_) | name;
}

std::vector<std::uint64_t> numbers_in(std::span<const FieldPlace> fields, Value value) {
  std::vector<std::uint64_t> numbers;
  numbers.reserve(fields.size());
  for (const FieldPlace& field : fields) numbers.push_back(field.number_in(value));
  return numbers;
}

Value value_of(std::span<const FieldPlace> fields, std::span<const std::uint64_t> numbers) {
  if (numbers.size() != fields.size()) {
    throw OutOfRange(fmt::format("{} numbers for {} members", numbers.size(), fields.size()));
  }
  ValueEditor editor;
  for (std::size_t k = 0; k < fields.size(); ++k) {
    const FieldPlace& one = fields[k];
    if (numbers[k] > one.limit) {
      throw OutOfRange(fmt::format("{} is {}, its bound is {}", one.name, numbers[k], one.limit));
    }
    editor.set(one, numbers[k]);
  }
  return editor.value();
}

void FieldSet::insert(const FieldPlace& field) {
  if (field.word == 0) in_value_ |= field.mask() << field.shift;
  if (field.word != 0) stored_.push_back(field);
}

}  // namespace scrutineer::kit
