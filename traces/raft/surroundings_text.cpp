#include "traces/raft/surroundings_text.h"

#include <bit>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/codec.h"
#include "model/raft/setting_table.h"
#include "traces/explain/wording.h"
#include "traces/raft/election_text.h"

namespace scrutineer::raft {
namespace {

using mitigations::Fencing;
using mitigations::Lock;
using mitigations::Member;
using mitigations::Operator;
using mitigations::Store;

// A step with what it read and wrote.
class Remarks {
 public:
  Remarks(const served::Settings& settings, const served::State& before,
          const served::Action& action, const served::State& after, std::vector<std::string>& all)
      : settings_(settings_of(settings.values)),
        codec_(settings.rules->extent()),
        before_(before),
        action_(action),
        after_(after),
        all_(all) {}

  void add(std::string_view name) {
    if (name == "Tick") add_tick();
    if (name == "ReceiveWrite") add_write(codec_.write(action_.message).value());
    if (name == "RemovePeer") {
      all_.push_back(fmt::format("the operator tells {} that {} is gone", name_of(action_.server),
                                 name_of(action_.peer)));
    }
    if (name == "Repair") add_repair(static_cast<ServerId>(std::bit_width(action_.chosen.mask())));
    if (after_.seen != before_.seen) {
      all_.emplace_back("the alert rings: several servers lead");
    }
  }

 private:
  [[nodiscard]] Member member(const served::State& state, ServerId i) const {
    return codec_.member(state.node[at(i)]);
  }

  void add_tick() {
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      const Member was = member(before_, i);
      const Member is = member(after_, i);
      if (action_.chosen.contains(i)) {
        all_.push_back(fmt::format("the clock of {} misses this tick", name_of(i)));
      } else if (was.lease.left > 0 && is.lease.left == 0) {
        all_.push_back(
            fmt::format("{} no longer believes in lease #{}", name_of(i), was.lease.epoch));
      }
      if (was.token_left > 0 && is.token_left == 0) {
        all_.push_back(fmt::format("the token of {} expires", name_of(i)));
      }
    }
    const Lock lock = codec_.service<Lock>(before_.service[0]);
    if (lock.left > 0 && codec_.service<Lock>(after_.service[0]).left == 0) {
      all_.push_back(fmt::format("lease #{} of {} ends at the lock service", lock.epoch,
                                 name_of(lock.holder)));
    }
  }

  void add_write(const mitigations::Write& write) {
    const std::string what =
        fmt::format("write {} of {}, marked #{}", write.n, name_of(write.from), write.token);
    const int highest = codec_.service<Store>(before_.service[1]).highest;
    const int left = member(before_, write.from).token_left;
    const Fencing fencing = settings_.mitigations.fencing;
    if (fencing == Fencing::expiring && left == 0) {
      return all_.push_back(fmt::format("the store refuses {}: no token lives", what));
    }
    if (fencing == Fencing::monotonic && write.token < highest) {
      return all_.push_back(fmt::format("the store refuses {}: below #{}", what, highest));
    }
    std::string text = fmt::format("the store takes {}", what);
    if (has_tokens(settings_.mitigations)) {
      text += fmt::format(" (its token has {} left)", counted(left, "tick"));
    }
    if (write.token < highest) text += fmt::format(", after #{}  <- stale", highest);
    all_.push_back(std::move(text));
  }

  void add_repair(ServerId kept) {
    const int term = member(before_, kept).server.term;
    std::vector<std::string> stopped;
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      const Server was = member(before_, i).server;
      if (!was.up || member(after_, i).server.up) continue;
      stopped.push_back(fmt::format("{} of term {}", name_of(i), was.term));
    }
    const bool is_newer = codec_.service<Operator>(after_.service[2]).misrepaired &&
                          !codec_.service<Operator>(before_.service[2]).misrepaired;
    all_.push_back(fmt::format("the operator keeps {} of term {} and stops {}{}", name_of(kept),
                               term, fmt::join(stopped, " and "),
                               is_newer ? "  <- a newer leader" : ""));
  }

  Settings settings_;
  Codec codec_;
  const served::State& before_;
  const served::Action& action_;
  const served::State& after_;
  std::vector<std::string>& all_;
};

}  // namespace

std::string belongings_text(const Member& member, bool is_brief) {
  std::string text;
  if (member.reply.epoch > 0) {
    text += fmt::format("{}#{}", is_brief ? " ?" : " granted ", member.reply.epoch);
  }
  const mitigations::Lease& lease = member.lease;
  if (lease.left > 0 || lease.lag > 0) text += is_brief ? " " : " lease ";
  if (lease.left > 0) text += fmt::format("#{}:{}", lease.epoch, lease.left);
  if (lease.lag > 0) text += fmt::format("+{}", lease.lag);
  if (member.token_left > 0) {
    text += fmt::format("{}{}", is_brief ? " T" : " token:", member.token_left);
  }
  return text;
}

std::string belongings_key(const Settings& settings, bool is_brief) {
  std::string key;
  if (settings.mitigations.leases) {
    key += "; #1:2 lease 1 with 2 ticks left, +1 a tick missed by the clock";
    key += fmt::format("; {}#1 the answer is on its way", is_brief ? "?" : "granted ");
  }
  if (has_tokens(settings.mitigations))
    key += fmt::format("; {} a token with 2 ticks left", is_brief ? "T2" : "token:2");
  if (settings.mitigations.max_removals > 0) key += "; -n2 heard that n2 is gone";
  return key;
}

std::string lock_text(const Lock& lock, bool is_brief) {
  if (lock.left > 0) {
    return fmt::format("{}{} #{}:{}", name_of(lock.holder), is_brief ? "" : " has", lock.epoch,
                       lock.left);
  }
  return lock.epoch > 0 && !is_brief ? fmt::format("free after #{}", lock.epoch) : "free";
}

std::string store_text(const Store& store, bool is_brief) {
  if (store.highest == 0) return "empty";
  return fmt::format("{}#{}{}", is_brief ? "" : "saw ", store.highest,
                     store.stale ? (is_brief ? " stale" : ", stale") : "");
}

std::string operator_text(const Operator& op) {
  std::vector<std::string> done;
  if (op.removals > 0) done.push_back(fmt::format("removed {}", op.removals));
  if (op.repairs > 0) done.push_back(fmt::format("repaired {}", op.repairs));
  return done.empty() ? "idle" : fmt::format("{}", fmt::join(done, ", "));
}

void add_surroundings_remarks(const served::Settings& settings, const served::State& before,
                              const served::Action& action, const served::State& after,
                              std::vector<std::string>& remarks) {
  Remarks(settings, before, action, after, remarks)
      .add(settings.machine->kinds().names[action.kind]);
}

}  // namespace scrutineer::raft
