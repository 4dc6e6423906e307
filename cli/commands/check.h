// What the commands that run a check share: `check`, `possible`, `settle` and `resume`.
#pragma once

#include "checks/subject/options.h"
#include "cli/options/command.h"
#include "cli/options/search.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "explorer/checkpoint/checkpoint.h"

namespace scrutineer::cli {

/// A command that runs a new check of a TARGET. A subclass adds the options that choose the
/// properties, and then calls `add_search_options`.
class CheckCommand : public Command {
 public:
  [[nodiscard]] bool is_for_ranks() const override { return true; }
  [[nodiscard]] bool is_search() const override { return true; }
  void prepare() override;
  int run(const Streams& streams) override;

  CheckArguments arguments;

 protected:
  explicit CheckCommand(const CommandHelp& text) : Command(text) {
    add_target_options(*this, arguments.target);
  }
};

/// Refuses outputs that cannot be written or do not suit the check, before a long search. Throws
/// UsageError and OutputError.
void require_places(const CheckArguments& arguments, const Check& check, const Streams& streams);

/// Returns the options of a search that begins now, with the time that the command has left.
[[nodiscard]] CheckOptions options_of(const CheckArguments& arguments, const SignalWatch& signals,
                                      Ranks& ranks);

/// Searches, judges and reports a planned check, and returns the exit status. If there is a
/// checkpoint, the search continues from it and writes to it.
int carry_out_check(const CheckArguments& arguments, Check check, Checkpoint* checkpoint,
                    const SignalWatch& signals, const Streams& streams);

// ---- `check --estimate`, in `growth/estimate.cpp`

/// Throws UsageError for what cannot go together with an estimate.
void require_estimable(const CheckArguments& arguments, const PropertyChoice& properties);

/// `options`: those of the check, with its limits. Returns the exit status: incomplete if it is too
/// early to say.
int print_estimate(const CheckArguments& arguments, const Check& check, CheckOptions options,
                   const Streams& streams);

}  // namespace scrutineer::cli
