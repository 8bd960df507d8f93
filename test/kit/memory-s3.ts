/** An S3 server in memory, for tests that make thousands of requests. It passes the contract in cloud-stores.long.test.ts. */

import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { CloudServer } from "./cloud-servers.ts";

type Reply = [status: number, body?: string | Buffer, headers?: OutgoingHttpHeaders];

interface Stored {
  readonly bytes: Buffer;
  readonly etag: string;
  readonly modified: Date;
  readonly metadata: OutgoingHttpHeaders;
}

const escaped = (text: string) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
const fields = (values: Record<string, unknown>) =>
  Object.entries(values).reduce((xml, [name, value]) => `${xml}<${name}>${escaped(String(value))}</${name}>`, "");
const failure = (status: number, Code: string): Reply => [status, `<Error>${fields({ Code })}</Error>`];
const result = (xml: string): Reply => [200, `<Result>${xml}</Result>`];

class Bucket {
  readonly objects = new Map<string, Stored>();
  readonly uploads = new Map<string, { key: string; parts: Buffer[]; metadata: OutgoingHttpHeaders }>();

  /** As in S3, equal contents have equal ETags. */
  put(key: string, bytes: Buffer, metadata: OutgoingHttpHeaders = {}): string {
    const etag = `"${createHash("md5").update(bytes).digest("hex")}"`;
    this.objects.set(key, { bytes, etag, modified: new Date(), metadata });
    return etag;
  }

  keys(prefix: string): string[] {
    return [...this.objects.keys()].filter((key) => key.startsWith(prefix)).sort();
  }

  answer({ method, url, headers }: IncomingMessage, body: Buffer): Reply {
    const { pathname, searchParams: query } = new URL(url!, "http://localhost");
    const [, bucket, key = ""] = /^\/([^/]*)\/?(.*)$/s.exec(decodeURIComponent(pathname))!;
    if (bucket !== "test") return failure(404, "NoSuchBucket");
    if (key === "") return query.has("uploads") ? this.#listUploads() : this.#list(query);
    const metadata = Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith("x-amz-meta-")));
    if (query.has("uploads")) {
      const UploadId = randomUUID();
      this.uploads.set(UploadId, { key, parts: [], metadata });
      return result(fields({ UploadId }));
    }
    const stored = this.objects.get(key);
    const { "if-match": match, "if-none-match": noneMatch } = headers;
    if (match !== undefined && stored === undefined) return failure(404, "NoSuchKey");
    if (stored !== undefined && (noneMatch === "*" || (match ?? stored.etag) !== stored.etag))
      return failure(412, "PreconditionFailed");
    if (query.has("uploadId")) return this.#continueUpload(method, query, body);
    if (method === "PUT") return [200, "", { etag: this.put(key, body, metadata) }];
    if (method !== "DELETE")
      return stored === undefined ? failure(404, "NoSuchKey") : contentsOf(stored, headers.range);
    this.objects.delete(key);
    return [204];
  }

  #continueUpload(method: string | undefined, query: URLSearchParams, body: Buffer): Reply {
    const id = query.get("uploadId")!;
    const upload = this.uploads.get(id);
    if (upload === undefined) return failure(404, "NoSuchUpload");
    if (method === "PUT") {
      upload.parts[Number(query.get("partNumber")) - 1] = body;
      return [200, "", { etag: `"${randomUUID()}"` }];
    }
    this.uploads.delete(id);
    if (method === "DELETE") return [204];
    return result(fields({ ETag: this.put(upload.key, Buffer.concat(upload.parts), upload.metadata) }));
  }

  #listUploads(): Reply {
    const uploads = [...this.uploads].map(
      ([UploadId, { key }]) => `<Upload>${fields({ Key: key, UploadId })}</Upload>`,
    );
    return result(uploads.join(""));
  }

  #list(query: URLSearchParams): Reply {
    const prefix = query.get("prefix") ?? "";
    const entryOf = (key: string) => {
      const slash = query.has("delimiter") ? key.indexOf("/", prefix.length) : -1;
      return slash < 0 ? key : key.slice(0, slash + 1);
    };
    const after = query.get("continuation-token") ?? query.get("start-after") ?? "";
    const names = [...new Set(this.keys(prefix).map(entryOf))].filter((name) => name > after);
    const page = names.slice(0, Number(query.get("max-keys") ?? 1000));
    const entries = page.map((Key) => {
      const stored = this.objects.get(Key);
      if (stored === undefined) return `<CommonPrefixes>${fields({ Prefix: Key })}</CommonPrefixes>`;
      const { bytes, etag, modified } = stored;
      return `<Contents>${fields({ Key, Size: bytes.length, ETag: etag, LastModified: modified.toISOString() })}</Contents>`;
    });
    return result(
      entries.join("") + (page.length < names.length ? fields({ NextContinuationToken: page.at(-1) }) : ""),
    );
  }
}

function contentsOf({ bytes, etag, modified, metadata }: Stored, range: string | undefined): Reply {
  const [first = 0, last = bytes.length] = range?.match(/\d+/g)?.map(Number) ?? [];
  const part = bytes.subarray(first, last + 1);
  const headers = { ...metadata, etag, "last-modified": modified.toUTCString(), "content-length": part.length };
  if (range === undefined) return [200, part, headers];
  return [206, part, { ...headers, "content-range": `bytes ${first}-${first + part.length - 1}/${bytes.length}` }];
}

export async function startMemoryS3(): Promise<CloudServer> {
  const bucket = new Bucket();
  const server = createServer(async (incoming, response) => {
    const body = await buffer(incoming).catch(() => undefined);
    if (body === undefined) return;
    const [status, contents, headers] = bucket.answer(incoming, body);
    response.writeHead(status, headers).end(contents);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = { accessKeyId: "volley-test", secretAccessKey: "unchecked" };
  return {
    root: "s3://test",
    endpoint: url,
    options: (endpoint = url) => ({ s3: { endpoint, region: "us-east-1", credentials } }),
    env: { AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: "volley-test", AWS_SECRET_ACCESS_KEY: "unchecked" },
    put: async (key, contents) => bucket.put(key, Buffer.from(contents)),
    get: async (key) => bucket.objects.get(key)!.bytes,
    keys: async (prefix) => bucket.keys(prefix),
    stop: async () => server.close().closeAllConnections(),
  };
}
