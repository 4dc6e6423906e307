// What a question about the end of elections assumes. No asynchronous election ends in all
// circumstances (Fischer, Lynch and Paterson, 1985), so each answer says what it rests on.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <stdexcept>
#include <string>
#include <string_view>

namespace scrutineer {

enum class Assumption : std::uint8_t {
  fast,
  chance,
  delivery,
  restart,
  timers,
  heartbeats,
  alone,
  quiet,
  mutual
};

struct AssumptionText {
  std::string_view name;
  std::string_view sentence;
};
/// By Assumption.
inline constexpr std::array<AssumptionText, 9> assumption_texts = {{
    {"fast", "messages are faster than timers, and who hears a signal waits"},
    {"chance", "chance decides whose timer fires next"},
    {"delivery", "what stays deliverable is delivered in the end"},
    {"restart", "who is down restarts in the end"},
    {"timers", "a timer that stays ready fires in the end"},
    {"heartbeats", "who leads goes on sending"},
    {"alone", "from some point on the timer of one server alone fires, which could be elected"},
    {"quiet",
     "from some point on the timer of one server alone fires, which could be elected, and only "
     "when nothing to it or from it is left to deliver"},
    {"mutual", "a link that stays failed does so both ways"},
}};

/// Names that are no assumptions, or that do not go together; `what()` says what is accepted.
class UnknownFairness : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Some assumptions, with those that they include: `chance` is about `fast` messages, which are all
/// delivered; `quiet` is `alone` and more.
class Fairness {
 public:
  Fairness(std::initializer_list<Assumption> some = {Assumption::chance});

  /// Of "delivery,quiet" or "delivery and quiet"; "nothing" is none. Throws UnknownFairness.
  [[nodiscard]] static Fairness named(std::string_view names);

  [[nodiscard]] bool has(Assumption one) const { return (bits_ & bit_of(one)) != 0; }
  /// "delivery and quiet", without those that others include.
  [[nodiscard]] std::string names() const;
  /// "what stays deliverable is delivered in the end; from some point on ...".
  [[nodiscard]] std::string sentences() const;

  bool operator==(const Fairness&) const = default;

 private:
  [[nodiscard]] static unsigned bit_of(Assumption one) { return 1U << static_cast<unsigned>(one); }
  void add(Assumption one);
  [[nodiscard]] bool is_told(Assumption one) const;

  unsigned bits_ = 0;
};

}  // namespace scrutineer
