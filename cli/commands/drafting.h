// `scrutineer init LANGUAGE PATH`: writes the draft of an adapter, and tries it.
#pragma once

#include <string>

#include "cli/system/streams.h"
#include "programs/wire/language.h"

namespace scrutineer::cli {

struct DraftRequest {
  node::Code code;   // The user has named this folder or file.
  std::string name;  // Unless it is empty, this type or function runs the election.
  bool skips_trial = false;
};

/// Returns the exit status, which a failed trial does not change. If the adapter exists, this tries
/// it, and throws OutputError. Throws ConfigurationError if the code cannot be read.
int write_and_try_draft(const DraftRequest& request, const Streams& streams);

}  // namespace scrutineer::cli
