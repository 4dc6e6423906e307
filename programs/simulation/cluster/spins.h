// Follows the busy loops of one node, which its answers list in `spins`.
//
// Such a loop never waits and reads no clock. That alone is no bug: it may poll a flag or a queue,
// which stays as it is for a whole run. So a loop counts only if it keeps the node from its work,
// and it counts as endless only if it does so for as long as the cluster has to recover.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::simulation {

struct Spin {
  std::string place;    // The place is a text such as "node.go:77".
  std::string note;     // The answer has this JSON for it, which has the form of a note.
  bool blocks = false;  // Another thread waits for a lock that the loop holds.
};

class Spins {
 public:
  /// Takes the member of the node's latest answer, which may be empty. Throws kit::Refusal.
  void read(std::string_view list, bool leads);

  /// Returns a loop that blocks another thread, or null. If leaders are silent, a loop that a
  /// leader has entered may be the cause. It then counts too, if it outlasts the leader's office.
  [[nodiscard]] const Spin* harmful(bool are_leaders_silent) const;
  [[nodiscard]] bool has_any() const { return !current_.empty(); }

 private:
  std::vector<Spin> current_;
  std::map<std::string, bool> is_of_leader_;  // The node led when it first spun at this place.
  bool leads_ = false;
};

}  // namespace scrutineer::simulation
