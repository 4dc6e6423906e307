# For a node program that CMake builds: add this folder, and link scrutineer::wire.
cmake_minimum_required(VERSION 3.22)
project(scrutineer_wire LANGUAGES C)

find_package(PkgConfig REQUIRED)
pkg_check_modules(jansson REQUIRED IMPORTED_TARGET GLOBAL jansson>=2.11)

add_library(scrutineer_wire INTERFACE)
add_library(scrutineer::wire ALIAS scrutineer_wire)
target_include_directories(scrutineer_wire INTERFACE ${CMAKE_CURRENT_SOURCE_DIR})
target_compile_features(scrutineer_wire INTERFACE c_std_11)
target_link_libraries(scrutineer_wire INTERFACE PkgConfig::jansson)
