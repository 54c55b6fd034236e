// cc main.c -lvarpulis_c
#include <stdio.h>
#include <string.h>
#include <varpulis/varpulis_c.h>

int main(void) {
  const char* rule = "stream Hot = Reading .where(celsius > 90) .emit(celsius: celsius)";
  const char* event = "{\"event_type\": \"Reading\", \"timestamp\": \"2026-03-02T09:00:00Z\", \"celsius\": 95}";
  varpulis_program* program = NULL;
  varpulis_engine* engine = NULL;
  varpulis_outputs* outputs = NULL;
  varpulis_buffer lines = {NULL, 0};

  const int failed = varpulis_compile(rule, strlen(rule), NULL, &program, NULL) ||
                     varpulis_engine_new(program, NULL, NULL, 0, &engine) ||
                     varpulis_engine_feed_json(engine, event, strlen(event), NULL) ||
                     varpulis_engine_finish(engine) ||
                     varpulis_engine_take_outputs(engine, &outputs) ||
                     varpulis_outputs_json(outputs, NULL, 0, &lines, NULL);
  if (failed) fprintf(stderr, "%s\n", varpulis_last_error());
  else fputs(lines.data, stdout);

  varpulis_buffer_free(&lines);
  varpulis_outputs_free(outputs);
  varpulis_engine_free(engine);
  varpulis_program_free(program);
  return failed;
}
