import { chmod, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { ListOptions } from "@volley/engine/compiler/prepare-tools.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { encodeManifest } from "../commit/manifest.js";
import { newOwnerName } from "../commit/owner.js";
import { fileError } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { listFiles } from "./list-files.js";

const TEXT: ListOptions = { minPartitions: 0, combineSmall: false };
const WHOLE: ListOptions = { minPartitions: 1, combineSmall: true };

let root = "";

async function put(...names: string[]): Promise<void> {
  for (const name of names) {
    const path = join(root, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, name);
  }
}

/** Returns the listed files, relative to the root. */
async function listed(paths: readonly string[], options = TEXT): Promise<string[]> {
  const groups = await listFiles(paths, options);
  return groups.flat().map((split) => split.path.slice(root.length + 1));
}

const at = (name: string): string => join(root, name);

async function failure(paths: readonly string[], options = TEXT): Promise<VolleyError> {
  const error = await listFiles(paths, options).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!VolleyError.is(error)) throw new Error(`a VolleyError was expected, not ${String(error)}`);
  return error;
}

beforeAll(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), "volley-list-")));
  await put("in/b.txt", "in/a.txt", "in/_hidden", "in/.dot", "in/B.txt", "in/10", "in/9");
  await put("deep/a", "deep/sub/x", "d1/p.txt", "d2/p.txt", "d3/q.txt", ".h/p.txt", "_h/p.txt");
  await put("x.csv", "x.tsv", "x.txt", "a,b.txt", "a", "b.txt", "data[1].txt", "odd[name", "with space.txt", "z.gz");
  await put("glob/{", "glob/a1", "glob/a2", "glob/b1", "100%.txt");
  await mkdir(at("empty"));
});
afterAll(() => rm(root, { recursive: true }));

describe("the batches of a streaming sink", () => {
  it("are read in order, except the last one if it is not committed", async () => {
    await put(...[0, 1].flatMap((id) => [`sink/batch-0000000${id}/part`, `sink/batch-0000000${id}/_SUCCESS`]));
    await put("sink/batch-00000002/part", "sink/.batch-00000002/part");
    expect(await listed([at("sink")])).toEqual(["sink/batch-00000000/part", "sink/batch-00000001/part"]);
  });

  it("are none while the first one is being written", async () => {
    await put("first/batch-00000000/part", "first/batch-00000000/_temporary/x");
    expect(await listed([at("first")])).toEqual([]);
  });

  it("are incomplete if an earlier one has no _SUCCESS", async () => {
    await put("gap/batch-00000000/part", "gap/batch-00000001/part", "gap/batch-00000001/_SUCCESS");
    expect((await failure([at("gap")])).code).toBe("INPUT_INCOMPLETE");
  });

  it("are not confused with the directories of other tools", async () => {
    await put("dated/batch-20260105/part");
    expect((await failure([at("dated")])).code).toBe("FILE_UNREADABLE");
  });
});

describe("path expansion", () => {
  it("one file, whole, with its size", async () => {
    expect(await listFiles([at("x.csv")], TEXT)).toEqual([
      [{ path: at("x.csv"), start: 0, length: 5, codec: undefined, fileLength: 5, version: expect.any(String) }],
    ]);
  });

  it("a directory's visible files, sorted by code unit, with or without a trailing slash", async () => {
    const files = ["in/10", "in/9", "in/B.txt", "in/a.txt", "in/b.txt"];
    expect(await listed([at("in")])).toEqual(files);
    expect(await listed([`${at("in")}/`])).toEqual(files);
  });

  it("an empty directory has no partitions", async () => {
    expect(await listFiles([at("empty")], TEXT)).toEqual([]);
  });

  it("relative paths", async () => {
    const before = process.cwd();
    process.chdir(at("in"));
    try {
      expect(await listed(["a.txt", "../x.csv", "./[AB].txt", "../d*/p.txt"])).toEqual([
        "in/a.txt",
        "x.csv",
        "in/B.txt",
        "d1/p.txt",
        "d2/p.txt",
      ]);
    } finally {
      process.chdir(before);
    }
  });

  it("globs", async () => {
    expect(await listed([at("x.{csv,tsv}")])).toEqual(["x.csv", "x.tsv"]);
    expect(await listed([at("d*/p.txt")])).toEqual(["d1/p.txt", "d2/p.txt"]);
    expect(await listed([at("{d1/p,d3/q}.txt")])).toEqual(["d1/p.txt", "d3/q.txt"]);
    expect(await listed([at("{d1/p,d?/p,d1/{p,q}}.txt")])).toEqual(["d1/p.txt", "d2/p.txt"]);
    expect(await listed([at("glob/[!ab]*")])).toEqual(["glob/{"]);
    expect(await listed([at("glob/[a-b]1")])).toEqual(["glob/a1", "glob/b1"]);
    expect(await listed([at("in/*")])).toEqual(["in/10", "in/9", "in/B.txt", "in/a.txt", "in/b.txt"]);
    expect(await listed([at("*/p.txt")])).toEqual(["d1/p.txt", "d2/p.txt"]);
    expect(await listed([at(".h*/p.txt")])).toEqual([".h/p.txt"]);
    expect(await listed([at("d1/../x.t*")])).toEqual(["x.tsv", "x.txt"]);
  });

  it("directories that match a glob are listed too", async () => {
    expect(await listed([at("d[12]")])).toEqual(["d1/p.txt", "d2/p.txt"]);
  });

  it("a name with glob characters is literal if the pattern matches nothing", async () => {
    expect(await listed([at("data[1].txt")])).toEqual(["data[1].txt"]);
    expect(await listed([at("odd[name")])).toEqual(["odd[name"]);
    expect(await listed([at("data\\[1\\].txt")])).toEqual(["data[1].txt"]);
    expect((await failure([at("none[name")])).code).toBe("INVALID_ARGUMENT");
  });

  it("lists keep their order and duplicates, and are split at commas outside braces", async () => {
    expect(await listed([at("x.tsv"), at("x.csv"), at("x.tsv")])).toEqual(["x.tsv", "x.csv", "x.tsv"]);
    expect(await listed([`${at("x.{tsv,csv}")},${at("a")}`])).toEqual(["x.csv", "x.tsv", "a"]);
    expect((await failure([`${at("a")},`])).code).toBe("INVALID_ARGUMENT");
    expect((await failure([])).code).toBe("INVALID_ARGUMENT");
  });

  it("an existing path with a comma wins", async () => {
    expect(await listed([at("a,b.txt")])).toEqual(["a,b.txt"]);
  });

  it("file URLs, encoded or not, and patterns in them", async () => {
    expect(await listed([pathToFileURL(at("with space.txt")).href])).toEqual(["with space.txt"]);
    expect(await listed([`file://${at("with space.txt")}`, `file:${at("x.cs?")}`])).toEqual([
      "with space.txt",
      "x.csv",
    ]);
    expect(await listed([pathToFileURL(at("100%.txt")).href, at("100%.txt")])).toEqual(["100%.txt", "100%.txt"]);
    expect((await failure([`file://${at("100%.txt")}`])).code).toBe("INVALID_ARGUMENT");
    expect((await failure(["hdfs://host/key"])).message).toContain("hdfs");
    expect((await failure(["s3:/bucket/key"])).message).toContain("path.join");
    expect((await failure(["file://elsewhere/key"])).code).toBe("INVALID_ARGUMENT");
  });

  it("a hidden file is read if it is named explicitly", async () => {
    expect(await listed([at("in/_hidden")])).toEqual(["in/_hidden"]);
  });

  it("a nested directory is an error when reading lines, and is skipped for whole files", async () => {
    const error = await failure([at("deep")]);
    expect(error.code).toBe("FILE_UNREADABLE");
    expect(error.message).toContain(at("deep/sub"));
    expect(await listed([at("deep")], WHOLE)).toEqual(["deep/a"]);
  });

  it("compressed files have a codec, unless raw bytes are requested", async () => {
    expect((await listFiles([at("z.gz")], TEXT)).flat()[0]?.codec).toBe("gzip");
    expect((await listFiles([at("z.gz")], { ...TEXT, raw: true })).flat()[0]?.codec).toBeUndefined();
  });

  it("links are followed, and a broken link is an error", async () => {
    await put("linked/target/f");
    await symlink(at("linked/target"), at("to-directory"));
    await symlink(at("x.csv"), at("to-file"));
    expect(await listed([at("to-directory"), at("to-file")])).toEqual(["to-directory/f", "to-file"]);
    await mkdir(at("dangling"));
    await symlink(at("nowhere"), at("dangling/link"));
    for (const path of ["dangling", "dangling/link"]) expect((await failure([at(path)])).code).toBe("FILE_UNREADABLE");
  });

  it("a thousand files in one directory", async () => {
    const files = Array.from({ length: 1000 }, (_, index) => `many/${String(index).padStart(4, "0")}`);
    await put(...files);
    expect(await listed([at("many")])).toEqual(files);
  });
});

describe("thousands of files", () => {
  const files = Array.from({ length: 200 }, (_, index) => `each/${String(index).padStart(3, "0")}`);
  const stat = async (path: string) => {
    statCalls++;
    mostAtOnce = Math.max(mostAtOnce, ++atOnce);
    const found = await localFileStore.stat(path);
    atOnce--;
    return found;
  };
  let statCalls = 0;
  let atOnce = 0;
  let mostAtOnce = 0;
  beforeAll(() => put(...files));
  beforeEach(() => {
    statCalls = 0;
    atOnce = 0;
    mostAtOnce = 0;
  });

  it.each([
    ["a list", () => files.map(at)],
    ["a comma-separated list longer than any path", () => [files.map(at).join(",")]],
    ["a pattern", () => [at("each/*")]],
    ["a directory", () => [at("each")]],
  ])("%s: calls stat once per file, concurrently", async (_, paths) => {
    const splits = await listFiles(paths(), TEXT, { ...localFileStore, stat });
    expect(splits.flat().map(({ path }) => path)).toEqual(files.map(at));
    expect(statCalls).toBeLessThan(files.length + 5);
    expect(mostAtOnce).toBeGreaterThan(8);
  });

  it("reports the first of several missing files", async () => {
    const paths = files.map((file, index) => at(index % 3 === 1 ? `${file}-not` : file));
    expect((await failure(paths)).message).toContain(at("each/001-not"));
  });
});

describe("errors", () => {
  it("a missing path: reports the path, the nearest existing directory and similar names", async () => {
    const error = await failure([at("in/A.tx")]);
    expect(error.code).toBe("FILE_NOT_FOUND");
    expect(error.message).toContain(at("in/A.tx"));
    expect(error.message).toContain(at("in/a.txt"));
    expect((await failure([at("inn/sub/a.txt")])).message).toMatch(
      /nearest directory that exists is .*; did you mean .*\/in/,
    );
    expect((await failure([at("x.csv/inside")])).code).toBe("FILE_NOT_FOUND");
    expect((await failure(["~/volley/no.txt"])).message).toMatch(/use homedir\(\) from node:os$/);
  });

  it("a glob without a match, and one that matches hidden files only", async () => {
    expect((await failure([at("no*")])).code).toBe("FILE_NOT_FOUND");
    const hidden = await failure([at("in/*hidden")]);
    expect(hidden.code).toBe("FILE_NOT_FOUND");
    expect(hidden.message).toMatch(/begins? with _ or \. and (is|are) skipped.*includeHidden/);
    expect((await failure([at("x.csv/*")])).code).toBe("FILE_NOT_FOUND");
  });

  it("no permission", async () => {
    const denied = (path: string): Promise<never> => Promise.reject(fileError("EACCES", "open", path));
    const store = { ...localFileStore, checkReadable: denied };
    await put("mine.txt");
    await chmod(at("mine.txt"), 0o600);
    await expect(listFiles([at("mine.txt")], TEXT, store)).rejects.toMatchObject({ code: "FILE_UNREADABLE" });
    await expect(listFiles([at("in")], TEXT, { ...localFileStore, list: denied })).rejects.toMatchObject({
      code: "FILE_UNREADABLE",
    });
    await expect(listFiles([at("i*")], TEXT, { ...localFileStore, list: denied })).rejects.toMatchObject({
      code: "FILE_UNREADABLE",
    });
  });

  it.skipIf(process.getuid?.() === 0)("no permission on a real file", async () => {
    await put("locked.txt");
    await chmod(at("locked.txt"), 0);
    expect((await failure([at("locked.txt")])).code).toBe("FILE_UNREADABLE");
  });
});

describe("a saved directory", () => {
  const manifest = (names: readonly string[]): Uint8Array =>
    encodeManifest(
      names.map((name) => ({ name: name.split("/").at(-1) as string, bytes: name.length, crc32: 1, rows: 1 })),
    );

  it("is read if it matches its manifest", async () => {
    const parts = ["saved/part-00000", "saved/part-00001"];
    await put(...parts);
    await writeFile(at("saved/_SUCCESS"), manifest(parts));
    expect(await listed([at("saved")])).toEqual(parts);
    await put("saved/part-00002");
    expect((await failure([at("saved")])).message).toContain("part-00002 is not part of the saved output");
    await rm(at("saved/part-00002"));
    await rm(at("saved/part-00000"));
    expect(await failure([at("saved")])).toMatchObject({ code: "INPUT_INCOMPLETE" });
    await writeFile(at("saved/part-00000"), "short");
    expect((await failure([at("saved")])).message).toContain("5 bytes instead of 16");
    expect(await listed([at("saved/part-*")])).toEqual(parts);
    await writeFile(at("saved/_SUCCESS"), manifest(parts).subarray(0, 80));
    expect((await failure([at("saved")])).code).toBe("INPUT_INCOMPLETE");
  });

  it("is read without checks if Spark wrote it (empty _SUCCESS)", async () => {
    await put("spark/part-00000");
    await writeFile(at("spark/_SUCCESS"), "");
    expect(await listed([at("spark")])).toEqual(["spark/part-00000"]);
  });

  it("is rejected if it is incomplete", async () => {
    await put("open/part-00000");
    await mkdir(at(`open/_temporary/${newOwnerName()}`), { recursive: true });
    expect(await failure([at("open")])).toMatchObject({ code: "INPUT_INCOMPLETE" });
    expect((await failure([at("open")])).message).toContain("still writing");
  });
});

describe("glob characters in existing names", () => {
  beforeAll(() =>
    put(
      ...["r[1].csv", "r1.csv", "{id}.csv", "id.csv", "why?.md", "whys.md", "a\\b", "ab"].map(
        (name) => `literal/${name}`,
      ),
    ),
  );

  it.each(["r[1].csv", "{id}.csv", "why?.md", "a\\b"])(
    "%s is literal, even though it also matches another file",
    async (name) => {
      const path = at(`literal/${name}`);
      for (const written of [path, pathToFileURL(path).href])
        expect(await listed([written])).toEqual([`literal/${name}`]);
    },
  );

  it.each(["[2026]", "{x,y}", "p,q", "open["])("the directory %s is literal before a pattern", async (name) => {
    await put(`prefix/${name}/own.txt`, "prefix/2/other.txt", "prefix/x/other.txt");
    expect(await listed([at(`prefix/${name}/*.txt`)])).toEqual([`prefix/${name}/own.txt`]);
  });

  it("a name with * is rejected only if it also matches other files", async () => {
    await put("star/*.txt", "star/a.txt", "star/*.csv");
    expect((await failure([at("star/*.txt")])).message).toContain("ambiguous");
    expect(await listed([at("star/\\*.txt")])).toEqual(["star/*.txt"]);
    expect(await listed([at("star/*.csv")])).toEqual(["star/*.csv"]);
  });
});

describe("**", () => {
  const LOGS = ["tree/a/b/c/deep.log", "tree/a/mid.log", "tree/top.log"];
  beforeAll(() => put(...LOGS, "tree/a/b/note.txt", "tree/_temporary/x.log", "tree/a/.git/x.log", "tree/a/_x.log"));

  it.each(["**/*.log", "**/**/*.log", "{**,a/**}/*.log"])("%s matches each visible file once", async (pattern) => {
    expect(await listed([at(`tree/${pattern}`)])).toEqual(LOGS);
  });

  it.each(["**", "**/", "**/*"])("%s matches all files", async (pattern) => {
    expect(await listed([at(`tree/${pattern}`)])).toEqual([...LOGS, "tree/a/b/note.txt"].sort());
  });

  it("may be followed by the name of a directory", async () => {
    expect(await listed([at("tree/**/c")])).toEqual(["tree/a/b/c/deep.log"]);
  });

  it("is rejected as a part of a name", async () => {
    expect((await failure([at("tree/**.log")])).message).toContain("whole path segment");
  });

  it("follows links, but reads no directory twice and does not loop", async () => {
    await put("links/in/real/sub/a.log", "links/outside/b.log", "links/sibling.log");
    await symlink("real/sub", at("links/in/latest"));
    await symlink("../outside", at("links/in/more"));
    await symlink("..", at("links/in/real/loop"));
    await symlink("..", at("links/in/up"));
    expect(await listed([at("links/in/**/*.log")])).toEqual(["links/in/more/b.log", "links/in/real/sub/a.log"]);
  });
});

it("a broken link that a pattern matches is an error", async () => {
  await put("broken/a.txt");
  await symlink("nowhere", at("broken/b.txt"));
  expect((await failure([at("broken/*.txt")])).code).toBe("FILE_UNREADABLE");
});

it.each(["snappy", "lz4", "XZ", "zip", "lzo_deflate"])("a .%s file is listed only as raw bytes", async (extension) => {
  const name = `packed/${extension}/part.${extension}`;
  await put(name);
  for (const options of [TEXT, WHOLE])
    expect((await failure([dirname(at(name))], options)).code).toBe("FILE_UNSUPPORTED");
  expect(await listed([at(name)], { ...WHOLE, raw: true })).toEqual([name]);
});

it("a pattern warns of the directories that it skips, unless they are metadata or a segment names them", async () => {
  await put("sources/src/a.js", "sources/_lib/a.js", "sources/_temporary/a.js", "sources/.git/a.js");
  const warningsOf = async (pattern: string, includeHidden?: boolean) => {
    const warnings: string[] = [];
    const warn = (_pattern: string, message: string) => void warnings.push(message);
    await listFiles([at(`sources/${pattern}`)], { minPartitions: 1, combineSmall: true, includeHidden, warn });
    return warnings;
  };
  for (const pattern of ["**/*.js", "*/a.js", "**"])
    expect(await warningsOf(pattern)).toEqual([expect.stringMatching(/skips 1 .*_lib\. .*includeHidden/)]);
  for (const isStated of [true, false]) expect(await warningsOf("**/*.js", isStated)).toEqual([]);
  expect(await warningsOf("**/_lib/*.js")).toEqual([]);
});
