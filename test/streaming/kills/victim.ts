/** Runs a stateful query until its input is exhausted, in a process that the test kills. */

import { fileSink, fileSource, kafkaSink, kafkaSource, readStream } from "volley/streaming";
import type { VictimSettings } from "./kill-loop.ts";
import { reportingContext } from "./reporting-context.ts";

const { input, output, checkpointLocation, kafka, rowsPerBatch } = JSON.parse(process.argv[2] ?? "") as VictimSettings;
const vc = await reportingContext("local-cluster[2,1,256]");

const lines =
  kafka === undefined
    ? readStream(vc, fileSource(input, { maxFilesPerTrigger: 1 }))
    : readStream(
        vc,
        kafkaSource({
          bootstrapServers: kafka,
          subscribe: input,
          startingOffsets: "earliest",
          maxOffsetsPerTrigger: rowsPerBatch,
        }),
      ).map(({ value }) => String(value));

// Each row gets the next rank of its key, so a lost or repeated state update shows in the output, as does a lost row.
const ranked = lines
  .map(Number)
  .groupByKey((id) => id % 5)
  .flatMapGroupsWithState<number, string>((_key, ids, state) => {
    const seen = state.value ?? 0;
    state.update(seen + ids.length);
    return ids.map((id, index) => `${id}:${seen + index}`);
  });

const options = { checkpointLocation, trigger: { availableNow: true }, numPartitions: 2 } as const;
const query = await (kafka === undefined
  ? ranked.writeStream({ ...options, sink: fileSink(output) })
  : ranked
      .map((value) => ({ value }))
      .writeStream({
        ...options,
        sink: kafkaSink({ bootstrapServers: kafka, topic: output, transactionalId: output }),
      }));
await query.awaitTermination();
await vc.stop();
