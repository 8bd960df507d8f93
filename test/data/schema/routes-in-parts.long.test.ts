/** Further programs that write a Delta table in parts. */

process.env["SEEDS"] ||= "6-16";
await import("./routes-in-parts.test.ts");
