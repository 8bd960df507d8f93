/** Further programs of the streaming model. */

process.env.SEEDS ||= "7-16";
await import("./model.test.ts");
