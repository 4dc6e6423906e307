#include "cli/commands/init.h"

#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "checks/subject/outcome.h"
#include "cli/commands/templates.h"
#include "cli/system/errors.h"
#include "model/user_text.h"

namespace scrutineer::cli {
namespace {

constexpr const char* init_examples = R"(
Examples:
  scrutineer init > my-election.lua
  scrutineer check my-election.lua)";

class InitCommand final : public Command {
 public:
  CLI::App* declare(CLI::App& program) override {
    CLI::App* command = program.add_subcommand("init", "Print a protocol file to begin with");
    std::vector<std::string_view> names;
    for (const Template& one : templates()) names.push_back(one.name);
    command->add_option(
        "NAME", name_,
        fmt::format("{}; default: new, a small election with comments", fmt::join(names, ", ")));
    command->footer(init_examples);
    return command;
  }

  int run(const Streams& streams) override {
    std::vector<std::string_view> names;
    for (const Template& one : templates()) {
      if (one.name == name_) {
        streams.out << one.text;
        return exit_holds;
      }
      names.push_back(one.name);
    }
    throw UsageError(fmt::format("unknown protocol file '{}'{}; accepted: {}", name_,
                                 did_you_mean(name_, names), fmt::join(names, ", ")));
  }

 private:
  std::string name_ = "new";
};

}  // namespace

std::unique_ptr<Command> make_init_command() { return std::make_unique<InitCommand>(); }

}  // namespace scrutineer::cli
