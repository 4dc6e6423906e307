#include "model/node/program.h"

#include <algorithm>
#include <array>
#include <new>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "model/node/json_text.h"

namespace scrutineer::node {
namespace {

using std::chrono::milliseconds;

constexpr std::string_view usual_causes =
    "The usual causes are random numbers, clocks, the order of a map, threads, and what a start "
    "does not reset";

thread_local int first_calls = 0;  // counts this thread's Program::FirstCalls

// The end of a process is a panic.
std::string line_of_end(const Process::Heard& heard) {
  return text_of_json({{"panic", "the program " + heard.end}});
}

// With the nodes of its maps.
std::uint64_t bytes_of(const Answer& answer) {
  return sizeof(Answer) + answer.line.capacity() +
         96 * (answer.view.size() + answer.inputs.size()) + sizeof(Sent) * answer.sent.capacity();
}

// The last lines of a log, for a message.
std::string log_note(std::string log) {
  log.erase(0, log.size() - std::min<std::size_t>(log.size(), 600));
  log.erase(log.find_last_not_of('\n') + 1);
  return log.empty() ? "" : "; its standard error ends with: " + log;
}

// A line of a log in JSON has members, but none that the wire knows.
bool is_foreign(const std::string& line) {
  constexpr std::array<std::string_view, 8> known = {R"("state")",  R"("view")",   R"("send")",
                                                     R"("inputs")", R"("disk")",   R"("panic")",
                                                     R"("bound")",  R"("version")"};
  const auto is_there = [&](std::string_view text) { return line.find(text) != line.npos; };
  return line.size() > 2 && is_there("\"") && std::ranges::none_of(known, is_there);
}

// A line too many would be taken for the answer to the next request.
void require_no_more(Process& process, const Process::Heard& heard, std::size_t count,
                     milliseconds wait = {}) {
  for (const std::string& line : heard.lines) {
    if (heard.lines.size() > count) (void)object_in(line);
  }
  // The wire allows such an answer, so we wait for the real one only once.
  const auto odd = std::ranges::find_if(heard.lines, is_foreign);
  if (odd != heard.lines.end() && !std::exchange(process.was_doubted, true)) {
    wait = milliseconds(200);
  }
  std::string more = heard.lines.size() > count ? heard.lines[count] : process.stray_output(wait);
  if (more.empty() && heard.lines.size() <= count) return;
  (void)object_in(more.substr(0, more.find('\n')));
  throw kit::ProgramFault(fmt::format(
      "the node program wrote {} to standard output, and more lines than it got requests; "
      "accepted: one answer a request, each with its newline, and all else on standard error",
      quoted_line(odd != heard.lines.end() ? *odd : more)));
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
      text = fmt::format("from n{} {}", one.server, what.json);
    if (one.kind == Request::Kind::start) {
      text = fmt::format("start n{}", one.server);
      if (one.what != 0) text += " with the disk " + what.json;
    }
    if (times > 1) text += fmt::format(" {} times", times);
  }
  return fmt::format("{}", fmt::join(texts, "; "));
}

// ---- copies

Deadline Copies::last_moment() const {
  constexpr milliseconds grace(500);
  if (allowance.deadline == Deadline::max()) return Deadline::max();
  return std::max(allowance.deadline, std::chrono::steady_clock::now()) + grace;
}

std::vector<std::string> Copies::assumptions(const std::string& hello) {
  const std::lock_guard lock(mutex_);
  return assumptions_[hello];
}

std::string Copies::greet(Process& process, const std::string& hello, Deadline last) {
  const milliseconds patience = std::max<milliseconds>(std::chrono::seconds(30), command.timeout);
  const Process::Heard heard =
      process.ask(hello + "\n", 1, patience, last);  // it may compile itself
  if (heard.lines.empty()) {
    const std::string_view hint =
        heard.has_hung ? " (does it flush its output after each line?)" : "";
    throw kit::ProgramFault(fmt::format("the node program '{}' {} at hello{}{}",
                                        fmt::join(command.words, " "), heard.end, hint,
                                        log_note(process.take_log())));
  }
  const nlohmann::json answer = object_in(heard.lines[0]);
  if (answer.value("version", nlohmann::json()) != 1) {
    throw kit::ProgramFault(fmt::format(
        R"(the node program answered hello with {}; accepted: {{"version": 1, "name": ...}})",
        quoted_line(heard.lines[0])));
  }
  require_no_more(process, heard, 1);
  process.greeting = hello;
  (void)process.take_log();  // what it printed so far belongs to no step
  const std::lock_guard lock(mutex_);
  assumptions_[hello] = assumptions_in(answer);
  return heard.lines[0];
}

std::unique_ptr<Process> Copies::take(const std::string& hello) {
  std::unique_ptr<Process> process;
  if (const std::lock_guard lock(mutex_); !idle_.empty()) {
    process = std::move(idle_.back());
    idle_.pop_back();
  }
  if (process == nullptr) process = std::make_unique<Process>(command);
  if (process->greeting != hello) (void)greet(*process, hello, last_moment());
  return process;
}

void Copies::give_back(std::unique_ptr<Process> process) {
  const std::lock_guard lock(mutex_);
  idle_.push_back(std::move(process));
}

void Copies::end_all() {
  const std::lock_guard lock(mutex_);
  idle_.clear();
}

// ---- rows

Program::Program(std::shared_ptr<Copies> copies, std::string its_hello, Dialect its_dialect)
    : hello(std::move(its_hello)), dialect(std::move(its_dialect)), copies_(std::move(copies)) {}

Program::Room::Room(Program& program, std::optional<std::uint64_t> bytes_max) : program_(program) {
  const std::lock_guard lock(program.mutex_);
  place_ = program.rooms_.insert(bytes_max.value_or(UINT64_MAX));
}

Program::Room::~Room() {
  const std::lock_guard lock(program_.mutex_);
  program_.rooms_.erase(place_);
}

Program::FirstCalls::FirstCalls(Program& program)
    : program_(program),
      room_(program,
            program.is_live() ? program.copies_->allowance.memory_bytes_max : std::nullopt) {
  ++first_calls;
}

Program::FirstCalls::~FirstCalls() {
  --first_calls;
  if (program_.is_late()) program_.has_used_up_time_ = true;
}

// Most answers are one of a few lines, and to parse them would take most of our time.
const Answer* Program::answer_of(std::string line, bool is_end) {
  const std::uint64_t hash = is_end ? ~kit::hash_of_text(line) : kit::hash_of_text(line);
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = answers_.find(hash); found != answers_.end()) return &found->second;
  }
  Answer answer = read_answer(std::move(line), dialect);
  answer.is_end = is_end;
  if (answer.goes_on()) note_spellings(answer.line);
  const std::lock_guard lock(mutex_);
  const auto [place, is_new] = answers_.try_emplace(hash, std::move(answer));
  if (is_new) bytes_ += bytes_of(place->second);
  longest_line_ = std::max<std::uint64_t>(longest_line_, place->second.line.size());
  return &place->second;
}

Program::Digest Program::digest_of(std::string line) {
  const std::uint64_t hash = kit::hash_of_text(line);
  std::unique_lock lock(mutex_);
  if (const auto found = answers_.find(hash); found != answers_.end()) {
    return {found->second.effect, found->second.whole_state};
  }
  lock.unlock();
  const Answer answer = read_answer(std::move(line), dialect);
  if (answer.goes_on()) note_spellings(answer.line);
  return {answer.effect, answer.whole_state};
}

void Program::note_spellings(const std::string& line) {
  for (std::string& text : bodies_and_disks_in(line)) {
    const std::lock_guard lock(mutex_);
    if (!spelled_.insert(kit::hash_of_text(text)).second) continue;
    std::vector<std::string>& known = spellings_[number_of_text(text)];
    bytes_ += 3 * text.size() + 256;  // the datum has it too
    if (known.size() < 2) known.push_back(std::move(text));
  }
}

// REQUIRES: the lock.
std::string Program::line_of(const Request& request, bool is_replay) const {
  const auto found = spellings_.find(request.what);
  return request.line(is_replay, found == spellings_.end() ? std::string_view() : found->second[0]);
}

// If the process ends, the answers that it still owes are that end. `last_text` spells the datum of
// the last request.
void Program::exchange(const Requests& requests, std::size_t replayed, Listener hear,
                       std::string_view last_text) {
  constexpr std::uint64_t waiting_bytes_max = std::uint64_t{2} << 20U;
  const std::size_t piece = waiting_bytes_max / longest_line_ + 2;
  std::unique_ptr<Process> process = copies_->take(hello);
  const bool is_timed = first_calls > 0 || has_used_up_time_;
  const Deadline last = is_timed ? copies_->last_moment() : Deadline::max();
  Process::Heard heard;
  for (std::size_t first = 0; first < requests.size(); first += piece) {
    const std::size_t count = std::min(piece, requests.size() - first);
    std::string text;
    for (std::unique_lock lock(mutex_);
         const Request& one : std::span(requests).subspan(first, count)) {
      const bool is_respelled = &one == &requests.back() && !last_text.empty();
      text += is_respelled ? one.line(false, last_text) : line_of(one, &one < &requests[replayed]);
      text += '\n';
    }
    heard.lines.clear();
    if (heard.end.empty()) heard = process->ask(text, count, copies_->command.timeout, last);
    if (heard.end.empty()) require_no_more(*process, heard, count);
    for (std::size_t k = 0; k < std::max(count, heard.lines.size()); ++k) {
      const bool is_there = k < heard.lines.size();
      if (first + k >= replayed && k < count) {
        hear(first + k, is_there ? std::move(heard.lines[k]) : line_of_end(heard), !is_there);
      } else if (is_there && heard.lines[k] != "{}") {
        (void)digest_of(std::move(heard.lines[k]));  // it has to be an answer all the same
      }
    }
  }
  if (heard.end.empty()) return copies_->give_back(std::move(process));
  ++(heard.has_hung ? hangs_ : deaths_);
}

const Answer* Program::last_answer(const Requests& requests, std::string_view text) {
  const Answer* answer = nullptr;
  const auto keep = [&](std::size_t, std::string line, bool is_end) {
    answer = answer_of(std::move(line), is_end);
  };
  exchange(requests, requests.size() - 1, keep, text);
  return answer;
}

std::vector<Program::Digest> Program::digests(const Requests& requests, std::size_t replayed) {
  std::vector<Digest> all;
  exchange(requests, replayed,
           [&](std::size_t, std::string line, bool) { all.push_back(digest_of(std::move(line))); });
  return all;
}

const History* Program::history_of(std::uint64_t local) const {
  const std::lock_guard lock(mutex_);
  const auto found = locals_.find(local);
  return found == locals_.end() ? nullptr : found->second;
}

const History* Program::row(const History* from, const Request& request) {
  {
    const std::lock_guard lock(mutex_);
    const auto found = rows_.find({from == nullptr ? 0 : from->local, request});
    if (found != rows_.end()) return found->second;
    if (!rooms_.empty() && bytes_ > *rooms_.rbegin()) throw std::bad_alloc();
  }
  if (!is_live()) return nullptr;
  if (from == nullptr) return insert(from, request, last_answer({request}));
  const Requests history = requests_of(from);
  Requests all = history;
  all.push_back(request);
  std::array<const Answer*, 2> answers{};
  exchange(all, history.size() - 1, [&](std::size_t k, std::string line, bool is_end) {
    answers.at(k + 1 - history.size()) = answer_of(std::move(line), is_end);
  });
  // A program may hold its answers back until no request waits, and then they die with it.
  require_same(history, *from->answer, answers[0]->is_end ? *last_answer(history) : *answers[0]);
  return insert(from, request, answers[1]);
}

std::vector<const History*> Program::rows() const {
  const std::lock_guard lock(mutex_);
  std::vector<const History*> all;
  for (const auto& [key, row] : rows_) all.push_back(row);
  return all;
}

const History* Program::add(const History* from, const Request& request, std::string line) {
  return insert(from, request, answer_of(std::move(line)));
}

const History* Program::insert(const History* from, const Request& request, const Answer* answer) {
  History row{from, from == nullptr ? request.server : from->server, request, answer};
  const Key key{from == nullptr ? 0 : from->local, request};
  if (from != nullptr) row.length = from->length + 1;
  if (answer->goes_on()) {
    row.local = kit::hash_of_text(
        answer->state ? fmt::format("{} {} {}", row.server, *answer->state, answer->disk)
                      : fmt::format("{} {}", key.first, request.line()));
  }
  const std::lock_guard lock(mutex_);
  if (const auto found = rows_.find(key); found != rows_.end()) {
    return found->second;  // another thread was faster
  }
  // A row that is refused is not kept, so that the next run of a suite is refused too.
  if (const auto same = locals_.find(row.local); same != locals_.end()) {
    require_same_view(*same->second, row);
  }
  const History* const added = rows_[key] = &histories_.emplace_back(row);
  bytes_ += 4 * sizeof(History);  // with its places in our maps, and in the rules' memory
  if (row.local == 0) return added;
  const History*& shortest = locals_.try_emplace(row.local, added).first->second;
  if (added->length < shortest->length) shortest = added;
  return added;
}

// ---- tests of the program

void Program::require_same_view(const History& first, const History& second) const {
  if (first.answer->view == second.answer->view && first.answer->inputs == second.answer->inputs) {
    return;
  }
  const auto shown = [&](const Answer& one) {
    nlohmann::json all = defined_part(one, dialect);
    return nlohmann::json{{"view", all["view"]}, {"inputs", all["inputs"]}};
  };
  throw kit::ProgramFault(fmt::format(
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
  throw kit::ProgramFault(fmt::format(
      "the node program answers the same history in two ways: {}. The history is: {}. {}{}",
      difference, history_text(history), usual_causes,
      first.is_end || again.is_end ? "; for a slow step, raise --node-timeout" : ""));
}

// `other` ends with the request of the row, and has led to the same local state before.
void Program::require_same_effect(const History& row, const Requests& other, const Answer& answer) {
  if (row.answer->effect == answer.effect) return;
  const Requests first = requests_of(&row);
  // Chance would explain the difference too, so both histories get more tries.
  for (int tries = 0; tries < (answer.is_end || row.answer->is_end ? 1 : 8); ++tries) {
    require_same(first, *row.answer, *last_answer(first));
    require_same(other, answer, *last_answer(other));
  }
  const auto before_last = [](const Requests& all) { return std::span(all).first(all.size() - 1); };
  throw kit::ProgramFault(fmt::format(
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
      if (k + 1 == other.size()) answer = answer_of(std::move(line), is_end);
    });
    require_same_effect(row, other, *answer);
  }
  throw kit::ProgramFault(
      fmt::format("the node program answers the same history in two ways, though seldom. The "
                  "history is: {}. {}",
                  history_text(other), usual_causes));
}

void Program::require_any_order(const History& row) {
  std::unique_lock lock(mutex_);
  const auto found = spellings_.find(row.request.what);
  if (found == spellings_.end() || found->second.size() < 2) return;
  std::vector<std::string> texts = found->second;
  lock.unlock();
  const Requests history = requests_of(&row);
  if (last_answer(history, texts[1])->effect == row.answer->effect) return;
  require_same(history, *row.answer, *last_answer(history));
  std::ranges::sort(texts);
  throw kit::ProgramFault(fmt::format(
      "the node program writes {} and {}, and acts differently on them, but the order of members "
      "does not count; accepted: a list, where order matters",
      quoted_line(texts[0]), quoted_line(texts[1])));
}

bool Program::has_state() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(answers_,
                             [](const auto& one) { return one.second.state.has_value(); });
}

bool Program::has_in_state(const std::string& member) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(answers_, [&](const auto& one) {
    return one.second.state &&
           defined_part(one.second, {}) != defined_part(one.second, {0, {member}});
  });
}

Evidence Program::evidence() const {
  Evidence all{.has_state = has_state()};
  if (is_live()) all.assumptions = copies_->assumptions(hello);
  const std::lock_guard lock(mutex_);
  all.calls = rows_.size();
  all.local_states = locals_.size();
  for (const auto& [key, row] : rows_) {
    all.replays += key.first != 0 ? 1 : 0;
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
    if (process->greeting.empty()) (void)copies_->greet(*process, hello, Deadline::max());
    prepare(one);
    std::unique_lock lock(mutex_);
    const std::string line = line_of(one.request);
    lock.unlock();
    one.line = line == one.request.line() ? "" : line;
    Process::Heard heard = process->ask(line + '\n', 1, copies_->command.timeout);
    if (heard.end.empty()) require_no_more(*process, heard, 1);
    one.answer = heard.lines.empty() ? answer_of(line_of_end(heard), true)
                                     : answer_of(std::move(heard.lines[0]));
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
}

}  // namespace scrutineer::node
