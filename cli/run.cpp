#include "cli/run.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <new>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/safety/kit_properties.h"
#include "checks/subject/exit_status.h"
#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/launch/job.h"
#include "cli/options/arguments.h"
#include "cli/system/errors.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "cli/system/variables.h"
#include "cli/terminal/pulse.h"
#include "explorer/checkpoint/checkpoint.h"
#include "explorer/deadline.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/surroundings.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::cli {
namespace {

int carry_out(const std::vector<std::string>& words, const Streams& streams) {
  require_same_check(*streams.ranks, fmt::format("{}", fmt::join(words, "\n")));
  const std::unique_ptr<Command> command = parse_arguments(words);
  if (!command->is_for_ranks()) require_one_rank(*streams.ranks, words.front());
  if (!streams.is_err_terminal || !command->wants_progress()) return command->run(streams);
  const Pulse pulse(streams, command->is_search());
  return command->run(pulse.streams());
}

// What was typed, or read, may be of any length; what is accepted stands at the end.
std::string shortened(const std::string& text) {
  constexpr std::size_t part_bytes = 2000;
  if (text.size() <= 2 * part_bytes) return text;
  const auto is_within_character = [&](std::size_t place) {
    return (static_cast<unsigned char>(text[place]) & 0xC0U) == 0x80U;
  };
  std::size_t end = part_bytes;
  std::size_t begin = text.size() - part_bytes;
  while (end > 0 && is_within_character(end)) --end;
  while (begin < text.size() && is_within_character(begin)) ++begin;
  return text.substr(0, end) + " [...] " + text.substr(begin);
}

int report(const Streams& streams, const char* kind, const char* what, int status) {
  std::string text;  // first, so that no line is begun without an end
  for (const std::string& line : node::obstacle_lines(what))
    text += (text.empty() ? "" : "\n  ") + shortened(printable(line));
  const Ranks& ranks = *streams.ranks;
  // What the user got wrong is the same on all ranks, as a rule, and then the first one tells it.
  const bool names_rank = !ranks.is_alone() && (!ranks.is_first() || *kind != '\0');
  const std::string where = names_rank ? ranks.name_of(ranks.rank()) + ": " : "";
  streams.err << program_name() << ": " << kind << where << text << std::endl;
  return status;
}

// Nothing is allocated here: where memory ran out, there may be none to tell it with either.
int tell_exhaustion(std::ostream& err) {
  err << "scrutineer: incomplete: memory ran out" << std::endl;
  return exit_incomplete;
}

int run_or_explain(const std::vector<std::string>& words, const Streams& streams) {
  struct Ending {
    ~Ending() { end_programs(); }
  } const ending;
  try {
    const int status = carry_out(words, streams);
    streams.out.flush();
    if (!streams.out) throw OutputError("standard output was not written");
    return status;
  } catch (const UsageError& error) {
    const int status = report(streams, "", error.what(), exit_usage);
    streams.err << "  (" << program_name() << " --help shows what can be asked)" << std::endl;
    return status;
  } catch (const ConfigurationError& error) {
    return report(streams, "", error.what(), exit_bad_configuration);
  } catch (const CheckpointError& error) {
    return report(streams, "", error.what(), exit_bad_configuration);
  } catch (const kit::RuleFault& error) {
    return report(streams, "", error.what(), exit_bad_configuration);
  } catch (const kit::Refusal& error) {
    return report(streams, "", error.what(), exit_bad_configuration);
  } catch (const TellsServersApart& error) {
    return report(streams, "", error.what(), exit_bad_configuration);
  } catch (const OutputError& error) {
    return report(streams, "", error.what(), exit_output_error);
  } catch (const stores::FullDisk& error) {
    return report(streams, "", error.what(), exit_output_error);
  } catch (const WorkStopped& late) {
    return report(streams, "INCOMPLETE: ", late.text().c_str(), exit_status_after(late));
  } catch (const RankHasLeft&) {
    throw;
  } catch (const std::bad_alloc&) {
    if (streams.ranks->is_alone()) return tell_exhaustion(streams.err);
    return report(streams, "incomplete: ", "memory ran out", exit_incomplete);
  } catch (const std::exception& error) {
    return report(streams, "internal error: ", error.what(), exit_internal_error);
  } catch (...) {
    return report(streams, "internal error: ", "an unknown exception", exit_internal_error);
  }
}

// Only the first rank is heard, and all end with its status. If another rank fails and so cuts its
// work short, the error and the status are that one's.
int run_on_ranks(const std::vector<std::string>& words, const Streams& streams) {
  Ranks& ranks = *streams.ranks;
  // An end is the status as one byte, then what is still to be told.
  std::vector<std::string> ends = ranks.together([&]() -> std::string {
    if (ranks.is_first()) return {static_cast<char>(run_or_explain(words, streams))};
    std::ostringstream out;
    std::ostringstream err;
    const int status = run_or_explain(words, {out, err, false, nullptr, false, {}, &ranks});
    if (status == exit_holds) return {};
    const std::string said = '\n' + err.str();  // warnings, then the error
    return static_cast<char>(status) + said.substr(said.rfind('\n' + program_name() + ": ") + 1);
  });
  std::erase(ends, "");
  if (ends.empty())
    return report(streams, "internal error: ", "the ranks are out of step", exit_internal_error);
  if (ranks.is_first()) streams.err << ends.front().substr(1) << std::flush;
  return static_cast<unsigned char>(ends.front().front());
}

void tell_stores() {
  stores::surroundings = {environment_variable(stores::Surroundings::postgres_variable),
                          environment_variable(stores::Surroundings::redis_variable),
                          environment_variable("PATH"), environment_variable("TMPDIR")};
  // bench/postgres.py sets this variable.
  if (environment_variable("SCRUTINEER_POSTGRES_COSTS").empty()) return;
  stores::surroundings.on_costs = [](const std::string& text) {
    std::cerr << "postgres: " << text << '\n';
  };
}

int run_launched(const std::vector<std::string>& words, Streams streams, const Launch& launched) {
  // mpirun gives a rank a terminal, wherever its own output goes.
  streams.out_terminal = file_beside(streams.out_terminal);
  if (launched.count == 1) return run(words, streams);
  const SignalWatch signals(true);  // a rank that a signal kills takes the job with it
  const std::unique_ptr<Transport> transport = join_job();
  Ranks ranks(transport.get());
  if (ranks.count() == launched.count) {
    streams.ranks = &ranks;
    return run(words, streams);
  }
  if (!asks_for_search(words)) return run(words, streams);
  if (launched.rank != 0) {
    sleep(1);  // the first rank is to say why, before the launcher ends it
    return exit_usage;
  }
  const std::string text =
      fmt::format("each of the {} ranks would run the whole job, because {}", launched.count,
                  transport ? "this program was built with another MPI than the one that started "
                              "it; use the mpirun of that MPI, or srun with its --mpi"
                            : "this program was built without MPI; './bootstrap build --mpi' "
                              "installs libopenmpi-dev and openmpi-bin, and builds one with it");
  return report(streams, "", text.c_str(), exit_usage);
}

// Some destructors allocate (those of JSON documents do), and must not throw: then the runtime ends
// the program, in whatever thread. It is to end with a status of its own there too.
const std::terminate_handler usual_end = std::get_terminate();
[[noreturn]] void end_exhausted() {
  try {
    if (const auto error = std::current_exception()) std::rethrow_exception(error);
  } catch (const std::bad_alloc&) {
    std::_Exit(tell_exhaustion(std::cerr));
  } catch (...) {  // a fault of the program, for which the runtime has words
  }
  usual_end();
  std::abort();  // not reached
}

}  // namespace

int run(const std::vector<std::string>& words, const Streams& given) {
  InertStream out(given.out);
  InertStream err(given.err);
  const Streams streams{
      out,        err, given.is_err_terminal, given.in, given.is_in_terminal, given.out_terminal,
      given.ranks};
  try {
    return streams.ranks->is_alone() ? run_or_explain(words, streams)
                                     : run_on_ranks(words, streams);
  } catch (const std::bad_alloc&) {  // of the explanation
    // Other ranks would wait for its farewell.
    if (!streams.ranks->is_alone()) std::_Exit(tell_exhaustion(streams.err));
    return tell_exhaustion(streams.err);
  }
}

int run(int argc, char** argv) {
  std::set_terminate(end_exhausted);
  std::signal(SIGUSR1, SIG_IGN);  // a question about progress may come before there is any
  try {
    const std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
    const Streams streams{std::cout,
                          std::cerr,
                          isatty(STDERR_FILENO) != 0,
                          &std::cin,
                          isatty(STDIN_FILENO) != 0,
                          describe_terminal(STDOUT_FILENO)};
    tell_stores();
    const std::optional<Launch> launched = launch();
    return launched ? run_launched(words, streams, *launched) : run(words, streams);
  } catch (const std::bad_alloc&) {
    return tell_exhaustion(std::cerr);
  }
}

}  // namespace scrutineer::cli
