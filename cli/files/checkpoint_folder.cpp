#include "cli/files/checkpoint_folder.h"

#include <filesystem>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <boost/container_hash/hash.hpp>

#include "checks/safety/learner.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/protocols.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "explorer/base/durable_file.h"
#include "model/packed/tables.h"
#include "model/user_text.h"
#include "model/version.h"
#include "traces/kit/rulebook.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

std::string states_text(const Checkpoint& checkpoint) {
  if (!checkpoint.position()) return "no states yet";
  const std::uint64_t states = checkpoint.position()->states_found();
  return fmt::format("{} ({})", count_text(states, "state", "states"),
                     size_text(checkpoint.states_bytes()));
}

std::string resume_text(const std::string& folder) {
  std::string text = fmt::format("{} resume {}", program_name(), shell_word(folder));
  for (const std::string& word : node_options().words()) text += " " + shell_word(word);
  return printable(text);
}

[[noreturn]] void refuse(const std::string& folder, const SavedCheck& saved) {
  const Checkpoint there = Checkpoint::open(folder);
  std::string difference;
  try {
    const SavedCheck stored = saved_check_of(there.subject(), [&](std::string_view name) {
      const Subject* const own = saved.check.protocol;
      const Subject* const found = find_protocol(name);
      return found == nullptr && name == own->reference ? own : found;
    });
    difference = scrutineer::difference(stored, saved);
    if (difference.empty() && has_changed_file(stored)) difference = "the protocol file differs";
  } catch (const std::exception& error) {
    difference = fmt::format("this program cannot read it: {}", error.what());
  }
  if (difference.empty()) {
    throw ConfigurationError(
        fmt::format("{} holds this check already, with {}; '{}' goes on with it; to begin anew, "
                    "choose another folder",
                    folder, states_text(there), resume_text(folder)));
  }
  throw ConfigurationError(
      fmt::format("{} holds another check: {}; choose another folder", folder, difference));
}

}  // namespace

Checkpoint begin_checkpoint(const std::string& folder, SavedCheck saved,
                            const CheckOptions& options) {
  Ranks& ranks = *options.search.ranks;
  if (ranks.is_first()) {
    const std::filesystem::path place = place_of(folder);
    std::error_code unknown;  // then it says itself what is wrong
    if (!std::filesystem::exists(place, unknown)) require_writable(place.string());
    if (is_checkpoint(folder)) refuse(folder, saved);
  }
  saved.tables = tables_identity(saved, options);
  return Checkpoint::begin(folder, saved_check_json(saved), ranks);
}

void CheckpointFolder::note(const CheckpointNote& note) {
  if (note.failure.empty()) return;
  ++failures_;
  last_failure_ = note.failure;
}

std::string CheckpointFolder::report(bool is_quiet, const std::string& spill_folder) const {
  const std::string folder = checkpoint_.folder();
  std::string text;
  if (checkpoint_.is_lost()) {
    return fmt::format("checkpoint  {} is lost: its files were deleted or replaced meanwhile\n",
                       printable(folder));
  }
  if (!checkpoint_.is_complete()) {
    text =
        fmt::format("checkpoint  {} has {}; to go on: {}{}\n", printable(folder),
                    states_text(checkpoint_), resume_text(folder),
                    spill_folder.empty() ? "" : " --spill " + printable(shell_word(spill_folder)));
  } else if (!is_quiet) {
    text = fmt::format("checkpoint  {} holds a complete search; it may be removed\n",
                       printable(folder));
  }
  if (failures_ > 0) {
    text +=
        fmt::format("            {} could not be written{}: {}\n",
                    failures_ == 1 ? "one" : fmt::format("{} of them", failures_),
                    checkpoint_.failure().empty() ? "" : ", including the last one", last_failure_);
  }
  return text;
}

namespace {

constexpr std::string_view learned_by = "learned by ";

// Covers what each number stands for, where it lies in a state, and what each event does to it.
class TablesDigest {
 public:
  explicit TablesDigest(const kit::Tables& tables) : tables_(tables) {
    for (const auto& [name, index, greatest, place] : tables.layout().bits.fields())
      add(greatest, place.word, place.shift);
    add(tables.marks());
    for (std::size_t k = 0; k < tables.protocol().services().size(); ++k)
      add(tables.service_states(k));
    for (std::size_t k = 0; k < tables.messages().size(); ++k) {
      add(tables.messages()[k].value, tables.of_post(k));
      if (tables.messages()[k].service >= 0) continue;
      for (const std::size_t way : tables.ways_of(k)) add(tables.of_delivery(k, way));
    }
    for (ServerId i = 1; i <= tables.bounds().servers; ++i) {
      add(tables.locals(i), tables.of_crash(i), tables.of_restart(i));
      for (unsigned k = 0; k < tables.protocol().orders(); ++k) add(tables.of_order(k, i));
      for (unsigned k = 0; k < tables.protocol().inputs().size(); ++k) {
        if (k < tables.kinds().first_delivery) {
          add(tables.of_input(k, i));
        } else {
          add(tables.of_shared(k, i), tables.all_service_turns(k));
        }
      }
    }
  }
  [[nodiscard]] std::uint64_t value() const { return sum_.value(); }

 private:
  void add(const auto&... parts) { (add_one(parts), ...); }
  void add_one(std::uint64_t number) {
    sum_.add({reinterpret_cast<char*>(&number), sizeof number});
  }
  void add_one(const kit::Effect& effect) {
    if (effect.is_marked()) return add(effect.next, ~std::uint64_t{0});
    const kit::Gain& gain = tables_.gains()[effect.gain];
    add(effect.next, gain.sent, gain.marks, gain.records);
  }
  void add_one(const kit::SharedEffect& effect) {
    add(static_cast<const kit::Effect&>(effect), effect.service, effect.is_wanted);
  }
  void add_one(const std::ranges::range auto& parts) {
    if (parts.size() > 64) tables_.poll();
    add(parts.size());
    for (const auto& part : parts) add(part);
  }

  const kit::Tables& tables_;
  FileChecksum sum_;
};

// A program for a user's model offers that model alone, and protocol files.
bool is_compiled_by_user(const Subject& protocol) {
  return protocol_names().size() == 1 && !is_protocol_file(protocol.reference);
}

// What Boost before 1.81 makes of a string: each byte goes through a round of MurmurHash64A.
std::uint64_t early_boost_hash(const std::string& text) {
  constexpr std::uint64_t factor = 0xc6a4a7935bd1e995;
  std::uint64_t hash = 0;
  for (const char byte : text) {
    const std::uint64_t spread = static_cast<std::uint64_t>(byte) * factor;
    hash = (hash ^ (spread ^ spread >> 47U) * factor) * factor + 0xe6546b64;
  }
  return hash;
}

struct TablesOfToday {
  std::string identity;
  bool is_as_in_first_version = true;  // which withheld a step that looks beyond the last term
};

TablesOfToday tables_of_today(const SavedCheck& saved, const CheckOptions& options) {
  if (is_compiled_by_user(*saved.check.protocol)) return {program_identity()};
  const served::Settings settings = saved.check.protocol->rulebook()->configured(
      saved.check.settings, saved.check.properties.names);
  // The search meets the same clock and signal, so it cannot go on from states that this has not
  // vouched for. That is not so of a limit on memory.
  CheckOptions timed = options;
  timed.search.limits.memory_bytes_max.reset();
  Learner learner(timed);
  learner.set_brief(true);
  std::string identity;
  const auto stop = learner.limited([&] {
    const auto closure = learner.closure_of(*settings.machine);
    identity = closure == nullptr ? std::string(learned_by) + program_identity()
                                  : fmt::format("{:016x}", saved.check.protocol->may_change_unseen
                                                               ? closure->digest()
                                                               : TablesDigest(*closure).value());
  });
  return {stop ? "" : identity, !settings.rules->has_looked_beyond_last_term()};
}

}  // namespace

std::string tables_identity(const SavedCheck& saved, const CheckOptions& options) {
  return tables_of_today(saved, options).identity;
}

// Version 0.1.0 hashed the bytes of the file as they were, with the Boost of its system.
bool has_changed_file(const SavedCheck& stored) {
  const Subject& protocol = *stored.check.protocol;
  if (!is_protocol_file(protocol.reference)) return false;
  if (stored.program.ends_with(protocol.edition)) return false;
  const std::string bytes = read_whole_file(std::string(protocol.reference), ~std::uint32_t{0});
  const auto lacks = [&](std::uint64_t hash) {
    return stored.program.find(fmt::format(" {:016x}", hash)) == std::string::npos;
  };
  return lacks(early_boost_hash(bytes)) && lacks(boost::hash<std::string>()(bytes));
}

std::string bring_up_to_date(SavedCheck& stored, const CheckOptions& options) {
  const Subject& protocol = *stored.check.protocol;
  const bool is_of_other_version =
      !stored.program.empty() &&
      !stored.program.starts_with(fmt::format("scrutineer {} ", version));
  stored.program = identity_with(protocol);
  const std::string tables = stored.tables;
  const auto [identity, is_as_in_first_version] = tables_of_today(stored, options);
  if (!identity.empty()) stored.tables = identity;
  ReductionPlan& plan = stored.check.reductions;
  if (!plan.in_force.empty()) {
    ReductionPlan today =
        protocol.plan(stored.check.settings, stored.check.properties, plan.in_force);
    if (today.in_force != plan.in_force) {
      today.switched_off.insert(today.switched_off.end(), plan.switched_off.begin(),
                                plan.switched_off.end());
      plan = std::move(today);
      return "they rest on a reduction that this program does not use for this check";
    }
  }
  // The states of real code contain those of its runtime, which changes with the version.
  if (protocol.may_change_unseen && is_of_other_version)
    return "they come from another version of Scrutineer";
  const bool is_of_one_build =
      is_compiled_by_user(protocol) || stored.tables.starts_with(learned_by);
  if (tables.empty() ? !is_of_one_build && is_as_in_first_version : tables == stored.tables)
    return "";
  return is_of_one_build ? "they come from another build, whose rules may differ"
                         : "the tables of the model have changed";
}

}  // namespace scrutineer::cli
