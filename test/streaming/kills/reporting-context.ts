import { VolleyContext } from "volley";

/** Creates a context that prints "job" with its executors' process ids whenever a job starts, and "commit" after each batch. */
export async function reportingContext(master: `local-cluster[${number},${number},${number}]`): Promise<VolleyContext> {
  const vc = await VolleyContext.create({ master, progress: false, logLevel: "error" });
  vc.addListener({
    onJobStart: () => console.log("job", ...vc.driver.executors().map(({ pid }) => pid)),
    onEvent: ({ kind }) => kind === "libraryProgress" && console.log("commit"),
  });
  return vc;
}
