// Logs that grow. Nothing is read twice: each file goes on where it ended the last time.
//
// A log is a file and not its name. After a rotation, `n1.log` is a new file; the old one is found
// again as `n1.log.1` if that name is followed too. If not, it is kept open and read on, until it
// is deleted or its successor is replaced as well: a program goes on in the old file until it is
// told of the new one. A file that was emptied and begun anew in its place is recognised by its
// length and by the last bytes that were read of it. A line counts once its end is there; a packed
// log, once it has stopped to grow.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "audit/reading/reader.h"

namespace scrutineer::audit {

class LogFollower {
 public:
  /// `reader` outlives this object, and nobody else reads with it.
  LogFollower(LogReader& reader, std::vector<std::string> paths)
      : reader_(reader), paths_(std::move(paths)) {}

  /// Reads what is new; returns whether anything is. A file that is not there is one that is being
  /// rotated. `is_last`: a line without an end counts too.
  bool read_news(const std::atomic<bool>* stop, bool is_last = false);

 private:
  class OpenLog;
  struct Followed {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::uint32_t file = 0;  // a number of `Logs::files`
    std::uint64_t offset = 0;
    std::string tail;  // the last bytes before it
    std::string path;
    bool is_named = true;           // by one of `paths_`
    std::shared_ptr<OpenLog> open;  // null: nothing more comes
  };

  bool read_path(const std::string& path, const std::atomic<bool>* stop, bool is_last);
  bool read_on(Followed& log, const std::atomic<bool>* stop, bool is_last);
  void name(Followed& log, const std::string& path);

  LogReader& reader_;
  std::vector<std::string> paths_;
  std::vector<Followed> logs_;
  std::vector<std::pair<std::string, std::uint64_t>> packed_;  // their lengths when last seen
};

}  // namespace scrutineer::audit
