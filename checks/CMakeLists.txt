# The target decides how much a file is optimised: see "the library" in ../CMakeLists.txt.

target_sources(scrutineer_search PRIVATE
  safety/packed_check.cpp)

target_sources(scrutineer_steps PRIVATE
  liveness/fast_course.cpp liveness/renamer.cpp liveness/term_classes.cpp
  protocols/kit_hunt.cpp
  safety/novelty.cpp)

target_sources(scrutineer_cover PRIVATE
  cover/cover_check.cpp cover/judge.cpp cover/real_run.cpp cover/rows.cpp cover/search.cpp)

target_sources(scrutineer_analyses PRIVATE
  liveness/combinations.cpp liveness/free_course.cpp liveness/futures.cpp
  liveness/later_terms.cpp liveness/loop_judge.cpp liveness/possible.cpp liveness/sequel_story.cpp
  liveness/settle.cpp liveness/situations.cpp liveness/trap_judge.cpp
  protocols/raft/search.cpp
  recovery/examiner.cpp recovery/fault_free_cluster.cpp recovery/fault_free_runs.cpp
  recovery/finding.cpp recovery/node_status.cpp recovery/nodes.cpp recovery/run_outcome.cpp
  recovery/sample_answer.cpp recovery/sampling.cpp recovery/tick_runs.cpp recovery/walks.cpp
  safety/kit_check.cpp safety/learner.cpp safety/limited_work.cpp safety/outlook.cpp
  safety/tidiest_trace.cpp)

target_sources(scrutineer_words PRIVATE
  check.cpp each_shape.cpp sampled_check.cpp simulated_check.cpp
  forecast/growth.cpp
  protocols/kit_cover.cpp protocols/kit_recovery.cpp protocols/kit_subject.cpp
  protocols/kit_trace_model.cpp protocols/own_subject.cpp
  protocols/raft/examples.cpp protocols/raft/subject.cpp
  report/advice.cpp report/hunt.cpp report/json.cpp report/saved_check.cpp report/simulation.cpp
  report/coverage.cpp report/partitions.cpp report/simulated.cpp report/text.cpp
  subject/basis.cpp subject/evidence.cpp subject/ignored_settings.cpp subject/schedule.cpp
  subject/cause.cpp subject/simulator.cpp subject/subject.cpp
  suite/baseline.cpp suite/judged_result.cpp suite/outcome_record.cpp suite/suite.cpp
  suite/suite_search.cpp
  suite/reports/github.cpp suite/reports/html.cpp suite/reports/json.cpp suite/reports/junit.cpp
  suite/reports/markdown.cpp suite/reports/sarif.cpp suite/reports/source_place.cpp
  suite/reports/suite_report.cpp suite/reports/text.cpp
  sweep/offer.cpp sweep/pairs.cpp sweep/plan.cpp sweep/plan_builder.cpp sweep/proof_evidence.cpp
  sweep/proved_runs.cpp sweep/proving.cpp sweep/real_searches.cpp sweep/recovering.cpp
  sweep/refining.cpp sweep/report.cpp sweep/results.cpp sweep/rising_bounds.cpp sweep/scheduler.cpp
  sweep/simulating.cpp sweep/target.cpp sweep/violations.cpp
  sweep/page/evidence.cpp sweep/page/findings.cpp sweep/page/page.cpp sweep/page/plot.cpp
  vacuity/cuts.cpp vacuity/idle_guards.cpp vacuity/small_searches.cpp vacuity/twins.cpp
  vacuity/vacuity.cpp)
