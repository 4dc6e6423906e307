// A user's text stays text: one hostile string in every place, times every output.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"
#include "tests/skipping.h"
#include "traces/formats/format_list.h"
#include "traces/text/escaping.h"

namespace scrutineer::test {
namespace {

const std::string hostile_text =
    "x\n::error::a\r::error::b\n  ::error::c ##[error]d\n```\n# heading\n<b>bold<\\b> \x1b[31m"
    "\xE2\x80\xAE"
    "\xC2\x9B \xE2\x80\xA8 \"; %%{init: 1}%% === run === [link](to) ]]> ` | \nBROKEN";

// The text in quotes, as both JSON and TOML read it.
std::string hostile_toml() { return nlohmann::json(hostile_text).dump(-1, ' ', true); }

std::string hostile_lua() {
  std::string text;
  for (const char c : hostile_text) text += fmt::format("\\{:03}", static_cast<unsigned char>(c));
  return "\"" + text + "\"";
}

std::string hostile_protocol() {
  return "local H = " + hostile_lua() + R"(
protocol("p", H, H)
guard("careful", H, H)
guard("idle", H, H)
setting("mode", { H, "plain" }, H)
volatile { role = one_of(H, "::error::other"), on = flag(H, "::error::on") }
message "Ask" { what = one_of(H, "b") }
function input.Go(me) needs(me.role == H) broadcast(Ask { what = H }) end
function receive.Ask(me, m)
  if not guards.careful then me.role, me.on = "::error::other", true end
end
invariant("never_on", H, function(a) return not a.on end, H)
invariant("unasked", H, function(a) return true end, H)
premise("unasked", H, function(a) return false end)
reachable("is_on", H, function(a) return a.on end, H)
question("comes_on", H, "always possible: is_on", H)
usual { servers = 2 }
variant(H, H, { careful = false, idle = false }, "never_on", 1, H)
)";
}

void expect_inert(const std::string& text) {
  CAPTURE(text);
  for (const char* bad : {"\x1b", "\r", "\xC2\x9B", "\xE2\x80\xAE"}) CHECK_FALSE(has(text, bad));
  for (const std::string& line : lines_of(text)) {
    CHECK_FALSE(line.substr(std::min(line.find_first_not_of(' '), line.size())).starts_with("::"));
  }
}

// For formats of lines, which the user's line breaks must not split.
void expect_inert_lines(const std::string& text) {
  expect_inert(text);
  CHECK_MESSAGE(!has(text, "\nBROKEN"), text);
  CHECK_MESSAGE(!has(text, "\xE2\x80\xA8"), text);
}

void expect_inert_markdown(const std::string& text) {
  expect_inert_lines(text);
  std::string fence;
  for (const std::string& line : lines_of(text)) {
    CAPTURE(line);
    const std::string ticks = line.substr(0, line.find_first_not_of('`'));
    if (!fence.empty()) {
      if (line == fence) fence.clear();
      CHECK((fence.empty() || !has(line, fence)));
    } else if (ticks.size() >= 3 && !has(line.substr(ticks.size()), "`")) {
      fence = ticks;
    } else {
      const std::string rest =
          ticks.empty() ? line : line.substr(line.find(ticks, ticks.size()) + ticks.size());
      const bool is_summary = line.starts_with("<details><summary>");  // HTML, not Markdown
      CHECK_FALSE(has(rest, "<b>"));
      CHECK((is_summary || !(has(rest, "[link](") || has(rest, "```"))));
    }
  }
  CHECK(fence == "");
}

void expect_inert_file(std::string_view format, const std::string& path) {
  CAPTURE(format);
  const std::string text = read_file(path);
  const auto tool_accepts = [&](const std::string& tool, const std::string& options) {
    if (has_tool(tool)) CHECK(run_shell(tool + " " + options + " " + path).err == "");
  };
  if (format == "json" || format == "itf" || format == "tlc" || format == "sarif") {
    CHECK(parse_json(text).is_object());
  } else if (format == "html" || format == "svg" || format == "junit" || format == "graphml") {
    expect_inert(text);
    CHECK_FALSE(has(text, "<b>bold"));
    if (format != "html") tool_accepts("xmllint", "--noout");
  } else if (format == "markdown") {
    expect_inert_markdown(text);
  } else {
    expect_inert_lines(text);
    if (format == "graphviz") tool_accepts("dot", "-Tcanon");
    if (format == "mermaid") CHECK_FALSE((has(text, "%%") || has(text, "<b>") || has(text, "`")));
    if (format == "shiviz") CHECK_FALSE(has(text, "=== run"));
  }
}

// Runs the program, and returns its standard output after both streams have been checked.
std::string run_inert(const std::vector<std::string>& words, int status,
                      const std::string& input = "") {
  CAPTURE(words[0]);
  const ProgramResult result = run_inside(words, input);
  CHECK_MESSAGE(result.exit_status == status, result.err);
  CHECK_FALSE(has(result.out + result.err, "##["));
  expect_inert_lines(result.out);
  expect_inert_lines(result.err);
  return result.out;
}

}  // namespace

TEST_CASE("inert text: every format of a trace") {
  const TemporaryFolder folder;
  const std::string target =
      folder.write(hostile_text + ".lua", hostile_protocol()) + ":" + printable(hostile_text);
  const std::string file = folder.path() + "/out";
  for (const TraceFormat& format : trace_formats()) {
    run_inert(
        {"check", target, "--holds", "not a.on and a.role ~= \"::error::other\" -- " + hostile_text,
         "--show", "a.on and " + hostile_lua() + " or 1", "--format", std::string(format.name),
         "--output", file},
        1);
    expect_inert_file(format.name, file);
  }
  run_inert({"check", target, "--graph", file + ".dot"}, 1);
  expect_inert_file("graphviz", file + ".dot");
  run_inert({"check", target, "--graph", file + ".graphml"}, 1);
  expect_inert_file("graphml", file + ".graphml");
}

TEST_CASE("inert text: every command on a terminal") {
  const TemporaryFolder folder;
  const std::string file = folder.write(hostile_text + ".lua", hostile_protocol());
  const std::string target = file + ":" + printable(hostile_text);
  const std::string trace = folder.path() + "/" + hostile_text + ".json";
  const std::string question = "not a.on and\n\"\x1b\" ~=\r\n\"\\nBROKEN\"";
  CHECK(has(run_inert({"check", target, "--trace", trace}, 1), "x\\n::error::a\\x0d"));
  run_inert({"check", file, "--property", "unasked", "--set", "guards.idle=false"}, 3);
  run_inert({"check", target, "--holds", question, "--within", "a.up -- " + hostile_text}, 1);
  run_inert({"check", file, "--property", "comes_on"}, 1);
  run_inert({"possible", file, "--reaches", "a.on and\n\"\x1b\" ~= \"\""}, 1);
  run_inert({"check", "--start", trace, "--at", "1", "--holds", question}, 1);
  run_inert({"simulate", target, "--holds", question, "--within", "a.up -- " + hostile_text}, 1);
  for (const char* what : {"models", "variants", "settings", "properties"}) {
    CHECK(has(run_inert({"list", what, file}, 0), "BROKEN"));
  }
  run_inert({"replay", trace}, 0);
  run_inert({"show", trace, "--full"}, 0);
  run_inert({"why-not", trace, "Go(n2)"}, 0);
  run_inert({"explore", trace}, 0,
            "diff\nhistory\nproperties\nwhy-not Go(n2)\nback\n" + hostile_text);
  run_inert({"check", hostile_text}, 64);
  run_inert({"check", file, "--set", "mode=other"}, 65);
  // JSON has the sentence as it was written.
  const ProgramResult json = run_inside({"check", target, "--quiet", "--json", "-"});
  CHECK_FALSE(has(json.out, "##["));
  CHECK(has(parse_json(json.out).dump(), nlohmann::json(hostile_text).dump()));
}

TEST_CASE("inert text: every report of a suite") {
  const TemporaryFolder folder;
  folder.write("p.lua", hostile_protocol());
  const std::string text = fmt::format(R"~(
title = {0}
about = {0}
[questions.calm]
holds = "not a.on"
sentence = "```\n::error::a <b>bold [link](to) \u001b[31m"
[[run]]
name = "::error::a ##[error]b <b>bold | ``` [link](to)"
about = {0}
protocol = "p.lua"
guards = {{ careful = false, idle = false }}
continue = true
properties = ["calm", "never_on", "unasked", "holds: not a.on and\n'<b>bold</b>\u001b' ~= ''"]
)~",
                                       hostile_toml());
  const std::string suite = folder.write(hostile_text + ".toml", text);
  const std::string out = folder.path() + "/";
  const ProgramResult result = run_inside(
      {"suite", suite, "--no-cache", "--strict", "--github", "--html", out + "html", "--junit",
       out + "junit", "--sarif", out + "sarif", "--json", out + "json", "--markdown",
       out + "markdown", "--baseline", out + "baseline", "--update-baseline"});
  REQUIRE_MESSAGE(result.err == "", result.exit_status);
  std::size_t annotations = 0;
  for (const std::string& line : lines_of(result.out)) {
    const bool is_ours = line.starts_with("::error file=");
    annotations += is_ours ? 1 : 0;
    if (is_ours) CHECK(line == printable(line));
    if (!is_ours) expect_inert_lines("\n" + line);
  }
  CHECK(annotations == 3);
  for (const char* format : {"junit", "sarif", "json", "markdown", "baseline"}) {
    expect_inert_file(format, out + format);
  }
  CHECK(has(parse_json(read_file(out + "sarif"))["runs"][0]["results"][0]["message"]["text"],
            "[link]\\(to)"));
  for (const std::string& page : names_in(out + "html"))
    expect_inert_file("html", out + "html/" + page);
  CHECK(has(run_inert({"suite", suite, "--no-cache", "--baseline", out + "baseline"}, 0), "KNOWN"));
  run_inert({"suite", suite, "--list"}, 0);
  run_inert({"suite", out + "p.lua", "--no-cache"}, 3);
}

TEST_CASE("inert text: each escaper") {
  CHECK(printable("\xE2\x80\xAE\xE2\x80\xAF\xE2\x81\xA6") ==
        "\\xe2\\x80\\xae\xE2\x80\xAF\\xe2\\x81\\xa6");
  CHECK(printable("a\n\x1b\x7f\xC2\x85\xC2\xA0\xE2\x80\xA9ä") ==
        "a\\n\\x1b\\x7f\\xc2\\x85\xC2\xA0\\xe2\\x80\\xa9ä");
  CHECK(printable(printable(hostile_text)) == printable(hostile_text));
  CHECK(markdown_text("    - a_b _c_ <i> &lt; ~~d~~ $e$") ==
        "\\- a_b \\_c\\_ &lt;i&gt; &amp;lt; \\~\\~d\\~\\~ \\$e\\$");
  CHECK(markdown_text("12. a. 1.5") == "12\\. a. 1.5");
  CHECK(markdown_code("a`b") == "`` a`b ``");
  CHECK(markdown_code("````\n", "text") == "`````text\n````\n`````\n");
  CHECK(markup_text("a::b\n ::c ##[") == "a::b\n :&#58;c ##&#91;");
  CHECK(mermaid_text("a;\n#<") == "a#59;\\n#35;#60;");
  CHECK(graphviz_text("\"\\N\n&\xFF") == "\\\"\\\\N\\\\n&amp;\xEF\xBF\xBD");
  CHECK(sarif_text("a[1] [b](c)") == "a[1] [b]\\(c)");
  CHECK(sarif_text("votes {n1} {0}") == "votes {{n1}} {{0}}");
  CHECK(workflow_text("a\x1b\n") == "a\\x1b%0A");
}

}  // namespace scrutineer::test
