// Which blocks of the user's source code have run in a check.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace scrutineer {

/// Statements that always run together.
struct CodeBlock {
  int line = 0, column = 0, end_line = 0, end_column = 0;
  int statements = 0;
  std::string function = {};
  std::size_t entry = 0;        // the first block of that function, as a place in the file's list
  std::vector<int> lines = {};  // where its statements begin, if that is known
  bool has_run = false;
};

struct CoveredFile {
  std::string path;
  std::string profile_name;  // what `go tool cover` calls it
  std::vector<CodeBlock> blocks;
};

struct Coverage {
  bool is_of_go = false;
  std::vector<CoveredFile> files;  // by path
};

}  // namespace scrutineer
