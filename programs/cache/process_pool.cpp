#include "programs/cache/process_pool.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {
namespace {

using std::chrono::milliseconds;

// `hello` gets a long timeout, because the program may compile itself first.
constexpr milliseconds hello_timeout{30'000};
// The imports of a large service in Python or Java may take longer still.
constexpr milliseconds import_timeout{180'000};

// A JVM loads and rewrites hundreds of classes in any step that first needs them.
constexpr milliseconds class_loading_time{10'000};

// Formats the tail of a log for an error message.
std::string log_note(std::string log) {
  log.erase(0, log.size() - std::min<std::size_t>(log.size(), 600));
  log.erase(log.find_last_not_of('\n') + 1);
  return log.empty() ? "" : "; its standard error ends with: " + log;
}

// Returns whether the line looks like a JSON log record: it has members, but none of the wire's.
bool is_foreign(const std::string& line) {
  constexpr std::array<std::string_view, 8> known = {R"("view")",   R"("state")",  R"("send")",
                                                     R"("inputs")", R"("disk")",   R"("panic")",
                                                     R"("bound")",  R"("version")"};
  const auto is_there = [&](std::string_view text) { return line.find(text) != line.npos; };
  return line.size() > 2 && is_there("\"") && std::ranges::none_of(known, is_there);
}

std::filesystem::path folder_of_adapter(const Command& command) {
  if (!command.code.is_ordinary()) return command.folder;
  return command.code.adapter().parent_path();
}

// Python and Java load the user's code when they need it, but Go has linked it before.
bool loads_code(const Command& command) {
  return command.code.is_ordinary() && command.code.language != "go";
}

}  // namespace

ProcessPool::ProcessPool(Command its_command)
    : command(std::move(its_command)), stores(folder_of_adapter(command)) {}

void require_no_more(Process& process, const Process::Response& response, std::size_t count,
                     milliseconds wait) {
  for (const std::string& line : response.lines) {
    if (response.lines.size() > count) (void)object_in(line);
  }
  // A line that looks like a log record may be a valid answer, so we wait for another line only
  // once per process.
  const auto odd = std::ranges::find_if(response.lines, is_foreign);
  if (odd != response.lines.end() && !std::exchange(process.has_awaited_extra_line, true)) {
    wait = milliseconds(200);
  }
  std::string more =
      response.lines.size() > count ? response.lines[count] : process.stray_output(wait);
  if (more.empty() && response.lines.size() <= count) return;
  (void)object_in(more.substr(0, more.find('\n')));
  throw kit::Refusal(fmt::format(
      "the node program wrote {} to standard output, and more lines than it got requests; "
      "accepted: one answer a request, each with its newline, and all else on standard error",
      quoted_line(odd != response.lines.end() ? *odd : more)));
}

ProcessPool::Caveats ProcessPool::caveats(const std::string& hello) {
  const std::lock_guard lock(mutex_);
  return caveats_[hello];
}

// A busy machine or a slow step may delay an answer, so the first hang needs a much longer wait.
// A search then meets that hang in many states, and must not spend its time on waiting. Its later
// hangs are only suspicions, which the replay of a finding tests with the usual wait.
milliseconds ProcessPool::wait_before_hang(milliseconds usual, Purpose purpose) const {
  if (!has_met_hang_) {
    const Deadline::Seconds least = 3 * command.timeout, most = 10 * command.timeout;
    return std::max(usual,
                    std::chrono::floor<milliseconds>(std::clamp(deadline.left() / 3, least, most)));
  }
  if (purpose == Purpose::replay) return usual;
  return std::clamp(4 * slowest_answer_.load(), command.timeout / 8, usual);
}

Process::Response ProcessPool::ask(Process& process, std::string_view text, std::size_t count,
                                   milliseconds first_timeout, Purpose purpose, bool is_step) {
  WorkClock::charge(WorkClock::call, count);
  // Preparation has no result to lose, so its requests get only a short grace period.
  const Deadline last_moment =
      Deadline(deadline.end()).not_before(Deadline::Clock::now()).with_grace();
  // Python and Java may load further code inside a step, so slow imports lengthen the timeouts.
  const milliseconds extra =
      2 * import_time_ + (command.code.language == "java" ? class_loading_time : milliseconds());
  const bool is_replay = purpose == Purpose::replay;
  const auto heed_limits = [&] {
    if (purpose == Purpose::preparation) last_moment.heed(before_ready);
    const auto reason =
        overtime.reason_to_stop(deadline, is_replay ? Overtime::of_replay : Overtime::of_search);
    if (!reason) return;
    throw WorkStopped{*reason,
                      is_replay ? "before the node program could confirm a finding"
                                : "while the node program was busy",
                      is_replay};
  };
  const auto ask_process = [&](std::string_view lines, std::size_t their_count) {
    if (!is_step) return process.ask(lines, their_count, first_timeout + extra, {}, heed_limits);
    const auto begin = std::chrono::steady_clock::now();
    Process::Response response =
        process.ask(lines, their_count, wait_before_hang(first_timeout + extra, purpose),
                    wait_before_hang(command.timeout + extra, purpose), heed_limits);
    const auto time = std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - begin);
    if (response.has_hung) has_met_hang_ = true;
    if (response.end.empty() && time > slowest_answer_.load()) slowest_answer_ = time;
    return response;
  };
  if (has_store_) store_writes.read(text);
  return process.store ? process.store->ask(text, ask_process, heed_limits)
                       : ask_process(text, count);
}

Process::Response ProcessPool::ask_steps(Process& process, std::string_view text, std::size_t count,
                                         Purpose purpose) {
  // A process may load its code at its first step, as a JVM does. With the usual timeout, that step
  // gets as long as a `hello`.
  constexpr int timeouts_of_first_step = 15;
  const milliseconds first_timeout =
      std::exchange(process.has_stepped, true)
          ? command.timeout
          : std::max(command.timeout,
                     std::min(command.timeout, hello_timeout / timeouts_of_first_step) *
                         timeouts_of_first_step);
  return ask(process, text, count, first_timeout, purpose, true);
}

Process::Response ProcessPool::ask_patiently(Process& process, const std::string& request,
                                             Purpose purpose) {
  const milliseconds usual = loads_code(command) ? import_timeout : hello_timeout;
  return ask(process, request + '\n', 1, std::max(usual, command.timeout), purpose, false);
}

std::string ProcessPool::greet(Process& process, const std::string& hello, Purpose purpose) {
  const auto begin = std::chrono::steady_clock::now();
  const Process::Response response = ask_patiently(process, hello, purpose);
  if (first_greeting.empty() && loads_code(command))
    import_time_ =
        std::chrono::floor<std::chrono::seconds>(std::chrono::steady_clock::now() - begin);
  if (response.lines.empty()) {
    std::string_view hint = response.has_hung ? " (does it flush its output after each line?)" : "";
    if (command.code.language == "go") {
      hint =
          " (if the init of a dependency opens a file or starts a server, name that package with "
          "//scrutineer:rewrite)";
    }
    const std::string name =
        loads_code(command) ? command.code.path : fmt::to_string(fmt::join(command.words, " "));
    throw kit::Refusal(fmt::format("the node program '{}' {} when it was started{}{}", name,
                                   response.end, hint, log_note(process.take_log())));
  }
  const nlohmann::json answer = object_in(response.lines[0]);
  if (answer.value("version", nlohmann::json()) != 1) {
    throw kit::Refusal(fmt::format(
        R"(the node program answered hello with {}; accepted: {{"version": 1, "name": ...}})",
        quoted_line(response.lines[0])));
  }
  if (!first_greeting.empty() &&
      Environment::of(answer) != Environment::of(object_in(first_greeting))) {
    throw kit::Refusal(fmt::format(
        "the node program answered {} with another service, tick or ages than its first hello; "
        "accepted: the same under all settings",
        quoted_line(hello)));
  }
  require_no_more(process, response, 1);
  has_store_ = Environment::of(answer).has_service();
  std::shared_ptr<stores::Party> party;
  if (!Environment::of(answer).hosted.empty() && !process.has_sockets)
    process.store = party = std::make_shared<stores::Party>(stores, hello, response.lines[0]);
  process.greeting = hello;
  process.reader = 0;
  process.position.reset();
  (void)process.take_log();  // Discard the log so far, which belongs to no step.
  if (process.has_sockets) return response.lines[0];
  const std::lock_guard lock(mutex_);
  caveats_[hello].greeting = response.lines[0];
  caveats_[hello].assumptions = texts_in(answer, "assumes");
  if (answer.value("events", nlohmann::json()) == true) {
    caveats_[hello].warnings = texts_in(answer, "warns");
    caveats_[hello].relies_on = texts_in(answer, "relies_on");
  }
  if (party) {
    std::ranges::move(party->provider.assumptions(party->options),
                      std::back_inserter(caveats_[hello].assumptions));
    std::ranges::move(party->provider.warnings(party->options),
                      std::back_inserter(caveats_[hello].warnings));
  }
  return response.lines[0];
}

// Returns the best idle process for the claim, or null if the caller should start a new one.
std::unique_ptr<Process> ProcessPool::idle_one(const Claim& claim, std::size_t replays) {
  constexpr std::size_t spares_max = 12;
  // A Go program that we built starts in milliseconds, but an interpreter may take a second.
  const std::size_t replays_of_start = command.code.language == "go" ? 100 : 2000;
  const std::lock_guard lock(mutex_);
  std::vector<std::unique_ptr<Process>>& idle = idle_.at(claim.has_sockets ? 1 : 0);
  if (idle.empty()) return nullptr;
  const auto last_with = [&](const auto& predicate) {
    return std::find_if(idle.rbegin(), idle.rend(),
                        [&](const auto& one) { return predicate(*one); });
  };
  auto best = last_with([&](const Process& one) { return one.claim == claim; });
  if (best == idle.rend()) {
    best = last_with([&](const Process& one) { return !one.position.has_value(); });
  }
  if (best == idle.rend()) {
    --best;
    replays_lost_ += replays;
    if (replays_lost_ >= replays_of_start && spares_ < spares_max) {
      replays_lost_ = 0;
      ++spares_;
      return nullptr;
    }
  }
  std::unique_ptr<Process> process = std::move(*best);
  idle.erase(std::next(best).base());
  return process;
}

std::unique_ptr<Process> ProcessPool::take(const std::string& hello) { return take(hello, {}, 0); }

std::unique_ptr<Process> ProcessPool::take(const std::string& hello, const Claim& claim,
                                           std::size_t replays) {
  std::unique_ptr<Process> process = idle_one(claim, replays);
  if (process == nullptr) process = std::make_unique<Process>(command_for(claim.has_sockets));
  if (std::exchange(process->claim, claim) != claim) process->position.reset();
  if (process->greeting != hello) (void)greet(*process, hello);
  return process;
}

void ProcessPool::give_back(std::unique_ptr<Process> process) {
  const std::lock_guard lock(mutex_);
  idle_.at(process->has_sockets ? 1 : 0).push_back(std::move(process));
}

void ProcessPool::end_all() {
  const std::lock_guard lock(mutex_);
  idle_ = {};
  spares_ = 0;
}

const Command& ProcessPool::command_for(bool has_sockets) {
  if (!has_sockets) return command;
  const std::lock_guard lock(building_);
  if (!command_with_sockets_) {
    Command whole = command;
    whole.has_sockets = true;
    if (command.build_for_sockets) whole.words = (*command.build_for_sockets)();
    command_with_sockets_ = std::move(whole);
  }
  return *command_with_sockets_;
}

}  // namespace scrutineer::node
