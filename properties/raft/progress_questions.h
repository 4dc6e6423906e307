// What engineers ask about the progress of Raft's elections, by the names that they have for it.
// `docs/progress.md` has each as a formula.
#pragma once

#include <array>
#include <string_view>

#include "properties/future_question.h"

namespace scrutineer::raft {

/// Of links that fail one by one; elsewhere it would ask nothing new.
inline constexpr std::string_view despite_partial_partition = "leader_despite_partial_partition";

inline constexpr std::array<NamedQuestion, 7> progress_questions = {{
    {"leader_possible", "always possible: leader_followed",
     "whatever has happened, there is still a way to a leader", "databendlabs/openraft#1796"},
    {"leader_possible_now", "possible without repairs: leader_followed",
     "while a majority is connected, there is a way to a leader without repairs",
     "etcd-io/etcd#8243"},
    {"leader_possible_soon", "always possible within 10 steps: leader_followed",
     "whatever has happened, there is a way to a leader", "Raft paper, section 9.3"},
    {"leader_stays", "settles: leader_followed",
     "once nothing fails any more, somebody is elected and leads for good",
     "Raft paper, section 5.6"},
    {"leader_eventually", "again and again: leader_followed",
     "once nothing fails any more, there is a leader again and again", "Raft paper, section 5.2"},
    {"stale_leader_goes", "again and again: n1_gives_way",
     "once nothing fails any more, a leader whose requests are refused with a later term ceases to "
     "lead",
     "Raft paper, section 5.1"},
    {despite_partial_partition, "settles if fast and chance and mutual: leader_followed",
     "somebody is elected and leads for good, though some servers cannot hear each other",
     "Cloudflare's incident of 2 November 2020"},
}};

}  // namespace scrutineer::raft
