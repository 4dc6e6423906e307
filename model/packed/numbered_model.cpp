#include "model/packed/numbered_model.h"

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <new>
#include <span>

#include <oneapi/tbb/concurrent_unordered_map.h>
#include <oneapi/tbb/concurrent_vector.h>
#include <boost/container_hash/hash.hpp>

#include "model/packed/known.h"

namespace scrutineer::kit {
namespace {

using List = std::span<const Value>;

constexpr std::size_t list_count = 8;

std::uint32_t list_number(const NumberedModel::State& state, std::size_t k) {
  return static_cast<std::uint32_t>(state[k / 2] >> (k % 2 * 32));
}

}  // namespace

// The empty list has the number 0.
class NumberedModel::Lists {
 public:
  Lists() { (void)number_of({}); }

  [[nodiscard]] List operator[](std::uint32_t number) const { return lists_[number]; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_.load(); }

  // Two threads may add one list at once. The map then keeps one of the two numbers for both.
  std::uint32_t number_of(List list) {
    constexpr std::size_t overhead = 128;  // the vector, the map's node and bucket, the allocator
    if (const auto found = numbers_.find(list); found != numbers_.end()) return found->second;
    const auto own = lists_.emplace_back(list.begin(), list.end());
    const auto number = static_cast<std::size_t>(own - lists_.begin());
    if (number > std::numeric_limits<std::uint32_t>::max()) throw std::bad_alloc();
    bytes_ += list.size_bytes() + overhead;
    return numbers_.emplace(List(*own), static_cast<std::uint32_t>(number)).first->second;
  }

 private:
  struct ListKey {
    std::size_t operator()(List list) const { return boost::hash_range(list.begin(), list.end()); }
    bool operator()(List one, List other) const { return std::ranges::equal(one, other); }
  };

  tbb::concurrent_vector<std::vector<Value>> lists_;
  tbb::concurrent_unordered_map<List, std::uint32_t, ListKey, ListKey> numbers_;
  std::atomic<std::uint64_t> bytes_{0};
};

NumberedModel::NumberedModel(const Machine& machine)
    : machine_(machine), lists_(std::make_unique<Lists>()) {}
NumberedModel::~NumberedModel() = default;

std::uint64_t NumberedModel::bytes() const { return lists_->bytes(); }

NumberedModel::State NumberedModel::pack(const World& world) const { return pack(world, {}); }

// A step changes few lists, so each is first compared with the list of the state `like`.
NumberedModel::State NumberedModel::pack(const World& world, const State& like) const {
  thread_local std::array<std::vector<Value>, list_count> lists;
  for (std::vector<Value>& list : lists) list.clear();
  const Protocol& protocol = machine_.protocol();
  std::vector<Value>& core = lists[0];
  for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
    core.insert(core.end(), {world.node[at(i)], world.records[at(i)]});
  }
  core.insert(core.end(), world.service.begin(),
              world.service.begin() + std::ssize(protocol.services()));
  core.push_back(std::bit_cast<Value>(world.cut));
  core.push_back(Value{world.seen} << 16U | Value{world.crashes} << 8U | world.cuts);
  core.push_back(std::bit_cast<Value>(world.spent));
  core.insert(core.end(), world.marks.begin(), world.marks.end());
  const bool has_posts = machine_.kinds().first_post < machine_.kinds().torn;
  for (const Value message : world.messages) {
    // Queues are in the order of their senders, and messages to services follow them.
    const Envelope envelope = protocol.envelope(message);
    const bool is_post = has_posts && protocol.service_of(envelope.type) >= 0;
    lists[is_post ? list_count - 1 : at(envelope.from)].push_back(message);
  }
  State state{};
  for (std::size_t k = 0; k < list_count; ++k) {
    std::uint32_t number = list_number(like, k);
    if (!std::ranges::equal(lists[k], (*lists_)[number])) number = lists_->number_of(lists[k]);
    state[k / 2] |= std::uint64_t{number} << (k % 2 * 32);
  }
  return state;
}

World NumberedModel::unpack(const State& state, bool has_messages) const {
  World world;
  const List core = (*lists_)[core_of(state)];
  auto next = core.begin();
  for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
    world.node[at(i)] = *next++;
    world.records[at(i)] = static_cast<std::uint32_t>(*next++);
  }
  for (std::size_t k = 0; k < machine_.protocol().services().size(); ++k) {
    world.service[k] = *next++;
  }
  world.cut = std::bit_cast<LinkSet>(*next++);
  world.seen = static_cast<std::uint8_t>(*next >> 16U);
  world.crashes = static_cast<std::uint8_t>(*next >> 8U);
  world.cuts = static_cast<std::uint8_t>(*next++);
  world.spent = std::bit_cast<decltype(world.spent)>(*next++);
  world.marks.assign(next, core.end());
  for (std::size_t k = 1; has_messages && k < list_count; ++k) {
    const List sent = (*lists_)[list_number(state, k)];
    world.messages.insert(world.messages.end(), sent.begin(), sent.end());
  }
  if (!machine_.bounds().has_queues()) std::ranges::sort(world.messages);
  return world;
}

void NumberedModel::for_each_successor(const State& state,
                                       SuccessorSink<State, Action> sink) const {
  if (within_ && !within_(state)) return;
  const World world = unpack(state);
  // The sink asks properties, and their failure is not a handler's. So it is called afterwards.
  std::vector<std::pair<Action, State>> steps;
  steps.reserve(64);
  const bool has_failed = fails([&] {
    require_sound(machine_, world);
    machine_.for_each_step(world, [&](const Action& action, const World& next) {
      steps.emplace_back(action, &next == &world ? state : pack(next, state));
    });
  });
  if (has_failed) has_met_fault_ = true;
  for (const auto& [action, next] : steps) sink(action, next);
}

}  // namespace scrutineer::kit
