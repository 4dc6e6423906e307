// The manual hangs together: links and messages lead somewhere.
#include <doctest/doctest.h>

#include "tests/docs/reader.h"
#include "tests/paths.h"

namespace scrutineer::test::manual {
namespace {

bool leads_somewhere(const fs::path& page, const std::string& link) {
  const std::size_t mark = link.find('#');
  const fs::path target = mark == 0 ? page : page.parent_path() / link.substr(0, mark);
  return fs::exists(target) &&
         (mark == std::string::npos ||
          anchors_in(read_file(target.string())).contains(link.substr(mark + 1)));
}

}  // namespace

TEST_CASE("docs: every relative link leads to its file and heading") {
  std::vector<std::string> pages = documents_in(root);
  pages.insert(pages.end(),
               {"CHANGELOG.md", "CONTRIBUTING.md", "bench/README.md", "tests/scripts/README.md"});
  std::size_t count = 0;
  for (const std::string& page : pages) {
    for (const std::string& link : relative_links(read_file((root / page).string()))) {
      CHECK_MESSAGE(leads_somewhere(root / page, link), page << " links to " << link);
      ++count;
    }
  }
  CHECK(count > 200);
  for (const char* broken : {"docs/none.md", "docs/ci.md#none", "#none"}) {
    CHECK_FALSE(leads_somewhere(root / "README.md", broken));
  }
}

TEST_CASE("docs: messages, help and comments name pages that exist") {
  const auto lines = lines_of(
      run_shell("cd '" + test_paths::source() +
                "' && grep -rIoE 'docs/[A-Za-z/-]+[.]md(#[a-z-]+)?' "
                "--exclude='*.md' adapters audit bench checks cli examples explorer model programs "
                "properties traces bootstrap Dockerfile")
          .out);
  CHECK(lines.size() > 40);
  for (const std::string& line : lines) {
    CHECK_MESSAGE(leads_somewhere(root / "README.md", line.substr(line.find(':') + 1)), line);
  }
}

TEST_CASE("docs: the table of contents has every page") {
  const std::string contents = read_file((root / "docs/README.md").string());
  for (const fs::directory_entry& page : fs::directory_iterator(root / "docs")) {
    if (page.path().extension() != ".md") continue;
    const std::string name = page.path().filename().string();
    CHECK_MESSAGE((name == "README.md" || has(contents, "(" + name + ")")), name);
  }
}

TEST_CASE("docs: relative links are found, others left alone") {
  const auto links = relative_links(
      "See [a](a.md), ![b](img/b.png) and [c](<c.md#part>).\n"
      "[web](https://example.org/x.md) [mail](mailto:x@y) [here](#there) `[code](no.md)`\n"
      "```\n[fenced](no.md)\n```\n"
      "[ref]: ../d.md\n");
  CHECK(links == std::vector<std::string>{"a.md", "img/b.png", "c.md#part", "#there", "../d.md"});
}

}  // namespace scrutineer::test::manual
