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
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.*;

/**
 * Runs Kafka's nodes and its own clients in one JVM. The arguments are the clients' address and each node's settings. It
 * reads one command per line, and prints "done" after each.
 */
public class Broker {
  static String[] arguments;
  static Map<Integer, KafkaRaftServer> nodes = new HashMap<>();
  static short replicas;
  static Map<String, Object> settings;
  static Admin admin;
  static KafkaProducer<String, String> producer;

  public static void main(String[] args) throws Exception {
    // Kafka's threads would keep the JVM alive, and the test would wait for an answer.
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    arguments = args;
    replicas = (short) args[0].split(",").length;
    String cluster = Uuid.randomUuid().toString();
    for (int node = 0; node < args.length - 1; node++) {
      StorageTool.execute(new String[] {"format", "-t", cluster, "-c", args[node + 1]}, System.err);
      start(node);
    }

    settings = Map.of("bootstrap.servers", args[0]);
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
      case "create" -> admin.createTopics(List.of(new NewTopic(words[1], 3, replicas))).all().get();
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
      case "produce" -> produce(words[1], words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]), Integer.parseInt(words[5]));
      case "start" -> start(Integer.parseInt(words[1]));
      case "stop" -> {
        nodes.get(Integer.parseInt(words[1])).shutdown();
        nodes.get(Integer.parseInt(words[1])).awaitShutdown();
      }
      case "replicas" -> partitionsOf(words[1]).forEach(p -> System.out.println(p.leader().id() + " " + p.isr().size()));
      case "elect" -> elect(words[1]);
      case "configure" -> {
        var change = new AlterConfigOp(new ConfigEntry(words[2], words[3]), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, words[1]), List.of(change))).all().get();
      }
      case "user" -> {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(words[1], scram, words[2]))).all().get();
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  static void start(int node) throws Exception {
    nodes.put(node, new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps(arguments[node + 1])), Time.SYSTEM));
    nodes.get(node).startup();
  }

  static List<TopicPartitionInfo> partitionsOf(String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
  }

  /** Makes each partition's follower its preferred leader, and holds an election. */
  static void elect(String topic) throws Exception {
    var reassignments = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
    for (var partition : partitionsOf(topic)) {
      var order = List.of(3 - partition.leader().id(), partition.leader().id());
      reassignments.put(new TopicPartition(topic, partition.partition()), Optional.of(new NewPartitionReassignment(order)));
    }
    admin.alterPartitionReassignments(reassignments).all().get();
    admin.electLeaders(ElectionType.PREFERRED, reassignments.keySet()).all().get();
  }

  /** Sends the numbers in [from, to) without a transaction, in batches of several compression blocks, with headers. */
  static void produce(String topic, String codec, int partition, int from, int to) throws Exception {
    var extra = with(Map.of("compression.type", codec, "batch.size", 500_000, "linger.ms", 1000));
    try (var plain = new KafkaProducer<>(extra, new StringSerializer(), new StringSerializer())) {
      var sent = new ArrayList<java.util.concurrent.Future<RecordMetadata>>();
      for (int n = from; n < to; n++) {
        var record = new ProducerRecord<>(topic, partition, (long) n, "" + n, "" + n);
        record.headers().add("trace", codec.getBytes()).add("trace", null);
        sent.add(plain.send(record));
      }
      plain.flush();
      for (var result : sent) result.get();
    }
  }

  /** Opens a transaction and sends the numbers in [from, to). Each is its record's key, value and timestamp. */
  static void send(String topic, int from, int to) {
    producer.beginTransaction();
    for (int n = from; n < to; n++) producer.send(new ProducerRecord<>(topic, null, (long) n, "" + n, "" + n));
    producer.flush();
  }

  /** Prints "partition key value" and any headers for each record. Waits for open transactions to end. */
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
        for (var record : consumer.poll(Duration.ofMillis(50))) {
          var line = record.partition() + " " + record.key() + " " + record.value();
          for (var header : record.headers())
            line += " " + header.key() + "=" + (header.value() == null ? null : new String(header.value()));
          System.out.println(line);
        }
      }
    }
  }

  static Map<String, Object> with(Map<String, Object> extra) {
    var all = new HashMap<>(settings);
    all.putAll(extra);
    return all;
  }
}
