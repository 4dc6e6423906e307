#include "programs/cache/program.h"

#include <algorithm>
#include <array>
#include <new>
#include <thread>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/subject/search_obstacle.h"
#include "explorer/work_clock.h"
#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "programs/wire/operations.h"
#include "programs/wire/plain_text.h"
#include "programs/wire/sites.h"

namespace scrutineer::node {
namespace {

// We always replay a history shorter than this. That is cheap, and a member missing from `state`
// then shows in the same way in every process. Programs with `stays` give up that guarantee.
constexpr std::uint32_t long_history = 6;

std::atomic<std::uint64_t> programs_made{0};
thread_local int first_calls = 0;  // Counts this thread's Program::FirstCalls objects.

// A trace file has no member for Answer::is_end, and marks it by this prefix of the panic. So the
// prefix is part of the file format, and must not be reworded.
constexpr const char* process_end_mark = "the program ";

// Returns whether we can use `digests` or `stays`. With `leave_out` we cannot, since one local
// state then has many texts. We would have to keep them all for their digests, and the program
// would not know which steps change the local state.
bool may_use(const char* ability, const ProcessPool* pool, const Dialect& dialect) {
  return pool != nullptr && !pool->first_greeting.empty() && dialect.left_out.empty() &&
         object_in(pool->first_greeting).value(ability, nlohmann::json()) == true;
}

}  // namespace

std::string line_of_end(const Process::Response& response) {
  const char* const advice = response.has_hung ? " (--node-timeout allows more)" : "";
  return text_of_json({{"panic", process_end_mark + response.end + advice}});
}

void read_notes(Exchange& one, const std::string& folder) {
  one.note = note_in(*one.answer, "note");
  const std::string crash = note_on_crash(*one.answer, one.crash_point);
  one.note += one.note.empty() || crash.empty() ? crash : '\n' + crash;
  one.pause = note_in(*one.answer, "pause");
  one.sites = sites_in(*one.answer, one.crash_point, folder);
  one.reasons = reasons_in(*one.answer, one.crash_point);
}

std::vector<Request> requests_of(const Transition* history) {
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
    // The messages and disks of real code may have kilobytes.
    const std::string json = beginning_of(what.json, 200);
    if (one.kind == Request::Kind::deliver) text = fmt::format("from {} {}", one.party(), json);
    if (one.kind == Request::Kind::tick) text = "a tick";
    if (one.kind == Request::Kind::start) {
      text = "start " + one.party();
      if (one.what != 0) text += " with the disk " + json;
    }
    if (one.choice > 0 && one.step_variant == kit::StepVariant::delay) {
      text += fmt::format(" with choice {}", one.choice);
    } else if (one.choice > 0) {
      text += fmt::format(" in which {} {} fails", kit::operation_of(one.step_variant), one.choice);
    }
    if (one.taken != 0) text += fmt::format(" with the tokens {} taken", one.taken_numbers());
    if (times > 1) text += fmt::format(" {} times", times);
  }
  return fmt::format("{}", fmt::join(texts, "; "));
}

// ---- transitions

Program::Program(std::shared_ptr<ProcessPool> pool, std::string its_hello, Dialect its_dialect)
    : hello(std::move(its_hello)),
      dialect(std::move(its_dialect)),
      pool_(std::move(pool)),
      serial_(++programs_made),
      has_digests_(may_use("digests", pool_.get(), dialect)),
      has_stays_(may_use("stays", pool_.get(), dialect)) {}

Program::MemoryLimit::MemoryLimit(Program& program, std::optional<std::uint64_t> bytes_max)
    : program_(program) {
  const std::lock_guard lock(program.memory_mutex_);
  place_ = program.memory_limits_.insert(bytes_max.value_or(UINT64_MAX));
  program.memory_limit_ = *program.memory_limits_.rbegin();
}

Program::MemoryLimit::~MemoryLimit() {
  const std::lock_guard lock(program_.memory_mutex_);
  program_.memory_limits_.erase(place_);
  program_.memory_limit_ =
      program_.memory_limits_.empty() ? UINT64_MAX : *program_.memory_limits_.rbegin();
}

Program::FirstCalls::FirstCalls(Program& program)
    : program_(program),
      memory_limit_(program, program.is_live() ? program.pool_->memory_bytes_max : std::nullopt) {
  ++first_calls;
}

Program::FirstCalls::~FirstCalls() {
  --first_calls;
  if (program_.is_late()) program_.has_used_up_time_ = true;
}

void Program::require_memory() const {
  if (bytes() > memory_limit_) throw std::bad_alloc();
}

std::unique_ptr<Process> Program::take(const Claim& claim, std::size_t replays) {
  std::unique_ptr<Process> process = pool_->take(hello, claim, replays);
  if (!has_digests_) return process;
  if (process->reader != 0 && process->reader != serial_) {
    (void)pool_->greet(*process, hello);
  }
  process->reader = serial_;
  return process;
}

void Program::add_line(const Request& request, bool is_replay, std::string& text) const {
  text += answers_.line_of(request, is_replay);
  if (has_digests_ && !is_replay) text.insert(text.size() - 1, R"(,"digest":true)");
  text += '\n';
}

Process::Response Program::round_trip(Process& process, std::string_view text, std::size_t count) {
  const ProcessPool::Purpose purpose = first_calls > 0 || has_used_up_time_
                                           ? ProcessPool::Purpose::preparation
                                           : ProcessPool::Purpose::search;
  const auto begin = WorkClock::now();
  Process::Response response = pool_->ask_steps(process, text, count, purpose);
  const std::chrono::nanoseconds each = (WorkClock::now() - begin) / count;
  nanoseconds_of_request_ = (3 * nanoseconds_of_request_ + each.count()) / 4;
  if (response.end.empty()) require_no_more(process, response, count);
  has_lost_process_ = has_lost_process_ || !response.end.empty();
  // A process sends each state's text only once, so we must read it even from answers that we drop.
  if (has_digests_) {
    for (std::string& line : response.lines) answers_.learn_digest(line);
  }
  return response;
}

// Sends the requests in chunks, and returns the response to the last chunk. If the process ends,
// each missing answer becomes a panic. `last_text`, if given, is the text of the last request's
// body or disk.
Process::Response Program::exchange(Process& process, const Requests& requests,
                                    std::size_t replayed, Listener on_answer,
                                    std::string_view last_text) {
  const std::size_t piece = waiting_bytes_max / answers_.longest_line() + 2;
  Process::Response response;
  for (std::size_t first = 0; first < requests.size(); first += piece) {
    const std::size_t count = std::min(piece, requests.size() - first);
    std::string text;
    for (const Request& one : std::span(requests).subspan(first, count)) {
      if (&one == &requests.back() && !last_text.empty()) {
        text += one.line(false, last_text) + '\n';
      } else {
        add_line(one, &one < requests.data() + replayed, text);
      }
    }
    response.lines.clear();
    if (response.end.empty()) response = round_trip(process, text, count);
    for (std::size_t k = 0; k < std::max(count, response.lines.size()); ++k) {
      const bool is_there = k < response.lines.size();
      if (first + k >= replayed && k < count) {
        on_answer(first + k, is_there ? std::move(response.lines[k]) : line_of_end(response),
                  !is_there);
      } else if (is_there && response.lines[k] != "{}") {
        // We do not need this answer, but it must be valid JSON.
        (void)answers_.hashes_of(std::move(response.lines[k]));
      }
    }
  }
  return response;
}

void Program::exchange(const Requests& requests, std::size_t replayed, Listener on_answer,
                       std::string_view last_text) {
  std::unique_ptr<Process> process = take();
  const Process::Response response = exchange(*process, requests, replayed, on_answer, last_text);
  end_exchange(std::move(process), response);
}

void Program::end_exchange(std::unique_ptr<Process> process, const Process::Response& response) {
  if (response.end.empty()) return pool_->give_back(std::move(process));
  ++(response.has_hung ? hangs_ : deaths_);
}

const Answer* Program::last_answer(const Requests& requests, std::string_view text) {
  const Answer* answer = nullptr;
  const auto keep = [&](std::size_t, std::string line, bool is_end) {
    answer = answers_.keep(std::move(line), is_end);
  };
  exchange(requests, requests.size() - 1, keep, text);
  return answer;
}

std::vector<AnswerStore::Hashes> Program::hashes(const Requests& requests, std::size_t replayed) {
  std::vector<AnswerStore::Hashes> all;
  exchange(requests, replayed, [&](std::size_t, std::string line, bool) {
    all.push_back(answers_.hashes_of(std::move(line)));
  });
  return all;
}

const Transition* Program::transition_for(const Transition* from, const Request& request) {
  if (const Transition* known = transitions_.find(from == nullptr ? 0 : from->local, request))
    return known;
  require_memory();
  if (!is_live()) return nullptr;
  if (from != nullptr) require_searchable();
  // After a hang we always replay. Otherwise a hanging step would cost its timeout twice.
  const bool may_go_on =
      from != nullptr && (from->length >= long_history || may_stay(*from)) && hangs_ == 0;
  const Claim claim{serial_, std::this_thread::get_id(),
                    from == nullptr ? request.server : from->server};
  std::unique_ptr<Process> process = take(claim, may_go_on ? from->length : 0);
  if (const Transition* found = may_go_on ? ask_from_position(process, *from, request) : nullptr) {
    return found;
  }
  return ask_after_replay(process != nullptr ? std::move(process) : take(claim), from, request);
}

// Continues from the process's current state. Returns null if a replay would be cheaper. If the
// process ends, returns null and resets `process`, since only a plain replay can show the cause.
const Transition* Program::ask_from_position(std::unique_ptr<Process>& process,
                                             const Transition& from, const Request& request) {
  if (!process->position.has_value()) return nullptr;
  const Itinerary* itinerary =
      std::any_cast<const Itinerary*>(std::exchange(process->position, {}));
  const auto steps = steps_to(from, *itinerary, transitions_);
  if (!steps) return nullptr;
  Requests all;
  for (const Transition* step : *steps) {
    all.push_back(step->request);
    itinerary = itineraries_.after(itinerary, *step);
  }
  all.push_back(request);
  const Answer* answer = nullptr;
  const auto keep = [&](std::size_t, std::string line, bool is_end) {
    if (!is_end) answer = answers_.keep(std::move(line));
  };
  if (!exchange(*process, all, steps->size(), keep).end.empty()) {
    process = nullptr;
    return nullptr;
  }
  const Transition* const found =
      insert_at(*process, itinerary, make_transition(&from, request, answer));
  pool_->give_back(std::move(process));
  return found;
}

const Transition* Program::ask_after_replay(std::unique_ptr<Process> process,
                                            const Transition* from, const Request& request) {
  process->position.reset();
  Requests all = requests_of(from);
  all.push_back(request);
  const Answer *again = nullptr, *answer = nullptr;
  const auto keep = [&](std::size_t k, std::string line, bool is_end) {
    (k + 1 < all.size() ? again : answer) = answers_.keep(std::move(line), is_end);
  };
  const Process::Response response =
      exchange(*process, all, from == nullptr ? 0 : all.size() - 2, keep);
  const bool is_first_start = from == nullptr && request.what == 0 && request.choice == 0;
  if (is_first_start && !search_obstacle_in(answer->fault).empty()) {
    pool_->give_back(std::move(process));
    return insert(make_transition(from, request, simulated_start(request, *answer)));
  }
  const Transition transition = make_transition(from, request, answer);
  const bool is_as_before = from == nullptr || again->effect == from->answer->effect;
  if (from != nullptr && is_as_before) transitions_.note_tested(from->local);
  if (response.end.empty() && is_as_before) {
    const Transition* const found = insert_at(*process, itineraries_.of_history(from), transition);
    pool_->give_back(std::move(process));
    return found;
  }
  end_exchange(std::move(process), response);
  // A program may buffer its output, so a crash can also lose earlier answers. Ask for them again.
  if (!is_as_before) require_same(*from, again->is_end ? *last_answer(requests_of(from)) : *again);
  return insert(transition);
}

// Caches a transition that the process took after `itinerary`, and updates the process's position.
const Transition* Program::insert_at(Process& process, const Itinerary* itinerary,
                                     Transition transition) {
  if (itinerary != nullptr && !itinerary->is_history(transition.before))
    transition.asked_after = itinerary;
  const Transition* const kept = insert(transition);
  if (transition.local != 0 && kept->local == transition.local)
    process.position = itineraries_.after(itinerary, *kept);
  return kept;
}

const Transition* Program::add(const Transition* from, const Request& request, std::string line) {
  const Answer* answer = answers_.keep(line);
  if (answer->panic && answer->panic->starts_with(process_end_mark)) {
    answer = answers_.keep(std::move(line), true);
  }
  return insert(make_transition(from, request, answer));
}

Transition Program::make_transition(const Transition* from, const Request& request,
                                    const Answer* answer) const {
  Transition transition{from, request, answer};
  transition.server = from == nullptr ? request.server : from->server;
  if (from != nullptr) transition.length = from->length + 1;
  if (!answer->leaves_it_up()) return transition;
  transition.local = kit::hash_of_text(
      answer->state ? fmt::format("{} {} {}", transition.server, *answer->state, answer->disk)
                    : fmt::format("{} {}", from == nullptr ? 0 : from->local, request.line()));
  return transition;
}

// A refused transition is not cached, so that the next run of a suite is refused too.
const Transition* Program::insert(const Transition& transition) {
  tokens_.learn(transition);
  return transitions_.add(transition,
                          [&](const Transition& first) { require_same_view(first, transition); });
}

std::size_t Program::repetitions(const Transition& from, const Request& input, std::size_t most,
                                 FunctionRef<bool(const Answer&)> is_within) {
  std::unique_ptr<Process> process = take();
  std::string text;
  for (const Request& one : requests_of(&from)) add_line(one, true, text);
  std::unordered_set<std::uint64_t> seen = {from.local};
  Answer last = *from.answer;
  // Each answer contains the whole state, so a growing list has a quadratic cost.
  constexpr std::size_t growth_bytes_max = 16384;
  const std::size_t bytes_max = last.line().size() + growth_bytes_max;
  bool is_endless = false;
  const auto has_time = [&] { return !is_late() && !pool_->walks_end.is_reached(); };
  for (std::size_t count = from.length; !is_endless && has_time(); count = 0) {
    if (std::ranges::none_of(last.inputs, [&](const std::string& name) {
          return number_of_json(name) == input.what;
        })) {
      break;
    }
    Process::Response response =
        round_trip(*process, std::exchange(text, {}) + input.line() + '\n', count + 1);
    if (!response.end.empty()) return seen.size() - 1;
    last = read_answer(std::move(response.lines.back()), dialect);
    if (!last.state || !is_within(last) ||
        !seen.insert(make_transition(&from, input, &last).local).second)
      break;
    is_endless = seen.size() > most || last.text.size() > bytes_max;
  }
  pool_->give_back(std::move(process));
  return is_endless ? most : seen.size() - 1;
}

// ---- queries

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
  for (const kit::StepVariant one : kit::step_variants) {
    if (budget == kit::step_variant_texts[one].budget) return has_choices(one);
  }
  const auto spends = [&](const std::string& input) {
    return kit::row_of(fault_of_input(input).value()).budget == budget;
  };
  if (budget != kit::break_budget)
    return answers_.any_of(
        [&](const Answer& one) { return std::ranges::any_of(one.signals, spends); });
  return std::ranges::any_of(transitions(), [](const Transition* one) {
    return one->server == no_server && !one->answer->inputs.empty();
  });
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
  std::unique_ptr<Process> process = pool_->take(hello);
  Process::Response response =
      pool_->ask_patiently(*process, request, ProcessPool::Purpose::search);
  if (!response.end.empty()) {
    throw kit::Refusal(
        fmt::format("the node program {} at {}", response.end, quoted_line(request)));
  }
  require_no_more(*process, response, 1);
  pool_->give_back(std::move(process));
  return std::move(response.lines[0]);
}

nlohmann::json Program::recorded(const Answer& answer) const {
  nlohmann::json part = defined_part(answer, dialect);
  if (answer.state) part["state"] = fmt::format("{:016x}", *answer.state);
  if (const Tokens held = tokens_.held_by(answer); held != 0) part["holds"] = held;
  return part;
}

Evidence Program::evidence() const {
  Evidence all{transitions_.size(), transitions_.local_count(), 0, has_state()};
  all.assumptions = caveats().assumptions;
  all.relies_on = caveats().relies_on;
  std::set<std::uint64_t> fixed;
  std::uint64_t last = 0;
  for (const Transition* transition : transitions_.all()) {
    const std::uint64_t from = transition->before == nullptr ? 0 : transition->before->local;
    all.replays += std::exchange(last, from) != from ? 1U : 0U;
    all.has_crash_points |= !transition->answer->crash_points.empty();
    fixed.insert(transition->answer->fixed);
  }
  for (const std::uint64_t datum : fixed) {
    for (const nlohmann::json& one : nlohmann::json::parse(kit::datum_of(datum).json)) {
      if (one.is_string()) all.fixed_choices.insert(one.get<std::string>());
    }
  }
  if (is_live())
    all.replays -= std::min<std::uint64_t>(all.replays, transitions_.untested().size());
  return all;
}

// ---- whole runs

void Program::execute(std::span<Exchange> run, FunctionRef<void(Exchange&)> prepare,
                      FunctionRef<bool(const Exchange&)> goes_on) {
  std::array<std::unique_ptr<Process>, servers_max + 1> processes;
  // Start all processes first, so that they load in parallel.
  for (ServerId i = 1; i <= dialect.servers; ++i) {
    processes[at(i)] = std::make_unique<Process>(pool_->command);
  }
  for (Exchange& one : run) {
    std::unique_ptr<Process>& process = processes[at(one.server)];
    if (process == nullptr) process = std::make_unique<Process>(pool_->command);
    if (process->greeting.empty())
      (void)pool_->greet(*process, explaining(hello), ProcessPool::Purpose::replay);
    prepare(one);
    const std::string line = answers_.line_of(one.request);
    one.line = line == one.request.line() ? "" : line;
    Process::Response response =
        pool_->ask_steps(*process, line + '\n', 1, ProcessPool::Purpose::replay);
    if (response.end.empty()) require_no_more(*process, response, 1);
    one.answer = response.lines.empty() ? answers_.keep(line_of_end(response), true)
                                        : answers_.keep(std::move(response.lines[0]));
    one.log = process->take_log();
    if (!response.end.empty()) process = nullptr;
    if (!goes_on(one)) return;
  }
}

void Program::confirm(std::span<Exchange> run) {
  std::array<const Transition*, servers_max + 1> last{};
  std::array<Requests, servers_max + 1> histories;
  const auto is_as_known = [&](const Exchange& one) {
    const bool is_start = one.request.kind == Request::Kind::start;
    const Transition*& known = last[at(one.server)];
    Requests& history = histories[at(one.server)];
    if (is_start) history.clear();
    history.push_back(one.request);
    known = transition_for(is_start ? nullptr : known, one.request);
    require_same_effect(*known, history, *one.answer);
    return true;
  };
  execute(run, [](Exchange&) {}, is_as_known);
  // A crash inside a step discards the step's state. The next start shows what has survived.
  std::array<nlohmann::json, servers_max + 1> before;
  for (Exchange& one : run) {
    if (!one.is_preview) read_notes(one, pool_->command.folder);
    if (one.crash_point > 0 || !one.answer->leaves_it_up()) continue;
    nlohmann::json now = defined_part(*one.answer, dialect);
    if (one.step > 0) one.changes = change_texts(before[at(one.server)], now);
    before[at(one.server)] = std::move(now);
  }
}

}  // namespace scrutineer::node
