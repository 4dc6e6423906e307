#include "checks/report/shown_values.h"

#include <fmt/format.h>

#include "checks/subject/subject.h"

namespace scrutineer {

// Idea: a value that is repeated at each step hides the step that matters, as the columns of the
// servers would. As remarks, the values get into every format. Rejected: a column of its own, which
// leaves less room for the servers, and is empty almost everywhere.
void add_shown_values(Story& story, const ProtocolServices& protocol, const Settings& settings,
                      const std::vector<std::string>& expressions) {
  if (expressions.empty()) return;
  std::vector<std::string> actions;
  for (std::size_t k = 1; k <= story.length(); ++k) actions.push_back(story.moments[k].action);
  const auto readings = protocol.read(settings, expressions, actions);
  for (std::size_t k = 0; k < readings.size(); ++k) {
    for (std::size_t e = 0; e < expressions.size(); ++e) {
      if (k > 0 && readings[k][e] == readings[k - 1][e]) continue;
      story.moments[k].remarks.push_back(
          fmt::format("{}: {}", expressions[e], readings[k][e].text));
    }
  }
}

}  // namespace scrutineer
