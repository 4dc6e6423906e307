#include "cli/files/last_finding.h"

#include <chrono>
#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/files/input.h"
#include "cli/files/output.h"
#include "cli/files/result_cache.h"
#include "cli/system/errors.h"
#include "model/kit/fields.h"
#include "model/user_text.h"
#include "programs/wire/wire.h"
#include "traces/text/paths.h"

namespace scrutineer::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* saved_trace = "last-finding.json";
constexpr const char* saved_sweep = "sweep.json";

fs::path findings_folder() { return fs::path(default_cache_folder()) / "findings"; }

fs::path own_findings_folder() {
  return findings_folder() / fmt::format("{:016x}", kit::hash_of_text(place_of(".").string()));
}

std::multimap<fs::file_time_type, fs::path> findings_by_time() {
  std::multimap<fs::file_time_type, fs::path> all;
  if (default_cache_folder().empty()) return all;
  std::error_code error;  // what cannot be looked at is no finding
  for (const fs::directory_entry& one : fs::directory_iterator(findings_folder(), error)) {
    const fs::file_time_type time = fs::last_write_time(one.path() / saved_sweep, error);
    if (!error) all.emplace(time, one.path());
  }
  return all;
}

}  // namespace

std::vector<std::string> LastFinding::program_from_here() const {
  if (program.empty() || folder == place_of(".")) return program;
  if (program[0] != "--node") return {program[0], path_from_here(folder / program.at(1))};
  throw UsageError(fmt::format(
      "the program of the last finding runs in {}; accepted: this command there, or --node",
      folder.string()));
}

void LastFinding::complete(Story& story) const {
  story.margins = margins;
  const auto move = [&](std::optional<Site>& site) {
    if (!site) return;
    site->file = path_from_here(folder / site->file);
    for (SourceLine& one : site->callers) one.file = path_from_here(folder / one.file);
  };
  move(story.explanation.site);
  for (Moment& moment : story.moments) move(moment.site);
}

bool save_last_finding(const Story& story, const std::vector<std::string>& program,
                       const Streams& streams) try {
  if (default_cache_folder().empty())
    throw OutputError("there is no cache; set XDG_CACHE_HOME or HOME");
  const fs::path folder = own_findings_folder();
  std::error_code error;  // the write says what is wrong
  for (const auto& [time, one] : findings_by_time()) {
    if (fs::file_time_type::clock::now() - time > std::chrono::days(30)) fs::remove_all(one, error);
  }
  fs::create_directories(folder, error);
  fs::remove(folder / saved_sweep, error);  // the old program must not go with the new trace
  replace_file(folder / saved_trace, story.document());
  replace_file(folder / saved_sweep, node::text_of_json({{"folder", place_of(".").string()},
                                                         {"program", program},
                                                         {"margins", story.margins}}));
  return true;
} catch (const OutputError& error) {
  streams.err << fmt::format("scrutineer: warning: the finding was not saved: {}\n",
                             printable(error.what()));
  return false;
}

LastFinding last_finding(const Streams& streams) {
  const auto all = findings_by_time();
  if (all.empty()) throw UsageError("missing: TRACE; no sweep has saved a finding");
  std::error_code error;
  const bool is_own = fs::exists(own_findings_folder() / saved_sweep, error);
  const fs::path folder = is_own ? own_findings_folder() : all.rbegin()->second;
  try {
    const auto sweep = nlohmann::json::parse(
        read_input(folder / saved_sweep, "a saved finding", std::uint64_t{1} << 20U));
    LastFinding last{folder / saved_trace, sweep.at("folder").get<std::string>(),
                     sweep.at("program"), sweep.at("margins")};
    if (!is_own) {
      streams.err << fmt::format("scrutineer: this is the finding of a sweep in {}\n",
                                 printable(last.folder.string()));
    }
    return last;
  } catch (const nlohmann::json::exception&) {
    throw ConfigurationError(
        fmt::format("{} is damaged; run the sweep again", (folder / saved_sweep).string()));
  }
}

}  // namespace scrutineer::cli
