/** Chooses the version of each request. A broker closes the connection on one that it lacks, so it is asked first. */

import type * as Kafka from "@platformatic/kafka";
import { requirePeer } from "volley/extend";

/** The lowest and the highest version that work. Those of a request take the same arguments. All exist in Kafka 2.8. */
const VERSIONS = {
  // Topics have ids from version 10 on, without which a recreated topic would go unnoticed.
  metadata: [10, 12],
  listOffsets: [4, 7],
  fetch: [12, 13],
  findCoordinator: [2, 4],
  offsetFetch: [7, 8],
  offsetCommit: [7, 8],
  initProducerId: [2, 4],
  addPartitionsToTxn: [1, 3],
  addOffsetsToTxn: [1, 3],
  txnOffsetCommit: [3, 3],
  endTxn: [1, 3],
  produce: [7, 9],
} as const;

type Name = keyof typeof VERSIONS;
type Requests = { [N in Name]: (typeof Kafka)[`${N}V${(typeof VERSIONS)[N][1]}` & keyof typeof Kafka] };

/** Returns the peer's module for the highest version of a request that a broker has too. Throws if there is none. */
export type RequestFinder = <N extends Name>(name: N) => Requests[N];

/** Later releases of the peer have moved the requests to this path, and print a warning if they are taken from the old one. */
function loadRequests(peer: typeof Kafka): typeof Kafka {
  try {
    return requirePeer("@platformatic/kafka/apis", "Kafka in volley/streaming");
  } catch {
    // Earlier releases do not have the path.
    return peer;
  }
}

/** Asks the broker of a new connection for its versions. */
export async function askVersions(peer: typeof Kafka, connection: Kafka.Connection): Promise<RequestFinder> {
  const kafka = loadRequests(peer);
  return requestFinder(kafka, (await kafka.apiVersionsV3.api.async(connection, "volley", "1")).apiKeys);
}

export function requestFinder(
  kafka: typeof Kafka,
  offered: Kafka.apiVersionsV3.ApiVersionsResponse["apiKeys"],
): RequestFinder {
  return <N extends Name>(name: N) => {
    const [lowest, highest] = VERSIONS[name];
    const moduleOf = (version: number) => Reflect.get(kafka, `${name}V${version}`) as Requests[N];
    const own = offered.find(({ apiKey }) => apiKey === moduleOf(highest).api.key);
    const version = Math.min(highest, own?.maxVersion ?? -1);
    const isCommon = version >= Math.max(lowest, own?.minVersion ?? 0);
    if (isCommon && moduleOf(version) !== undefined) return moduleOf(version);
    const found = own === undefined ? "none" : `${own.minVersion} to ${own.maxVersion}`;
    const message = isCommon
      ? `the broker needs version ${version} of the request ${name}. Install version 2 of @platformatic/kafka, which has it`
      : `Volley needs one of the versions ${lowest} to ${highest} of the request ${name}, as in Kafka 2.8 or later, but the broker has ${found}`;
    throw Object.assign(new Error(message), { code: "UNSUPPORTED_VERSION" });
  };
}
