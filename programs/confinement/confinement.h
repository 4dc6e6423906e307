// Keeps the user's code away from the real world: it opens no connection, and writes only in our
// own folders.
//
// The runtimes replace the network for the code that they know, but a driver in C calls the kernel
// itself. So each program starts from a thread with the limits of `limits.h`, and a supervising
// thread here answers the calls that the kernel holds. It never answers a connection. The code
// would take an error for a server that is down, and the verdict would be about nothing.
//
// This guards against accidents. Hostile code could change an address after we have read it.
#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "model/function_ref.h"

namespace scrutineer::node {

/// One object serves all processes of a program, and must outlive them. The class is thread-safe.
class Confinement {
 public:
  /// If this variable is set, the code runs with the limits that the kernel has.
  static constexpr const char* risk_variable = "SCRUTINEER_ALLOW_UNCONFINED";

  struct Terms {
    std::string temporary_folder;       // The programs get it as TMPDIR.
    std::vector<std::string> writable;  // It need not list the temporary folder.
    std::string advice;                 // A refusal ends with it.
    bool accepts_risk = false;
  };

  explicit Confinement(Terms its_terms);
  Confinement(const Confinement&) = delete;
  Confinement& operator=(const Confinement&) = delete;
  ~Confinement();

  /// Calls `spawn` in a confined thread. Throws kit::Refusal if the kernel cannot confine it.
  void start(FunctionRef<void()> spawn);
  /// Throws kit::Refusal once any of the processes has tried to connect.
  void require_no_connection();

  const Terms terms;

 private:
  void supervise();
  void answer(int held_calls);

  const int events_, ending_;
  std::mutex mutex_;
  std::set<int> listeners_;
  std::atomic<bool> has_refusal_{false};  // It is set before the text, which takes a moment.
  std::string refusal_;
  std::thread supervisor_;
};

}  // namespace scrutineer::node
