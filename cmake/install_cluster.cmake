# Component `cluster`: what the machines of a cluster need besides the program. `./dev test` and `./dev package` build the engines; a build
# without them installs the rest, and takes no Go.
set(engines ${PROJECT_SOURCE_DIR}/build/engines)
if(CMAKE_CROSSCOMPILING)
  string(APPEND engines -${CPACK_DEBIAN_PACKAGE_ARCHITECTURE})
endif()
install(PROGRAMS ${engines}/nats-server ${engines}/etcd DESTINATION lib/varpulis COMPONENT cluster OPTIONAL)
install(FILES ${engines}/nats-server.copyright ${engines}/etcd.copyright DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/doc/varpulis-cluster COMPONENT cluster OPTIONAL)
install(FILES ${VARPULIS_GENERATED}/copyright DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/doc/varpulis-cluster COMPONENT cluster)
install(FILES cmake/varpulis-coordinator.service cmake/varpulis-worker.service cmake/varpulis-machine.service DESTINATION lib/systemd/system COMPONENT cluster)
install(FILES cmake/coordinator.env cmake/worker.env cmake/machine.env DESTINATION ${CMAKE_INSTALL_DATADIR}/varpulis COMPONENT cluster)
