# A project of its own, outside of scrutineer's tree: copy this folder to begin a model of yours.
# Where scrutineer is not installed in a standard place, say where: -DCMAKE_PREFIX_PATH=PREFIX.
# To fetch and build it with this project instead: -DSCRUTINEER_GIT_URL=URL.
cmake_minimum_required(VERSION 3.22)
project(ring LANGUAGES CXX)

# An unoptimised search is some six times slower.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()

set(SCRUTINEER_GIT_URL "" CACHE STRING "Where to fetch scrutineer; empty: use the installed one")
set(SCRUTINEER_GIT_TAG main CACHE STRING "The commit, tag or branch to fetch")
if(SCRUTINEER_GIT_URL)
  include(FetchContent)
  FetchContent_Declare(scrutineer
    GIT_REPOSITORY ${SCRUTINEER_GIT_URL} GIT_TAG ${SCRUTINEER_GIT_TAG})
  FetchContent_MakeAvailable(scrutineer)
else()
  find_package(scrutineer REQUIRED)
endif()

add_executable(ring main.cpp)
target_link_libraries(ring PRIVATE scrutineer::program)
