/** All that a server tells of itself before anything is changed. */

import type { Info, Server } from "./server.ts";
import { ServerError, textOf } from "./server.ts";

export interface ServerFacts {
  readonly info: Info;
  /** By their names; empty where the server does not tell. */
  readonly settings: ReadonlyMap<string, string>;
  /** Lines of `ACL LIST`. */
  readonly users: readonly string[];
  /** Commands that moving needs and the server refuses, with its reasons. */
  readonly refusals: ReadonlyMap<string, string>;
  /** Sentinels that watch it. */
  readonly sentinels: number;
  /** `EVAL` has been renamed or removed. */
  readonly lacksEval?: boolean;
}

/** Whether a server is the old one, and gets another role. */
interface Part {
  readonly isOld: boolean;
  readonly isSwitching: boolean;
}

const PSYNC = ["PSYNC", "?", "-1"];
const REPLICAOF = ["REPLICAOF", "NO", "ONE"];
const PAUSE = ["CLIENT", "PAUSE", "1", "WRITE"];
/** Each Sentinel listens there for the others. */
const SENTINEL_CHANNEL = "__sentinel__:hello";

export async function factsOf(
  server: Server,
  { isOld, isSwitching }: Part,
): Promise<ServerFacts> {
  const info = await server.infoWithDatatypes();
  const commands = [
    ...isOld ? [PSYNC] : [REPLICAOF],
    ...isOld && isSwitching ? [REPLICAOF, PAUSE] : [],
  ];
  const refusals = new Map<string, string>();
  for (const command of commands) {
    const refusal = await server.refusalOf(...command);
    if (refusal !== undefined) refusals.set(command[0], refusal);
  }
  return {
    info,
    settings: await server.settings(),
    users: await server.users(),
    refusals,
    sentinels: await sentinelsOf(server),
    lacksEval: !await server.hasCommand("EVAL"),
  };
}

async function sentinelsOf(server: Server): Promise<number> {
  try {
    const reply = await server.call("PUBSUB", "NUMSUB", SENTINEL_CHANNEL);
    return Array.isArray(reply) ? Number(textOf(reply[1])) : 0;
  } catch (error) {
    if (error instanceof ServerError && !error.isAbsence) return 0;
    throw error;
  }
}
