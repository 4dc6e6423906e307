// The properties of a protocol file, as functions of its nodes.
//
// Idea: a property is about one, two or three nodes, and must hold for all choices of different
// ones (a reachable one: for some). So it reads few local states at a time, and each answer is
// computed once: a search asks a table. Rejected: a function of the whole state, for which Lua
// would run once for each state.
//
// One with a parameter `m` is about each message in flight, too. That costs a look at each of them
// in each state.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include <oneapi/tbb/enumerable_thread_specific.h>
#include <boost/container_hash/hash.hpp>

#include "model/kit/machine.h"
#include "model/lua/scripted_protocol.h"
#include "properties/lua/question_text.h"
#include "properties/property.h"

namespace scrutineer::script {

/// Where the members that a script declares are in the values of a protocol that is not the
/// script's: of a node, and last `up`; of a message, by their names; of the one service.
struct MemberPlaces {
  std::vector<kit::FieldPlace> node;
  std::vector<kit::FieldPlace> message = {};
  std::vector<kit::FieldPlace> service = {};
};

/// Any thread. Questions throw kit::RuleFault.
class Answers {
 public:
  /// `places`: without it, as for the protocol of the script. `has_truths`: whether each function
  /// has to give true or false, and not any value.
  Answers(const std::shared_ptr<const Script>& script, const kit::Extent& extent,
          std::optional<MemberPlaces> places = std::nullopt, bool has_truths = true);

  [[nodiscard]] const std::vector<OwnProperty>& properties() const { return said_.properties; }
  /// Whether the property at this place holds in a state; a reachable one: whether it is reached.
  [[nodiscard]] bool holds(std::size_t place, const kit::Cluster& cluster) const;
  /// The same of a step invariant.
  [[nodiscard]] bool holds(std::size_t place, const kit::Cluster& before,
                           const kit::Cluster& after) const;
  /// What the function at this place gives, which may be any value. `rules`: of the messages.
  [[nodiscard]] Reading read(std::size_t place, const kit::Cluster& cluster,
                             const kit::Protocol& rules) const;
  /// Whether an answer so far may have been another one if the nodes had other names.
  [[nodiscard]] bool tells_names(std::size_t place) const { return tells_names_[place]; }

 private:
  struct Seen {
    ServerId id = no_server;
    std::uint32_t records = 0;
    kit::Value node = 0;
    bool operator==(const Seen&) const = default;
    friend std::size_t hash_value(const Seen& seen) {
      std::size_t seed = boost::hash<kit::Value>()(seen.node);
      boost::hash_combine(seed, seen.id);
      boost::hash_combine(seed, seen.records);
      return seed;
    }
  };
  struct Question {
    std::size_t place = 0;
    std::array<Seen, servers_max> seen{};  // as many as it is about; the others are empty
    std::size_t size = 0;
    std::uint64_t links = 0;  // bit 7i+j: the link from the i-th one to the j-th works
    kit::Value message = 0;   // where it is about one
    std::array<kit::Value, kit::services_max> services{};  // where it reads one
    bool operator==(const Question&) const = default;
    friend std::size_t hash_value(const Question& question) {
      std::size_t seed = question.place;
      boost::hash_combine(seed, question.links);
      boost::hash_combine(seed, question.message);
      boost::hash_range(seed, question.services.begin(), question.services.end());
      boost::hash_range(seed, question.seen.begin(), question.seen.begin() + question.size);
      return seed;
    }
  };
  enum class Answer : std::uint8_t { no, yes, needs_others };  // more than the nodes it is about
  using Known = std::unordered_map<Question, Answer, boost::hash<Question>>;
  struct Read {  // what a property may read
    std::uint32_t records = ~std::uint32_t{0};
    std::optional<kit::FieldSet> node = {};  // none: every member
  };
  struct Run {
    bool answer = false;
    bool sees_others = false;
  };

  static Seen seen_in(const kit::Cluster& cluster, ServerId i) {
    return {i, cluster.records[at(i)], cluster.node[at(i)]};
  }
  // Calls visit() with `question` completed to each choice of different nodes, the first ones as
  // they are; returns false as soon as it does.
  template <class Visit>
  bool visit_choices(Question& question, const kit::Cluster& cluster, const Visit& visit) const;
  // The same for each message in flight, if the property is about one.
  template <class Visit>
  bool visit_all(Question& question, const kit::Cluster& cluster, const Visit& visit) const;
  void rehearse(const char* function) const;
  static std::uint64_t links_among(const Question& question, const kit::Cluster& cluster);
  [[nodiscard]] bool is_so(const Question& question) const;
  [[nodiscard]] Read read_of(const OwnProperty& property) const;
  [[nodiscard]] Question read_by(const Question& question, std::size_t nodes) const;
  [[nodiscard]] Run run(const Question& question) const;
  // Leaves the answer on the stack, if there is one: of "holds" true or false, of "value" any.
  bool call(Interpreter& lua, const char* function, const Question& question) const;

  kit::Extent extent_;
  mutable InterpreterPool interpreters_;
  Declarations said_;
  std::vector<kit::FieldPlace> node_;
  std::vector<kit::FieldPlace> message_;  // type, from, to, and the members in their order
  std::vector<std::vector<kit::FieldPlace>> services_;
  std::vector<Read> read_;  // by property
  mutable std::deque<std::atomic<bool>> tells_names_;
  mutable tbb::enumerable_thread_specific<Known> known_;
};

/// The property without its function.
[[nodiscard]] Property<kit::Cluster> text_of(const OwnProperty& own);
/// The properties, each with a share of the answers.
[[nodiscard]] std::vector<Property<kit::Cluster>> properties_of(
    const std::shared_ptr<const Answers>& answers);

}  // namespace scrutineer::script
