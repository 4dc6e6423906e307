// C-Raft, unchanged, as a node program. The adapter is its `struct raft_io`: clock, random numbers,
// network and disk. Each log begins with the first configuration, which has term 1. The first
// election is therefore that of term 2, and the first write has index 2. All writes are the same
// empty command, so the disk and the messages need only the terms of the entries.

#include "../wire/wire.h"

#include <limits.h>

#include <raft.h>

// An input moves the clock on by one of these. A million heartbeats fit into one timeout, so the
// readings of the clock need not be part of the state.
enum { heartbeat_ms = 1, timeout_ms = 1000000, sends_max = 64 };

static struct node {
  struct raft raft;
  struct raft_io io;
  struct raft_transfer transfer;
  raft_io_tick_cb tick;
  raft_io_recv_cb receive;
  raft_time now;
  raft_term stored_term;
  raft_id stored_vote;
  json_t* stored_log;
  struct raft_io_append* append;  // the write that completes at the end of this step, or NULL
  json_t* appended;               // its entries
  bool has_stored;                // in this step
  struct raft_io_send* sends[sends_max];  // the library learns after the step that they have left
  int send_count;
} node;

static const char* address_of(int id) {
  return json_string_value(json_array_get(json_object_get(wire.greeting, "nodes"), id - 1));
}

static bool has_writes(void) { return json_is_true(wire_setting("writes")); }

static json_t* pack(const struct raft_entry* entries, unsigned count) {
  json_t* terms = json_array();
  for (unsigned i = 0; i < count; i++) json_array_append_new(terms, json_integer(entries[i].term));
  return terms;
}

// Returns `count` entries that follow the index `after`. The library frees them, and expects them
// to share one batch of memory. The first entry of a log is known without `terms`.
static struct raft_entry* unpack(json_t* terms, size_t count, raft_index after) {
  if (count == 0) return NULL;
  struct raft_configuration all;
  raft_configuration_init(&all);
  for (int id = 1; id <= wire_node_count(); id++) {
    raft_configuration_add(&all, id, address_of(id), RAFT_VOTER);
  }
  struct raft_buffer batch;
  raft_configuration_encode(&all, &batch);
  raft_configuration_close(&all);
  struct raft_entry* entries = raft_malloc(count * sizeof *entries);
  for (size_t i = 0; i < count; i++) {
    const raft_term term = json_integer_value(json_array_get(terms, i));
    entries[i] = (struct raft_entry){term, RAFT_COMMAND, {batch.base, 0}, batch.base};
  }
  if (after == 0) entries[0] = (struct raft_entry){1, RAFT_CHANGE, batch, batch.base};
  return entries;
}

// ---- messages

static const char* const types[] = {[RAFT_IO_APPEND_ENTRIES] = "AppendEntries",
                                    [RAFT_IO_APPEND_ENTRIES_RESULT] = "AppendEntriesResult",
                                    [RAFT_IO_REQUEST_VOTE] = "RequestVote",
                                    [RAFT_IO_REQUEST_VOTE_RESULT] = "RequestVoteResult",
                                    [RAFT_IO_INSTALL_SNAPSHOT] = "InstallSnapshot",
                                    [RAFT_IO_TIMEOUT_NOW] = "TimeoutNow"};

// Copies the members of a message to `body` or from it. A zero is left out, to keep traces short.
static void copy_members(struct raft_message* m, json_t* body, bool is_sending) {
#define COPY(part, name)                                    \
  if (!is_sending) m->part.name = wire_number(body, #name); \
  if (is_sending && m->part.name != 0) json_object_set_new(body, #name, json_integer(m->part.name))
  if (m->type == RAFT_IO_REQUEST_VOTE) {
    COPY(request_vote, term);
    COPY(request_vote, last_log_index);
    COPY(request_vote, last_log_term);
    COPY(request_vote, disrupt_leader);
    COPY(request_vote, pre_vote);
    if (!is_sending) m->request_vote.candidate_id = m->server_id;
  } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
    COPY(request_vote_result, term);
    COPY(request_vote_result, vote_granted);
    COPY(request_vote_result, pre_vote);  // 1 is true, 2 is false
  } else if (m->type == RAFT_IO_APPEND_ENTRIES) {
    COPY(append_entries, term);
    COPY(append_entries, prev_log_index);
    COPY(append_entries, prev_log_term);
    COPY(append_entries, leader_commit);
    COPY(append_entries, n_entries);
    struct raft_append_entries* a = &m->append_entries;
    if (!is_sending) {
      a->entries = unpack(json_object_get(body, "entry_terms"), a->n_entries, a->prev_log_index);
    } else if (a->n_entries > 0 && has_writes()) {
      json_object_set_new(body, "entry_terms", pack(a->entries, a->n_entries));
    }
  } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
    COPY(append_entries_result, term);
    COPY(append_entries_result, rejected);
    COPY(append_entries_result, last_log_index);
  } else {
    wire_require(m->type == RAFT_IO_TIMEOUT_NOW, "the adapter does not know this message");
    COPY(timeout_now, term);
    COPY(timeout_now, last_log_index);
    COPY(timeout_now, last_log_term);
  }
}

// ---- struct raft_io. The functions for snapshots are never called.

#pragma GCC diagnostic ignored "-Wunused-parameter"

static int io_init(struct raft_io* io, raft_id id, const char* address) { return 0; }
static void io_close(struct raft_io* io, raft_io_close_cb done) { done(io); }
static raft_time io_time(struct raft_io* io) { return node.now; }
static int io_random(struct raft_io* io, int min, int max) { return min; }

static int io_load(struct raft_io* io, raft_term* term, raft_id* vote,
                   struct raft_snapshot** snapshot, raft_index* first, struct raft_entry** entries,
                   size_t* count) {
  *term = node.stored_term;
  *vote = node.stored_vote;
  *snapshot = NULL;
  *first = 1;
  *count = json_array_size(node.stored_log);
  *entries = unpack(node.stored_log, *count, 0);
  return 0;
}

static int io_start(struct raft_io* io, unsigned ms, raft_io_tick_cb tick, raft_io_recv_cb recv) {
  node.tick = tick;
  node.receive = recv;
  return 0;
}

static json_t* stored(void) {
  json_t* disk =
      json_pack("{s:i, s:i}", "term", (int)node.stored_term, "vote", (int)node.stored_vote);
  if (has_writes()) json_object_set_new(disk, "log", json_copy(node.stored_log));
  return disk;
}

// Each call of the library is a write of its own, so a crash may come between two of them.
static void begin_write(void) {
  if (node.has_stored) wire_crash_point(stored());
  node.has_stored = true;
}

static int store(raft_term term, raft_id vote) {
  begin_write();
  node.stored_term = term;
  node.stored_vote = vote;
  return 0;
}

// The contract of set_term is to store the term and no vote, in one write.
static int io_set_term(struct raft_io* io, raft_term term) { return store(term, 0); }
static int io_set_vote(struct raft_io* io, raft_id id) { return store(node.stored_term, id); }

static int io_truncate(struct raft_io* io, raft_index first) {
  begin_write();
  while (json_array_size(node.stored_log) >= first) json_array_remove(node.stored_log, first - 1);
  return 0;
}

static int io_append(struct raft_io* io, struct raft_io_append* request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done) {
  wire_require(node.append == NULL, "one step appends twice");
  request->cb = done;
  node.append = request;
  node.appended = pack(entries, count);
  return 0;
}

// A leader sends its entries while it writes them, so a crash may leave them only in the network.
static void finish_append(void) {
  if (node.has_stored || node.send_count > 0) wire_crash_point(stored());
  json_array_extend(node.stored_log, node.appended);
  json_decref(node.appended);
  struct raft_io_append* request = node.append;
  node.append = NULL;
  request->cb(request, 0);
}

static int io_send(struct raft_io* io, struct raft_io_send* request,
                   const struct raft_message* message, raft_io_send_cb done) {
  struct raft_message copy = *message;
  json_t* body = json_pack("{s:s}", "type", types[message->type]);
  copy_members(&copy, body, true);
  wire_send((int)message->server_id, body);
  wire_require(node.send_count < sends_max, "one step sends too many messages");
  request->cb = done;
  if (done != NULL) node.sends[node.send_count++] = request;
  return 0;
}

// ---- the client and the state machine

static int apply(struct raft_fsm* fsm, const struct raft_buffer* command, void** result) {
  *result = NULL;
  return 0;
}

static void end_request(struct raft_apply* request, int status, void* result) { free(request); }

static void propose(void) {
  const struct raft_buffer command = {NULL, 0};
  struct raft_apply* request = calloc(1, sizeof *request);
  wire_require(!raft_apply(&node.raft, request, &command, 1, end_request), node.raft.errmsg);
}

// ---- the wire

static void finish_step(void) {
  if (node.append != NULL) finish_append();
  for (int i = 0; i < node.send_count; i++) node.sends[i]->cb(node.sends[i], 0);
  node.send_count = 0;
  node.has_stored = false;
  if (node.raft.state == RAFT_UNAVAILABLE) wire_panic("the library has shut itself down");
}

static void node_start(int id, json_t* disk) {
  static struct raft_fsm machine = {.version = 1, .apply = apply};
  if (node.raft.id != 0) raft_close(&node.raft, NULL);
  json_decref(node.stored_log);
  json_t* log = json_object_get(disk, "log");
  node = (struct node){.now = timeout_ms,  // at time 0, a new leader would send no heartbeat
                       .stored_term = disk != NULL ? wire_number(disk, "term") : 1,
                       .stored_vote = wire_number(disk, "vote"),
                       .stored_log = log != NULL ? json_copy(log) : json_pack("[i]", 1)};
  node.io = (struct raft_io){.version = 1,
                             .init = io_init,
                             .close = io_close,
                             .load = io_load,
                             .start = io_start,
                             .set_term = io_set_term,
                             .set_vote = io_set_vote,
                             .send = io_send,
                             .append = io_append,
                             .truncate = io_truncate,
                             .time = io_time,
                             .random = io_random};
  wire_require(!raft_init(&node.raft, &node.io, &machine, id, address_of(id)), node.raft.errmsg);
  raft_set_election_timeout(&node.raft, timeout_ms);
  raft_set_heartbeat_timeout(&node.raft, heartbeat_ms);
  raft_set_snapshot_threshold(&node.raft, UINT_MAX);
  raft_set_pre_vote(&node.raft, json_is_true(wire_setting("pre_vote")));
  wire_require(!raft_start(&node.raft), node.raft.errmsg);
  finish_step();
}

// At a timeout a leader steps down unless it has heard from a majority, and a transfer expires.
static void node_input(const char* name) {
  if (strcmp(name, "transfer") == 0) {  // the library chooses the target
    wire_require(!raft_transfer(&node.raft, &node.transfer, 0, NULL), node.raft.errmsg);
  } else if (strcmp(name, "write") == 0) {
    propose();
  } else {
    node.now += strcmp(name, "heartbeat") == 0 ? heartbeat_ms : timeout_ms;
    node.tick(&node.io);
  }
  finish_step();
}

static void node_deliver(int src, json_t* body) {
  struct raft_message message = {.server_id = src, .server_address = address_of(src)};
  for (int type = RAFT_IO_APPEND_ENTRIES; type <= RAFT_IO_TIMEOUT_NOW; type++) {
    if (wire_has_type(body, types[type])) message.type = type;
  }
  copy_members(&message, body, false);
  // The library asserts this too, but Debian builds it without assertions. It would go on to damage
  // its own memory, and fail at the next start.
  if (message.type == RAFT_IO_APPEND_ENTRIES && node.raft.state == RAFT_LEADER &&
      message.append_entries.term == node.raft.current_term) {
    wire_panic("a leader has heard from another leader of its term");
    return;
  }
  node.receive(&node.io, &message);
  finish_step();
}

// Returns the members of `struct raft` that belong to its role.
static json_t* role_state(const struct raft* r) {
  if (r->state == RAFT_FOLLOWER) return wire_name((int)r->follower_state.current_leader.id);
  json_t* all = json_array();
  for (int i = 0; i < wire_node_count(); i++) {
    if (r->state == RAFT_CANDIDATE) {
      json_array_append_new(all, json_boolean(r->candidate_state.votes[i]));
    } else {
      const struct raft_progress* p = &r->leader_state.progress[i];
      json_array_append_new(all, json_pack("[i, i, i, b]", p->state, (int)p->next_index,
                                           (int)p->match_index, p->recent_recv));
    }
  }
  if (r->state == RAFT_LEADER) return json_pack("{s:o}", "progress", all);
  return json_pack("{s:o, s:b, s:b}", "votes", all, "disrupt_leader",
                   r->candidate_state.disrupt_leader, "in_pre_vote",
                   r->candidate_state.in_pre_vote);
}

// Returns the log that the library has in memory, where it is a ring.
static json_t* log_view(const struct raft_log* log) {
  json_t* all = json_array();
  for (size_t i = log->front; i != log->back; i = (i + 1) % log->size) {
    const struct raft_entry* entry = &log->entries[i];
    json_array_append_new(all, json_pack("{s:i, s:s}", "term", (int)entry->term, "value",
                                         entry->type == RAFT_CHANGE ? "members" : "write"));
  }
  return all;
}

static json_t* node_report(void) {
  static const char* const roles[] = {"unavailable", "follower", "candidate", "leader"};
  const struct raft* r = &node.raft;
  json_t* view = json_pack("{s:s, s:i, s:o, s:o}", "role", roles[r->state], "term",
                           (int)r->current_term, "voted_for", wire_name((int)r->voted_for),
                           "transfer_to", wire_name(r->transfer ? (int)r->transfer->id : 0));
  json_t* state = json_pack("{s:O, s:o, s:i, s:b}", "view", view, "of_role", role_state(r),
                            "commit", (int)r->commit_index, "has_sent_timeout_now",
                            r->transfer != NULL && r->transfer->send.data != NULL);
  json_t* inputs = json_pack("[s]", "timeout");
  if (r->state == RAFT_LEADER) json_array_append_new(inputs, json_string("heartbeat"));
  if (r->state == RAFT_LEADER && r->transfer == NULL && wire_node_count() > 1 &&
      json_is_true(wire_setting("transfer"))) {
    json_array_append_new(inputs, json_string("transfer"));
  }
  if (has_writes()) {
    json_object_set_new(view, "log", log_view(&r->log));
    json_object_set_new(view, "commit", json_integer(r->commit_index));
    json_object_set_new(state, "last_stored", json_integer(r->last_stored));
    json_object_set_new(state, "last_applied", json_integer(r->last_applied));
    json_object_set_new(state, "disk", stored());
    // The library refuses a write during a transfer.
    if (r->state == RAFT_LEADER && r->transfer == NULL) {
      json_array_append_new(inputs, json_string("write"));
    }
  }
  return json_pack("{s:o, s:o, s:o, s:o}", "state", state, "view", view, "inputs", inputs, "disk",
                   stored());
}

int main(void) {
  return wire_serve(
      "{\"name\": \"c-raft\", \"sentence\": \"C-Raft's election\", \"usual\": {\"max_term\": 3},"
      " \"assumes\": ["
      "  \"no member changes, no snapshot is taken, and clients write only with writes=true\","
      "  \"no write or send fails, and each completes within its step\","
      "  \"a transfer expires at its server's next timeout, and only then\","
      "  \"the readings of the clock, which the state leaves out, do not matter\"],"
      " \"settings\": {"
      "  \"transfer\": {\"default\": false, \"sentence\": \"a leader may hand over its role\"},"
      "  \"writes\": {\"default\": false, \"sentence\": \"a client may write at a leader\"},"
      "  \"pre_vote\": {\"default\": false, \"sentence\": \"a trial election comes first\"}}}");
}
