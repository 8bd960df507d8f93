import { expect, it } from "vitest";
import { legacyCalendarLimit } from "./calendar-limit.js";

it.each([
  [{}, [undefined, undefined, undefined]],
  [{ version: "2.4.8" }, ["1582-10-15", "1900-01-01", "1900-01-01"]],
  [{ version: "3.0.3" }, [undefined, undefined, "1900-01-01"]],
  [{ version: "10.0.0" }, [undefined, undefined, undefined]],
  [{ version: "3.5.0", legacyDateTime: "" }, ["1582-10-15", "1900-01-01", undefined]],
  [{ version: "3.1.0", legacyINT96: "" }, [undefined, undefined, "1900-01-01"]],
])("Spark's metadata %j shifts the values before %j", (entries, limits) => {
  const metadata = new Map(Object.entries(entries).map(([key, value]) => [`org.apache.spark.${key}`, value]));
  expect(["INT32", "INT64", "INT96"].map((type) => legacyCalendarLimit(metadata, type)?.toJSON().slice(0, 10))).toEqual(
    limits,
  );
});
