#include "model/kit/remembered.h"

#include <algorithm>
#include <cstring>

#include "model/kit/condition.h"

namespace scrutineer::kit {
namespace {

constexpr std::size_t question_words = 4;
constexpr std::size_t shard_words_max = 32768;  // with the slots, 288 KiB

// The first word of an answer has its size in words in the low 16 bits, and then these flags. Its
// high half holds the records of an outcome, a signal, or what a node heeds.
constexpr std::uint64_t answer_is_fault = 1U << 16U;
constexpr std::uint64_t answer_is_possible = 1U << 17U;
constexpr std::uint64_t answer_is_wanted = 1U << 18U;
constexpr unsigned marks_shift = 19;  // the number of marks, up to the high half
constexpr std::size_t answer_words_max = 4096;

// These stand in the place of an event's kind.
constexpr std::uint64_t asks_signal = 14;
constexpr std::uint64_t asks_heeds = 15;

std::uint64_t hash_of_question(const std::uint64_t* words) {
  return scrambled(scrambled(words[0] + scrambled(words[3])) + words[1] + scrambled(words[2]));
}

// The members of an event that are not values, in one word.
std::uint64_t small_members(ServerId me, const Event& event) {
  std::uint64_t word = event.number;
  for (const int byte : {event.amount, event.chosen.signal, event.chosen.latest}) {
    word = word << 8U | static_cast<std::uint8_t>(byte);
  }
  for (const int nibble : {event.peer, 2 * event.hears + event.chosen.is_me, me}) {
    word = word << 4U | static_cast<std::uint64_t>(nibble);
  }
  return word << 4U | static_cast<std::uint64_t>(event.kind);
}

}  // namespace

std::uint16_t& Remembered::Shard::slot_of(const std::uint64_t* question, std::uint64_t hash) {
  for (;; ++hash) {
    std::uint16_t& slot = slots[hash & (slots.size() - 1)];
    if (slot == 0) return slot;
    const std::uint64_t* const known = &words[slot - question_words];
    if (std::memcmp(question, known, sizeof(Question)) == 0) return slot;
  }
}

void Remembered::Shard::add(const Question& question, std::span<const std::uint64_t> answer) {
  if (words.size() + question_words + answer.size() > shard_words_max) {
    words.clear();
    std::ranges::fill(slots, 0);
    rows = 0;
  }
  if (2 * (rows + 1) > slots.size()) {
    std::vector<std::uint16_t> old(std::max<std::size_t>(2 * slots.size(), 16));
    old.swap(slots);
    for (const std::uint16_t begin : old) {
      if (begin == 0) continue;
      const std::uint64_t* const known = &words[begin - question_words];
      slot_of(known, hash_of_question(known)) = begin;
    }
  }
  std::uint16_t& slot = slot_of(question.data(), hash_of_question(question.data()));
  if (slot != 0) return;  // another thread asked at the same time
  words.reserve(std::bit_ceil(words.size() + question_words + answer.size()));
  words.insert(words.end(), question.begin(), question.end());
  slot = static_cast<std::uint16_t>(words.size());
  words.insert(words.end(), answer.begin(), answer.end());
  ++rows;
}

// `ask` fills `answer`.
void Remembered::find(const Question& question, Answer& answer, FunctionRef<void()> ask) {
  const std::uint64_t hash = hash_of_question(question.data());
  Shard& shard = shards_[hash >> 56U];
  tbb::spin_mutex::scoped_lock lock(shard.mutex);
  const std::uint16_t begin = shard.slots.empty() ? 0 : shard.slot_of(question.data(), hash);
  if (begin != 0) {
    const std::uint64_t* const known = &shard.words[begin];
    answer.assign(known, known + static_cast<std::uint16_t>(*known));
  }
  lock.release();
  if (begin == 0) {
    try {
      ask();
    } catch (const RuleFault& fault) {
      const std::size_t length = std::strlen(fault.what());
      answer.assign(2 + length / 8, 0);
      answer[0] = answer_is_fault;
      std::memcpy(&answer[1], fault.what(), length);
    }
    if (answer.size() <= answer_words_max) {
      answer[0] |= answer.size();
      lock.acquire(shard.mutex);
      shard.add(question, {answer.data(), answer.size()});
      lock.release();
    }
  }
  if ((answer[0] & answer_is_fault) != 0) throw RuleFault(reinterpret_cast<char*>(&answer[1]));
}

Outcome Remembered::turn(ServerId me, Value node, const Event& event, FunctionRef<Outcome()> ask) {
  Answer answer;
  find({node, event.message, event.service, small_members(me, event)}, answer, [&] {
    const Outcome asked = ask();
    const std::uint64_t flags =
        (asked.is_possible ? answer_is_possible : 0) | (asked.is_wanted ? answer_is_wanted : 0);
    answer = {std::uint64_t{asked.records} << 32U | asked.marks.size() << marks_shift | flags,
              asked.node, asked.service};
    for (const Value mark : asked.marks) answer.push_back(mark);
    for (const Value message : asked.sent) answer.push_back(message);
  });
  Outcome outcome;
  outcome.is_possible = (answer[0] & answer_is_possible) != 0;
  outcome.is_wanted = (answer[0] & answer_is_wanted) != 0;
  outcome.records = static_cast<std::uint32_t>(answer[0] >> 32U);
  outcome.node = answer[1];
  outcome.service = answer[2];
  const std::size_t marks_end = 3 + (static_cast<std::uint32_t>(answer[0]) >> marks_shift);
  for (std::size_t k = 3; k < marks_end; ++k) outcome.marks.push_back(answer[k]);
  for (std::size_t k = marks_end; k < answer.size(); ++k) outcome.sent.push_back(answer[k]);
  return outcome;
}

int Remembered::signal(ServerId me, Value node, FunctionRef<int()> ask) {
  Answer answer;
  find({node, static_cast<std::uint64_t>(me), 0, asks_signal}, answer,
       [&] { answer = {static_cast<std::uint64_t>(ask()) << 32U}; });
  return static_cast<int>(answer[0] >> 32U);
}

Heed Remembered::heeds(ServerId me, Value node, FunctionRef<Heed()> ask) {
  Answer answer;
  find({node, static_cast<std::uint64_t>(me), 0, asks_heeds}, answer, [&] {
    const Heed heed = ask();
    answer = {static_cast<std::uint64_t>(heed.least) << 40U | std::uint64_t{heed.of.mask()} << 32U};
  });
  return {static_cast<int>(answer[0] >> 40U), ServerSet::from_mask((answer[0] >> 32U) & 255U)};
}

}  // namespace scrutineer::kit
