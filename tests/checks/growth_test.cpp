// What smaller searches and first levels say of a search, against the search.
#include "checks/forecast/growth.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <sstream>

#include <doctest/doctest.h>

#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

using Bounds = Growth::Bounds;

// Its first levels, each complete.
BegunSearch begun_with(std::vector<std::uint64_t> levels) {
  const auto found = std::accumulate(levels.begin(), levels.end(), std::uint64_t{0});
  return {std::move(levels), found, {static_cast<double>(found), 1, 100}};
}

struct RecordedCheck {
  Bounds bounds;
  double states = 0;
  BegunSearch begun;
  Growth smaller;
};

Bounds read_bounds(std::istream& words, std::size_t count) {
  Bounds bounds(count);
  for (int& bound : bounds) words >> bound;
  return bounds;
}

// From the words after "bounds".
RecordedCheck read_check(const std::string& text) {
  RecordedCheck check;
  std::istringstream words(text.substr(0, text.find("states")));
  for (int bound = 0; words >> bound;) check.bounds.push_back(bound);
  std::istringstream rest(text.substr(text.find("states") + 6));
  std::string word;
  rest >> check.states >> word;
  std::vector<std::uint64_t> levels;
  while (rest >> word && word != ";") levels.push_back(std::stoull(word));
  check.begun = begun_with(std::move(levels));
  while (word == ";") {
    const Bounds bounds = read_bounds(rest, check.bounds.size());
    double states = 0;
    rest >> states;
    check.smaller.add(bounds, {states, 1, 1});
    if (!(rest >> word)) break;
  }
  return check;
}

std::vector<RecordedCheck> recorded_checks() {
  std::istringstream lines(read_file(test_paths::source() + "/tests/checks/growth_sizes.txt"));
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with('#')) text += line + " ";
  }
  std::vector<RecordedCheck> checks;
  constexpr std::string_view word = "bounds";
  for (std::size_t at = text.find(word); at != std::string::npos;) {
    const std::size_t next = text.find(word, at + word.size());
    checks.push_back(read_check(text.substr(at + word.size(), next - at - word.size())));
    at = next;
  }
  return checks;
}

// How many checks in a hundred the forecast misses by no more than `factor`; 0 for its own range.
template <class Foresee>
std::size_t percent_within(double factor, const std::vector<RecordedCheck>& checks,
                           const Foresee& foresee) {
  const auto count = std::count_if(checks.begin(), checks.end(), [&](const RecordedCheck& check) {
    const std::optional<ExpectedCost> cost = foresee(check);
    const double most = factor > 0 || !cost ? factor : cost->doubt;
    return cost && std::abs(std::log(cost->states / check.states)) <= std::log(most);
  });
  return 100 * static_cast<std::size_t>(count) / checks.size();
}

}  // namespace

TEST_CASE("growth: at 5 % of the states, 80 % of the forecasts are within a factor of 1.5") {
  const std::vector<RecordedCheck> checks = recorded_checks();
  REQUIRE(checks.size() >= 50);
  const auto by_all = [](const RecordedCheck& check) {
    return check.smaller.foresee(check.bounds, check.begun);
  };
  CHECK(percent_within(1.5, checks, by_all) >= 80);
  CHECK(percent_within(0, checks, by_all) >= 90);
  // Without smaller searches it is rough, and says so.
  const auto by_levels = [](const RecordedCheck& check) { return check.begun.foresee(); };
  CHECK(percent_within(2, checks, by_levels) >= 50);
  CHECK(percent_within(0, checks, by_levels) >= 90);
}

TEST_CASE("growth: a table of products is foreseen exactly, and what follows from nothing is not") {
  Growth growth;
  CHECK_FALSE(growth.foresee({2, 1}));
  for (int a = 1; a <= 3; ++a) {
    for (int b = 1; b <= 3; ++b) {
      if (a + b < 6) growth.add({a, b}, {10.0 * (1 << (a * b)), 1.0 * a, 100.0 * b});
    }
  }
  const auto found = growth.foresee({3, 3});
  REQUIRE(found);
  CHECK_FALSE(found->is_rough);
  CHECK(found->states == doctest::Approx(10.0 * (1 << 9)));
  // By way of searches that are foreseen themselves, with more doubt.
  const auto far = growth.foresee({4, 4});
  REQUIRE(far);
  CHECK(far->states == doctest::Approx(10.0 * (1 << 16)));
  CHECK(far->doubt > found->doubt);
  CHECK_FALSE(growth.foresee({0, 3}));
}

TEST_CASE("growth: a single bound needs three smaller searches") {
  Growth growth;
  growth.add({1}, {2, 1, 1});
  growth.add({2}, {16, 1, 1});
  CHECK_FALSE(growth.foresee({3}));
  growth.add({3}, {512, 1, 1});
  CHECK(growth.foresee({4})->states == doctest::Approx(65536));
}

TEST_CASE("growth: a level that is being filled says nothing yet") {
  BegunSearch search = begun_with({1, 4, 12, 30, 60, 90});
  const double states = search.foresee()->states;
  search.levels.push_back(1);  // found from the first of the 90
  search.expanded -= 80;
  CHECK(search.foresee()->states == doctest::Approx(states));
  CHECK_FALSE(begun_with({1, 4, 12}).foresee());
  CHECK_FALSE(BegunSearch{}.foresee());
}

TEST_CASE("growth: smaller searches that contradict what was found are not believed") {
  Growth growth;
  for (int a = 1; a <= 3; ++a) growth.add({a}, {10, 1, 1});
  const BegunSearch search = begun_with({1, 4, 12, 30, 60, 90});
  CHECK(growth.foresee({4})->states == doctest::Approx(10));
  CHECK(growth.foresee({4}, search)->states == doctest::Approx(search.foresee()->states));
}

TEST_CASE("growth: levels refute a guess that rests on guesses, but not one on known searches") {
  Growth growth;
  for (int a = 1; a <= 3; ++a) growth.add({a}, {200, 1, 1});
  const BegunSearch search = begun_with({1, 4, 14, 40, 100});  // it grows fast still
  REQUIRE(search.foresee()->states / search.foresee()->doubt > 200);
  CHECK(growth.foresee({4}, search)->states == doctest::Approx(200));
  const auto limited = growth.foresee({5}, search);
  CHECK(limited->states > 200);
  CHECK(limited->is_rough);
}

TEST_CASE("growth: a plot has a line for each name, and says what is foreseen") {
  const std::string svg = growth_svg(
      "raft & more", "max_term",
      {{"servers 2", 1, 5, false}, {"servers 2", 2, 20, false}, {"servers 3", 1, 14, true}});
  CHECK(svg.starts_with("<svg"));
  CHECK(svg.find("raft &amp; more") != std::string::npos);
  CHECK(svg.find(">servers 2</text>") != std::string::npos);
  CHECK(svg.find("fill=\"#ffffff\" stroke") != std::string::npos);
  CHECK(std::count(svg.begin(), svg.end(), '\n') > 10);
}

}  // namespace scrutineer::test
