cmake_minimum_required(VERSION 3.22)
project(scrutineer VERSION 0.20.0 LANGUAGES CXX
        DESCRIPTION "An exhaustive checker of leader elections")

option(SCRUTINEER_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(SCRUTINEER_BENCH "Build the benchmarks" OFF)
option(SCRUTINEER_MPI "Let mpirun spread a search over several processes" OFF)
option(SCRUTINEER_WERROR "Treat warnings as errors" OFF)
option(SCRUTINEER_NATIVE "Tune for the processor of this machine" ${PROJECT_IS_TOP_LEVEL})
option(SCRUTINEER_DEV "Rebuild quickly after an edit, at the cost of slower searches" OFF)
option(SCRUTINEER_SHUFFLE_NUMBERS "For tests: number local states in an order of this build" OFF)
set(SCRUTINEER_SANITIZE "" CACHE STRING "Sanitizers, as in -fsanitize=...; empty for none")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
# A project that fetches us compiles us once, and that is fastest in a few large parts.
if(NOT PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
if(PROJECT_IS_TOP_LEVEL)
  # No object names the folder of its checkout, so ccache can reuse it in another one.
  add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=)
  find_program(CCACHE ccache)
  if(CCACHE AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
    # Without this sloppiness, ccache skips each file that uses a precompiled header.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
        CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
  endif()
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # GCC otherwise collects its garbage from 128 MB on, which our files reach within their headers.
  add_compile_options(--param=ggc-min-heapsize=1000000)
endif()

# ---- dependencies, all from the distribution
find_package(Boost 1.74 REQUIRED CONFIG)
find_package(TBB REQUIRED)
find_package(fmt REQUIRED)
find_package(nlohmann_json 3.9 REQUIRED)
# Not every distribution ships a CMake file for these. Libraries are static where there is such a
# one: to load a shared one takes a third of a millisecond, and a small check some fifteen.
find_path(CLI11_INCLUDE_DIR CLI/CLI.hpp REQUIRED)
find_path(TOMLPLUSPLUS_INCLUDE_DIR toml++/toml.h REQUIRED)
find_path(EDIT_INCLUDE_DIR histedit.h REQUIRED)
foreach(name edit bsd md tinfo)  # what libedit needs comes with it
  find_library(${name}_library NAMES lib${name}.a ${name} REQUIRED)
  list(APPEND EDIT_LIBRARIES ${${name}_library})
endforeach()
find_path(PEGTL_INCLUDE_DIR tao/pegtl.hpp REQUIRED)
find_path(PROTOZERO_INCLUDE_DIR protozero/pbf_reader.hpp REQUIRED)
find_path(LUA_INCLUDE_DIR lua.hpp PATH_SUFFIXES lua5.4 REQUIRED)
find_library(LUA_LIBRARY NAMES liblua5.4.a lua5.4 REQUIRED)
find_path(RE2_INCLUDE_DIR re2/re2.h REQUIRED)
find_library(RE2_LIBRARY NAMES libre2.a re2 REQUIRED)
# Since 2023 RE2 needs dozens of Abseil's libraries, and a static one does not name them itself.
# One question takes pkg-config two seconds there, and pkg_check_modules would ask twenty.
find_package(PkgConfig REQUIRED)
execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --libs-only-l re2
                OUTPUT_VARIABLE re2_flags ERROR_QUIET)
string(REGEX MATCHALL "(absl_|icu)[a-z0-9_]+" re2_needs "${re2_flags}")
list(REMOVE_DUPLICATES re2_needs)
foreach(name ${re2_needs})
  find_library(${name}_library NAMES lib${name}.a ${name} REQUIRED)
  list(APPEND RE2_LIBRARY ${${name}_library})
endforeach()
if(re2_needs)
  set(RE2_LIBRARY -Wl,--start-group ${RE2_LIBRARY} -Wl,--end-group)
endif()
find_path(SECCOMP_INCLUDE_DIR seccomp.h REQUIRED)
find_library(SECCOMP_LIBRARY seccomp REQUIRED)  # It is shared, since its licence is the LGPL.
find_path(YAML_INCLUDE_DIR yaml-cpp/yaml.h REQUIRED)
find_library(YAML_LIBRARY NAMES libyaml-cpp.a yaml-cpp REQUIRED)
find_path(ZLIB_INCLUDE_DIR zlib.h REQUIRED)
find_library(ZLIB_LIBRARY NAMES libz.a z REQUIRED)
find_path(ZSTD_INCLUDE_DIR zstd.h REQUIRED)
find_library(ZSTD_LIBRARY NAMES libzstd.a zstd REQUIRED)

add_library(scrutineer_warnings INTERFACE)
target_compile_options(scrutineer_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
  $<$<BOOL:${SCRUTINEER_WERROR}>:-Werror>
  # GCC 12 sees overlapping copies in std::string's operator+ (its bug 105651).
  $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>
  # Clang also reports the deprecated names that Boost and libstdc++ use themselves.
  $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>
  # doctest names its cases by __COUNTER__. These two have an effect only after -Wpedantic.
  "$<$<CXX_COMPILER_ID:Clang>:-Wno-unknown-warning-option;-Wno-c2y-extensions>")
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
  # It suspects every reference that a function returns if an argument was a temporary.
  target_compile_options(scrutineer_warnings INTERFACE -Wno-error=dangling-reference)
endif()
include(CheckCXXCompilerFlag)
include(GNUInstallDirs)
check_cxx_compiler_flag(-march=native SCRUTINEER_HAS_MARCH_NATIVE)
if(SCRUTINEER_SANITIZE)
  # Instrumented code confuses GCC's flow analysis (in std::regex, for example).
  target_compile_options(scrutineer_warnings INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  add_compile_options(-fsanitize=${SCRUTINEER_SANITIZE} -fno-omit-frame-pointer
                      -fno-sanitize-recover=all)
  if(SCRUTINEER_SANITIZE MATCHES "undefined")
    # These take half of the compilation, and the address sanitizer finds most of what they would.
    add_compile_options(-fno-sanitize=null,alignment,object-size,vptr)
  endif()
  if(SCRUTINEER_SANITIZE MATCHES "thread")
    # Its header says why.
    set_source_files_properties(explorer/base/tbb_loop.cpp PROPERTIES
      COMPILE_OPTIONS -fno-sanitize=thread SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
  add_link_options(-fsanitize=${SCRUTINEER_SANITIZE})
endif()

# ---- texts that are compiled in
# Pages, protocol files and formats of logs become string literals, so that the program needs no
# file beside it.
file(GLOB texts CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     traces/formats/report/* model/lua/functions.lua examples/protocols/*.lua
     audit/formats/*.toml audit/reports/page.html)
foreach(text ${texts})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${text})
  get_filename_component(name ${text} NAME)
  string(REPLACE "." "_" variable ${name})
  file(READ ${text} ${variable})
  if(text MATCHES "^examples/protocols/(.*)[.]lua$")
    string(APPEND protocol_files "    {\"${CMAKE_MATCH_1}\", R\"~~~(${${variable}})~~~\"},\n")
  elseif(text MATCHES "^audit/formats/(.*)[.]toml$")
    string(APPEND log_formats "    {\"${CMAKE_MATCH_1}\", R\"~~~(${${variable}})~~~\"},\n")
  endif()
endforeach()
# A starter is an election and its library. As one file, it has the library in the place of `line`.
function(add_starter language extension library_name line)
  set(page examples/nodes/starter/election.${extension})
  set(library adapters/${language}/${library_name})
  foreach(part page library)
    set(path ${PROJECT_SOURCE_DIR}/${${part}})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
    file(READ ${path} ${part})
  endforeach()
  string(REGEX MATCH "${line}[^\n]*\n" found "${page}")
  string(REPLACE "${found}" "${library}" whole "${page}")
  # JavaScript's one file neither imports nor exports, so it runs as node.js and as node.mjs.
  string(REGEX REPLACE "\nexport {[^\n]*\n" "" whole "${whole}")
  string(REPLACE "import(\"./wire.mjs\")." "" whole "${whole}")
  set(node_programs "${node_programs}    {\"${language}\", R\"~~~(${whole})~~~\",
     {\"node.${extension}\", R\"~~~(${page})~~~\"},
     {\"${library_name}\", R\"~~~(${library})~~~\"}},\n" PARENT_SCOPE)
endfunction()
add_starter(go go wire.go "package main")
add_starter(python py wire.py "from wire import")
add_starter(c c wire.h "#include \"wire.h")
add_starter(js mjs wire.mjs "import {")
# Sets LANGUAGE_sources to the files of adapters/LANGUAGE whose paths match the pattern.
function(carry_runtime language glob pattern)
  set(folder ${PROJECT_SOURCE_DIR}/adapters/${language})
  file(GLOB_RECURSE names CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}/${glob})
  list(FILTER names INCLUDE REGEX ${pattern})
  list(FILTER names EXCLUDE REGEX "_test[.]go$|/testdata/")
  set(rows "")
  foreach(name ${names})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${folder}/${name})
    file(READ ${folder}/${name} text)
    string(APPEND rows "    {\"${name}\", R\"~~~(${text})~~~\"sv},\n")
  endforeach()
  set(${language}_sources "${rows}" PARENT_SCOPE)
endfunction()
carry_runtime(go * "/")
carry_runtime(python *.py "^(sim/|wire)")
carry_runtime(java * "^(scrutineer/|run$|launch$|kubeconfig$|classpath[.]gradle$)")
configure_file(audit/reading/format_texts.cpp.in format_texts.cpp @ONLY)
configure_file(traces/formats/embedded_texts.cpp.in embedded_texts.cpp @ONLY)
configure_file(model/lua/functions.cpp.in functions.cpp @ONLY)
configure_file(cli/files/templates.cpp.in templates.cpp @ONLY)
# The prelude of protocol files, in one text.
set(prelude_parts values.lua parts.lua logs.lua declarations.lua names.lua turns.lua)
list(TRANSFORM prelude_parts PREPEND ${PROJECT_SOURCE_DIR}/model/lua/)
add_executable(scrutineer_compile_prelude ${PROJECT_SOURCE_DIR}/model/lua/compile_prelude.cpp)
target_include_directories(scrutineer_compile_prelude SYSTEM PRIVATE ${LUA_INCLUDE_DIR})
target_link_libraries(scrutineer_compile_prelude PRIVATE ${LUA_LIBRARY} fmt::fmt ${CMAKE_DL_LIBS}
                                                         scrutineer_warnings)
add_custom_command(
  OUTPUT prelude.cpp
  COMMAND scrutineer_compile_prelude prelude.cpp ${prelude_parts}
  DEPENDS scrutineer_compile_prelude ${prelude_parts}
  VERBATIM)

# ---- the library: every layer below the command line
add_library(scrutineer_needs INTERFACE)
target_include_directories(scrutineer_needs INTERFACE ${PROJECT_SOURCE_DIR})
target_include_directories(scrutineer_needs SYSTEM INTERFACE
  ${CLI11_INCLUDE_DIR} ${EDIT_INCLUDE_DIR} ${LUA_INCLUDE_DIR} ${PEGTL_INCLUDE_DIR}
  ${RE2_INCLUDE_DIR} ${SECCOMP_INCLUDE_DIR} ${TOMLPLUSPLUS_INCLUDE_DIR} ${ZLIB_INCLUDE_DIR}
  ${PROTOZERO_INCLUDE_DIR} ${YAML_INCLUDE_DIR} ${ZSTD_INCLUDE_DIR})
target_compile_definitions(scrutineer_needs INTERFACE SCRUTINEER_VERSION="${PROJECT_VERSION}")
target_link_libraries(scrutineer_needs INTERFACE
  Boost::headers TBB::tbb fmt::fmt nlohmann_json::nlohmann_json scrutineer_warnings)

# A first build spends its time on the templates of libraries, anew for each file, and on optimising
# what runs once. So the library has a few parts, by how often their code runs. With
# CMAKE_UNITY_BUILD a part is compiled in one piece. Each layer lists its files for these targets.
set(each_state -O2 -fno-semantic-interposition)  # of a search
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  list(APPEND each_state -fpeel-loops)  # those over the words of a state
endif()
set(each_case -O1)  # of a protocol, a trace or a log
set(each_run -Og)   # what prints or parses
set(optimised $<CONFIG:Release>)
if(SCRUTINEER_SANITIZE)
  # Instrumented code takes far longer to optimise than its tests take to run.
  set(each_state -O1)
  set(each_case -Og)
  set(each_run -O0)
  set(optimised 1)
endif()

if(SCRUTINEER_DEV)
  # A precompiled header serves only files with the same flags, so no part has a level of its own.
  set(optimised 0)
  set(CMAKE_POSITION_INDEPENDENT_CODE ON)
  file(CONFIGURE OUTPUT headers.cpp CONTENT "")
  add_library(scrutineer_headers OBJECT ${PROJECT_BINARY_DIR}/headers.cpp)
  target_link_libraries(scrutineer_headers PRIVATE scrutineer_needs)
  target_precompile_headers(scrutineer_headers PRIVATE
    <algorithm> <atomic> <chrono> <deque> <filesystem> <functional> <map> <memory> <mutex>
    <optional> <set> <span> <sstream> <unordered_map> <boost/container/small_vector.hpp>
    <boost/container_hash/hash.hpp> <fmt/format.h> <fmt/ranges.h> <nlohmann/json.hpp>)
  find_program(MOLD mold)
  if(MOLD)
    add_link_options(-fuse-ld=mold)
  endif()
endif()
function(use_precompiled_headers target)
  if(SCRUTINEER_DEV)
    target_precompile_headers(${target} REUSE_FROM scrutineer_headers)
  endif()
endfunction()

# A part takes up to 2 GB to compile, and a machine may have more processors than room for that.
if(CMAKE_UNITY_BUILD)
  cmake_host_system_information(RESULT mebibytes QUERY TOTAL_PHYSICAL_MEMORY)
  math(EXPR at_once "1 + ${mebibytes} / 3000")
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS scrutineer_parts=${at_once})
  set(CMAKE_JOB_POOL_COMPILE scrutineer_parts)
endif()

function(add_part name how_often)
  add_library(scrutineer_${name} OBJECT ${ARGN})
  set_target_properties(scrutineer_${name} PROPERTIES
    POSITION_INDEPENDENT_CODE ON UNITY_BUILD_BATCH_SIZE 0)
  target_compile_options(scrutineer_${name} PRIVATE "$<${optimised}:${${how_often}}>")
  target_link_libraries(scrutineer_${name} PRIVATE scrutineer_needs)
  use_precompiled_headers(scrutineer_${name})
  set(parts ${parts} $<TARGET_OBJECTS:scrutineer_${name}> PARENT_SCOPE)
endfunction()

# Of a template that several parts have, the linker keeps the first copy. So the fastest come first.
set(parts)
add_part(engine each_state)    # stores and reductions
add_part(search each_state)    # the search on packed states
add_part(steps each_state)     # the hunt, and the search for loops
add_part(cover each_state)
add_part(reading each_state)   # runs for each line of a log
add_part(analyses each_case)   # of safety, of progress and of logs
add_part(nodes each_case)      # JSON, for each call of a node program
add_part(simulation each_case)
add_part(stores each_case)
add_part(etcd each_case)
add_part(kubernetes each_case)
add_part(postgres each_case)
add_part(redis each_case)
add_part(zookeeper each_case)
add_part(models each_case)
add_part(words each_run)       # reports, traces and files

# The private servers load this library, so it must have none of our flags, such as a sanitizer.
set(clock ${PROJECT_SOURCE_DIR}/programs/stores/clock_library.cpp)
set(embed_clock ${PROJECT_SOURCE_DIR}/programs/stores/embed_clock.cmake)
add_custom_command(
  OUTPUT clock_bytes.cpp
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -Os -s -shared -fPIC -pthread -Wl,--as-needed
          -I${PROJECT_SOURCE_DIR} -o clock.so ${clock}
  COMMAND ${CMAKE_COMMAND} -DLIBRARY=clock.so -DSOURCE=clock_bytes.cpp -P ${embed_clock}
  DEPENDS ${clock} ${embed_clock} programs/stores/postgres/turns.h
  VERBATIM)
target_sources(scrutineer_stores PRIVATE ${PROJECT_BINARY_DIR}/clock_bytes.cpp)
# clang-tidy compiles nothing, but it reads the sources that the build writes.
add_custom_target(scrutineer_written_sources DEPENDS prelude.cpp clock_bytes.cpp)

set(unlisted)
set(layers model properties explorer traces checks programs audit)
foreach(layer ${layers})
  add_subdirectory(${layer})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${layer}/*.cpp)
  list(APPEND unlisted ${sources})
endforeach()
foreach(target ${parts} scrutineer_compile_prelude)
  string(REGEX MATCH "scrutineer_[a-z_]+" target ${target})
  get_target_property(sources ${target} SOURCES)
  list(REMOVE_ITEM unlisted ${sources})
endforeach()
list(REMOVE_ITEM unlisted ${clock})
if(unlisted)
  message(FATAL_ERROR "No target has ${unlisted}; add it to the CMakeLists.txt of its layer")
endif()
target_sources(scrutineer_models PRIVATE
  ${PROJECT_BINARY_DIR}/functions.cpp ${PROJECT_BINARY_DIR}/prelude.cpp)
target_sources(scrutineer_words PRIVATE
  ${PROJECT_BINARY_DIR}/embedded_texts.cpp ${PROJECT_BINARY_DIR}/format_texts.cpp)
if(SCRUTINEER_SHUFFLE_NUMBERS)
  string(RANDOM LENGTH 8 ALPHABET 123456789 seed)
  message(STATUS "Local states are numbered by the seed ${seed}")
  set_source_files_properties(model/packed/closure.cpp PROPERTIES
    COMPILE_DEFINITIONS SCRUTINEER_NUMBER_SEED=${seed} SKIP_UNITY_BUILD_INCLUSION ON)
endif()

# Only these two parts gain from vector and bit instructions. A package takes twins of them, and
# shares all other parts with the build.
set(native)
if(SCRUTINEER_NATIVE AND SCRUTINEER_HAS_MARCH_NATIVE)
  set(native -march=native)
endif()
function(add_twins twin flags)
  set(all ${parts})
  foreach(name engine search)
    get_target_property(sources scrutineer_${name} SOURCES)
    add_part(${twin}_${name} each_state ${sources})
    set_target_properties(scrutineer_${twin}_${name} PROPERTIES
      EXCLUDE_FROM_ALL ON EXPORT_COMPILE_COMMANDS OFF)
    target_compile_options(scrutineer_${twin}_${name} PRIVATE ${flags})
    list(TRANSFORM all REPLACE "_${name}>" "_${twin}_${name}>")
  endforeach()
  set(${twin}_parts ${all} PARENT_SCOPE)
endfunction()
set(portable_parts ${parts})
if(native)
  add_twins(portable "")
endif()
# The packaged program hands over to the one for the highest of these levels that it can run.
set(levels)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  set(levels v3 v4)
endif()
foreach(level ${levels})
  add_twins(${level} -march=x86-64-${level})
endforeach()
target_compile_options(scrutineer_engine PRIVATE ${native})
target_compile_options(scrutineer_search PRIVATE ${native})

add_library(scrutineer_library STATIC ${parts})
add_library(scrutineer::scrutineer ALIAS scrutineer_library)
set_target_properties(scrutineer_library PROPERTIES
  OUTPUT_NAME scrutineer EXPORT_NAME scrutineer LINKER_LANGUAGE CXX)
target_compile_features(scrutineer_library PUBLIC cxx_std_20)
# Headers include each other from the root of the tree, also where they are installed.
target_include_directories(scrutineer_library PUBLIC
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
  $<INSTALL_INTERFACE:include> $<INSTALL_INTERFACE:include/scrutineer>)

# Makes <scrutineer/NAME> a header that includes one of the tree.
set(public_headers ${PROJECT_BINARY_DIR}/public)
function(forward_header name header)
  set(path ${public_headers}/scrutineer/${name})
  file(CONFIGURE OUTPUT ${path} CONTENT "#pragma once\n#include \"${header}\"\n")
  if(NOT name STREQUAL header)
    get_filename_component(folder scrutineer/${name} DIRECTORY)
    install(FILES ${path} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/${folder})
  endif()
endfunction()
forward_header(scrutineer.h cli/scrutineer.h)
# Programs written for earlier releases include these.
forward_header(cli/own_protocol.h cli/scrutineer.h)
forward_header(model/transition_system.h model/transition_system.h)
forward_header(properties/property.h properties/property.h)
forward_header(properties/served_protocol.h properties/served_protocol.h)
forward_header(traces/check.h checks/safety/model_check.h)
forward_header(traces/exit_status.h checks/subject/exit_status.h)
forward_header(traces/simulate.h checks/safety/simulation.h)
forward_header(traces/text_trace.h checks/report/plain_text.h)
if(NOT PROJECT_IS_TOP_LEVEL)
  target_include_directories(scrutineer_library INTERFACE $<BUILD_INTERFACE:${public_headers}>)
endif()
target_compile_definitions(scrutineer_library PUBLIC SCRUTINEER_VERSION="${PROJECT_VERSION}")
target_link_libraries(scrutineer_library
  PUBLIC Boost::headers TBB::tbb fmt::fmt
  PRIVATE ${LUA_LIBRARY} ${RE2_LIBRARY} ${SECCOMP_LIBRARY} ${ZLIB_LIBRARY} ${ZSTD_LIBRARY}
          ${YAML_LIBRARY} ${CMAKE_DL_LIBS})

# ---- the program; all but main() is a library of its own, so that tests can call it, and programs
# for protocols of their own
file(GLOB_RECURSE cli CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} cli/*.cpp)
list(REMOVE_ITEM cli cli/main.cpp cli/launch/mpi.cpp cli/launch/no_mpi.cpp)
add_library(scrutineer_cli STATIC ${cli} ${PROJECT_BINARY_DIR}/templates.cpp)
# An edit of an adapter then compiles only its text.
set_source_files_properties(${PROJECT_BINARY_DIR}/templates.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON)
target_compile_options(scrutineer_cli PRIVATE $<${optimised}:${each_run}>)
target_link_libraries(scrutineer_cli PUBLIC scrutineer_library
  PRIVATE $<BUILD_INTERFACE:scrutineer_needs> ${EDIT_LIBRARIES})
use_precompiled_headers(scrutineer_cli)
add_library(scrutineer::program ALIAS scrutineer_cli)
set_target_properties(scrutineer_cli PROPERTIES
  OUTPUT_NAME scrutineer_program EXPORT_NAME program UNITY_BUILD_BATCH_SIZE 0)
# By its build ID a program knows which cached results are its own: running_program.h.
target_link_options(scrutineer_cli INTERFACE "LINKER:--build-id=sha1")

# One file knows MPI. Tests link it to a second program wherever MPI is found.
if(SCRUTINEER_MPI OR (SCRUTINEER_TESTS AND NOT SCRUTINEER_SANITIZE))
  set(MPI_CXX_SKIP_MPICXX ON)
  find_package(MPI COMPONENTS CXX)
endif()
if(NOT SCRUTINEER_MPI)
  target_sources(scrutineer_cli PRIVATE cli/launch/no_mpi.cpp)
  set_source_files_properties(cli/launch/no_mpi.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
elseif(MPI_FOUND)
  target_sources(scrutineer_cli PRIVATE cli/launch/mpi.cpp)
  target_link_libraries(scrutineer_cli PRIVATE MPI::MPI_CXX)
else()
  message(FATAL_ERROR "SCRUTINEER_MPI needs an MPI: install libopenmpi-dev and openmpi-bin")
endif()

add_executable(scrutineer_program cli/main.cpp ${parts})  # not by the library, for their order
set_target_properties(scrutineer_program PROPERTIES OUTPUT_NAME scrutineer)
target_link_libraries(scrutineer_program PRIVATE scrutineer_cli scrutineer_warnings)

# ---- install: program, headers, CMake package
include(CMakePackageConfigHelpers)
install(TARGETS scrutineer_program RUNTIME)
install(TARGETS scrutineer_library scrutineer_cli EXPORT scrutineer_targets ARCHIVE)
foreach(layer ${layers})
  install(DIRECTORY ${layer} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/scrutineer
          FILES_MATCHING PATTERN "*.h" PATTERN "*.inl")
endforeach()
install(FILES cli/scrutineer.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/scrutineer/cli)
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/scrutineer)
install(EXPORT scrutineer_targets NAMESPACE scrutineer:: DESTINATION ${package_dir}
        FILE scrutineer-targets.cmake)
file(CONFIGURE OUTPUT scrutineer-config.cmake @ONLY CONTENT
"include(CMakeFindDependencyMacro)
find_dependency(Boost 1.74 CONFIG)
find_dependency(TBB)
find_dependency(fmt)
if(@SCRUTINEER_MPI@)
  find_dependency(MPI COMPONENTS CXX)
endif()
include(\"\${CMAKE_CURRENT_LIST_DIR}/scrutineer-targets.cmake\")
")
write_basic_package_version_file(${PROJECT_BINARY_DIR}/scrutineer-config-version.cmake
                                 COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/scrutineer-config.cmake
              ${PROJECT_BINARY_DIR}/scrutineer-config-version.cmake
        DESTINATION ${package_dir})

# ---- the manual page and the completions, told by the program itself
set(shared_dir ${PROJECT_BINARY_DIR}/share)
set(shared_files)
foreach(pair "manual;scrutineer.1" "completion bash;scrutineer.bash" "completion zsh;_scrutineer"
             "completion fish;scrutineer.fish")
  list(GET pair 0 words)
  list(GET pair 1 name)
  separate_arguments(words)
  add_custom_command(OUTPUT ${shared_dir}/${name} DEPENDS scrutineer_program
    COMMAND ${CMAKE_COMMAND} -E make_directory ${shared_dir}
    COMMAND scrutineer_program ${words} > ${shared_dir}/${name})
  list(APPEND shared_files ${shared_dir}/${name})
endforeach()
add_custom_target(scrutineer_shared ALL DEPENDS ${shared_files})
install(FILES ${shared_dir}/scrutineer.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${shared_dir}/scrutineer.bash RENAME scrutineer
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(FILES ${shared_dir}/_scrutineer DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions)
install(FILES ${shared_dir}/scrutineer.fish
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
# They lie as in the tree, so the links of the manual and the paths in suites and commands work.
install(DIRECTORY docs examples DESTINATION ${CMAKE_INSTALL_DOCDIR} USE_SOURCE_PERMISSIONS
        PATTERN __pycache__ EXCLUDE REGEX "examples/nodes/wire$" EXCLUDE)
install(DIRECTORY adapters DESTINATION ${CMAKE_INSTALL_DOCDIR} PATTERN __pycache__ EXCLUDE)
# In the tree these are links, which would lead nowhere in a user's copy of the examples.
install(FILES adapters/go/wire.go adapters/python/wire.py adapters/c/wire.h
        DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/nodes/wire)
install(FILES bench/README.md DESTINATION ${CMAKE_INSTALL_DOCDIR}/bench)
install(FILES CHANGELOG.md CONTRIBUTING.md LICENSE README.md DESTINATION ${CMAKE_INSTALL_DOCDIR})

if(PROJECT_IS_TOP_LEVEL)
  include(cli/packages.cmake)
endif()

if(SCRUTINEER_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(SCRUTINEER_BENCH)
  add_subdirectory(bench)
endif()
