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

  /** The one identity with these words. */
  unify(identity: ClientIdentity): ClientIdentity {
    const key = identity.join("\n");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    if (this.#known.size >= IDENTITIES_MAX) this.#known.clear();
    this.#known.set(key, identity);
    return identity;
  }
}

/** Makes the identity of one client, anew only when something has changed. */
export class IdentityWriter {
  readonly #client: Client;
  readonly #version: () => number;
  readonly #identities: Identities;
  #identity: ClientIdentity = [];
  #user: User | undefined = undefined;
  #versionSeen = -1;
  #db = 0;
  #protocol = 0;
  #name = "";
  #isNoTouch = false;
  #isNoLoop = false;

  /** @param version another number whenever users may have other rights */
  constructor(client: Client, version: () => number, identities: Identities) {
    this.#client = client;
    this.#version = version;
    this.#identities = identities;
  }

  get(): ClientIdentity {
    const { user, db, protocol, name, isNoTouch } = this.#client;
    const isNoLoop = this.#client.tracking?.isNoLoop === true;
    const version = this.#version();
    const isSame = user === this.#user && version === this.#versionSeen &&
      db === this.#db && protocol === this.#protocol && name === this.#name &&
      isNoTouch === this.#isNoTouch && isNoLoop === this.#isNoLoop;
    if (isSame) return this.#identity;
    this.#user = user;
    this.#versionSeen = version;
    this.#db = db;
    this.#protocol = protocol;
    this.#name = name;
    this.#isNoTouch = isNoTouch;
    this.#isNoLoop = isNoLoop;
    return this.#identity = this.#identities.unify([
      ...[user.name, String(db), String(protocol), name],
      ...[isNoTouch ? NO_TOUCH : "", rightsOf(user)],
      ...isNoLoop ? [String(this.#client.id)] : [],
    ]);
  }
}

/** The ID of a client that must not be told of its own writes; undefined for others. */
export function authorIdOf(
  [, , , , , , id]: ClientIdentity,
): number | undefined {
  return id === undefined ? undefined : Number(id);
}

/** Users of other nodes that are remembered, by name and rights. */
const USERS_MAX = 1000;

/** Makes clients those of whom other nodes tell. */
export class IdentityReader {
  readonly #context: UserContext;
  readonly #databases: number;
  readonly #users = new Map<string, User>();

  constructor(context: UserContext, databases: number) {
    this.#context = context;
    this.#databases = databases;
  }

  /** Has a client be another. False if it cannot be that: there is no such database, for one. */
  apply(client: Client, identity: ClientIdentity): boolean {
    const [user, db, protocol, name, flags, rights] = identity;
    const isPossible = rights !== undefined && /^\d+$/.test(db) &&
      Number(db) < this.#databases;
    if (!isPossible) return false;
    client.user = this.#userOf(user, rights);
    client.isAuthenticated = true;
    client.db = Number(db);
    client.protocol = protocol === "3" ? 3 : 2;
    client.name = name;
    client.isNoTouch = flags.includes(NO_TOUCH);
    return true;
  }

  #userOf(name: string, rights: string): User {
    const key = `${name} ${rights}`;
    let user = this.#users.get(key);
    if (user === undefined) {
      user = userWithRights(name, rights, this.#context);
      if (this.#users.size >= USERS_MAX) this.#users.clear();
      this.#users.set(key, user);
    }
    return user;
  }
}
