/**
 * One connection to a master: saying who this replica is, and asking for the
 * stream. Errors are {@linkcode LinkLost}.
 */

import { concatenated } from "../../base/byte_string.ts";
import type { Stream } from "../../base/interfaces.ts";
import { frameOf, LF } from "../../base/resp/encoder.ts";
import { writeAll } from "../../base/write_all.ts";
import { AIKV_CAPABILITIES } from "./announced_types.ts";
import { type LinkEvents, LinkInput } from "./link_input.ts";
import { LinkLost } from "./link_lost.ts";
import type { Log } from "./parts.ts";

/** Facts about this replica, and its right to follow. Byte strings. */
export interface Introduction {
  readonly user: string | null;
  readonly password: string | null;
  readonly port: number;
  /** Shown by the master instead of that of the connection. */
  readonly address: string | null;
  /** Version of Redis whose formats this server reads. */
  readonly version: string;
  /** It can take a snapshot by a second connection. */
  readonly hasChannel: boolean;
  /** It knows only what Redis does, whoever the master is. */
  readonly isRedis?: boolean;
  /** It passes the stream on to a Redis, which has to know all words. */
  readonly hasRedis?: boolean;
}

const AIKV_WORDS = AIKV_CAPABILITIES.flatMap((name) => ["capa", name]);

/** Where data stand: a history, and how many bytes of it they contain. */
export interface Position {
  readonly id: string;
  readonly offset: number;
}

/** Where a master's files stood when it started from them, and how many keys they had. */
export interface Restart extends Position {
  readonly keys: number;
}

/** What an AiKv master says of its data's past, in its replies to `REPLCONF`. */
export interface Origin {
  /** The lineages that it was ordered to give up. */
  readonly abandoned: readonly string[];
  /** The restart with which its present history began, if it did. */
  readonly restart?: Restart | undefined;
}

/** The words that follow `OK`. */
export function originWords({ abandoned, restart }: Origin): readonly string[] {
  if (restart === undefined) return abandoned;
  const { id, offset, keys } = restart;
  return [...abandoned, `restart:${id}:${offset}:${keys}`];
}

function originIn(reply: string): Origin {
  const [, id, offset, keys] = RESTART.exec(reply) ?? [];
  return {
    abandoned: reply.split(" ").slice(1).filter((word) => !word.includes(":")),
    restart: id
      ? { id, offset: Number(offset), keys: Number(keys) }
      : undefined,
  };
}

/** A master's answer to a replica that asks for its stream. */
export type SyncAnswer =
  /** All data come first, which are of this position. */
  | { readonly kind: "full"; readonly position: Position }
  /** All data come first, by a second connection. */
  | { readonly kind: "channel" }
  /** The stream goes on from where the replica is; undefined: under the same history. */
  | { readonly kind: "continue"; readonly id: string | undefined }
  /** Not now. */
  | { readonly kind: "later" }
  | { readonly kind: "refused"; readonly reply: string };

const CAPABILITIES = ["eof", "psync2"];
/** A master that has no users yet, or wants a password first, answers so to PING. */
const NEEDS_LOGIN = /^-(NOAUTH|NOPERM|ERR operation not permitted)/;
const UNKNOWN_COMMAND = /^-ERR unknown command/;
const RESTART = / restart:([^ ]{40}):(\d+):(\d+)/;
const KEYSPACE_LINE = /^db(\d+):keys=(\d+)/;
const FULL = /^\+FULLRESYNC ([^ ]{40}) (\d+)/;
const CONTINUE = /^\+CONTINUE(?: ([^ ]{40}))?/;

/** The handshake and the commands of a replica on one connection. */
export class MasterSession {
  readonly stream: Stream;
  readonly input: LinkInput;
  /** Known after the handshake. */
  origin: Origin = { abandoned: [] };
  readonly #log: Log;
  #isClosed = false;
  /** The commands that are not being sent yet. */
  readonly #output: Uint8Array[] = [];
  #isSending = false;

  constructor(stream: Stream, log: Log, events: LinkEvents) {
    this.stream = stream;
    this.#log = log;
    this.input = new LinkInput(stream, events);
  }

  // ---------------------------------------------------------------- sending

  /** Whether something is still to be sent: the master does not read. */
  get hasUnsent(): boolean {
    return this.#output.length > 0;
  }

  /** Sends a command. If that fails, reading will, too. */
  command(...args: readonly string[]): void {
    this.#send(frameOf(args));
  }

  /** Tells the master that this side is alive. */
  beat(): void {
    if (!this.hasUnsent) this.#send(Uint8Array.of(LF));
  }

  #send(bytes: Uint8Array): void {
    this.#output.push(bytes);
    if (!this.#isSending) this.#sendAll().catch(() => {});
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    try {
      while (this.hasUnsent && !this.#isClosed) {
        await writeAll(this.stream, concatenated(this.#output.splice(0)));
      }
    } finally {
      this.#isSending = false;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.stream.close();
  }

  // -------------------------------------------------------------- beginning

  async introduce(self: Introduction): Promise<void> {
    const log = this.#log;
    this.command("PING");
    const pong = await this.input.line();
    const isAlive = pong.startsWith("+") || NEEDS_LOGIN.test(pong) ||
      UNKNOWN_COMMAND.test(pong);
    if (!isAlive) {
      throw new LinkLost(`Error reply to PING from master: '${pong}'`, true);
    }
    log.notice("Master replied to PING, replication can continue...");
    const { port, address, version, hasChannel } = self;
    // All are sent at once, the replies come in order.
    this.#logIn(self);
    this.command("REPLCONF", "listening-port", String(port));
    if (address !== null) this.command("REPLCONF", "ip-address", address);
    this.command(
      "REPLCONF",
      ...CAPABILITIES.flatMap((name) => ["capa", name]),
      ...self.isRedis ? [] : AIKV_WORDS,
      ...self.hasRedis ? ["capa", "for-redis"] : [],
      ...hasChannel ? ["capa", "dual-channel"] : [],
    );
    this.command("REPLCONF", "version", version);
    await this.#hearLogin(self);
    await this.#hear("listening-port");
    if (address !== null) await this.#hear("ip-address");
    this.origin = originIn(await this.#hear("capa"));
    await this.#hear("version");
  }

  /** The same for a second connection, which is for a snapshot. */
  async introduceChannel(self: Introduction): Promise<void> {
    this.#logIn(self);
    this.command(
      "REPLCONF",
      ...["capa", "eof", ...AIKV_WORDS],
      ...["rdb-only", "1", "rdb-channel", "1"],
      ...["listening-port", String(self.port)],
    );
    await this.#hearLogin(self);
    const reply = await this.reply();
    if (!reply.startsWith("-")) return;
    throw new LinkLost(
      `Master does not support dual-channel replication: ${reply}`,
      true,
    );
  }

  /**
   * On a connection of its own: the master's keys in the databases from `firstDb` on.
   * Undefined if this user may not run INFO.
   */
  async countKeys(
    self: Introduction,
    firstDb: number,
  ): Promise<number | undefined> {
    this.#logIn(self);
    this.command("INFO", "keyspace");
    await this.#hearLogin(self);
    const reply = await this.reply();
    if (reply.startsWith("-NOPERM") || UNKNOWN_COMMAND.test(reply)) {
      return undefined;
    }
    if (!/^\$\d+$/.test(reply)) {
      throw new LinkLost(
        `Unexpected reply to INFO from master: ${reply}`,
        true,
      );
    }
    let total = 0;
    for (let line; (line = await this.input.line()) !== "";) {
      const [, db, keys] = KEYSPACE_LINE.exec(line) ?? [];
      if (Number(db) >= firstDb) total += Number(keys);
    }
    return total;
  }

  #logIn({ user, password }: Introduction): void {
    if (password === null) return;
    this.command("AUTH", ...user === null ? [] : [user], password);
  }

  async #hearLogin({ password }: Introduction): Promise<void> {
    if (password === null) return;
    const reply = await this.reply();
    if (reply.startsWith("-")) {
      throw new LinkLost(`Unable to AUTH to MASTER: ${reply}`, true);
    }
  }

  /** The next line that is not empty: those are signs of life. */
  async reply(): Promise<string> {
    for (;;) {
      const line = await this.input.line();
      if (line !== "") return line;
    }
  }

  /** Masters need not understand all that they are told; the reply is empty then. */
  async #hear(what: string): Promise<string> {
    const reply = await this.reply();
    if (!reply.startsWith("-")) return reply;
    // It would take this server for an old Redis, and leave out what that cannot hold.
    if (UNKNOWN_COMMAND.test(reply)) {
      throw new LinkLost(
        "The master does not know REPLCONF. Remove its rename-command line for that command",
        true,
      );
    }
    this.#log.notice(
      `(Non critical) Master does not understand REPLCONF ${what}: ${reply}`,
    );
    return "";
  }

  /**
   * Asks for what follows a position, or for everything.
   *
   * @param takesOver the master is to follow this server's history as its replica did
   */
  async request(
    position: Position | undefined,
    takesOver: boolean,
  ): Promise<SyncAnswer> {
    const log = this.#log;
    const next = position === undefined ? -1 : position.offset + 1;
    log.notice(
      position === undefined
        ? "Partial resynchronization not possible (no cached master)"
        : `Trying a partial resynchronization (request ${position.id}:${next}).`,
    );
    this.command(
      "PSYNC",
      position?.id ?? "?",
      String(next),
      ...takesOver ? ["FAILOVER"] : [],
    );
    return this.#answerOf(await this.reply());
  }

  #answerOf(line: string): SyncAnswer {
    const log = this.#log;
    const full = FULL.exec(line);
    if (full !== null) {
      const [, id, offset] = full;
      log.notice(`Full resync from master: ${id}:${offset}`);
      return { kind: "full", position: { id, offset: Number(offset) } };
    }
    const goesOn = CONTINUE.exec(line);
    if (goesOn !== null) {
      log.notice("Successful partial resynchronization with master.");
      return { kind: "continue", id: goesOn[1] };
    }
    if (line === "+DUALCHANNELSYNC") {
      log.notice("PSYNC is not possible, initialize RDB channel.");
      return { kind: "channel" };
    }
    if (/^-(NOMASTERLINK|LOADING)/.test(line)) {
      log.notice(
        `The master is not ready for PSYNC yet: ${line}`,
      );
      return { kind: "later" };
    }
    if (line.startsWith("-ERR")) {
      log.notice(
        `The master refused PSYNC (reply: ${line})`,
      );
    } else log.warning(`Unexpected reply to PSYNC from master: ${line}`);
    return { kind: "refused", reply: line };
  }
}
