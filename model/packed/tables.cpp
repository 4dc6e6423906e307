#include "model/packed/tables.h"

#include <algorithm>
#include <mutex>
#include <numeric>

#include <fmt/format.h>

#include "model/kit/renaming.h"
#include "model/packed/encounters.h"
#include "model/packed/table_work.h"

namespace scrutineer::kit {
namespace {

thread_local bool is_fault_met = false;

}  // namespace

std::optional<Value> Tables::lowered_node(Value node) const {
  if (!bounds().has_relative_terms) return std::nullopt;
  const TermRange terms = terms_in(protocol().node_fields(), node, {least_relative_term + 1, 0});
  if (terms.greatest == 0 || terms.least <= least_relative_term) return std::nullopt;
  return with_lower_terms(protocol().node_fields(), node, 1);
}

// The terms of entries are compared with each other however old they are.
std::optional<Value> Tables::lowered_message(Value message) const {
  if (!bounds().has_relative_terms) return std::nullopt;
  const auto fields = protocol().message_fields();
  const unsigned type = protocol().envelope(message).type;
  const int least = least_entry_term(fields, message, type, least_relative_term + 1);
  return least <= least_relative_term ? std::nullopt
                                      : std::optional(aged(fields, message, type, 1));
}

std::optional<std::uint32_t> Tables::lowered(ServerId i, std::size_t local) const {
  const auto lower = lowered_node(locals(i)[local]);
  return lower ? local_of(i, *lower) : std::nullopt;
}

std::optional<std::uint16_t> Tables::lowered(std::size_t message) const {
  const auto lower = lowered_message(messages_[message].value);
  return lower ? number_of(*lower) : std::nullopt;
}

void Tables::poll(std::uint64_t more_bytes) const {
  TableWork* const work = TableWork::current();
  if (work != nullptr && is_large()) work->poll(rows_, bytes() + more_bytes);
}

void Tables::meet(const Effect& row, std::span<const std::uint64_t> state) const {
  is_fault_met = is_fault_met || row.is_fault();
  encounters_->add(row.gain, state);
}

bool Tables::has_met_fault() { return std::exchange(is_fault_met, false); }

std::pair<Value, Machine::NodeEvent> Tables::row_with(std::uint32_t mark) const {
  const std::uint32_t row = (mark - 1) / 2;
  const auto after =
      std::ranges::upper_bound(marked_events_, row, {}, [](const auto& one) { return one.first; });
  const auto& [first, what] = *std::prev(after);
  return {locals(what.node)[row - first], what};
}

// What one server has is side by side; a message is one bit, in the order of messages, so that
// deliveries are enumerated in theirs.
void Tables::lay_out() {
  BitLayout& bits = layout_.bits;
  const auto servers = static_cast<unsigned>(bounds().servers);
  const auto add = [&](std::string_view name, int index, std::uint64_t greatest) {
    bits.group();
    bits.field(name, index, greatest);
  };
  for (ServerId i = 1; i <= bounds().servers; ++i) add("node", i, node(i).values.size() - 1);
  const auto records = static_cast<int>(protocol().records());
  for (int k = 0; k < records; ++k) add("record", k, (std::uint64_t{1} << servers) - 1);
  const auto services = static_cast<int>(protocol().services().size());
  for (int k = 0; k < services; ++k) {
    add("service", k, services_[static_cast<std::size_t>(k)].values.size() - 1);
  }
  add("seen", 0, (std::uint64_t{1} << protocol().sights().size()) - 1);
  add("cut", 0, cut_code_.greatest());
  add("crashes", 0, static_cast<std::uint64_t>(bounds().max_crashes));
  add("cuts", 0, static_cast<std::uint64_t>(bounds().max_cuts));
  for (std::size_t k = 0; k < bounds().max_inputs.size(); ++k) {
    add("spent", static_cast<int>(k), at(bounds().max_inputs[k].second));
  }
  for (std::size_t k = 0; k < marks_.size(); ++k) add("mark", static_cast<int>(k), 1);
  if (bounds().has_queues()) add_queues(bits);
  for (std::size_t id = 0; id < messages_.size(); ++id) {
    const bool has_bit = !bounds().has_queues() || messages_[id].service >= 0;
    if (has_bit) add("message", static_cast<int>(id), 1);
  }
  bits.finish();
  if (bits.word_count() > state_words_max) {
    throw TablesTooLarge(fmt::format("a state needs more than {} bits", state_words_max * 64));
  }
  find_places();
}

void Tables::add_queues(BitLayout& bits) {
  const auto links = all_links(bounds().servers);
  layout_.queue.resize(links.size());
  layout_.place_in_queue.resize(messages_.size());
  for (std::size_t id = 0; id < messages_.size(); ++id) {
    if (messages_[id].service >= 0) continue;
    const Envelope& envelope = messages_[id].envelope;
    const auto link = std::find(links.begin(), links.end(), std::pair{envelope.from, envelope.to});
    const auto k = static_cast<std::uint16_t>(link - links.begin());
    std::vector<std::uint16_t>& known = layout_.queue.at(k).message;
    known.push_back(static_cast<std::uint16_t>(id));
    layout_.place_in_queue[id] = {k, static_cast<std::uint16_t>(known.size())};
  }
  for (std::size_t k = 0; k < links.size(); ++k) {
    Queue& queue = layout_.queue[k];
    queue.code_bits = static_cast<unsigned>(bits_for(queue.message.size()));
    const unsigned width = queue.code_bits * static_cast<unsigned>(bounds().max_queue);
    if (width > 63) {
      throw TablesTooLarge(
          fmt::format("a queue of {} messages, out of {} different ones, needs more than 63 bits",
                      bounds().max_queue, queue.message.size()));
    }
    bits.group();
    bits.field("queue", static_cast<int>(k), (std::uint64_t{1} << width) - 1);
  }
}

void Tables::find_places() {
  layout_.message_bit.assign(messages_.size(), Layout::no_bit);
  const auto bit_of = [](const BitLayout::Field& field) {
    return static_cast<std::uint16_t>(field.place.word * 64 + field.place.shift);
  };
  for (const BitLayout::Field& field : layout_.bits.fields()) {
    const auto index = static_cast<std::size_t>(field.index);
    if (field.name == "node") layout_.node[index] = field.place;
    if (field.name == "record") layout_.record.push_back(field.place);
    if (field.name == "service") layout_.service[index] = field.place;
    if (field.name == "seen") layout_.seen = field.place;
    if (field.name == "cut") layout_.cut = field.place;
    if (field.name == "crashes") layout_.crashes = field.place;
    if (field.name == "cuts") layout_.cuts = field.place;
    if (field.name == "spent") layout_.spent.push_back(field.place);
    if (field.name == "queue") layout_.queue[index].place = field.place;
    if (field.name == "mark") layout_.mark_bit.push_back(bit_of(field));
    if (field.name == "message") layout_.message_bit[index] = bit_of(field);
  }
}

std::vector<std::vector<std::uint64_t>> Tables::bits_by_sender() const {
  std::vector all(at(bounds().servers), std::vector<std::uint64_t>(layout_.bits.word_count()));
  const auto links = all_links(bounds().servers);
  for (const auto& [name, index, greatest, place] : layout_.bits.fields()) {
    ServerId sender = no_server;
    if (name == "node") sender = index;
    if (name == "queue") sender = links[at(index)].first;
    if (name == "message") sender = messages_[at(index)].envelope.from;
    // The last node is the one whose part is folded least, so it gets what is nobody's.
    place.write(sender == no_server ? all.back() : all[at(sender) - 1], place.mask());
  }
  return all;
}

std::optional<std::uint16_t> Tables::number_of(Value message) const {
  const auto place =
      std::lower_bound(messages_.begin(), messages_.end(), message,
                       [](const Letter& letter, Value value) { return letter.value < value; });
  if (place == messages_.end() || place->value != message) return std::nullopt;
  return static_cast<std::uint16_t>(place - messages_.begin());
}

std::optional<std::uint16_t> Tables::number_of_mark(Value mark) const {
  const auto place = std::lower_bound(marks_.begin(), marks_.end(), mark);
  if (place == marks_.end() || *place != mark) return std::nullopt;
  return static_cast<std::uint16_t>(place - marks_.begin());
}

Tables::Ways Tables::ways_in(unsigned type) const {
  const std::size_t points = protocol().tears(type) ? protocol().other_ways() : 0;
  Ways ways;
  for (std::size_t way = 0; way <= points * Way::torn; way += Way::torn) {
    ways.push_back(way);
    if (protocol().listens(type)) ways.push_back(way | Way::hearing);
  }
  return ways;
}

Known Tables::known() const {
  Known all;
  for (ServerId i = 1; i <= bounds().servers; ++i) {
    all.locals[at(i)].insert(locals(i).begin(), locals(i).end());
  }
  for (std::size_t k = 0; k < services_max; ++k) {
    all.services[k].insert(services_[k].values.begin(), services_[k].values.end());
  }
  for (const Letter& letter : messages_) all.messages.insert(letter.value);
  all.marks.insert(marks_.begin(), marks_.end());
  return all;
}

std::uint64_t Tables::digest() const {
  std::uint64_t hash = 0;
  const auto add = [&](std::uint64_t word) { hash = scrambled(hash + 1) ^ word; };
  const auto add_shared = [&](const std::vector<SharedEffect>& rows) {
    for (const SharedEffect& row : rows) add(std::uint64_t{row.service} << 32U | row.next);
  };
  for (const Letter& letter : messages_) add(letter.value);
  std::ranges::for_each(marks_, add);
  for (const Node& one : nodes_) {
    std::ranges::for_each(one.values, add);
    for (const Effect& row : one.effects) {
      add(row.is_possible() ? row.next : std::uint64_t{row.gain} << 32U | row.next);
      if (!row.is_possible()) continue;
      std::ranges::for_each(gains_[row.gain].sent, add);
      std::ranges::for_each(gains_[row.gain].marks, add);
    }
    for (const std::vector<SharedEffects>& ways : one.shared) {
      for (const SharedEffects& by_service : ways) std::ranges::for_each(by_service, add_shared);
    }
  }
  for (const Numbered& service : services_) std::ranges::for_each(service.values, add);
  for (const SharedEffects& by_place : service_turns_) std::ranges::for_each(by_place, add_shared);
  return hash;
}

std::optional<std::uint32_t> Tables::number_in(const Numbered& known, Value value) {
  const auto found = known.number.find(value);
  if (found == known.number.end()) return std::nullopt;
  return found->second;
}
std::vector<std::uint32_t> Tables::locals_by_value(ServerId i) const {
  std::vector<std::uint32_t> numbers(locals(i).size());
  std::iota(numbers.begin(), numbers.end(), 0);
  std::ranges::sort(numbers, {}, [&](std::uint32_t l) { return locals(i)[l]; });
  return numbers;
}

std::optional<std::uint32_t> Tables::local_of(ServerId i, Value value) const {
  return number_in(node(i), value);
}
std::optional<std::uint32_t> Tables::service_state_of(std::size_t k, Value value) const {
  return number_in(services_[k], value);
}

std::shared_ptr<const Tables> tables_of(const Machine& machine, std::optional<TableBudget> budget) {
  if (!budget) budget = {machine.protocol().turns_max()};
  static std::mutex keeping;
  static std::shared_ptr<const Tables> last;
  const auto is_same = [&](const Machine& other) {
    return &other.protocol() == &machine.protocol() && other.bounds() == machine.bounds() &&
           other.initial() == machine.initial();
  };
  const auto fits = [&](const Tables& tables) {
    std::size_t locals = 0;
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) locals += tables.locals(i).size();
    return tables.rows() <= budget->rows_max && locals <= budget->locals_max;
  };
  {
    const std::lock_guard lock(keeping);
    if (last != nullptr && is_same(last->machine()) && fits(*last)) return last;
  }
  auto made = std::make_shared<const Tables>(machine, *budget);
  if (made->has_marks()) return made;  // each search needs encounters of its own
  const std::lock_guard lock(keeping);
  last = made;
  return made;
}

}  // namespace scrutineer::kit
