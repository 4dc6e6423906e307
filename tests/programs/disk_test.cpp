// A sweep advises a disk only to a node that has used none.
#include <doctest/doctest.h>

#include "programs/checked_program.h"
#include "programs/subject/program_subject.h"
#include "tests/paths.h"

namespace scrutineer::test::disk {
namespace {

TEST_CASE("the disk of a simulation counts in any cluster, but not under other own settings") {
  const node::Command command{
      {"python3", "-B", test_paths::source() + "/examples/nodes/lease/node.py"},
      "",
      std::chrono::seconds(60)};
  const auto program =
      node::CheckedProgram::started(std::make_shared<node::ProcessPool>(command), {});
  const node::ProgramSubject subject(program);
  const Settings usual = subject.variants.front().settings;
  const auto with_more = [&](std::string_view key) {
    Settings other = usual;
    other.set(setting_named(usual.table(), key), usual[key] + 1);
    return other;
  };
  CHECK_FALSE(program->uses_disk(usual));
  program->note_disk(usual);
  CHECK(program->uses_disk(with_more("servers")));
  CHECK_FALSE(program->uses_disk(with_more("lease")));
}

}  // namespace
}  // namespace scrutineer::test::disk
