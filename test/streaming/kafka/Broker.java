import java.io.*;
import java.time.Duration;
import java.util.*;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.*;

/** Runs a broker and Kafka's own clients in one JVM. Reads one command per line, and prints "done" after each. */
public class Broker {
  static Map<String, Object> settings;
  static Admin admin;
  static KafkaProducer<String, String> producer;

  public static void main(String[] args) throws Exception {
    String[] format = {"format", "-t", Uuid.randomUuid().toString(), "-c", args[0]};
    StorageTool.execute(format, System.err);
    new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps(args[0])), Time.SYSTEM).startup();

    settings = Map.of("bootstrap.servers", args[1]);
    admin = Admin.create(settings);
    var producerSettings = with(Map.of("transactional.id", "test", "transaction.timeout.ms", 600_000));
    producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    System.out.println("done");

    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; System.out.println("done")) run(line.split(" "));
    Runtime.getRuntime().halt(0);
  }

  static void run(String[] words) throws Exception {
    switch (words[0]) {
      case "create" -> admin.createTopics(List.of(new NewTopic(words[1], 3, (short) 1))).all().get();
      case "delete" -> admin.deleteTopics(List.of(words[1])).all().get();
      case "topics" -> admin.listTopics().names().get().forEach(System.out::println);
      case "begin" -> send(words[1], Integer.parseInt(words[2]), Integer.parseInt(words[3]));
      case "commit" -> producer.commitTransaction();
      case "abort" -> producer.abortTransaction();
      case "truncate" -> {
        var records = Map.of(new TopicPartition(words[1], 0), RecordsToDelete.beforeOffset(-1));
        admin.deleteRecords(records).all().get();
      }
      case "read" -> read(words[1], words[2]);
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  /** Opens a transaction and sends the numbers in [from, to). Each is its record's key, value and timestamp. */
  static void send(String topic, int from, int to) {
    producer.beginTransaction();
    for (int n = from; n < to; n++) producer.send(new ProducerRecord<>(topic, null, (long) n, "" + n, "" + n));
    producer.flush();
  }

  /** Prints "partition key value" for each record. Waits for open transactions to end. */
  static void read(String topic, String isolation) throws Exception {
    var partitions = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1), new TopicPartition(topic, 2));
    var latest = new HashMap<TopicPartition, OffsetSpec>();
    for (var partition : partitions) latest.put(partition, OffsetSpec.latest());
    var ends = admin.listOffsets(latest).all().get();
    var consumerSettings = with(Map.of("isolation.level", isolation, "fetch.max.wait.ms", 20));
    try (var consumer = new KafkaConsumer<>(consumerSettings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition).offset())) {
        for (var record : consumer.poll(Duration.ofMillis(50)))
          System.out.println(record.partition() + " " + record.key() + " " + record.value());
      }
    }
  }

  static Map<String, Object> with(Map<String, Object> extra) {
    var all = new HashMap<>(settings);
    all.putAll(extra);
    return all;
  }
}
