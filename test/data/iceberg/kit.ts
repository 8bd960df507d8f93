/** Builds Iceberg tables with the features that pyiceberg cannot write. DuckDB writes their Parquet files. */

import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { DuckDBConnection } from "@duckdb/node-api";
import { avroRecord, writeAvro } from "../../../examples/data/iceberg.ts";

const optional = (type: unknown) => ["null", type];
const ENTRY = avroRecord("entry", {
  status: "int",
  sequence_number: optional("long"),
  data_file: avroRecord("file", {
    content: "int",
    file_path: "string",
    file_format: "string",
    partition: optional(avroRecord("partition", { part: optional("int") })),
    record_count: "long",
    file_size_in_bytes: "long",
    equality_ids: optional({ type: "array", items: "int" }),
    lower_bounds: optional({ type: "array", items: avroRecord("lower", { key: "int", value: "bytes" }) }),
    upper_bounds: optional({ type: "array", items: avroRecord("upper", { key: "int", value: "bytes" }) }),
    referenced_data_file: optional("string"),
    content_offset: optional("long"),
    content_size_in_bytes: optional("long"),
  }),
});
const MANIFEST = avroRecord("manifest", {
  manifest_path: "string",
  manifest_length: "long",
  partition_spec_id: "int",
  sequence_number: "long",
  added_files_count: "int",
  existing_files_count: "int",
});

/** The fields of a manifest's `data_file`. A file with `part` belongs to the spec that partitions by the field 1. */
export interface TestFile extends Record<string, unknown> {
  readonly file_path: string;
  readonly part?: number;
}

export function field(id: number, name: string, type: unknown, initialDefault?: unknown) {
  return { id, name, type, required: false, "initial-default": initialDefault };
}

export class TestTable {
  readonly location: string;
  readonly #connection: DuckDBConnection;
  readonly #manifests: object[] = [];
  #fileCount = 0;
  #sequenceNumber = 0;

  constructor(location: string, connection: DuckDBConnection) {
    this.location = location;
    this.#connection = connection;
    for (const name of ["data", "metadata"]) mkdirSync(join(location, name), { recursive: true });
  }

  /** `ids` is DuckDB's option FIELD_IDS. */
  async parquet(query: string, ids: string | undefined, more: Partial<TestFile> = {}): Promise<TestFile> {
    const path = this.#newPath("data", "parquet");
    const options = `row_group_size 2048${ids === undefined ? "" : `, field_ids {${ids}}`}`;
    const [[count]] = (await (await this.#connection.run(`copy (${query}) to '${path}' (${options})`)).getRows()) as [
      [bigint],
    ];
    return { file_path: path, record_count: Number(count), file_size_in_bytes: statSync(path).size, ...more };
  }

  positionDeletes({ file_path: path, part }: TestFile, rows: readonly number[]): Promise<TestFile> {
    const query = `select '${path}' file_path, unnest([${rows}])::bigint pos`;
    return this.parquet(query, "file_path: 2147483546, pos: 2147483545", {
      content: 1,
      ...(part !== undefined && { part }),
    });
  }

  /** The rows must be below 65,536. The Puffin file has no footer, which readers do not need. */
  deletionVector({ file_path: dataPath }: TestFile, rows: readonly number[]): TestFile {
    const header = Buffer.from("d1d33964 0100000000000000 00000000 3a300000 01000000 0000".replaceAll(" ", ""), "hex");
    const vector = Buffer.concat([header, Buffer.from(Uint16Array.of(rows.length - 1, 16, 0, ...rows).buffer)]);
    const bigEndian = (value: number) => Buffer.from(value.toString(16).padStart(8, "0"), "hex");
    const bytes = Buffer.concat([Buffer.from("PFA1"), bigEndian(vector.length), vector, bigEndian(crc32(vector))]);
    const path = this.#newPath("data", "puffin");
    writeFileSync(path, bytes);
    return {
      content: 1,
      file_path: path,
      file_format: "PUFFIN",
      record_count: rows.length,
      file_size_in_bytes: bytes.length,
      referenced_data_file: dataPath,
      content_offset: 4,
      content_size_in_bytes: bytes.length - 4,
    };
  }

  /** Adds the files with the next sequence number, and returns the paths of their manifests. */
  async commit(...files: TestFile[]): Promise<string[]> {
    this.#sequenceNumber++;
    const paths: string[] = [];
    for (const { part, ...file } of files) {
      const entry = { status: 1, data_file: { content: 0, file_format: "PARQUET", partition: { part }, ...file } };
      const path = await writeAvro(this.#newPath("metadata", "avro"), ENTRY, [entry]);
      paths.push(path);
      this.#manifests.push({
        manifest_path: path,
        manifest_length: statSync(path).size,
        partition_spec_id: part === undefined ? 0 : 1,
        sequence_number: this.#sequenceNumber,
        added_files_count: 1,
        existing_files_count: 0,
      });
    }
    return paths;
  }

  /** Writes a metadata file whose current schema is the last one, and returns its path. */
  async metadata(schemas: readonly (readonly object[])[], more: object = {}): Promise<string> {
    const list = await writeAvro(this.#newPath("metadata", "avro"), MANIFEST, this.#manifests);
    const metadata = {
      "format-version": 3,
      location: this.location,
      schemas: schemas.map((fields, id) => ({ type: "struct", "schema-id": id, fields })),
      "current-schema-id": schemas.length - 1,
      "partition-specs": [
        { "spec-id": 0, fields: [] },
        { "spec-id": 1, fields: [{ name: "part", "field-id": 1000, "source-id": 1, transform: "identity" }] },
      ],
      "current-snapshot-id": 1,
      snapshots: [{ "snapshot-id": 1, "manifest-list": list }],
      ...more,
    };
    const path = this.#newPath("metadata", "metadata.json");
    writeFileSync(path, JSON.stringify(metadata));
    return path;
  }

  #newPath(directory: string, extension: string): string {
    return join(this.location, directory, `v${this.#fileCount++}.${extension}`);
  }
}

/** Returns sorted JSON strings that are equal for the rows of an RDD, of SQL and of iceberg_rows.py. */
export function plainRows(rows: readonly unknown[]): string[] {
  return rows.map((row) => JSON.stringify(plainValue(row))).sort();
}

function plainValue(value: unknown): unknown {
  if (value === null) return null;
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (value instanceof Map || Array.isArray(value)) return Array.from(value as Iterable<unknown>, plainValue);
  if (typeof value === "object")
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, plainValue(item)]));
  // SQL returns a time as text.
  const [, time, fraction = ""] = /^(\d\d:\d\d:\d\d)(?:\.(\d+))?$/.exec(String(value)) ?? [];
  return time === undefined
    ? String(value)
    : String(Date.parse(`1970-01-01T${time}Z`) * 1000 + Number(fraction.padEnd(6, "0")));
}
