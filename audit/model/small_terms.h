// Terms of real clusters for handlers that take small ones.
//
// Handlers compare terms, copy them and go on to the next one, and nothing else. So a turn may have
// other terms in the same order: those that are up to two apart stay so, and others come closer,
// but not as close. 0 stays 0, for it may mean "none".
//
// Numbers below 20 are real ones. So texts have their terms put back: whatever has two digits and
// is no smaller is one of them, as nothing else in a turn reaches 20.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>

#include <boost/container/small_vector.hpp>

namespace scrutineer::audit {

class SmallTerms {
 public:
  /// All terms that the turn knows of.
  SmallTerms(std::initializer_list<std::int64_t> terms) {
    for (const std::int64_t term : terms) add(term);
  }
  void add(std::int64_t term);

  /// REQUIRES: the turn knows of it.
  [[nodiscard]] int small(std::int64_t term) const;
  /// Of what a handler left.
  [[nodiscard]] std::int64_t real(int small) const;
  [[nodiscard]] std::string with_real_terms(const std::string& text) const;

  /// The greatest one that a handler can reach which knows of so many terms.
  [[nodiscard]] static constexpr int greatest(int count) { return first_far + far * count; }

 private:
  static constexpr int far = 3;
  static constexpr int first_far = 20;

  boost::container::small_vector<std::int64_t, 4> terms_;  // ascending, above 0
};

}  // namespace scrutineer::audit
