#include "cli/files/runtimes.h"

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>
#include <re2/re2.h>
#include <sys/stat.h>
#include <unistd.h>
#include <nlohmann/json.hpp>

#include "checks/subject/exit_status.h"
#include "cli/files/output.h"
#include "cli/files/result_cache.h"
#include "cli/files/templates.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/variables.h"
#include "explorer/activity.h"
#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "model/user_text.h"
#include "programs/confinement/confinement.h"
#include "programs/stores/postgres/migrations.h"

namespace scrutineer::cli {
namespace {

namespace fs = std::filesystem;

// Returns the folder that has the sources. It lies in a GOPATH, which only Go needs. Several
// commands may run at once, so it appears whole.
fs::path unpacked(std::string_view language, std::span<const Template> sources) try {
  const std::string cache = default_cache_folder();
  if (cache.empty()) throw OutputError("the runtime lies in the cache; set XDG_CACHE_HOME or HOME");
  std::string all;
  for (const Template& one : sources) (all += one.name) += one.text;
  const fs::path folder =
      fs::path(cache) / language / fmt::format("{:016x}", kit::hash_of_text(all));
  if (fs::exists(folder / "src")) return folder / "src/scrutineer";
  const fs::path fresh = folder / fmt::format("unpacking-{}", getpid());
  for (const Template& one : sources) {
    const fs::path file = fresh / "scrutineer" / one.name;
    fs::create_directories(file.parent_path());
    write_file(file, std::string(one.text));
  }
  std::error_code lost_race;
  fs::rename(fresh, folder / "src", lost_race);
  fs::remove_all(fresh);
  return folder / "src/scrutineer";
} catch (const fs::filesystem_error& error) {
  throw OutputError(fmt::format("{} cannot be written: {}; XDG_CACHE_HOME chooses another place",
                                error.path1().string(), error.code().message()));
}

// A search of Java writes its nodes' files thousands of times a second, so they should lie in
// memory. The name stays the same from command to command, since a node's state may have it.
std::string own_temporary_folder() {
  const fs::path place =
      access("/dev/shm", W_OK) == 0 ? "/dev/shm" : fs::absolute(default_level_folder());
  struct stat found{};
  stat("/proc/self/ns/pid", &found);  // Java names its folders by their processes.
  const fs::path folder = place / fmt::format("scrutineer-{}-{}", geteuid(), found.st_ino);
  if ((mkdir(folder.c_str(), S_IRWXU) != 0 && errno != EEXIST) ||
      lstat(folder.c_str(), &found) != 0) {
    throw OutputError(fmt::format("{} cannot be written: {}", folder.string(),
                                  std::generic_category().message(errno)));
  }
  if (!S_ISDIR(found.st_mode) || found.st_uid != geteuid())
    throw OutputError(folder.string() + " belongs to somebody else; remove it");
  return folder;
}

// The build of Go tries the user's program, which must be confined although the build is not. So it
// asks us to run that trial. A trial that is refused has learnt nothing, and the check will say
// why.
std::string answer_of_trial(const std::vector<std::string>& words, const Deadline& deadline) try {
  const auto heard = node::Process({.words = words, .confinement = confinement_for("go")})
                         .ask("", std::chrono::hours(1), deadline);
  return heard.lines.empty() ? "{}" : heard.lines[0];
} catch (const kit::Refusal&) {
  return R"({"IsCutShort": true})";
}

// A tool answers with one line of JSON, or ends with a text on standard error.
nlohmann::json tool_answer(const std::string& name, const std::vector<std::string>& words,
                           const Deadline& deadline) {
  node::Process process({words});
  node::Process::Response heard = process.ask("", std::chrono::hours(1), deadline);
  while (!heard.lines.empty()) {
    nlohmann::json answer = nlohmann::json::parse(heard.lines[0], nullptr, false);
    if (!answer.is_string() && !answer.is_structured()) {
      throw ConfigurationError(
          fmt::format("{} wrote '{}' instead of its answer", name, printable(heard.lines[0])));
    }
    if (!answer.contains("trial")) return answer;
    heard = process.ask(answer_of_trial(answer["trial"], deadline) + '\n', std::chrono::hours(1),
                        deadline);
  }
  std::istringstream log(process.take_log());
  std::string text;
  for (std::string line; std::getline(log, line);) {
    line.erase(0, line.find_first_not_of('\t'));
    text += (text.empty() ? "" : text.ends_with(':') ? " " : "; ") + printable(line);
  }
  if (process.exit_status == exit_output_error) throw OutputError(text);
  if (speaks_of_full_disk(text)) throw OutputError(text + "; XDG_CACHE_HOME chooses another place");
  throw ConfigurationError(text.empty() ? name + " " + heard.end : text);
}

using Words = std::vector<std::string>;

// The runtimes of Go and Java each have a script that finds the compiler, and builds with it.
nlohmann::json run_builder(const std::string& verb, const node::Code& code,
                           const Deadline& deadline, const Words& more = {}) {
  const Activity building(
      [&] { return (verb == "draft" ? "reading " : "building ") + printable(code.path); });
  const bool is_go = code.language == "go";
  const fs::path script = is_go ? unpacked("go", go_sources()) / "rewriter/run"
                                : unpacked("java", java_sources()) / "run";
  std::vector<std::string> words = {"/bin/sh", script, verb, code.path};
  words.insert(words.end(), more.begin(), more.end());
  if (is_go && verb != "draft") words.emplace_back("confined");
  return tool_answer(is_go ? "the rewriter of Go" : "the build of Java", words, deadline);
}

nlohmann::json run_python_script(const char* script, const std::string& file,
                                 const Deadline& deadline, const Words& more = {}) {
  const std::string python = chosen_tool("PYTHON", "python3");
  std::vector<std::string> words = {
      python, "-B", unpacked("python", python_sources()) / "sim/scripts" / script, file};
  words.insert(words.end(), more.begin(), more.end());
  try {
    return tool_answer(python, words, deadline);
  } catch (const kit::Refusal&) {
    throw ConfigurationError(fmt::format(
        "'{}' cannot be started; install Python 3.11 to 3.15, or set PYTHON to its path", python));
  }
}

// A draft names the file that creates the election's table, but later migrations may change that.
std::string with_needed_migrations(std::string draft, const fs::path& folder) {
  static const RE2 named(R"re([Mm]igrations(?:: +|=|", )"([^"]+)")re");
  re2::StringPiece path;
  if (!RE2::PartialMatch(draft, named, &path)) return draft;
  const fs::path needed = postgres::migrations_needed_with(folder / std::string(path));
  return draft.replace(static_cast<std::size_t>(path.data() - draft.data()), path.size(),
                       needed.lexically_relative(folder));
}

}  // namespace

std::shared_ptr<node::Confinement> confinement_for(std::string_view language,
                                                   std::vector<std::string> writable) {
  // Python and Java keep the code that they have rewritten beside their runtimes.
  if (language == "python") writable.push_back(unpacked(language, python_sources()));
  if (language == "java")
    writable.push_back(unpacked(language, java_sources()).parent_path().parent_path());
  return std::make_shared<node::Confinement>(node::Confinement::Terms{
      own_temporary_folder(), std::move(writable),
      fmt::format("use a client that Scrutineer simulates, or replace the function that connects "
                  "with {}",
                  node::find_language(language)->replace),
      environment_variable(node::Confinement::risk_variable) == "1"});
}

std::vector<std::string> build_program(const node::Code& code, const Deadline& deadline) {
  if (code.language == "python") return run_python_script("prepare.py", code.path, deadline);
  const nlohmann::json answer = run_builder("build", code, deadline);
  return answer.is_string() ? nlohmann::json::array({answer}) : answer;
}

std::vector<std::string> build_go_package_for_sockets(const std::string& folder,
                                                      const Deadline& deadline) {
  return {run_builder("sockets", {"go", folder}, deadline).get<std::string>()};
}

std::string build_go_package_to_debug(const std::string& folder, bool has_sockets) {
  return run_builder(has_sockets ? "debug-sockets" : "debug", {"go", folder}, {});
}

AdapterDrafts draft_adapter(const node::Code& code, const std::string& name,
                            std::string_view store) {
  Words words;
  if (!name.empty()) words.push_back(name);
  if (!store.empty()) words.push_back(fmt::format("store={}", store));
  const nlohmann::json answer = code.language == "python"
                                    ? run_python_script("draft.py", code.path, {}, words)
                                    : run_builder("draft", code, {}, words);
  const fs::path path = answer.at("path").get<std::string>();
  const bool takes_folder = !node::find_language(code.language)->adapter_file.empty();
  const fs::path folder = path.has_parent_path() ? path.parent_path() : ".";
  AdapterDrafts all{path, takes_folder ? folder : path, answer.value("editor", "")};
  for (const nlohmann::json& one : answer.at("candidates"))
    all.candidates.push_back({one.at("name"), one.at("place"), one.at("shape")});
  for (const nlohmann::json& one : answer.at("drafts")) {
    all.drafts.push_back({with_needed_migrations(one.at("text"), folder),
                          with_needed_migrations(one.at("confirmed"), folder)});
  }
  all.probe = answer.value("probe", "");
  return all;
}

std::string chosen_tool(const char* variable, const char* usual) {
  const char* const named = std::getenv(variable);
  return named != nullptr && *named != '\0' ? named : usual;
}

}  // namespace scrutineer::cli
