// Overrides the kit's wording of traces for node programs.
#pragma once

#include <memory>
#include <utility>

#include "programs/checked_program.h"
#include "traces/kit/phrases.h"

namespace scrutineer::node {

class ProgramPhrases final : public served::Phrases {
 public:
  explicit ProgramPhrases(std::shared_ptr<CheckedProgram> program) : program_(std::move(program)) {}

  /// The history of the clients has no lane, since the story has their operations.
  [[nodiscard]] bool has_lane(const served::Settings& /*settings*/,
                              std::size_t service) const override {
    return service == 0 && program_->environment().has_service();
  }
  [[nodiscard]] bool matters(const Setting& row) const override {
    return program_->has_shown_clients() || !program_->is_bound_of_clients(row);
  }
  [[nodiscard]] Story story(const served::KitTrace& trace) const override;
  [[nodiscard]] nlohmann::ordered_json recording(const served::Settings& settings,
                                                 const Path<served::Model>& path) const override;
  [[nodiscard]] std::string message_after(const served::KitTrace& trace, const kit::Protocol& rules,
                                          kit::Value message) const override;
  [[nodiscard]] Sentences proof(const served::Settings& settings, const Trial& trial,
                                const WorldPath& path,
                                const std::vector<std::size_t>& numbers) const override;

 private:
  std::shared_ptr<CheckedProgram> program_;
};

}  // namespace scrutineer::node
