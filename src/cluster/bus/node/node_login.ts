/** Lets other nodes log in to this one's client port, and this one to theirs (../node_login.ts). */

import { userWithRights } from "../../../acl/mod.ts";
import { FileError } from "../../../base/file_error.ts";
import { equalsDigest } from "../../../base/sha256.ts";
import type { Server } from "../../../server/server.ts";
import type { Secrets } from "../handshake.ts";
import { NODE_USER, nodePassword } from "../node_login.ts";

type NodeLoginHost = Pick<Server, "access" | "renamed" | "table">;

/** Accepts the passwords of both secrets, and presents that of the first. */
export class NodeLogin {
  readonly #secrets: Secrets;

  constructor({ access, renamed, table }: NodeLoginHost, secrets: Secrets) {
    this.#secrets = secrets;
    // This creates the secret's file, without which `aikv-cluster` is an ordinary client.
    if (table.renamed.size > 0) this.#passwords();
    access.unlistedUser = (name, password) => {
      const isRight = name === NODE_USER &&
        this.#passwords().some((one) => equalsDigest(one, password));
      if (!isRight) return undefined;
      const user = userWithRights(NODE_USER, "", access.users.context);
      renamed.exempt(user);
      return user;
    };
  }

  get credentials(): { user: string; password: string } | undefined {
    const [password] = this.#passwords();
    return password === undefined ? undefined : { user: NODE_USER, password };
  }

  /** None while the secret's file cannot be read. */
  #passwords(): string[] {
    try {
      return [this.#secrets.secret(), this.#secrets.alternateSecret?.()]
        .flatMap((secret) => secret === undefined ? [] : nodePassword(secret));
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return [];
    }
  }
}
