# CPack runs this on the folder that it is about to pack; see packages.cmake.
cmake_policy(VERSION 3.22)  # a search for files then follows no link

# The program and the library of a build may be tuned for its machine. Their twins replace them.
function(replace_by_twin name)
  set(twin ${CPACK_SCRUTINEER_PORTABLE}/${name})
  if(NOT EXISTS ${twin})
    message(FATAL_ERROR "${twin} is missing; build the target scrutineer_dist, which also packs")
  endif()
  file(GLOB_RECURSE installed ${CPACK_TEMPORARY_DIRECTORY}/${name})
  list(FILTER installed EXCLUDE REGEX "/share/[^/]+/completions/")
  file(COPY_FILE ${twin} ${installed})
  set(installed ${installed} PARENT_SCOPE)
endfunction()
replace_by_twin(libscrutineer.a)
replace_by_twin(scrutineer)
get_filename_component(prefix ${installed}/../.. ABSOLUTE)

# All levels get one build ID, so that each of them takes up the checkpoints of the others.
set(id ${CPACK_SCRUTINEER_PORTABLE}/build-id)
execute_process(COMMAND objcopy -O binary -j .note.gnu.build-id ${installed} ${id}
                COMMAND_ERROR_IS_FATAL ANY)
foreach(level ${CPACK_SCRUTINEER_LEVELS})
  file(COPY ${CPACK_SCRUTINEER_PORTABLE}/scrutineer-${level} DESTINATION ${prefix}/lib/scrutineer)
  execute_process(COMMAND objcopy --update-section .note.gnu.build-id=${id}
                          ${prefix}/lib/scrutineer/scrutineer-${level} COMMAND_ERROR_IS_FATAL ANY)
endforeach()

# A .deb names the libraries that it needs. The tarball has them, but for those of C and C++.
if(CPACK_GENERATOR STREQUAL TGZ)
  file(GET_RUNTIME_DEPENDENCIES EXECUTABLES ${installed} RESOLVED_DEPENDENCIES_VAR libraries
       PRE_EXCLUDE_REGEXES "^(ld-|lib(c|m|dl|pthread|gcc_s|stdc[+][+])[.])")
  foreach(library ${libraries})
    file(COPY ${library} DESTINATION ${prefix}/lib/scrutineer FOLLOW_SYMLINK_CHAIN)
    get_filename_component(name ${library} NAME_WE)
    file(GLOB licences /usr/share/doc/${name}[0-9]*/copyright)
    foreach(licence ${licences})
      file(COPY_FILE ${licence} ${prefix}/lib/scrutineer/${name}.copyright)
    endforeach()
  endforeach()
endif()

# Debian's policy asks for these, and lintian checks them.
if(CPACK_GENERATOR STREQUAL DEB)
  set(share ${CPACK_TEMPORARY_DIRECTORY}/usr/share)
  set(docs ${share}/doc/scrutineer)
  file(COPY_FILE ${docs}/LICENSE ${docs}/copyright)
  string(TIMESTAMP now "%a, %d %b %Y %H:%M:%S +0000" UTC)
  file(WRITE ${docs}/changelog "scrutineer (${CPACK_PACKAGE_VERSION}) stable; urgency=medium\n\n"
    "  * CHANGELOG.md in this folder lists the changes.\n\n -- ${CPACK_PACKAGE_CONTACT}  ${now}\n")
  execute_process(COMMAND gzip -9n ${docs}/changelog ${share}/man/man1/scrutineer.1
                  COMMAND_ERROR_IS_FATAL ANY)
  file(REMOVE ${docs}/adapters/js/.eslintrc.json ${docs}/examples/nodes/.gitignore)
endif()
