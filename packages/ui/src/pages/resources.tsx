/** The pages that consist of one table. */

import { formatBytes, formatCount, formatTime } from "@volley/driver/observe/units.js";
import type { CachedRdd, Message, Overview } from "@volley/driver/ui/page-data.js";
import { numeric, Table } from "../components/table.js";

const formatShare = (share: number) => (Number.isNaN(share) ? "–" : `${Math.round(100 * share)}%`);

const storageState = ({ state, earlier }: CachedRdd) =>
  earlier === 0 ? state : `${state}, like ${formatCount(earlier)} before it`;

export function StoragePage({ app }: { app: Overview }) {
  return (
    <>
      <h1>Storage</h1>
      <Table<CachedRdd>
        label="Storage"
        empty="No RDD has been persisted."
        rows={app.storage}
        columns={[
          numeric("RDD", (rdd) => rdd.rddId),
          { title: "Name", value: (rdd) => rdd.name ?? "" },
          { title: "Created by", value: (rdd) => rdd.site ?? "" },
          { title: "State", value: storageState },
          { title: "Level", value: (rdd) => rdd.level ?? "" },
          numeric("Partitions", (rdd) => rdd.partitions),
          numeric("Memory", (rdd) => rdd.memoryBytes, formatBytes),
          numeric("Disk", (rdd) => rdd.diskBytes, formatBytes),
          numeric("Hits", (rdd) => rdd.hits),
          numeric("Misses", (rdd) => rdd.misses),
          numeric("Hit rate", ({ hits, misses }) => hits / (hits + misses), formatShare),
          numeric("Evictions", (rdd) => rdd.evictions),
        ]}
      />
    </>
  );
}

export function ConfigurationPage({ app }: { app: Overview }) {
  const { applicationId = "unknown", nodeVersion = "unknown" } = app.application ?? {};
  return (
    <>
      <h1>Configuration</h1>
      <p class="muted">
        Application {applicationId}, Node.js {nodeVersion}
      </p>
      <Table<Overview["options"][number]>
        label="Options"
        rows={app.options}
        columns={[
          { title: "Option", value: ({ name }) => name },
          { title: "Value", value: ({ value }) => value },
          { title: "Source", value: ({ source }) => source },
        ]}
      />
    </>
  );
}

export function MessagesPage({ app }: { app: Overview }) {
  return (
    <>
      <h1>Messages</h1>
      <Table<Message>
        label="Messages"
        empty="Nothing has been logged."
        rows={app.messages.toReversed()}
        columns={[
          numeric("Time", ({ timeMs }) => timeMs, formatTime),
          { title: "Level", value: ({ level }) => level },
          { title: "Message", value: ({ message }) => message },
        ]}
      />
    </>
  );
}
