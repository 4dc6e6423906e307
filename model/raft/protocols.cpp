#include "model/raft/protocols.h"

#include <fmt/format.h>

#include "model/kit/serve.h"
#include "model/raft/guard_list.h"
#include "model/raft/mitigations/surrounded.h"
#include "model/raft/raft.h"

namespace scrutineer::raft {
namespace {

// No guard has a say: states have the same form whichever rules are off.
unsigned parts_of_all(const Settings& s) {
  unsigned parts = part::full | part::last_votes;
  if (s.max_entries > 0) parts |= part::logs;
  if (s.pre_vote) parts |= part::pre_vote;
  if (s.max_transfers > 0) parts |= part::forced | part::targets;
  if (s.close_calls) parts |= part::calls;
  if (s.reads != Reads::off) parts |= part::reads;
  return parts;
}

kit::ServedBounds bounds_of(const Settings& settings, unsigned parts) {
  kit::ServedBounds bounds;
  bounds.extent = {settings.servers, settings.max_term, parts,
                   std::max(settings.max_entries, kit::Entries::usual_room)};
  bounds.guards = {guard_keys, guards_off(settings.guards)};
  bounds.records = static_cast<unsigned>(settings.max_term);
  bounds.record_name = "elected";
  bounds.record_text = [](unsigned k) { return fmt::format("elected in term {}", k + 1); };
  return bounds;
}

}  // namespace

bool is_surrounded(const Settings& settings, const mitigations::History& history) {
  return mitigations::is_active(settings.mitigations) || history != mitigations::History{};
}

std::shared_ptr<const kit::Protocol> protocol_of(const Settings& settings,
                                                 const mitigations::History& history) {
  // A check's plan and its search share their tables only if they get the same object.
  thread_local std::pair<Settings, mitigations::History> last_asked;
  thread_local std::shared_ptr<const kit::Protocol> last;
  if (last != nullptr && last_asked == std::pair(settings, history)) return last;
  last = is_surrounded(settings, history) ? kit::serve(mitigations::Surrounded(settings, history),
                                                       bounds_of(settings, part::surrounded))
                                          : kit::serve(Raft(settings), bounds_of(settings, 0));
  last_asked = {settings, history};
  return last;
}

std::shared_ptr<const kit::Protocol> full_protocol_of(const Settings& settings) {
  return kit::serve(Raft(settings, true), bounds_of(settings, parts_of_all(settings)));
}

}  // namespace scrutineer::raft
