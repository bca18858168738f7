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
 * An owner has the lock a little before and after it can be reached. Whoever has it for
 * longer does not share. After an owner has ended, its successor gets more time.
 */
const FIRST_PATIENCE_MS = 2000;
const PATIENCE_MS = 15_000;
const RETRY_MS = 10;

/** Where the data of a database are. */
export interface Place {
  /** For messages. */
  readonly name: string;
  /** The way to the owner, who may have ended. */
  seek(): Promise<Route | undefined>;
  /** Undefined if another has the lock. */
  own(state: ConnectionState): Promise<Session | undefined>;
}

/** The options of an owner, as others compare them with their own. */
export function optionsText(config: Config): string {
  return JSON.stringify(
    Object.fromEntries(settingsOf({ ...DURABLE, ...config })),
  );
}

function warnOfOptions(config: Config, owners: string): void {
  const theirs = JSON.parse(owners);
  const names = settingsOf({ ...DURABLE, ...config })
    .filter(([name, words]) => String(theirs[name]) !== String(words))
    .map(([name]) => name);
  if (names.length === 0) return;
  warn(
    "AIKV_OTHER_OPTIONS",
    `the database is open already with other options. These apply only if this open() takes it over: ${
      names.join(", ")
    }`,
  );
}

export function joinAt(place: Place, options: OpenOptions): Join {
  const { config = {}, exclusive } = options;
  let isFirst = true;
  return async (state) => {
    let patienceMs = isFirst ? FIRST_PATIENCE_MS : PATIENCE_MS;
    for (; patienceMs > 0; patienceMs -= RETRY_MS) {
      const route = exclusive ? undefined : await place.seek();
      const remote = route && await RemoteSession.open(route, state);
      if (remote && isFirst) warnOfOptions(config, remote.options);
      const startMs = performance.now();
      const session = remote ?? await place.own(state);
      if (session !== undefined) {
        isFirst = false;
        return session;
      }
      if (exclusive) break;
      patienceMs -= performance.now() - startMs;
      await sleep(RETRY_MS);
    }
    const how = exclusive ? "" : ", and is not shared with this one";
    throw failure(
      "AIKV_LOCKED",
      `AiKv: ${place.name} is open already, in this or another program${how}`,
    );
  };
}
