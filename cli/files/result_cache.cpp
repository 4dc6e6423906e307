#include "cli/files/result_cache.h"

#include <filesystem>
#include <ostream>
#include <system_error>

#include <fmt/format.h>

#include "checks/suite/baseline.h"
#include "cli/files/output.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/variables.h"
#include "explorer/base/durable_file.h"
#include "model/user_text.h"

namespace scrutineer::cli {

ResultCache::ResultCache(std::string folder, std::ostream& warnings)
    : folder_(std::move(folder)), warnings_(warnings), program_(program_identity()) {
  if (folder_.empty() || !program_.empty()) return;
  warnings_ << "scrutineer: results are not cached: this program has no build ID, so it cannot "
               "recognise its own results\n";
  folder_.clear();
}

std::string ResultCache::file_of(const std::string& key) const {
  return fmt::format("{}/{:016x}.result", folder_, text_hash(key));
}

std::optional<CheckOutcome> ResultCache::recall(const SuiteRun& run, const ReductionPlan& plan) {
  // Nothing tells us that a node program has changed.
  if (folder_.empty() || run.protocol->may_change_unseen) return std::nullopt;
  const std::string key = record_key(program_, run, plan.in_force);
  const std::string path = file_of(key);
  const auto ignore = [&](std::string_view reason) {
    warnings_ << fmt::format("scrutineer: the cached result {} is ignored: {}\n", path,
                             printable(reason));
  };
  constexpr std::uint64_t bytes_max = std::uint64_t{16} << 20U;
  try {
    const auto text = read_if_there(path, bytes_max);
    if (text) return read_outcome_record(*text, key, run);
  } catch (const NotARecord& reason) {
    ignore(reason.what());
  } catch (const UnfitFile& reason) {
    ignore(fmt::format("it {}", reason.what()));
  } catch (const std::system_error& reason) {
    // Without a folder there is nothing to ignore; `keep` says so.
    if (reason.code() != std::errc::not_a_directory) ignore(reason.code().message());
  }
  return std::nullopt;
}

void ResultCache::keep(const SuiteRun& run, const ReductionPlan& plan,
                       const CheckOutcome& outcome) {
  if (folder_.empty() || run.protocol->may_change_unseen || !is_lasting(outcome)) return;
  const std::string key = record_key(program_, run, plan.in_force);
  try {
    std::error_code error;  // write_file says what is wrong
    std::filesystem::create_directories(folder_, error);
    replace_file(file_of(key), outcome_record(key, outcome));
  } catch (const OutputError& reason) {
    if (std::exchange(has_warned_of_writing_, true)) return;
    warnings_ << fmt::format("scrutineer: results are not cached: {}\n", reason.what());
  }
}

std::string default_cache_folder() {
  // The XDG specification: a relative path is to be ignored.
  const std::string cache = environment_variable("XDG_CACHE_HOME");
  if (cache.starts_with('/')) return cache + "/scrutineer";
  const std::string home = environment_variable("HOME");
  return home.starts_with('/') ? home + "/.cache/scrutineer" : "";
}

}  // namespace scrutineer::cli
