#include "audit/model/hypotheses.h"

namespace scrutineer::audit {

void Hypotheses::believe(raft::Role role, std::int64_t its_term, ServerId vote) {
  ModelServer server;
  server.role = role;
  if (role == raft::Role::candidate) server.votes.insert(me_);
  servers.clear();
  for (int id = 0; id <= count_; ++id) {
    if (vote != no_server && id != vote) continue;
    server.voted_for = static_cast<std::uint8_t>(id);
    servers.push_back(server);
  }
  term = its_term;
  raised_to = unknown;
}

}  // namespace scrutineer::audit
