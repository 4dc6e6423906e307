// A node program for the tests of adapters/c/wire.h in node_examples.sh.

#include "wire.h"

static bool reports_disk;

static void node_start(int id, json_t* disk) { (void)id, (void)disk; }
static void node_deliver(int src, json_t* body) { (void)src, (void)body; }
static json_t* node_report(void) {
  return reports_disk ? json_pack("{s:s}", "disk", "reported") : json_object();
}

static void node_input(const char* name) {
  reports_disk = strcmp(name, "report") == 0;
  if (strcmp(name, "cut") != 0) return;
  wire_bound("a full queue");
  wire_bound("a long log");
  wire_bound("a full queue");
}

int main(void) { return wire_serve("{\"name\": \"test\", \"assumes\": [\"no send fails\"]}"); }
