# The examples of the playground, out of the folder `examples`: id|name|category|description|program|events
set(playground_examples
  "hot|Hot machines|filter|Readings above a limit|tour/hot.vpl|tour/machines.jsonl"
  "means|Three-minute averages|window|The average, maximum and count of readings in each three-minute window|tour/means.vpl|tour/machines.jsonl"
  "jump|Sudden jumps|comparison|Readings that are much higher than the one before|tour/jump.vpl|tour/machines.jsonl"
  "rising|Rising temperatures|pattern|Four readings or more of one machine, each above the one before|tour/rising.vpl|tour/machines.jsonl"
  "three-hot|Three hot readings|pattern|Three hot readings of a machine in a row|tour/three_hot.vpl|tour/machines.jsonl"
  "silent|Silent machines|absence|Machines that send no reading for three minutes|tour/silent.vpl|tour/machines.jsonl"
  "stopped|Overheated and stopped|pattern|A machine that is too hot and then stops|tour/stopped.vpl|tour/machines.jsonl"
  "orders|Large orders|filter|Orders above a limit, and a note for those from abroad|orders/orders.vpl|orders/orders.jsonl"
  "shop|Sequences in a shop|pattern|Paid and unpaid orders, guessed passwords, an auction|shop/shop.vpl|shop/events.evt"
  "ssh-brute-force|Guessed passwords|security|An address that logs in after several failed attempts|rules/security/ssh_brute_force.vpl|rules/attack.jsonl"
  "ticks|Rising prices|trend|Counts of all rising price sequences, without enumerating them|ticks/ticks.vpl|ticks/ticks.evt"
  "pumps|Pumps about to trip|forecast|The probability that a pump trips soon|pump/pump.vpl|pump/events.evt")

# playground_examples_source(<variable>): a file with them, made anew when one of them changes.
function(playground_examples_source variable)
  set(code "// Made by src/server/examples.cmake.\n#include \"server/playground.h\"\n\nnamespace varpulis::server {\n\nstd::span<const PlaygroundExample> playground_examples() {\n  static constexpr PlaygroundExample examples[] = {\n")
  foreach(example IN LISTS playground_examples)
    string(REPLACE "|" ";" parts "${example}")
    list(GET parts 0 id)
    list(GET parts 1 name)
    list(GET parts 2 category)
    list(GET parts 3 description)
    list(GET parts 4 program)
    list(GET parts 5 events)
    set(program ${PROJECT_SOURCE_DIR}/examples/${program})
    set(events ${PROJECT_SOURCE_DIR}/examples/${events})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${program} ${events})
    file(READ ${program} program_text)
    file(READ ${events} events_text)
    string(APPEND code "      {\"${id}\", \"${name}\", \"${category}\", \"${description}\", R\"__(${program_text})__\", R\"__(${events_text})__\"},\n")
  endforeach()
  string(APPEND code "  };\n  return examples;\n}\n\n}  // namespace varpulis::server\n")
  set(made ${CMAKE_CURRENT_BINARY_DIR}/playground_examples.cpp)
  file(WRITE ${made}.new "${code}")
  configure_file(${made}.new ${made} COPYONLY)
  set(${variable} ${made} PARENT_SCOPE)
endfunction()
