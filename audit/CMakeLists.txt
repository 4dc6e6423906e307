# The target decides how much a file is optimised: see "the library" in ../CMakeLists.txt.

target_sources(scrutineer_reading PRIVATE
  reading/damaged_lines.cpp reading/follower.cpp reading/format.cpp reading/lines.cpp
  reading/message.cpp reading/reader.cpp reading/stamp.cpp)

target_sources(scrutineer_analyses PRIVATE
  cluster/cluster.cpp cluster/common_order.cpp cluster/confusion.cpp cluster/copies.cpp
  cluster/gaps.cpp cluster/history.cpp cluster/mentions.cpp cluster/repairs.cpp cluster/voters.cpp
  model/file_server.cpp model/replay.cpp model/run.cpp model/server.cpp model/silent_steps.cpp
  model/unsaved_steps.cpp
  verdict/audit.cpp verdict/judgement.cpp verdict/missing_lines.cpp)

target_sources(scrutineer_words PRIVATE
  reports/gates.cpp reports/json.cpp reports/page.cpp reports/run_trace.cpp reports/story.cpp
  reports/text.cpp reports/timeline.cpp)
