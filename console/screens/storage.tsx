/// <reference lib="dom" />
/** The screen of data on disk: snapshots, the append-only file, the LSM store. */

import {
  formatBytes,
  formatCount,
  formatCounted,
  formatDuration,
} from "../keys/format.ts";
import { numberOf } from "../overview/info.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";
import {
  activeSavePoints,
  readStorage,
  rewriteJob,
  snapshotAge,
  snapshotJob,
  type StorageState,
} from "../storage/storage.ts";
import {
  CommandButton,
  Fact,
  fsyncGuarantee,
  JobStatus,
  type PartProps,
} from "./storage/parts.tsx";
import { Store } from "./storage/store.tsx";

const PAUSE_MS = 1000;

export function Storage({ session }: { session: Session }) {
  const { value, problem, refresh } = usePolling(
    () => readStorage(session),
    PAUSE_MS,
    [session],
  );
  const common = { session, onDone: refresh };
  return (
    <>
      <header class="toolbar">
        <h1>Storage</h1>
      </header>
      {problem && <p class="bad" role="alert">{problem}</p>}
      {value !== undefined && (
        <div class="rooms">
          {value.hasStore && <Store state={value} {...common} />}
          <Snapshots state={value} {...common} />
          {!value.hasStore && (
            <>
              <AppendOnlyFile state={value} {...common} />
              <section>
                <h2>Storage engine</h2>
                <p>
                  The whole dataset is in memory; the files above are loaded
                  only at startup. With <code>storage-engine lsm</code>{" "}
                  the dataset is stored on disk and can be larger than memory.
                </p>
              </section>
            </>
          )}
        </div>
      )}
    </>
  );
}

function Snapshots({ state, session, onDone }: PartProps) {
  const { info, options, hasStore } = state;
  const job = snapshotJob(info);
  const age = snapshotAge(info);
  const changes = numberOf(info, "rdb_changes_since_last_save");
  return (
    <section>
      <h2>{hasStore ? "RDB export" : "RDB snapshot"}</h2>
      <p>
        A point-in-time copy of the dataset in one file
        {options.has("dbfilename") && (
          <>
            , <code>{options.get("dir")}/{options.get("dbfilename")}</code>
          </>
        )}.
        {hasStore &&
          " The LSM engine does not need it to restart; use it to move the data to another server."}
      </p>
      <JobStatus job={job} name="snapshot" />
      <dl class="facts">
        <Fact name="Last snapshot">
          {age === undefined
            ? "none since startup"
            : `${formatDuration(age)} ago`}
        </Fact>
        {!hasStore && (
          <Fact name="Changes since then">{formatCount(changes)}</Fact>
        )}
      </dl>
      <SavePoints state={state} />
      <CommandButton
        session={session}
        command={["BGSAVE"]}
        label={hasStore ? "Export now" : "Save now"}
        blocked={job.isRunning ? "A snapshot is in progress." : undefined}
        onDone={onDone}
      />
    </section>
  );
}

function SavePoints({ state }: { state: StorageState }) {
  const points = activeSavePoints(state);
  if (points === undefined) return null;
  if (points.length === 0) {
    return (
      <p class="soft">
        No snapshots are taken automatically: {state.hasStore
          ? (
            <>
              the LSM engine ignores the <code>save</code> option.
            </>
          )
          : (
            <>
              the <code>save</code> option is empty.
            </>
          )}
      </p>
    );
  }
  return (
    <>
      <p class="soft">A snapshot is taken automatically:</p>
      <ul>
        {points.map(({ seconds, changes }) => (
          <li key={seconds}>
            after {formatDuration(seconds)} and at least{" "}
            {formatCounted(changes, "change")}
          </li>
        ))}
      </ul>
    </>
  );
}

function AppendOnlyFile({ state, session, onDone }: PartProps) {
  const { info, options } = state;
  const isOn = info.get("aof_enabled") === "1";
  const job = rewriteJob(info);
  const bytes = numberOf(info, "aof_current_size");
  return (
    <section>
      <h2>Append-only file</h2>
      {isOn
        ? (
          <>
            <p>
              Every write is appended to this file. {fsyncGuarantee(options)}
            </p>
            <JobStatus job={job} name="rewrite" />
            <dl class="facts">
              <Fact name="Size">{formatBytes(bytes)}</Fact>
              <Fact name="Size after the last rewrite">
                {formatBytes(numberOf(info, "aof_base_size"))}
              </Fact>
            </dl>
            {info.get("aof_last_write_status") === "err" && (
              <p class="bad">The file cannot be written. See the server log.</p>
            )}
          </>
        )
        : (
          <p>
            Disabled: a crash loses all writes since the last snapshot. Set{" "}
            <code>appendonly yes</code> to enable it.
          </p>
        )}
      <CommandButton
        session={session}
        command={["BGREWRITEAOF"]}
        label="Rewrite now"
        blocked={!isOn
          ? "The append-only file is disabled."
          : job.isRunning || job.isScheduled
          ? "A rewrite is in progress."
          : undefined}
        onDone={onDone}
      />
    </section>
  );
}
