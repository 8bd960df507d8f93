/** The clients and frameworks of applications. They are installed apart from the project, on first use. */

import { installNpm, installNpmWithAddon } from "./install.ts";

/** Returns the `node_modules` with the packages of the page "Other sources and sinks". */
export function installClients(): string {
  const readers = ["exceljs@4", "fast-xml-parser@5", "fflate@0.8"];
  return installNpmWithAddon(
    "clients",
    "better-sqlite3",
    "mysql2@3",
    "mongodb@6",
    "better-sqlite3@12",
    "@types/better-sqlite3@7",
    ...readers,
  );
}

/** Returns the `node_modules` with the packages of the page "Deploying". */
export function installFrameworks(): string {
  const next = ["next@16", "react@19", "react-dom@19", "mysql2@3", "sharp@0.35", "decimal.js@10", "zod@4"];
  const nest = [
    "@nestjs/core@11",
    "@nestjs/common@11",
    "@nestjs/platform-express@11",
    "reflect-metadata@0.2",
    "rxjs@7",
  ];
  const validation = ["class-validator@0.14", "class-transformer@0.5"];
  const prisma = ["prisma@7", "@prisma/client@7", "@prisma/adapter-mariadb@7"];
  const volley = ["apache-arrow@21", "@duckdb/node-api@2.0.1-r.2"];
  return installNpm(
    "frameworks-2",
    ...next,
    ...nest,
    ...validation,
    ...prisma,
    "@sentry/node@10",
    "@vercel/nft@1",
    ...volley,
  );
}
