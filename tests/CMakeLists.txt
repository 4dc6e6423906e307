# All cases are in one program, and ctest runs it once for each file. The label `quick` leaves out
# the files *_slow_test.cpp and the comparisons with other programs. sizes.h says how cases grow.
find_package(doctest REQUIRED)

# With CMAKE_UNITY_BUILD the tests of a folder are compiled together, two dozen files at a time.
# The small folders share one unit, because each unit parses the same headers again.
function(group_by_folder target)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources EXCLUDE REGEX "TARGET_OBJECTS")
  set(own_units "audit|checks|cli|explorer|formats|model|oracle|properties|traces")
  foreach(source ${sources})
    set(folder others)
    string(REPLACE "${CMAKE_CURRENT_SOURCE_DIR}/" "" name ${source})
    if(name MATCHES "^(traces/)?(${own_units})/")
      set(folder ${CMAKE_MATCH_2})
    endif()
    math(EXPR count_${folder} "0${count_${folder}} + 1")
    math(EXPR part "${count_${folder}} / 24")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${folder}_${part})
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()

file(GLOB_RECURSE test_files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
if(SCRUTINEER_SANITIZE MATCHES "address")
  # The tests of the engine, and of all that reads a user's input.
  list(FILTER test_files INCLUDE REGEX "^(explorer|model|audit|cli|traces)/|^checks/subject_test")
endif()
if(SCRUTINEER_SANITIZE)
  # No sanitizer runs these, so they are not compiled.
  list(FILTER test_files EXCLUDE REGEX "_slow_test")
endif()

string(COMPARE NOTEQUAL "${SCRUTINEER_SANITIZE}" "" is_sanitized)
add_library(scrutineer_test_needs INTERFACE)
target_link_libraries(scrutineer_test_needs INTERFACE scrutineer_needs doctest::doctest)
# The examples include what is installed, as <scrutineer/...>.
target_include_directories(scrutineer_test_needs INTERFACE ${public_headers})
target_compile_definitions(scrutineer_test_needs INTERFACE
  SCRUTINEER_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SCRUTINEER_PROGRAM="$<TARGET_FILE:scrutineer_program>"
  SCRUTINEER_SANITIZED=${is_sanitized})
# A CHECK without a try block of its own compiles faster. An exception in it fails the whole case.
target_compile_definitions(scrutineer_test_needs INTERFACE DOCTEST_CONFIG_SUPER_FAST_ASSERTS)

# ---- the tests of the engine
# They instantiate searches of their own, so they are optimised and instrumented as the product is.
set(engine_files ${test_files})
list(FILTER engine_files INCLUDE REGEX "^explorer/")
file(GLOB election_sources CONFIGURE_DEPENDS election/*.cpp)
list(FILTER election_sources EXCLUDE REGEX "election/checks")
add_library(scrutineer_engine_cases OBJECT
  main.cpp run_program.cpp ${election_sources} ${engine_files})
target_compile_options(scrutineer_engine_cases PRIVATE $<$<CONFIG:Release>:-O1>)

# For the thread sanitizer they are a program of their own, with only the layers below `traces`.
add_library(scrutineer_core STATIC EXCLUDE_FROM_ALL $<TARGET_OBJECTS:scrutineer_engine>
  $<TARGET_OBJECTS:scrutineer_models> ../explorer/checkpoint/manifest.cpp)
target_link_libraries(scrutineer_core PUBLIC scrutineer_needs ${LUA_LIBRARY})
add_executable(scrutineer_engine_tests EXCLUDE_FROM_ALL $<TARGET_OBJECTS:scrutineer_engine_cases>)
target_link_libraries(scrutineer_engine_tests PRIVATE scrutineer_core)

# ---- the tests that walk through a model by brute force; they would be slow without optimisation
set(walk_files ${test_files})
list(FILTER walk_files INCLUDE REGEX "^model/[^/]*$|preservation")
add_library(scrutineer_walk_cases OBJECT ${walk_files})
set_target_properties(scrutineer_walk_cases PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
target_compile_options(scrutineer_walk_cases PRIVATE $<$<CONFIG:Release>:-O1>)

# ---- all other tests; they only call the library, so optimising would cost more than it saves
set(other_files ${test_files})
list(REMOVE_ITEM other_files ${engine_files} ${walk_files})
# Of a template that several files have, the linker keeps the first copy. So the product comes
# first: its copies are optimised, and instrumented under a sanitizer.
add_executable(scrutineer_tests ${parts} $<TARGET_OBJECTS:scrutineer_cli>
  $<TARGET_OBJECTS:scrutineer_engine_cases> $<TARGET_OBJECTS:scrutineer_walk_cases>
  source_tree.cpp run_inside.cpp chromium.cpp election/checks.cpp ${other_files})
target_compile_definitions(scrutineer_tests PRIVATE
  SCRUTINEER_EXHAUSTED_PROGRAM="$<TARGET_FILE:scrutineer_exhausted>"
  SCRUTINEER_HAS_MPI=$<BOOL:${SCRUTINEER_MPI}>
  $<$<BOOL:${SCRUTINEER_SHUFFLE_NUMBERS}>:SCRUTINEER_SHUFFLED=1>
  SCRUTINEER_COMPILER="${CMAKE_CXX_COMPILER}"
  SCRUTINEER_ARTEFACTS="${CMAKE_CURRENT_BINARY_DIR}/artefacts")
target_compile_options(scrutineer_tests PRIVATE -O0)
target_link_libraries(scrutineer_tests PRIVATE scrutineer_cli)
add_dependencies(scrutineer_tests scrutineer_program scrutineer_exhausted)

foreach(target scrutineer_engine_cases scrutineer_walk_cases scrutineer_tests)
  target_link_libraries(${target} PRIVATE scrutineer_test_needs)
endforeach()
group_by_folder(scrutineer_engine_cases)
group_by_folder(scrutineer_tests)
if(SCRUTINEER_SANITIZE MATCHES "address")
  # Instrumented, these tests would take longer to compile than the product that they call.
  target_compile_options(scrutineer_walk_cases PRIVATE -fno-sanitize=all)
  target_compile_options(scrutineer_tests PRIVATE -fno-sanitize=all)
endif()

add_executable(scrutineer_exhausted exhausted_program.cpp)
target_link_libraries(scrutineer_exhausted PRIVATE scrutineer_cli scrutineer_warnings)

# The program as SCRUTINEER_MPI builds it: the linker prefers this transport to that of the library.
if(MPI_FOUND)
  add_executable(scrutineer_mpi ../cli/main.cpp ../cli/launch/mpi.cpp ${parts})
  set_target_properties(scrutineer_mpi PROPERTIES UNITY_BUILD OFF OUTPUT_NAME scrutineer
                                                  RUNTIME_OUTPUT_DIRECTORY mpi)
  target_link_libraries(scrutineer_mpi PRIVATE scrutineer_cli scrutineer_warnings MPI::MPI_CXX)
  add_dependencies(scrutineer_tests scrutineer_mpi)
  target_compile_definitions(scrutineer_tests PRIVATE
    SCRUTINEER_MPI_FOLDER="$<TARGET_FILE_DIR:scrutineer_mpi>")
endif()

# No build needs this target. It gives clang-tidy a command for each of these programs.
file(GLOB other_programs CONFIGURE_DEPENDS
     racing_program.cpp fuzz/*.cpp ${PROJECT_SOURCE_DIR}/examples/*/*.cpp)
add_library(scrutineer_other_programs OBJECT EXCLUDE_FROM_ALL ${other_programs})
set_target_properties(scrutineer_other_programs PROPERTIES UNITY_BUILD OFF)
target_link_libraries(scrutineer_other_programs PRIVATE scrutineer_test_needs)

# ---- what ctest runs
# ctest shows no output of a suite that passes. So skipped cases add a line to a list (skipping.h),
# and ctest prints the list at its end.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/CTestCustom.cmake @ONLY CONTENT [[
set(ENV{SCRUTINEER_SKIPPED_LIST} "@CMAKE_CURRENT_BINARY_DIR@/skipped.txt")
set(CTEST_CUSTOM_PRE_TEST "cp /dev/null \"$ENV{SCRUTINEER_SKIPPED_LIST}\"")
set(CTEST_CUSTOM_POST_TEST "sort -u \"$ENV{SCRUTINEER_SKIPPED_LIST}\"")
]])

set(runner scrutineer_tests)
if(SCRUTINEER_SANITIZE MATCHES "thread")
  set(runner scrutineer_engine_tests)
  set(test_files ${engine_files})
  add_executable(scrutineer_racing racing_program.cpp)
  target_link_libraries(scrutineer_racing PRIVATE scrutineer_core)
  add_dependencies(scrutineer_engine_tests scrutineer_racing)
  add_test(NAME thread_sanitizer
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/thread_sanitizer.sh $<TARGET_FILE:scrutineer_racing>)
  set_tests_properties(thread_sanitizer PROPERTIES LABELS quick TIMEOUT 600)
endif()

# These search much and read little. They would take a third of the address sanitizer's time.
string(JOIN "|" long_searches explorer/sleep_sets
  "cli/(forecast|honesty|large_protocols|long_job|proportion|simulate|worth)"
  "traces/explain/(history|prose|slice)" "model/(relative_terms|sleeping_model)")
foreach(file ${test_files})
  set(filters --source-file=*tests/${file})
  if(SCRUTINEER_SANITIZE)
    # The suite "unsanitized" has the brute-force comparisons, and cases that limit memory. A file
    # with no other case is left out.
    list(APPEND filters --test-suite-exclude=unsanitized)
    file(READ ${file} text)
    string(REGEX REPLACE "\nTEST_CASE[^{]*\"unsanitized\"" "" text "${text}")
    if(NOT text MATCHES "\nTEST_CASE")
      continue()
    endif()
  endif()
  string(REGEX REPLACE "_test[.]cpp$" "" name ${file})
  add_test(NAME ${name} COMMAND ${runner} ${filters})
  # A filter that matches no case fails: doctest itself would call that a success.
  set_tests_properties(${name} PROPERTIES
    LABELS quick TIMEOUT 2400 FAIL_REGULAR_EXPRESSION "test cases: +0 ")
  if(name MATCHES "^(oracle|released)/|_slow$")
    set_tests_properties(${name} PROPERTIES LABELS slow)
  endif()
  if(SCRUTINEER_SANITIZE MATCHES "address" AND name MATCHES "^(${long_searches})$")
    set_tests_properties(${name} PROPERTIES LABELS slow)
  endif()
  # The longest begin first, so that no processor is idle at the end.
  if(name MATCHES "^(released/documents|docs/commands|oracle/preservation_slow)$")
    set_tests_properties(${name} PROPERTIES COST 300)
  elseif(name MATCHES "^(oracle|checks|cli)/|_slow$")
    set_tests_properties(${name} PROPERTIES COST 100)
  endif()
endforeach()

# A project that uses a sanitized package would need the same flags.
if(NOT SCRUTINEER_SANITIZE)
  # The program installed into a fresh folder, and projects outside of the tree built against it.
  add_test(NAME installed_package
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed_package.sh
                   ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${CMAKE_COMMAND})
  # An example against our sources, which it fetches by git.
  add_test(NAME fetched_package
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fetched_package.sh
                   ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND} ${CMAKE_CXX_COMPILER})
  add_test(NAME debian_package
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_package.sh ${PROJECT_BINARY_DIR}
                   ${CMAKE_CPACK_COMMAND})
  # The linters on node programs, and the suites of real code.
  foreach(name linters wire starters into incident etcd c-raft pysyncobj hashicorp
               sim redis-lock kubernetes sql peers)
    add_test(NAME nodes/${name}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/node_examples.sh
                     ${PROJECT_SOURCE_DIR} $<TARGET_FILE:scrutineer_program> ${name})
    list(APPEND node_tests nodes/${name})
  endforeach()
  foreach(name linters programs standins new_go incident leases service hashicorp)
    add_test(NAME go/${name}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/go/run.sh ${PROJECT_SOURCE_DIR}
                     $<TARGET_FILE:scrutineer_program>
                     ${CMAKE_CURRENT_BINARY_DIR}/artefacts/go-cache ${name})
    list(APPEND node_tests go/${name})
  endforeach()
  set_tests_properties(installed_package fetched_package debian_package ${node_tests} PROPERTIES
    LABELS slow TIMEOUT 2400 SKIP_RETURN_CODE 77 COST 200)
endif()

# ---- the fuzzers
if(SCRUTINEER_SANITIZE MATCHES "fuzzer")
  add_executable(scrutineer_fuzz EXCLUDE_FROM_ALL fuzz/protocol_file_fuzz.cpp)
  target_link_libraries(scrutineer_fuzz PRIVATE scrutineer_core)
  add_executable(scrutineer_log_fuzz EXCLUDE_FROM_ALL fuzz/log_fuzz.cpp)
  target_link_libraries(scrutineer_log_fuzz PRIVATE scrutineer_cli scrutineer_needs)
  foreach(target scrutineer_fuzz scrutineer_log_fuzz)
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  endforeach()
endif()
