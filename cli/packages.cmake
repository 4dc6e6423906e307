# A .deb and a tarball for any processor of the architecture:
#
#   cmake --build BUILD --target scrutineer_dist        writes them into BUILD/dist
#
# CPack installs the build into a folder, runs `packing.cmake` on that folder, and packs it.
set(portable_dir ${PROJECT_BINARY_DIR}/portable)

function(add_packaged_program twin)
  set(target scrutineer_${twin}_program)
  add_executable(${target} EXCLUDE_FROM_ALL cli/main.cpp ${${twin}_parts})
  # Debian wants these two shared, so that its security updates reach them.
  target_link_libraries(${target} PRIVATE
    -Wl,--push-state,--no-as-needed,-lz,-ltinfo,--pop-state scrutineer_cli scrutineer_warnings)
  target_link_options(${target} PRIVATE -s)
  # The tarball brings the shared libraries that a system may lack.
  set_target_properties(${target} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${portable_dir} OUTPUT_NAME scrutineer-${twin}
    EXPORT_COMPILE_COMMANDS OFF BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "$ORIGIN")
endfunction()
foreach(twin portable ${levels})
  add_packaged_program(${twin})
endforeach()
set_target_properties(scrutineer_portable_program PROPERTIES
  INSTALL_RPATH "$ORIGIN/../lib/scrutineer")
foreach(level ${levels})
  target_compile_definitions(scrutineer_portable_program PRIVATE SCRUTINEER_HAS_LEVELS)
  add_dependencies(scrutineer_portable_program scrutineer_${level}_program)
endforeach()

add_library(scrutineer_portable_library STATIC ${portable_parts})
set_target_properties(scrutineer_portable_library PROPERTIES
  ARCHIVE_OUTPUT_DIRECTORY ${portable_dir} LINKER_LANGUAGE CXX)

set_target_properties(scrutineer_portable_program scrutineer_portable_library PROPERTIES
  OUTPUT_NAME scrutineer EXCLUDE_FROM_ALL ON EXPORT_COMPILE_COMMANDS OFF)

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PACKAGE_CONTACT "The Scrutineer developers <nobody@scrutineer.invalid>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "exhaustive checker of leader elections")
set(CPACK_PACKAGE_DESCRIPTION "${PROJECT_DESCRIPTION}: Raft's, and your own.")
set(CPACK_PACKAGE_FILE_NAME scrutineer-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/packing.cmake)
set(CPACK_SCRUTINEER_PORTABLE ${portable_dir})
set(CPACK_SCRUTINEER_LEVELS ${levels})
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# What a check of Go or Python runs, and what a model in C++ is built with.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "golang-go, python3, python3-greenlet")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "libboost-dev, libtbb-dev, libfmt-dev, liblua5.4-dev, \
libedit-dev, libre2-dev, libseccomp-dev, libzstd-dev, zlib1g-dev, libyaml-cpp-dev, postgresql, \
redis-server, openjdk-25-jdk-headless, maven")
include(CPack)

add_custom_target(scrutineer_dist
  COMMAND ${CMAKE_COMMAND} -E rm -rf dist
  COMMAND ${CMAKE_CPACK_COMMAND} -B dist
  COMMAND ${CMAKE_COMMAND} -E rm -rf dist/_CPack_Packages
  WORKING_DIRECTORY ${PROJECT_BINARY_DIR} VERBATIM)
add_dependencies(scrutineer_dist
  scrutineer_shared scrutineer_portable_program scrutineer_portable_library)
