/** Finds the owner of a database, or becomes it. */

import { sleep } from "../../src/base/sleep.ts";
import type { Config, OpenOptions } from "../aikv.d.ts";
import type { Join } from "../database/link.ts";
import type { ConnectionState, Session } from "../database/session.ts";
import { failure } from "../errors.ts";
import { warn } from "../options.ts";
import { DURABLE, settingsOf } from "../settings.ts";
import { RemoteSession, type Route } from "./remote_session.ts";

/**
 * An owner has the lock a little before and after it has an address. Whoever has it for
 * longer does not share. One that has an address, or succeeds another, gets more time.
 */
const FIRST_PATIENCE_MS = 2000;
const PATIENCE_MS = 15_000;
const RETRY_MS = 10;
/** An attempt that loads the server on a busy machine must not use up the patience. */
const ATTEMPT_MS_MAX = 200;

/** Where the data of a database are. */
export interface Place {
  /** For messages. */
  readonly name: string;
  /** The way to the owner, who may have ended. */
  seek(): Promise<Route | undefined>;
  /** Undefined if another has the lock. */
  own(
    options: OpenOptions,
    state: ConnectionState,
  ): Promise<Session | undefined>;
}

/** The options of an owner, as it tells them to the others. */
export function optionsText(config: Config): string {
  return JSON.stringify(
    config,
    (_, value) => typeof value === "bigint" ? String(value) : value,
  );
}

function warnOfOptions(config: Config, owners: Config): void {
  const theirs = new Map(settingsOf({ ...DURABLE, ...owners }));
  const names = settingsOf({ ...DURABLE, ...config })
    .filter(([name, words]) => String(theirs.get(name)) !== String(words))
    .map(([name]) => name);
  if (names.length === 0) return;
  warn(
    "AIKV_OTHER_OPTIONS",
    `the database is open already, and keeps its own values of these options: ${
      names.join(", ")
    }`,
  );
}

/** A successor has the options of the last owner, on which the files and the access depend. */
export function joinAt(place: Place, options: OpenOptions): Join {
  const { exclusive } = options;
  let config = options.config || {};
  let isFirst = true;
  return async (state) => {
    let patienceMs = isFirst ? FIRST_PATIENCE_MS : PATIENCE_MS;
    let how = "";
    for (let waitedMs = 0; waitedMs < patienceMs; waitedMs += RETRY_MS) {
      const route = exclusive ? undefined : await place.seek();
      const remote = route && await RemoteSession.open(route, state);
      if (remote !== undefined) {
        const owners: Config = JSON.parse(remote.options);
        if (isFirst) warnOfOptions(config, owners);
        config = owners;
      }
      const startMs = performance.now();
      const session = remote ?? await place.own({ ...options, config }, state);
      if (session !== undefined) {
        isFirst = false;
        return session;
      }
      if (exclusive) break;
      how = route
        ? ", and the socket of its owner cannot be reached"
        : ", and is not shared with this one";
      if (route) patienceMs = PATIENCE_MS;
      waitedMs += Math.min(performance.now() - startMs, ATTEMPT_MS_MAX);
      await sleep(RETRY_MS);
    }
    throw failure(
      "AIKV_LOCKED",
      `AiKv: ${place.name} is open already, in this or another program${how}`,
    );
  };
}
