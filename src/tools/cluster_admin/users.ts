/** Compares the users of nodes that forward, since any of them gives access to all data. */

import {
  byteStringsOf,
  ignoreServerError,
  recordOf,
} from "../common/server.ts";
import { quoted } from "../common/words.ts";
import type { Connections } from "./connections.ts";
import { type Finding, warning } from "./findings.ts";
import type { Report } from "./survey.ts";

/** A warning names so many users. */
const NAMES_MAX = 5;

/** A node's lines of `ACL LIST`; undefined if it does not forward, or does not answer. */
async function usersOf(
  connections: Connections,
  { address }: Report,
): Promise<string[] | undefined> {
  const server = connections.at(address);
  try {
    const values = await server.call("CONFIG", "GET", "cluster-forward");
    if (recordOf(values)["cluster-forward"] !== "yes") return undefined;
    return byteStringsOf(await server.call("ACL", "LIST"));
  } catch (error) {
    return void ignoreServerError(error);
  }
}

/** Warns of users that differ between nodes, as after an edit of only some nodes' files. */
export async function compareUsers(
  connections: Connections,
  reports: readonly Report[],
): Promise<Finding[]> {
  const lists = (await Promise.all(
    reports.map((report) => usersOf(connections, report)),
  )).filter((list) => list !== undefined);
  const differing = [...Map.groupBy(lists.flat(), (line) => line)]
    .filter(([, copies]) => copies.length < lists.length)
    .map(([line]) => quoted(line.split(" ")[1]));
  const names = [...new Set(differing)].sort();
  if (names.length === 0) return [];
  const more = names.length > NAMES_MAX ? ", …" : "";
  return [warning(
    `The nodes differ in the users ${
      names.slice(0, NAMES_MAX).join(", ")
    }${more}, and each node serves all keys`,
    "Compare their ACL LIST. Give them the same file and restart them, or use ACL SETUSER or ACL DELUSER",
  )];
}
