import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;

/** Runs each line of the input as a statement on a local cluster, and prints an empty JSON object when it has finished. Arguments are settings, as KEY=VALUE. */
final class FlinkSql {
  public static void main(String[] arguments) throws Exception {
    Configuration settings = Configuration.fromMap(Map.of(
        "parallelism.default", "1", "pipeline.object-reuse", "true", "state.backend.type", "hashmap", "rest.bind-port", "0"));
    for (String key : List.of("rest.address", "rest.bind-address", "jobmanager.rpc.address", "jobmanager.bind-host", "taskmanager.host", "taskmanager.bind-host")) {
      settings.setString(key, "127.0.0.1");
    }
    for (String argument : arguments) {
      String[] setting = argument.split("=", 2);
      settings.setString(setting[0], setting[1]);
    }
    TableEnvironment tables = TableEnvironment.create(settings);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      tables.executeSql(line).await();
      System.out.println("{}");
    }
    System.exit(0);
  }
}
