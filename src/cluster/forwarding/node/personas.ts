/**
 * Clients as other nodes are told of them: everything that a command may depend on.
 * Commands were checked where the client is; its rights go with them for what a
 * script does, and for keys that only the data tell.
 */

import {
  rightsOf,
  type User,
  type UserContext,
  userWithRights,
} from "../../../acl/mod.ts";
import type { Persona } from "../session.ts";
import type { Client } from "../../../framework/client.ts";

const NO_TOUCH = "T";

/** Personas that are remembered, of all clients. */
const PERSONAS_MAX = 1000;

/**
 * Personas by what they say. Clients of whom the same is to be told have the same one,
 * so that a session need not be told when it goes from one of them to the other.
 */
export class Personas {
  readonly #known = new Map<string, Persona>();

  /** The one persona with these words. */
  unify(persona: Persona): Persona {
    const key = persona.join("\n");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    if (this.#known.size >= PERSONAS_MAX) this.#known.clear();
    this.#known.set(key, persona);
    return persona;
  }
}

/** Makes the persona of one client, anew only when something has changed. */
export class PersonaWriter {
  readonly #client: Client;
  readonly #version: () => number;
  readonly #personas: Personas;
  #persona: Persona = [];
  #user: User | undefined = undefined;
  #versionSeen = -1;
  #db = 0;
  #protocol = 0;
  #name = "";
  #isNoTouch = false;
  #isNoLoop = false;

  /** @param version another number whenever users may have other rights */
  constructor(client: Client, version: () => number, personas: Personas) {
    this.#client = client;
    this.#version = version;
    this.#personas = personas;
  }

  get(): Persona {
    const { user, db, protocol, name, isNoTouch } = this.#client;
    const isNoLoop = this.#client.tracking?.isNoLoop === true;
    const version = this.#version();
    const isSame = user === this.#user && version === this.#versionSeen &&
      db === this.#db && protocol === this.#protocol && name === this.#name &&
      isNoTouch === this.#isNoTouch && isNoLoop === this.#isNoLoop;
    if (isSame) return this.#persona;
    this.#user = user;
    this.#versionSeen = version;
    this.#db = db;
    this.#protocol = protocol;
    this.#name = name;
    this.#isNoTouch = isNoTouch;
    this.#isNoLoop = isNoLoop;
    return this.#persona = this.#personas.unify([
      ...[user.name, String(db), String(protocol), name],
      ...[isNoTouch ? NO_TOUCH : "", rightsOf(user)],
      ...isNoLoop ? [String(this.#client.id)] : [],
    ]);
  }
}

/** The ID of a client that must not be told of its own writes; undefined for others. */
export function authorIdOf([, , , , , , id]: Persona): number | undefined {
  return id === undefined ? undefined : Number(id);
}

/** Users of other nodes that are remembered, by name and rights. */
const USERS_MAX = 1000;

/** Makes clients those of whom other nodes tell. */
export class PersonaReader {
  readonly #context: UserContext;
  readonly #databases: number;
  readonly #users = new Map<string, User>();

  constructor(context: UserContext, databases: number) {
    this.#context = context;
    this.#databases = databases;
  }

  /** Has a client be another. False if it cannot be that: there is no such database, for one. */
  apply(client: Client, persona: Persona): boolean {
    const [user, db, protocol, name, flags, rights] = persona;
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
