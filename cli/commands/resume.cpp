// `scrutineer resume`: continues a check from its checkpoint.
#include <algorithm>
#include <ostream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/commands/check.h"
#include "cli/commands/commands.h"
#include "cli/files/checkpoint_folder.h"
#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/files/settings_file.h"
#include "cli/options/search.h"
#include "cli/system/errors.h"
#include "model/user_text.h"
#include "programs/traces/recording.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp resume_help = {
    .name = "resume", .summary = "Continue a check from its checkpoint folder", .notes = R"(
The folder fixes what is searched. The limits and --checkpoint-every stay as in the original check
unless you give them again; 'none' lifts a limit. Outputs are not stored: give --json and the like
again. A search that was complete ends again with the same result. If this program cannot use the
stored states, it says so and searches again.)"};

SavedCheck check_of(const Checkpoint& checkpoint) {
  try {
    SavedCheck saved =
        saved_check_of(checkpoint.subject(), [&](std::string_view name) -> const Subject* {
          const bool is_typed = node_options().is_typed();
          if (is_typed != (name == node::program_reference)) {
            throw UsageError(is_typed ? node_options().words()[0] +
                                            " goes with the checkpoint of a node program"
                                      : fmt::format("this checkpoint is of a node program, and "
                                                    "never starts one; accepted: {}",
                                                    program_options));
          }
          if (!is_typed) return find_protocol(name);
          return &typed_program(node::setting_keys(nlohmann::json::parse(checkpoint.subject())));
        });
    if (!has_changed_file(saved)) return saved;
    throw std::runtime_error(
        fmt::format("{} has changed since the check began", saved.check.protocol->reference));
  } catch (const UsageError&) {
    throw;
  } catch (const kit::Refusal&) {
    throw;
  } catch (const std::exception& error) {
    throw ConfigurationError(
        fmt::format("{}/checkpoint.json does not describe a check that can be resumed: {}",
                    checkpoint.folder(), error.what()));
  }
}

class ResumeCommand final : public Command {
 public:
  ResumeCommand() : Command(resume_help) {
    add(option::checkpoint_folder, &arguments_.checkpoint);
    add_node_options(*this);
    add_search_options(*this, arguments_, SearchKind::resumed);
  }

  [[nodiscard]] bool is_for_ranks() const override { return true; }
  [[nodiscard]] bool is_search() const override { return true; }

  void prepare() override {}  // `run` reads the stored limits first; typed values replace them

  int run(const Streams& streams) override {
    if (arguments_.checkpoint.empty()) throw UsageError("the name of the folder is empty");
    Checkpoint checkpoint = Checkpoint::open(arguments_.checkpoint, *streams.ranks);
    parse_values();  // the program's timeout and limits are needed now
    limit_programs(arguments_.deadline(), arguments_.limits.memory_bytes_max);
    limit_builds(arguments_.deadline());
    SavedCheck saved = check_of(checkpoint);
    arguments_.target.name = saved.check.variant;
    arguments_.limits = saved.check.limits;
    arguments_.others_max = saved.check.others_max;
    arguments_.checkpoint_interval = saved.checkpoint_interval;
    arguments_.continue_after_violation = saved.continue_after_violation;
    take_search_options(*this, arguments_);
    const SignalWatch signals(true);
    std::string obstacle = bring_up_to_date(saved, options_of(arguments_, signals, *streams.ranks));
    if (checkpoint.is_obsolete()) obstacle = "they have format 1";
    checkpoint.set_subject(saved_check_json(saved));
    saved.check.limits = arguments_.limits;
    saved.check.allowed.merge(allowed_words(arguments_.allowed));
    if (!arguments_.graph.empty() && !saved.check.reductions.in_force.empty()) {
      throw UsageError(
          "--graph draws the states as they are, but this check uses reductions; check with "
          "--no-reduction or --graph to draw it");
    }
    saved.check.shown =
        shown_expressions(arguments_.view.shown, *saved.check.protocol, saved.check.settings);
    require_places(arguments_, saved.check, streams);
    int status = 0;
    const auto search = [&]() -> std::string {
      try {
        status = carry_out_check(arguments_, saved.check, &checkpoint, signals, streams);
        return "";
      } catch (const UnusableStates& reason) {  // perhaps on some ranks only
        return reason.what();
      }
    };
    if (obstacle.empty()) obstacle = std::ranges::max(streams.ranks->together(search));
    if (obstacle.empty()) return status;
    if (streams.ranks->is_first()) {
      streams.err << fmt::format(
                         "scrutineer: the states in {} cannot be used: {}; the stored check is "
                         "searched again\n",
                         printable(checkpoint.folder()), printable(obstacle))
                  << std::flush;
    }
    checkpoint.begin_again();
    return carry_out_check(arguments_, saved.check, &checkpoint, signals, streams);
  }

 private:
  CheckArguments arguments_;
};

}  // namespace

std::unique_ptr<Command> make_resume_command() { return std::make_unique<ResumeCommand>(); }

}  // namespace scrutineer::cli
