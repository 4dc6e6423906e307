#include "cli/terminal/progress_report.h"

#include <unistd.h>

#include <ostream>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/report/hunt.h"
#include "cli/system/streams.h"
#include "model/user_text.h"
#include "traces/formats/text/line.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

using Json = nlohmann::ordered_json;

template <class T>
Json optional_json(const std::optional<T>& value) {
  return value ? Json(*value) : Json();
}

}  // namespace

std::string progress_json(const Progress& progress, const Outlook& outlook) {
  Json json = {{"event", "progress"},
               {"phase", progress.is_restoring ? "restore" : "search"},
               {"seconds", progress.elapsed.count()},
               {"restored", progress.restored},
               {"distinct", progress.distinct}};
  if (progress.table_rows) json.update({{"phase", "tables"}, {"rows", *progress.table_rows}});
  if (progress.calls > 0) {
    json.update({{"calls", progress.calls}, {"local_states", progress.local_states}});
  }
  if (progress.situations) {
    json.update({{"phase", "recovery"}, {"situations", *progress.situations}});
    return json.dump();
  }
  if (progress.is_of_cover) {
    json.update({{"phase", "cover"},
                 {"expanded", progress.expanded},
                 {"frontier", progress.frontier},
                 {"memory_bytes", progress.memory_bytes}});
  }
  if (progress.is_restoring || progress.table_rows || progress.is_of_cover) return json.dump();
  const std::size_t next = std::size_t{progress.level} + 1;
  json["generated"] = progress.generated;
  json["expanded"] = progress.expanded;
  json["states_per_second"] = outlook.states_per_second;
  json["trend"] = optional_json(outlook.trend);
  json["level"] = progress.level;
  json["frontier"] = progress.frontier;
  json["frontier_left"] = progress.frontier_left;
  json["frontier_growth"] = optional_json(outlook.growth);
  json["next_level"] = next < progress.level_sizes.size() ? progress.level_sizes[next] : 0;
  json["memory_bytes"] = progress.memory_bytes;
  json["memory_bytes_max"] = optional_json(outlook.memory_bytes_max);
  json["bytes_per_state"] = optional_json(outlook.bytes_per_state);
  json["seconds_to_memory_limit"] = optional_json(outlook.seconds_to_memory_limit);
  json["seconds_left"] = optional_json(outlook.seconds_left);
  if (progress.ranks.size() < 2) return json.dump();
  for (const RankLoad& rank : progress.ranks) {
    json["ranks"].push_back({{"memory_bytes", rank.memory_bytes}, {"generated", rank.generated}});
  }
  return json.dump();
}

std::string checkpoint_json(const CheckpointNote& note) {
  return Json({{"event", "checkpoint"},
               {"states", note.states},
               {"bytes", note.bytes},
               {"seconds", note.seconds.count()},
               {"failure", note.failure.empty() ? Json() : Json(note.failure)}})
      .dump();
}

void ProgressReport::show(const Progress& progress) {
  const Outlook outlook =
      progress.is_of_cover || progress.situations ? Outlook() : forecast_.look(progress);
  // JSON lines come every second; the clock of the search is a little late at times.
  const auto interval =
      form_ == ProgressForm::json ? std::chrono::milliseconds(0) : line_.interval() * 19 / 20;
  const auto last = last_shown_.value_or(std::chrono::duration<double>(0));
  const bool is_due = form_ != ProgressForm::none && progress.elapsed - last >= interval;
  if (!is_due && !progress.is_requested) return;
  last_shown_ = progress.elapsed;
  if (form_ == ProgressForm::json) {
    streams_.err << progress_json(progress, outlook) << std::endl;
  } else if (progress.is_requested) {
    line_.clear();
    streams_.err << progress_text(progress, outlook) << std::endl;
  } else {
    line_.show(progress, "", outlook);
  }
}

void ProgressReport::show(const CheckpointNote& note, const std::string& folder) {
  if (form_ == ProgressForm::json) streams_.err << checkpoint_json(note) << std::endl;
  if (note.failure.empty() || form_ == ProgressForm::json) return;
  line_.clear();
  const std::string rest =
      note.states == 0
          ? std::string()
          : fmt::format("; the one before, with {} states, is intact", count_text(note.states));
  streams_.err << fmt::format("scrutineer: warning: no checkpoint was written to {}: {}{}{}",
                              printable(folder), note.failure, rest,
                              note.is_last ? "" : "; the search goes on")
               << std::endl;
}

namespace {

// A part of the line. Of two that do not both fit, the one of the lower rank stays.
struct Part {
  std::string text;
  int rank;
};

std::string frontier_text(const Progress& progress, const Outlook& outlook) {
  const double left = progress.frontier == 0 ? 0
                                             : 100.0 * static_cast<double>(progress.frontier_left) /
                                                   static_cast<double>(progress.frontier);
  const std::string growth = outlook.growth ? fmt::format(", x{:.2f}", *outlook.growth) : "";
  return fmt::format("frontier {} ({:.0f}% left{})", count_text(progress.frontier), left, growth);
}

std::string rate_text(const Progress& progress, const Outlook& outlook) {
  const double seconds = progress.elapsed.count();
  double rate = outlook.states_per_second;
  if (rate == 0 && seconds > 0) {
    rate = static_cast<double>(progress.distinct - progress.restored) / seconds;
  }
  const std::string trend = outlook.trend ? fmt::format(" ({:+.0f}%)", 100 * *outlook.trend) : "";
  if (rate < 1e5) return fmt::format("{}/s{}", count_text(static_cast<std::uint64_t>(rate)), trend);
  return fmt::format("{:.2f} M/s{}", rate / 1e6, trend);
}

std::vector<Part> parts_of(const Progress& progress, const Outlook& outlook) {
  std::vector<Part> parts = {{fmt::format("{:.1f} s", progress.elapsed.count()), 0}};
  if (progress.is_restoring) {
    parts.push_back({fmt::format("{} of {} states of the checkpoint are read",
                                 count_text(progress.distinct), count_text(progress.restored)),
                     0});
    return parts;
  }
  if (progress.situations) {
    parts.push_back(
        {fmt::format("recovery from {} situations", count_text(*progress.situations)), 0});
    return parts;
  }
  if (progress.table_rows) {
    parts.push_back(
        {fmt::format("computing each node's steps: {} rows", count_text(*progress.table_rows)), 0});
  } else if (progress.is_of_cover) {
    parts.push_back({fmt::format("cover of {} states", count_text(progress.distinct)), 0});
    parts.push_back({fmt::format("{} waiting", count_text(progress.frontier)), 1});
    parts.push_back({size_text(progress.memory_bytes), 5});
  }
  if (progress.calls > 0) parts.push_back({calls_text(progress.calls, progress.local_states), 2});
  if (progress.table_rows || progress.is_of_cover) return parts;
  parts.push_back({fmt::format("level {}", progress.level), 1});
  parts.push_back({fmt::format("{} states", count_text(progress.distinct)), 0});
  parts.push_back({rate_text(progress, outlook), 2});
  parts.push_back({frontier_text(progress, outlook), 6});
  parts.push_back({size_text(progress.memory_bytes), 3});
  if (progress.ranks.size() > 1) {
    const auto fullest = std::ranges::max_element(progress.ranks, {}, &RankLoad::memory_bytes);
    const double rate = static_cast<double>(fullest->generated) / progress.elapsed.count();
    parts.push_back({fmt::format("(fullest: rank {}, {}, {:.1f} M transitions/s)",
                                 fullest - progress.ranks.begin(), size_text(fullest->memory_bytes),
                                 rate / 1e6),
                     6});
  }
  if (outlook.bytes_per_state) {
    parts.push_back({fmt::format("{:.1f} B/state", *outlook.bytes_per_state), 7});
  }
  if (outlook.seconds_to_memory_limit) {
    parts.push_back(
        {fmt::format("memory limit in {}", span_text(*outlook.seconds_to_memory_limit)), 5});
  }
  if (outlook.seconds_left) {
    parts.push_back({fmt::format("{} to {} left", span_text(outlook.seconds_left->first),
                                 span_text(outlook.seconds_left->second)),
                     4});
  }
  return parts;
}

std::string joined(const std::vector<Part>& parts, int rank_max) {
  std::string text;
  for (const Part& part : parts) {
    if (part.rank > rank_max) continue;
    text += (text.empty() ? "" : "  ") + part.text;
  }
  return text;
}

// The first `columns` characters of a text in UTF-8.
std::string beginning(const std::string& text, std::size_t columns) {
  if (columns_of(text) <= columns) return text;
  std::size_t end = text.size();
  while (columns_of(std::string_view(text).substr(0, end)) > columns) --end;
  return text.substr(0, end);
}

}  // namespace

std::string span_text(double seconds) {
  if (seconds < 99.5) return fmt::format("{:.0f} s", seconds);
  if (seconds < 99.5 * 60) return fmt::format("{:.0f} min", seconds / 60);
  if (seconds < 48 * 3600) return fmt::format("{:.1f} h", seconds / 3600);
  if (seconds < 1000.0 * 86400) return fmt::format("{:.1f} days", seconds / 86400);
  return "years";
}

std::string progress_text(const Progress& progress, const Outlook& outlook, std::size_t columns) {
  const std::vector<Part> parts = parts_of(progress, outlook);
  int rank = 7;
  std::string text = joined(parts, rank);
  while (columns != 0 && rank > 0 && text.size() > columns) text = joined(parts, --rank);
  return text;
}

std::size_t ProgressLine::columns() const {
  constexpr std::size_t columns_of_log = 120;
  if (!is_terminal_) return columns_of_log;
  // One column less, so that the cursor stays on the line; asked each time, for windows change.
  return (columns_ != 0 ? columns_ : describe_terminal(STDERR_FILENO).columns) - 1;
}

void ProgressLine::show(const Progress& progress, const std::string& name, const Outlook& outlook) {
  const std::size_t room = columns();
  std::string head = name.empty() ? "" : printable(name) + "  ";
  if (columns_of(head) > room / 2) head = beginning(head, room / 2 - 5) + "...  ";
  show_text(head + progress_text(progress, outlook, room - columns_of(head)));
}

void ProgressLine::show_text(const std::string& text) {
  if (is_terminal_) {
    out_ << "\r\x1b[K" << beginning(text, columns()) << std::flush;
  } else {
    out_ << text << std::endl;
  }
  is_shown_ = true;
}

void ProgressLine::clear() {
  if (is_terminal_ && is_shown_) out_ << "\r\x1b[K" << std::flush;
  is_shown_ = false;
}

ProgressLine::~ProgressLine() { clear(); }

}  // namespace scrutineer::cli
