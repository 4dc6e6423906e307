# The cases of each tier are one program, and ctest runs it once for each file. tiers.cmake has the
# tiers, whose labels are `quick` and `long`. sizes.h says how cases grow.
find_package(doctest REQUIRED)
include(tiers.cmake)

file(GLOB_RECURSE names CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
list(TRANSFORM names REPLACE "_test[.]cpp$" "")
set(quick_names ${names})
if(NOT SCRUTINEER_SANITIZE)
  set(long_names ${names})
  list(REMOVE_ITEM long_names ${first_tier})
  list(REMOVE_ITEM quick_names ${long_names})
elseif(SCRUTINEER_SANITIZE MATCHES "thread")
  list(FILTER quick_names INCLUDE REGEX "${with_threads}")
  set(long_here ${long_with_threads})
else()
  list(FILTER quick_names INCLUDE REGEX "${with_addresses}")
  list(FILTER quick_names EXCLUDE REGEX "_slow$")
  set(long_here ${long_with_addresses})
endif()

string(COMPARE NOTEQUAL "${SCRUTINEER_SANITIZE}" "" is_sanitized)
set(artefacts ${CMAKE_CURRENT_BINARY_DIR}/artefacts)
add_library(scrutineer_test_needs INTERFACE)
target_link_libraries(scrutineer_test_needs INTERFACE scrutineer_needs doctest::doctest)
# The examples include what is installed, as <scrutineer/...>.
target_include_directories(scrutineer_test_needs INTERFACE ${public_headers})
target_compile_definitions(scrutineer_test_needs INTERFACE
  SCRUTINEER_SANITIZED=${is_sanitized}
  SCRUTINEER_HAS_MPI=$<BOOL:${SCRUTINEER_MPI}>
  $<$<BOOL:${SCRUTINEER_SHUFFLE_NUMBERS}>:SCRUTINEER_SHUFFLED=1>)
# A CHECK without a try block of its own compiles faster. An exception in it fails the whole case.
target_compile_definitions(scrutineer_test_needs INTERFACE DOCTEST_CONFIG_SUPER_FAST_ASSERTS)

# ---- the programs
# With CMAKE_UNITY_BUILD the files of a target are compiled in a few units, because each unit parses
# the same headers again. In a large target, large folders have units of their own.
function(add_cases target options)
  if(NOT ARGN)
    return()
  endif()
  add_library(${target} OBJECT ${ARGN})
  target_link_libraries(${target} PRIVATE scrutineer_test_needs)
  target_compile_options(${target} PRIVATE ${options})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  use_precompiled_headers(${target})
  set(own_units cli)
  list(LENGTH ARGN count)
  if(count GREATER 60)
    set(own_units "audit|checks|cli|formats|oracle|traces")
  endif()
  foreach(source ${ARGN})
    set(unit others)
    if(source MATCHES "^(traces/)?(${own_units})/")
      set(unit ${CMAKE_MATCH_2})
    endif()
    math(EXPR count_${unit} "0${count_${unit}} + 1")
    math(EXPR part "${count_${unit}} / 40")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit}_${part})
  endforeach()
  set(cases ${cases} $<TARGET_OBJECTS:${target}> PARENT_SCOPE)
endfunction()

# The tests of the engine have searches of their own, so they are optimised and instrumented as the
# product is. Others walk through a model by brute force, and would be slow without optimisation.
# The rest only call the library, so optimising them would cost more than it saves.
set(engine_names "^explorer/")
set(walking_names "^model/[^/]*$|preservation")
set(plain_names ".")
set(engine_options $<${optimised}:${each_case}>)
set(walking_options ${engine_options})
set(plain_options $<${optimised}:-O0>)
if(SCRUTINEER_SANITIZE MATCHES "address")
  # Instrumented, these tests would take longer to compile than the product that they call.
  list(APPEND walking_options -fno-sanitize=all)
  list(APPEND plain_options -fno-sanitize=all)
endif()

set(cases)
file(GLOB elections CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} election/*.cpp)
list(REMOVE_ITEM elections election/checks.cpp)
add_cases(scrutineer_test_elections "${engine_options}" ${elections})
add_cases(scrutineer_test_tools "${plain_options}"
  main.cpp run_program.cpp run_inside.cpp source_tree.cpp chromium.cpp election/checks.cpp)
add_cases(scrutineer_test_paths "${plain_options}" paths.cpp)
target_compile_definitions(scrutineer_test_paths PRIVATE
  SCRUTINEER_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SCRUTINEER_PROGRAM="$<TARGET_FILE:scrutineer_program>"
  SCRUTINEER_TESTS_DIR="${CMAKE_CURRENT_BINARY_DIR}")
set(shared_cases ${cases})

function(add_test_program program)
  list(TRANSFORM ARGN APPEND _test.cpp OUTPUT_VARIABLE others)
  set(cases)
  foreach(sort engine walking plain)
    set(files ${others})
    list(FILTER files INCLUDE REGEX "${${sort}_names}")
    list(FILTER others EXCLUDE REGEX "${${sort}_names}")
    add_cases(${program}_${sort} "${${sort}_options}" ${files})
  endforeach()
  # Of a template that several files have, the linker keeps the first copy. So the product comes
  # first: its copies are optimised, and instrumented under a sanitizer.
  list(INSERT cases 1 ${shared_cases})
  add_executable(${program} ${parts} $<TARGET_OBJECTS:scrutineer_cli> ${cases})
  target_link_libraries(${program} PRIVATE scrutineer_cli scrutineer_test_needs)
  add_dependencies(${program} scrutineer_shared)
  # That program replaces operator new, and so does Clang's thread sanitizer.
  if(cli/exhaustion IN_LIST ARGN)
    add_dependencies(${program} scrutineer_exhausted)
  endif()
endfunction()

add_test_program(scrutineer_tests ${quick_names})
if(long_names)
  add_test_program(scrutineer_long_tests ${long_names})
endif()

add_executable(scrutineer_exhausted EXCLUDE_FROM_ALL exhausted_program.cpp)
target_link_libraries(scrutineer_exhausted PRIVATE scrutineer_cli scrutineer_warnings)
target_compile_options(scrutineer_exhausted PRIVATE -O0)

if(long_names)
  add_executable(scrutineer_store store_program.cpp)
  target_link_libraries(scrutineer_store PRIVATE scrutineer_library scrutineer_needs)
  target_compile_options(scrutineer_store PRIVATE -O0)
endif()

# The program as SCRUTINEER_MPI builds it: the linker prefers this transport to that of the library.
if(MPI_FOUND AND long_names)
  add_executable(scrutineer_mpi ../cli/main.cpp ../cli/launch/mpi.cpp ${parts})
  set_target_properties(scrutineer_mpi PROPERTIES UNITY_BUILD OFF OUTPUT_NAME scrutineer
                                                  RUNTIME_OUTPUT_DIRECTORY mpi)
  target_link_libraries(scrutineer_mpi PRIVATE scrutineer_cli scrutineer_warnings MPI::MPI_CXX)
  add_dependencies(scrutineer_long_tests scrutineer_mpi)
  target_compile_definitions(scrutineer_long_tests_plain PRIVATE SCRUTINEER_TESTS_MPI)
endif()

# No build needs this target. It gives clang-tidy a command for each of these programs.
file(GLOB other_programs CONFIGURE_DEPENDS
     racing_program.cpp fuzz/*.cpp ${PROJECT_SOURCE_DIR}/examples/*/*.cpp)
add_library(scrutineer_other_programs OBJECT EXCLUDE_FROM_ALL ${other_programs})
set_target_properties(scrutineer_other_programs PROPERTIES UNITY_BUILD OFF)
target_link_libraries(scrutineer_other_programs PRIVATE scrutineer_test_needs)

if(SCRUTINEER_SANITIZE MATCHES "fuzzer")
  add_executable(scrutineer_fuzz EXCLUDE_FROM_ALL fuzz/protocol_file_fuzz.cpp)
  add_executable(scrutineer_log_fuzz EXCLUDE_FROM_ALL fuzz/log_fuzz.cpp)
  foreach(target scrutineer_fuzz scrutineer_log_fuzz)
    target_link_libraries(${target} PRIVATE scrutineer_cli scrutineer_needs)
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  endforeach()
endif()

# ---- what ctest runs
# ctest shows no output of a suite that passes. So skipped cases add a line to a list (skipping.h),
# and ctest prints the list at its end. Tests move HOME, but keep the usual cache of Go: there the
# demo has compiled Go's library already.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/CTestCustom.cmake @ONLY CONTENT [[
execute_process(COMMAND go env GOCACHE OUTPUT_VARIABLE cache OUTPUT_STRIP_TRAILING_WHITESPACE)
if(IS_ABSOLUTE "${cache}")
  set(ENV{GOCACHE} "${cache}")
endif()
# Node programs run with -B, so without this bytecode each start would compile the runtime.
execute_process(COMMAND /usr/bin/python3 -m compileall -qq "@PROJECT_SOURCE_DIR@/adapters/python")
# With this variable, each `print` of a node program would cost two writes.
unset(ENV{PYTHONUNBUFFERED})
# All clones share the newer Pythons and servers, and mypy's cache.
foreach(folder "$ENV{XDG_CACHE_HOME}" "$ENV{HOME}/.cache")
  if(NOT DEFINED ENV{SCRUTINEER_TEST_TOOLS} AND IS_DIRECTORY "${folder}")
    set(ENV{SCRUTINEER_TEST_TOOLS} "${folder}/scrutineer-tests")
  endif()
endforeach()
# Some tests compile C++ examples.
execute_process(COMMAND ccache --get-config cache_dir
                OUTPUT_VARIABLE objects OUTPUT_STRIP_TRAILING_WHITESPACE)
if(IS_ABSOLUTE "${objects}")
  set(ENV{CCACHE_DIR} "${objects}")
  set(ENV{CMAKE_CXX_COMPILER_LAUNCHER} ccache)
endif()
# The sanitizer would wait a second at each exit, but the workers need only a moment to leave.
set(ENV{TSAN_OPTIONS} "suppressions=@CMAKE_CURRENT_SOURCE_DIR@/tsan.supp atexit_sleep_ms=100")
set(ENV{SCRUTINEER_SKIPPED_LIST} "@CMAKE_CURRENT_BINARY_DIR@/skipped.txt")
set(CTEST_CUSTOM_PRE_TEST "cp /dev/null \"$ENV{SCRUTINEER_SKIPPED_LIST}\"")
set(CTEST_CUSTOM_POST_TEST "sort -u \"$ENV{SCRUTINEER_SKIPPED_LIST}\"")
]])

function(add_entry name)
  add_test(NAME ${name} COMMAND ${ARGN})
  set(labels long slow)
  if((is_sanitized AND NOT name MATCHES "^(${long_here})$") OR
     (NOT is_sanitized AND name IN_LIST first_tier))
    set(labels quick)
  elseif(name IN_LIST only_with_all)
    set(labels all)
  elseif(DEFINED small_${name})
    set(labels all)
    add_entry(${name}/small ${ARGN} ${small_${name}})
  endif()
  set(cost 1)
  if(name IN_LIST longest)
    set(cost 300)
  elseif(name MATCHES "^(oracle|go|java|green|clients|newest|nodes|released)/|_slow$|package")
    set(cost 100)
  endif()
  set(timeout 2400)
  if(labels STREQUAL "all")
    set(timeout 7200)
  endif()
  # A filter that matches no case fails: doctest itself would call that a success.
  set_tests_properties(${name} PROPERTIES LABELS "${labels}" COST ${cost} TIMEOUT ${timeout}
    SKIP_RETURN_CODE 77 FAIL_REGULAR_EXPRESSION "test cases: +0 ")
  set_property(TEST ${name} APPEND PROPERTY
    ENVIRONMENT SCRUTINEER_STORE_PROGRAM=${CMAKE_CURRENT_BINARY_DIR}/scrutineer_store)
endfunction()

foreach(name ${quick_names} ${long_names})
  set(filters --source-file=*tests/${name}_test.cpp)
  if(is_sanitized)
    # The suite "unsanitized" has the brute-force comparisons, and cases that limit memory. A file
    # with no other case is left out.
    list(APPEND filters --test-suite-exclude=unsanitized)
    file(READ ${name}_test.cpp text)
    string(REGEX REPLACE "\nTEST_CASE[^{]*\"unsanitized\"" "" text "${text}")
    if(NOT text MATCHES "\nTEST_CASE")
      continue()
    endif()
  endif()
  if(name IN_LIST quick_names)
    add_entry(${name} scrutineer_tests ${filters})
  else()
    add_entry(${name} scrutineer_long_tests ${filters})
  endif()
endforeach()

set(here ${CMAKE_CURRENT_SOURCE_DIR})
file(GLOB scripts CONFIGURE_DEPENDS RELATIVE ${here} scripts/*.txt)
list(TRANSFORM scripts REPLACE "[.]txt$" "")
set(run_script ${here}/scripts/run.py)
if(is_sanitized)
  list(APPEND run_script --sanitized)
  list(FILTER scripts EXCLUDE REGEX "_slow$")
endif()
if(SCRUTINEER_SANITIZE MATCHES "thread")
  list(FILTER scripts INCLUDE REGEX "${with_threads}")
endif()
foreach(name ${scripts})
  add_entry(${name} ${run_script} $<TARGET_FILE:scrutineer_program> ${here}/${name}.txt)
endforeach()

if(SCRUTINEER_SANITIZE MATCHES "thread")
  add_executable(scrutineer_racing racing_program.cpp)
  target_link_libraries(scrutineer_racing PRIVATE scrutineer_library scrutineer_needs)
  add_dependencies(scrutineer_tests scrutineer_racing)
  add_entry(thread_sanitizer ${here}/thread_sanitizer.sh $<TARGET_FILE:scrutineer_racing>)
endif()
# A project that uses a sanitized package would need the same flags.
if(is_sanitized)
  return()
endif()

add_entry(scripts/runner ${here}/scripts/runner_test.py $<TARGET_FILE:scrutineer_program>)
# The program installed into a fresh folder, and projects outside of the tree built against it.
add_entry(installed_package
  ${here}/installed_package.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${CMAKE_COMMAND})
# An example against our sources, which it fetches by git.
add_entry(fetched_package
  ${here}/fetched_package.sh ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND} ${CMAKE_CXX_COMPILER})
add_entry(packages ${here}/packages.sh
  ${PROJECT_BINARY_DIR} ${CMAKE_CPACK_COMMAND} ${PROJECT_VERSION} ${CMAKE_CXX_COMPILER})
add_entry(portable_build ${CMAKE_COMMAND} --build ${PROJECT_BINARY_DIR}
  --target scrutineer_portable_program scrutineer_portable_library)
set_tests_properties(portable_build PROPERTIES FIXTURES_SETUP portable RUN_SERIAL ON)
set_tests_properties(packages PROPERTIES FIXTURES_REQUIRED portable)
# The linters on node programs, and the suites of real code.
foreach(name linters wire starters into incident etcd c-raft pysyncobj hashicorp
             redis-lock kubernetes sql peers)
  add_entry(nodes/${name}
    ${here}/node_examples.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:scrutineer_program> ${name})
endforeach()
foreach(name first unit linters library_linters loops reuse programs standins incident leases
             service sockets hashicorp ${go_versions})
  add_entry(go/${name} ${here}/go/run.sh
    ${PROJECT_SOURCE_DIR} $<TARGET_FILE:scrutineer_program> ${artefacts}/go-cache ${name})
endforeach()
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${here}/nodes/sim nodes/sim/*_test.py)
list(TRANSFORM files REPLACE "_test[.]py$" "")
foreach(name ${files})
  add_entry(nodes/sim/${name} ${here}/nodes/sim/run.sh ${name})
endforeach()
add_entry(nodes/sim/traps ${here}/nodes/sim/run.sh traps $<TARGET_FILE:scrutineer_program>)
foreach(folder green clients)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${here}/${folder} ${folder}/*_test.py)
  foreach(file ${files})
    string(REPLACE _test.py "" name ${file})
    add_entry(${folder}/${name} ${here}/${folder}/run.sh
      $<TARGET_FILE:scrutineer_program> ${artefacts}/go-cache ${name})
  endforeach()
endforeach()
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${here}/java java/*_test.py)
list(TRANSFORM files REPLACE "_test[.]py$" "")
foreach(name ${files})
  add_entry(java/${name} ${here}/java/run.sh
    $<TARGET_FILE:scrutineer_program> ${artefacts}/java-cache ${name})
endforeach()
# This takes thirty default sweeps, and those of Spring need both cores for their pass.
set_tests_properties(java/sweeps PROPERTIES RUN_SERIAL ON)
foreach(name redis kubernetes postgres python)
  add_entry(newest/${name} ${here}/newest/run.sh
    $<TARGET_FILE:scrutineer_program> ${artefacts}/go-cache ${name})
endforeach()
# With an empty cache, each would compile Go's library at the same time.
set_tests_properties(released/checkpoints released/files PROPERTIES DEPENDS go/first)

# A test that is renamed must not change its tier unnoticed.
get_directory_property(entries TESTS)
get_directory_property(named VARIABLES)
list(FILTER named INCLUDE REGEX "^small_")
list(TRANSFORM named REPLACE "^small_" "")
list(APPEND named ${first_tier} ${only_with_all})
list(REMOVE_ITEM named ${entries})
if(named)
  message(FATAL_ERROR "tests/tiers.cmake names what is not a test: ${named}")
endif()
