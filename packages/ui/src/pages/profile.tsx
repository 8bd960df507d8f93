import { toCpuProfile } from "@volley/driver/observe/cpu-profile.js";
import type { Overview } from "@volley/driver/ui/page-data.js";
import type { CallNode } from "@volley/engine/lib/call-tree.js";
import { Details } from "../components/details.js";
import { Profile } from "../components/flame-graph.js";

export function ProfilePage({ app }: { app: Overview }) {
  if (!app.hasProfile) {
    return (
      <>
        <h1>Profile</h1>
        <p class="empty">
          No task has been profiled. Set the option <code>profile</code>, or use <code>volley run --profile</code>.
        </p>
      </>
    );
  }
  return (
    <>
      <h1>Profile</h1>
      <Details<CallNode[]> path="profile" version={app}>
        {(nodes) => (
          <>
            <p class="muted">
              All tasks that have ended. The page of each stage has its own flame graph. Click a frame to zoom.
              <button type="button" class="action" onClick={() => download(toCpuProfile(nodes))}>
                Save as .cpuprofile
              </button>
            </p>
            <Profile nodes={nodes} />
          </>
        )}
      </Details>
    </>
  );
}

function download(json: string): void {
  const href = URL.createObjectURL(new Blob([json], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: "volley.cpuprofile" }).click();
  URL.revokeObjectURL(href);
}
