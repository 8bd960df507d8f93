import type { Finding } from "./finding.ts";
import { importSites, resolveInside } from "./imports.ts";
import type { SourceFile } from "./source-file.ts";

/**
 * The top-level directories of each core package, lowest layer first. A directory may import only from the directories before it.
 * Files directly in `src` are entry points, which may import from every directory.
 */
const LAYERS: Readonly<Record<string, readonly string[]>> = {
  engine: "lib wire columnar kernels closure lineage runtime analysis compiler operators plan rdd".split(" "),
  driver: "config core observe capture errors net ui runtime job cluster context".split(" "),
  executor: "core shared io blocks net shuffle calls slot pool".split(" "),
  formats: "base read write avro csv json arrow parquet scan table iceberg delta save".split(" "),
  ml: "data math tasks model features linear bayes trees boosting clustering similarity patterns recommendation statistics evaluation workflow".split(
    " ",
  ),
  sql: "base types logical planner task analysis spark sources execution api".split(" "),
  streaming: "core checkpoint state operators sources sinks records kafka query".split(" "),
};

/** Checks that imports between the directories of a package, including type imports, run in one direction. */
export function checkLayers(file: SourceFile): Finding[] {
  const { workspace, directory } = locate(file.path);
  const layers = LAYERS[workspace];
  if (file.isTest || layers === undefined || directory === undefined) return [];
  if (!layers.includes(directory)) {
    return [{ rule: "imports", file: file.path, message: `add the directory ${directory} to scripts/tidy/layers.ts` }];
  }
  const allowed = layers.slice(0, layers.indexOf(directory) + 1);
  return importSites(file).flatMap((site): Finding[] => {
    const target = locate(resolveInside(file.path, site.specifier) ?? "");
    if (target.workspace !== workspace || allowed.includes(target.directory ?? "")) return [];
    const message = `${directory}/ may not import ${site.specifier}, which is in a higher layer`;
    return [{ rule: "imports", file: file.path, line: file.lineOf(site.offset), message }];
  });
}

function locate(path: string): { workspace: string; directory: string | undefined } {
  const [, workspace = "", directory] = /^packages\/([^/]+)\/src\/(?:([^/]+)\/)?/.exec(path) ?? [];
  return { workspace, directory };
}
