#include "tests/paths.h"

namespace test_paths {

std::string source() { return SCRUTINEER_SOURCE_DIR; }
std::string program() { return SCRUTINEER_PROGRAM; }
std::string exhausted_program() { return SCRUTINEER_TESTS_DIR "/scrutineer_exhausted"; }
std::string artefacts() { return SCRUTINEER_TESTS_DIR "/artefacts"; }
std::string mpi_folder() { return SCRUTINEER_TESTS_DIR "/mpi"; }

}  // namespace test_paths
