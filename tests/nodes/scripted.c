// The C node of same_words_test.py. Each word of an input names a function of the library.

#include "wire.h"

static void run_word(const char* word) {
  if (strcmp(word, "send") == 0) {
    wire_send(2, json_pack("{s:s}", "type", "Ping"));
  } else if (strcmp(word, "store") == 0) {
    json_t* count = wire_load();
    wire_store(json_integer(json_integer_value(count) + 1));
    json_decref(count);
  } else if (strcmp(word, "crash_point") == 0) {
    wire_crash_point(wire_load());
  } else if (strcmp(word, "bound") == 0) {
    wire_bound("cut");
  } else if (strcmp(word, "place") == 0) {
    wire_note_at("here", "node.txt", 7);
  } else if (strncmp(word, "choose=", 7) == 0) {
    json_t* digits = wire_load();
    wire_store(json_integer(json_integer_value(digits) * 10 + wire_choose(atoi(word + 7))));
    json_decref(digits);
  } else if (strcmp(word, "log") == 0) {
    wire_log("logged %d", 1);
  } else if (strcmp(word, "print") == 0) {
    puts("printed");
  } else {
    wire_note(word);
  }
}

static void node_input(const char* name) {
  char word[32];
  for (int length = 0; sscanf(name, "%31s%n", word, &length) == 1; name += length) run_word(word);
}

static void node_deliver(int src, json_t* body) {
  wire_send(src, json_incref(body));
  wire_store(json_incref(body));
}

static void node_start(int id, json_t* disk) { (void)id, (void)disk; }
static json_t* node_report(void) { return json_object(); }

int main(void) {
  return wire_serve(
      "{\"name\": \"scripted\", \"assumes\": [\"no send fails\"], \"hides\": [\"id\"]}");
}
