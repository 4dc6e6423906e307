#include "audit/reading/years.h"

#include <algorithm>

namespace scrutineer::audit {

void join_years(Logs& logs) {
  std::vector<LogFile*> files;
  for (LogFile& file : logs.files) {
    if (file.first != no_time) files.push_back(&file);
  }
  const auto has_no_period = [&](const LogFile* file) {
    return file->period == 0 || file->period != files.front()->period;
  };
  if (files.size() < 2 || std::any_of(files.begin(), files.end(), has_no_period)) return;
  const Time period = files.front()->period;
  std::stable_sort(files.begin(), files.end(),
                   [](const LogFile* a, const LogFile* b) { return a->first < b->first; });
  Time end = files.front()->last;
  Time begin = files.front()->first;  // behind the longest gap within the year
  Time longest = 0;
  for (const LogFile* const file : files) {
    if (file->first - end > longest) {
      longest = file->first - end;
      begin = file->first;
    }
    end = std::max(end, file->last);
  }
  if (longest <= files.front()->first + period - end) return;
  const auto is_moved = [&](const LogFile& file) {
    return file.first != no_time && file.first < begin;
  };
  for (Fact& fact : logs.facts) {
    if (fact.time != no_time && is_moved(logs.files[fact.place.file])) fact.time += period;
  }
  for (LogFile& file : logs.files) {
    if (!is_moved(file)) continue;
    file.first += period;
    file.last += period;
    for (Time& sign : file.signs_of_life) sign += period;
  }
}

}  // namespace scrutineer::audit
