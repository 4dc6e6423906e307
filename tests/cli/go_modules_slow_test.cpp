// Ordinary Go in modules: where its packages may lie, and what its dependencies may not do.
#include <doctest/doctest.h>

#include <filesystem>

#include "tests/cli/go_run.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

// A module whose node runs one line as it starts. The line has to set `done`.
class Module {
 public:
  Module() {
    write("own/go.mod", "module own\ngo 1.19\nrequire a.b/lib v0.0.0\nreplace a.b/lib => ../lib\n");
    write("lib/go.mod", "module a.b/lib\ngo 1.19\n");
    write("lib/lib.go", R"(package lib
import ("net/http"; "os")
type Job interface{ Run() }
func Start(j Job) { go j.Run() }
func Await(j Job) { c := make(chan bool); go func() { j.Run(); close(c) }(); <-c }
func Save(name string) error { return os.WriteFile(name, []byte("x"), 0o600) }
func Create(name string) { _, _ = os.Create(name) }
func Get() { _, _ = (&http.Client{Transport: &http.Transport{}}).Get("http://n1:7000") }
func Serve() error { return (&http.Server{Addr: "127.0.0.1:0"}).ListenAndServe() }
func Colour(f *os.File) bool { return f != nil }
func Console() *os.File { return os.Stderr }
)");
  }

  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((std::filesystem::path(path()) / name).parent_path());
    folder_.write(name, text);
  }

  [[nodiscard]] const std::string& path() const { return folder_.path(); }

  // The line is line 10.
  [[nodiscard]] ProgramResult check(const std::string& line, const std::string& head = "",
                                    const std::string& variables = "") const {
    write("own/node/node.go", fmt::format(R"(//go:build scrutineer
package node
import ("a.b/lib"; "os"; "scrutineer/sim")
{}
var done, _, _ = false, os.Args, lib.Job(nil)
type job struct{{}}
func (job) Run() {{ done = true }}
func adapter() {{
  sim.Main("own", func(sim.Host) sim.Node {{
    {}
    return sim.Node{{View: func() sim.Object {{ return sim.Object{{"done": done}} }}}}
  }})
}}
)",
                                          head, line));
    return run_with_go("check --holds a.done --json - --go " + path() + "/own/node", variables);
  }

 private:
  TemporaryFolder folder_;
};

const std::string rewrites_lib = "//scrutineer:rewrite a.b/lib";

}  // namespace

TEST_CASE("go: an adapter imports internal packages and package main, and all are rewritten") {
  if (!has_tool("go")) return;
  const Module module;
  module.write("own/internal/wait/wait.go",
               "package wait\nfunc For(f func()) { c := make(chan int); go func() { f(); c <- 1 "
               "}(); <-c }\n");
  module.write("own/main.go", R"(package main
import "own/internal/wait"
func main() { panic("never") }
func Run(f func()) { wait.For(f) }
)");
  expect(module.check("program.Run(job{}.Run)", R"(import program "own")"), 0,
         {"clock that matters: a.b/lib\""});
}

TEST_CASE("go: a dependency may come from replace, from vendor or from a GOPATH") {
  if (!has_tool("go")) return;
  const Module module;
  const auto check = [&](const std::string& variables = "") {
    const ProgramResult result = module.check("lib.Await(job{})", rewrites_lib, variables);
    CHECK_MESSAGE(!has(result.out, "run as they are"), result.out);
    return result;
  };
  const std::string other_versions = "behave as the versions in go.mod";
  expect(check(), 0, {});
  module.write("own/uses.go", "package own\nimport _ \"a.b/lib\"\n");
  const std::string in_folder = "cd '" + module.path() + "' && ";
  REQUIRE(run_shell(in_folder + "cd own && GOPROXY=off go mod vendor && mkdir -p ../go/src/a.b "
                                "&& mv ../lib ../go/src/a.b")
              .exit_status == 0);
  const ProgramResult vendored = check();
  expect(vendored, 0, {});
  CHECK(!has(vendored.out, other_versions));
  std::filesystem::remove_all(module.path() + "/own/vendor");
  module.write("own/go.mod", "module own\ngo 1.19\nrequire a.b/lib v1.0.0\n");
  expect(check(), 65, {"a.b/lib", "run 'go mod download'"});
  expect(check("GOPATH=" + module.path() + "/go"), 0, {other_versions});
}

TEST_CASE("go: a dependency's goroutine, file or socket is an error that names the way round") {
  if (!has_tool("go")) return;
  const Module module;
  const std::string intrusion = "node.go:7: a dependency that runs as it is enters this code from";
  expect(module.check("lib.Start(job{})"), 65, {intrusion, rewrites_lib});
  expect(module.check("lib.Await(job{})"), 65, {intrusion, rewrites_lib});
  const std::string file = '"' + module.path() + "/made\"";
  expect(module.check("lib.Create(" + file + ")"), 65,
         {"node.go:10: a.b/lib runs as it is, and calls os.Create", rewrites_lib});
  expect(module.check("lib.Get()"), 65, {"node.go:10: a package that runs as it is makes an HTTP"});
  expect(module.check("panic(lib.Serve())"), 65, {"has asked for a real file or socket"});
  expect(module.check(fmt::format(R"(_ = os.MkdirAll("{}", 0); _ = lib.Save({}); )"
                                  "_, err := os.Stat({}); done = err == nil",
                                  module.path(), file, file)),
         0, {});
  CHECK(names_in(module.path()) == std::set<std::string>{"lib", "own"});
}

TEST_CASE("go: code that shares a real file with a dependency still builds") {
  if (!has_tool("go")) return;
  const Module module;
  const std::string shares = "var _ *os.File = lib.Console(); ";
  const std::string passes = R"(done = lib.Colour(os.Stdout) || lib.Colour(os.NewFile(3, "")))";
  expect(module.check(R"(_, _ = os.Create("a"); )" + passes), 0, {});
  expect(module.check(R"(f, _ := os.Create("a"); lib.Colour(f))"), 65, {"cannot take a"});
  expect(module.check(shares + R"(done = os.WriteFile("a", nil, 0) == nil)"), 0, {});
  expect(module.check(shares + R"(_, _ = os.Create("a"))"), 65,
         {"only ReadFile and WriteFile", "!scrutineer: node.go:10"});
}

}  // namespace scrutineer::test
