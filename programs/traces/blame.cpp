#include "programs/traces/blame.h"

#include <algorithm>

#include <fmt/format.h>
#include <optional>

#include "programs/wire/sites.h"

namespace scrutineer::node {
namespace {

bool changes(const Site& site, std::string_view what) {
  return std::ranges::count(site.changes, what) > 0;
}

// Rates how relevant a site is to a change of this member. A higher number is better.
int weight_of(const Site& site, std::string_view member) {
  const auto is_of_view = [](const std::string& name) { return !name.starts_with('('); };
  if (changes(site, member)) return 5;
  if (changes(site, "role")) return 4;
  if (std::ranges::any_of(site.changes, is_of_view)) return 3;
  if (changes(site, changes_state)) return 2;
  return site.changes.empty() ? 0 : 1;
}

Site placed(Site site, const Exchange& one, const Story& story) {
  site.step = one.step;
  site.lane = one.server == no_server ? story.lanes.size() - 1 : at(one.server) - 1;
  return site;
}

const Site& best_site(const Exchange& one, const Culprit& culprit) {
  return one.answer->panic ? one.sites.back() : node::best_site(one.sites, culprit);
}

// A vote that a node gives and erases in one step shows in no view, so its message looks like a
// denial. Only the sites can tell: the step changes the vote more than once.
std::optional<Site> erased_vote(const Story& story, const Run& run, const Culprit& culprit) {
  const auto changes_vote = [](const Site& site) { return changes(site, "voted_for"); };
  for (const Exchange& one : run) {
    if (one.step != culprit.denial || one.step == 0 || one.answer->voted_for != no_server) continue;
    const auto last = std::find_if(one.sites.rbegin(), one.sites.rend(), changes_vote);
    if (std::ranges::count_if(one.sites, changes_vote) > 1) return placed(*last, one, story);
  }
  return std::nullopt;
}

// An exit loses what the node has not saved, although none of its lines changes that member.
bool only_exits(const Exchange& one, const Culprit& culprit) {
  return !one.answer->exit.empty() && !culprit.member.empty() &&
         !changes(best_site(one, culprit), culprit.member);
}

// A crash or a tick has no source line. So blame the node's last change of the member, or a later
// disk write that failed to save it.
std::optional<Site> site_before(const Story& story, const Run& run, const Culprit& culprit) {
  std::optional<Site> of_member, any;
  for (const Exchange& one : run) {
    const bool is_its = culprit.server == no_server || one.server == culprit.server;
    if (!is_its || one.step > culprit.step || one.sites.empty()) continue;
    any = placed(best_site(one, {}), one, story);
    for (const Site& site : one.sites) {
      if (changes(site, culprit.member) || (of_member && changes(site, changes_disk)))
        of_member = placed(site, one, story);
    }
  }
  return of_member ? of_member : any;
}

std::optional<Site> blamed_site(Story& story, const Run& run) {
  Sentences& proof = story.explanation.proof;
  const auto blaming =
      std::ranges::find_if(proof, [](const Sentence& one) { return one.culprit.has_value(); });
  Culprit culprit =
      blaming != proof.end() ? *blaming->culprit : Culprit{story.length() - story.losses};
  if (std::optional<Site> site = erased_vote(story, run, culprit)) {
    // The views have misled the sentences on the denial and on the count of valid votes.
    const auto first =
        blaming != proof.begin() && std::ranges::count(blaming[-1].steps, site->step) > 0
            ? blaming - 1
            : blaming;
    const std::string& voter = story.lanes[site->lane].name;
    proof.insert(proof.erase(first, blaming + 1),
                 {fmt::format("{} gave its vote at step {}, but erased it in the same step. So it "
                              "could vote again in that term.",
                              voter, site->step),
                  {site->step}});
    return site;
  }
  const std::optional<std::size_t>& actor = story.moments.at(culprit.step).actor;
  if (culprit.server == no_server && actor) culprit.server = server_named(story.lanes[*actor].name);
  for (const Exchange& one : run) {
    if (one.step != culprit.step || one.sites.empty() || only_exits(one, culprit)) continue;
    if (one.server == culprit.server || one.answer->panic)
      return placed(best_site(one, culprit), one, story);
  }
  return site_before(story, run, culprit);
}

// A library of consensus seldom gets stuck by itself, so blame what the service has last done.
std::optional<Site> last_own_site(const Story& story, const Run& run) {
  for (auto one = run.rbegin(); one != run.rend(); ++one) {
    if (!one->sites.empty() && !is_in_library(best_site(*one, {})))
      return placed(best_site(*one, {}), *one, story);
  }
  return std::nullopt;
}

}  // namespace

const Site& best_site(const std::vector<Site>& sites, const Culprit& culprit) {
  const Site* best = &sites.front();
  for (const Site& site : sites) {
    if (culprit.is_first_change && changes(site, culprit.member)) return site;
    if (weight_of(site, culprit.member) >= weight_of(*best, culprit.member)) best = &site;
  }
  return *best;
}

void add_sites(Story& story, const Run& run, Blamed finding) {
  for (const Exchange& one : run) {
    if (one.sites.empty()) continue;
    // A line of the library would only repeat what the step says.
    if (one.step > 0 && !is_in_library(best_site(one, {})))
      story.moments.at(one.step).site = placed(best_site(one, {}), one, story);
  }
  if (finding == Blamed::nothing) return;
  std::optional<Site>& site = story.explanation.site;
  if (!site) site = blamed_site(story, run);
  if (finding == Blamed::recovery && site && is_in_library(*site)) {
    if (std::optional<Site> own = last_own_site(story, run)) site = std::move(own);
  }
  if (!site) return;
  story.moments[site->step].site = site;
  // The line that acts on a reply has often sent the statement too.
  for (const Exchange& one : run) {
    for (const Site& other : one.sites) {
      if (other.is_at(*site) && site->definition.empty()) site->definition = other.definition;
    }
  }
}

}  // namespace scrutineer::node
