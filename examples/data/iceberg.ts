/** Builds a small Iceberg table from a real data set, for the example to read. Volley itself does not write Iceberg. */
import { createWriteStream, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import avsc from "avsc";
import type { VolleyContext } from "volley";
import { datasetFile } from "./vega.ts";

/** Returns the schema of an Avro record, given the types of its fields. */
export function avroRecord(name: string, types: Record<string, unknown>): object {
  const fields = Object.entries(types).map(([name, type]) => ({
    name,
    type,
    ...(Array.isArray(type) && { default: null }),
  }));
  return { type: "record", name, fields };
}

export async function writeAvro(path: string, schema: object, records: readonly object[]): Promise<string> {
  const encoder = new avsc.streams.BlockEncoder(schema as avsc.Schema, { codec: "deflate", writeHeader: true });
  await pipeline(Readable.from(records), encoder, createWriteStream(path));
  return path;
}

/** Saves plain Parquet, and adds the least metadata that Volley needs. Returns the path of the metadata file. */
export async function writeAirportsTable(vc: VolleyContext, location: string): Promise<string> {
  const airports = vc.csvFile(datasetFile("airports.csv")).map(({ iata, name, state }) => ({ iata, name, state }));
  await airports.coalesce(1).saveAsParquetFile(join(location, "data"));
  const path = join(location, "data", readdirSync(join(location, "data")).find((name) => name.endsWith(".parquet"))!);
  const counts = { record_count: await airports.count(), file_size_in_bytes: statSync(path).size };
  const file = avroRecord("file", {
    file_path: "string",
    file_format: "string",
    record_count: "long",
    file_size_in_bytes: "long",
  });
  mkdirSync(join(location, "metadata"));
  const manifest = await writeAvro(
    join(location, "metadata/manifest.avro"),
    avroRecord("entry", { status: "int", data_file: file }),
    [{ status: 1, data_file: { file_path: path, file_format: "PARQUET", ...counts } }],
  );
  const fields = ["iata", "name", "state"].map((name, index) => ({ id: index + 1, name, type: "string" }));
  const nameMapping = fields.map(({ id, name }) => ({ "field-id": id, names: [name] }));
  const metadata = {
    "format-version": 1,
    location,
    schema: { type: "struct", fields },
    "partition-spec": [],
    properties: { "schema.name-mapping.default": JSON.stringify(nameMapping) },
    "current-snapshot-id": 1,
    snapshots: [{ "snapshot-id": 1, manifests: [manifest] }],
  };
  writeFileSync(join(location, "metadata/v1.metadata.json"), JSON.stringify(metadata));
  return join(location, "metadata/v1.metadata.json");
}
