#include "model/node/program.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "model/kit/fields.h"

namespace scrutineer::node {
namespace {

using std::chrono::milliseconds;

std::vector<Request> requests_of(const History* history) {
  std::vector<Request> all;
  for (; history != nullptr; history = history->before) all.push_back(history->request);
  std::ranges::reverse(all);
  return all;
}

// "start n1; timeout; from n2 {"term":1,"type":"Vote"}"
std::string told(std::span<const Request> requests) {
  std::vector<std::string> texts;
  for (const Request& one : requests) {
    const kit::Datum& what = kit::datum_of(one.what);
    if (one.kind == Request::Kind::input) texts.push_back(what.text);
    if (one.kind == Request::Kind::deliver) {
      texts.push_back(fmt::format("from n{} {}", one.server, what.json));
    }
    if (one.kind != Request::Kind::start) continue;
    texts.push_back(fmt::format("start n{}", one.server) +
                    (one.what == 0 ? "" : " with the disk " + what.json));
  }
  return fmt::format("{}", fmt::join(texts, "; "));
}

// The last lines of a log, for a message.
std::string log_note(std::string log) {
  log.erase(0, log.size() - std::min<std::size_t>(log.size(), 600));
  log.erase(log.find_last_not_of('\n') + 1);
  return log.empty() ? "" : "; its standard error ends with: " + log;
}

// A line of a log in JSON has members, but none that the wire knows.
bool is_foreign(const std::string& line) {
  constexpr std::array<std::string_view, 7> known = {R"("state")",  R"("view")", R"("send")",
                                                     R"("inputs")", R"("disk")", R"("panic")",
                                                     R"("version")"};
  const auto is_there = [&](std::string_view text) { return line.find(text) != line.npos; };
  return is_there("\"") && std::ranges::none_of(known, is_there);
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

// ---- copies

std::string Copies::greet(Process& process, const std::string& hello) const {
  const milliseconds patience = std::max<milliseconds>(std::chrono::seconds(30), command.timeout);
  const Process::Heard heard = process.ask(hello + "\n", 1, patience);  // it may compile itself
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
  return heard.lines[0];
}

std::unique_ptr<Process> Copies::take(const std::string& hello) {
  std::unique_ptr<Process> process;
  if (const std::lock_guard lock(mutex_); !idle_.empty()) {
    process = std::move(idle_.back());
    idle_.pop_back();
  }
  if (process == nullptr) process = std::make_unique<Process>(command);
  if (process->greeting != hello) (void)greet(*process, hello);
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

// Most answers are one of a few lines, and to parse them would take most of our time.
const Answer* Program::answer_of(std::string line) {
  const std::uint64_t hash = kit::hash_of_text(line);
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = answers_.find(hash); found != answers_.end()) return &found->second;
  }
  Answer answer = read_answer(std::move(line), dialect);
  const std::lock_guard lock(mutex_);
  return &answers_.try_emplace(hash, std::move(answer)).first->second;
}

// The end of a process is a panic.
const Answer* Program::answer_of(const Process::Heard& heard) {
  const std::string line = text_of_json({{"panic", "the program " + heard.end}});
  Answer answer = read_answer(line, dialect);
  answer.is_end = true;
  const std::lock_guard lock(mutex_);
  return &answers_.try_emplace(~kit::hash_of_text(line), std::move(answer)).first->second;
}

// Returns the answers to all but the first `replayed` requests. If the process ends, the answers
// that it still owes are that end.
std::vector<const Answer*> Program::call(const Requests& requests, std::size_t replayed) {
  std::string text;
  for (std::size_t k = 0; k < requests.size(); ++k) text += requests[k].line(k < replayed) + '\n';
  std::unique_ptr<Process> process = copies_->take(hello);
  Process::Heard heard = process->ask(text, requests.size(), copies_->command.timeout);
  if (heard.end.empty()) require_no_more(*process, heard, requests.size());
  std::vector<const Answer*> answers;
  for (std::size_t k = 0; k < std::max(requests.size(), heard.lines.size()); ++k) {
    const bool is_there = k < heard.lines.size();
    if (k < replayed && (!is_there || heard.lines[k] == "{}")) continue;
    const Answer* const answer = is_there ? answer_of(std::move(heard.lines[k])) : answer_of(heard);
    if (k >= replayed && k < requests.size()) answers.push_back(answer);
  }
  if (heard.end.empty()) {
    copies_->give_back(std::move(process));
  } else {
    ++(heard.has_hung ? hangs_ : deaths_);
  }
  return answers;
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
  }
  if (!is_live()) return nullptr;
  const Requests history = requests_of(from);
  Requests all = history;
  all.push_back(request);
  const std::size_t replayed = history.size() - (from == nullptr ? 0 : 1);
  std::vector<const Answer*> answers = call(all, replayed);
  // A program may hold its answers back until no request waits, and then they die with it.
  if (from != nullptr && answers[0]->is_end) answers[0] = call(history, replayed)[0];
  if (from != nullptr) require_same(history, *from->answer, *answers[0]);
  return insert(from, request, answers.back());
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
      told(requests_of(&first)), told(requests_of(&second))));
}

void Program::require_same(const Requests& history, const Answer& first, const Answer& again) {
  if (first.exactly == again.exactly) return;
  const std::unique_ptr<Process> process = copies_->take(hello);
  require_no_more(*process, {}, 0, milliseconds(100));  // then the answers are out of step
  const std::string difference = first_difference(defined_part(first, dialect), "the first time",
                                                  defined_part(again, dialect), "the second time");
  throw kit::ProgramFault(fmt::format(
      "the node program answers the same history in two ways: {}. The history is: {}. The usual "
      "causes are random numbers, clocks, the order of a map, threads, and what a start does not "
      "reset{}",
      difference, told(history),
      first.is_end || again.is_end ? "; for a slow step, raise --node-timeout" : ""));
}

// `other` ends with the request of the row, and has led to the same local state before.
void Program::require_same_effect(const History& row, const Requests& other, const Answer& answer) {
  if (row.answer->effect == answer.effect) return;
  const Requests first = requests_of(&row);
  // Chance would explain the difference too, so both histories get more tries.
  for (int tries = 0; tries < (answer.is_end || row.answer->is_end ? 1 : 8); ++tries) {
    require_same(first, *row.answer, *call(first, first.size() - 1)[0]);
    require_same(other, answer, *call(other, other.size() - 1)[0]);
  }
  const auto before_last = [](const Requests& all) { return std::span(all).first(all.size() - 1); };
  throw kit::ProgramFault(fmt::format(
      "the node program has one state for two histories that behave differently, so its state "
      "lacks something. The first history is: {}. The second is: {}. This event tells them "
      "apart: {}. Then {}",
      told(before_last(first)), told(before_last(other)), told({&row.request, 1}),
      first_difference(defined_part(*row.answer, dialect), "after the first",
                       defined_part(answer, dialect), "after the second")));
}

// After the history come the rows `in_turn`, which leave the state as it is; then each of the
// others. Returns how many answers were compared.
std::uint64_t Program::test_rows(Requests history, std::span<const History* const> in_turn,
                                 std::span<const History* const> each_alone) {
  const std::size_t replayed = history.size();
  Requests all = history;
  for (const History* one : in_turn) all.push_back(one->request);
  const auto answers = in_turn.empty() ? std::vector<const Answer*>() : call(all, replayed);
  for (std::size_t k = 0; k < in_turn.size(); ++k) {
    history.push_back(in_turn[k]->request);
    require_same_effect(*in_turn[k], history, *answers[k]);
  }
  for (const History* one : each_alone) {
    history.push_back(one->request);
    require_same_effect(*one, history, *call(history, history.size() - 1)[0]);
    history.pop_back();
  }
  return in_turn.size() + each_alone.size();
}

std::uint64_t Program::test_states(Share share) {
  // The rows that change a state need a replay each. Beyond this, an even sample of them must do.
  constexpr std::uint64_t requests_max = 150'000;
  constexpr std::uint64_t usual_length = 8;  // real lengths depend on which thread came first
  struct Tested {
    const History* first = nullptr;
    const History* other = nullptr;
    std::vector<const History*> idle = {}, changing = {};
  };
  std::map<std::uint64_t, Tested> by_local;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [key, row] : rows_) {
      if (row->local != 0 && row->local != key.first && row->answer->state) {
        Tested& there = by_local[row->local];
        there.first = locals_.at(row->local);
        if (there.other == nullptr && row != there.first) there.other = row;
      }
      if (key.first == 0 || !row->before->answer->state || row->answer->is_end) continue;
      (row->local == key.first ? by_local[key.first].idle : by_local[key.first].changing)
          .push_back(row);
    }
  }
  std::vector<Tested> all;
  std::uint64_t cost = 0;
  for (auto& [local, one] : by_local) {
    cost += one.changing.size() * (one.idle.size() + 2 * usual_length);
    all.push_back(std::move(one));
  }
  const std::size_t stride = cost / requests_max + 1;
  std::atomic<std::uint64_t> count{0};
  share(all.size(), [&](std::size_t k) {
    const Tested& one = all[k];
    std::vector<const History*> sample;
    for (std::size_t e = k % stride; e < one.changing.size(); e += stride) {
      sample.push_back(one.changing[e]);
    }
    if (!one.idle.empty()) count += test_rows(requests_of(one.first), one.idle, sample);
    if (one.other == nullptr) return;
    count += test_rows(requests_of(one.other), {}, sample);
    if (k % stride == 0) count += test_rows(requests_of(one.other), one.idle, {});
  });
  return count;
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
    if (process->greeting.empty()) (void)copies_->greet(*process, hello);
    prepare(one);
    Process::Heard heard = process->ask(one.request.line() + '\n', 1, copies_->command.timeout);
    if (heard.end.empty()) require_no_more(*process, heard, 1);
    one.answer = heard.lines.empty() ? answer_of(heard) : answer_of(std::move(heard.lines[0]));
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
