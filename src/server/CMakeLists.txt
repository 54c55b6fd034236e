varpulis_library(server DEPS node cluster hosting letters lsp tenancy identity net report telemetry LINKS external::zstd TEST_DEPS ops functions connect
  EVENT_PATH body call connection_shares event_ origin output_events programs[.] quota request_ route[.] server services socket_event turns
             routes/events routes/socket partitions/task_ cluster/data_path cluster/[a-z_]*front cluster/proxy cluster/routes/group_events)
include(examples.cmake)
playground_examples_source(examples)
include(console/console.cmake)
console_source(console)
target_sources(varpulis_server PRIVATE ${examples} ${console})
