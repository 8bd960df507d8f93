import { expect, it } from "vitest";
import { z } from "zod";
import { callsUsersFunctions, schemasIn } from "./schema-parts.js";

const inner = z.string().transform(Number);
const plain = z.string().min(1);

it("finds a schema in every kind of container", () => {
  const containers = [
    inner.optional(),
    z.array(inner),
    z.object({ inner }),
    z.object({}).catchall(inner),
    z.tuple([plain, inner]),
    z.tuple([plain], inner),
  ];
  containers.push(
    z.map(inner, plain),
    z.map(plain, inner),
    plain.or(inner),
    plain.and(inner),
    inner.and(plain),
    plain.pipe(inner),
    inner.pipe(z.any()),
  );
  expect(containers.map((schema) => schemasIn(schema).includes(inner))).toEqual(containers.map(() => true));
});

it("tells the functions of users from those of zod", () => {
  const codec = z.codec(plain, plain, { decode: String, encode: String });
  const own = [
    z.array(inner),
    plain.refine(Boolean),
    plain.trim(),
    plain.default("a"),
    plain.prefault("a"),
    plain.catch("a"),
    z.lazy(() => plain),
    codec,
  ];
  expect(own.map(callsUsersFunctions)).toEqual(own.map(() => true));
  expect([plain, z.object({ a: z.int().nullable() })].map(callsUsersFunctions)).toEqual([false, false]);
});
