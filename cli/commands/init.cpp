// `scrutineer init`: prints a protocol file or a node program to start from, writes the node
// program into a folder, or drafts the adapter for ordinary Go, Python or Java.
#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/commands/drafting.h"
#include "cli/files/output.h"
#include "cli/files/templates.h"
#include "cli/system/errors.h"
#include "model/user_text.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp init_help = {
    .name = "init",
    .summary = "Draft an adapter for your code, or write a model to start from",
    .examples = R"(
  {0} init > my-election.lua
  {0} check my-election.lua
  {0} init go ./election
  {0} init python election.py
  {0} init java .
  {0} init node --language python > node.py
  {0} init node --language go --into my-node)",
    .ending = R"(
Exit status:
  0 the file is written; an adapter has also elected a leader, unless with --dry-run
  2 Scrutineer cannot check the election with this adapter yet   others: {0} help)"};

constexpr std::string_view drafting_commands = "init go DIR, init python FILE, init java DIR";

struct StarterFile {
  std::string name;
  std::string text;
};

// What `--into` writes, and how the user goes on.
struct StarterFolder {
  std::vector<StarterFile> files;
  std::string build;        // makes the program `node` inside the folder; empty for a script
  std::string interpreter;  // of a script
};

bool is_in_go_module(const std::filesystem::path& folder) {
  for (auto at = place_of(folder.string());; at = at.parent_path()) {
    if (is_name_taken(at / "go.mod")) return true;
    if (at == at.parent_path()) return false;
  }
}

bool has_go_files(const std::filesystem::path& folder) {
  std::error_code absent;
  return std::ranges::any_of(std::filesystem::directory_iterator(folder, absent),
                             [](const auto& entry) { return entry.path().extension() == ".go"; });
}

StarterFolder starter_for(const NodeTemplate& node, const std::filesystem::path& folder) {
  StarterFolder starter;
  for (const Template& one : {node.page, node.wire}) {
    starter.files.push_back({std::string(one.name), std::string(one.text)});
  }
  if (node.language == "go") {
    // The folder's own package must still build. A command that names a file ignores this line.
    if (has_go_files(folder)) {
      for (StarterFile& file : starter.files) file.text.insert(0, "//go:build ignore\n\n");
    }
    // A module of its own would cut the page off from the packages that it is to check.
    if (!is_in_go_module(folder)) starter.files.push_back({"go.mod", "module node\n\ngo 1.19\n"});
    starter.build = "go build -o node node.go wire.go";
  } else if (node.language == "c") {
    starter.build = "cc -O2 -o node node.c -ljansson";
  } else {
    starter.interpreter = node.language == "python" ? "python3" : "node";
  }
  return starter;
}

// Writes all files or none.
void write_starter(const StarterFolder& starter, const std::filesystem::path& folder) {
  for (const StarterFile& file : starter.files) require_free(folder / file.name, "init");
  if (!starter.build.empty()) require_free(folder / "node", "the build");
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) {
    throw OutputError(
        fmt::format("the folder {} cannot be made: {}", folder.string(), error.message()));
  }
  try {
    for (const StarterFile& file : starter.files)
      write_file((folder / file.name).string(), file.text);
  } catch (const OutputError&) {
    for (const StarterFile& file : starter.files)
      std::filesystem::remove(folder / file.name, error);
    throw;
  }
}

void print_next_commands(const StarterFolder& starter, const std::filesystem::path& folder,
                         std::ostream& out) {
  const std::string page = (folder / starter.files[0].name).string();
  out << fmt::format("wrote {}: put your own code here\n", page);
  for (std::size_t k = 1; k < starter.files.size(); ++k) {
    out << fmt::format("wrote {}\n", (folder / starter.files[k].name).string());
  }
  // With the dot, no command takes the folder for an option or looks for it along a path.
  const bool is_anchored =
      folder.is_absolute() || *folder.begin() == "." || *folder.begin() == "..";
  const std::filesystem::path place = is_anchored ? folder : "." / folder;
  std::string command = shell_word((place / "node").string());
  if (starter.build.empty()) {
    command = starter.interpreter + " " + shell_word((place / starter.files[0].name).string());
    out << "\nCheck it:\n";
  } else {
    out << fmt::format("\nBuild it, then check it:\n  (cd {} && {})\n", shell_word(place.string()),
                       starter.build);
  }
  // Quoted twice: the shell reads the command, and `--node` splits it by the same rules.
  out << fmt::format("  scrutineer sweep --node {}\n", shell_word(command));
}

class InitCommand final : public Command {
 public:
  InitCommand() : Command(init_help) {
    add(option::template_name, &name_,
        fmt::format("{}; {}", fmt::join(names(), ", "), option::template_name.help));
    add(option::own_code, &code_);
    add(option::from_name, &election_);
    add(option::dry_run, &skips_trial_, "write the draft of an adapter, but run none of your code");
    add(option::language, &language_);
    add(option::into, &folder_);
  }

  int run(const Streams& streams) override {
    if (name_ != "node" && !folder_.empty()) {
      throw UsageError(
          "--into is for node programs; accepted: init node --language NAME --into FOLDER");
    }
    if ((name_ == "node") == language_.empty()) {
      throw UsageError("'init node' and --language go together; accepted: go, python, c, js");
    }
    if ((node::find_language(name_) != nullptr) == code_.empty()) {
      throw UsageError(fmt::format("'init {}' {}; accepted: {}", name_,
                                   code_.empty() ? "needs the path of your code" : "takes no path",
                                   drafting_commands));
    }
    if (!code_.empty())
      return write_and_try_draft({{name_, code_}, election_, skips_trial_}, streams);
    if (!election_.empty() || skips_trial_)
      throw UsageError(
          fmt::format("--from and --dry-run are for adapters; accepted: {}", drafting_commands));
    for (const NodeTemplate& one : node_templates()) {
      if (one.language == language_) return start_node(one, streams.out);
    }
    for (const Template& one : templates()) {
      if (one.name != name_) continue;
      streams.out << one.text;
      return exit_holds;
    }
    throw UsageError(fmt::format("unknown protocol file '{}'{}; accepted: {}", name_,
                                 did_you_mean(name_, names()), fmt::join(names(), ", ")));
  }

 private:
  int start_node(const NodeTemplate& node, std::ostream& out) const {
    if (folder_.empty()) {
      out << node.whole;
      return exit_holds;
    }
    refuse_option_as_file(option::into.name, folder_);
    const StarterFolder starter = starter_for(node, folder_);
    write_starter(starter, folder_);
    print_next_commands(starter, folder_, out);
    return exit_holds;
  }

  static std::vector<std::string_view> names() {
    std::vector<std::string_view> all;
    for (const Template& one : templates()) all.push_back(one.name);
    for (const node::Language& one : node::languages) all.push_back(one.name);
    all.emplace_back("node");
    return all;
  }

  std::string name_ = "new";
  std::string language_;
  std::string folder_;
  std::string code_;
  std::string election_;
  bool skips_trial_ = false;
};

}  // namespace

std::unique_ptr<Command> make_init_command() { return std::make_unique<InitCommand>(); }

}  // namespace scrutineer::cli
