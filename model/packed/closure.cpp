// Fills a protocol's tables. In a closure each value that a row leads to gets rows of its own; in
// learned tables a row that leads to a value which is not known is marked.
//
// Workers call the handlers for a batch of rows, and one thread then numbers the results. Values
// are numbered as they are found, and put in order at the end, so the order of calls does not
// matter.
#include <algorithm>
#include <deque>
#include <numeric>
#include <random>
#include <set>

#include <fmt/format.h>
#include <boost/container_hash/hash.hpp>

#include "model/kit/renaming.h"
#include "model/packed/encounters.h"
#include "model/packed/table_work.h"
#include "model/packed/tables.h"

namespace scrutineer::kit {
namespace {

// A build with a seed shows that nobody sees a number: nothing that is printed, counted or written
// may depend on them. (Those of messages are an order, in which deliveries are enumerated.)
#ifdef SCRUTINEER_NUMBER_SEED
constexpr std::uint32_t number_seed = SCRUTINEER_NUMBER_SEED;
#else
constexpr std::uint32_t number_seed = 0;
#endif

// Rows that are not possible, before `place_rows` gives each mark its number.
constexpr Effect outside_row = {Effect::none, 1};
constexpr Effect fault_row = {Effect::none, 2};
constexpr Effect unasked_row = {Effect::none, 3};

}  // namespace

void require_few_runaways(const Protocol& protocol) {
  constexpr std::size_t runaways_max = 4;  // each takes up to a second
  if (protocol.runaways() <= runaways_max) return;
  throw TablesTooLarge("a function does not end for many pairs of a local state and an event");
}

class Tables::Survey {
 public:
  Survey(Tables& tables, const TableBudget& budget)
      : tables_(tables),
        protocol_(tables.protocol()),
        budget_(budget),
        inputs_(tables.kinds().first_delivery) {
    gains_.emplace(Gain{}, 0);
    tables_.nodes_[no_server].values = {0};  // a service takes its own turns as this "node"
    for (ServerId i = 1; i <= protocol_.servers(); ++i) add_own_events(i);
    add_shared_inputs(0);
    for (std::size_t k = 0; k < protocol_.services().size(); ++k) (void)service_state(k, 0);
    for (ServerId i = 1; i <= protocol_.servers(); ++i) {
      const Outcome first = protocol_.begin(i);
      require_sound_node(protocol_, i, first.node);
      (void)local(i, first.node);
      for (const Value one : first.sent) require_sound_message(tables_.machine(), one);
      for (const Value one : first.sent) (void)message(one);
      for (const Value one : first.marks) (void)mark(one);
    }
  }

  // A sample of the rows finds most values. So a closure that is too large shows that early.
  void close() {
    while (ask(sample_stride) || ask(1)) {
    }
    number_values();
    place_rows();
  }

  void cover(const Known& known) {
    for (ServerId i = 1; i <= protocol_.servers(); ++i) {
      for (const Value value : known.locals[at(i)]) (void)local(i, value);
    }
    for (std::size_t k = 0; k < protocol_.services().size(); ++k) {
      for (const Value value : known.services[k]) (void)service_state(k, value);
    }
    for (const Value value : known.messages) (void)message(value);
    for (const Value value : known.marks) (void)mark(value);
    is_growing_ = false;
    count_rows();
    number_values();  // first, since it refuses a state that is too wide
    (void)ask(1);
    place_rows();
  }

 private:
  using Ranks = std::vector<std::uint32_t>;
  static constexpr std::size_t sample_stride = 16;  // a power of two
  static constexpr std::size_t batch_size = 4096;
  // In the place of a number: the value is not known, or the protocol fails for it.
  static constexpr std::uint32_t unknown = Effect::none;
  static constexpr std::uint32_t unsound = Effect::none - 1;

  struct GainHash {
    std::size_t operator()(const Gain& gain) const {
      std::size_t seed = boost::hash_range(gain.sent.begin(), gain.sent.end());
      boost::hash_range(seed, gain.marks.begin(), gain.marks.end());
      return seed + std::size_t{gain.records} * 8 + at(gain.node);
    }
  };

  // One event with one state of its service. The lists are by local state.
  struct Column {
    std::vector<Effect> rows;
    std::vector<std::pair<std::uint32_t, bool>> extras;  // what a SharedEffect has beside
    std::size_t sampled = 0;
    std::size_t asked = 0;
  };
  // One event of one node.
  struct Group {
    Machine::NodeEvent what;
    bool is_shared = false;
    std::size_t slot = 0;  // the way of a delivery or of a shared input
    int service = -1;
    std::vector<std::unique_ptr<Column>> by_service = {};
  };
  // How far the last pass over a node's events came.
  struct Pass {
    std::size_t states = 0;  // of the node and the services
    std::size_t groups = 0;
  };
  struct Call {
    const Group* group;
    Column* column;
    std::size_t service_state;
    std::size_t local;
    bool has_failed = false;
  };

  [[nodiscard]] Node& node(ServerId i) { return tables_.nodes_[at(i)]; }
  [[nodiscard]] std::size_t states_of(int service) const {
    return service < 0 ? 1 : tables_.services_[at(service)].values.size();
  }

  // ---- events

  void add_group(ServerId i, const Event& event, bool is_shared = false, std::size_t slot = 0) {
    const int service = tables_.machine().service_in({i, event});
    groups_[at(i)].push_back({{i, event}, is_shared, slot, service});
    ++group_count_[at(i)][at(service + 1)];
  }

  // In the order of Tables::of.
  void add_own_events(ServerId i) {
    for (unsigned k = 0; k < inputs_; ++k) add_group(i, {Event::Kind::input, k});
    add_group(i, {Event::Kind::crash});
    add_group(i, {Event::Kind::restart});
    for (unsigned k = 0; k < protocol_.orders(); ++k) add_group(i, {Event::Kind::order, k});
  }

  // Inputs in which others take part. One that chooses a node has events for each signal.
  void add_shared_inputs(int signal) {
    for (unsigned k = inputs_; k < protocol_.inputs().size(); ++k) {
      const InputText& input = protocol_.inputs()[k];
      if (signal > 0 && !(input.is_common && input.chooses_one)) continue;
      std::size_t ways = input.has_peer ? at(protocol_.servers()) : 1;
      if (input.amounts > 0) ways = at(input.amounts);
      if (input.is_common) ways = 2;
      Event event{Event::Kind::input, k};
      for (std::size_t way = 0; way < ways; ++way) {
        if (input.has_peer) event.peer = static_cast<ServerId>(way) + 1;
        if (input.amounts > 0) event.amount = static_cast<int>(way);
        if (input.is_common) event.chosen = {way == 1, signal, 0};
        const std::size_t slot = input.is_common ? place_of(event.chosen) : way;
        for (ServerId i = 1; i <= protocol_.servers(); ++i) add_group(i, event, true, slot);
      }
      if (!input.is_common || input.service < 0) continue;
      for (int latest = 0; latest <= static_cast<int>(protocol_.records()); ++latest) {
        event = {Event::Kind::input, k};
        event.chosen = {false, signal, latest};
        add_group(no_server, event, true, tables_.service_place(event.chosen));
      }
    }
  }

  void add_deliveries(Value value) {
    const Envelope envelope = protocol_.envelope(value);
    Event event{Event::Kind::delivery, 0, value};
    if (protocol_.service_of(envelope.type) >= 0) return add_group(envelope.to, event, true);
    for (const std::size_t way : tables_.ways_in(envelope.type)) {
      event.kind = way < Way::torn ? Event::Kind::delivery : Event::Kind::torn;
      event.number = way < Way::torn ? 0 : static_cast<unsigned>(way / Way::torn) - 1;
      event.hears = (way & Way::hearing) != 0;
      add_group(envelope.to, event, false, way);
    }
  }

  // ---- values; each function returns a number, `unknown` or `unsound`

  template <class Require, class OnNew>
  std::uint32_t number(Numbered& all, Value value, const Require& require, const OnNew& on_new) {
    if (const auto found = all.number.find(value); found != all.number.end()) return found->second;
    if (is_growing_ && fails(require)) unsound_.emplace(&all, value);
    if (unsound_.contains({&all, value})) return unsound;
    if (!is_growing_) return unknown;
    const auto next = static_cast<std::uint32_t>(all.values.size());
    all.number.emplace(value, next);
    all.values.push_back(value);
    on_new();
    return next;
  }

  // Where terms are relative, each row is compared with the rows of other terms. So a value comes
  // with the same value in all terms.
  std::uint32_t local(ServerId i, Value value) {
    const auto require = [&] { require_sound_node(protocol_, i, value); };
    return number(node(i), value, require, [&] {
      const int signal = protocol_.is_up(value) ? protocol_.signal(i, value) : 0;
      while (greatest_signal_ < signal) add_shared_inputs(++greatest_signal_);
      if (const auto lower = tables_.lowered_node(value)) (void)local(i, *lower);
      const TermRange terms = terms_in(protocol_.node_fields(), value, {terms_max, 0});
      if (terms.least >= least_relative_term && may_raise(terms.greatest)) {
        (void)local(i, with_lower_terms(protocol_.node_fields(), value, -1));
      }
    });
  }
  std::uint32_t message(Value value) {
    const auto require = [&] { require_sound_message(tables_.machine(), value); };
    return number(messages_, value, require, [&] {
      require_room(messages_, "messages");
      add_deliveries(value);
      if (const auto lower = tables_.lowered_message(value)) (void)message(*lower);
      const unsigned type = protocol_.envelope(value).type;
      if (!may_raise(terms_in(protocol_.message_fields(), value, {}, type).greatest)) return;
      const auto raised = [](int term) { return term < least_relative_term ? term : term + 1; };
      (void)message(with_terms(protocol_.message_fields(), value, raised, type));
    });
  }
  std::uint32_t mark(Value value) {
    return number(marks_, value, [] {}, [&] { require_room(marks_, "events of history"); });
  }
  std::uint32_t service_state(std::size_t k, Value value) {
    return number(tables_.services_[k], value, [] {}, [] {});
  }

  // A closure comes to the later terms by itself.
  [[nodiscard]] bool may_raise(int greatest) const {
    return tables_.is_learned_ && tables_.bounds().has_relative_terms &&
           greatest >= least_relative_term && greatest < protocol_.extent().terms;
  }

  // Without queues each of these takes a bit of a state. With queues their numbers have 16 bits.
  void require_room(const Numbered& all, std::string_view what) const {
    const std::size_t most = tables_.bounds().has_queues() ? Layout::no_bit : state_words_max * 64;
    if (all.values.size() <= most) return;
    throw TablesTooLarge(fmt::format("there are more than {} {}", most, what));
  }

  // ---- rows

  void count_rows() {
    std::size_t rows = 0;
    std::size_t locals = 0;
    for (ServerId i = no_server; i <= protocol_.servers(); ++i) {
      if (i != no_server) locals += node(i).values.size();
      for (int service = -1; service < static_cast<int>(services_max); ++service) {
        rows += group_count_[at(i)][at(service + 1)] * states_of(service) * node(i).values.size();
      }
    }
    if (rows > budget_.rows_max || locals > budget_.locals_max) {
      throw TablesTooLarge(fmt::format("the tables need more than {} rows", budget_.rows_max));
    }
    tables_.rows_ = rows;
  }

  // Asks every stride-th row that is open. Returns whether there was any. Where a node has no new
  // state, only its new events have open rows; a long chain of states takes a pass for each.
  bool ask(std::size_t stride) {
    const std::size_t calls_before = call_count_;
    for (ServerId i = no_server; i <= protocol_.servers(); ++i) {
      std::size_t states = node(i).values.size();
      for (const Numbered& service : tables_.services_) states += service.values.size();
      Pass& last = passes_[at(i)][stride == 1 ? 0 : 1];
      if (std::exchange(last.states, states) != states) last.groups = 0;
      for (; last.groups < groups_[at(i)].size(); ++last.groups) {  // the list grows meanwhile
        ask(groups_[at(i)][last.groups], stride, last.groups);
      }
    }
    make_calls();
    return call_count_ > calls_before;
  }

  [[nodiscard]] bool is_crash(const Event& event) const {
    return event.kind == Event::Kind::crash ||
           (event.kind == Event::Kind::torn && event.number < protocol_.abilities().crash_points);
  }

  void ask(Group& group, std::size_t stride, std::size_t offset) {
    const Event::Kind kind = group.what.event.kind;
    if (is_crash(group.what.event) && tables_.bounds().max_crashes == 0) return;
    if (kind == Event::Kind::input && !group.is_shared) stride = 1;
    while (group.by_service.size() < states_of(group.service)) {
      group.by_service.push_back(std::make_unique<Column>());
    }
    for (std::size_t s = 0; s < group.by_service.size(); ++s) {
      Column& column = *group.by_service[s];
      const std::size_t end = node(group.what.node).values.size();
      std::size_t l = stride == 1 ? std::exchange(column.asked, end) : column.sampled;
      column.sampled = end;
      column.rows.resize(end, unasked_row);
      if (group.is_shared) column.extras.resize(end);
      for (; l < end; ++l) {
        if (((l + offset + s) & (stride - 1)) != 0 || !is(column.rows[l], unasked_row)) continue;
        calls_.push_back({&group, &column, s, l});
        ++call_count_;
        if (calls_.size() == batch_size) make_calls();
      }
    }
  }

  [[nodiscard]] static bool is(const Effect& row, const Effect& kind) {
    return !row.is_possible() && row.gain == kind.gain;
  }

  [[nodiscard]] ComingTurn turn_of(const Call& call) const {
    const Group& group = *call.group;
    ComingTurn turn{group.what.node, found_locals(group.what.node)[call.local], group.what.event};
    if (group.service >= 0) turn.event.service = service_values(group.service)[call.service_state];
    return turn;
  }

  void make_calls() {
    // Limits are heeded between pieces, and one interpreted call may take up to a second.
    const std::size_t piece = protocol_.turns_max() <= slow_turns ? 1 : 32;
    const auto call_piece = [&](std::size_t p) {
      for (std::size_t k = p * piece; k < std::min(calls_.size(), (p + 1) * piece); ++k) {
        Call& call = calls_[k];
        const ComingTurn one = turn_of(call);
        call.has_failed =
            fails([&] { outcomes_[k] = protocol_.turn(one.me, one.node, one.event); });
        if (call.has_failed || protocol_.has_costly_turns()) require_few_runaways(protocol_);
      }
    };
    outcomes_.resize(std::max(outcomes_.size(), calls_.size()));
    const std::size_t pieces = (calls_.size() + piece - 1) / piece;
    TableWork* const work = TableWork::current();
    if (work != nullptr && protocol_.has_costly_turns()) {
      std::vector<ComingTurn> turns;
      for (const Call& call : calls_) turns.push_back(turn_of(call));
      work->prepare(*protocol_.abilities().costly_turns, std::move(turns));
    }
    if (work != nullptr) {
      const bool are_many = calls_.size() >= protocol_.turns_max() / batch_size;
      work->share(pieces, are_many && tables_.is_large(), call_piece);
    }
    for (std::size_t p = 0; work == nullptr && p < pieces; ++p) call_piece(p);
    for (std::size_t k = 0; k < calls_.size(); ++k) {
      calls_[k].column->rows[calls_[k].local] = row_of(calls_[k], outcomes_[k]);
    }
    calls_.clear();
    count_rows();
    tables_.poll(tables_.rows() * sizeof(Effect));  // the rows are here a second time
  }

  [[nodiscard]] const std::vector<Value>& found_locals(ServerId i) const {
    return tables_.nodes_[at(i)].values;
  }
  [[nodiscard]] const std::vector<Value>& service_values(int service) const {
    return tables_.services_[at(service)].values;
  }

  Effect row_of(const Call& call, const Outcome& outcome) {
    if (call.has_failed) return fault_row;
    if (call.group->is_shared) call.column->extras[call.local].second = outcome.is_wanted;
    if (!outcome.is_possible) return {};
    const ServerId i = call.group->what.node;
    bool is_outside = false;
    bool is_fault = false;
    const auto noted = [&](std::uint32_t number) {
      is_outside |= number == unknown;
      is_fault |= number == unsound;
      return number;
    };
    auto next = static_cast<std::uint32_t>(call.local);
    if (i != no_server && outcome.node != found_locals(i)[next]) {
      next = noted(local(i, outcome.node));
    }
    if (const int service = call.group->service; service >= 0) {
      call.column->extras[call.local].first = noted(service_state(at(service), outcome.service));
    }
    gain_.sent.clear();
    gain_.marks.clear();
    for (const Value one : outcome.sent) {
      gain_.sent.push_back(static_cast<std::uint16_t>(noted(message(one))));
    }
    for (const Value one : outcome.marks) {
      gain_.marks.push_back(static_cast<std::uint16_t>(noted(mark(one))));
    }
    if (is_fault || is_outside) return is_fault ? fault_row : outside_row;
    gain_.records = outcome.records;
    gain_.node = outcome.records == 0 ? no_server : i;
    if (i == no_server || gain_ == Gain{}) return {next, 0};
    return {next,
            gains_.try_emplace(gain_, static_cast<std::uint32_t>(gains_.size())).first->second};
  }

  // ---- the final numbers

  // For each value, how many are below it. `may_shuffle`: see `number_seed`.
  static Ranks ranks_of(const std::vector<Value>& values, bool may_shuffle) {
    Ranks by_value(values.size());
    std::iota(by_value.begin(), by_value.end(), 0U);
    std::ranges::sort(by_value, {}, [&](std::uint32_t k) { return values[k]; });
    if (number_seed != 0 && may_shuffle) {
      std::shuffle(by_value.begin() + 1, by_value.end(), std::mt19937(number_seed));
    }
    Ranks rank(values.size());
    for (std::uint32_t k = 0; k < by_value.size(); ++k) rank[by_value[k]] = k;
    return rank;
  }
  static void renumber(Numbered& all, const Ranks& rank) {
    const std::vector<Value> values = all.values;
    for (std::size_t k = 0; k < rank.size(); ++k) {
      all.values[rank[k]] = values[k];
      all.number[values[k]] = rank[k];
    }
  }

  // Rows keep the numbers that values were found with, until `place_rows`.
  void number_values() {
    message_rank_ = ranks_of(messages_.values, false);
    tables_.messages_.resize(messages_.values.size());
    for (std::size_t k = 0; k < messages_.values.size(); ++k) {
      const Envelope envelope = protocol_.envelope(messages_.values[k]);
      tables_.messages_[message_rank_[k]] = {messages_.values[k], envelope,
                                             protocol_.service_of(envelope.type)};
    }
    tables_.marks_ = marks_.values;
    std::ranges::sort(tables_.marks_);
    tables_.lay_out();
  }

  void place_rows() {
    for (std::size_t k = 0; k < protocol_.services().size(); ++k) {
      service_rank_[k + 1] = ranks_of(tables_.services_[k].values, true);
      renumber(tables_.services_[k], service_rank_[k + 1]);
    }
    const std::size_t shared = protocol_.inputs().size() - inputs_;
    for (ServerId i = no_server; i <= protocol_.servers(); ++i) {
      local_rank_[at(i)] = ranks_of(node(i).values, true);
      renumber(node(i), local_rank_[at(i)]);
      node(i).shared.resize(shared);
      node(i).effects.reserve(group_count_[at(i)][0] * node(i).values.size());
    }
    tables_.service_turns_.resize(shared);
    tables_.delivery_.resize(messages_.values.size());
    tables_.posts_.resize(messages_.values.size());
    for (std::deque<Group>& groups : groups_) {
      for (; !groups.empty(); groups.pop_front()) {
        if (groups.front().is_shared) {
          place_shared(groups.front());
        } else {
          place_own(groups.front());
        }
        tables_.poll();
      }
    }
    const Ranks mark_rank = ranks_of(marks_.values, false);
    tables_.gains_.resize(gains_.size());
    for (const auto& [gain, place] : gains_) {
      Gain& own = tables_.gains_[place] = gain;
      for (std::uint16_t& one : own.sent) one = static_cast<std::uint16_t>(message_rank_[one]);
      for (std::uint16_t& one : own.marks) one = static_cast<std::uint16_t>(mark_rank[one]);
    }
  }

  // Calls put(number of the local state, row, its place in the column) for each row.
  template <class Put>
  void for_each_final_row(const Group& group, std::size_t s, const Put& put) {
    const Ranks& rank = local_rank_[at(group.what.node)];
    const std::vector<Effect>& rows = group.by_service[s]->rows;
    const std::uint32_t first = marked_rows_;
    for (std::size_t l = 0; l < rows.size(); ++l) {
      Effect row = rows[l];
      if (row.is_possible()) row.next = rank[row.next];
      if (row.is_marked()) {
        row.gain += 2 * (first + rank[l]);
        marked_rows_ = first + static_cast<std::uint32_t>(rows.size());
      }
      put(rank[l], row, l);
    }
    if (marked_rows_ == first) return;
    Machine::NodeEvent what = group.what;
    if (group.service >= 0) {
      what.event.service = service_values(group.service)[service_rank_[at(group.service + 1)][s]];
    }
    tables_.marked_events_.emplace_back(first, what);
  }

  void place_own(const Group& group) {
    const ServerId i = group.what.node;
    const Event& event = group.what.event;
    Node& own = node(i);
    const std::size_t first = own.effects.size();
    own.effects.resize(first + own.values.size());
    if (event.kind == Event::Kind::delivery || event.kind == Event::Kind::torn) {
      tables_.delivery_[*tables_.number_of(event.message)][group.slot] = first / own.values.size();
    }
    if (group.by_service.empty()) return;  // a crash, where there are none
    std::vector<bool>& is_up = is_up_[at(i)];
    while (is_up.size() < own.values.size()) {
      is_up.push_back(protocol_.is_up(own.values[is_up.size()]));
    }
    for_each_final_row(group, 0, [&](std::uint32_t l, const Effect& row, std::size_t) {
      own.effects[first + l] = row;
      tables_.may_stop_alone_ |=
          !is_crash(event) && row.is_possible() && is_up[l] && !is_up[row.next];
    });
  }

  void place_shared(const Group& group) {
    const ServerId i = group.what.node;
    const Event& event = group.what.event;
    const Ranks& service_rank = service_rank_[at(group.service + 1)];
    SharedEffects all(service_rank.size(), std::vector<SharedEffect>(node(i).values.size()));
    for (std::size_t s = 0; s < all.size(); ++s) {
      for_each_final_row(group, s, [&](std::uint32_t l, const Effect& row, std::size_t found) {
        const auto [after, is_wanted] = group.by_service[s]->extras[found];
        all[service_rank[s]][l] = {row, row.is_possible() ? service_rank[after] : 0,
                                   is_wanted || row.is_marked()};
      });
    }
    const auto slot_in = [&](auto& list) -> auto& {
      if (list.size() <= group.slot) list.resize(group.slot + 1);
      return list[group.slot];
    };
    if (event.kind == Event::Kind::delivery) {
      tables_.posts_[*tables_.number_of(event.message)] = std::move(all);
    } else if (i != no_server) {
      slot_in(node(i).shared[event.number - inputs_]) = std::move(all);
    } else {
      std::vector<SharedEffect>& turns = slot_in(tables_.service_turns_[event.number - inputs_]);
      for (const std::vector<SharedEffect>& one : all) turns.push_back(one.front());
    }
  }

  Tables& tables_;
  const Protocol& protocol_;
  TableBudget budget_;
  unsigned inputs_;  // before the first that is not a node's alone
  bool is_growing_ = true;
  int greatest_signal_ = 0;
  std::array<std::deque<Group>, servers_max + 1> groups_;
  std::array<std::array<Pass, 2>, servers_max + 1> passes_{};  // by node: whole, and sampled
  std::size_t call_count_ = 0;
  // By node, then by service; the first is for none.
  std::array<std::array<std::size_t, services_max + 1>, servers_max + 1> group_count_{};
  std::vector<Call> calls_;
  std::deque<Outcome> outcomes_;  // by call
  Numbered messages_;
  Numbered marks_;
  std::set<std::pair<const Numbered*, Value>> unsound_;
  Gain gain_;  // of the row at hand; kept for its memory
  std::unordered_map<Gain, std::uint32_t, GainHash> gains_;
  Ranks message_rank_;
  std::array<Ranks, servers_max + 1> local_rank_;
  std::array<Ranks, services_max + 1> service_rank_ = {Ranks{0}};  // the first is for none
  std::array<std::vector<bool>, servers_max + 1> is_up_;
  std::uint32_t marked_rows_ = 0;  // all rows of the columns that have a mark
};

Tables::Tables(Machine machine, const TableBudget& budget, const Known* known)
    : machine_(std::move(machine)), cut_code_(bounds()), is_learned_(known != nullptr) {
  if (protocol().abilities().glances != nullptr)
    throw TablesTooLarge("a step depends on all nodes");
  Survey survey(*this, budget);
  if (known != nullptr) {
    survey.cover(*known);
  } else {
    survey.close();
  }
  if (is_learned_ || has_marks()) encounters_ = std::make_shared<Encounters>();
}

}  // namespace scrutineer::kit
