import { useState } from "preact/hooks";
import { cancelJob } from "../data-source.js";

export function CancelButton({ jobId }: { jobId: number }) {
  const [label, setLabel] = useState("Cancel job");
  const cancel = () => cancelJob(jobId).catch((error: Error) => setLabel(`Cancel job (failed: ${error.message})`));
  return (
    <button type="button" class="action" onClick={cancel}>
      {label}
    </button>
  );
}
