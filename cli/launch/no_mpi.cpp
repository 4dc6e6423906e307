#include "cli/launch/job.h"

namespace scrutineer::cli {

std::unique_ptr<Transport> join_job() { return nullptr; }

}  // namespace scrutineer::cli
