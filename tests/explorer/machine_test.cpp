// The limits that a container or a batch system sets, and the threads that follow from them.
#include "explorer/base/workers.h"

#include <doctest/doctest.h>
#include <sched.h>

#include <map>
#include <thread>

#include "tests/run_program.h"

namespace scrutineer {
namespace {

// A root folder with these control groups of the process, and these files in sys/fs/cgroup.
struct GroupTree {
  GroupTree(const std::string& groups, const std::map<std::string, std::string>& files) {
    write("proc/self/cgroup", groups);
    for (const auto& [name, text] : files) write("sys/fs/cgroup/" + name, text + "\n");
  }
  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((std::filesystem::path(root.path()) / name).parent_path());
    root.write(name, text);
  }
  [[nodiscard]] ControlGroupLimits limits() const { return control_group_limits(root.path()); }

  test::TemporaryFolder root;
};

TEST_CASE("machine: the least limits of nested control groups count, in version 2") {
  const GroupTree tree("0::/pods/a:b/job\n", {{"pods/cpu.max", "800000 100000"},
                                              {"pods/a:b/cpu.max", "125000 50000"},
                                              {"pods/a:b/job/cpu.max", "max 100000"},
                                              {"other/cpu.max", "100000 100000"},
                                              {"pods/memory.max", "4096"},
                                              {"pods/a:b/memory.max", "max"},
                                              {"pods/a:b/job/memory.max", "8192"}});
  CHECK(tree.limits().processors == 3);
  CHECK(tree.limits().memory_bytes == 4096);
}

TEST_CASE("machine: the least limits of nested control groups count, in version 1") {
  for (const std::string controllers : {"cpu", "cpu,cpuacct", "cpuacct,cpu"}) {
    const GroupTree tree("5:cpuset:/other\n4:" + controllers + ":/a/b\n3:memory:/m\n0::/\n",
                         {{"cpu/a/cpu.cfs_quota_us", "400000"},
                          {"cpu/a/cpu.cfs_period_us", "100000"},
                          {"cpu/a/b/cpu.cfs_quota_us", "-1"},
                          {"cpu/a/b/cpu.cfs_period_us", "100000"},
                          {"cpu/other/cpu.cfs_quota_us", "100000"},
                          {"cpu/other/cpu.cfs_period_us", "100000"},
                          {"memory/memory.limit_in_bytes", "9223372036854771712"},
                          {"memory/m/memory.limit_in_bytes", "4096"}});
    CHECK(tree.limits().processors == 4);
    CHECK(tree.limits().memory_bytes == 4096);
  }
}

TEST_CASE("machine: a container sees its own group as the root of the tree") {
  const GroupTree old("4:cpu,cpuacct:/docker/1f\n",
                      {{"cpu/cpu.cfs_quota_us", "50000"}, {"cpu/cpu.cfs_period_us", "100000"}});
  CHECK(default_threads(1, old.root.path()) == 1);
  const GroupTree unified("0::/\n", {{"cpu.max", "100000 100000"}});
  CHECK(default_threads(1, unified.root.path()) == 1);
  CHECK(default_threads(4, unified.root.path()) == 1);
}

TEST_CASE("machine: a file that makes no sense sets no limit") {
  cpu_set_t allowed;
  REQUIRE(sched_getaffinity(0, sizeof allowed, &allowed) == 0);
  for (const char* text : {"", "max", "0 100000", "100000 0", "100000 x", "-1 100000"}) {
    const GroupTree tree("0::/\nnonsense\n", {{"cpu.max", text}});
    CHECK(tree.limits().processors == ControlGroupLimits().processors);
    CHECK(default_threads(1, tree.root.path()) == static_cast<unsigned>(CPU_COUNT(&allowed)));
  }
}

TEST_CASE("machine: workers follow the affinity unless their number is given") {
  unsigned by_default = 0;
  unsigned as_given = 0;
  std::thread([&] {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(static_cast<std::size_t>(sched_getcpu()), &one);
    if (sched_setaffinity(0, sizeof one, &one) != 0) return;
    by_default = Workers(0).threads();
    as_given = Workers(3).threads();
  }).join();
  CHECK(by_default == 1);
  CHECK(as_given == 3);
}

}  // namespace
}  // namespace scrutineer
