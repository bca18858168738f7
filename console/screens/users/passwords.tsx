/** How a user logs in: passwords are only counted. */

import type { AclUser } from "../../users/acl_user.ts";

export function Passwords({ user }: { user: AclUser }) {
  if (user.isPasswordFree) return <span class="warn">not required</span>;
  return user.passwordCount === 0
    ? <span class="soft">none: cannot authenticate</span>
    : <>{user.passwordCount}</>;
}
