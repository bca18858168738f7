/** The admission rules of disks, of loading, of snapshots and of the LSM engine. */

import { FLAG_BITS } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import { until } from "../../framework/wait.ts";
import {
  type AdmissionRule,
  both,
  type Check,
  has,
  mayHave,
  type Verdict,
} from "../../server/execution/admission_rule.ts";
import {
  mayHaveKeys,
  someKey,
} from "../../server/execution/queued_commands.ts";
import type { Server } from "../../server/server.ts";
import type { Storage } from "./storage.ts";

const {
  write: WRITE,
  readonly: READONLY,
  may_replicate: MAY_REPLICATE,
  denyoom: DENYOOM,
  loading: LOADING,
  no_async_loading: NO_ASYNC_LOADING,
} = FLAG_BITS;

const NO_SPACE =
  "MISCONF The disk or the storage quota is full. Delete keys, or free other space.";

/** Rules that refuse writes while the disk is full or fails. */
export function diskRules(
  { admission }: Server,
  storage: Storage,
): AdmissionRule[] {
  const { space } = storage.appendOnly;
  const isRefused = (flags: number): boolean =>
    (flags & WRITE) !== 0 &&
    ((flags & DENYOOM) !== 0 || space?.needsDeletions !== true);
  return [
    {
      name: "disk limit",
      phase: "disk",
      isInForce: () => storage.engine?.diskLimit.isFull === true,
      concerns: mayHave(DENYOOM),
      closesLane: "scripts",
      ...both((client, entry) =>
        (admission.flagsOf(client, entry) & DENYOOM) !== 0
          ? storage.engine!.diskLimit.obstacle() ?? errors.OUT_OF_DISK
          : undefined
      ),
      script: (_client, { flagBits }, { allowsOom, hasWritten }) =>
        (flagBits & DENYOOM) !== 0 && !allowsOom && !hasWritten
          ? errors.OUT_OF_DISK
          : undefined,
    },
    {
      name: "disk",
      phase: "disk",
      isInForce: () => storage.diskText !== undefined,
      concerns: (entry) =>
        mayHave(WRITE)(entry) || entry.traits.reportsDiskErrors,
      closesLane: "scripts",
      ...both((client, entry) =>
        isRefused(admission.flagsOf(client, entry)) ||
          entry.traits.reportsDiskErrors
          ? storage.diskText
          : undefined
      ),
      script: (_client, { flagBits }, { hasWritten }) =>
        isRefused(flagBits) && !hasWritten ? storage.diskText : undefined,
    },
    {
      name: "disk space",
      phase: "disk",
      isInForce: () => space?.isLacking === true,
      concerns: mayHave(DENYOOM),
      closesLane: "scripts",
      client(client, entry): Verdict {
        const addsData = (admission.flagsOf(client, entry) & DENYOOM) !== 0;
        if (!addsData && entry.traits.script === undefined) return undefined;
        if (space!.seek()) return storage.heldWriters;
        return addsData ? NO_SPACE : undefined;
      },
      script: (_client, { flagBits }, { hasWritten }) =>
        (flagBits & DENYOOM) !== 0 && !hasWritten ? NO_SPACE : undefined,
    },
  ];
}

/** Writes wait for the base that the log needs, and fail if it cannot be written. */
export function baseRule(
  { admission }: Server,
  storage: Storage,
): AdmissionRule {
  const refusal: Check<string | undefined> = (client, entry) =>
    (admission.flagsOf(client, entry) & (WRITE | MAY_REPLICATE)) !== 0 &&
      !client.context.isReplay
      ? "MISCONF Errors writing to the AOF file: its base is not written yet"
      : undefined;
  return {
    name: "log without a base",
    phase: "throttle",
    isInForce: () => storage.defersWrites,
    concerns: mayHave(WRITE),
    closesLane: "clients",
    client(client, entry): Verdict {
      const error = refusal(client, entry);
      return error && storage.appendOnly.control.expectsBase
        ? storage.heldWriters
        : error;
    },
    holdsWoken: refusal,
    // The transaction itself has promoted the server.
    exec: refusal,
  };
}

/** Writes wait while the log cannot take them, so that no reader has to wait for one. */
export function busyLogRule(
  { admission }: Server,
  storage: Storage,
): AdmissionRule {
  return {
    name: "busy log",
    phase: "throttle",
    isInForce: () => storage.appendOnly.writer.holdsWriters,
    concerns: mayHave(WRITE),
    closesLane: "clients",
    client: (client, entry) =>
      (admission.flagsOf(client, entry) & (WRITE | MAY_REPLICATE)) !== 0
        ? storage.heldWriters
        : undefined,
  };
}

/** Rules while data is loaded: in place of the old data, or beside it. */
export function loadingRules(
  { admission, state }: Server,
  { snapshots }: Storage,
): AdmissionRule[] {
  return [
    {
      name: "loading",
      phase: "loading",
      isInForce: () => state.isLoading,
      closesLane: "scripts",
      client: (client, entry) =>
        (admission.flagsOf(client, entry) & LOADING) === 0
          ? errors.LOADING
          : undefined,
    },
    {
      name: "loading beside the data",
      phase: "loading",
      isInForce: () => snapshots.isLoadingAside,
      client: (client, entry) =>
        (admission.flagsOf(client, entry) & NO_ASYNC_LOADING) !== 0
          ? errors.LOADING
          : undefined,
      script: (_client, { flagBits }) =>
        (flagBits & NO_ASYNC_LOADING) !== 0 && (flagBits & WRITE) !== 0
          ? errors.LOADING
          : undefined,
    },
  ];
}

/** A write that names a large value waits while a snapshot writes it in slices, so that others need not. */
export function snapshotRule(server: Server, storage: Storage): AdmissionRule {
  const { core } = server;
  const { snapshots } = storage.snapshots.writer;
  const mayChange: Check<boolean> = (client, entry) => {
    const flags = server.admission.flagsOf(client, entry);
    return (flags & (WRITE | MAY_REPLICATE)) !== 0 || (flags & READONLY) === 0;
  };
  snapshots.onChange = () => server.admission.update();
  return {
    name: "large values in a snapshot",
    phase: "reads",
    isInForce: () =>
      snapshots.current !== undefined && storage.engine === undefined,
    concerns: mayHaveKeys,
    load: (client, entry) =>
      mayChange(client, entry) &&
        someKey(core, client, entry, core.x.snapshotPrefer)
        ? until("snapshot", snapshots.current!.finishLargeValue(server))
        : undefined,
  };
}

/** Rules that make commands wait for the LSM engine. */
export function engineRules(
  { admission, memoryCheck }: Server,
  storage: Storage,
): AdmissionRule[] {
  const hasEngine = (): boolean => storage.engine !== undefined;
  return [
    {
      name: "lsm-churn",
      phase: "arrival",
      isInForce: hasEngine,
      client: () => void storage.engine!.churn(),
    },
    {
      name: "write stall",
      phase: "throttle",
      isInForce: hasEngine,
      client: (client, entry) => {
        if (!memoryCheck.isStalled) return undefined;
        // A script without a shebang does not declare that it adds data.
        const { script, runsQueue } = entry.traits;
        const flags = script !== undefined || runsQueue
          ? DENYOOM | MAY_REPLICATE
          : DENYOOM;
        return (admission.flagsOf(client, entry) & flags) !== 0
          ? storage.engine
          : undefined;
      },
    },
    {
      // It sends writes to the rule above.
      name: "write throttle",
      phase: "throttle",
      isInForce: () => storage.engine?.throttle.isHolding === true,
      concerns: has(WRITE),
      closesLane: "clients",
    },
    {
      name: "keys on disk",
      phase: "reads",
      isInForce: hasEngine,
      load: (client, entry) => {
        const reads = storage.engine!.prefetch.before(client, entry);
        return reads === undefined ? undefined : until("disk", reads);
      },
    },
    {
      // It sends all commands to the rule above.
      name: "reads that would block kernels",
      phase: "reads",
      isInForce: () => storage.engine?.prefetch.closesLane === true,
      closesLane: "scripts",
    },
    {
      name: "memory for the keys of a transaction",
      phase: "reads",
      isInForce: hasEngine,
      concerns: ({ traits }) => traits.runsQueue,
      load: (client, entry) =>
        client.multiFailed || client.isDirtyCas
          ? undefined
          : storage.engine!.admitTransaction(client, entry),
    },
  ];
}
