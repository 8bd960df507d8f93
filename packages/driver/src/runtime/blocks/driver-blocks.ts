import { type BlockId, blockName } from "@volley/engine/wire/block-id.js";

type Content = Uint8Array | (() => Uint8Array);

/**
 * Blocks served by the driver: `parallelize` slices, broadcasts and class definitions. A block stored as a function is
 * read or encoded on every request, because executors cache what they fetch.
 */
export class DriverBlocks {
  readonly #blocks = new Map<string, Content>();
  /** Slices grouped by RDD, because there may be many and they are removed together. */
  readonly #sources = new Map<number, Map<number, Content>>();
  /** The last slice that was encoded but was too large to send with a launch. */
  #encoded: { readonly name: string; readonly bytes: Uint8Array } | undefined;

  put(id: BlockId, content: Content): void {
    if (id.kind !== "source") {
      this.#blocks.set(blockName(id), content);
      return;
    }
    let slices = this.#sources.get(id.rddId);
    if (slices === undefined) {
      slices = new Map();
      this.#sources.set(id.rddId, slices);
    }
    slices.set(id.partition, content);
  }

  /** Returns undefined if the block exceeds `bytesMax`, and caches the encoding for the executor's later request. */
  small(id: BlockId, bytesMax: number): Uint8Array | undefined {
    const bytes = this.get(id);
    if (bytes === undefined || bytes.byteLength <= bytesMax) return bytes;
    this.#encoded = { name: blockName(id), bytes };
    return undefined;
  }

  get(id: BlockId): Uint8Array | undefined {
    const encoded = this.#encoded;
    if (encoded !== undefined && encoded.name === blockName(id)) {
      this.#encoded = undefined;
      return encoded.bytes;
    }
    const found =
      id.kind === "source" ? this.#sources.get(id.rddId)?.get(id.partition) : this.#blocks.get(blockName(id));
    return typeof found === "function" ? found() : found;
  }

  delete(id: BlockId): void {
    if (id.kind === "source") this.#sources.get(id.rddId)?.delete(id.partition);
    else this.#blocks.delete(blockName(id));
  }

  deleteSource(rddId: number): boolean {
    this.#encoded = undefined;
    return this.#sources.delete(rddId);
  }

  clear(): void {
    this.#encoded = undefined;
    this.#blocks.clear();
    this.#sources.clear();
  }
}
