# Defines the contents of `cmake --install` and of the Debian packages. Each package has two components: the files for
# any system, and the files for Debian only, which `cmake --install` leaves out.

set(packages ${CMAKE_CURRENT_LIST_DIR})
set(doc ${CMAKE_INSTALL_DATADIR}/doc)
set(CPACK_PACKAGE_CONTACT "Sentinel exporters <sentinel-exporters@packages.invalid>")

# Names the package, and adds the files that every Debian package must have.
macro(debian_package component package depends description)
  string(TOUPPER ${component} group)
  set(CPACK_DEBIAN_${group}_PACKAGE_NAME ${package})
  set(CPACK_DEBIAN_${group}_PACKAGE_DEPENDS "${depends}")
  set(CPACK_DEBIAN_${group}_DESCRIPTION "${description}")
  install(FILES ${packages}/deb/copyright DESTINATION ${doc}/${package} COMPONENT ${component}-debian EXCLUDE_FROM_ALL)
  install(FILES ${PROJECT_BINARY_DIR}/changelog.gz DESTINATION ${doc}/${package} COMPONENT ${component}-debian
    EXCLUDE_FROM_ALL)
  list(APPEND CPACK_COMPONENTS_ALL ${component} ${component}-debian)
  set(CPACK_COMPONENT_${group}_GROUP ${component})
  set(CPACK_COMPONENT_${group}-DEBIAN_GROUP ${component})
endmacro()

# Installs `source` as `page` in the documentation of `package`, with links that lead to the installed files. Further arguments are
# options of sed, for links that only this page has.
function(install_page component package source page)
  set(made ${PROJECT_BINARY_DIR}/deb/${component})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
  execute_process(COMMAND sed -E ${ARGN} -f ${made}/links.sed ${PROJECT_SOURCE_DIR}/${source} OUTPUT_FILE ${made}/${page}
    COMMAND_ERROR_IS_FATAL ANY)
  install(FILES ${made}/${page} DESTINATION ${doc}/${package} COMPONENT ${component}-debian EXCLUDE_FROM_ALL)
endfunction()

# Every manual links to these pages.
function(install_common_pages component package)
  foreach(page REFERENCE.md REPLACING.md TROUBLESHOOTING.md)
    install_page(${component} ${package} exporters/${page} ${page} -e "s,[(]README.md,(all-exporters.md,g")
  endforeach()
  install_page(${component} ${package} exporters/README.md all-exporters.md)
  install_page(${component} ${package} packaging/README.md install.md)
  foreach(page QUICKSTART.md CONTAINERS.md)
    install_page(${component} ${package} packaging/${page} ${page} -e "s,[(]README.md,(install.md,g")
  endforeach()
  install_page(${component} ${package} exporters/UPGRADE.md upgrade.md -e "s,[(]README.md,(all-exporters.md,g")
endfunction()

# Defines the package of the exporter `name`, which listens on `port`.
macro(exporter_package name port summary)
  set(name ${name})  # configure_file reads only variables, not macro arguments.
  set(port ${port})
  set(program ${name}-exporter)
  string(REGEX REPLACE "\n.*" "" title "${summary}")
  set(private_users yes)
  set(protect_home yes)
  set(groups "")
  if("${name}" STREQUAL "site-probe")
    set(private_users no)  # Otherwise the kernel allows no ICMP.
  elseif("${name}" STREQUAL "backup-status")
    set(protect_home read-only)  # Backups may be in a home directory.
    set(groups "SupplementaryGroups=backup\n")  # This group may read the backups.
  endif()
  # The manual page is generated from the program's own output, so the two always agree.
  add_custom_command(TARGET ${program} POST_BUILD
    COMMAND sh -c "\"$0\" \"$1\" $2 | gzip -9n >\"$1.1.gz\"" ${packages}/man $<TARGET_FILE:${program}>
      "${CMAKE_CROSSCOMPILING_EMULATOR}" VERBATIM)
  install(TARGETS ${program} COMPONENT ${name} OPTIONAL)
  install(FILES ${PROJECT_BINARY_DIR}/${program}.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT ${name} OPTIONAL)
  install(FILES ${packages}/completion DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
    COMPONENT ${name} RENAME ${program})

  set(made ${PROJECT_BINARY_DIR}/deb/${name})
  foreach(file conffiles default links.sed overrides postinst prerm postrm)
    configure_file(${packages}/deb/${file}.in ${made}/${file} @ONLY)
  endforeach()
  configure_file(${packages}/systemd/exporter.service.in ${made}/${program}.service @ONLY)
  file(CHMOD ${made}/postinst ${made}/prerm ${made}/postrm PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  install(FILES ${made}/${program}.service DESTINATION /usr/lib/systemd/system COMPONENT ${name}-debian EXCLUDE_FROM_ALL)
  install(FILES ${made}/default DESTINATION /etc/default RENAME ${program} PERMISSIONS OWNER_READ OWNER_WRITE
    COMPONENT ${name}-debian EXCLUDE_FROM_ALL)
  install(FILES ${packages}/etc/${name}.yml DESTINATION /etc/sentinel PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ
    COMPONENT ${name}-debian EXCLUDE_FROM_ALL)
  # Install this exporter's manual and the pages common to all exporters. The image is built without them.
  if(EXISTS ${PROJECT_SOURCE_DIR}/exporters/README.md)
    foreach(page README.md METHOD.md METRICS.md)
      install_page(${name} ${program} exporters/${name}/${page} ${page})
    endforeach()
    if(EXISTS ${PROJECT_SOURCE_DIR}/exporters/${name}/RECIPES.md)
      install_page(${name} ${program} exporters/${name}/RECIPES.md RECIPES.md)
    endif()
    install_common_pages(${name} ${program})
  endif()
  install(FILES ${packages}/examples/${name}.yml DESTINATION ${doc}/${program} RENAME example.yml
    COMPONENT ${name}-debian EXCLUDE_FROM_ALL OPTIONAL)
  install(FILES ${made}/overrides DESTINATION ${CMAKE_INSTALL_DATADIR}/lintian/overrides RENAME ${program}
    COMPONENT ${name}-debian EXCLUDE_FROM_ALL)
  debian_package(${name} ${program} adduser "${summary}")
  set(CPACK_DEBIAN_${group}_PACKAGE_RECOMMENDS sentinelctl)
  set(CPACK_DEBIAN_${group}_PACKAGE_CONTROL_EXTRA
    ${made}/conffiles ${made}/postinst ${made}/prerm ${made}/postrm)
endmacro()

set(postgres-ha_package 10061 "Prometheus exporter for PostgreSQL with Patroni
 It measures failovers and reports whether the next one would work.")
set(redis-sentinel_package 10062 "Prometheus exporter for Redis Sentinel
 It measures failovers and reports whether the next one would work.")
set(pihole_package 10063 "Prometheus exporter for Pi-holes
 It reports whether each of them resolves and blocks.")
set(backup-status_package 10064 "Prometheus exporter for backups
 It reports whether they were made on time and would restore.")
set(site-probe_package 10065 "Prometheus exporter for two sites behind one public name
 It reports whether a site failover would succeed, and what clients lost.")
foreach(exporter ${EXPORTERS})
  if(DEFINED ${exporter}_package)
    exporter_package(${exporter} ${${exporter}_package})
  endif()
endforeach()
if(TARGET sentinelctl)
  include(${packages}/tools.cmake)
endif()
install(FILES ${packages}/systemd/sentinel-wireguard.service ${packages}/systemd/sentinel-wireguard.timer
  DESTINATION /usr/lib/systemd/system COMPONENT site-probe-debian EXCLUDE_FROM_ALL)
install(FILES ${packages}/systemd/ping.conf DESTINATION /usr/lib/sysctl.d RENAME 60-site-probe-exporter.conf
  COMPONENT site-probe-debian EXCLUDE_FROM_ALL)

# Rules, runbooks, dashboards and examples.
set(shared ${CMAKE_INSTALL_DATADIR}/sentinel-exporters)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/alerts ${PROJECT_SOURCE_DIR}/dashboards DESTINATION ${shared} COMPONENT rules
  USE_SOURCE_PERMISSIONS PATTERN generate EXCLUDE PATTERN committed.py EXCLUDE PATTERN report_summaries.py EXCLUDE
  PATTERN conditions.py EXCLUDE REGEX "/src/README[.]md$" EXCLUDE PATTERN __pycache__ EXCLUDE)
# The generator finds its modules through this link.
file(RELATIVE_PATH generator /${CMAKE_INSTALL_BINDIR} /${shared}/alerts/src/sentinel-rules)
file(CREATE_LINK ${generator} ${PROJECT_BINARY_DIR}/deb/sentinel-rules SYMBOLIC)
install(FILES ${PROJECT_BINARY_DIR}/deb/sentinel-rules TYPE BIN COMPONENT rules)
if(EXISTS ${PROJECT_SOURCE_DIR}/alerts/src)  # The image is built without the rules.
  execute_process(COMMAND sh -c "\"$0/man\" \"$1/alerts/src/sentinel-rules\" | gzip -9n >sentinel-rules.1.gz" ${packages}
    ${PROJECT_SOURCE_DIR} WORKING_DIRECTORY ${PROJECT_BINARY_DIR})
  install(FILES ${PROJECT_BINARY_DIR}/sentinel-rules.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT rules)
endif()
# In a clone, that folder may also hold the user's own Compose files and secrets.
install(DIRECTORY ${packages}/examples DESTINATION ${doc}/sentinel-exporters-rules COMPONENT rules
  REGEX "/packaging/examples/(compose[^/]*|secrets|[.]env|README[.]md)$" EXCLUDE)
debian_package(rules sentinel-exporters-rules "python3 (>= 3.9), python3-yaml"
  "Alert rules, runbooks and dashboards of the Sentinel exporters
 For Prometheus 2.42 or later and Grafana. sentinel-rules adapts them.")
set(CPACK_DEBIAN_RULES_PACKAGE_RECOMMENDS patch)
set(CPACK_DEBIAN_RULES_PACKAGE_ARCHITECTURE all)
set(CPACK_DEBIAN_RULES_PACKAGE_SHLIBDEPS OFF)

string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE ${PROJECT_BINARY_DIR}/changelog "sentinel-exporters (${PACKAGE_VERSION}) stable; urgency=medium

  * Revision ${REVISION}.

 -- ${CPACK_PACKAGE_CONTACT}  ${date}
")
execute_process(COMMAND gzip -9nfk ${PROJECT_BINARY_DIR}/changelog)

if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VERSION ${PACKAGE_VERSION})
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_COMPONENTS_GROUPING ONE_PER_GROUP)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_BINARY_DIR}/packages)
include(CPack)
