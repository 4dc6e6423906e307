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
set(longest clients/kubernetes clients/operator scripts/sweep_slow docs/commands released/documents)
