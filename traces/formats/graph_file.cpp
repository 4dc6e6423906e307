// Rejected: the writers of Boost.Graph. They need a copy of the graph, no fewer lines than these,
// and ten seconds of every first build.
#include "traces/formats/graph_file.h"

#include <ostream>
#include <string>

#include <fmt/format.h>

#include "traces/text/decoding.h"
#include "traces/text/escaping.h"

namespace scrutineer {
namespace {

// "; " separates the parts of a readable state: one line each in a drawn box.
std::string box_label(const std::string& label) {
  std::string text = graphviz_text(label);
  for (std::size_t at = 0; (at = text.find("; ", at)) != std::string::npos; ++at) {
    if (!std::string_view(text).substr(0, at).ends_with("&amp")) text.replace(at, 2, "\\n");
  }
  return text;
}

std::string caption(const ReachedGraph& reached) {
  const std::size_t drawn = reached.states.size();
  if (reached.is_whole()) return fmt::format("all {} reached states", drawn);
  return fmt::format("the first {} of {} reached states", drawn, reached.states_reached);
}

// Not by color alone: a drawing may be printed.
constexpr const char* violation_colors =
    ", color=\"#b3261e\", fontcolor=\"#b3261e\", fillcolor=\"#fdeceb\", penwidth=3";

std::string violation_label(const std::string& violated) {
  return violated.empty() ? "" : fmt::format("VIOLATES {}\\n", box_label(violated));
}

void write_dot(std::ostream& out, const ReachedGraph& reached) {
  out << fmt::format("digraph G {{\nlabel=\"{}\";\nnode [shape=box, fontname=monospace];\n",
                     caption(reached));
  for (std::size_t k = 0; k < reached.states.size(); ++k) {
    const ReachedState& state = reached.states[k];
    const bool is_bad = !state.violated.empty();
    std::string attributes = state.level == 0 ? ", style=bold" : "";
    if (is_bad) attributes = state.level == 0 ? ", style=\"bold,filled\"" : ", style=filled";
    out << fmt::format("{}[label=\"{}{}\"{}{}];\n", k, violation_label(state.violated),
                       box_label(state.label), attributes, is_bad ? violation_colors : "");
  }
  for (const ReachedTransition& one : reached.transitions) {
    out << fmt::format("{}->{} [label=\"{}{}\"{}];\n", one.from, one.to,
                       violation_label(one.violated), box_label(one.label),
                       one.violated.empty() ? "" : violation_colors);
  }
  out << "}\n";
}

void write_graphml_file(std::ostream& out, const ReachedGraph& reached) {
  out << R"(<?xml version="1.0" encoding="UTF-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
  <key id="key0" for="edge" attr.name="action" attr.type="string" />
  <key id="key1" for="graph" attr.name="caption" attr.type="string" />
  <key id="key2" for="node" attr.name="label" attr.type="string" />
  <key id="key3" for="node" attr.name="level" attr.type="int" />
  <key id="key4" for="node" attr.name="violated" attr.type="string" />
  <key id="key5" for="edge" attr.name="violated" attr.type="string" />
  <graph id="G" edgedefault="directed">
)";
  const auto data = [](int key, const std::string& text) {
    return fmt::format("      <data key=\"key{}\">{}</data>\n", key, markup_text(text));
  };
  out << data(1, caption(reached));
  std::size_t number = 0;
  for (const ReachedState& one : reached.states) {
    out << fmt::format("    <node id=\"n{}\">\n", number++) << data(2, one.label)
        << data(3, std::to_string(one.level)) << data(4, one.violated) << "    </node>\n";
  }
  number = 0;
  for (const ReachedTransition& one : reached.transitions) {
    out << fmt::format("    <edge id=\"e{}\" source=\"n{}\" target=\"n{}\">\n", number++, one.from,
                       one.to)
        << data(0, one.label) << data(5, one.violated) << "    </edge>\n";
  }
  out << "  </graph>\n</graphml>\n";
}

}  // namespace

const std::vector<GraphFormat>& graph_formats() {
  static const std::vector<GraphFormat> formats = {{".dot", write_dot},
                                                   {".graphml", write_graphml_file}};
  return formats;
}

const GraphFormat* graph_format_for(std::string_view file_name) {
  for (const GraphFormat& format : graph_formats()) {
    if (has_ending(file_name, format.extension)) return &format;
  }
  return nullptr;
}

}  // namespace scrutineer
