// The members of a struct, listed once: from the list follow its value as a number, its hash, and
// whatever else has to know them.
//
//   struct Answer {
//     std::uint8_t term = 0;
//     bool granted = false;
//     static constexpr auto fields() {
//       return std::tuple(kit::term("term", &Answer::term),
//                         kit::flag("granted", &Answer::granted));
//     }
//   };
//
// A member that is missing in the list does not compile: as many are listed as the struct has.
//
// A member may be a struct with a list of its own (`part`): its members then stand in its place.
//
// Each member has a kind, which says how far its numbers go. A value is the numbers side by side,
// the first member on top, so that values compare as their members do. Each number is told apart
// from that of the struct as it is made: the value of `T{}` is 0.
//
// A struct of more than 64 bits is wide. Its value holds only `up`, or `type`, `from` and `to`, in
// the top bits. The other bits name the remaining members, which lie in a store of the process. The
// name is a hash of these members, so it is the same in every thread, process and run. The store
// reports two contents with one name, and it never forgets.
//
// Rejected: a library that finds members by itself (Boost.PFR is younger than the oldest Boost that
// we support, and knows no names); macros, which no debugger and no reader sees through.
#pragma once

#include <array>
#include <bit>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/container_hash/hash.hpp>

#include "model/servers.h"

namespace scrutineer::kit {

// -------------------------------------------------------------------------------------------------
// Two kinds of members that a struct of a protocol may have beside numbers and sets: the entries of
// a log, and a count for each server.

/// An entry of a log, as far as anybody tells it from others: its term, and who wrote it.
struct Entry {
  std::uint8_t term = 0;
  std::uint8_t writer = no_server;  // somebody, in every entry that there is
  auto operator<=>(const Entry&) const = default;
};

/// A list of at most `size_max` entries, which have the places 1, 2, ... as in a log.
class Entries {
 public:
  static constexpr int size_max = 10;   // as many as one 64-bit number holds
  static constexpr int usual_room = 3;  // of a member that asks for no other size

  [[nodiscard]] int size() const {
    return (static_cast<int>(std::bit_width(mask_)) + bits - 1) / bits;
  }
  /// REQUIRES: 1 <= k <= size().
  [[nodiscard]] Entry operator[](int k) const {
    const std::uint64_t one = mask_ >> shift(k);
    return {static_cast<std::uint8_t>((one >> 3U) & 7U), static_cast<std::uint8_t>(one & 7U)};
  }
  /// The term of the last one; 0 without any.
  [[nodiscard]] std::uint8_t last_term() const { return mask_ == 0 ? 0 : (*this)[size()].term; }

  /// At the end. REQUIRES: size() < size_max, a writer.
  void push_back(const Entry& entry) {
    mask_ |= (std::uint64_t{entry.term} << 3U | entry.writer) << shift(size() + 1);
  }
  /// The first k, and those after them. REQUIRES: 0 <= k <= size_max.
  [[nodiscard]] Entries first(int k) const {
    return from_mask(mask_ & ((std::uint64_t{1} << shift(k + 1)) - 1));
  }
  [[nodiscard]] Entries after(int k) const { return from_mask(mask_ >> shift(k + 1)); }

  /// As a number; `from_mask` is its inverse.
  [[nodiscard]] std::uint64_t mask() const { return mask_; }
  [[nodiscard]] static constexpr std::uint64_t mask_max(std::uint64_t room) {
    return (std::uint64_t{1} << (bits * room)) - 1;
  }
  [[nodiscard]] static Entries from_mask(std::uint64_t mask) {
    Entries entries;
    entries.mask_ = mask;
    return entries;
  }

  auto operator<=>(const Entries&) const = default;

 private:
  static constexpr int bits = 6;  // three for the term, three for the writer
  [[nodiscard]] static unsigned shift(int k) { return static_cast<unsigned>((k - 1) * bits); }

  std::uint64_t mask_ = 0;
};

/// For each server a number from 0 to `most`. The low two bits of all numbers come first, so that
/// numbers up to 3 take two bits a server.
class Counts {
 public:
  static constexpr int most = 15;

  [[nodiscard]] int of(ServerId i) const {
    const std::uint32_t own = mask_ >> shift(i);
    return static_cast<int>((own & 3U) | ((own >> high) & 3U) << 2U);
  }
  /// REQUIRES: 0 <= count <= most.
  void set(ServerId i, int count) {
    const auto spread = [i](std::uint32_t n) { return ((n & 3U) | (n >> 2U) << high) << shift(i); };
    mask_ = (mask_ & ~spread(most)) | spread(static_cast<std::uint32_t>(count));
  }

  /// As a number; `from_mask` is its inverse.
  [[nodiscard]] std::uint32_t mask() const { return mask_; }
  [[nodiscard]] static constexpr std::uint64_t mask_max(int servers, std::uint64_t greatest) {
    return (std::uint64_t{1} << (shift(servers + 1) + (greatest > 3 ? high : 0))) - 1;
  }
  [[nodiscard]] static Counts from_mask(std::uint64_t mask) {
    Counts counts;
    counts.mask_ = static_cast<std::uint32_t>(mask);
    return counts;
  }

  auto operator<=>(const Counts&) const = default;

 private:
  static constexpr unsigned high = 2 * servers_max;  // from a number's low bits to its high bits
  [[nodiscard]] static constexpr unsigned shift(ServerId i) {
    return static_cast<unsigned>(2 * (i - 1));
  }

  std::uint32_t mask_ = 0;
};

/// A struct as a number.
using Value = std::uint64_t;

/// What the numbers of a member stand for. A `server` may be nobody, a `peer` is always somebody.
enum class FieldKind : std::uint8_t {
  flag,
  choice,
  term,
  server,
  peer,
  servers,
  number,
  entries,
  counts,
  datum
};

/// Any JSON, as the value of a member. Its number is a hash of its text, and 0 stands for none.
struct Datum {
  std::string json;          // without blanks, and with the members of objects in order
  std::string text;          // for people: "[1:x 2:y]"
  std::string as_body = {};  // the same without the type and the term of a message
};
inline constexpr std::uint64_t datum_max = ~std::uint64_t{0} >> 1U;
/// A datum is kept for the life of the process. Any thread.
void keep_datum(std::uint64_t number, Datum datum);
[[nodiscard]] bool is_kept(std::uint64_t number);
/// REQUIRES: this process has kept it, or the number is 0. Any thread.
[[nodiscard]] const Datum& datum_of(std::uint64_t number);
/// A number from 1 to `datum_max`. Trace files have such numbers, so they must not change.
[[nodiscard]] std::uint64_t hash_of_text(std::string_view text);

/// How far terms and servers go: 0 to `terms`, 1 to `servers` (and 0 for nobody); and which of a
/// protocol's optional parts are there, as bits.
struct Extent {
  int servers = 0;
  int terms = 0;
  unsigned parts = 0;
  int entries = Entries::usual_room;  // the room of a log
};
inline constexpr unsigned all_parts = ~0U;  // whatever they are

/// A member as a reader knows it.
struct FieldText {
  std::string_view name;
  FieldKind kind;
  std::span<const std::string_view> words = {};  // of a choice by number; of a flag: no, yes
  std::string_view phrase = {};                  // "awaited servers"; empty: as the name
  std::uint32_t types = 0;   // of a message: the types that have this member, as bits; 0: all
  std::uint64_t most = 0;    // the greatest number or count; the room for entries
  unsigned part = 0;         // of the protocol: without it the member is as it is made; 0: of none
  unsigned spare_part = 0;   // without it a choice has not got the last of its words,
  unsigned spare_words = 0;  // which are as many
  bool is_quiet = false;     // texts leave it out where it is as it is made
  bool is_aside = false;     // only a rule that is broken looks at it
  std::span<const std::string_view> signs = {};  // of a choice in its specification, if others
  std::string_view member = {};                  // of which this is a part: "vote" of "vote.term"
  unsigned of_node = 0;       // whose part it is, where each node has one: of "heard[n2]" it is 2;
  unsigned per_node = 0;      // so many members further is that of the next node
  bool follows_log = false;   // the extent's room of a log takes the place of `most`
  int counted = servers_max;  // of counts: how many servers have one
  bool is_hidden = false;     // a hash that tells values apart: files have it, and no text does

  [[nodiscard]] constexpr std::uint64_t most_in(const Extent& extent) const {
    return follows_log ? static_cast<std::uint64_t>(extent.entries) : most;
  }
  [[nodiscard]] constexpr bool is_in(const Extent& extent) const {
    return (extent.parts & part) == part;
  }
  /// Whether messages of this type have the member.
  [[nodiscard]] constexpr bool is_of(unsigned type) const {
    return types == 0 || ((types >> type) & 1U) != 0;
  }
  [[nodiscard]] constexpr std::span<const std::string_view> words_in(const Extent& extent) const {
    const bool has_all = (extent.parts & spare_part) == spare_part;
    return has_all ? words : words.first(words.size() - spare_words);
  }
  [[nodiscard]] constexpr std::uint64_t greatest(const Extent& extent) const {
    if (!is_in(extent)) return 0;
    switch (kind) {
      case FieldKind::term: return static_cast<std::uint64_t>(extent.terms);
      case FieldKind::server:
      case FieldKind::peer: return static_cast<std::uint64_t>(extent.servers);
      case FieldKind::servers: return (std::uint64_t{1} << extent.servers) - 1;
      case FieldKind::choice: return words_in(extent).size() - 1;
      case FieldKind::number: return most_in(extent);
      case FieldKind::entries: return Entries::mask_max(most_in(extent));
      case FieldKind::counts: return Counts::mask_max(extent.servers, most_in(extent));
      case FieldKind::datum: return datum_max;
      case FieldKind::flag: break;
    }
    return 1;
  }
  [[nodiscard]] constexpr std::string_view called() const { return phrase.empty() ? name : phrase; }
};

template <class Owner, class T>
struct Field : FieldText {
  T Owner::* member;

  constexpr Field(std::string_view its_name, T Owner::* its_member, FieldKind its_kind,
                  std::span<const std::string_view> its_words = {})
      : FieldText{its_name, its_kind, its_words}, member(its_member) {}

  /// The same with words for people, or for some types of messages only.
  [[nodiscard]] constexpr Field called(std::string_view what) const {
    return with(&FieldText::phrase, what);
  }
  template <class... Enum>
  [[nodiscard]] constexpr Field only_of(Enum... type) const {
    return with(&FieldText::types, ((1U << static_cast<unsigned>(type)) | ...));
  }
  /// The same, left out of texts where it says nothing.
  [[nodiscard]] constexpr Field quiet() const { return with(&FieldText::is_quiet, true); }
  /// The same, kept for a broken rule: it does not matter by itself.
  [[nodiscard]] constexpr Field aside() const { return with(&FieldText::is_aside, true); }
  /// The same choice, whose specification has other words for it: "F" for "follower".
  [[nodiscard]] constexpr Field specified_as(std::span<const std::string_view> its_signs) const {
    return with(&FieldText::signs, its_signs);
  }
  /// The same as a member of an optional part, or with its last words for one.
  [[nodiscard]] constexpr Field where(unsigned its_part) const {
    return with(&FieldText::part, its_part);
  }
  [[nodiscard]] constexpr Field with_last_words(unsigned count, unsigned for_part) const {
    return with(&FieldText::spare_words, count).with(&FieldText::spare_part, for_part);
  }
  [[nodiscard]] constexpr Field following_log() const {
    return with(&FieldText::follows_log, true);
  }
  using FieldText::called;

 private:
  template <class Value>
  constexpr Field with(Value FieldText::* what, Value value) const {
    Field field = *this;
    field.*what = value;
    return field;
  }
};

template <class Owner>
constexpr Field<Owner, bool> flag(std::string_view name, bool Owner::* member,
                                  std::span<const std::string_view> words = {}) {
  return {name, member, FieldKind::flag, words};
}
/// `words`: the names of the enumerators, by number.
template <class Owner, class Enum>
constexpr Field<Owner, Enum> choice(std::string_view name, Enum Owner::* member,
                                    std::span<const std::string_view> words) {
  return {name, member, FieldKind::choice, words};
}
template <class Owner>
constexpr Field<Owner, std::uint8_t> term(std::string_view name, std::uint8_t Owner::* member) {
  return {name, member, FieldKind::term};
}
template <class Owner>
constexpr Field<Owner, std::uint8_t> server(std::string_view name, std::uint8_t Owner::* member) {
  return {name, member, FieldKind::server};
}
template <class Owner>
constexpr Field<Owner, std::uint8_t> peer(std::string_view name, std::uint8_t Owner::* member) {
  return {name, member, FieldKind::peer};
}
/// A count of any kind, from 0 to `most`.
template <class Owner>
constexpr Field<Owner, std::uint8_t> number(std::string_view name, std::uint8_t Owner::* member,
                                            std::uint8_t most) {
  Field<Owner, std::uint8_t> field{name, member, FieldKind::number};
  field.most = most;
  return field;
}
template <class Owner>
constexpr Field<Owner, ServerSet> servers(std::string_view name, ServerSet Owner::* member) {
  return {name, member, FieldKind::servers};
}

/// The room of a log in the extent bounds these three kinds.
template <class Owner>
constexpr Field<Owner, Entries> entries(std::string_view name, Entries Owner::* member) {
  return Field<Owner, Entries>{name, member, FieldKind::entries}.following_log();
}
template <class Owner>
constexpr Field<Owner, Counts> counts(std::string_view name, Counts Owner::* member) {
  return Field<Owner, Counts>{name, member, FieldKind::counts}.following_log();
}
template <class Owner>
constexpr Field<Owner, std::uint8_t> log_index(std::string_view name,
                                               std::uint8_t Owner::* member) {
  return number(name, member, 0).following_log();
}

/// A member that is a struct with members of its own.
template <class Owner, class T>
struct Part {
  using Type = T;
  T Owner::* member;
};
template <class Owner, class T>
constexpr Part<Owner, T> part(T Owner::* member) {
  return {member};
}

/// A member's value in words: "normal", "2", "n3", "nobody", "{n1 n3}".
[[nodiscard]] std::string text_of(const FieldText& field, std::uint64_t number);
/// "{n1 n3}"; "nobody" for the empty set.
[[nodiscard]] std::string names_in(const ServerSet& servers);

/// A member's value as a number.
[[nodiscard]] inline std::uint64_t number_of(const ServerSet& set) { return set.mask(); }
[[nodiscard]] inline std::uint64_t number_of(const Entries& entries) { return entries.mask(); }
[[nodiscard]] inline std::uint64_t number_of(const Counts& counts) { return counts.mask(); }
template <class T>
[[nodiscard]] constexpr std::uint64_t number_of(const T& value) {
  return static_cast<std::uint64_t>(value);
}

namespace detail {

struct Anything {
  template <class T>
  operator T() const;  // NOLINT(google-explicit-constructor): never called
};

template <class T, std::size_t... Index>
constexpr bool has_members(std::index_sequence<Index...>) {
  return requires { T{(static_cast<void>(Index), Anything{})...}; };
}

template <class>
inline constexpr bool is_part = false;
template <class Owner, class T>
inline constexpr bool is_part<Part<Owner, T>> = true;

template <class T, std::size_t Count = 0>
constexpr std::size_t member_count() {
  if constexpr (has_members<T>(std::make_index_sequence<Count + 1>{})) {
    return member_count<T, Count + 1>();
  } else {
    return Count;
  }
}

}  // namespace detail

/// Sets a member from its number.
inline void assign(ServerSet& set, std::uint64_t number) { set = ServerSet::from_mask(number); }
inline void assign(Entries& entries, std::uint64_t number) { entries = Entries::from_mask(number); }
inline void assign(Counts& counts, std::uint64_t number) { counts = Counts::from_mask(number); }
template <class T>
void assign(T& value, std::uint64_t number) {
  value = static_cast<T>(number);
}

template <class T>
inline constexpr auto field_list = T::fields();  // a call would build the list anew each time

/// Calls f(field) for each member of T, in the order of the list.
template <class T, class F>
constexpr void for_each_field(F&& f) {
  static_assert(detail::member_count<T>() == std::tuple_size_v<decltype(T::fields())>,
                "fields() does not list every member");
  std::apply([&](const auto&... field) { (f(field), ...); }, field_list<T>);
}

/// Calls f(field, member) for each member of `value`, and in place of a part for its members.
template <class T, class F>
constexpr void for_each_member(T& value, const F& f) {
  for_each_field<std::remove_const_t<T>>([&](const auto& field) {
    if constexpr (detail::is_part<std::remove_cvref_t<decltype(field)>>) {
      for_each_member(value.*field.member, f);
    } else {
      f(field, value.*field.member);
    }
  });
}
template <class T>
[[nodiscard]] constexpr std::size_t all_members() {
  std::size_t count = 0;
  const T value{};
  for_each_member(value, [&](const auto&, const auto&) { ++count; });
  return count;
}

/// For Boost container_hash, over all members.
template <class T>
[[nodiscard]] std::size_t hash_of_fields(const T& value) {
  std::size_t seed = 0;
  for_each_member(value, [&](const auto&, const auto& member) {
    boost::hash_combine(seed, number_of(member));
  });
  return seed;
}

/// A member outside of its range: a fault of the protocol, reported and never cut off.
class OutOfRange : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

/// Where a member is in the value of its struct.
struct FieldPlace : FieldText {
  unsigned shift = 0;
  std::uint64_t limit = 0;  // the greatest number
  std::uint64_t made = 0;   // the number in a struct as it is made
  unsigned word = 0;        // of the stored members, from 1 on; 0: the member is in the value
  Value name_mask = 0;      // of a wide struct: the bits of the value that name the stored members

  [[nodiscard]] unsigned width() const { return static_cast<unsigned>(std::bit_width(limit)); }
  [[nodiscard]] std::uint64_t mask() const { return (std::uint64_t{1} << width()) - 1; }
  [[nodiscard]] std::uint64_t number_in(Value value) const {
    return (((word == 0 ? value : stored_word(value)) >> shift) & mask()) ^ made;
  }
  [[nodiscard]] std::uint64_t stored_word(Value value) const;
};

/// Gives each member of a struct its place. REQUIRES: `limit` is set.
void lay_out(std::span<FieldPlace> fields);
[[nodiscard]] bool is_wide(std::span<const FieldPlace> fields);

/// Changes members of one struct. Only the final value of a wide struct is stored.
class ValueEditor {
 public:
  explicit ValueEditor(Value value = 0) : value_(value) {}

  /// REQUIRES: number <= field.limit.
  ValueEditor& set(const FieldPlace& field, std::uint64_t number) {
    std::uint64_t& bits = field.word == 0 ? value_ : word_of(field);
    bits = (bits & ~(field.mask() << field.shift)) | (number ^ field.made) << field.shift;
    return *this;
  }
  /// Throws std::runtime_error if other members have the same name.
  [[nodiscard]] Value value() const { return name_mask_ == 0 ? value_ : stored(); }

 private:
  std::uint64_t& word_of(const FieldPlace& field);
  [[nodiscard]] Value stored() const;

  Value value_;
  Value name_mask_ = 0;  // 0 until a stored member is set
  std::vector<std::uint64_t> words_;
};

/// One number a member. Unlike a wide value, these numbers can go to another process.
[[nodiscard]] std::vector<std::uint64_t> numbers_in(std::span<const FieldPlace> fields,
                                                    Value value);
/// The inverse of `numbers_in`. Throws OutOfRange.
[[nodiscard]] Value value_of(std::span<const FieldPlace> fields,
                             std::span<const std::uint64_t> numbers);

/// Some members of a struct.
class FieldSet {
 public:
  void insert(const FieldPlace& field);
  [[nodiscard]] bool is_empty() const { return in_value_ == 0 && stored_.empty(); }

  /// The struct with only these members; all others are as they are made.
  [[nodiscard]] Value of(Value value) const {
    ValueEditor editor(value & in_value_);
    for (const FieldPlace& field : stored_) editor.set(field, field.number_in(value));
    return editor.value();
  }

 private:
  Value in_value_ = 0;
  std::vector<FieldPlace> stored_;
};

/// Turns structs into numbers and back, within some extent. Immutable; any thread.
template <class T>
class Packing {
 public:
  explicit Packing(const Extent& extent) {
    const T made{};
    std::size_t k = 0;
    for_each_member(made, [&](const auto& field, const auto& member) {
      FieldPlace& place = places_[k++];
      static_cast<FieldText&>(place) = static_cast<const FieldText&>(field);
      place.words = field.words_in(extent);
      place.spare_words = 0;
      place.most = field.most_in(extent);
      place.counted = extent.servers;
      place.limit = field.greatest(extent);
      place.made = number_of(member);
    });
    lay_out(places_);
    for (const FieldPlace& place : places_) {
      if (place.is_in(extent)) present_.push_back(place);
    }
  }

  /// In the order of the list, without those of parts that are not there.
  [[nodiscard]] std::span<const FieldPlace> places() const { return present_; }
  /// Other words for a choice, as many.
  void call(std::string_view field, std::span<const std::string_view> words) {
    for (FieldPlace& place : present_) {
      if (place.name == field) place.words = words;
    }
  }

  /// Throws OutOfRange.
  [[nodiscard]] Value pack(const T& from) const {
    std::array<std::uint64_t, all_members<T>()> numbers;
    std::size_t k = 0;
    for_each_member(from,
                    [&](const auto&, const auto& member) { numbers[k++] = number_of(member); });
    return value_of(places_, numbers);
  }

  [[nodiscard, gnu::flatten]] T unpack(Value value) const {
    T to;
    std::size_t k = 0;
    for_each_member(
        to, [&](const auto&, auto& member) { assign(member, places_[k++].number_in(value)); });
    return to;
  }

 private:
  std::array<FieldPlace, all_members<T>()> places_{};
  std::vector<FieldPlace> present_;
};

}  // namespace scrutineer::kit
