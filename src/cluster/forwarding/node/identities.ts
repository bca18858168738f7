/**
 * The state of a client that goes with its forwarded commands: user, database, protocol and name.
 * Commands are checked on the client's node. Its permissions go along for what a script does, and
 * for keys that only the data reveal.
 */

import {
  rightsOf,
  type User,
  type UserContext,
  userWithRights,
} from "../../../acl/mod.ts";
import type { ClientIdentity } from "../session.ts";
import type { Client } from "../../../framework/client.ts";

const NO_TOUCH = "T";

/** Identities that are remembered, of all clients. */
const IDENTITIES_MAX = 1000;

/**
 * Identities by what they say. Clients of whom the same is to be told have the same one,
 * so that a session need not be told when it goes from one of them to the other.
 */
export class Identities {
  readonly #known = new Map<string, ClientIdentity>();

  /**
   * Returns a function for a client's present identity, which is made anew only after a change.
   * @param access has another version whenever users may have other permissions
   */
  of(client: Client, access: { version: number }): () => ClientIdentity {
    let identity: ClientIdentity = [];
    let seen: readonly unknown[] = [];
    return () => {
      const { user, db, protocol, name, isNoTouch, tracking } = client;
      const isNoLoop = tracking?.isNoLoop === true;
      const isSame = seen[0] === user && seen[1] === access.version &&
        seen[2] === db && seen[3] === protocol && seen[4] === name &&
        seen[5] === isNoTouch && seen[6] === isNoLoop;
      if (isSame) return identity;
      seen = [user, access.version, db, protocol, name, isNoTouch, isNoLoop];
      const words = [user.name, String(db), String(protocol), name];
      words.push(isNoTouch ? NO_TOUCH : "", rightsOf(user));
      if (isNoLoop) words.push(String(client.id));
      if (this.#known.size >= IDENTITIES_MAX) this.#known.clear();
      return identity = this.#known.getOrInsert(words.join("\n"), words);
    };
  }
}

/** Users of other nodes that are remembered, by name and rights. */
const USERS_MAX = 1000;

/** Makes clients those of whom other nodes tell. */
export class IdentityReader {
  readonly #users = new Map<string, User>();

  constructor(readonly context: UserContext, readonly databases: number) {}

  /** Has a client be another. False if it cannot be that: there is no such database, for one. */
  apply(client: Client, identity: ClientIdentity, node: string): boolean {
    const [user, db, protocol, name, flags, rights, id] = identity;
    const isPossible = rights !== undefined && /^\d+$/.test(db) &&
      Number(db) < this.databases;
    if (!isPossible) return false;
    client.user = this.#userOf(user, rights);
    client.isAuthenticated = true;
    client.db = Number(db);
    client.protocol = protocol === "3" ? 3 : 2;
    client.name = name;
    client.isNoTouch = flags.includes(NO_TOUCH);
    // Only a client that must not be told of its own writes has its ID named.
    client.origin!.author = id ? { node, id: Number(id) } : undefined;
    return true;
  }

  #userOf(name: string, rights: string): User {
    if (this.#users.size >= USERS_MAX) this.#users.clear();
    return this.#users.getOrInsertComputed(
      `${name} ${rights}`,
      () => userWithRights(name, rights, this.context),
    );
  }
}
