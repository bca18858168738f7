/** `restore --users`: gives every node of the target the ACL users of the backup. */

import type { ByteString } from "../../../base/byte_string.ts";
import { refusalText, type Server, ServerError } from "../../common/server.ts";
import { count, quoted } from "../../common/words.ts";
import type { Cluster } from "../../common/cluster/cluster.ts";
import type { Archive } from "../archive/archive.ts";
import type { Moment } from "../archive/objects.ts";
import {
  decodeName,
  isMangled,
  MANGLED,
  type StoredName,
} from "../archive/stored_names.ts";
import { usersAt } from "../archive/users.ts";
import { Refusal } from "../errors.ts";
import type { BackupParts } from "../parts.ts";

/** `ACL SETUSER` reports its first invalid rule and changes nothing, so this one makes it a dry run. */
const INVALID_RULE = "aikv-dry-run";

/** A user's name and rules. */
type User = readonly [name: ByteString, ...rules: ByteString[]];

/** The users of a moment, and those that cannot be restored. Rejects with `Refusal` if the archive has none. */
export async function usersToRestore(
  archive: Archive,
  moment: Moment,
): Promise<{ users: User[]; omissions: string[] }> {
  const lines = await usersAt(archive, moment);
  if (lines === undefined) {
    throw new Refusal(
      "The archive has no ACL users of that time. To back them up, the backup user needs +acl|list.",
    );
  }
  const userOf = (line: StoredName): User => {
    const [, name, ...rules] = decodeName(line).split(" ");
    return [name, "reset", ...rules];
  };
  return {
    users: lines.filter((line) => !isMangled(line)).map(userOf),
    omissions: lines.filter(isMangled).map(userOf).map(([name]) =>
      `The ACL user ${quoted(name)}: ${MANGLED}.`
    ),
  };
}

/** Rejects with `Refusal` unless every master would take the users. */
export async function checkUsers(
  cluster: Cluster,
  users: readonly User[],
): Promise<void> {
  await cluster.tellMasters(async (server) => {
    for (const user of users) {
      const text = await server.call("ACL", "SETUSER", ...user, INVALID_RULE)
        .then(() => undefined, refusalText);
      if (text === undefined || text.includes(`modifier '${INVALID_RULE}'`)) {
        continue;
      }
      const name = quoted(user[0]);
      throw new Refusal(
        `The user ${name} cannot be restored. ${text}\nNothing was changed.`,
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
  // The user of the restore may lose its password or permissions, so it is the last.
  const isOwn = ([name]: User): boolean =>
    name === (cluster.endpoint.user || "default");
  const failures = new Map<Server, string>();
  let isSaved = true;
  let hasChangedOwn = false;
  let turn: Promise<unknown> = Promise.resolve();
  const set = async (server: Server, some: readonly User[]): Promise<void> => {
    try {
      for (const user of some) {
        await server.call("ACL", "SETUSER", ...user);
        hasChangedOwn ||= isOwn(user);
      }
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      // The cluster's catalog has brought this node the change already.
      if (hasChangedOwn && error.message.includes("NOPERM")) return;
      failures.set(server, error.message);
    }
  };
  using group = cluster.groupOf(cluster.nodes);
  // A change on one node can reach all, so each connection logs in before the first.
  await group.each((server) => server.call("PING").catch(() => {}));
  for (
    const some of [users.filter((one) => !isOwn(one)), users.filter(isOwn)]
  ) {
    // Nodes that changed one user at the same time would contend for its entry.
    await group.each((server) => turn = turn.then(() => set(server, some)));
  }
  await group.each((server) =>
    server.call("ACL", "SAVE").catch(() => isSaved = false)
  );
  const omissions = [...failures.values()].map((text) =>
    `The ACL users of one node: ${text}`
  );
  const nodes = count(cluster.nodes.length - omissions.length, "node");
  screen.line(`Restored ${count(users.length, "ACL user")} on ${nodes}.`);
  if (!isSaved) {
    screen.line(
      "They were not saved to an ACL file. To keep them after a restart, run ACL SAVE or CONFIG REWRITE on each node.",
    );
  }
  return omissions;
}
