# The target decides how much a file is optimised: see "the library" in ../CMakeLists.txt.

target_sources(scrutineer_words PRIVATE
  explain/causes.cpp explain/slice.cpp explain/trial.cpp explain/wording.cpp
  formats/diagram/diagram.cpp formats/diagram/operations.cpp
  formats/diagram/stages.cpp formats/diagram/svg.cpp
  formats/format_list.cpp formats/graph_file.cpp formats/graphviz.cpp formats/html.cpp
  formats/html_details.cpp formats/html_shapes.cpp formats/html_timeline.cpp
  formats/itf.cpp formats/markdown.cpp formats/mermaid.cpp formats/notes.cpp formats/shiviz.cpp
  formats/source.cpp formats/table_rows.cpp formats/text.cpp formats/tlc.cpp
  formats/text/line.cpp formats/text/steps.cpp formats/text/table.cpp formats/text/timeline.cpp
  json/fields.cpp json/place.cpp
  kit/json.cpp kit/phrases.cpp kit/proof.cpp kit/rulebook.cpp kit/story.cpp kit/uses.cpp
  proofs/elections.cpp proofs/logs.cpp proofs/ready.cpp proofs/timeline.cpp
  raft/first_format.cpp raft/history.cpp raft/phrases.cpp raft/reads.cpp raft/surroundings.cpp
  raft/words.cpp
  replay/exploration.cpp replay/replay.cpp replay/trace_file.cpp
  story/moments.cpp story/node_details.cpp story/own_fields.cpp story/sendings.cpp story/sequel.cpp
  text/amounts.cpp text/decoding.cpp text/escaping.cpp text/junit.cpp
  value.cpp)
