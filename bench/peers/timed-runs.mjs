/**
 * Runs a workload of a peer that is a Node package, and prints each run's times (in ms, by part) and the result as one line
 * of JSON. The workload receives a function that times one of its parts.
 */
export async function printTimedRuns(workload, runs) {
  const times = [];
  let answer;
  while (times.length < runs) {
    const partToTimes = new Map();
    const time = async (part, job) => {
      const start = performance.now();
      const cpu = process.cpuUsage();
      const value = await job();
      const { user, system } = process.cpuUsage(cpu);
      const list = partToTimes.get(part) ?? [];
      partToTimes.set(part, list);
      list.push({ wall: performance.now() - start, cpu: (user + system) / 1000 });
      return value;
    };
    answer = await time("", () => workload(time));
    if (partToTimes.size > 1) partToTimes.delete("");
    times.push(
      Object.fromEntries(
        Array.from(partToTimes, ([part, list]) => [part, list.toSorted((a, b) => a.wall - b.wall)[list.length >> 1]]),
      ),
    );
  }
  console.log(JSON.stringify({ times, answer }));
}
