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
  const reply = await server.callIdempotent(
    "PUBSUB",
    "NUMSUB",
    SENTINEL_CHANNEL,
  ).catch(
    ifRefused(null),
  );
  return Array.isArray(reply) ? Number(byteStringOf(reply[1])) : 0;
}
