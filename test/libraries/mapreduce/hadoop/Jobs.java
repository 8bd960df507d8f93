import java.io.IOException;
import java.nio.file.Files;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.*;
import org.apache.hadoop.mapreduce.*;
import org.apache.hadoop.mapreduce.lib.input.*;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;

/** The jobs of ../hadoop.test.ts for Hadoop's local runner. Arguments: the input and the output directory. */
public class Jobs {
  static List<String> words(Text line) {
    return Arrays.stream(line.toString().split(" ")).filter(word -> !word.isEmpty()).toList();
  }

  public static class WordOnes extends Mapper<LongWritable, Text, Text, IntWritable> {
    protected void map(LongWritable offset, Text line, Context context) throws IOException, InterruptedException {
      if (line.getLength() == 0) context.getCounter("lines", "empty").increment(1);
      for (String word : words(line)) context.write(new Text(word), new IntWritable(1));
    }
  }

  public static class WordOffsets extends Mapper<LongWritable, Text, Text, IntWritable> {
    protected void map(LongWritable offset, Text line, Context context) throws IOException, InterruptedException {
      for (String word : words(line)) context.write(new Text(word), new IntWritable((int) offset.get()));
    }
  }

  public static class WordPlaces extends Mapper<LongWritable, Text, Text, Text> {
    protected void map(LongWritable offset, Text line, Context context) throws IOException, InterruptedException {
      String file = ((FileSplit) context.getInputSplit()).getPath().getName();
      for (String word : words(line)) context.write(new Text(word), new Text(file + ":" + offset));
    }
  }

  public static class Grep extends Mapper<LongWritable, Text, Text, NullWritable> {
    protected void map(LongWritable offset, Text line, Context context) throws IOException, InterruptedException {
      if (line.toString().contains("ee")) context.write(line, NullWritable.get());
    }
  }

  public static class Sum extends Reducer<Text, IntWritable, Text, IntWritable> {
    protected void reduce(Text key, Iterable<IntWritable> values, Context context) throws IOException, InterruptedException {
      int sum = 0;
      for (IntWritable value : values) sum += value.get();
      context.getCounter("sums", "total").increment(sum);
      context.write(key, new IntWritable(sum));
    }
  }

  public static class LowerCaseSum extends Sum {
    protected void reduce(Text key, Iterable<IntWritable> values, Context context) throws IOException, InterruptedException {
      super.reduce(new Text(key.toString().toLowerCase()), values, context);
    }
  }

  public static class SortedList extends Reducer<Text, Text, Text, Text> {
    protected void reduce(Text key, Iterable<Text> values, Context context) throws IOException, InterruptedException {
      TreeSet<String> places = new TreeSet<>();
      for (Text value : values) places.add(value.toString());
      context.write(key, new Text(String.join(",", places)));
    }
  }

  /** Writes the first key of a group with the keys of its first twelve values, and leaves the other values unread. */
  public static class FirstKeys extends Reducer<Text, IntWritable, Text, Text> {
    protected void reduce(Text key, Iterable<IntWritable> values, Context context) throws IOException, InterruptedException {
      Text first = new Text(key);
      List<String> keys = new ArrayList<>();
      for (IntWritable value : values) {
        keys.add(context.getCurrentKey().toString());
        if (keys.size() == 12) break;
      }
      context.write(first, new Text(String.join(",", keys)));
    }
  }

  public static class ByInitial extends Partitioner<Text, IntWritable> {
    public int getPartition(Text key, IntWritable value, int count) {
      return key.toString().toLowerCase().charAt(0) % count;
    }
  }

  public static class ByValue extends Partitioner<Text, IntWritable> {
    public int getPartition(Text key, IntWritable value, int count) {
      return value.get() % count;
    }
  }

  abstract static class StringOrder extends WritableComparator {
    StringOrder() {
      super(Text.class, true);
    }

    abstract int order(String a, String b);

    @SuppressWarnings("rawtypes")
    public int compare(WritableComparable a, WritableComparable b) {
      return order(a.toString(), b.toString());
    }
  }

  public static class Descending extends StringOrder {
    int order(String a, String b) {
      return b.compareTo(a);
    }
  }

  public static class IgnoringCase extends StringOrder {
    int order(String a, String b) {
      return a.toLowerCase().compareTo(b.toLowerCase());
    }
  }

  public static class SameInitial extends StringOrder {
    int order(String a, String b) {
      return a.charAt(0) - b.charAt(0);
    }
  }

  @SuppressWarnings("rawtypes")
  static Job job(String name, Class<? extends Mapper> mapper, Class<?> value, Class<? extends Reducer> reducer, int tasks)
      throws IOException {
    Configuration configuration = new Configuration();
    configuration.setInt("mapreduce.client.completion.pollinterval", 50);
    configuration.setInt("mapreduce.task.io.sort.mb", 8);
    Job job = Job.getInstance(configuration, name);
    job.setMapperClass(mapper);
    job.setMapOutputKeyClass(Text.class);
    job.setMapOutputValueClass(value);
    job.setReducerClass(reducer);
    job.setNumReduceTasks(tasks);
    return job;
  }

  public static void main(String[] args) throws Exception {
    Job wordCount = job("wordCount", WordOnes.class, IntWritable.class, Sum.class, 1);
    wordCount.setCombinerClass(Sum.class);

    Job ignoringCase = job("ignoringCase", WordOnes.class, IntWritable.class, LowerCaseSum.class, 3);
    ignoringCase.setCombinerClass(Sum.class);
    ignoringCase.setPartitionerClass(ByInitial.class);
    ignoringCase.setSortComparatorClass(IgnoringCase.class);

    Job byValue = job("byValue", WordOffsets.class, IntWritable.class, Sum.class, 2);
    byValue.setCombinerClass(Sum.class);
    byValue.setPartitionerClass(ByValue.class);

    Job secondarySort = job("secondarySort", WordOnes.class, IntWritable.class, FirstKeys.class, 2);
    secondarySort.setPartitionerClass(ByInitial.class);
    secondarySort.setSortComparatorClass(Descending.class);
    secondarySort.setGroupingComparatorClass(SameInitial.class);

    Job noReducer = job("noReducer", WordOnes.class, IntWritable.class, Reducer.class, 1);
    noReducer.setGroupingComparatorClass(SameInitial.class);

    Job invertedIndex = job("invertedIndex", WordPlaces.class, Text.class, SortedList.class, 1);
    Job grep = job("grep", Grep.class, NullWritable.class, Reducer.class, 0);

    for (Job job : List.of(wordCount, ignoringCase, byValue, secondarySort, noReducer, invertedIndex, grep)) {
      FileInputFormat.addInputPath(job, new Path(args[0]));
      FileOutputFormat.setOutputPath(job, new Path(args[1], job.getJobName()));
      if (!job.waitForCompletion(false)) throw new IllegalStateException(job.getJobName() + " failed");
      List<String> lines = new ArrayList<>();
      for (CounterGroup group : job.getCounters())
        for (Counter counter : group) lines.add(group.getName() + " " + counter.getName() + " " + counter.getValue());
      Files.write(java.nio.file.Path.of(args[1], job.getJobName(), "counters"), lines);
    }
  }
}
