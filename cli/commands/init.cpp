// `scrutineer init`: prints a protocol file or a node program to start from.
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
    .name = "init",
    .summary = "Print a protocol file or a node program to start from",
    .examples = R"(
  {0} init > my-election.lua
  {0} check my-election.lua
  {0} init node --language python > node.py)"};

class InitCommand final : public Command {
 public:
  InitCommand() : Command(init_help) {
    add(option::template_name, &name_,
        fmt::format("{}; {}", fmt::join(names(), ", "), option::template_name.help));
    add(option::language, &language_);
  }

  int run(const Streams& streams) override {
    if ((name_ == "node") == language_.empty()) {
      throw UsageError("'init node' and --language go together; accepted: go, python, c");
    }
    for (const Template& one : language_.empty() ? templates() : node_templates()) {
      if (one.name != (language_.empty() ? name_ : language_)) continue;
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
    all.emplace_back("node");
    return all;
  }

  std::string name_ = "new";
  std::string language_;
};

}  // namespace

std::unique_ptr<Command> make_init_command() { return std::make_unique<InitCommand>(); }

}  // namespace scrutineer::cli
