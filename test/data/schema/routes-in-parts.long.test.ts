/** Further programs that write a Delta table in parts. */

process.env["ROUTES_SEEDS"] ??= "6-16";
await import("./routes-in-parts.test.ts");
