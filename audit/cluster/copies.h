// A log and a copy of it: `n1.log` beside the `n1.log.gz` that a rotation or a person made of it.
//
// Taken for two runs of one server, they would say that its terms went back. So lines that are in
// an earlier file already count once: the same lines say the same at the same times. A file is a
// copy if it has no others. A log and its copy may both have grown since, or be parts that overlap.
//
// Where lines tell whose they are, a copy can have any name. Where they do not, the times tell it:
// logs of different servers are never copies, even if all that they say is the same.
#pragma once

#include <cstddef>
#include <vector>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// Sets `LogFile::copy_of`, and takes lines that came twice out of the logs. Returns for each file
/// the first one that shares lines with it: both are of one server.
[[nodiscard]] std::vector<std::uint32_t> drop_copies(Logs& logs);

/// Rotated files may be given in any order. Lines of one file can have stamps in whole seconds
/// beside finer ones: within a second, these say nothing, and the higher number is older.
void order_files(const Logs& logs, ClusterNode& node);

/// Puts the parts of one server's log in order, and drops what several of them have. A part begins
/// where the stamps go back and the term with them: "cat n1.log*" puts the newest part first. (A
/// clock that is set back changes no term; there the order of lines counts.)
void order_parts(Logs& logs, std::vector<Fact>& facts);

/// Drops lines that came twice at short distance: collectors deliver again what they are not sure
/// of, and rotated files overlap. Stamps finer than a second tell it line by line, and whole
/// seconds of a block that no server can say twice.
void drop_repeats(Logs& logs, std::vector<Fact>& facts);

}  // namespace scrutineer::audit
