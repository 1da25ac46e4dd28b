# Defines the package sentinelctl. sentinel-drill and sentinel-restore-drill are other names of that program, and start
# sentinel-backup-run from the same folder.

execute_process(COMMAND sh -c "\"$0/man\" \"$0/$1\" | gzip -9n >$1.1.gz" ${packages} sentinel-backup-run
  WORKING_DIRECTORY ${PROJECT_BINARY_DIR})
add_custom_command(TARGET sentinelctl POST_BUILD
  COMMAND ln -sf sentinelctl sentinel-drill
  COMMAND ln -sf sentinelctl sentinel-restore-drill
  COMMAND ln -sf ${packages}/sentinel-backup-run .
  COMMAND sh -c "for name in sentinelctl sentinel-drill sentinel-restore-drill; do \"$0\" ./$name $1 | gzip -9n >$name.1.gz; done" ${packages}/man
    "${CMAKE_CROSSCOMPILING_EMULATOR}" VERBATIM)
install(TARGETS sentinelctl COMPONENT sentinelctl OPTIONAL)
install(PROGRAMS ${packages}/sentinel-backup-run ${PROJECT_BINARY_DIR}/sentinel-drill ${PROJECT_BINARY_DIR}/sentinel-restore-drill
  TYPE BIN COMPONENT sentinelctl OPTIONAL)
foreach(tool sentinelctl sentinel-drill sentinel-restore-drill sentinel-backup-run)
  install(FILES ${PROJECT_BINARY_DIR}/${tool}.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT sentinelctl OPTIONAL)
endforeach()
foreach(tool sentinelctl sentinel-drill sentinel-restore-drill)
  install(FILES ${packages}/completion DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
    COMPONENT sentinelctl RENAME ${tool})
endforeach()

set(name sentinelctl)
set(program sentinelctl)
configure_file(${packages}/deb/links.sed.in ${PROJECT_BINARY_DIR}/deb/sentinelctl/links.sed @ONLY)
if(EXISTS ${PROJECT_SOURCE_DIR}/exporters/README.md)
  install_page(sentinelctl sentinelctl exporters/sentinelctl/README.md README.md)
  install_page(sentinelctl sentinelctl exporters/sentinelctl/METHOD.md METHOD.md)
  install_common_pages(sentinelctl sentinelctl)
endif()

debian_package(sentinelctl sentinelctl adduser "Forecasts, reports and drills for the Sentinel exporters
 It says whether a machine may be switched off, and test-restores backups.")
set(CPACK_DEBIAN_SENTINELCTL_PACKAGE_CONTROL_EXTRA ${packages}/deb/sentinelctl/postinst)
# The restore drill uses these programs.
set(CPACK_DEBIAN_SENTINELCTL_PACKAGE_RECOMMENDS bubblewrap)
set(CPACK_DEBIAN_SENTINELCTL_PACKAGE_SUGGESTS "postgresql, pgbackrest, bzip2, lz4, pigz, xz-utils, zstd")
# A mere recommendation would let apt remove sentinel-backup-run from under the backup jobs.
if(TARGET backup-status-exporter)
  add_dependencies(backup-status-exporter sentinelctl)
  set(CPACK_DEBIAN_BACKUP-STATUS_PACKAGE_DEPENDS "adduser, sentinelctl")
  unset(CPACK_DEBIAN_BACKUP-STATUS_PACKAGE_RECOMMENDS)
  set(CPACK_DEBIAN_BACKUP-STATUS_PACKAGE_SUGGESTS pgbackrest)
  if(EXISTS ${PROJECT_SOURCE_DIR}/exporters/README.md)
    install_page(backup-status backup-status-exporter exporters/backup-status/DRILL.md DRILL.md)
  endif()
endif()
