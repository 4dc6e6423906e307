# Which tests run when. A name is an entry of ctest: the path of a file without `_test.cpp` or
# `.txt`, or a script of CMakeLists.txt.

# `./bootstrap test` compiles and runs only these: every command and layer, the specification's
# counts, the released files, and real code. It has ten minutes on two cores, with its build. So an
# entry belongs here only if it takes seconds; all others are in the long tier.
set(first_tier
  model/conditions model/kit/fields model/lua/scripted_protocol model/rules
  properties/raft_properties
  explorer/checkpoint explorer/store
  traces/formats/golden traces/judge traces/trace_file
  checks/counts checks/recovery/examiner checks/recovery/sampling
  checks/sweep/scheduler programs/directed programs/margins oracle/specification_slow
  audit/formats audit/runs
  cli/audit cli/bad_input cli/completion cli/explore cli/grow cli/hunt cli/json cli/list cli/replay
  cli/show cli/simulate cli/suite cli/verdicts
  scripts/audit scripts/bad_input scripts/cover scripts/explore scripts/green scripts/hunt
  scripts/init scripts/leases scripts/node_programs scripts/protocol_errors scripts/protocol_file
  scripts/protocol_progress scripts/recovery scripts/replay scripts/show scripts/simulate
  scripts/suite scripts/threads scripts/verdicts scripts/json scripts/why_not scripts/completion
  released/checkpoints released/files
  setup/bootstrap setup/skipping setup/version tidy
  go/first nodes/peers nodes/sql)

# Only `./bootstrap test --all` runs these. The first may have to fetch a Go.
set(go_versions 1.19 1.20 1.21 1.22 1.23 1.24 1.25 1.26 1.27)
list(TRANSFORM go_versions PREPEND go/ OUTPUT_VARIABLE only_with_all)
list(APPEND only_with_all nodes/hashicorp)
# These do not fit into CI's 65 minutes. Each tries a further library, package or example on code
# that the long tier tests too.
list(APPEND only_with_all go/hashicorp nodes/etcd nodes/pysyncobj green/mutants
  portable_build packages fetched_package installed_package clients/redis_old nodes/c-raft
  nodes/into nodes/kubernetes scripts/go_modules_slow scripts/go_services_slow clients/museum
  clients/worker clients/postgres_python java/museum java/sweeps)
# Neither do these. They need a debugger, a terminal, a browser, empty caches or a second Go.
list(APPEND only_with_all green/debug green/terminal traces/formats/browser_slow go/loops go/reuse
  green/docker scripts/contributing)
# Neither do these. They add further programs to what a smaller entry tests.
list(APPEND only_with_all go/service green/ballots green/events green/go_alarms green/limits
  green/python_deployed green/python_verdicts green/stores green/workflow java/halves
  scripts/go_obstacles_slow scripts/node_commands_slow scripts/node_corners_slow
  scripts/node_searches_slow scripts/node_slips_slow scripts/raft_members
  newest/kubernetes newest/postgres newest/redis)

# The entries below take minutes, so only `test --all` runs them whole. The long tier has the entry
# NAME/small instead, which runs the named classes and cases, or a script's cases with these words
# in their titles. All of the long tier must fit into 40 minutes on two slow cores.
macro(small name)
  set(small_${name} ${ARGN})
endmacro()
small(clients/etcd Example.test_the_suite WholeClient)
small(clients/kubernetes Cases.test_mistakes_have_two_leaders
  Cases.test_both_stores_answer_as_the_real_server_has)
small(clients/kubernetes_whole Pods)
small(clients/operator Operator.test_a_deadline_near_the_lease_is_red)
small(clients/postgres Example.test_the_suite)
small(clients/postgres_drivers Newest.test_scripts_give_the_same_rows_and_errors)
small(clients/raft Example Library RealLibraries)
small(clients/redis Example.test_the_suite Current.test_a_real_server_gives_the_same_results)
small(green/clients Register.test_a_hasty_write_is_lost_for_good
  Slips.test_reductions_and_the_cover_agree_with_the_plain_search)
small(green/confinement Python Go)
small(green/connections Connections.test_a_search_tells_the_twins_apart)
small(green/drafts Drafts.test_each_shape_holds_as_drafted_and_fails_with_a_bug)
small(green/estimates DirectedRuns)
small(green/faults Disks.test_a_first_start_whose_write_fails_has_had_no_term_before)
small(green/gates Gates.test_an_incomplete_sweep_writes_no_gate)
small(green/go_choices AgainstPlainGo)
small(green/halves Python)
small(green/keeping Keeping.test_only_a_fix_earns_green)
small(green/operations Harms Peers.test_correct_code_has_no_finding
  Peers.test_a_finding_replays_until_the_code_is_mended)
small(green/page Page.test_only_a_sweep_that_holds_is_green)
small(green/python_drafts Drafts.test_each_shape_elects_a_leader_as_drafted)
small(green/python_option Project.test_a_service_runs_unchanged_and_each_bug_is_found)
small(green/recovery Recovery.test_a_sweep_finds_it_and_the_gate_keeps_it_mended)
small(green/redis WholeClients.test_a_cut_off_leader_gives_up_as_with_a_real_server
  WholeClients.test_may_exit_covers_a_lost_lock_but_no_other_value_error)
small(green/screens Renewal.test_a_search_has_a_timeline_too
  Blame.test_a_long_job_is_blamed_where_it_waits)
small(green/simulation Warnings Findings.test_threads_change_nothing
  Gates.test_weak_runs_are_not_green)
small(green/sockets Sockets.test_a_finding_replays_and_has_only_its_faults_as_a_script)
small(green/source Source.test_the_incident_is_short_and_has_one_place_in_all_reports)
small(green/spins Go.test_a_simulation_finds_each_endless_loop
  Go.test_a_simulation_accuses_no_other_loop)
small(green/stops Stops.test_a_node_must_end_after_its_signal)
small(green/times Typed)
small(green/trial Trial)
small(green/verdicts Lease.test_correct_code_passes_and_gets_margins Job)
small(green/words Words.test_a_lease_has_events_and_seconds_but_its_trace_keeps_the_typed_names)
small(green/work Python.test_a_job_without_the_lock_is_a_second_leader
  Python.test_a_job_that_takes_no_time_overlaps_with_none
  Python.test_a_leader_must_do_what_calm_leaders_do)
small(java/build PlainFolder Mistakes)
small(java/examples Incident.test_its_suite_passes Http)
small(java/grpc Grpc.test_the_script_says_the_same_as_on_real_grpc)
small(java/plain AgainstPlainJava.test_scripts_have_the_same_results)
small(java/stores Small.test_a_latch_is_red_only_with_its_mistake)
small(java/votes BesideASilentNode.test_own_threads_and_a_timer_keep_the_leader)
small(scripts/go_packages_slow "A dependency")
small(scripts/leases_slow "unreduced search")
small(scripts/shapes_slow "Symmetry changes")
small(scripts/sweep_slow "A finding")

# The thread sanitizer runs the engine, and all else that has threads: node programs, the cover, the
# sweep and suites.
set(with_threads "^explorer/|^scripts/(threads|cover)$")
# These compare many searches, whose threads the other tests have too. So they are long there.
set(long_with_threads "explorer/(ranks|sleep_sets|word_store)")

# The address sanitizer runs the engine, all that reads a user's input, the sweep and leases. It
# also runs the files in scripts/. No sanitizer runs a name that ends in `_slow`.
set(with_addresses "^(explorer|model|audit|cli|traces)/|^checks/(subject$|sweep/)|^programs/")
# These search much and read little. They would take a third of its time, so they are long there.
string(JOIN "|" long_with_addresses explorer/sleep_sets
  "(cli|scripts)/(forecast|honesty|large_protocols|long_job|proportion|simulate|worth)"
  "traces/explain/(history|prose|slice)" "model/(relative_terms|sleeping_model)")

# The longest begin first, so that no processor is idle at the end.
set(longest clients/kubernetes clients/kubernetes/small clients/operator clients/operator/small
  scripts/sweep_slow docs/commands released/documents)
