/**
 * `rename-command` concerns clients and their scripts only. The core does not find such a
 * command under any name. It is found here, by who has sent it, and gets its own name back
 * in the frame, so that effects and forwarded commands never depend on the configuration.
 */

import type { User } from "../../acl/mod.ts";
import { lowerCase, upperCase } from "../../base/byte_string.ts";
import type { Core } from "../../core/mod.ts";
import type { Client } from "../../framework/client.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";
import type { AccessControl } from "../../framework/services/clients.ts";

interface Access extends Pick<AccessControl, "findDenial"> {
  /** Knows the password that the nodes of a cluster derive from their secret. */
  unlistedUser(name: string, password: string): User | undefined;
}

/** A longer argument is no name of a subcommand, and no password of a node. */
const WORD_BYTES_MAX = 256;

/** The administrative commands that give out what `PSYNC` does. */
const EXPORTS = ["archive", "ft._dump"];

/** Each method returns the ID of the command in the current frame, or -1. */
export class RenamedCommands {
  readonly #core: Core;
  readonly #table: CommandTable;
  readonly #access: Access;
  /** The addresses of the renamed commands' own names in the core. */
  readonly #addresses = new Map<CommandEntry, number>();
  readonly #exempted = new WeakSet<Client | User>();
  readonly #tools = new WeakSet<Client>();
  readonly #nameBytesMax: number;

  constructor(core: Core, table: CommandTable, access: Access) {
    this.#core = core;
    this.#table = table;
    this.#access = access;
    for (const [name, entry] of table.renamed) {
      const ptr = core.x.alloc(name.length) >>> 0;
      if (ptr === 0) throw new Error(`no room for the command name '${name}'`);
      core.writeText(ptr, upperCase(name));
      this.#addresses.set(entry, ptr);
    }
    this.#nameBytesMax = Math.max(
      WORD_BYTES_MAX,
      ...Array.from(table.names.keys(), ({ length }) => length),
    );
  }

  /** Lets the server's own client, or the clients of a user that proves to be AiKv, use the own names. */
  exempt(sender: Client | User): void {
    this.#exempted.add(sender);
  }

  /** Lets a client use the own names of those commands that give it no new power. */
  admitTool(client: Client): void {
    this.#tools.add(client);
  }

  forClient(client: Client): number {
    // Another node has already applied its names to what it forwards.
    const isExempt = client.origin !== undefined ||
      this.#exempted.has(client) || this.#exempted.has(client.user);
    return this.#find((entry) =>
      isExempt || this.#isLoginOfNode(entry) ||
      this.#tools.has(client) && this.#isWithinReach(client, entry)
    );
  }

  /** A call may be looked up again, and then has the name that it was given here. */
  forScript(): number {
    const ptr = this.#core.x.argPtr(0) >>> 0;
    return this.#find((entry) => this.#addresses.get(entry) === ptr);
  }

  /**
   * For effects, of which older ones have the clients' names. `REPLICAOF` must not open a
   * way to a disabled command that is never an effect, such as `CONFIG`.
   */
  forStream(): number {
    // REPLCONF carries the ledger's records and translated effects.
    const replconf = this.#table.byAnyName("replconf");
    return this.#find((entry) => entry === replconf || mayBeEffect(entry));
  }

  /**
   * Any client can say that it is a tool. But one that may replicate from the server can read
   * all data already, and one that may make it a replica can also write them.
   */
  #isWithinReach({ db, user }: Client, entry: CommandEntry): boolean {
    const { names, renamed } = this.#table;
    const mayRun = (name: string): boolean =>
      !renamed.has(name) &&
      this.#access.findDenial(user, names.get(name)!, 0, db) === undefined;
    if (!mayRun("psync")) return false;
    if (EXPORTS.includes((entry.parent ?? entry).fullName)) return true;
    if ((entry.flagBits & CHANGE_FLAGS) === 0) {
      return (entry.flagBits & FLAG_BITS.admin) === 0;
    }
    return mayRun("replicaof") && !renamed.has("cluster");
  }

  #isLoginOfNode({ flagBits }: CommandEntry): boolean {
    return (flagBits & FLAG_BITS.no_auth) !== 0 &&
      this.#core.x.frameCount() === 3 &&
      this.#access.unlistedUser(this.#word(1), this.#word(2)) !== undefined;
  }

  #word(index: number): string {
    const { x } = this.#core;
    const length = x.argLength(index) >>> 0;
    return length > this.#nameBytesMax
      ? ""
      : this.#core.text(x.argPtr(index), length);
  }

  #find(allowsOwnName: (entry: CommandEntry) => boolean): number {
    const { names, renamed } = this.#table;
    const { x } = this.#core;
    if (renamed.size === 0 || x.frameCount() === 0) return -1;
    const name = lowerCase(this.#word(0));
    const command = this.#table.byAnyName(name);
    const address = command && this.#addresses.get(command);
    if (command === undefined || address === undefined) return -1;
    let entry: CommandEntry | undefined = command;
    if (command.subcommands.length > 0 && x.frameCount() > 1) {
      const word = lowerCase(this.#word(1));
      entry = command.subcommands.find(({ spec }) => spec.name === word);
    }
    if (!names.has(name) && !allowsOwnName(entry ?? command)) return -1;
    // The error for an unknown subcommand repeats the name that the client has used.
    if (entry === undefined) return command.id;
    x.frameReplace(0, address, command.fullName.length);
    return entry.id;
  }
}

function mayBeEffect({ flagBits }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.admin) === 0 ||
    (flagBits & CHANGE_FLAGS) !== 0;
}
