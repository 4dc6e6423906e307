// The settings of a protocol as data: key, accepted values, default and sentence of each. From one
// table come the parser, the error messages, `scrutineer list settings`, the JSON result and the
// random configurations of the tests (the habit is CaDiCaL's `options.hpp`).
//
// A configuration is a value for each row. What runs a protocol makes a struct of its own of it.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace scrutineer {

/// A setting that cannot be taken. `key()` is the key as it was given; `what()` is a sentence
/// without file or line (the caller knows those): what is wrong, and what is accepted.
class SettingError : public std::runtime_error {
 public:
  SettingError(std::string key, const std::string& reason)
      : std::runtime_error(reason), key_(std::move(key)) {}
  [[nodiscard]] const std::string& key() const { return key_; }

 private:
  std::string key_;
};

enum class SettingType { integer, boolean, choice, text };

/// One row of the table. Values travel as integers: a boolean is 0 or 1, a choice is the position
/// of its name in `choices`; `min` and `max` bound them all. A text is a number that this process
/// has given it, so only `value_text` may leave the process.
struct Setting {
  std::string_view key;
  SettingType type = SettingType::integer;
  int min = 0;
  int max = 0;
  std::vector<std::string_view> choices = {};
  std::string_view sentence = {};
  int usual = 0;  // the default
  /// Files have it only where it is not as usual: so those from before it came are still good.
  bool is_optional = false;
  /// The setting that switches on what this one is a rule of; empty: it always matters.
  std::string_view belongs_to = {};
  bool may_be_none = false;  // see `no_bound`
  /// Of a text: which are accepted, in words; and its usual spelling, or nothing if it is not.
  std::string_view form = {};
  std::optional<std::string> (*spelled)(std::string_view) = nullptr;
  bool says_any = false;     // `no_bound` is an assumption that reports show, and is written `any`
  bool is_effort = false;    // it says how hard to test, so a list of bounds leaves it out
  bool is_off_at_0 = false;  // a list of bounds leaves it out then
  /// A released key that means the same. Users may type either; JSON and stored files have this
  /// one, so that whatever reads them keeps working.
  std::string_view alias = {};

  [[nodiscard]] std::string_view stored_key() const { return alias.empty() ? key : alias; }
};

/// The value of a bound that is not set. It is read from `none` and from `any`.
inline constexpr int no_bound = -1;

/// An integer from `min` to `max`; `usual` unless it is set.
[[nodiscard]] inline Setting integer_setting(std::string_view key, int min, int max, int usual,
                                             std::string_view sentence) {
  return {key, SettingType::integer, min, max, {}, sentence, usual};
}

/// A bound from 0 to 255, which is not set at first.
[[nodiscard]] inline Setting bound_setting(std::string_view key, std::string_view sentence) {
  return {key, SettingType::integer, 0, 255, {}, sentence, no_bound, true, {}, true};
}

/// A bound from 0 to 255, or `any`.
[[nodiscard]] inline Setting any_setting(std::string_view key, int usual,
                                         std::string_view sentence) {
  Setting row = integer_setting(key, 0, 255, usual, sentence);
  row.may_be_none = row.says_any = true;
  return row;
}

/// What the keys of guards begin with.
inline constexpr std::string_view guard_prefix = "guards.";

/// A rule that can be switched off; `key` begins with `guard_prefix`. `sentence`: what the rule
/// says.
[[nodiscard]] inline Setting guard_setting(std::string_view key, std::string_view sentence) {
  return {key, SettingType::boolean, 0, 1, {}, sentence, 1};
}

using SettingTable = std::span<const Setting>;

/// One configuration: a value for each row of a table, which must outlive it.
class Settings {
 public:
  Settings() = default;  // of no table
  /// The defaults.
  explicit Settings(SettingTable table);

  [[nodiscard]] SettingTable table() const { return table_; }
  /// REQUIRES: a row of this table.
  [[nodiscard]] int get(const Setting& row) const { return values_.at(place_of(row)); }
  void set(const Setting& row, int value) { values_.at(place_of(row)) = value; }
  /// Throws SettingError for an unknown key.
  [[nodiscard]] int operator[](std::string_view key) const;

  /// Whether both give the same values to the rows of the same table.
  bool operator==(const Settings& other) const {
    return table_.data() == other.table_.data() && values_ == other.values_;
  }

 private:
  [[nodiscard]] std::size_t place_of(const Setting& row) const {
    return static_cast<std::size_t>(&row - table_.data());
  }

  SettingTable table_;
  std::vector<int> values_;
};

/// The same values for a table with the same keys.
[[nodiscard]] Settings moved_to(SettingTable table, const Settings& settings);

/// Whether what the row is a rule of is switched on.
[[nodiscard]] bool is_in_use(const Setting& row, const Settings& settings);

/// The row with this key or alias, or null.
[[nodiscard]] const Setting* find_setting(SettingTable table, std::string_view key);

/// The key of the row that has this key or alias, and its stored key. Any other word stays as it
/// is.
[[nodiscard]] std::string usual_key(SettingTable table, std::string_view word);
[[nodiscard]] std::string stored_key(SettingTable table, std::string_view word);

/// The row with this key; throws SettingError that names the nearest key, or lists all of them.
[[nodiscard]] const Setting& setting_named(SettingTable table, std::string_view key);

/// `value` if it is in [min, max]; else throws SettingError.
[[nodiscard]] int checked_value(const Setting& setting, long long value);

/// The value of a text, as `--set KEY=VALUE` takes it: a decimal integer, `true`/`false`, or the
/// name of a choice. Throws SettingError.
[[nodiscard]] int value_of_text(const Setting& setting, std::string_view text);

/// Sets from text. Throws SettingError on an unknown key, a wrong type or a value out of range.
void assign_text(Settings& settings, std::string_view key, std::string_view text);

/// The value as text, in the form that `value_of_text` takes.
[[nodiscard]] std::string value_text(const Setting& setting, int value);
[[nodiscard]] inline std::string value_text(const Setting& setting, const Settings& settings) {
  return value_text(setting, settings.get(setting));
}

/// "an integer from 1 to 7", "true or false", "one of majority, peers-majority, half".
[[nodiscard]] std::string accepted_values(const Setting& setting);

/// Every setting that differs from that of `base`, as "key=value" pairs joined by ", "; empty if
/// none does. REQUIRES: settings of one table.
[[nodiscard]] std::string differences(const Settings& settings, const Settings& base);

/// A named configuration. A user's own settings apply on top of it.
struct Variant {
  std::string_view name;
  Settings settings;
  std::string_view sentence;
  std::string_view source;
  bool is_expected = false;                // its author says what a check of it finds:
  std::string_view violated = {};          // the property that falls, if any does
  std::optional<std::size_t> length = {};  // of the shortest counterexample
  std::string_view family = {};            // a heading in long lists
  std::string_view kept = {};  // the property that holds, if the variant is about one alone
};

}  // namespace scrutineer
