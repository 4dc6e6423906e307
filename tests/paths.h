// Where the tests find the sources and the built programs.
//
// Only paths.cpp is compiled with these paths. So ccache can reuse all other test files in another
// checkout, such as CI's.
#pragma once

#include <string>

namespace test_paths {

/// Returns the root of the repository.
std::string source();
std::string program();
/// Returns the program of `exhausted_program.cpp`.
std::string exhausted_program();
/// Returns a folder for files that outlive a test, such as screenshots.
std::string artefacts();
/// Returns the folder of the program for mpirun. It exists if SCRUTINEER_TESTS_MPI is defined.
std::string mpi_folder();

}  // namespace test_paths
