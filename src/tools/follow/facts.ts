/** All that a server tells of itself before anything is changed. */

import {
  byteStringOf,
  ifRefused,
  type Info,
  type Server,
} from "../common/server.ts";
import { type AccessFacts, categoriesOf } from "./permissions.ts";

export interface ServerFacts extends AccessFacts {
  readonly info: Info;
  /** Commands that moving needs and the server refuses, with its reasons. */
  readonly refusals: ReadonlyMap<string, string>;
  /** Sentinels that watch it. */
  readonly sentinels: number;
  /** `EVAL` has been renamed or removed. */
  readonly lacksEval?: boolean;
}

const PSYNC = ["PSYNC", "?", "-1"];
const REPLICAOF = ["REPLICAOF", "NO", "ONE"];
const PAUSE = ["CLIENT", "PAUSE", "1", "WRITE"];
/** Each Sentinel listens there for the others. */
const HELLO_CHANNEL = "__sentinel__:hello";

/** The facts of the old server and the new one. */
export async function factsOfBoth(
  from: Server,
  to: Server,
  isSwitching: boolean,
): Promise<[from: ServerFacts, to: ServerFacts]> {
  return [
    await factsOf(from, isSwitching ? [PSYNC, REPLICAOF, PAUSE] : [PSYNC]),
    await factsOf(to, [REPLICAOF]),
  ];
}

/** @param commands those that the server must allow */
async function factsOf(
  server: Server,
  commands: readonly string[][],
): Promise<ServerFacts> {
  const info = await server.infoWithDatatypes();
  const refusals = await server.refusalsOf(commands);
  return {
    info,
    settings: await server.settings(),
    users: await server.users(),
    categories: await categoriesOf(server),
    refusals,
    sentinels: await sentinelsOf(server),
    lacksEval: !await server.hasCommand("EVAL"),
  };
}

async function sentinelsOf(server: Server): Promise<number> {
  const reply = await server.callIdempotent("PUBSUB", "NUMSUB", HELLO_CHANNEL)
    .catch(ifRefused(null));
  return Array.isArray(reply) ? Number(byteStringOf(reply[1])) : 0;
}
