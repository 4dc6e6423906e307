# The target decides how much a file is optimised: see "the library" in ../CMakeLists.txt.

target_sources(scrutineer_engine PRIVATE
  graph/forked_graph.cpp graph/graph_checkpoint.cpp graph/step_graph.cpp
  ranks/ranks.cpp
  store/folding.cpp store/level_log.cpp store/line_table.cpp store/owners.cpp
  store/record_store.cpp store/visited_set.cpp)

target_sources(scrutineer_words PRIVATE
  activity.cpp checkpoint/manifest.cpp)

target_sources(scrutineer_models PRIVATE
  base/durable_file.cpp base/tbb_loop.cpp base/workers.cpp
  checkpoint/checkpoint.cpp
  paths/graph.cpp)
