// two_phase: the same model with the whole command line of scrutineer: check, suite, resume,
// replay, explore, every report.
#include <scrutineer/scrutineer.h>

#include "two_phase_commit.h"

struct TwoPhase {
  static constexpr std::string_view name = "two-phase-commit";
  static constexpr std::string_view sentence = "resource managers commit together, or none does";
  static constexpr std::string_view source =
      "Gray and Lamport, Consensus on Transaction Commit (2006)";

  static std::vector<scrutineer::Setting> settings() {
    return {
        scrutineer::integer_setting("rms", 1, two_phase_commit::rms_max, 3, "resource managers"),
        scrutineer::guard_setting("guards.needs_all_prepared",
                                  "the manager commits only when all are prepared")};
  }
  static two_phase_commit::Settings read(const scrutineer::Settings& settings) {
    return {static_cast<std::size_t>(settings["rms"]), settings["guards.needs_all_prepared"] != 0};
  }

  using Model = two_phase_commit::Model;
  static Model model(const scrutineer::Settings& settings) { return Model(read(settings)); }
  static auto properties(const scrutineer::Settings& settings) {
    return two_phase_commit::properties(read(settings));
  }
};

int main(int argc, char** argv) {
  return scrutineer::run(argc, argv, scrutineer::own_model<TwoPhase>());
}
