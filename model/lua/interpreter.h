// A protocol file that runs under one configuration.
//
// The file runs anew for each configuration, since its text may speak of `servers` or of a setting.
// Its functions see no file, no clock and no random number, and cannot keep anything: see
// `prelude.lua`. What can go wrong in them is a kit::RuleFault, with the line and its text.
//
// Lua reports errors by a jump that skips destructors. So nothing of ours runs inside of a call but
// `note_place` and `note_line`, which have none.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include <lua.hpp>

#include "model/lua/rewriting.h"

namespace scrutineer::script {

/// A protocol file as it was read.
struct Script {
  Places places;
  std::string text;
  Rewritten rewritten;
};
/// A text after that of the file. Errors in it begin with `called`.
struct AddedText {
  std::string text;
  std::string called;
};
/// Throws kit::RuleFault for a text that is no Lua, or that cannot be a protocol.
[[nodiscard]] std::shared_ptr<const Script> read_script(std::string file, std::string text,
                                                        std::span<const AddedText> more = {});

struct Configuration {
  int servers = 1;
  int max_term = 1;
  std::vector<std::string> guards_off;
  std::map<std::string, int> settings;  // those that are not given are as usual
  int named = 0;                        // how many nodes have names, if that is more than there are
};

/// One thread at a time.
class Interpreter {
 public:
  /// Throws kit::RuleFault.
  Interpreter(std::shared_ptr<const Script> script, const Configuration& configuration);
  Interpreter(const Interpreter&) = delete;
  Interpreter& operator=(const Interpreter&) = delete;
  ~Interpreter();

  [[nodiscard]] const Script& script() const { return *script_; }
  /// For what is passed to calls, and for their results: from the top of its stack on.
  [[nodiscard]] lua_State* state() const { return state_; }

  /// Pushes the value of this name from the table that the prelude returns.
  void push(const char* name) const;
  /// Calls the function below its arguments. Returns whether there is a result: there is none, and
  /// nothing on the stack, where the event is not possible. Throws kit::RuleFault.
  bool call(int arguments, int results);
  /// Whether a new interpreter should take its place. The prelude keeps every value that it has
  /// made, so the memory of a long run would otherwise reach the limit that is meant for one call.
  /// A call that used up its rounds, its stack or its memory wears the interpreter at once.
  [[nodiscard]] bool is_worn() const { return bytes_ > worn_bytes_; }
  [[nodiscard]] bool has_run_away() const { return worn_bytes_ == 0; }

 private:
  static int note_place(lua_State* state);
  static void note_line(lua_State* state, lua_Debug* frame);
  static void* allocate(void* self, void* block, std::size_t old_size, std::size_t new_size);
  [[noreturn]] void fail();
  void push_host(const Configuration& configuration);
  void run_file();

  std::shared_ptr<const Script> script_;
  std::size_t bytes_ = 0;  // these three are used while `state_` is made
  bool is_limited_ = false;
  int line_ = 0;  // of the file, where the last error was
  lua_State* state_ = nullptr;
  std::size_t worn_bytes_ = 0;
};

/// Interpreters of one file under one configuration, one for each thread that runs it at a time.
class InterpreterPool {
 public:
  struct GiveBack {
    InterpreterPool* pool;
    void operator()(Interpreter* interpreter) const;
  };
  using Loan = std::unique_ptr<Interpreter, GiveBack>;

  InterpreterPool(std::shared_ptr<const Script> script, Configuration configuration)
      : script_(std::move(script)), configuration_(std::move(configuration)) {}

  /// Makes an interpreter only if none is idle. Throws kit::RuleFault. Any thread.
  [[nodiscard]] Loan borrow();

 private:
  std::shared_ptr<const Script> script_;
  Configuration configuration_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Interpreter>> idle_;
  std::size_t lent_ = 0;
};

}  // namespace scrutineer::script
