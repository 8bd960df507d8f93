/** Applies the option `badRecords` to a source that returns its bad records among its rows. */

import { type BadRecordsOption, type CollectionAccumulator, VolleyError } from "volley";
import { type Meter, report } from "../state/meters.js";

/** A record that `kafkaSource` could not decode, or that was too large for `kafkaSink`. */
export interface BadKafkaRecord {
  /** The original bytes of the key, or null. */
  key: Uint8Array | null;
  /** The original bytes of the value, or null. */
  value: Uint8Array | null;
  /** The topic that the record was read from, or was meant for. */
  topic: string;
  /** The Kafka partition. */
  partition: number;
  /** The position in that partition, or -1 if the record was too large to be written. */
  offset: number;
  /** The record's time, in epoch milliseconds. */
  timestamp: number;
  /** The record's headers, in order. */
  headers: { key: string; value: Uint8Array | null }[];
  /** What is wrong with the record. */
  error: string;
}

/** As for files, a partition adds at most this many records to an accumulator, each with at most this much text. */
const COLLECTED_MAX = 1000;
const TEXT_BYTES_MAX = 4096;
/** So many bad records without a good one point to a wrong format or schema, not to bad input. */
export const ONLY_BAD_RECORDS_MIN = 100;

export interface BadRecordReports {
  readonly good: Meter;
  readonly bad: Meter;
  /** Receives a description of the first bad record of each partition. */
  readonly examples: CollectionAccumulator<string>;
}

export function isBadRecord(row: unknown): row is BadKafkaRecord {
  return (row as Partial<BadKafkaRecord>).error !== undefined;
}

export function* dropBadRecords(
  option: BadRecordsOption,
  reports: BadRecordReports,
  partition: number,
  rows: Iterable<unknown>,
) {
  let [good, bad] = [0, 0];
  for (const row of rows) {
    if (!isBadRecord(row)) {
      good++;
      yield row;
      continue;
    }
    const { topic, offset, value, error } = row;
    if (bad++ === 0) {
      const problem = `the topic "${topic}", partition ${row.partition}, offset ${offset}: ${error}`;
      const advice = "To continue, give writeStream a badRecordSink, or kafkaSource the option badRecords.";
      if (option === "fail") throw new VolleyError("INVALID_DATA", `${problem}\n${advice}`);
      reports.examples.add(problem);
    }
    if (typeof option === "string" || bad > COLLECTED_MAX) continue;
    const text = new TextDecoder().decode(value?.subarray(0, TEXT_BYTES_MAX));
    option.add({ path: `${topic}-${row.partition}`, offset, text, reason: error });
  }
  report(reports.good, partition, good);
  report(reports.bad, partition, bad);
}
