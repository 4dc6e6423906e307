#include "audit/reading/line_order.h"

#include <algorithm>
#include <utility>

namespace scrutineer::audit {

bool LineOrder::keeps(std::string_view line, std::uint64_t number) {
  if (is_oldest_first()) return false;
  constexpr int changes_asked = 8;
  constexpr std::size_t lines_asked = 10'000;
  if (!is_known_) {
    note(first_stamp(line));
    is_known_ = seconds_.back + seconds_.forth == changes_asked || kept_.size() == lines_asked;
  }
  bytes_ += line.size() + sizeof(Line);
  if (!is_too_long()) kept_.push_back({number, std::string(line)});
  return true;
}

// Lines with whole seconds can stand between finer ones. Within a second they say nothing.
void LineOrder::note(const Stamp& stamp) {
  if (stamp.time == no_time) return;
  const Time step = std::max({stamp.resolution, last_.resolution, Time{1}});
  const Time change = last_.time == no_time ? 0 : stamp.time / step - last_.time / step;
  if (change != 0) ++(change < 0 ? steps_.back : steps_.forth);
  if (change != 0 && stamp.time / second != last_.time / second) {
    ++(change < 0 ? seconds_.back : seconds_.forth);
  }
  if (change != 0 || last_.time == no_time || stamp.resolution <= last_.resolution) last_ = stamp;
}

std::vector<LineOrder::Line> LineOrder::take() {
  if (is_newest_first()) std::reverse(kept_.begin(), kept_.end());
  return std::exchange(kept_, {});
}

}  // namespace scrutineer::audit
