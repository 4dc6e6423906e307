#include "checks/sweep/finding.h"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "checks/sweep/faults.h"
#include "programs/properties/view_properties.h"
#include "programs/traces/recording.h"
#include "traces/judge.h"
#include "traces/kit/uses.h"

namespace scrutineer::sweep {
namespace {

// Without these, a search has come to its end.
struct Needed {
  bool crash = false;
  bool delay = false;
  bool duplicate = false;
  bool reordering = false;
  std::set<std::string_view> events;  // by key
};

struct Uses : served::Uses {
  bool pause = false;

  [[nodiscard]] bool has(const Fault& event) const {
    const auto is_taken = [&](kit::Detour one) {
      return event.budget == kit::detour_texts[one].budget && detour[one] > 0;
    };
    return event.budget == kit::signal_budget ? signal > 0
                                              : std::ranges::any_of(kit::detours, is_taken);
  }
};

Uses uses_of(const Attempt& attempt) {
  const auto& subject = static_cast<const served::KitSubject&>(*attempt.check.protocol);
  const CheckedProperty& one = *attempt.violated();
  const served::Settings here = subject.rulebook().for_traces(attempt.check.settings, one.name);
  const auto path = served::path_after(served::Model(here), actions_of(*one.trace));
  const auto& program = subject.rulebook().described.program;
  const bool may_pause = program != nullptr && program->reports_pauses();
  return {served::uses_of(here, path),
          may_pause && node::first_pause(node::run_of(here, path)) > 0};
}

class Refiner {
 public:
  Refiner(Attempt found, const Ladder& ladder, Rung rung, const Searches& searches,
          Seconds patience)
      : best_(std::move(found)),
        name_(best_.violated()->name),
        steps_(actions_of(*best_.violated()->trace)),
        ladder_(ladder),
        rung_(std::move(rung)),
        searches_(searches),
        patience_(patience) {}

  Finding run() {
    bool is_shortest = false;
    try {
      lower_bounds();
      drop_needs();
      const Seconds enough = 4 * patience_;
      is_shortest = seek(rung_, Method::check, enough) == Result::found &&
                    best_.outcome.stop == StopReason::violation;
    } catch (const WorkStopped&) {
      // The finding stays as it is.
    }
    const Uses uses = uses_of(best_);
    const int servers = best_.check.settings["servers"];
    Finding finding{std::move(best_), is_shortest};
    auto& all = finding.attempt.outcome.properties;
    std::erase_if(all, [&](const CheckedProperty& one) { return one.name != name_; });
    finding.attempt.check.properties.witnesses.clear();
    finding.follows_panic =
        name_ != node::no_panic && searches_.closed.contains(std::string(node::no_panic));
    constexpr std::array<std::string_view, servers_max - 3> words = {"four", "five", "six",
                                                                     "seven"};
    const auto add = [&](std::string need, bool is_sure) {
      if (!is_sure) finding.unsure.push_back(need);
      finding.needs.push_back(std::move(need));
    };
    if (uses.crash > 0) add("a crash", needed_.crash);
    if (uses.pause) add("a pause", false);
    if (uses.detour[kit::Detour::delay] > 0) add("a delay", needed_.delay);
    for (const Fault& one : events()) {
      if (uses.has(one)) add(std::string(one.need), needed_.events.contains(one.key));
    }
    if (uses.duplicate > 0) add("a duplicate", needed_.duplicate);
    if (uses.reordering > 0) add("reordering", needed_.reordering);
    if (servers == 2 && are_servers_needed_) add("two servers", true);
    if (servers > 3) add(fmt::format("{} servers", words.at(at(servers - 4))), are_servers_needed_);
    if (const std::string_view key = fault_that_erases(finding.attempt); !key.empty()) {
      finding.advice = fmt::format(
          "a node without a disk forgets everything in a restart. Give it a disk for what it must "
          "remember; or, if nodes never restart, say --set {}=0",
          key);
    }
    return finding;
  }

 private:
  [[nodiscard]] Assignments settings_of(const Rung& rung) const {
    Assignments all = ladder_.settings_of(rung, searches_.target);
    if (!network_.empty()) all.emplace_back("network", network_);
    return all;
  }

  enum class Result : std::uint8_t { found, absent, open };

  // If a search on this rung finds the violation, that is the finding from now on.
  Result seek(const Rung& rung, Method method, Seconds time_max) try {
    if (searches_.time_left() == Seconds()) return Result::open;
    Attempt other = searches_.run(settings_of(rung), method, time_max, {}, name_);
    if (other.violated() == nullptr || other.violated()->name != name_) {
      return other.outcome.stop == StopReason::exhausted ? Result::absent : Result::open;
    }
    best_ = std::move(other);
    rung_ = rung;
    return Result::found;
  } catch (const kit::RuleFault&) {
    return Result::open;  // the rules are unfit for these bounds
  }

  // As far as the same steps stay possible.
  void lower_bounds() {
    for (std::size_t a = 1; a < rung_.size(); ++a) {
      while (rung_[a] > 0 && searches_.time_left() > Seconds() && replays_with_less(a)) {
      }
    }
  }

  bool replays_with_less(std::size_t axis) try {
    Rung less = rung_;
    --less[axis];
    const Check check = searches_.target.check_with(settings_of(less));
    (void)replayed(*check.protocol->model(check.settings, name_), name_, steps_);
    rung_ = std::move(less);
    return true;
  } catch (const TraceRejected&) {
    return false;
  } catch (const kit::RuleFault&) {
    return false;
  } catch (const UnknownProperty&) {
    return false;
  }

  void drop_needs() {
    const std::vector<int>& sizes = ladder_.axes[0].values;
    if (Rung more = rung_; sizes[more[0]] == 2 && ++more[0] < sizes.size()) {
      are_servers_needed_ = seek(more, Method::cover, patience_) == Result::absent;
    }
    for (Rung fewer = rung_; ladder_.servers_of(fewer) > 3 && fewer[0] > 0;) {
      --fewer[0];
      const Result result = seek(fewer, Method::cover, patience_);
      are_servers_needed_ = result == Result::absent;
      if (result != Result::found) break;
    }
    needed_.crash = is_absent_without("max_crashes");
    needed_.delay = is_absent_without("max_delays");
    for (const Fault& one : events()) {
      if (is_absent_without(one.key)) needed_.events.insert(one.key);
    }
    const auto is_network = [](const auto& one) { return one.first == "network"; };
    if (searches_.target.fixed.contains("network") ||
        std::ranges::any_of(ladder_.varied, is_network)) {
      return;
    }
    if (uses_of(best_).duplicate > 0) needed_.duplicate = is_absent_in("at-most-once");
    const Uses uses = uses_of(best_);
    if (uses.reordering > 0 && uses.duplicate == 0) needed_.reordering = is_absent_in("fifo");
  }

  bool is_absent_without(std::string_view key) {
    const auto place = ladder_.place_of(key);
    if (!place || rung_[*place] == 0) return false;
    Rung calm = rung_;
    calm[*place] = 0;
    return seek(calm, Method::cover, patience_) == Result::absent;
  }

  // A cover is the same for all networks, so it cannot tell them apart.
  bool is_absent_in(std::string network) {
    std::swap(network, network_);
    Result result = seek(rung_, Method::hunt, patience_ / 2);
    if (result == Result::open) result = seek(rung_, Method::check, patience_);
    if (result != Result::found) network_ = std::move(network);
    return result == Result::absent;
  }

  Attempt best_;
  const std::string name_;
  const std::vector<std::string> steps_;  // as it was found
  const Ladder& ladder_;
  Rung rung_;
  const Searches& searches_;
  const Seconds patience_;
  Needed needed_;
  bool are_servers_needed_ = false;
  std::string network_;  // empty: the target's own
};

}  // namespace

std::string_view fault_that_erases(const Attempt& attempt) {
  const auto& program =
      static_cast<const served::KitSubject&>(*attempt.check.protocol).rulebook().described.program;
  if (program == nullptr || program->program_for(attempt.check.settings)->has_disk()) return "";
  const Uses uses = uses_of(attempt);
  if (uses.going_down == 0) return "";
  if (uses.crash > 0) return "max_crashes";
  const auto event =
      std::ranges::find_if(events(), [&](const Fault& one) { return uses.has(one); });
  return event == events().end() ? "" : event->key;
}

Finding refined(Attempt found, const Ladder& ladder, Rung rung, const Searches& searches,
                Seconds patience) {
  return Refiner(std::move(found), ladder, std::move(rung), searches, patience).run();
}

}  // namespace scrutineer::sweep
