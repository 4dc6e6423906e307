// Which blocks of the user's code have run in any row of a node program.
//
// Each answer names the blocks of its own step. So the result follows from the rows, and not from
// which process has served them. Tables and covers ask for rows that no run reaches, so "ran" says
// little. But a block that never ran was surely not checked.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace scrutineer::node {

class Program;

/// Statements that always run together.
struct Block {
  int line = 0, column = 0, end_line = 0, end_column = 0;
  int statements = 0;
  std::string function = {};
  std::size_t entry = 0;        // the first block of that function, as a place in the file's list
  std::vector<int> lines = {};  // where its statements begin, if the program says so
  bool has_run = false;
};

struct CoveredFile {
  std::string path;
  std::string profile_name;  // what `go tool cover` calls it
  std::vector<Block> blocks;
};

struct Coverage {
  bool is_of_go = false;
  std::vector<CoveredFile> files;  // by path

  /// Afterwards a block has run if it has in either.
  void merge(const Coverage& other);
};

/// Asks the program for its blocks. REQUIRES: its dialect has coverage. Throws as Program.
[[nodiscard]] Coverage coverage_of(Program& program);

}  // namespace scrutineer::node
