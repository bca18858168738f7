/** Parts that all sections of the screen of storage use. */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { formatDuration } from "../../keys/format.ts";
import { usePolling } from "../../polling.ts";
import type { Session } from "../../session.ts";
import {
  type Job,
  refusalOf,
  type StorageState,
} from "../../storage/storage.ts";

/** Given to a section. */
export interface PartProps {
  readonly state: StorageState;
  readonly session: Session;
  readonly onDone: () => Promise<void>;
}

/** Durability by the value of `appendfsync`. */
const FSYNC_GUARANTEES: Readonly<Record<string, string>> = {
  always: "Each write is synced to disk before it is acknowledged.",
  everysec:
    "Writes are synced to disk once per second, so a power failure can lose about a second of writes.",
  no:
    "The operating system decides when writes reach the disk, typically within 30 s.",
};

/** A sentence about the append-only file or write-ahead log; empty if the option is unknown. */
export function fsyncGuarantee(options: StorageState["options"]): string {
  return FSYNC_GUARANTEES[options.get("appendfsync") ?? ""] ?? "";
}

export function Fact({ name, children }: {
  name: string;
  children: ComponentChildren;
}) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** How far a job is, or how the last one ended. */
export function JobStatus({ job, name }: {
  job: Job;
  /** Such as `snapshot`. */
  name: string;
}) {
  const { isRunning, isScheduled, share, runningSeconds, last } = job;
  if (isRunning) {
    const percent = share === undefined ? "" : `${Math.floor(share * 100)} %, `;
    return (
      <p class="job">
        <progress aria-label={name} value={share} /> {percent}
        {formatDuration(Math.max(0, runningSeconds))}
      </p>
    );
  }
  if (isScheduled) return <p>A {name} is scheduled.</p>;
  if (last === undefined) return null;
  if (!last.isOk) {
    return <p class="bad">The last {name} failed. See the server log.</p>;
  }
  // The server tells whole seconds.
  const time = last.seconds < 1
    ? "less than a second"
    : formatDuration(last.seconds);
  return <p class="good">The last {name} took {time}.</p>;
}

/** A button for a command, or the reason why there is nothing to click. */
export function CommandButton(
  { session, command, label, blocked, onDone }: {
    session: Session;
    command: readonly string[];
    label: string;
    blocked: string | undefined;
    onDone: () => Promise<void>;
  },
) {
  const [problem, setProblem] = useState("");
  const { value: refusal } = usePolling(
    () => refusalOf(session, command),
    0,
    [session, session.isReadOnly],
  );
  const reason = refusal ?? blocked;
  const run = async () => {
    await session.call(...command).then(
      () => setProblem(""),
      (error) => setProblem(error.message),
    );
    await onDone();
  };
  return (
    <div class="toolbar">
      <button type="button" disabled={reason !== undefined} onClick={run}>
        {label}
      </button>
      {reason !== undefined && <span class="soft">{reason}</span>}
      <span class="bad" role="alert">{problem}</span>
    </div>
  );
}
