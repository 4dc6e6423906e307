// The one program of all tests; `--help` lists doctest's filters.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdlib>

#include "tests/run_program.h"

int main(int argc, char** argv) {
  // A suite must neither find results in the user's own cache nor leave any there.
  const scrutineer::test::TemporaryFolder cache;
  setenv("XDG_CACHE_HOME", cache.path().c_str(), 1);
  return doctest::Context(argc, argv).run();
}
