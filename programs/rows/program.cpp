#include "programs/rows/program.h"

#include <algorithm>
#include <array>
#include <new>
#include <tuple>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/contract.h"
#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::node {
namespace {

using std::chrono::milliseconds;

constexpr std::string_view usual_causes =
    "The usual causes are random numbers, clocks, the order of a map, threads, and what a start "
    "does not reset";

constexpr std::uint64_t waiting_bytes_max = std::uint64_t{2} << 20U;  // of answers in one exchange

thread_local int first_calls = 0;  // counts this thread's Program::FirstCalls

// The end of a process is a panic.
std::string line_of_end(const Process::Heard& heard) {
  return text_of_json({{"panic", "the program " + heard.end}});
}

}  // namespace

std::vector<Request> requests_of(const History* history) {
  std::vector<Request> all;
  for (; history != nullptr; history = history->before) all.push_back(history->request);
  std::ranges::reverse(all);
  return all;
}

std::string history_text(std::span<const Request> requests) {
  std::vector<std::string> texts;
  for (std::size_t k = 0, times = 1; k < requests.size(); k += std::exchange(times, 1)) {
    const Request& one = requests[k];
    while (k + times < requests.size() && requests[k + times] == one) ++times;
    const kit::Datum& what = kit::datum_of(one.what);
    std::string& text = texts.emplace_back(what.text);
    if (one.kind == Request::Kind::deliver)
      text = fmt::format("from {} {}", one.party(), what.json);
    if (one.kind == Request::Kind::tick) text = "a tick";
    if (one.kind == Request::Kind::start) {
      text = "start " + one.party();
      if (one.what != 0) text += " with the disk " + what.json;
    }
    if (one.choice > 0 && one.detour == kit::Detour::delay) {
      text += fmt::format(" with choice {}", one.choice);
    } else if (one.choice > 0) {
      text += fmt::format(" in which {} {} fails", fault_names[one.detour], one.choice);
    }
    if (one.taken != 0) text += fmt::format(" with the tokens {} taken", one.taken_numbers());
    if (times > 1) text += fmt::format(" {} times", times);
  }
  return fmt::format("{}", fmt::join(texts, "; "));
}

// ---- rows

Program::Program(std::shared_ptr<Copies> copies, std::string its_hello, Dialect its_dialect)
    : hello(std::move(its_hello)), dialect(std::move(its_dialect)), copies_(std::move(copies)) {}

Program::Room::Room(Program& program, std::optional<std::uint64_t> bytes_max) : program_(program) {
  const std::lock_guard lock(program.room_mutex_);
  place_ = program.rooms_.insert(bytes_max.value_or(UINT64_MAX));
  program.room_ = *program.rooms_.rbegin();
}

Program::Room::~Room() {
  const std::lock_guard lock(program_.room_mutex_);
  program_.rooms_.erase(place_);
  program_.room_ = program_.rooms_.empty() ? UINT64_MAX : *program_.rooms_.rbegin();
}

Program::FirstCalls::FirstCalls(Program& program)
    : program_(program),
      room_(program, program.is_live() ? program.copies_->memory_bytes_max : std::nullopt) {
  ++first_calls;
}

Program::FirstCalls::~FirstCalls() {
  --first_calls;
  if (program_.is_late()) program_.has_used_up_time_ = true;
}

void Program::require_room() const {
  if (bytes() > room_) throw std::bad_alloc();
}

Process::Heard Program::converse(Process& process, std::string_view text, std::size_t count) {
  const bool is_timed = first_calls > 0 || has_used_up_time_;
  const Deadline last = is_timed ? copies_->last_moment() : Deadline();
  const auto begin = std::chrono::steady_clock::now();
  Process::Heard heard = process.ask(text, count, copies_->command.timeout, last);
  const std::chrono::nanoseconds each = (std::chrono::steady_clock::now() - begin) / count;
  nanoseconds_of_request_ = (3 * nanoseconds_of_request_ + each.count()) / 4;
  if (heard.end.empty()) require_no_more(process, heard, count);
  is_fragile_ = is_fragile_ || !heard.end.empty();
  return heard;
}

// If the process ends, the answers that it still owes are that end. `last_text` spells the datum of
// the last request.
void Program::exchange(const Requests& requests, std::size_t replayed, Listener hear,
                       std::string_view last_text) {
  const std::size_t piece = waiting_bytes_max / answers_.longest_line() + 2;
  std::unique_ptr<Process> process = copies_->take(hello);
  Process::Heard heard;
  for (std::size_t first = 0; first < requests.size(); first += piece) {
    const std::size_t count = std::min(piece, requests.size() - first);
    std::string text;
    for (const Request& one : std::span(requests).subspan(first, count)) {
      const bool is_respelled = &one == &requests.back() && !last_text.empty();
      text += is_respelled ? one.line(false, last_text)
                           : answers_.line_of(one, &one < &requests[replayed]);
      text += '\n';
    }
    heard.lines.clear();
    if (heard.end.empty()) heard = converse(*process, text, count);
    for (std::size_t k = 0; k < std::max(count, heard.lines.size()); ++k) {
      const bool is_there = k < heard.lines.size();
      if (first + k >= replayed && k < count) {
        hear(first + k, is_there ? std::move(heard.lines[k]) : line_of_end(heard), !is_there);
      } else if (is_there && heard.lines[k] != "{}") {
        (void)answers_.digest_of(std::move(heard.lines[k]));  // it has to be an answer all the same
      }
    }
  }
  if (heard.end.empty()) return copies_->give_back(std::move(process));
  ++(heard.has_hung ? hangs_ : deaths_);
}

const Answer* Program::last_answer(const Requests& requests, std::string_view text) {
  const Answer* answer = nullptr;
  const auto keep = [&](std::size_t, std::string line, bool is_end) {
    answer = answers_.keep(std::move(line), is_end);
  };
  exchange(requests, requests.size() - 1, keep, text);
  return answer;
}

std::vector<Program::Digest> Program::digests(const Requests& requests, std::size_t replayed) {
  std::vector<Digest> all;
  exchange(requests, replayed, [&](std::size_t, std::string line, bool) {
    all.push_back(answers_.digest_of(std::move(line)));
  });
  return all;
}

const History* Program::row(const History* from, const Request& request) {
  if (const History* known = rows_.find(from == nullptr ? 0 : from->local, request)) return known;
  require_room();
  if (!is_live()) return nullptr;
  if (from == nullptr) return insert(row_after(from, request, last_answer({request})));
  const Requests history = requests_of(from);
  Requests all = history;
  all.push_back(request);
  std::array<const Answer*, 2> answers{};
  exchange(all, history.size() - 1, [&](std::size_t k, std::string line, bool is_end) {
    answers.at(k + 1 - history.size()) = answers_.keep(std::move(line), is_end);
  });
  // A program may hold its answers back until no request waits, and then they die with it.
  require_same(history, *from->answer, answers[0]->is_end ? *last_answer(history) : *answers[0]);
  return insert(row_after(from, request, answers[1]));
}

const History* Program::add(const History* from, const Request& request, std::string line) {
  return insert(row_after(from, request, answers_.keep(std::move(line))));
}

History Program::row_after(const History* from, const Request& request,
                           const Answer* answer) const {
  History row{from, request, answer};
  row.server = from == nullptr ? request.server : from->server;
  if (from != nullptr) row.length = from->length + 1;
  if (!answer->leaves_it_up()) return row;
  row.local = kit::hash_of_text(
      answer->state ? fmt::format("{} {} {}", row.server, *answer->state, answer->disk)
                    : fmt::format("{} {}", from == nullptr ? 0 : from->local, request.line()));
  return row;
}

// A row that is refused is not kept, so that the next run of a suite is refused too.
const History* Program::insert(const History& row) {
  tokens_.learn(row);
  return rows_.add(row, [&](const History& first) { require_same_view(first, row); });
}

std::size_t Program::repetitions(const History& from, const Request& input, std::size_t most,
                                 FunctionRef<bool(const Answer&)> is_within) {
  std::unique_ptr<Process> process = copies_->take(hello);
  std::string text;
  for (const Request& one : requests_of(&from)) text += answers_.line_of(one, true) + '\n';
  std::unordered_set<std::uint64_t> seen = {from.local};
  Answer last = *from.answer;
  for (std::size_t count = from.length; seen.size() <= most && !is_late(); count = 0) {
    if (std::ranges::none_of(last.inputs, [&](const std::string& name) {
          return number_of_json(name) == input.what;
        })) {
      break;
    }
    Process::Heard heard =
        converse(*process, std::exchange(text, {}) + input.line() + '\n', count + 1);
    if (!heard.end.empty()) return seen.size() - 1;
    last = read_answer(std::move(heard.lines.back()), dialect);
    if (!last.state || !is_within(last) ||
        !seen.insert(row_after(&from, input, &last).local).second)
      break;
  }
  copies_->give_back(std::move(process));
  return seen.size() - 1;
}

// ---- many calls at once

// A copy of what the node has just taken in is idle, and so is what was idle a step ago.
bool Program::seems_idle(const Call& call) const {
  using Guess = kit::ComingTurn::Guess;
  // After a wrong guess the node would get a reply that it no longer awaits.
  if (call.request.choice > 0 || call.request.call != 0) return false;
  if (call.guess != Guess::none) return call.guess == Guess::idle;
  int steps_back = 4;
  for (const History* way = call.from; way->before != nullptr && steps_back-- > 0;
       way = way->before) {
    if (way->request == call.request) return true;
    if (const History* row = rows_.find(way->before->local, call.request)) return row->is_idle();
  }
  return false;
}

// Limits are heeded between two exchanges, so a slow program gets short ones.
std::size_t Program::requests_at_once() const {
  constexpr std::int64_t exchange_nanoseconds = 20'000'000;
  const auto by_time =
      static_cast<std::size_t>(exchange_nanoseconds / (nanoseconds_of_request_ + 1));
  return std::min<std::size_t>(by_time, waiting_bytes_max / answers_.longest_line());
}

// After a wrong guess the node may no longer offer an input, so no input is part of a chain.
std::vector<Program::Chain> Program::chains_in(std::vector<Call>& calls) const {
  const std::size_t chain_max = std::min<std::size_t>(requests_at_once(), 24);
  std::vector<Chain> chains;
  for (auto first = calls.begin(); first != calls.end();) {
    const auto end = std::find_if(
        first, calls.end(), [&](const Call& one) { return one.from->local != first->from->local; });
    std::ranges::sort(first, end, {}, &Call::request);
    const auto idle_end = std::stable_partition(first, end, [&](const Call& one) {
      return one.request.kind == Request::Kind::deliver && one.from->answer->state &&
             seems_idle(one);
    });
    while (first != end) {
      const std::ptrdiff_t size =
          std::max<std::ptrdiff_t>(std::min(idle_end - first, std::ptrdiff_t(chain_max)), 1);
      chains.emplace_back(first, first + size);
      first += size;
    }
  }
  return chains;
}

void Program::ask_chains(std::span<const Chain> chains, std::vector<Call>& again) {
  std::string text;
  std::size_t count = 0;
  std::vector<bool> is_tested;
  for (const Chain& chain : chains) {
    const History* const from = chain[0].from;
    const bool is_first = &chain == chains.data() || (&chain)[-1][0].from->local != from->local;
    is_tested.push_back(is_first && !rows_.has_rows(from->local));
    const Requests history = requests_of(from);
    for (const Request& one : history) {
      (text += answers_.line_of(one, &one != &history.back() || !is_tested.back())) += '\n';
    }
    for (const Call& call : chain) (text += answers_.line_of(call.request)) += '\n';
    count += history.size() + chain.size();
  }
  std::unique_ptr<Process> process = copies_->take(hello);
  Process::Heard heard = converse(*process, text, count);
  if (!heard.end.empty()) return;  // only single calls tell which request has ended it
  copies_->give_back(std::move(process));
  auto line = heard.lines.begin();
  for (std::size_t c = 0; c < chains.size(); ++c) {
    const History* const from = chains[c][0].from;
    line += from->length;
    if (is_tested[c]) require_same(requests_of(from), *from->answer, *answers_.keep(line[-1]));
    const History* last = nullptr;
    bool has_moved = false;
    for (Call call : chains[c]) {
      std::string& answer = *line++;
      if (!has_moved) {
        History row = row_after(from, call.request, answers_.keep(std::move(answer)));
        row.asked_after = last;
        has_moved = !row.is_idle();
        call.guess = kit::ComingTurn::Guess::changing;
        if (!has_moved || last == nullptr) {
          last = insert(row);
          continue;
        }
      }
      again.push_back(call);
    }
  }
}

void Program::ask(std::vector<Call> calls, FunctionRef<void()> poll) {
  const auto is_same = [](const Call& one, const Call& other) {
    return one.from->local == other.from->local && one.request == other.request;
  };
  const auto key_of = [](const Call& one) { return std::pair(one.from->local, one.request); };
  std::erase_if(calls, [&](const Call& one) { return rows_.find(one.from->local, one.request); });
  std::ranges::stable_sort(calls, {}, key_of);
  calls.erase(std::unique(calls.begin(), calls.end(), is_same), calls.end());
  while (!calls.empty() && is_live()) {
    const std::vector<Chain> chains = chains_in(calls);
    std::vector<Call> again;
    for (std::size_t first = 0, end = 0; first < chains.size(); first = end) {
      if (is_fragile_) return;
      poll();
      require_room();
      const std::size_t most = requests_at_once();
      for (std::size_t count = 0; end < chains.size() && (count < most || end == first); ++end) {
        count += chains[end][0].from->length + chains[end].size();
      }
      ask_chains(std::span(chains).subspan(first, end - first), again);
    }
    calls = std::move(again);
  }
}

// ---- tests of the program

void Program::require_same_view(const History& first, const History& second) const {
  const auto offered = [](const Answer& one) {
    return std::tie(one.view, one.inputs, one.due, one.signals);
  };
  if (offered(*first.answer) == offered(*second.answer)) return;
  const auto shown = [&](const Answer& one) {
    nlohmann::json all = defined_part(one, dialect);
    nlohmann::json part;
    for (const char* name : {"view", "inputs", "due", "signals"}) part[name] = all[name];
    return part;
  };
  throw kit::Refusal(fmt::format(
      "the node program has one state and disk, but two views or two lists of inputs: {}. The "
      "first history is: {}. The second is: {}. Put all that they depend on into state",
      first_difference(shown(*first.answer), "after the first history", shown(*second.answer),
                       "after the second"),
      history_text(requests_of(&first)), history_text(requests_of(&second))));
}

void Program::require_same(const Requests& history, const Answer& first, const Answer& again) {
  if (first.effect == again.effect) return;
  const std::unique_ptr<Process> process = copies_->take(hello);
  require_no_more(*process, {}, 0, milliseconds(100));  // then the answers are out of step
  const std::string difference = first_difference(defined_part(first, dialect), "the first time",
                                                  defined_part(again, dialect), "the second time");
  throw kit::Refusal(fmt::format(
      "the node program answers the same history in two ways: {}. The history is: {}. {}{}",
      difference, history_text(history), usual_causes,
      first.is_end || again.is_end ? "; for a slow step, raise --node-timeout" : ""));
}

// Returns a history that gets the row's answer. Of the idle rows that the code was asked before, it
// has only the ones that matter.
Program::Requests Program::history_behind(const History& row) {
  Requests history = requests_of(&row);
  const auto first_idle = std::ssize(history) - 1;
  for (const History* idle = row.asked_after; idle != nullptr; idle = idle->asked_after) {
    history.insert(history.begin() + first_idle, idle->request);
  }
  for (auto k = std::ssize(history) - 2; k >= first_idle; --k) {
    Requests shorter = history;
    shorter.erase(shorter.begin() + k);
    if (last_answer(shorter)->effect == row.answer->effect) history = std::move(shorter);
  }
  return history;
}

// `other` ends with the request of the row, and has led to the same local state before.
void Program::require_same_effect(const History& row, const Requests& other, const Answer& answer) {
  if (row.answer->effect == answer.effect) return;
  const Requests first = history_behind(row);
  // Chance would explain the difference too, so both histories get more tries.
  for (int tries = 0; tries < (answer.is_end || row.answer->is_end ? 1 : 8); ++tries) {
    require_same(first, *row.answer, *last_answer(first));
    require_same(other, answer, *last_answer(other));
  }
  const auto before_last = [](const Requests& all) { return std::span(all).first(all.size() - 1); };
  throw kit::Refusal(fmt::format(
      "the node program has one state for two histories that behave differently, so its state "
      "lacks something. The first history is: {}. The second is: {}. This event tells them "
      "apart: {}. Then {}",
      history_text(before_last(first)), history_text(before_last(other)),
      history_text({&row.request, 1}),
      first_difference(defined_part(*row.answer, dialect), "after the first",
                       defined_part(answer, dialect), "after the second")));
}

void Program::refuse_state(const History& row, const Requests& other, std::uint64_t effect) {
  const Answer* answer = nullptr;
  // The spot check had no replay marks, and chance may have to strike again.
  for (int tries = 0; tries < 8 && (answer == nullptr || answer->effect != effect); ++tries) {
    exchange(other, 0, [&](std::size_t k, std::string line, bool is_end) {
      if (k + 1 == other.size()) answer = answers_.keep(std::move(line), is_end);
    });
    require_same_effect(row, other, *answer);
  }
  throw kit::Refusal(
      fmt::format("the node program answers the same history in two ways, though seldom. The "
                  "history is: {}. {}",
                  history_text(other), usual_causes));
}

void Program::require_any_order(const History& row) {
  SCRUTINEER_REQUIRES(has_two_orders(row));
  std::vector<std::string> texts = answers_.spellings_of(row.request.what);
  const Requests history = requests_of(&row);
  if (last_answer(history, texts[1])->effect == row.answer->effect) return;
  require_same_effect(row, history, *last_answer(history));
  std::ranges::sort(texts);
  throw kit::Refusal(fmt::format(
      "the node program writes {} and {}, and acts differently on them, but the order of members "
      "does not count; accepted: a list, where order matters",
      quoted_line(texts[0]), quoted_line(texts[1])));
}

std::shared_ptr<const SpotLedger> Program::spot_ledger() {
  const std::lock_guard lock(ledger_mutex_);
  return spot_ledger_;
}

void Program::keep_spot_ledger(std::shared_ptr<const SpotLedger> ledger) {
  const std::lock_guard lock(ledger_mutex_);
  spot_ledger_ = std::move(ledger);
}

bool Program::has_in_state(const std::string& member) const {
  return answers_.any_of([&](const Answer& one) {
    return one.state && defined_part(one, {}) != defined_part(one, {0, {member}});
  });
}

bool Program::has_event(std::string_view budget) const {
  for (const kit::Detour one : kit::detours) {
    if (budget == kit::detour_texts[one].budget) return has_choices(one);
  }
  return has_signals();
}

std::map<std::string, int> Program::asked_values() const {
  std::set<std::uint64_t> data;
  (void)answers_.any_of([&](const Answer& one) {
    if (one.asks != 0) data.insert(one.asks);
    return false;
  });
  std::map<std::string, int> all;
  for (const std::uint64_t datum : data) {
    const nlohmann::json asks = nlohmann::json::parse(kit::datum_of(datum).json);
    for (const auto& [key, value] : asks.items()) {
      if (value.is_number_unsigned()) all[key] = std::max(all[key], value.get<int>());
    }
  }
  return all;
}

std::string Program::answer_to(const std::string& request) {
  std::unique_ptr<Process> process = copies_->take(hello);
  Process::Heard heard = process->ask(request + '\n', 1, copies_->patience());
  if (!heard.end.empty()) {
    throw kit::Refusal(fmt::format("the node program {} at {}", heard.end, quoted_line(request)));
  }
  require_no_more(*process, heard, 1);
  copies_->give_back(std::move(process));
  return std::move(heard.lines[0]);
}

nlohmann::json Program::recorded(const Answer& answer) const {
  nlohmann::json part = defined_part(answer, dialect);
  if (answer.state) part["state"] = fmt::format("{:016x}", *answer.state);
  if (const Tokens held = tokens_.held_by(answer); held != 0) part["holds"] = held;
  return part;
}

Evidence Program::evidence() const {
  Evidence all{rows_.size(), rows_.local_count(), 0, has_state()};
  if (is_live()) all.assumptions = copies_->assumptions(hello);
  std::uint64_t last = 0;
  for (const History* row : rows_.all()) {
    const std::uint64_t from = row->before == nullptr ? 0 : row->before->local;
    all.replays += std::exchange(last, from) != from ? 1U : 0U;
    all.has_crash_points |= !row->answer->crash_points.empty();
  }
  return all;
}

// ---- whole runs

void Program::play(std::span<Exchange> run, FunctionRef<void(Exchange&)> prepare,
                   FunctionRef<bool(const Exchange&)> goes_on) {
  std::array<std::unique_ptr<Process>, servers_max + 1> processes;
  for (ServerId i = 1; i <= dialect.servers; ++i) {  // they get ready side by side
    processes[at(i)] = std::make_unique<Process>(copies_->command);
  }
  for (Exchange& one : run) {
    std::unique_ptr<Process>& process = processes[at(one.server)];
    if (process == nullptr) process = std::make_unique<Process>(copies_->command);
    if (process->greeting.empty()) (void)copies_->greet(*process, explaining(hello), Deadline());
    prepare(one);
    const std::string line = answers_.line_of(one.request);
    one.line = line == one.request.line() ? "" : line;
    Process::Heard heard = process->ask(line + '\n', 1, copies_->command.timeout);
    if (heard.end.empty()) require_no_more(*process, heard, 1);
    one.answer = heard.lines.empty() ? answers_.keep(line_of_end(heard), true)
                                     : answers_.keep(std::move(heard.lines[0]));
    one.log = process->take_log();
    if (!heard.end.empty()) process = nullptr;
    if (!goes_on(one)) return;
  }
}

void Program::confirm(std::span<Exchange> run) {
  std::array<const History*, servers_max + 1> last{};
  std::array<Requests, servers_max + 1> histories;
  const auto is_as_known = [&](const Exchange& one) {
    const bool is_start = one.request.kind == Request::Kind::start;
    const History*& known = last[at(one.server)];
    Requests& history = histories[at(one.server)];
    if (is_start) history.clear();
    history.push_back(one.request);
    known = row(is_start ? nullptr : known, one.request);
    require_same_effect(*known, history, *one.answer);
    return true;
  };
  play(
      run, [](Exchange&) {}, is_as_known);
  // A crash inside a step keeps nothing of its answer; the start after it shows what is left.
  std::array<nlohmann::json, servers_max + 1> before;
  for (Exchange& one : run) {
    if (!one.is_preview) {
      one.note = note_in(*one.answer, "note");
      const std::string crash = note_on_crash(*one.answer, one.crash_point);
      one.note += one.note.empty() || crash.empty() ? crash : '\n' + crash;
      one.pause = note_in(*one.answer, "pause");
    }
    if (one.crash_point > 0 || !one.answer->leaves_it_up()) continue;
    nlohmann::json now = defined_part(*one.answer, dialect);
    if (one.step > 0) one.changes = change_texts(before[at(one.server)], now);
    before[at(one.server)] = std::move(now);
  }
}

}  // namespace scrutineer::node
