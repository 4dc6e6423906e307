// Asks a node program for many transitions in one round trip. A *batch* is one replay to a local
// state, followed by several requests in that state.
#include "programs/cache/program.h"

#include <algorithm>
#include <utility>

namespace scrutineer::node {

// Guesses whether the call leaves the state unchanged. That is likely if the node has just handled
// the same request, or if the request was idle a few steps earlier.
bool Program::seems_idle(const Call& call) const {
  using Guess = kit::ComingTurn::Guess;
  // After a wrong guess the node would get a reply that it no longer awaits.
  if (call.request.choice > 0 || call.request.call != 0) return false;
  if (call.guess != Guess::none) return call.guess == Guess::idle;
  int steps_back = 4;
  for (const Transition* step = call.from; step->before != nullptr && steps_back-- > 0;
       step = step->before) {
    if (step->request == call.request) return true;
    if (const Transition* transition = transitions_.find(step->before->local, call.request))
      return transition->is_idle();
  }
  return false;
}

// We check limits only between round trips, so a slow program gets fewer requests in each.
std::size_t Program::requests_at_once() const {
  constexpr std::int64_t exchange_nanoseconds = 20'000'000;
  const auto by_time =
      static_cast<std::size_t>(exchange_nanoseconds / (nanoseconds_of_request_ + 1));
  return std::min<std::size_t>(by_time, waiting_bytes_max / answers_.longest_line());
}

bool Program::may_stay(const Transition& from) const {
  return has_stays_ && from.answer->state && from.server != no_server;
}

// Groups calls into batches. After a wrong guess the node may no longer offer an input, so each
// input gets its own batch, unless the program can undo steps (`stays`). In that case the calls
// that change the state come last, because the last call needs no undo.
std::vector<Program::Batch> Program::batches_in(std::vector<Call>& calls) const {
  const std::size_t batch_max = std::min<std::size_t>(requests_at_once(), 24);
  std::vector<Batch> batches;
  for (auto first = calls.begin(); first != calls.end();) {
    const auto end = std::find_if(
        first, calls.end(), [&](const Call& one) { return one.from->local != first->from->local; });
    std::ranges::sort(first, end, {}, &Call::request);
    auto idle_end = std::stable_partition(first, end, [&](const Call& one) {
      return one.request.kind == Request::Kind::deliver && one.from->answer->state &&
             seems_idle(one);
    });
    if (may_stay(*first->from)) {
      idle_end = std::stable_partition(idle_end, end, [&](auto& one) { return seems_idle(one); });
      std::stable_partition(idle_end, end, [&](const Call& one) {
        return one.request.kind == Request::Kind::deliver;
      });
      idle_end = end;
    }
    while (first != end) {
      const std::ptrdiff_t size =
          std::max<std::ptrdiff_t>(std::min(idle_end - first, std::ptrdiff_t(batch_max)), 1);
      batches.emplace_back(first, first + size);
      first += size;
    }
  }
  return batches;
}

void Program::keep_batch(Batch batch, std::span<std::string> lines, std::vector<Call>& again) {
  const Transition* const from = batch[0].from;
  const bool stays = may_stay(*from);
  const Itinerary* itinerary = nullptr;
  // The latest idle transition, which the itinerary does not include yet.
  const Transition* last = nullptr;
  for (std::size_t k = 0; k < batch.size(); ++k) {
    Transition transition =
        make_transition(from, batch[k].request, answers_.keep(std::move(lines[k])));
    if (last != nullptr)
      itinerary = itineraries_.after(
          itinerary == nullptr ? itineraries_.of_history(from) : itinerary, *last);
    transition.asked_after = itinerary;
    if (transition.is_idle()) {
      last = insert(transition);
      continue;
    }
    const bool is_kept = stays || itinerary == nullptr;
    if (is_kept) (void)insert(transition);
    itinerary = nullptr;
    last = nullptr;
    if (stays) continue;
    if (!is_kept) again.push_back({from, batch[k].request, kit::ComingTurn::Guess::changing});
    for (const Call& later : batch.subspan(k + 1)) again.push_back(later);
    return;
  }
}

void Program::ask_batches(std::span<const Batch> batches, std::vector<Call>& again) {
  std::string text;
  std::size_t count = 0;
  std::vector<bool> is_tested;
  for (const Batch& batch : batches) {
    const Transition* const from = batch[0].from;
    const bool is_first = &batch == batches.data() || (&batch)[-1][0].from->local != from->local;
    is_tested.push_back(is_first && !transitions_.is_tested(from->local));
    const Requests history = requests_of(from);
    for (const Request& one : history) {
      add_line(one, &one != &history.back() || !is_tested.back(), text);
    }
    for (const Call& call : batch) {
      add_line(call.request, false, text);
      if (batch.size() > 1 && may_stay(*from)) text.insert(text.size() - 2, R"(,"stay":true)");
    }
    count += history.size() + batch.size();
  }
  std::unique_ptr<Process> process = take();
  Process::Response response = round_trip(*process, text, count);
  // If the process died, only single requests can show which one killed it.
  if (!response.end.empty()) return;
  pool_->give_back(std::move(process));
  auto line = response.lines.begin();
  for (std::size_t c = 0; c < batches.size(); ++c) {
    const Transition* const from = batches[c][0].from;
    line += from->length;
    if (is_tested[c]) require_same(*from, *answers_.keep(std::move(line[-1])));
    keep_batch(batches[c], {line, batches[c].size()}, again);
    line += std::ssize(batches[c]);
  }
}

void Program::ask(std::vector<Call> calls, FunctionRef<void()> poll) {
  const auto is_same = [](const Call& one, const Call& other) {
    return one.from->local == other.from->local && one.request == other.request;
  };
  const auto key_of = [](const Call& one) { return std::pair(one.from->local, one.request); };
  std::erase_if(calls,
                [&](const Call& one) { return transitions_.find(one.from->local, one.request); });
  std::ranges::stable_sort(calls, {}, key_of);
  calls.erase(std::unique(calls.begin(), calls.end(), is_same), calls.end());
  while (!calls.empty() && is_live()) {
    const std::vector<Batch> batches = batches_in(calls);
    std::vector<Call> again;
    for (std::size_t first = 0, end = 0; first < batches.size(); first = end) {
      if (has_lost_process_) return;
      poll();
      require_memory();
      const std::size_t most = requests_at_once();
      for (std::size_t count = 0; end < batches.size() && (count < most || end == first); ++end) {
        count += batches[end][0].from->length + batches[end].size();
      }
      ask_batches(std::span(batches).subspan(first, end - first), again);
    }
    calls = std::move(again);
  }
}

}  // namespace scrutineer::node
