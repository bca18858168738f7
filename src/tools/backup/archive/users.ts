/** The versions of the ACL users in an archive. Each holds from its moment until the next. */

import type { Archive } from "./archive.ts";
import { byMoment, type Moment, parseUsersName, USERS } from "./objects.ts";
import type { StoredName } from "./stored_names.ts";

/** The moments of all versions, oldest first. */
export async function userVersions({ storage }: Archive): Promise<Moment[]> {
  const names = await storage.list(USERS);
  return names.flatMap((name) => parseUsersName(name) ?? []).sort(byMoment);
}

/** The lines of `ACL LIST` at a moment; undefined if they were not backed up then. */
export async function usersAt(
  archive: Archive,
  moment: Moment,
): Promise<readonly StoredName[] | undefined> {
  const version = (await userVersions(archive)).findLast((one) =>
    byMoment(one, moment) <= 0
  );
  const users = version === undefined ? [] : await archive.readUsers(version);
  return users.length === 0 ? undefined : users;
}
