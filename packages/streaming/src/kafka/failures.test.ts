import { expect, it } from "vitest";
import { isTransient, unknownTopic } from "./failures.js";

it("retries outages, but not refusals, however the client wraps them", () => {
  const wrapped = (parts) => new AggregateError([new Error("request", { cause: Object.assign(new Error(), parts) })]);
  const outages = [{ code: "ECONNRESET" }, { apiId: "NOT_LEADER_OR_FOLLOWER" }, { apiId: "INVALID_PRODUCER_EPOCH" }];
  const refusals = [
    { apiId: "TOPIC_AUTHORIZATION_FAILED" },
    { apiId: "MESSAGE_TOO_LARGE" },
    { code: "CERT_HAS_EXPIRED" },
    unknownTopic("a"),
  ];
  expect([...outages, ...refusals].filter((parts) => isTransient(wrapped(parts)))).toEqual(outages);
});
