// What the adapter says about its database, in the member `postgres` of its answer to hello.
#pragma once

#include <string>
#include <vector>

#include "programs/stores/postgres/failures.h"
#include "programs/stores/postgres/migrations.h"

namespace scrutineer::postgres {

struct Setup {
  std::string hello;
  Failures& failures;
  Migrations migrations = {};
  std::vector<Script> scripts = {};  // These are the migrations, and then the adapter's schema.
  std::string view_sql = {};
  Milliseconds epoch = 0;  // A simulation begins at this Unix time.
  Milliseconds tick = 0;
  int memory = 0;
};

}  // namespace scrutineer::postgres
