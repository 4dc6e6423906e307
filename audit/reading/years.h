// Logs that go on when the year ends, and do not say so.
//
// "Dec 31 23:59:59" has no year, and some stamps have no day. Within a file, a stamp that goes back
// by more than half a year is of the next one (`LogReader`). Of several files nobody knows which
// comes first, for a year is a circle. It is cut at the longest time of which no file says
// anything: a log of December and one of January are two days, and not a year with a hole.
#pragma once

#include "audit/reading/reader.h"

namespace scrutineer::audit {

/// Moves files to the next year, or day, where that brings all of them together.
void join_years(Logs& logs);

}  // namespace scrutineer::audit
