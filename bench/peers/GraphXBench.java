import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.graphx.*;
import org.apache.spark.graphx.lib.*;
import org.apache.spark.storage.StorageLevel;
import scala.reflect.ClassTag;

/** The GraphX side of bench/libraries/graph.ts. It reads an edge list, and prints a name and CPU seconds for each measurement. */
public class GraphXBench {
  static void measure(String name, Runnable job) {
    var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    double[] seconds = new double[4];
    for (int run = 0; run < seconds.length; run++) {
      long before = system.getProcessCpuTime();
      job.run();
      seconds[run] = (system.getProcessCpuTime() - before) / 1e9;
    }
    // The first run warms up, and the median of the others counts.
    java.util.Arrays.sort(seconds, 1, seconds.length);
    System.out.println(name + " " + seconds[2]);
  }

  public static void main(String[] args) {
    var conf = new SparkConf().setMaster("local[2]").setAppName("bench").set("spark.ui.enabled", "false");
    var context = new SparkContext(conf.set("spark.driver.host", "127.0.0.1").set("spark.log.level", "ERROR"));
    ClassTag<Object> tag = scala.reflect.ClassTag$.MODULE$.Int();
    StorageLevel memory = StorageLevel.MEMORY_ONLY();
    Graph<Object, Object> graph = GraphLoader.edgeListFile(context, args[0], false, 4, memory, memory);
    graph.vertices().count();
    measure("pageRank", () -> finish(PageRank.run(graph, 10, 0.15, tag, tag)));
    measure("components", () -> finish(ConnectedComponents.run(graph, tag, tag)));
    context.stop();
  }

  static void finish(Graph<Object, Object> result) {
    result.vertices().count();
    result.unpersistVertices(false);
  }
}
