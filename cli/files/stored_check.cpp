#include "cli/files/stored_check.h"

#include <utility>

#include <fmt/format.h>
#include <boost/container_hash/hash.hpp>

#include "checks/protocols/kit_subject.h"
#include "cli/files/protocols.h"
#include "cli/system/program_identity.h"
#include "explorer/base/durable_file.h"
#include "explorer/base/file_checksum.h"
#include "model/packed/tables.h"

namespace scrutineer::cli {
namespace {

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
    const kit::Gain& gain = tables_.gains()[effect.gain];
    add(effect.next, gain.sent, gain.marks, gain.records);
  }
  void add_one(const kit::SharedEffect& effect) {
    add(static_cast<const kit::Effect&>(effect), effect.service, effect.is_wanted);
  }
  void add_one(const std::ranges::range auto& parts) {
    add(parts.size());
    for (const auto& part : parts) add(part);
  }

  const kit::Tables& tables_;
  FileChecksum sum_;
};

// A program for a user's model offers that model alone, and protocol files.
bool is_compiled_by_user(const ProtocolServices& protocol) {
  return protocol_names().size() == 1 && !is_protocol_file(protocol.reference());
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

}  // namespace

std::string tables_identity(const SavedCheck& check) {
  if (is_compiled_by_user(*check.subject.protocol)) return program_identity();
  const served::Settings settings = dynamic_cast<const served::Services&>(*check.subject.protocol)
                                        .configured(check.subject.settings, check.properties.names);
  return fmt::format("{:016x}", TablesDigest(*kit::tables_of(*settings.machine)).value());
}

// Version 0.1.0 hashed the bytes of the file as they were, with the Boost of its system.
bool has_changed_file(const SavedCheck& stored) {
  const ProtocolServices& protocol = *stored.subject.protocol;
  if (!is_protocol_file(protocol.reference())) return false;
  if (stored.program.ends_with(protocol.edition())) return false;
  const std::string bytes = read_whole_file(std::string(protocol.reference()), ~std::uint32_t{0});
  const auto lacks = [&](std::uint64_t hash) {
    return stored.program.find(fmt::format(" {:016x}", hash)) == std::string::npos;
  };
  return lacks(early_boost_hash(bytes)) && lacks(boost::hash<std::string>()(bytes));
}

std::string bring_up_to_date(SavedCheck& stored) {
  const ProtocolServices& protocol = *stored.subject.protocol;
  stored.program = identity_with(protocol);
  const std::string tables = std::exchange(stored.tables, tables_identity(stored));
  ReductionPlan& plan = stored.subject.reductions;
  if (!plan.in_force.empty()) {
    ReductionPlan today = protocol.plan(stored.subject.settings, stored.properties, plan.in_force);
    if (today.in_force != plan.in_force) {
      today.switched_off.insert(today.switched_off.end(), plan.switched_off.begin(),
                                plan.switched_off.end());
      plan = std::move(today);
      return "they rest on a reduction that this program does not use for this check";
    }
  }
  if (!is_compiled_by_user(protocol))
    return tables.empty() || tables == stored.tables ? "" : "the model has other tables";
  return !tables.empty() && tables == stored.tables ? "" : "another build may have other rules";
}

}  // namespace scrutineer::cli
