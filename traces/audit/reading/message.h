// What a program said in a line of a log, without what others put around it.
//
// JSON becomes text: the message, then the other members as `key=value` pairs, as in
// `vote granted: from=n1 tally=2`. So a product that writes text or JSON at choice needs one
// description, and a description needs no word about containers, journals and prefixes.
#pragma once

#include <string>
#include <string_view>

#include "traces/audit/reading/stamp.h"

namespace scrutineer::audit {

class MessageReader {
 public:
  struct Message {
    std::string_view text;  // valid until the next call, and as long as the line
    Stamp stamp;
  };

  [[nodiscard]] Message read(std::string_view line);

 private:
  std::string text_;
};

/// Whose line it is where logs of several programs were put together: the host in a line of the
/// journal ("Apr 29 14:15:09 n1 etcd[1167]: "), the name before a bar ("n1_1  | "). Empty if nobody
/// says.
[[nodiscard]] std::string_view speaker_of(std::string_view line);

/// The value of `key=value` in a message, without its quotes; empty if there is none. The last one
/// counts, since members of JSON come after its text; what stands in quotes is no pair. Members of
/// objects within others have dots in their keys.
[[nodiscard]] std::string_view value_of(std::string_view message, std::string_view key);

}  // namespace scrutineer::audit
