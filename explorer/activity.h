// What the program is doing while no search reports its progress, such as a build. A terminal shows
// it (`cli/terminal/pulse.h`).
//
// Such work begins deep inside other calls: the first walks start when somebody reads a setting.
// So the process has one list of activities, and no caller has to pass a listener down.
#pragma once

#include <functional>
#include <string>

namespace scrutineer {

/// Lasts for a scope. Any thread.
class Activity {
 public:
  /// Another thread calls `text`.
  explicit Activity(std::function<std::string()> text);
  Activity(const Activity&) = delete;
  Activity& operator=(const Activity&) = delete;
  ~Activity();

  /// The text of the activity that has begun last; empty if there is none.
  [[nodiscard]] static std::string current();

 private:
  std::function<std::string()> text_;
};

}  // namespace scrutineer
