#include "model/reduction/sleep_lists.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "model/packed/state_bits.h"

namespace scrutineer::kit {
namespace {

// The codes of messages come first. That of an input has its kind, its node and its peer.
constexpr std::size_t first_input = state_words_max * 64;
constexpr std::size_t codes_of_kind = 64;
constexpr std::size_t code_count = std::size_t{1} << 16U;

std::uint16_t input_code(std::size_t kind, std::size_t node, std::size_t peer) {
  return static_cast<std::uint16_t>(first_input + kind * codes_of_kind + node * 8 + peer);
}

}  // namespace

StepCodes::StepCodes(const Tables& tables)
    : tables_(tables),
      takes_messages_(tables.bounds().network != Network::duplicating),
      kinds_(tables.kinds().count),
      steps_(1) {
  const ActionKinds& kinds = tables.kinds();
  for (unsigned kind = kinds.first_delivery; kind < kinds.crash; ++kind)
    kinds_[kind] = {steps_.size(), code_count - 1};
  for (std::size_t m = 0; m < tables.messages().size(); ++m) {
    const Letter& letter = tables.messages()[m];
    const bool may_repeat = takes_messages_ && letter.service < 0;
    steps_.push_back({tables.layout().message_bit[m], static_cast<std::uint8_t>(letter.envelope.to),
                      false, may_repeat ? tables.of_delivery(m).data() : nullptr});
  }
  for (unsigned kind = 0; kind < kinds.first_delivery; ++kind)
    add_input(kind, false, [&](ServerId i) { return tables.of_input(kind, i).data(); });
  if (!tables.bounds().are_messages_lost_in_crash()) {
    add_input(kinds.crash, false, [&](ServerId i) { return tables.of_crash(i).data(); });
    add_input(kinds.restart, false, [&](ServerId i) { return tables.of_restart(i).data(); });
  }
  for (unsigned kind = kinds.first_shared; kind < kinds.first_post && !takes_messages_; ++kind) {
    const InputText& text = tables.protocol().inputs()[kinds.input_of(kind)];
    if (!text.is_common && text.service < 0 && text.amounts == 0)
      add_input(kind, text.has_peer, [](ServerId) -> const Effect* { return nullptr; });
  }
}

void StepCodes::add_input(unsigned kind, bool has_peer,
                          FunctionRef<const Effect*(ServerId)> effects_of) {
  if (first_input + (kind + 1) * codes_of_kind > code_count) return;
  kinds_[kind] = {steps_.size(), codes_of_kind - 1};
  for (std::size_t parameter = 0; parameter < codes_of_kind; ++parameter) {
    const std::size_t node = has_peer ? parameter >> peer_bits : parameter;
    const std::size_t peer = has_peer ? parameter % (1U << peer_bits) : 0;
    Step& step = steps_.emplace_back();
    if (node == 0 || node > at(tables_.bounds().servers)) continue;
    step = {input_code(kind, node, peer), static_cast<std::uint8_t>(node),
            tables_.kinds().is_crash[kind],
            takes_messages_ ? effects_of(static_cast<ServerId>(node)) : nullptr};
  }
}

bool StepCodes::sends_again(const Step& step, std::span<const std::uint64_t> state) const {
  const Layout& layout = tables_.layout();
  const Effect& effect = step.effects[layout.node[step.node].read(state)];
  return std::ranges::any_of(tables_.gains()[effect.gain].sent, [&](std::uint16_t message) {
    return has_bit(state, layout.message_bit[message]);
  });
}

SleepLists::SleepLists(const StepCodes* codes)
    : codes_(codes),
      is_listed_(codes == nullptr ? 0 : first_input + codes->kinds_.size() * codes_of_kind) {}

std::uint64_t SleepLists::begin(std::span<const std::uint64_t> state,
                                std::span<const std::uint64_t> list,
                                std::span<const PackedAction> actions) {
  std::array<std::uint16_t, 4 * words_max> listed{};
  for (std::size_t w = 0; w < std::min(list.size(), words_max); ++w)
    std::memcpy(&listed[4 * w], &list[w], sizeof list[w]);
  std::uint8_t* const is_listed = is_listed_.data();
  for (const std::uint16_t code : listed) is_listed[code] = 1;
  is_listed[0] = 0;

  const std::size_t count = std::min(actions.size(), steps_max);
  first_code_ = codes_of_notes_.size();
  codes_of_notes_.resize(first_code_ + count);
  std::uint64_t asleep = 0, crashes = 0;
  std::array<std::uint64_t, servers_max + 1> of_node{};
  for (std::size_t k = 0; k < count; ++k) {
    const StepCodes::Kind& kind = codes_->kinds_[actions[k].kind];
    const StepCodes::Step& step = codes_->steps_[kind.first + (actions[k].parameter & kind.mask)];
    const bool is_apart = step.effects == nullptr || !codes_->sends_again(step, state);
    const std::uint8_t node = is_apart ? step.node : 0;
    codes_of_notes_[first_code_ + k] = step.code;
    asleep |= std::uint64_t{is_listed[step.code]} << k;
    crashes |= std::uint64_t{step.is_crash} << k;
    of_node[node] |= std::uint64_t{1} << k;
    node_[k] = node;
  }
  for (const std::uint16_t code : listed) is_listed[code] = 0;
  for (std::size_t i = 1; i <= servers_max; ++i) commuting_[i] = ~(of_node[0] | of_node[i]);
  crashes_ = crashes;
  return asleep_ = asleep;
}

void SleepLists::write(const Note& note, RenameMessages rename,
                       std::span<std::uint64_t> list) const {
  if (note.steps == 0) return;
  NewNames names{};
  for (std::size_t k = 1; k <= at(codes_->tables_.bounds().servers); ++k)
    names[note.order[k]] = static_cast<std::uint8_t>(k);
  // Each code goes into both lists, and one of them keeps it. A branch would be mispredicted.
  std::array<std::uint16_t, steps_max + 4 * words_max> codes;
  std::array<std::uint16_t, steps_max + 4 * words_max> inputs;
  std::size_t message_count = 0, input_count = 0;
  for (std::uint64_t rest = note.steps; rest != 0; rest &= rest - 1) {
    const std::uint16_t code = codes_of_notes_[note.first_code + at(std::countr_zero(rest))];
    codes[message_count] = code;
    inputs[input_count] =
        static_cast<std::uint16_t>(code / 64U * 64 + names[code / 8U % 8] * 8U + names[code % 8U]);
    message_count += std::size_t{code < first_input};
    input_count += std::size_t{code >= first_input};
  }
  rename({codes.data(), message_count}, names);
  std::fill_n(&inputs[input_count], 4 * words_max, 0);
  std::copy_n(inputs.begin(), 4 * words_max, &codes[message_count]);
  for (std::size_t w = 0; w < std::min(list.size(), words_max); ++w)
    std::memcpy(&list[w], &codes[4 * w], sizeof list[w]);
}

}  // namespace scrutineer::kit
