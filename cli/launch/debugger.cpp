#include "cli/launch/debugger.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>
#include <nlohmann/json.hpp>

#include "checks/subject/exit_status.h"
#include "cli/files/output.h"
#include "cli/files/runtimes.h"
#include "cli/files/templates.h"
#include "cli/options/quantities.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/signals.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/confinement/confinement.h"
#include "programs/traces/departure.h"
#include "programs/wire/spawn.h"
#include "traces/replay/replay.h"
#include "traces/story/story.h"

namespace scrutineer::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view delve_advice =
    "'go install github.com/go-delve/delve/cmd/dlv@latest' installs one for today's Go, and DLV "
    "names one outside the PATH";

struct Breakpoint {
  std::size_t step = 0;
  ServerId server = no_server;
  std::string file = {};  // in full; empty for the step's first line
  std::size_t line = 0;
};

class SessionFolder {
 public:
  SessionFolder() : path_(fs::absolute(default_level_folder()) / "scrutineer-debug-XXXXXX") {
    if (mkdtemp(path_.data()) != nullptr) return;
    const std::string why = std::generic_category().message(errno);
    throw OutputError(fmt::format("{} cannot be written: {}; TMPDIR chooses another place",
                                  default_level_folder(), why));
  }
  SessionFolder(const SessionFolder&) = delete;
  SessionFolder& operator=(const SessionFolder&) = delete;
  ~SessionFolder() {
    std::error_code left_behind;
    fs::remove_all(path_, left_behind);
  }

  [[nodiscard]] const std::string& path() const { return path_; }
  void write(const std::string& name, const std::string& text) const {
    write_file(path_ + "/" + name, text);
  }

 private:
  std::string path_;
};

bool runs_code_in(const node::Exchange& one, std::size_t step) {
  return one.step == step && !one.is_preview && one.request.kind != node::Request::Kind::tick;
}

Breakpoint breakpoint_in(const OpenTrace& trace, const Story& story, const node::Run& run,
                         std::optional<std::size_t> typed) {
  const std::optional<Site>& site = typed ? story.moments.at(*typed).site : story.explanation.site;
  std::optional<Breakpoint> found;
  for (const node::Exchange& one : run) {
    if (site && runs_code_in(one, site->step) &&
        trace.node_program->environment().name_of(one.server) == story.lanes[site->lane].name) {
      return {one.step, one.server, place_of(site->file), site->line};
    }
    // Without a place, we take the last step of a node. A store is seldom the user's code.
    const bool is_meant = runs_code_in(one, typed.value_or(one.step));
    if (is_meant && (!found || found->server == no_server ||
                     (one.server != no_server && one.step > found->step))) {
      found = {one.step, one.server};
    }
  }
  return found.value_or(Breakpoint{typed.value_or(0)});
}

// Returns nothing if the step gives the node no work.
std::string requests_until(const Breakpoint& stop, node::Run run) {
  std::erase_if(run, [&](const auto& one) { return one.server != stop.server || one.is_preview; });
  const auto is_of_step = [&](const node::Exchange& one) { return runs_code_in(one, stop.step); };
  auto left = std::count_if(run.begin(), run.end(), is_of_step);
  std::string text;
  for (auto one = run.begin(); left > 0; ++one) {
    std::string line = one->text();
    const std::size_t last_request = line.rfind('\n') + 1;
    if (is_of_step(*one)) line.insert(last_request + 1, fmt::format(R"("debug":{},)", left--));
    text += line + "\n";
  }
  return text;
}

std::vector<std::string> delve_words(const node::Command& program, const Breakpoint& stop,
                                     const SessionFolder& folder) {
  const std::string delve = chosen_tool("DLV", "dlv");
  try {
    const node::Process trial({{delve, "version"}});  // before the build takes its time
  } catch (const kit::Refusal&) {
    throw ConfigurationError(
        fmt::format("--debug needs Delve, and '{}' cannot be started; {}", delve, delve_advice));
  }
  const auto literal = [](const std::string& text) { return node::text_of_json(text); };
  const auto script = std::ranges::find(go_sources(), "delve/seek.star", &Template::name);
  folder.write("seek.star", fmt::format("FILE, LINE, FOLDER = {}, {}, {}\n{}", literal(stop.file),
                                        stop.line, literal(folder.path()), script->text));
  folder.write("init", fmt::format("source {}/seek.star\nafter-seek\n", folder.path()));
  return {delve,
          "exec",
          build_go_package_to_debug(program.code.path, program.has_sockets),
          "--allow-non-terminal-interactive=true",
          "--init=" + folder.path() + "/init",
          "--redirect=stdin:" + folder.path() + "/requests",
          "--redirect=stdout:/dev/null"};
}

std::vector<std::string> pdb_words(const node::Command& program, const std::string& hello,
                                   const Breakpoint& stop, const SessionFolder& folder) {
  std::vector<std::string> words = {"/bin/sh", "-c", R"(export SCRUTINEER_DEBUG="$0"; exec "$@")",
                                    "?"};
  words.insert(words.end(), program.words.begin(), program.words.end());
  // Any other program would wait for requests from the terminal.
  if (program.code.language != "python") {
    const auto heard = node::Process({words}).ask(hello, std::chrono::minutes(1));
    if (heard.lines.empty() || heard.lines[0] != R"("pdb")") {
      throw UsageError(
          "--debug has no debugger for this program; accepted: --go, --python, or --node with "
          "today's package sim. 'show --format requests' prints a node's input for your own");
    }
  }
  folder.write("place", node::text_of_json(nlohmann::json::array({stop.file, stop.line})));
  words[3] = folder.path();
  return words;
}

// Ctrl-C belongs to the debugger. SIGTERM is passed on, so that no debugger outlives us.
void run_on_terminal(const node::Command& command) {
  const SignalWatch signals;
  std::signal(SIGINT, [](int) {});  // the debugger would inherit SIG_IGN
  pid_t child = 0;
  if (const int error = node::spawn_on_terminal(child, command)) {
    throw ConfigurationError(fmt::format("'{}' cannot be started: {}", command.words[0],
                                         std::generic_category().message(error)));
  }
  // A blocking wait would miss a signal that comes just before it.
  constexpr int pause_ms = 20;
  for (bool is_told = false; waitpid(child, nullptr, WNOHANG) == 0; poll(nullptr, 0, pause_ms)) {
    if (!is_told && is_terminated()) is_told = kill(child, SIGTERM) == 0;
  }
}

// The user may have changed the code, and still want to look at it.
void warn_of_departure(node::Run run, std::size_t step, node::Program& program, std::ostream& err) {
  std::erase_if(run, [&](const node::Exchange& one) { return one.step >= step; });
  if (const auto departure = node::departure_from(run, program)) {
    err << fmt::format("scrutineer: the code leaves the trace before this step: at step {}, {}\n",
                       departure->step, printable(departure->text));
  }
}

}  // namespace

int debug_step(const OpenTrace& trace, const std::string& name, const std::string& step,
               const std::optional<LastFinding>& last, const Streams& streams) {
  if (trace.node_program == nullptr) {
    throw UsageError(fmt::format(
        "--debug needs a trace of your own code, and {} is of a model; 'explore' steps through it",
        name));
  }
  if (const Replay checked = replay(trace, true); checked.fault)
    throw ConfigurationError(fmt::format("{}: {}", name, replay_text(checked)));
  std::optional<std::size_t> typed;
  if (!step.empty()) typed = parse_step("--step", step, name, trace.length());
  const node::Run run = recorded_run(trace);
  Story story = trace.model->story(trace);
  if (last) last->complete(story);
  Breakpoint stop = breakpoint_in(trace, story, run, typed);
  if (std::error_code unknown; !stop.file.empty() && !fs::exists(stop.file, unknown)) {
    streams.err << fmt::format("scrutineer: there is no {}, so the step stops at its first line\n",
                               printable(std::exchange(stop.file, {})));
  }
  const std::string action =
      stop.step == 0 ? "the start" : printable(trace.path.steps[stop.step - 1].first.text);
  const std::string idle = fmt::format(
      "step {}, {}, runs none of your code; accepted: another --step", stop.step, action);
  const std::string requests = requests_until(stop, run);
  if (requests.empty()) throw UsageError(idle);

  const node::ProgramSubject& live = *live_program(trace);
  const bool has_sockets =
      trace.node_program->simulated_run() && trace.node_program->environment().has_sockets;
  const node::Command& program = live.program().pool().command_for(has_sockets);
  const bool is_go = program.code.language == "go";
  const bool is_store_ours = is_go || !live.program().environment().hosted.empty();
  if (is_store_ours && stop.server == no_server) throw UsageError(idle);
  const Settings values = settings_for(live, trace);
  const std::string hello = live.program().hello_for(values) + "\n";
  const SessionFolder folder;
  folder.write("requests", hello + requests);
  node::Command debugger{is_go ? delve_words(program, stop, folder)
                               : pdb_words(program, hello, stop, folder)};
  debugger.has_sockets = has_sockets;
  if (program.confinement)
    debugger.confinement = confinement_for(program.code.language, {folder.path(), "/dev/tty"});
  if (!has_sockets)
    warn_of_departure(run, stop.step, *live.program().program_for(values), streams.err);
  streams.out << fmt::format("{} in step {} of {}: {}\n",
                             printable(live.program().environment().name_of(stop.server)),
                             stop.step, trace.length(), action)
              << std::flush;
  run_on_terminal(debugger);
  if (debugger.confinement) debugger.confinement->require_no_connection();
  if (is_terminated()) return exit_signal_base + SIGTERM;
  std::string outcome;
  std::ifstream(folder.path() + "/outcome") >> outcome;
  if (outcome == "0") throw UsageError(idle);
  if (!outcome.empty()) return exit_holds;
  throw ConfigurationError(
      is_go ? fmt::format("Delve did not reach the step; if it is too old, {}", delve_advice)
            : "the program ended before pdb reached the step");
}

}  // namespace scrutineer::cli
