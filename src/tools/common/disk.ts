/** Waits until a server's files have its data, as far as its configuration keeps any. */

import { ifRefused, type Info, type Server, ServerError } from "./server.ts";

const POLL_MS = 50;
/** A server that neither has a base nor writes one is waited for this long. */
const IDLE_MS_MAX = 30_000;
const UNAVAILABLE = /NOPERM|unknown command/;

/** Sleeps, and may throw to give up. */
export type Pause = (durationMs: number) => Promise<void>;

export function isSaving({ info }: { readonly info: Info }): boolean {
  return info.get("aof_rewrite_in_progress") === "1" ||
    info.get("rdb_bgsave_in_progress") === "1";
}

/** Whether a node's files have its data. Redis does not say. */
export function isOnDisk({ info }: { readonly info: Info }): boolean {
  return (info.get("aikv_disk_state") || "current") === "current";
}

/** Whether a node has neither a log nor save points. */
export function isOnlyInMemory({ info }: { readonly info: Info }): boolean {
  return info.get("aikv_persistent") === "0";
}

/** Whether an error says that the user or the server does not have a command. */
export function isUnavailable(errorText: string): boolean {
  return UNAVAILABLE.test(errorText);
}

/** On a server that does not report its disk state, any rewrite may be the first. */
function hasBase(info: Info): boolean {
  if (info.get("aikv_disk_state") !== "") return isOnDisk({ info });
  return info.get("aof_rewrite_in_progress") !== "1" &&
    info.get("aof_rewrite_scheduled") !== "1";
}

function diskError({ name }: Server): ServerError {
  return new ServerError(
    `${name} cannot write its data to disk. Its log says why.`,
  );
}

async function awaitBase(server: Server, pause: Pause): Promise<Info> {
  for (let idleMs = 0; idleMs < IDLE_MS_MAX; await pause(POLL_MS)) {
    const info = await server.info();
    if (hasBase(info)) return info;
    if (!isSaving({ info })) idleMs += POLL_MS;
  }
  throw diskError(server);
}

/** Resolves when a snapshot that began after this call is on disk; false if none can be requested. */
async function saveSnapshot(server: Server, pause: Pause): Promise<boolean> {
  const untilIdle = async (): Promise<Info> => {
    for (;; await pause(POLL_MS)) {
      const info = await server.info();
      if (!isSaving({ info })) return info;
    }
  };
  await untilIdle();
  const reply = await server.callIdempotent("BGSAVE")
    // A snapshot that has begun just now serves as well.
    .catch(ifRefused("OK", /already in progress/))
    .catch(ifRefused(undefined, UNAVAILABLE));
  if (reply === undefined) return false;
  if ((await untilIdle()).get("rdb_last_bgsave_status") === "ok") return true;
  throw diskError(server);
}

/**
 * Waits for the base of the server's log, or saves a snapshot if it keeps only those.
 * Resolves to false if the user may not do that. Rejects with `ServerError`.
 */
export async function awaitDisk(
  server: Server,
  pause: Pause,
): Promise<boolean> {
  const info = await awaitBase(server, pause);
  if (info.get("aof_enabled") !== "0") return true;
  const settings = await server.settings();
  const keepsSnapshots = settings.get("storage-engine") !== "lsm" &&
    !!settings.get("save");
  return !keepsSnapshots || await saveSnapshot(server, pause);
}
