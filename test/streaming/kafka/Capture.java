import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.net.URI;
import java.util.Properties;

/** Prints Debezium's change events for the table `source.customers` of a database, as a key, a tab and a value. */
public class Capture {
  public static void main(String[] args) throws Exception {
    URI url = new URI(args[0]);
    Properties settings = new Properties();
    settings.put("name", "capture");
    settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
    settings.put("offset.storage", "org.apache.kafka.connect.storage.MemoryOffsetBackingStore");
    settings.put("converter.schemas.enable", "false");
    settings.put("plugin.name", "pgoutput");
    settings.put("topic.prefix", "shop");
    settings.put("table.include.list", "source.customers");
    settings.put("skipped.operations", "none");
    settings.put("database.hostname", url.getHost());
    settings.put("database.port", String.valueOf(url.getPort()));
    settings.put("database.user", url.getUserInfo().split(":")[0]);
    settings.put("database.password", url.getUserInfo().split(":")[1]);
    settings.put("database.dbname", url.getPath().substring(1));
    DebeziumEngine.create(Json.class)
        .using(settings)
        .using((success, message, error) -> {
          System.err.println(message);
          System.exit(1);
        })
        .notifying(event -> System.out.println(event.key() + "\t" + event.value()))
        .build()
        .run();
  }
}
