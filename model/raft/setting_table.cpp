#include "model/raft/setting_table.h"

#include <algorithm>
#include <initializer_list>
#include <type_traits>
#include <utility>
#include <vector>

#include "model/kit/entries.h"
#include "model/kit/surroundings.h"

namespace scrutineer::raft {
namespace {

Setting integer(std::string_view key, int Settings::*member, int min, int max,
                std::string_view sentence) {
  return {{key, SettingType::integer, min, max, {}, sentence},
          [member](const Settings& s) { return s.*member; },
          [member](Settings& s, int value) { s.*member = value; }};
}

template <class Enum>
Setting choice(std::string_view key, Enum Settings::*member, std::vector<std::string_view> choices,
               std::string_view sentence) {
  const int last = static_cast<int>(choices.size()) - 1;
  return {{key, SettingType::choice, 0, last, std::move(choices), sentence},
          [member](const Settings& s) { return static_cast<int>(s.*member); },
          [member](Settings& s, int value) { s.*member = static_cast<Enum>(value); }};
}

Setting guard(std::string_view key, bool Guards::*member, std::string_view sentence) {
  return {{key, SettingType::boolean, 0, 1, {}, sentence},
          [member](const Settings& s) { return static_cast<int>(s.guards.*member); },
          [member](Settings& s, int value) { s.guards.*member = value != 0; }};
}

Setting quorum_guard() {
  return {{"guards.quorum",
           SettingType::choice,
           0,
           2,
           {"majority", "peers-majority", "half"},
           "how many votes make a leader"},
          [](const Settings& s) { return static_cast<int>(s.guards.quorum); },
          [](Settings& s, int value) { s.guards.quorum = static_cast<QuorumRule>(value); }};
}

// A setting of the environment. `choices` are the names of an enumeration's values; booleans and
// integers have none.
template <class Value>
Setting mitigation(std::string_view key, Value mitigations::Settings::*member, int min, int max,
                   std::string_view sentence, std::vector<std::string_view> choices = {}) {
  SettingType type = SettingType::integer;
  if (!choices.empty()) type = SettingType::choice;
  if (std::is_same_v<Value, bool>) type = SettingType::boolean;
  return {{key, type, min, max, std::move(choices), sentence},
          [member](const Settings& s) { return static_cast<int>(s.mitigations.*member); },
          [member](Settings& s, int value) { s.mitigations.*member = static_cast<Value>(value); }};
}

std::vector<Setting> mitigation_table() {
  using M = mitigations::Settings;
  return {
      mitigation("mitigations.leases", &M::leases, 0, 1,
                 "only a server that believes it holds the lease may write"),
      mitigation("mitigations.lease_ticks", &M::lease_ticks, 1, mitigations::ticks_max,
                 "length of a lease, in ticks of the lock service"),
      mitigation("mitigations.max_drift", &M::max_drift, 0, 7,
                 "ticks by which a server's clock may lag during one lease"),
      mitigation("mitigations.lease_from", &M::lease_from, 0, 1,
                 "the holder counts its lease from its request, or from the answer's arrival",
                 {"request", "reply"}),
      mitigation("mitigations.fencing", &M::fencing, 0, 2,
                 "the store takes any write, those with an unexpired token, or none with a token "
                 "below the highest seen",
                 {"none", "expiring", "monotonic"}),
      mitigation("mitigations.token_ticks", &M::token_ticks, 1, mitigations::ticks_max,
                 "life of an expiring token, in ticks"),
      mitigation("mitigations.max_grants", &M::max_grants, 1, mitigations::grants_max,
                 "leases granted in one behaviour, at most"),
      mitigation("mitigations.max_writes", &M::max_writes, 0, mitigations::writes_max,
                 "writes sent in one behaviour, at most"),
      mitigation("mitigations.max_removals", &M::max_removals, 0, 7,
                 "peers removed by the operator, each at one server, at most"),
      mitigation("mitigations.max_repairs", &M::max_repairs, 0, 3,
                 "how often the operator stops all leaders but one, at most"),
      mitigation("mitigations.repair_rule", &M::repair_rule, 0, 1,
                 "which leader the operator keeps", {"lowest-term", "highest-term"}),
  };
}

// ---- what Raft.tla has beside the election

template <class Enum>
Setting choice_of_guard(std::string_view key, Enum Guards::*member,
                        std::vector<std::string_view> choices, std::string_view sentence) {
  const int last = static_cast<int>(choices.size()) - 1;
  return {{key, SettingType::choice, 0, last, std::move(choices), sentence},
          [member](const Settings& s) { return static_cast<int>(s.guards.*member); },
          [member](Settings& s, int value) { s.guards.*member = static_cast<Enum>(value); }};
}

Setting part(std::string_view key, bool Settings::*member, std::string_view sentence) {
  return {{key, SettingType::boolean, 0, 1, {}, sentence},
          [member](const Settings& s) { return static_cast<int>(s.*member); },
          [member](Settings& s, int value) { s.*member = value != 0; }};
}

std::vector<Setting> further_table() {
  using S = Settings;
  using G = Guards;
  std::vector<Setting> all = {
      integer("max_entries", &S::max_entries, 0, kit::Entries::size_max,
              "entries of a server's log, at most; 0: no logs"),
      integer("max_transfers", &S::max_transfers, 0, 7,
              "transfers of leadership in one behaviour, at most"),
      part("pre_vote", &S::pre_vote,
           "a server asks whether it would be elected before it enters a new term"),
      part("check_quorum", &S::check_quorum,
           "a leader that does not hear from a quorum steps down"),
      part("sticky_votes", &S::sticky_votes,
           "whoever hears a leader ignores requests for votes, but those of a transfer's target"),
      part("close_calls", &S::close_calls,
           "a vote belongs to the call that asked for it, and a new term closes the old calls"),
      guard("guards.keep_vote_after_candidacy", &G::keep_vote_after_candidacy,
            "following a leader does not erase the vote of a former candidate"),
      guard("guards.step_down_on_request", &G::step_down_on_request,
            "a leader that is asked for a vote in a higher term ceases to lead"),
      guard("guards.persist_together", &G::persist_together,
            "a new term and the vote in it are written at once"),
      choice_of_guard("guards.check_log", &G::check_log,
                      {"up-to-date", "none", "last-term", "last-index"},
                      "whom one votes for, by the logs of both"),
      guard("guards.check_log_on_repeat", &G::check_log_on_repeat,
            "logs are compared also where the vote on disk names the one who asks"),
      guard("guards.persist_log", &G::persist_log, "the log survives a crash"),
      guard("guards.check_prev", &G::check_prev,
            "entries are taken only after the entry that precedes them at the leader"),
      choice_of_guard("guards.truncate_rule", &G::truncate_rule, {"conflict", "always", "never"},
                      "which of its entries a follower gives up for those of a leader"),
      guard("guards.check_reply_term", &G::check_reply_term,
            "a leader takes answers of its own term only"),
      guard("guards.commit_own_term", &G::commit_own_term,
            "a leader counts the copies only of entries of its own term"),
      guard("guards.pre_vote_keeps_vote", &G::pre_vote_keeps_vote,
            "becoming pre-candidate does not erase one's vote"),
      guard("guards.pre_vote_reply_is_no_vote", &G::pre_vote_reply_is_no_vote,
            "a candidate does not take the answers to its pre-vote for votes"),
      guard("guards.pre_vote_tells_term", &G::pre_vote_tells_term,
            "a server whose pre-vote is denied takes over a later term of the one who denies"),
      guard("guards.keep_vote_on_step_down", &G::keep_vote_on_step_down,
            "a leader that steps down by itself keeps its vote"),
      guard("guards.transferee_votes_once", &G::transferee_votes_once,
            "the target of a transfer gets no vote that was given to another"),
  };
  for (Setting& setting : all) setting.is_optional = true;  // old files have none of them
  const auto belong = [&](std::string_view part, std::initializer_list<std::string_view> keys) {
    for (Setting& setting : all) {
      if (std::find(keys.begin(), keys.end(), setting.key) != keys.end()) setting.belongs_to = part;
    }
  };
  belong("max_entries",
         {"guards.persist_together", "guards.check_log", "guards.check_log_on_repeat",
          "guards.persist_log", "guards.check_prev", "guards.truncate_rule",
          "guards.check_reply_term", "guards.commit_own_term"});
  belong("pre_vote", {"guards.keep_vote_after_candidacy", "guards.pre_vote_keeps_vote",
                      "guards.pre_vote_reply_is_no_vote", "guards.pre_vote_tells_term"});
  belong("check_quorum", {"guards.keep_vote_on_step_down"});
  belong("max_transfers", {"guards.transferee_votes_once"});
  return all;
}

std::vector<Setting> make_table() {
  using S = Settings;
  using G = Guards;
  return {
      integer("servers", &S::servers, 1, servers_max, "how many servers, n1 to nN"),
      integer("max_term", &S::max_term, 1, terms_max, "no timeout at this term"),
      integer("max_crashes", &S::max_crashes, 0, 7, "crashes in one behaviour, at most"),
      integer("max_cuts", &S::max_cuts, 0, 7, "changes that fail a link, at most"),
      choice("network", &S::network, {"duplicating", "at-most-once", "rpc", "fifo"},
             kit::network_sentence),
      {kit::max_queue_setting(), [](const S& s) { return s.max_queue; },
       [](S& s, int value) { s.max_queue = value; }},
      choice("cut", &S::cut, {"groups", "links"},
             "a partition into groups, or one direction of one link at a time"),
      choice("cut_messages", &S::cut_messages, {"lost", "held"},
             "what a failed link does to its messages"),
      choice("timeouts", &S::timeouts, {"any", "suspect"},
             "at any moment, or only where no live leader is connected"),
      guard("guards.wait_for_quorum", &G::wait_for_quorum,
            "a candidate leads only with a quorum of votes"),
      quorum_guard(),
      guard("guards.vote_once_per_term", &G::vote_once_per_term, "one vote per server and term"),
      guard("guards.persist_vote", &G::persist_vote, "the vote survives a crash"),
      guard("guards.persist_term", &G::persist_term, "the term survives a crash"),
      guard("guards.clear_votes", &G::clear_votes, "votes of an earlier candidacy are forgotten"),
      guard("guards.check_vote_term", &G::check_vote_term,
            "a vote counts only in the term it was given for"),
      guard("guards.count_only_grants", &G::count_only_grants, "a denial is not a vote"),
      guard("guards.count_voters_once", &G::count_voters_once,
            "votes are a set of voters, not a counter"),
      guard("guards.recheck_before_leading", &G::recheck_before_leading,
            "still candidate, and in the same term, when the quorum is reached"),
      guard("guards.step_down_on_higher_term", &G::step_down_on_higher_term,
            "a reply with a higher term makes one a follower of that term"),
      guard("guards.check_heartbeat_term", &G::check_heartbeat_term,
            "a heartbeat of an earlier term is rejected"),
      guard("guards.keep_vote_within_term", &G::keep_vote_within_term,
            "following a leader of the same term does not erase one's vote"),
  };
}

}  // namespace

std::span<const Setting> full_table() {
  static const std::vector<Setting> table = [] {
    std::vector<Setting> all = make_table();
    for (Setting& setting : mitigation_table()) all.push_back(std::move(setting));
    for (Setting& setting : further_table()) all.push_back(std::move(setting));
    all.push_back({kit::terms_setting(),
                   [](const Settings& s) { return static_cast<int>(s.terms); },
                   [](Settings& s, int value) { s.terms = static_cast<Terms>(value); }});
    all.push_back({kit::max_lag_setting(), [](const Settings& s) { return s.max_lag; },
                   [](Settings& s, int value) { s.max_lag = value; }});
    all.push_back({kit::max_losses_setting(), [](const Settings& s) { return s.max_losses; },
                   [](Settings& s, int value) { s.max_losses = value; }});
    for (Setting& setting : all) setting.usual = setting.get({});
    return all;
  }();
  return table;
}

std::span<const Setting> setting_table() {
  static const std::size_t own = make_table().size() + mitigation_table().size();
  return full_table().first(own);
}

std::span<const Setting> settings_beside_election() {
  static const std::size_t further = further_table().size();
  return full_table().subspan(setting_table().size(), further);
}

bool is_full(const Settings& settings) {
  const auto rows = settings_beside_election();
  return std::any_of(rows.begin(), rows.end(),
                     [&](const Setting& row) { return row.get(settings) != row.usual; });
}

SettingTable plain_table() {
  static const std::vector<scrutineer::Setting> rows(full_table().begin(), full_table().end());
  return rows;
}

scrutineer::Settings values_of(const Settings& settings) {
  scrutineer::Settings values(plain_table());
  for (std::size_t k = 0; k < plain_table().size(); ++k) {
    values.set(plain_table()[k], full_table()[k].get(settings));
  }
  return values;
}

Settings settings_of(const scrutineer::Settings& values) {
  Settings settings;
  for (std::size_t k = 0; k < plain_table().size(); ++k) {
    full_table()[k].set(settings, values.get(plain_table()[k]));
  }
  if (std::exchange(settings.max_lag, 0) > 0) {
    settings.terms = Terms::relative;
    settings.max_term = kit::span_of(values);
  }
  return settings;
}

const Setting* find_setting(std::string_view key) {
  const scrutineer::Setting* const row = scrutineer::find_setting(plain_table(), key);
  return row == nullptr ? nullptr
                        : &full_table()[static_cast<std::size_t>(row - plain_table().data())];
}

const Setting& setting_named(std::string_view key) {
  (void)scrutineer::setting_named(plain_table(), key);  // which throws
  return *find_setting(key);
}

void assign(Settings& settings, const Setting& setting, long long value) {
  setting.set(settings, checked_value(setting, value));
}

void assign_text(Settings& settings, std::string_view key, std::string_view text) {
  const Setting& setting = setting_named(key);
  setting.set(settings, value_of_text(setting, text));
}

std::string value_text(const Setting& setting, const Settings& settings) {
  return scrutineer::value_text(setting, setting.get(settings));
}

std::string differences_from_default(const Settings& settings) {
  return differences(values_of(settings), values_of({}));
}

}  // namespace scrutineer::raft
