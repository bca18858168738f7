/** All that can be asked of a server's keys. */

import { type Reply, type Run, sorted } from "../unit/types/suite/_fixture.ts";
import { fixtureOf } from "../unit/types/suite/_fixtures.ts";
import { parseReplies } from "../unit/types/suite/_reply.ts";
import type { DirectClient } from "./_direct_client.ts";

/** A line for each key: database, name, expiry and value; and those that are blessed. */
export function stateOf(client: DirectClient): string[] {
  const run: Run = (...command) => parseReplies(client.run(...command))[0];
  const lines: string[] = [];
  for (const db of ["0", "1"]) {
    run("SELECT", db);
    lines.push(`${db} ${run("DBSIZE")}`);
    const [, blessed] = run("BLESS", "SCAN", "0", "NO-EVICT") as Reply[];
    lines.push(`${db} blessed: ${sorted(blessed)}`);
    for (const key of sorted(run("KEYS", "*"))) {
      const type = run("TYPE", key);
      // The last elements of a key may have expired since KEYS.
      const value = type === "none" ? null : fixtureOf(type).show(run, key);
      lines.push(
        `${db} ${key} ${run("PEXPIRETIME", key)} ${type} ${
          JSON.stringify(value)
        }`,
      );
    }
  }
  run("SELECT", "0");
  return lines;
}
