// A leader election as a node program. Replace `node` and the functions after it by your own code.
// It needs jansson (Debian: libjansson-dev).
//
//   cc node.c -ljansson -o node && scrutineer check --node ./node --set max_crashes=1

#include "wire.h"

// One node: it votes once in each term, and leads when a majority has voted for it.
static struct node {
  int id;
  enum role { follower, candidate, leader } role;
  int term;
  int voted_for;
  int votes;  // one bit for each voter
} node;

static void send_to(int dest, const char* type) {
  wire_send(dest, json_pack("{s:s, s:i}", "type", type, "term", node.term));
}

// Writes what survives a crash. Store 0 for the vote, and the check finds two leaders.
static void save(void) {
  wire_store(json_pack("{s:i, s:i}", "term", node.term, "voted_for", node.voted_for));
}

static void count_vote(int voter) {
  node.votes |= 1 << voter;
  if (__builtin_popcount((unsigned)node.votes) > wire_node_count() / 2) {
    node.role = leader;
    node.votes = 0;
  }
}

static void node_start(int id, json_t* disk) {
  node = (struct node){.id = id, .role = follower, .term = (int)wire_number(disk, "term")};
  node.voted_for = (int)wire_number(disk, "voted_for");
}

static void node_input(const char* name) {
  (void)name;  // the only input is the election's timeout
  node = (struct node){node.id, candidate, .term = node.term + 1, .voted_for = node.id};
  save();
  for (int other = 1; other <= wire_node_count(); other++) {
    if (other != node.id) send_to(other, "RequestVote");
  }
  count_vote(node.id);
}

static void node_deliver(int src, json_t* body) {
  const int term = (int)wire_number(body, "term");
  if (term > node.term) {
    node = (struct node){.id = node.id, .role = follower, .term = term};
    save();
  }
  if (term < node.term) return;
  if (wire_has_type(body, "RequestVote") && (node.voted_for == 0 || node.voted_for == src)) {
    node.voted_for = src;
    save();
    send_to(src, "Vote");
  } else if (wire_has_type(body, "Vote") && node.role == candidate) {
    count_vote(src);
  }
}

static json_t* node_report(void) {
  static const char* const roles[] = {"follower", "candidate", "leader"};
  // Everything that decides what the node does next.
  json_t* state = json_pack("{s:i, s:i, s:i, s:i}", "role", node.role, "term", node.term,
                            "voted_for", node.voted_for, "votes", node.votes);
  // What properties and traces see.
  json_t* view = json_pack("{s:s, s:i, s:o}", "role", roles[node.role], "term", node.term,
                           "voted_for", wire_name(node.voted_for));
  // What can happen now without a message.
  json_t* inputs = node.role == leader ? json_array() : json_pack("[s]", "timeout");
  return json_pack("{s:o, s:o, s:o}", "state", state, "view", view, "inputs", inputs);
}

int main(void) { return wire_serve("{\"name\": \"my-election\"}"); }
