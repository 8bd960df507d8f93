/**
 * Runs the queries of `examples/flight-stream.ts` until they have read their topic, in a process that the test kills. The
 * arguments are the brokers, the topic, the warehouse and the directory of the checkpoints.
 */

import { SqlSession } from "volley/sql";
import { readTopic, startQueries } from "../../../examples/flight-stream.ts";
import { reportingContext } from "./reporting-context.ts";

const [bootstrapServers = "", topic = "", warehouse = "", checkpoints = ""] = process.argv.slice(2);
const vc = await reportingContext("local-cluster[2,1,512]");
const session = await SqlSession.create(vc, { warehouse });
const queries = await startQueries(session, readTopic(vc, { bootstrapServers, topic }), checkpoints);
await Promise.all(queries.map((query) => query.processAllAvailable()));
for (const query of queries) await query.stop();
await vc.stop();
