import { formatDuration, formatTime } from "@volley/driver/observe/units.js";
import type { RunningTask } from "@volley/driver/ui/page-data.js";
import { useState } from "preact/hooks";
import { loadStack } from "../data-source.js";
import { numeric, Table } from "./table.js";

/** The running tasks of a stage, and the stack that was last requested, which stays after its task has ended. */
export function RunningTasks({ tasks }: { tasks: readonly RunningTask[] }) {
  const [stack, setStack] = useState<string>();
  if (tasks.length === 0 && stack === undefined) return null;

  const showStack = ({ taskId, partition }: RunningTask) => {
    const show = (text: string) => setStack(`Partition ${partition} at ${formatTime(Date.now())}\n${text}`);
    show("Reading the stack…");
    loadStack(taskId).then(
      ({ text }) => show(text ?? "The task is not running, or cannot be inspected."),
      (error: Error) => show(error.message),
    );
  };
  return (
    <>
      <h2>Running tasks</h2>
      <Table<RunningTask>
        label="Running tasks"
        keyOf={(task) => task.taskId}
        rows={tasks.toSorted((a, b) => a.partition - b.partition)}
        columns={[
          numeric("Partition", (task) => task.partition),
          numeric("Attempt", (task) => task.attempt + 1),
          { title: "Executor", value: (task) => task.executorId },
          numeric("Duration", (task) => task.runMs, formatDuration),
          numeric("Slots", (task) => task.progress?.slots ?? 1),
          numeric("Rows done", (task) => task.progress?.rowsDone ?? 0),
          numeric(
            "Input done",
            (task) => task.progress?.share ?? -1,
            (share) => (share < 0 ? "–" : `${Math.floor(100 * share)}%`),
          ),
          numeric("Current row", (task) => task.progress?.stalledMs ?? 0, formatDuration),
          {
            title: "Stack",
            value: () => "",
            render: (task) => (
              <button type="button" class="action" onClick={() => showStack(task)}>
                Show stack
              </button>
            ),
          },
        ]}
      />
      {stack !== undefined && <h2>Stack</h2>}
      {stack !== undefined && <pre role="status">{stack}</pre>}
    </>
  );
}
