// Questions about what can follow from every reachable state. No state answers them alone.
//
//   always possible: leader_followed            whatever has happened, there is still a way there
//   possible without repairs: leader_followed   the same, though who is down or cut off stays so
//   settles: leader_followed                    once nothing fails any more, elections end there
//   again and again: leader_followed            the same, but it need not stay so
//
// The first two may have a bound: "always possible within 5 steps: leader_followed". The last two
// say what they assume, unless it is chance: "settles if delivery and quiet: leader_followed".
//
//   recovers                                    a sample: after faults, a steady leader comes
//
// The goal is a reachable property; without one, that which the protocol has for it. Such a text is
// the name of its question, so whatever takes names of properties takes these too. A protocol may
// have shorter names for some of them.
// `checks/subject/liveness.h` says what the answers mean.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// What a question about the end of elections assumes. No asynchronous election ends in all
// circumstances (Fischer, Lynch and Paterson, 1985), so each answer says what it rests on.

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

enum class LivenessKind : std::uint8_t { possible, unrepaired, settles, recurs, recovers };

/// It has no goal, and no bound in its name. A protocol may have its own use for this name.
inline constexpr std::string_view recovers_name = "recovers";
inline constexpr std::uint64_t usual_seed = 1;
inline constexpr std::uint64_t usual_situations = 500;

struct LivenessQuestion {
  LivenessKind kind = LivenessKind::possible;
  std::string goal;
  std::uint32_t steps_max = 0;  // that the way there may take; 0 for any number
  Fairness fairness = {};
  std::string_view called = {};   // where the protocol has a name for it
  std::string_view meaning = {};  // and a sentence
  std::string usual_bound = {};   // that the name stands for
  // Of `recovers`:
  std::uint64_t seed = usual_seed;
  std::uint64_t situations = usual_situations;

  [[nodiscard]] bool is_sampled() const { return kind == LivenessKind::recovers; }
  /// Whether it is about what a cluster ends up with, once nothing fails any more.
  [[nodiscard]] bool is_of_end() const {
    return kind == LivenessKind::settles || kind == LivenessKind::recurs;
  }
  [[nodiscard]] bool assumes(Assumption one) const { return is_of_end() && fairness.has(one); }
  /// " within 5 steps", " if delivery and quiet"; empty where that is as usual.
  [[nodiscard]] std::string bound_text() const;
  [[nodiscard]] std::string name() const;
  /// The name that it has where the protocol has none for it.
  [[nodiscard]] std::string spelled_out() const;
  [[nodiscard]] std::string sentence() const;
  /// What is claimed if it holds: "eventually, if delivery and quiet: leader_eventually".
  [[nodiscard]] std::string claim() const;

  /// Takes what `bound_text` gives. Returns false for any other text. Throws UnknownFairness.
  bool read_bound(std::string_view text);
};

/// A question that a protocol has a name for. What it refers to lives as long as the program.
struct NamedQuestion {
  std::string_view name;  // "leader_stays"
  std::string_view asks;  // "settles: leader_followed"
  std::string_view sentence;
  std::string_view source;
};

/// The question that a name stands for, without a goal if it has none; nothing for any other name,
/// also for one with assumptions that cannot be read.
[[nodiscard]] std::optional<LivenessQuestion> liveness_question(std::string_view name);

}  // namespace scrutineer
