// Scrutineer's wire for C: the loop of requests, on jansson. A program includes this file before
// any other, defines the four functions that are declared below, and calls wire_serve().
//
// A node must not read a clock, random numbers or anything else outside itself. It may print:
// that goes to standard error. A failed assert() ends the program, which counts as a panic.
#ifndef _POSIX_C_SOURCE
#define _POSIX_C_SOURCE 200809L
#endif

#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jansson.h>

// Nodes are numbered from 1 to wire_node_count(), and 0 is nobody. The functions only borrow their
// arguments. jansson's integers are signed, so write a number of 64 unsigned bits as a string.

// Throws away the node, if there is one, and starts node `id`. `disk` is NULL at a first start.
static void node_start(int id, json_t* disk);
// One of the inputs of the last report happens.
static void node_input(const char* name);
// A message arrives.
static void node_deliver(int src, json_t* body);
// Returns a new object with `state`, `view` and `inputs`. Must change nothing: replays skip it.
// A node that never calls wire_store may add `disk` instead, and then adds it to every report.
static json_t* node_report(void);

static struct {
  json_t* hello;     // the program's answer to hello
  json_t* greeting;  // the last request hello
  json_t* disk;      // what would survive a crash, or NULL
  json_t* sent;      // the messages of this step
  json_t* torn;      // its crash points
  json_t* bound;     // what the adapter has cut in it, or NULL
  json_t* panic;     // why this step has failed, or NULL
  json_t* note;      // what a trace shows at this step, or NULL
  json_t* places;    // the notes that have one, or NULL
  int choice;        // the other way that the request asks for, or 0
  int choices;       // how many other ways this step has so far
  bool is_replay;
  bool has_stored;  // in this step
  bool uses_store;  // since the start
} wire;

enum { wire_crash_points_max = 15 };

static inline int wire_node_count(void) {
  return (int)json_array_size(json_object_get(wire.greeting, "nodes"));
}

// Returns a new reference to the name of a node, or JSON's null for nobody.
static inline json_t* wire_name(int id) {
  if (id == 0) return json_null();
  return json_incref(json_array_get(json_object_get(wire.greeting, "nodes"), (size_t)id - 1));
}

static inline int wire_id(json_t* name) {
  json_t* nodes = json_object_get(wire.greeting, "nodes");
  for (size_t i = 0; i < json_array_size(nodes); i++) {
    if (json_equal(name, json_array_get(nodes, i))) return (int)i + 1;
  }
  return 0;
}

// Returns 0 if the member is absent.
static inline json_int_t wire_number(json_t* object, const char* name) {
  return json_integer_value(json_object_get(object, name));
}

static inline bool wire_has_type(json_t* object, const char* type) {
  const char* text = json_string_value(json_object_get(object, "type"));
  return text != NULL && strcmp(text, type) == 0;
}

// Returns the value of a setting that the program's hello declares. The reference is borrowed.
static inline json_t* wire_setting(const char* name) {
  json_t* given = json_object_get(json_object_get(wire.greeting, "settings"), name);
  json_t* declared = json_object_get(json_object_get(wire.hello, "settings"), name);
  return given != NULL ? given : json_object_get(declared, "default");
}

static inline void wire_require(bool is_true, const char* complaint) {
  if (is_true) return;
  fprintf(stderr, "%s\n", complaint);
  exit(EXIT_FAILURE);
}

// Makes this step a failure. The program goes on, and the checker starts a new node next.
static inline void wire_panic(const char* text) {
  if (wire.panic == NULL) wire.panic = json_string(text);
}

// Takes over the reference to `body`.
static inline void wire_send(int dest, json_t* body) {
  json_t* message = json_pack("{s:o, s:o}", "dest", wire_name(dest), "body", body);
  wire_require(message != NULL, "wire_send: the receiver is unknown, or the body is NULL");
  json_array_append_new(wire.sent, message);
}

// Lets a crash come here, inside a step, with what has been sent so far. Takes over the reference
// to `disk`, which is what would survive: wire_crash_point(wire_load()).
static inline void wire_crash_point(json_t* disk) {
  const int sent = (int)json_array_size(wire.sent);
  json_array_append_new(wire.torn, json_pack("{s:i, s:o?}", "sent", sent, "disk", disk));
}

static inline void wire_join(json_t** joined, const char* text) {
  const char* known = json_string_value(*joined);
  json_t* all = known == NULL ? json_string(text) : json_sprintf("%s; %s", known, text);
  json_decref(*joined);
  *joined = all;
}

// Says that the adapter has cut something in this step. The report quotes it as a remark.
static inline void wire_bound(const char* text) {
  const char* known = json_string_value(wire.bound);
  if (known == NULL || strstr(known, text) == NULL) wire_join(&wire.bound, text);
}

// Gives a trace a text to show at this step, such as the timer that fired.
static inline void wire_note(const char* text) { wire_join(&wire.note, text); }

// A note on a line of your code, such as __FILE__, __LINE__. A finding that blames this step shows
// that line's source.
static inline void wire_note_at(const char* text, const char* file, int line) {
  if (wire.places == NULL) wire.places = json_pack("[s]", "");  // the other notes come first
  json_array_append_new(wire.places,
                        json_pack("{ss ss si}", "text", text, "file", file, "line", line));
}

// Returns a number from 0 to n-1, where 0 is the usual way. Scrutineer tries the other numbers too,
// but for only one call in a step.
static inline int wire_choose(int n) {
  if (n < 1) {
    wire_panic("wire_choose: n must be at least 1");
    return 0;
  }
  const int way = wire.choice - wire.choices;
  wire.choices += n - 1;
  return way > 0 && way < n ? way : 0;
}

// Writes a line to standard error, which traces show. It saves the time in a replay.
__attribute__((format(printf, 1, 2))) static inline void wire_log(const char* format, ...) {
  if (wire.is_replay) return;
  va_list values;
  va_start(values, format);
  vfprintf(stderr, format, values);
  va_end(values);
  fputc('\n', stderr);
}

// Returns a new copy of what wire_store wrote, or NULL if the disk is empty.
static inline json_t* wire_load(void) { return json_deep_copy(wire.disk); }

static inline void wire_set_disk(json_t* value) {
  json_decref(wire.disk);
  wire.disk = json_is_null(value) ? NULL : json_deep_copy(value);  // the node may change its own
}

// Replaces the disk, and takes over the reference to `value`. If the step has already sent or
// stored something, a crash may come just before this write.
static inline void wire_store(json_t* value) {
  wire_require(value != NULL, "wire_store: the value is NULL; json_null() empties the disk");
  if (wire.has_stored || json_array_size(wire.sent) > 0) {
    if (json_array_size(wire.torn) < wire_crash_points_max) {
      wire_crash_point(wire_load());
    } else {
      wire_bound("a step has only its first 15 crash points");
    }
  }
  wire_set_disk(value);
  wire.has_stored = wire.uses_store = true;
  json_decref(value);
}

static inline json_t* wire_answer(json_t* request) {
  if (wire_has_type(request, "hello")) {
    json_decref(wire.greeting);
    wire.greeting = json_incref(request);
    return json_incref(wire.hello);
  }
  json_array_clear(wire.sent);
  json_array_clear(wire.torn);
  json_decref(wire.bound);
  json_decref(wire.note);
  json_decref(wire.places);
  wire.bound = wire.note = wire.places = NULL;
  wire.has_stored = false;
  wire.choice = (int)wire_number(request, "choice");
  wire.choices = 0;
  wire.is_replay = json_is_true(json_object_get(request, "replay"));
  if (wire_has_type(request, "start")) {
    json_t* disk = json_object_get(request, "disk");
    wire_set_disk(disk);
    wire.uses_store = false;
    node_start(wire_id(json_object_get(request, "node")), json_is_null(disk) ? NULL : disk);
  } else if (wire_has_type(request, "input")) {
    const char* name = json_string_value(json_object_get(request, "name"));
    wire_require(name != NULL, "an input has no name");
    node_input(name);
  } else {
    wire_require(wire_has_type(request, "deliver"), "a line of the input is not a request");
    node_deliver(wire_id(json_object_get(request, "src")), json_object_get(request, "body"));
  }
  if (wire.panic != NULL) {
    json_t* answer = json_pack("{s:o}", "panic", wire.panic);
    wire.panic = NULL;
    return answer;
  }
  if (wire.is_replay) return json_object();
  json_t* answer = node_report();
  wire_require(json_is_object(answer), "node_report() did not return an object");
  const bool has_disk = json_object_get(answer, "disk") != NULL;
  wire_require(!has_disk || !wire.uses_store, "node_report() returns a disk; wire_store has one");
  if (!has_disk && wire.disk != NULL) json_object_set(answer, "disk", wire.disk);
  json_object_set(answer, "send", wire.sent);
  if (json_array_size(wire.torn) > 0) json_object_set(answer, "crash_points", wire.torn);
  if (wire.bound != NULL) json_object_set(answer, "bound", wire.bound);
  if (wire.note != NULL) json_object_set(answer, "note", wire.note);
  if (wire.places != NULL) {
    if (wire.note != NULL) json_array_set(wire.places, 0, wire.note);
    json_object_set(answer, "note", wire.places);
  }
  if (wire.choices > 0) json_object_set_new(answer, "choices", json_integer(wire.choices));
  return answer;
}

// Answers requests until the input ends, and returns the exit status. `hello` is JSON text with the
// program's name; it may declare `settings` and `usual` bounds. `assumes` lists what the adapter
// leaves out: ["no send fails"]. `hides` lists the members of bodies that traces do not show.
static inline int wire_serve(const char* hello) {
  FILE* answers = fdopen(dup(STDOUT_FILENO), "w");
  dup2(STDERR_FILENO, STDOUT_FILENO);
  wire.sent = json_array();
  wire.torn = json_array();
  wire.hello = json_loads(hello, 0, NULL);
  wire_require(json_is_object(wire.hello), "wire_serve: hello is not a JSON object");
  json_object_set_new(wire.hello, "version", json_integer(1));
  char* line = NULL;
  size_t capacity = 0;
  while (getline(&line, &capacity, stdin) > 0) {
    json_t* request = json_loads(line, JSON_ALLOW_NUL, NULL);
    json_t* answer = wire_answer(request);
    fflush(stdout);  // the log of a step must come before its answer
    json_dumpf(answer, answers, JSON_COMPACT);
    fputc('\n', answers);
    fflush(answers);
    json_decref(answer);
    json_decref(request);
  }
  free(line);
  return EXIT_SUCCESS;
}
