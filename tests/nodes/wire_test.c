// A node program for the tests of examples/nodes/wire/wire.h in node_examples.sh.

#include "wire.h"

static void node_start(int id, json_t* disk) { (void)id, (void)disk; }
static void node_deliver(int src, json_t* body) { (void)src, (void)body; }
static json_t* node_report(void) { return json_object(); }

static void node_input(const char* name) {
  if (strcmp(name, "cut") != 0) return;
  wire_bound("a full queue");
  wire_bound("a long log");
  wire_bound("a full queue");
}

int main(void) { return wire_serve("{\"name\": \"test\", \"assumes\": [\"no send fails\"]}"); }
