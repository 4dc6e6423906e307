#include "cli/files/go_package.h"

#include <filesystem>
#include <sstream>

#include <fmt/format.h>
#include <unistd.h>
#include <nlohmann/json.hpp>

#include "checks/subject/exit_status.h"
#include "cli/files/output.h"
#include "cli/files/result_cache.h"
#include "cli/files/templates.h"
#include "cli/system/errors.h"
#include "model/kit/fields.h"
#include "model/user_text.h"
#include "programs/wire/child.h"

namespace scrutineer::cli {
namespace {

namespace fs = std::filesystem;

// Returns a GOPATH that has the sources. Several commands may run at once, so it appears whole.
fs::path unpacked_sources() try {
  const std::string cache = default_cache_folder();
  if (cache.empty()) throw OutputError("Go code is built in the cache; set XDG_CACHE_HOME or HOME");
  std::string all;
  for (const Template& one : go_sources()) (all += one.name) += one.text;
  fs::path folder = fs::path(cache) / "go" / fmt::format("{:016x}", kit::hash_of_text(all));
  if (fs::exists(folder / "src")) return folder;
  const fs::path fresh = folder / fmt::format("unpacking-{}", getpid());
  for (const Template& one : go_sources()) {
    const fs::path file = fresh / "scrutineer" / one.name;
    fs::create_directories(file.parent_path());
    write_file(file, std::string(one.text));
  }
  std::error_code lost_race;
  fs::rename(fresh, folder / "src", lost_race);
  fs::remove_all(fresh);
  return folder;
} catch (const fs::filesystem_error& error) {
  throw OutputError(fmt::format("{} cannot be written: {}; XDG_CACHE_HOME chooses another place",
                                error.path1().string(), error.code().message()));
}

// The rewriter answers with one JSON string, or ends with a text on standard error.
std::string run_rewriter(const std::string& verb, const std::string& folder,
                         const Deadline& deadline) {
  const fs::path sources = unpacked_sources();
  node::Process process({{"/bin/sh", sources / "src/scrutineer/rewriter/run", verb, folder}});
  const node::Process::Heard heard = process.ask("", 1, std::chrono::hours(1), deadline);
  if (!heard.lines.empty()) return nlohmann::json::parse(heard.lines[0]);
  std::istringstream log(process.take_log());
  std::string text;
  for (std::string line; std::getline(log, line);) {
    line.erase(0, line.find_first_not_of('\t'));
    text += (text.empty() ? "" : text.ends_with(':') ? " " : "; ") + printable(line);
  }
  if (process.exit_status == exit_output_error) throw OutputError(text);
  throw ConfigurationError(text.empty() ? "the rewriter of Go " + heard.end : text);
}

}  // namespace

std::string build_go_package(const std::string& folder, const Deadline& deadline) {
  return run_rewriter("build", folder, deadline);
}

std::string draft_go_adapter(const std::string& folder) {
  return run_rewriter("draft", folder, {});
}

}  // namespace scrutineer::cli
