cmake_minimum_required(VERSION 3.22)
project(scrutineer VERSION 0.1.0 LANGUAGES CXX
        DESCRIPTION "An exhaustive checker of leader elections")

option(SCRUTINEER_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(SCRUTINEER_BENCH "Build the benchmarks" OFF)
option(SCRUTINEER_MPI "Let mpirun spread a search over several processes" OFF)
option(SCRUTINEER_WERROR "Treat warnings as errors" OFF)
option(SCRUTINEER_NATIVE "Tune for the processor of this machine" ${PROJECT_IS_TOP_LEVEL})
option(SCRUTINEER_SHUFFLE_NUMBERS "For tests: number local states in an order of this build" OFF)
set(SCRUTINEER_SANITIZE "" CACHE STRING "Sanitizers, as in -fsanitize=...; empty for none")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()

# ---- dependencies, all from the distribution
find_package(Boost 1.74 REQUIRED)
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
find_path(LUA_INCLUDE_DIR lua.hpp PATH_SUFFIXES lua5.4 REQUIRED)
find_library(LUA_LIBRARY NAMES liblua5.4.a lua5.4 REQUIRED)

add_library(scrutineer_warnings INTERFACE)
target_compile_options(scrutineer_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
  $<$<BOOL:${SCRUTINEER_WERROR}>:-Werror>
  # GCC 12 sees overlapping copies in std::string's operator+ (its bug 105651).
  $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>
  # For some processors it also sees a read past the end of Boost's small_vector.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-error=stringop-overread>)
include(CheckCXXCompilerFlag)
check_cxx_compiler_flag(-march=native SCRUTINEER_HAS_MARCH_NATIVE)
if(SCRUTINEER_NATIVE AND SCRUTINEER_HAS_MARCH_NATIVE)
  add_compile_options(-march=native)
endif()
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
  add_link_options(-fsanitize=${SCRUTINEER_SANITIZE})
endif()

# With CMAKE_UNITY_BUILD the files of a folder are compiled together, some two dozen at a time. That
# halves the time of a first build, most of which goes into reading headers. What takes long by
# itself stays apart, and so do tests that give one name to different things.
function(group_by_folder target)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    if(source MATCHES "packed/(check|walks)|embedded_texts|prelude|functions" OR
       source MATCHES "templates|tests/(bench|oracle|properties)/")
      continue()
    endif()
    get_filename_component(folder ${source} DIRECTORY)
    string(REPLACE "${PROJECT_SOURCE_DIR}/" "" folder "${folder}")
    string(REGEX REPLACE "^(cli|explorer|model/kit)/.*" "\\1" folder "${folder}")
    math(EXPR count_${folder} "0${count_${folder}} + 1")
    math(EXPR part "${count_${folder}} / 24")
    string(MAKE_C_IDENTIFIER "${folder}_${part}" group)
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()

# ---- the library: model, properties, explorer, traces
# What only prints or parses is run once, and compiles faster with less optimisation.
file(GLOB words CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     traces/*.cpp traces/explain/*.cpp traces/formats/*.cpp traces/progress/*.cpp
     traces/raft/*.cpp traces/reports/*.cpp traces/served/*.cpp traces/suite/*.cpp)
# (These search.)
list(FILTER words EXCLUDE REGEX
     "progress/(combinations|free_course|possible|settle|situations)")
list(FILTER words EXCLUDE REGEX
     "explain/outlook|raft/(guard|remarks|search)|traces/(kit_reductions|tidiest_trace)")
add_library(scrutineer_words OBJECT
  ${words}
  ${PROJECT_BINARY_DIR}/embedded_texts.cpp)
target_compile_options(scrutineer_words PRIVATE $<$<CONFIG:Release>:-O1>)
group_by_folder(scrutineer_words)
set_target_properties(scrutineer_words PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_include_directories(scrutineer_words PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(scrutineer_words PRIVATE SCRUTINEER_VERSION="${PROJECT_VERSION}")
target_link_libraries(scrutineer_words PRIVATE Boost::headers TBB::tbb fmt::fmt scrutineer_warnings
                                               nlohmann_json::nlohmann_json)

add_subdirectory(traces/audit)
# The layers below `traces`, and nothing else: tests and fuzzers are linked to these alone too, so
# that what reaches upwards is found.
file(GLOB_RECURSE core CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     model/*.cpp properties/*.cpp explorer/*.cpp)
list(REMOVE_ITEM core model/script/compile_prelude.cpp)
add_library(scrutineer_core OBJECT ${core}
  ${PROJECT_BINARY_DIR}/functions.cpp ${PROJECT_BINARY_DIR}/prelude.cpp)
add_library(scrutineer_library STATIC
  traces/explain/outlook.cpp
  traces/kit_reductions.cpp
  traces/packed/check.cpp
  traces/packed/check_narrow.cpp
  traces/packed/check_wide.cpp
  traces/packed/space.cpp
  traces/packed/walks.cpp
  traces/progress/combinations.cpp
  traces/progress/free_course.cpp
  traces/progress/possible.cpp
  traces/progress/settle.cpp
  traces/progress/situations.cpp
  traces/raft/guard_standing.cpp
  traces/raft/remarks.cpp
  traces/raft/search.cpp
  traces/tidiest_trace.cpp
  $<TARGET_OBJECTS:scrutineer_audit>
  $<TARGET_OBJECTS:scrutineer_core>
  $<TARGET_OBJECTS:scrutineer_words>)
# Style sheets, scripts and protocol files become string literals, so that the program needs no file
# beside it.
file(GLOB texts CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     traces/formats/report/* model/script/functions.lua examples/protocols/*.lua)
foreach(text ${texts})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${text})
  get_filename_component(name ${text} NAME)
  string(REPLACE "." "_" variable ${name})
  file(READ ${text} ${variable})
  if(text MATCHES "^examples/protocols/(.*)[.]lua$")
    string(APPEND protocol_files "    {\"${CMAKE_MATCH_1}\", R\"~~~(${${variable}})~~~\"},\n")
  endif()
endforeach()
configure_file(traces/formats/embedded_texts.cpp.in embedded_texts.cpp @ONLY)
configure_file(model/script/functions.cpp.in functions.cpp @ONLY)
configure_file(cli/templates.cpp.in templates.cpp @ONLY)
# The prelude of protocol files, in one text.
set(prelude_parts values.lua parts.lua logs.lua declarations.lua names.lua turns.lua)
list(TRANSFORM prelude_parts PREPEND ${PROJECT_SOURCE_DIR}/model/script/)
add_executable(scrutineer_compile_prelude model/script/compile_prelude.cpp)
target_include_directories(scrutineer_compile_prelude SYSTEM PRIVATE ${LUA_INCLUDE_DIR})
target_link_libraries(scrutineer_compile_prelude PRIVATE ${LUA_LIBRARY} fmt::fmt ${CMAKE_DL_LIBS}
                                                         scrutineer_warnings)
add_custom_command(
  OUTPUT prelude.cpp
  COMMAND scrutineer_compile_prelude prelude.cpp ${prelude_parts}
  DEPENDS scrutineer_compile_prelude ${prelude_parts}
  VERBATIM)
# GCC 12 takes Boost.Graph's edge iterators for uninitialised; it is the only code concerned.
set_source_files_properties(
  explorer/graph/components.cpp explorer/graph/state_graph.cpp traces/graph_file.cpp PROPERTIES
  COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
if(SCRUTINEER_SHUFFLE_NUMBERS)
  string(RANDOM LENGTH 8 ALPHABET 123456789 seed)
  message(STATUS "Local states are numbered by the seed ${seed}")
  set_source_files_properties(model/kit/survey.cpp PROPERTIES
    COMPILE_DEFINITIONS SCRUTINEER_NUMBER_SEED=${seed} SKIP_UNITY_BUILD_INCLUSION ON)
endif()
group_by_folder(scrutineer_core)
set_target_properties(scrutineer_core PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_include_directories(scrutineer_core PUBLIC ${PROJECT_SOURCE_DIR})
target_include_directories(scrutineer_core SYSTEM PUBLIC ${PEGTL_INCLUDE_DIR} ${LUA_INCLUDE_DIR})
target_compile_definitions(scrutineer_core PUBLIC SCRUTINEER_VERSION="${PROJECT_VERSION}")
target_link_libraries(scrutineer_core PUBLIC Boost::headers TBB::tbb fmt::fmt ${LUA_LIBRARY}
                                             scrutineer_warnings)
group_by_folder(scrutineer_library)
add_library(scrutineer::scrutineer ALIAS scrutineer_library)
set_target_properties(scrutineer_library PROPERTIES
  OUTPUT_NAME scrutineer EXPORT_NAME scrutineer POSITION_INDEPENDENT_CODE ON)
target_compile_features(scrutineer_library PUBLIC cxx_std_20)
# Installed headers are reached as <scrutineer/explorer/search.h>; among themselves they include
# each other from the root of the tree.
target_include_directories(scrutineer_library PUBLIC
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
  $<INSTALL_INTERFACE:include> $<INSTALL_INTERFACE:include/scrutineer>)
target_compile_definitions(scrutineer_library PUBLIC SCRUTINEER_VERSION="${PROJECT_VERSION}")
target_link_libraries(scrutineer_library
  PUBLIC Boost::headers TBB::tbb fmt::fmt
  PRIVATE $<BUILD_INTERFACE:scrutineer_warnings> $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
          ${LUA_LIBRARY} ${RE2_LIBRARY} ${ZLIB_LIBRARY} ${ZSTD_LIBRARY})

# ---- the program; all but main() is a library of its own, so that tests can call it, and programs
# for protocols of their own
file(GLOB cli CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     cli/*.cpp cli/commands/*.cpp cli/suite/*.cpp)
list(REMOVE_ITEM cli cli/main.cpp)
add_library(scrutineer_cli STATIC ${cli} ${PROJECT_BINARY_DIR}/templates.cpp)
group_by_folder(scrutineer_cli)
target_compile_options(scrutineer_cli PRIVATE $<$<CONFIG:Release>:-O1>)
target_include_directories(scrutineer_cli PRIVATE ${PROJECT_SOURCE_DIR})
target_include_directories(scrutineer_cli SYSTEM PRIVATE
  ${CLI11_INCLUDE_DIR} ${TOMLPLUSPLUS_INCLUDE_DIR} ${EDIT_INCLUDE_DIR})
target_link_libraries(scrutineer_cli PUBLIC scrutineer_library
  PRIVATE $<BUILD_INTERFACE:scrutineer_warnings> $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
          ${EDIT_LIBRARIES})
add_library(scrutineer::program ALIAS scrutineer_cli)
set_target_properties(scrutineer_cli PROPERTIES OUTPUT_NAME scrutineer_program EXPORT_NAME program)
# By its build ID a program knows which results and checkpoints are its own: program_identity.h.
target_link_options(scrutineer_cli INTERFACE "LINKER:--build-id=sha1")

# One file knows MPI. Tests link it to a second program wherever MPI is found.
if(SCRUTINEER_MPI OR (SCRUTINEER_TESTS AND NOT SCRUTINEER_SANITIZE))
  set(MPI_CXX_SKIP_MPICXX ON)
  find_package(MPI COMPONENTS CXX)
endif()
if(NOT SCRUTINEER_MPI)
  target_sources(scrutineer_cli PRIVATE cli/launch/no_mpi.cpp)
elseif(MPI_FOUND)
  target_sources(scrutineer_cli PRIVATE cli/launch/mpi.cpp)
  target_link_libraries(scrutineer_cli PRIVATE MPI::MPI_CXX)
else()
  message(FATAL_ERROR "SCRUTINEER_MPI needs an MPI: install libopenmpi-dev and openmpi-bin")
endif()

add_executable(scrutineer_program cli/main.cpp)
set_target_properties(scrutineer_program PROPERTIES OUTPUT_NAME scrutineer)
target_link_libraries(scrutineer_program PRIVATE scrutineer_cli scrutineer_warnings)

# ---- install: program, headers, CMake package
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
install(TARGETS scrutineer_program RUNTIME)
install(TARGETS scrutineer_library scrutineer_cli EXPORT scrutineer_targets ARCHIVE)
foreach(layer model properties explorer traces)
  install(DIRECTORY ${layer} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/scrutineer
          FILES_MATCHING PATTERN "*.h" PATTERN "*.inl")
endforeach()
install(FILES cli/own_protocol.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/scrutineer/cli)
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/scrutineer)
install(EXPORT scrutineer_targets NAMESPACE scrutineer:: DESTINATION ${package_dir}
        FILE scrutineer-targets.cmake)
file(CONFIGURE OUTPUT scrutineer-config.cmake @ONLY CONTENT
"include(CMakeFindDependencyMacro)
find_dependency(Boost 1.74)
find_dependency(TBB)
find_dependency(fmt)
if(@SCRUTINEER_MPI@)
  find_dependency(MPI COMPONENTS CXX)
endif()
include(\"\${CMAKE_CURRENT_LIST_DIR}/scrutineer-targets.cmake\")
")
write_basic_package_version_file(${PROJECT_BINARY_DIR}/scrutineer-config-version.cmake
                                 COMPATIBILITY SameMinorVersion)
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
install(DIRECTORY examples/suites examples/logs DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples)
install(FILES LICENSE README.md DESTINATION ${CMAKE_INSTALL_DOCDIR})

# ---- a Debian package: cpack --config build/package/CPackConfig.cmake
if(PROJECT_IS_TOP_LEVEL)
  set(CPACK_GENERATOR DEB)
  set(CPACK_PACKAGE_CONTACT "The Scrutineer developers <scrutineer@localhost>")
  set(CPACK_PACKAGE_DESCRIPTION "${PROJECT_DESCRIPTION}: Raft's, and your own.")
  set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
  set(CPACK_STRIP_FILES ON)
  set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
  set(CPACK_DEBIAN_PACKAGE_SECTION devel)
  set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
  # What a model of one's own is built with.
  set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "libboost-dev, libtbb-dev, libfmt-dev, liblua5.4-dev, \
libre2-dev, libzstd-dev, zlib1g-dev")
  include(CPack)
endif()

if(SCRUTINEER_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(SCRUTINEER_BENCH)
  add_subdirectory(bench)
endif()
