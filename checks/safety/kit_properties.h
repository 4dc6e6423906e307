// Properties of any protocol of the kit, as they are asked of packed states.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "explorer/base/state_hash.h"
#include "model/packed/reading.h"
#include "model/packed/world.h"
#include "model/reduction/local_steps.h"
#include "model/reduction/symmetry.h"
#include "model/zeroed.h"
#include "properties/property.h"

namespace scrutineer {

/// A property gives another answer where servers have other names; `what()` says which.
class TellsServersApart : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The answers to properties, by what these may read of a state.
///
/// Most states differ in their messages alone, of which most properties know nothing; so each
/// answer is kept, and is given again to the next state that is the same but for them. Where each
/// state stands for all that differ in the names of servers, a property has to give the same answer
/// under all names. That is compared when it is asked, unless the property says it of itself.
template <std::size_t Count>
class Answers {
 public:
  using State = Words<Count>;

  /// `reads_messages`: whether the properties do.
  Answers(const kit::Tables& tables, std::shared_ptr<const kit::Symmetry> symmetry,
          bool reads_messages)
      : symmetry_(std::move(symmetry)) {
    static std::atomic<std::uint64_t> last{0};
    number_ = ++last;
    for (const BitLayout::Field& field : tables.layout().bits.fields()) {
      if (!reads_messages && (field.name == "message" || field.name == "queue")) continue;
      read_[field.place.word] |= field.place.mask() << field.place.shift;
      words_ = std::max(words_, std::size_t{field.place.word} + 1);
    }
  }

  /// What answers speak of: a property, and its place in the list.
  struct Asked {
    std::size_t place;
    std::string name;
    bool is_symmetric;
    std::function<bool()> tells_names;
  };
  /// That of a property whose function is ask(state).
  template <class Ask>
  [[nodiscard]] bool of_state(const Asked& asked, const State& state, const Ask& ask) const {
    Known& known = known_for(state);
    const std::uint64_t bit = asked.place < 64 ? std::uint64_t{1} << asked.place : 0;
    if ((known.is_asked & bit) != 0) return (known.answers & bit) != 0;
    const bool answer = ask(state);
    const std::size_t count = names(asked);
    for (std::size_t to = 1; to < count; ++to) {
      if (ask(renamed(to, read_of(state))) != answer) reject(asked.name);
    }
    known.is_asked |= bit;
    if (answer) known.answers |= bit;
    return answer;
  }
  /// The same of a step invariant; true where nothing changes that it may read.
  template <class Ask>
  [[nodiscard]] bool of_step(const Asked& asked, const State& before, const State& after,
                             const Ask& ask) const {
    const State read_before = read_of(before);
    const State read_after = read_of(after);
    if (is_same_state(read_before, read_after)) return true;
    const std::uint64_t bit = asked.place < 64 ? std::uint64_t{1} << asked.place : 0;
    KnownStep& known = known_for(read_before, read_after);
    if ((known.is_asked & bit) != 0) return (known.answers & bit) != 0;
    const bool answer = ask(before, after);
    const std::size_t count = names(asked);
    for (std::size_t to = 1; to < count; ++to) {
      if (ask(renamed(to, read_before), renamed(to, read_after)) != answer) reject(asked.name);
    }
    known.is_asked |= bit;
    if (answer) known.answers |= bit;
    return answer;
  }

 private:
  struct Known {
    std::uint64_t number = 0;    // whose it is
    std::uint64_t is_asked = 0;  // by property
    std::uint64_t answers = 0;
    State read{};
  };

  struct KnownStep : Known {  // from `read` to `after`
    State after{};
  };

  [[nodiscard]] State read_of(State state) const {
    for (std::size_t w = 0; w < Count; ++w) state[w] &= read_[w];
    return state;
  }
  [[nodiscard]] bool is_about(const Known& known, const State& state) const {
    for (std::size_t w = 0; w < words_; ++w) {
      if (known.read[w] != (state[w] & read_[w])) return false;
    }
    return known.number == number_;
  }
  [[nodiscard]] Known& known_for(const State& state) const {
    thread_local Known* last = nullptr;  // several properties are asked of one state in turn
    if (last == nullptr || !is_about(*last, state)) last = &look_up(state);
    return *last;
  }
  [[nodiscard]] Known& look_up(const State& state) const {
    thread_local Zeroed<Known, 8192> all;
    std::uint64_t hash = 0;
    for (std::size_t w = 0; w < words_; ++w) hash = state_hash(hash ^ (state[w] & read_[w]));
    Known& known = all[hash % all.size()];
    if (!is_about(known, state)) known = {number_, 0, 0, read_of(state)};
    return known;
  }
  [[nodiscard]] KnownStep& known_for(const State& before, const State& after) const {
    thread_local Zeroed<KnownStep, 4096> all;
    thread_local std::size_t last = 0;  // several properties are asked of one step in turn
    const auto is_known = [&](const KnownStep& one) {
      return one.number == number_ && is_same_state(one.read, before) &&
             is_same_state(one.after, after);
    };
    if (is_known(all[last])) return all[last];
    last = (state_hash(before) * 31 + state_hash(after)) % all.size();
    if (!is_known(all[last])) all[last] = {{number_, 0, 0, before}, after};
    return all[last];
  }
  // How many have to be compared after an answer.
  [[nodiscard]] std::size_t names(const Asked& asked) const {
    const bool is_same = asked.is_symmetric || (asked.tells_names && !asked.tells_names());
    return symmetry_ == nullptr || is_same ? 1 : symmetry_->count();
  }
  [[nodiscard]] State renamed(std::size_t to, const State& read) const {
    State other{};
    symmetry_->rename(to, read, other);
    return other;
  }
  [[noreturn]] static void reject(const std::string& name) {
    throw TellsServersApart(
        fmt::format("{} tells servers apart, which a later state shows; --reduction dead-parts "
                    "searches without symmetry",
                    name));
  }

  std::shared_ptr<const kit::Symmetry> symmetry_;
  std::uint64_t number_;   // in all of the program
  State read_{};           // the bits that a property may read
  std::size_t words_ = 0;  // that have any of them: one or two, unless messages are read
};

/// The answers to one property, by a key that has all that it reads of a state. Any thread.
class KeptAnswers {
 public:
  KeptAnswers() {
    static std::atomic<std::uint64_t> last{0};
    number_ = ++last;
  }
  template <class Ask>
  [[nodiscard]] bool answer(std::uint64_t key, const Ask& ask) const {
    Known& known = place_for(key);
    if (known.number != number_ || known.key != key) known = {number_, key, ask()};
    return known.answer;
  }

 private:
  struct Known {
    std::uint64_t number;  // whose it is
    std::uint64_t key;
    bool answer;
  };
  [[nodiscard]] Known& place_for(std::uint64_t key) const {
    thread_local Zeroed<Known, 16384> all;
    return all[state_hash(Words<2>{number_, key}) % all.size()];
  }

  std::uint64_t number_;  // in all of the program
};

/// The properties as a search of packed states asks them; they must not outlive `tables`.
/// `symmetry`: null if each state is searched as it is. Else they throw TellsServersApart.
template <std::size_t Count>
[[nodiscard]] std::vector<Property<Words<Count>>> on_packed(
    const std::shared_ptr<const kit::Tables>& tables,
    const std::shared_ptr<const kit::Symmetry>& symmetry,
    const std::vector<Property<kit::Cluster>>& properties) {
  using State = Words<Count>;
  auto all = rebound<State>(
      properties, [&tables](const State& words) { return kit::unpack_cluster(*tables, words); });
  const auto plain = std::make_shared<const Answers<Count>>(*tables, symmetry, false);
  const auto whole = std::make_shared<const Answers<Count>>(*tables, symmetry, true);
  for (std::size_t k = 0; k < all.size(); ++k) {
    Property<State>& one = all[k];
    const auto& answers = one.reads_messages ? whole : plain;
    if (one.reads_messages) {
      one.holds = [&tables, holds = properties[k].holds](const State& words) {
        return holds(kit::unpack(*tables, words));
      };
    }
    const typename Answers<Count>::Asked asked{k, one.name, one.is_symmetric, one.tells_names};
    const auto reading = kit::Reading::of_all(*tables, one.reads);
    const bool names_variables = !reading.is_empty() && !one.reads_messages;
    if (one.holds && names_variables) {
      kit::Projection read(*tables, one.reads);
      // Its variables have far fewer values than `Answers` tells apart, so most are known here.
      if (read.has_keys()) {
        one.holds = [read, kept = KeptAnswers(), holds = one.holds](const State& state) {
          return kept.answer(read.key_of(state), [&] { return holds(state); });
        };
      }
    }
    if (one.holds) {
      one.holds = [answers, asked, holds = std::move(one.holds)](const State& state) {
        return answers->of_state(asked, state, holds);
      };
    }
    if (one.holds_on_step) {
      one.holds_on_step = [answers, asked, reading, holds = std::move(one.holds_on_step)](
                              const State& before, const State& after) {
        if (!reading.is_empty() && reading.is_same(before, after)) return true;
        return answers->of_step(asked, before, after, holds);
      };
    }
    if (one.judges_nodes_alone && names_variables) {
      kit::SuspectSteps found(*tables, one.reads, properties[k].holds_on_step);
      one.holds_on_all_steps = found.is_empty();
      one.holds_on_step = [suspects = std::move(found), holds = std::move(one.holds_on_step)](
                              const State& before, const State& after) {
        return !suspects.contains(before, after) || holds(before, after);
      };
    }
  }
  return all;
}

extern template std::vector<Property<Words<kit::state_words_max>>> on_packed<kit::state_words_max>(
    const std::shared_ptr<const kit::Tables>&, const std::shared_ptr<const kit::Symmetry>&,
    const std::vector<Property<kit::Cluster>>&);

/// Whether all of these, which have no steps, hold in this state.
template <class State>
[[nodiscard]] bool holds_all(const std::vector<Property<State>>& properties, const State& state) {
  return std::all_of(properties.begin(), properties.end(),
                     [&](const auto& one) { return one.holds(state); });
}

}  // namespace scrutineer
