varpulis_library(server DEPS cluster hosting letters tenancy identity net report telemetry TEST_DEPS ops functions connect)
include(examples.cmake)
playground_examples_source(examples)
target_sources(varpulis_server PRIVATE ${examples})
