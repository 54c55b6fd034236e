import com.fasterxml.jackson.databind.ObjectMapper;
import io.trino.Session;
import io.trino.plugin.memory.MemoryPlugin;
import io.trino.testing.MaterializedRow;
import io.trino.testing.StandaloneQueryRunner;
import io.trino.testing.TestingSession;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;

/** Runs each line of the input as a statement, and prints a JSON line with its rows or its error. Trino's test server binds to 127.0.0.1. */
final class EmbeddedTrino {
  private static Map<String, Object> execute(StandaloneQueryRunner runner, String statement) {
    try {
      return Map.of("rows", runner.execute(statement).getMaterializedRows().stream().map(MaterializedRow::getFields).toList());
    } catch (RuntimeException error) {
      return Map.of("error", error.toString());
    }
  }

  public static void main(String[] arguments) throws Exception {
    PrintStream output = System.out;  // Trino redirects it to its log
    Session session = TestingSession.testSessionBuilder().setCatalog("memory").setSchema("default").setSystemProperty("task_concurrency", "1").build();
    var runner = new StandaloneQueryRunner(session, server -> server.addProperty("query.max-history", "10"));
    runner.installPlugin(new MemoryPlugin());
    runner.createCatalog("memory", "memory", Map.of("memory.max-data-per-node", "2GB", "memory.splits-per-node", "1"));
    var json = new ObjectMapper();
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) output.println(json.writeValueAsString(execute(runner, line)));
    Runtime.getRuntime().halt(0);
  }
}
