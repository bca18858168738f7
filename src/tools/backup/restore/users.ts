/** `restore --users`: gives every node of the target the ACL users of the backup. */

import { ServerError } from "../../common/server.ts";
import { count } from "../../common/words.ts";
import type { Cluster } from "../../follow/mod.ts";
import type { Archive } from "../archive/archive.ts";
import type { Moment } from "../archive/objects.ts";
import { usersAt } from "../archive/users.ts";
import { Refusal } from "../errors.ts";
import type { BackupParts } from "../parts.ts";

/** `ACL SETUSER` reports its first invalid rule and changes nothing, so this one makes it a dry run. */
const INVALID_RULE = "aikv-dry-run";

/** A user's name and rules. */
type User = readonly [name: string, ...rules: string[]];

/** Rejects with `Refusal` if the archive has none. */
export async function usersToRestore(
  archive: Archive,
  moment: Moment,
): Promise<User[]> {
  const lines = await usersAt(archive, moment);
  if (lines === undefined) {
    throw new Refusal(
      "The archive has no ACL users of that time. To back them up, the backup user needs +acl|list.",
    );
  }
  return lines.map((line) => {
    const [, name, ...rules] = line.split(" ");
    return [name, "reset", ...rules];
  });
}

/** Rejects with `Refusal` unless every master would take the users. */
export async function checkUsers(
  cluster: Cluster,
  users: readonly User[],
): Promise<void> {
  await cluster.tell(cluster.map.masters, async (server) => {
    for (const user of users) {
      await server.call("ACL", "SETUSER", ...user, INVALID_RULE).catch(
        (error) => {
          if (!(error instanceof ServerError) || error.isAbsence) throw error;
          if (error.message.includes(`modifier '${INVALID_RULE}'`)) return;
          throw new Refusal(
            `The user ${
              JSON.stringify(user[0])
            } cannot be restored. ${error.message}\nNothing was changed.`,
          );
        },
      );
    }
  });
}

/** Creates or replaces the users, and keeps all others. Resolves to what it could not do. */
export async function restoreUsers(
  { screen }: BackupParts,
  cluster: Cluster,
  users: readonly User[],
): Promise<string[]> {
  // The user of the restore may lose the permission for this, so it is the last.
  const isOwn = ([name]: User): number =>
    Number(name === (cluster.endpoint.user || "default"));
  const ordered = [...users].sort((a, b) => isOwn(a) - isOwn(b));
  const omissions: string[] = [];
  let isSaved = true;
  await cluster.tell(cluster.nodes, async (server) => {
    try {
      for (const user of ordered) await server.call("ACL", "SETUSER", ...user);
      await server.call("ACL", "SAVE").catch(() => isSaved = false);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      omissions.push(`The ACL users of one node: ${error.message}`);
    }
  });
  const nodes = count(cluster.nodes.length - omissions.length, "node");
  screen.line(`Restored ${count(users.length, "ACL user")} on ${nodes}.`);
  if (!isSaved) {
    screen.line(
      "They were not saved to an ACL file. To keep them after a restart, run ACL SAVE or CONFIG REWRITE on each node.",
    );
  }
  return omissions;
}
