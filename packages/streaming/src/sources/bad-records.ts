/** The records for `badRecordSink`, and the option `badRecords` of a source that returns them among its rows. */

import { type BadRecordsOption, type CollectionAccumulator, type RDD, VolleyError } from "volley";
import { declareRowType, type ValueType } from "volley/schema";
import { type Meter, report } from "../state/meters.js";

/** A record that a built-in source could not read, or a row that a built-in sink could not store. */
export interface BadStreamRecord {
  /** The original bytes of a Kafka record's key, or null. */
  key: Uint8Array | null;
  /** The original bytes of a Kafka record's value, or null. Otherwise UTF-8: the text in the file, or the row's JSON. */
  value: Uint8Array | null;
  /** Where the record was read from, or was meant for: a Kafka topic, a file, a directory or a table. */
  topic: string;
  /** The Kafka partition, or -1. */
  partition: number;
  /** The position in that partition or file, or -1 for a row of a sink. */
  offset: number;
  /** The time of a Kafka record, and otherwise that of the batch, in epoch milliseconds. */
  timestamp: number;
  /** The headers of a Kafka record, in order. */
  headers: { key: string; value: Uint8Array | null }[];
  /** What is wrong with the record, in at most 1,000 characters. */
  error: string;
}

const ERROR_LENGTH_MAX = 1000;

const struct = (fields: Record<string, ValueType>): ValueType => ({
  kind: "struct",
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});
/** A sink could not infer the type of a key that is null, or of an empty list of headers. */
const RECORD_TYPE = struct({
  key: { kind: "bytes" },
  value: { kind: "bytes" },
  topic: { kind: "string" },
  partition: { kind: "number" },
  offset: { kind: "number" },
  timestamp: { kind: "number" },
  headers: { kind: "list", item: struct({ key: { kind: "string" }, value: { kind: "bytes" } }) },
  error: { kind: "string" },
});

/** Returns the record for something that has no bytes in Kafka. */
export function badText(origin: Pick<BadStreamRecord, "topic" | "offset" | "timestamp">, text: string, error: string) {
  const { topic, offset, timestamp } = origin;
  const value = Buffer.from(text);
  return { key: null, value, topic, partition: -1, offset, timestamp, headers: [], error } satisfies BadStreamRecord;
}

/** Makes records fit every sink. An error may quote the very text that a sink has rejected. */
export function storable(records: RDD<BadStreamRecord>): RDD<BadStreamRecord> {
  return declareRowType(records.map(withStorableText), () => RECORD_TYPE);
}

function withStorableText(record: BadStreamRecord): BadStreamRecord {
  // With the flag u, the class matches only surrogates without a partner.
  const escaped = (text: string) => text.replace(/[\0\ud800-\udfff]/gu, (unit) => JSON.stringify(unit).slice(1, -1));
  const error = escaped(escaped(record.error).slice(0, ERROR_LENGTH_MAX - "\\ud800".length));
  return { ...record, headers: record.headers.map(({ key, value }) => ({ key: escaped(key), value })), error };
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
  readonly examples?: CollectionAccumulator<string>;
}

export function isBadRecord(row: unknown): row is BadStreamRecord {
  return (row as Partial<BadStreamRecord>).error !== undefined;
}

export function* dropBadRecords(
  option: BadRecordsOption,
  reports: BadRecordReports,
  partition: number,
  rows: Iterable<unknown>,
) {
  let good = 0;
  let bad = 0;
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
      reports.examples?.add(problem);
    }
    if (typeof option === "string" || bad > COLLECTED_MAX) continue;
    const text = new TextDecoder().decode(value?.subarray(0, TEXT_BYTES_MAX));
    option.add({ path: `${topic}-${row.partition}`, offset, text, reason: error });
  }
  report(reports.good, partition, good);
  report(reports.bad, partition, bad);
}
