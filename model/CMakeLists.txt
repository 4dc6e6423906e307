# The target decides how much a file is optimised: see "the library" in ../CMakeLists.txt.

target_sources(scrutineer_engine PRIVATE
  kit/machine.cpp kit/orderly.cpp kit/term_gaps.cpp
  packed/numbered_model.cpp
  raft/reduction/messages.cpp raft/reduction/normal_form.cpp raft/reduction/reducer.cpp
  raft/reduction/reduction_list.cpp raft/reduction/snapshot.cpp raft/reduction/symmetry.cpp
  reduction/local_steps.cpp reduction/messages.cpp reduction/relative_terms.cpp
  reduction/sleep_lists.cpp reduction/symmetry.cpp)

target_sources(scrutineer_models PRIVATE
  bit_layout.cpp settings.cpp user_text.cpp
  kit/actions.cpp kit/bounds.cpp kit/coming_turns.cpp kit/fields.cpp kit/links.cpp
  kit/remembered.cpp kit/shapes.cpp kit/texts.cpp kit/turn.cpp kit/why.cpp
  lua/declarations.cpp lua/interpreter.cpp lua/rewriting.cpp lua/scripted_protocol.cpp
  packed/closure.cpp packed/images.cpp packed/known.cpp packed/reading.cpp packed/tables.cpp
  packed/world.cpp
  raft/extensions.cpp raft/log.cpp raft/packed_layout.cpp raft/protocols.cpp raft/raft.cpp
  raft/reads.cpp raft/setting_table.cpp raft/variants.cpp
  raft/mitigations/surrounded.cpp
  time_settings.cpp)
