// `scrutineer init`: prints a protocol file to start from.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/commands/templates.h"
#include "cli/system/errors.h"
#include "model/user_text.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp init_help = {
    .name = "init", .summary = "Print a protocol file to start from", .examples = R"(
  {0} init > my-election.lua
  {0} check my-election.lua)"};

class InitCommand final : public Command {
 public:
  InitCommand() : Command(init_help) {
    add(option::template_name, &name_,
        fmt::format("{}; {}", fmt::join(names(), ", "), option::template_name.help));
  }

  int run(const Streams& streams) override {
    for (const Template& one : templates()) {
      if (one.name != name_) continue;
      streams.out << one.text;
      return exit_holds;
    }
    throw UsageError(fmt::format("unknown protocol file '{}'{}; accepted: {}", name_,
                                 did_you_mean(name_, names()), fmt::join(names(), ", ")));
  }

 private:
  static std::vector<std::string_view> names() {
    std::vector<std::string_view> all;
    for (const Template& one : templates()) all.push_back(one.name);
    return all;
  }

  std::string name_ = "new";
};

}  // namespace

std::unique_ptr<Command> make_init_command() { return std::make_unique<InitCommand>(); }

}  // namespace scrutineer::cli
