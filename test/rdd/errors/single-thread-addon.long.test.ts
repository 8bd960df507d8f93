import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";

/** An addon that is not context-aware. It registers itself when its library is opened, which happens once per process. */
const SOURCE = `
typedef struct {
  int version; unsigned flags; void *handle; const char *file; void (*init)(void); void *other; const char *name; void *rest[2];
} module;
extern void node_module_register(module *);
static void init(void) {}
static module self = { ${process.versions.modules}, 0, 0, "addon.c", init, 0, "addon" };
__attribute__((constructor)) static void opened(void) { node_module_register(&self); }`;

it.runIf(process.platform === "linux")("an addon for one thread gets an error, whose remedy works", async () => {
  const directory = mkdtempSync(join(tmpdir(), "addon-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const addon = join(directory, "addon.node");
  writeFileSync(join(directory, "addon.c"), SOURCE);
  execFileSync("cc", ["-shared", "-fPIC", "addon.c", "-o", addon], { cwd: directory });
  const loadInTwoSlots = async (master: string) => {
    const vc = await VolleyContext.create({ master });
    onTestFinished(() => vc.stop());
    const markers = mkdtempSync(join(directory, "started-"));
    const load = (row: number) => {
      writeFileSync(join(markers, String(row)), "");
      // Each task waits for the other, so that they cannot run in one slot.
      while (readdirSync(markers).length < 2) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
      return typeof createRequire(addon)(addon);
    };
    return vc
      .range(0, 2, 1, 2)
      .barrier()
      .mapPartitions((rows) => Array.from(rows, load))
      .collect();
  };
  await expect(loadInTwoSlots("local[2]")).rejects.toMatchObject({
    code: "PACKAGE_UNAVAILABLE",
    message: expect.stringMatching(/addon\.node.*only one thread.*local-cluster\[4,1,2048\]/),
  });
  expect(await loadInTwoSlots("local-cluster[2,1,256]")).toEqual(["object", "object"]);
});
