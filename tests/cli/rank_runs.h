// Random checks, to be compared between one process and several ranks.
#pragma once

#include <functional>
#include <random>

#include <fmt/format.h>

#include "cli/files/protocols.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {

/// The words of the k-th check. The checks go through all variants in turn.
inline std::string random_check(unsigned k) {
  std::mt19937 random(k);
  const auto one_of = [&](std::initializer_list<const char*> words) {
    return std::string(" ") + words.begin()[random() % words.size()];
  };
  const std::vector<std::string_view> variants = cli::variant_names();
  std::string line = fmt::format("check {} --progress none", variants[k % variants.size()]);
  line += one_of({"", "", "--no-reduction", "--no-reduction --no-sleep-sets",
                  "--reduction symmetry", "--reduction dead-parts", "--reduction facts"});
  line +=
      one_of({"", "", "", "--set network=at-most-once", "--set network=rpc", "--set network=fifo"});
  line += one_of({"", "", "--servers 2", "--set max_crashes=1", "--set max_cuts=1"});
  line += one_of({"", "--continue", "--another 2"});
  return line + fmt::format(" --max-states {}", 1 + random() % 60'000);
}

/// Status, text, JSON and trace of a check, without seconds and memory. `run` runs a line.
inline std::string all_output(const std::string& line,
                              const std::function<ProgramResult(const std::string&)>& run) {
  const TemporaryFolder folder;
  const ProgramResult result =
      run(fmt::format("{0} --json {1}/json --trace {1}/trace", line, folder.path()));
  std::string all = fmt::format("exit {}\n", result.exit_status) + steady_part(result.out);
  for (const std::string& name : names_in(folder.path())) {
    const std::string text = read_file(folder.path() + "/" + name);
    all += name == "json" ? without_costs(text) : text;
  }
  return all;
}

}  // namespace scrutineer::test
