# All cases are in one program; ctest runs it by folder. Cases that take over a few seconds are in
# files *_slow_test.cpp: part of `./bootstrap test`, not of the quick suite.
find_package(doctest REQUIRED)

# With CMAKE_UNITY_BUILD the tests of a folder are compiled together, two dozen files at a time.
# Those stay apart that give one name to different things.
function(group_by_folder target)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources EXCLUDE REGEX "tests/(bench|oracle|properties)/|TARGET_OBJECTS")
  foreach(source ${sources})
    get_filename_component(folder ${source} DIRECTORY)
    string(REPLACE "${PROJECT_SOURCE_DIR}/" "" folder "${folder}")
    math(EXPR count_${folder} "0${count_${folder}} + 1")
    math(EXPR part "${count_${folder}} / 24")
    string(MAKE_C_IDENTIFIER "${folder}_${part}" group)
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()

# The layers below `traces`, and nothing else: what is linked to these alone shows that none of them
# reaches upwards.
add_library(scrutineer_core STATIC $<TARGET_OBJECTS:scrutineer_engine>
  $<TARGET_OBJECTS:scrutineer_models> ../explorer/checkpoint/manifest.cpp)
target_link_libraries(scrutineer_core PUBLIC scrutineer_needs ${LUA_LIBRARY})

file(GLOB_RECURSE test_sources CONFIGURE_DEPENDS
     ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp ${CMAKE_CURRENT_SOURCE_DIR}/election/*.cpp)
# The tests of the engine are a program of their own too, linked to the layers that they test and no
# more: it is what the thread sanitizer is for.
set(engine_sources ${test_sources})
list(FILTER engine_sources INCLUDE REGEX "tests/(explorer|election)/")
list(FILTER engine_sources EXCLUDE REGEX "_slow_test|election/checks")
list(REMOVE_ITEM test_sources ${engine_sources})
add_library(scrutineer_engine_cases OBJECT main.cpp run_program.cpp ${engine_sources})
group_by_folder(scrutineer_engine_cases)
target_compile_definitions(scrutineer_engine_cases PRIVATE
  SCRUTINEER_PROGRAM="$<TARGET_FILE:scrutineer_program>")
target_link_libraries(scrutineer_engine_cases PUBLIC scrutineer_needs doctest::doctest)
add_executable(scrutineer_engine_tests)
target_link_libraries(scrutineer_engine_tests PRIVATE scrutineer_engine_cases scrutineer_core)

# The parts come first, so that the linker keeps their optimised copies of shared templates.
add_executable(scrutineer_tests
  ${parts} source_tree.cpp run_inside.cpp chromium.cpp ${test_sources})
group_by_folder(scrutineer_tests)
# The examples include what is installed, as <scrutineer/...>.
target_include_directories(scrutineer_tests PRIVATE ${public_headers})
target_compile_definitions(scrutineer_tests PRIVATE
  SCRUTINEER_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SCRUTINEER_PROGRAM="$<TARGET_FILE:scrutineer_program>"
  SCRUTINEER_EXHAUSTED_PROGRAM="$<TARGET_FILE:scrutineer_exhausted>"
  SCRUTINEER_HAS_MPI=$<BOOL:${SCRUTINEER_MPI}>
  $<$<BOOL:${SCRUTINEER_SHUFFLE_NUMBERS}>:SCRUTINEER_SHUFFLED=1>
  SCRUTINEER_COMPILER="${CMAKE_CXX_COMPILER}"
  SCRUTINEER_ARTEFACTS="${CMAKE_CURRENT_BINARY_DIR}/artefacts")
# Most tests only call the library, so optimising them would cost more than it saves. The tests of
# the engine instantiate searches of their own.
target_compile_options(scrutineer_engine_cases PRIVATE $<$<CONFIG:Release>:-O1>)
target_compile_options(scrutineer_tests PRIVATE $<$<CONFIG:Release>:-O0>)
target_link_libraries(scrutineer_tests PRIVATE scrutineer_engine_cases scrutineer_cli)
add_dependencies(scrutineer_tests scrutineer_program scrutineer_exhausted)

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
  # 200 checks on all numbers of ranks, and 100 jobs with a killed rank.
  add_test(NAME mpi_long CONFIGURATIONS long
           COMMAND scrutineer_tests --no-skip "--test-case=mpi (long)*")
  set_tests_properties(mpi_long PROPERTIES
    LABELS long TIMEOUT 7200 FAIL_REGULAR_EXPRESSION "test cases: +0 ")
endif()

# With sanitizers the cases of this suite take minutes, of much the same code again and again; and
# what replaces the allocator does not go with them.
if(SCRUTINEER_SANITIZE)
  set(left_out --test-suite-exclude=unsanitized)
endif()

# ctest shows no output of a suite that passes. So skipped cases add a line to a list (skipping.h),
# and ctest prints the list at its end.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/CTestCustom.cmake @ONLY CONTENT [[
set(ENV{SCRUTINEER_SKIPPED_LIST} "@CMAKE_CURRENT_BINARY_DIR@/skipped.txt")
set(CTEST_CUSTOM_PRE_TEST "cp /dev/null \"$ENV{SCRUTINEER_SKIPPED_LIST}\"")
set(CTEST_CUSTOM_POST_TEST "sort -u \"$ENV{SCRUTINEER_SKIPPED_LIST}\"")
]])

# A suite whose filter matches no case fails: doctest itself would call that a success.
function(add_suite name label)
  add_test(NAME ${name} COMMAND scrutineer_tests ${ARGN} ${left_out})
  set_tests_properties(${name} PROPERTIES
    LABELS ${label} TIMEOUT 2400 FAIL_REGULAR_EXPRESSION "test cases: +0 ")
endfunction()

foreach(folder model properties explorer traces checks audit cli docs setup)
  add_suite(${folder} quick --source-file=*tests/${folder}/* --source-file-exclude=*_slow_test.cpp)
endforeach()
add_suite(tidy quick --source-file=*tests/tidy_test.cpp)
add_suite(oracle slow --source-file=*tests/oracle/* --source-file-exclude=*_slow_test.cpp)
add_suite(released slow --source-file=*tests/released/* --source-file-exclude=*_slow_test.cpp)
add_suite(counts slow --source-file=*_slow_test.cpp)
set_tests_properties(oracle counts docs PROPERTIES COST 100)  # the longest begin first

# A quarter of an hour of comparisons; only with `ctest -C long`.
add_test(NAME preservation_long CONFIGURATIONS long
         COMMAND scrutineer_tests --no-skip "--test-case=preservation (long)*")
set_tests_properties(preservation_long PROPERTIES
  LABELS long TIMEOUT 36000 FAIL_REGULAR_EXPRESSION "test cases: +0 ")

# Searches of several seconds, ended sixty times and resumed.
add_test(NAME kill_long CONFIGURATIONS long
         COMMAND scrutineer_tests --no-skip "--test-case=kill (long)*")
set_tests_properties(kill_long PROPERTIES
  LABELS long TIMEOUT 3600 FAIL_REGULAR_EXPRESSION "test cases: +0 ")

add_test(NAME released_long CONFIGURATIONS long
         COMMAND scrutineer_tests --no-skip "--test-case=released (long)*")
set_tests_properties(released_long PROPERTIES
  LABELS long TIMEOUT 3600 FAIL_REGULAR_EXPRESSION "test cases: +0 ")

# The program installed into a fresh folder, and a project outside of the tree built against it.
add_test(NAME installed_package
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed_package.sh
                 ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${CMAKE_COMMAND})
set_tests_properties(installed_package PROPERTIES LABELS slow TIMEOUT 600)
# The example against our sources, which it fetches by git. Only the long run builds them again.
set(fetched ${CMAKE_CURRENT_SOURCE_DIR}/fetched_package.sh
            ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND} ${CMAKE_CXX_COMPILER})
add_test(NAME fetched_package COMMAND ${fetched})
set_tests_properties(fetched_package PROPERTIES LABELS slow TIMEOUT 600 SKIP_RETURN_CODE 77)
add_test(NAME fetched_package_long CONFIGURATIONS long COMMAND ${fetched} --link)
set_tests_properties(fetched_package_long PROPERTIES LABELS long TIMEOUT 3600 SKIP_RETURN_CODE 77)
# Each script there is a test with the same arguments.
file(GLOB released_scripts CONFIGURE_DEPENDS released/*_test.sh)
foreach(script ${released_scripts})
  get_filename_component(name ${script} NAME_WE)
  string(REGEX REPLACE "(.*)_test$" "released_\\1" name ${name})
  add_test(NAME ${name}
           COMMAND ${script} ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${CMAKE_COMMAND})
  set_tests_properties(${name} PROPERTIES LABELS slow TIMEOUT 1800 SKIP_RETURN_CODE 77)
  list(APPEND released_tests ${name})
endforeach()
add_test(NAME debian_package
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_package.sh ${PROJECT_BINARY_DIR}
                 ${CMAKE_CPACK_COMMAND})
set_tests_properties(debian_package PROPERTIES LABELS slow TIMEOUT 300 SKIP_RETURN_CODE 77)
if(SCRUTINEER_SANITIZE)
  if(SCRUTINEER_SANITIZE MATCHES "fuzzer")
    add_executable(scrutineer_fuzz EXCLUDE_FROM_ALL fuzz/protocol_file_fuzz.cpp)
    # Of the audit what reads and judges; its reports need the rest of the program.
    file(GLOB_RECURSE judging_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/audit/*.cpp)
    list(FILTER judging_sources EXCLUDE REGEX /audit/reports/)
    add_executable(scrutineer_log_fuzz EXCLUDE_FROM_ALL fuzz/log_fuzz.cpp ${judging_sources}
                   ${PROJECT_SOURCE_DIR}/cli/files/toml_file.cpp
                   ${PROJECT_SOURCE_DIR}/traces/text/amounts.cpp
                   ${PROJECT_SOURCE_DIR}/traces/text/decoding.cpp
                   ${PROJECT_BINARY_DIR}/format_texts.cpp)
    group_by_folder(scrutineer_log_fuzz)
    target_link_libraries(scrutineer_log_fuzz PRIVATE ${RE2_LIBRARY} ${ZLIB_LIBRARY}
                                                      ${ZSTD_LIBRARY})
    foreach(target scrutineer_fuzz scrutineer_log_fuzz)
      target_link_libraries(${target} PRIVATE scrutineer_core)
      target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    endforeach()
  endif()
  # They need the same flags there.
  set_tests_properties(installed_package debian_package ${released_tests} PROPERTIES DISABLED ON)
endif()
