#include "checks/safety/learner.h"

#include <algorithm>
#include <new>
#include <stdexcept>
#include <utility>

#include "checks/safety/novelty.h"
#include "explorer/checkpoint/checkpoint.h"
#include "model/packed/encounters.h"
#include "model/packed/world.h"

namespace scrutineer {
namespace {

std::shared_ptr<const kit::Tables> closure_within(const kit::Machine& machine,
                                                  const kit::TableBudget& budget) {
  try {
    return kit::tables_of(machine, budget);
  } catch (const kit::TablesTooLarge&) {
    return nullptr;
  }
}

std::size_t value_count(const kit::Known& known) {
  std::size_t count = known.local_count() + known.messages.size() + known.marks.size();
  for (const auto& some : known.services) count += some.size();
  return count;
}

using MetRow = kit::Encounters::Row;

// Each marked row that any rank has met, with the least state. Collective.
std::vector<MetRow> rows_met(const kit::Tables& tables, Ranks& ranks) {
  std::vector<MetRow> rows = ranks.joined(tables.encounters()->rows());
  std::ranges::sort(rows);
  const auto have_one_mark = [](const MetRow& a, const MetRow& b) { return a.mark == b.mark; };
  rows.erase(std::unique(rows.begin(), rows.end(), have_one_mark), rows.end());
  return rows;
}

bool has_digest(const kit::Machine& machine) {
  return !machine.protocol().abilities().outside_source.empty();
}

bool has_failed(const MetRow& row) {
  return kit::Effect{kit::Effect::none, static_cast<std::uint32_t>(row.mark)}.is_fault();
}

}  // namespace

std::shared_ptr<const kit::Tables> quick_closure(const kit::Machine& machine) {
  if (machine.protocol().turns_max() <= kit::slow_turns) return nullptr;
  return closure_within(machine, {machine.protocol().turns_max() / threshold::quick_divisor});
}

Learner::Learner(const CheckOptions& options) : LimitedWork(options.search), options_(options) {
  if (options.search.checkpoint != nullptr) read_checkpoint();
}

CheckOptions Learner::options() {
  CheckOptions left = options_.left_since(begin());
  left.learner = this;
  return left;
}

// ---- tables

Learner::Key Learner::key_of(const kit::Machine& machine) {
  const kit::Extent& extent = machine.protocol().extent();
  return {at(extent.servers), at(extent.terms), extent.parts};
}

std::shared_ptr<const kit::Tables> Learner::closure_of(const kit::Machine& machine) {
  const std::pair asked(key_of(machine), machine.bounds());
  if (std::ranges::count(not_closed_, asked) > 0) return nullptr;
  kit::TableBudget budget{options_.closure_rows_max.value_or(machine.protocol().turns_max())};
  auto tables = closure_within(machine, {budget.rows_max / threshold::quick_divisor});
  if (tables == nullptr && budget.rows_max > 0) {
    if (is_brief_) budget.rows_max = std::min(budget.rows_max, brief_rows(machine.protocol()));
    Knowledge reached;
    if (guess(machine, {machine.initial()}, threshold::guessed_states, reached)) {
      budget.locals_max = threshold::waste_factor * reached.known.local_count();
    }
    tables = closure_within(machine, budget);
  }
  if (tables == nullptr) not_closed_.push_back(asked);
  return tables;
}

std::shared_ptr<const kit::Tables> Learner::tables_of(const kit::Machine& machine) {
  try {
    auto tables = closure_of(machine);
    if (tables == nullptr) tables = learned_tables(machine);
    if (tables->encounters() != nullptr) in_use_.push_back(tables);
    return tables;
  } catch (const std::bad_alloc&) {
    throw WorkStopped{StopReason::memory_limit};
  }
}

Learner::Knowledge& Learner::knowledge_of(const kit::Machine& machine) {
  Knowledge& knowledge = knowledge_[key_of(machine)];
  if (knowledge.machine) return knowledge;
  if (has_other_states_) throw UnusableStates("the tables of the model have changed");
  if (knowledge.stored.empty()) {
    if (options_.known != nullptr) knowledge.known = *options_.known;
    knowledge.known.add(machine.protocol(), machine.initial());
    (void)guess(machine, {machine.initial()}, threshold::guessed_states, knowledge);
  } else {
    std::span<const std::uint64_t> numbers = knowledge.stored;
    if (has_digest(machine)) {
      knowledge.stored_digest = numbers.back();
      numbers = numbers.first(numbers.size() - 1);
    }
    if (!knowledge.known.read(machine, numbers)) {
      throw UnusableStates("the learned values do not fit the model");
    }
    knowledge.stored.clear();
  }
  knowledge.machine = machine;
  return knowledge;
}

std::shared_ptr<const kit::Tables> Learner::learned_tables(const kit::Machine& machine) {
  Knowledge& knowledge = knowledge_of(machine);
  const std::size_t rows_max =
      options_.table_rows_max.value_or(std::max(machine.protocol().turns_max(), kit::slow_turns) /
                                       (is_brief_ ? threshold::brief_learned_divisor : 1));
  kit::Known known = knowledge.known;
  if (knowledge.looks_symmetric &&
      !known.add_renamed(machine, rows_max / threshold::images_divisor)) {
    throw kit::TablesTooLarge("the servers have too many states under all their names");
  }
  auto tables = std::make_shared<const kit::Tables>(machine, kit::TableBudget{rows_max}, &known);
  if (has_digest(machine)) knowledge.digest = tables->digest();
  if (std::exchange(knowledge.stored_digest, {}).value_or(knowledge.digest) != knowledge.digest) {
    throw UnusableStates(std::string(machine.protocol().abilities().outside_source) +
                         " answers otherwise now");
  }
  // A scout reaches new values by way of images. Without those ways the new values would have no
  // images, and the next rounds no symmetry.
  if (machine.protocol().has_opaque_service()) knowledge.known = known;
  if (options_.known != nullptr) *options_.known = known;
  tell_checkpoint();
  return tables;
}

// Returns whether the search by novelty came to its end.
bool Learner::guess(const kit::Machine& machine, const std::vector<kit::World>& seeds,
                    std::uint64_t states_max, Knowledge& knowledge) {
  if (!options_.guesses) return false;
  std::uint64_t count = 0;
  const auto see = [&](const kit::World& world) {
    knowledge.known.add(machine.protocol(), world);
    if (++count % (states_max / threshold::symmetry_samples) != 1 || !knowledge.looks_symmetric)
      return;
    (void)kit::fails([&] { knowledge.looks_symmetric = has_symmetric_steps(machine, world); });
  };
  return visit(machine, seeds, threshold::guess_width, states_max, see);
}

bool Learner::visit(const kit::Machine& machine, std::span<const kit::World> seeds, int width,
                    std::uint64_t states_max, FunctionRef<void(const kit::World&)> see,
                    const std::function<bool(const kit::World&)>& is_sought) {
  const auto between_batches = [&] {
    poll(0, machine.protocol().bytes());
    kit::require_few_runaways(machine.protocol());
  };
  const auto between_calls = [&] {
    heed_limits();
    kit::require_few_runaways(machine.protocol());
  };
  try {
    return visit_novel(machine, seeds, width, states_max, workers(), between_batches, see,
                       between_calls, is_sought);
  } catch (const std::bad_alloc&) {
    throw WorkStopped{StopReason::memory_limit};
  }
}

std::string Learner::widest(const kit::Machine& machine) const {
  const auto found = knowledge_.find(key_of(machine));
  return found == knowledge_.end() ? "" : found->second.known.widest(machine.protocol());
}

// ---- rounds

std::optional<StopReason> Learner::run_round(FunctionRef<void()> work) {
  in_use_.clear();
  switched_off_.clear();
  ++rounds_;
  return limited(work);
}

bool Learner::is_outgrown() const {
  return std::ranges::any_of(in_use_, [](const auto& one) { return one->encounters()->is_any(); });
}

void Learner::switch_off(const std::vector<SwitchedOff>& reductions) {
  switched_off_.insert(switched_off_.end(), reductions.begin(), reductions.end());
}

Learner::Lesson Learner::learn(std::uint64_t states, const std::function<void()>& scout) {
  Ranks& ranks = *options_.search.ranks;
  if (!ranks.any(is_outgrown())) return Lesson::none;
  Lesson lesson = Lesson::none;
  // A rank that has left its round early lacks the later tables.
  const std::vector<std::size_t> counts = ranks.joined(std::vector{in_use_.size()});
  in_use_.resize(std::ranges::min(counts));
  for (std::size_t k = 0; k < in_use_.size() && lesson != Lesson::fault; ++k) {
    lesson = std::max(lesson, learn_from(*in_use_[k], states, scout));
  }
  if (lesson == Lesson::none) throw std::logic_error("a round met its edge and taught nothing");
  if (lesson == Lesson::values && options_.search.checkpoint != nullptr) {
    options_.search.checkpoint->begin_again();
  }
  return lesson;
}

Learner::Lesson Learner::learn_from(const kit::Tables& tables, std::uint64_t states,
                                    const std::function<void()>& scout) {
  const kit::Machine& machine = tables.machine();
  std::vector<MetRow> rows = rows_met(tables, *options_.search.ranks);
  if (scout && std::ranges::none_of(rows, has_failed)) {
    scout();
    rows = rows_met(tables, *options_.search.ranks);
    std::erase_if(rows, has_failed);  // a violation may lie before it, beyond these tables
  }
  std::vector<kit::World> seeds;
  for (const auto& [lacking, world] : tables.encounters()->strays()) seeds.push_back(world);
  if (!seeds.empty()) rows.clear();  // they may come from the states that stood in for these
  for (const MetRow& row : rows) {
    seeds.push_back(kit::unpack(tables, row.state));
    if (!has_failed(row)) continue;
    fault_ = [machine, row = tables.row_with(static_cast<std::uint32_t>(row.mark))] {
      const auto& [node, event] = row.second;
      const kit::Outcome outcome = machine.protocol().turn(node, row.first, event);
      kit::require_sound_node(machine.protocol(), node, outcome.node);
      for (const kit::Value message : outcome.sent) require_sound_message(machine, message);
    };
    return Lesson::fault;
  }
  if (seeds.empty()) return Lesson::none;
  Knowledge& knowledge = knowledge_of(machine);
  const std::size_t before = value_count(knowledge.known);
  for (const kit::World& seed : seeds) knowledge.known.add(machine.protocol(), seed);
  for (const MetRow& row : rows) {
    const auto [node, what] = tables.row_with(static_cast<std::uint32_t>(row.mark));
    knowledge.known.add(machine, node, what);
  }
  const bool has_grown = value_count(knowledge.known) > before;
  std::ranges::sort(seeds);
  seeds.erase(std::unique(seeds.begin(), seeds.end()), seeds.end());
  // What follows a new value depends on the other nodes' timers too, which novelty does not see.
  if (scout && options_.guesses) {
    (void)visit(machine, seeds, novelty_width_max,
                std::min(states / threshold::searched_per_guessed, threshold::states_after_scout),
                [&](const kit::World& world) { knowledge.known.add(machine.protocol(), world); });
  }
  (void)guess(machine, seeds,
              threshold::guessed_states + threshold::guessed_per_seed * seeds.size() +
                  states / threshold::searched_per_guessed,
              knowledge);
  return has_grown ? Lesson::values : Lesson::none;
}

void Learner::throw_fault() const {
  fault_();
  throw std::logic_error("a handler has failed once, and does not fail again");
}

// ---- checkpoints: for each extent its key, whether it looks symmetric, a number that nobody
// reads, and the known values. Nothing tells that a node program has changed, so a digest of its
// tables follows.

void Learner::read_checkpoint() {
  const Checkpoint& checkpoint = *options_.search.checkpoint;
  has_other_states_ = checkpoint.position() && checkpoint.learned().empty();
  for (const std::vector<std::uint64_t>& numbers : checkpoint.learned()) {
    if (numbers.size() < 6) throw UnusableStates("the learned values do not fit the model");
    Knowledge& knowledge = knowledge_[{numbers[0], numbers[1], numbers[2]}];
    knowledge.looks_symmetric = numbers[3] != 0;
    knowledge.stored.assign(numbers.begin() + 5, numbers.end());
  }
}

void Learner::tell_checkpoint() const {
  if (options_.search.checkpoint == nullptr) return;
  std::vector<std::vector<std::uint64_t>> all;
  for (const auto& [key, knowledge] : knowledge_) {
    std::vector<std::uint64_t>& numbers = all.emplace_back(key.begin(), key.end());
    numbers.insert(numbers.end(), {knowledge.looks_symmetric ? 1U : 0U, 0U});
    numbers.insert(numbers.end(), knowledge.stored.begin(), knowledge.stored.end());
    if (!knowledge.machine) continue;
    knowledge.known.write(knowledge.machine->protocol(), numbers);
    if (has_digest(*knowledge.machine)) numbers.push_back(knowledge.digest);
  }
  options_.search.checkpoint->set_learned(std::move(all));
}

}  // namespace scrutineer
