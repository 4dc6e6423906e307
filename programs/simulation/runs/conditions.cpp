#include "programs/simulation/runs/conditions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/story/sequel.h"

namespace scrutineer::simulation {
namespace {

std::string cut_text(const Conditions& conditions, int servers) {
  const ServerId i = conditions.cut_node;
  std::vector<ServerId> unheard, unreached;
  for (ServerId j = 1; j <= servers; ++j) {
    if (conditions.cut.contains(j, i)) unheard.push_back(j);
    if (conditions.cut.contains(i, j)) unreached.push_back(j);
  }
  if (unreached.empty())
    return fmt::format("n{} can send but hears nothing from n{}", i, fmt::join(unheard, " or n"));
  if (unheard.empty())
    return fmt::format("n{} can hear but cannot reach n{}", i, fmt::join(unreached, " or n"));
  return fmt::format("n{} stays cut off from n{}", i, fmt::join(unreached, " and n"));
}

}  // namespace

Conditions Conditions::isolating(ServerId i, int servers) {
  Conditions conditions;
  conditions.cut_node = i;
  for (ServerId j = no_server; j <= servers; ++j) {
    if (j == i) continue;
    conditions.cut.insert(i, j);
    conditions.cut.insert(j, i);
  }
  return conditions;
}

std::vector<std::string> Conditions::clauses(int servers) const {
  std::vector<std::string> all;
  if (!down.is_empty()) all.push_back(down_text({down, is_silent}));
  if (cut_node != no_server) all.push_back(cut_text(*this, servers));
  if (slow_node != no_server)
    all.push_back(fmt::format("n{}'s clock stays {:g} times slower", slow_node, slowdown / 100.0));
  if (lets_others_first) all.emplace_back("a thread that is woken always runs before its waker");
  return all;
}

std::vector<std::string> Conditions::needs(int servers) const {
  std::vector<std::string> all;
  if (!down.is_empty()) all.emplace_back(need());
  if (cut_node != no_server)
    all.push_back(fmt::format("a lasting cut ({})", cut_text(*this, servers)));
  if (slow_node != no_server)
    all.push_back(fmt::format("a clock that stays {:g} times slower", slowdown / 100.0));
  if (lets_others_first) all.emplace_back("a lasting order of threads");
  return all;
}

std::string_view Conditions::qualifier() const {
  if (cut_node != no_server) return " while a link stays cut";
  if (slow_node != no_server) return " while a clock stays slow";
  if (lets_others_first) return " while one order of threads lasts";
  return is_silent ? " while a node stays silent" : "";
}

}  // namespace scrutineer::simulation
