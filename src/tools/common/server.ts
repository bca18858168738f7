/**
 * The client with which all tools talk to a server. Arguments and replies are byte strings,
 * so whatever is read from one server can be sent to another. Only messages are text.
 */

import { assert } from "../../base/assert.ts";
import { type ByteString, fromBytes, toText } from "../../base/byte_string.ts";
import { ConnectError } from "../../base/connect_error.ts";
import {
  RespConnectionError,
  RespError,
  type RespReply,
} from "../../base/resp/client.ts";
import { TOOL_NAME } from "../../cluster/sentinel/cluster_view_names.ts";
import { withOwnKeyspace } from "../../cluster/topology/keyspace_counts.ts";
import { OWN_NAMES_CAPABILITY } from "../../replication/protocol/mod.ts";
import { type Address, addressText, type Endpoint } from "./address.ts";

/** A connection to a server, as `RespClient` is one. */
export interface Connection {
  readonly isClosed: boolean;
  call(...args: readonly ByteString[]): Promise<RespReply>;
  close(): void;
}

/** Rejects with `ConnectError`. */
export type Connect = (endpoint: Endpoint) => Promise<Connection>;

/** A server cannot be reached, or says no; the message is for the user. */
export class ServerError extends Error {
  override readonly name = "ServerError";
  /** The server is not there, or gone: nobody knows whether it did what it was told. */
  readonly isAbsence: boolean;

  constructor(message: string, isAbsence = false, options?: ErrorOptions) {
    super(message, options);
    this.isAbsence = isAbsence;
  }
}

/** Makes a {@linkcode ServerError} of a connection's failure, and returns any other error as it is. */
export function absenceOf(name: string, cause: unknown): unknown {
  return cause instanceof ConnectError || cause instanceof RespConnectionError
    ? new ServerError(`${name} cannot be reached: ${cause.message}`, true, {
      cause,
    })
    : cause;
}

/** Whether the other side has closed a connection, as `CLIENT KILL`, `timeout` and proxies do. */
function isDrop(error: unknown): boolean {
  if (error instanceof ServerError) return isDrop(error.cause);
  // A TLS handshake is a part of connecting.
  if (error instanceof ConnectError) return /reset by peer/.test(error.message);
  return error instanceof RespConnectionError && !error.isTimeout;
}

export const NO_CLUSTER = /cluster support disabled/;

/** Errors that an AiKv keeps for ordinary clients, and the command that makes one a tool. */
const REMEDIES: readonly (readonly [RegExp, readonly ByteString[]])[] = [
  // It may have renamed the command.
  [/^ERR unknown command/, ["REPLCONF", "capa", OWN_NAMES_CAPABILITY]],
  // This may be a port that Sentinel names.
  [NO_CLUSTER, ["HELLO", "2", "SETNAME", TOOL_NAME]],
];
const ATTEMPTS_MAX = 5;
const NOT_A_BYTE = /[\u0100-\uffff]/;

/**
 * Runs an operation again from its start if its connection is dropped, so it must be safe
 * to repeat from any point. A server that is down or silent fails it at once.
 */
export async function retryDropped<Result>(
  operation: (isRetry: boolean) => Promise<Result>,
  isWanted: () => boolean = () => true,
): Promise<Result> {
  for (let attempt = 1;; attempt++) {
    try {
      return await operation(attempt > 1);
    } catch (error) {
      if (!isDrop(error) || attempt === ATTEMPTS_MAX || !isWanted()) {
        throw error;
      }
    }
  }
}

/** For `catch`: returns the error of a server as a result, and throws any other error. */
export function asServerError(error: unknown): ServerError {
  if (error instanceof ServerError) return error;
  throw error;
}

/** For `catch`: returns the message of a server's error reply, and throws any other error. */
export function refusalText(error: unknown): string {
  if (asServerError(error).isAbsence) throw error;
  return asServerError(error).message;
}

/** For `catch`: makes a value of a server's error reply that matches, and throws any other error. */
export function ifRefused<Value>(
  value: Value,
  pattern = /^/,
): (error: unknown) => Value {
  return (error) => {
    if (pattern.test(refusalText(error))) return value;
    throw error;
  };
}

/** For `catch`: ignores a server that refuses or cannot be reached, and throws any other error. */
export function ignoreServerError(error: unknown): void {
  asServerError(error);
}

/**
 * The reply to a command that prepares a new connection. If the server refuses it, closes the
 * connection and rejects with a {@linkcode ServerError} that begins with `prefix`.
 */
export async function prepare(
  connection: Connection,
  command: readonly ByteString[],
  prefix = "",
): Promise<RespReply> {
  const reply = await connection.call(...command);
  if (!(reply instanceof RespError)) return reply;
  connection.close();
  throw new ServerError(prefix + toText(reply.text));
}

/** Authenticates a new connection, if the endpoint has a password. Rejects as {@linkcode prepare} does. */
export async function authenticate(
  connection: Connection,
  { user, password }: Endpoint,
  prefix = "",
): Promise<void> {
  if (password === "") return;
  const words = [...user === "" ? [] : [user], password];
  await prepare(connection, ["AUTH", ...words], prefix);
}

/** Fields of INFO. */
export class Info {
  readonly text: ByteString;
  readonly #fields: ReadonlyMap<string, ByteString>;

  constructor(text: ByteString) {
    this.text = withOwnKeyspace(text);
    const fields = this.#fields = new Map(
      text.split("\r\n").filter((line) => line.includes(":")).map((line) => {
        const end = line.indexOf(":");
        return [line.slice(0, end), line.slice(end + 1)];
      }),
    );
    // On a port that Sentinel names, a cluster node says that it is none.
    if (fields.has("cluster_shard_nodes")) fields.set("cluster_enabled", "1");
  }

  /** Empty if there is no such field. */
  get(name: string): ByteString {
    return this.#fields.get(name) ?? "";
  }

  /** 0 if there is no such field. */
  number(name: string): number {
    return Number(this.get(name)) || 0;
  }

  /** Values of all lines that a pattern matches, by its groups. */
  lines(pattern: RegExp): RegExpExecArray[] {
    return [...this.text.matchAll(pattern)];
  }

  /** The sum of the numbers that a pattern's first group matches. */
  sum(pattern: RegExp): number {
    return this.lines(pattern).reduce((sum, [, text]) => sum + Number(text), 0);
  }

  /** The numbers of the databases that have keys. */
  get databases(): number[] {
    return this.lines(/^db(\d+):/gm).map(([, db]) => Number(db));
  }

  /** The addresses of a master's replicas. A tool that reads the stream has no port, and is left out. */
  get replicas(): Address[] {
    return this.lines(/^slave\d+:ip=([^,]+),port=([1-9]\d*)/gm)
      .map(([, host, port]) => ({ host, port: Number(port) }));
  }

  /** Keys of all databases. */
  get keys(): number {
    return this.sum(/^db\d+:keys=(\d+)/gm);
  }

  /** `AiKv 0.1.0`, `Redis 7.0.15`, `Valkey 8.0.1` */
  get product(): string {
    const aikv = this.get("aikv_version");
    if (aikv !== "") return `AiKv ${aikv}`;
    const valkey = this.get("valkey_version");
    return valkey !== ""
      ? `Valkey ${valkey}`
      : `Redis ${this.get("redis_version")}`;
  }

  get isAikv(): boolean {
    return this.get("aikv_version") !== "";
  }

  /** Whether it is an AiKv with the LSM engine, whose keys on disk `INFO datatypes` does not count. */
  get isLsm(): boolean {
    return this.get("lsm_file_bytes") !== "";
  }

  /** Whether it has a `maxmemory`, and a policy that evicts keys there. */
  get mayEvict(): boolean {
    const policies = this.get("aikv_maxmemory_policies") ||
      this.get("maxmemory_policy");
    return /allkeys|volatile/.test(policies) && this.number("maxmemory") !== 0;
  }

  get isValkey(): boolean {
    return !this.isAikv && this.get("valkey_version") !== "";
  }

  /** Whether it is a Valkey of this version, or of a later one. */
  isValkeySince(major: number, minor: number): boolean {
    return this.isValkey && this.#isSince("valkey_version", major, minor);
  }

  /** Whether the server offers what this version of Redis does. */
  isSince(major: number, minor: number): boolean {
    return this.#isSince("redis_version", major, minor);
  }

  #isSince(field: string, major: number, minor: number): boolean {
    const [ownMajor, ownMinor] = this.get(field).split(".").map(Number);
    return ownMajor > major || ownMajor === major && ownMinor >= minor;
  }
}

/**
 * A server that takes one call at a time, and reconnects when a call needs it. `call` and
 * `transaction` send their commands at most once. The other methods survive a dropped connection.
 */
export class Server {
  readonly endpoint: Endpoint;
  /** Its product, once that is known, and its address. */
  name: string;
  readonly #connect: Connect;
  readonly #passwordAdvice: string;
  #connection: Connection | undefined = undefined;
  #closeCount = 0;

  /** @param passwordAdvice tells the user how to supply a missing password */
  constructor(
    endpoint: Endpoint,
    connect: Connect,
    passwordAdvice =
      "put it in the URL, or in AIKV_FROM_PASSWORD or AIKV_TO_PASSWORD",
  ) {
    this.#passwordAdvice = passwordAdvice;
    this.endpoint = endpoint;
    this.name = addressText(endpoint);
    this.#connect = connect;
  }

  close(): void {
    this.#closeCount++;
    this.#connection?.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** {@linkcode retryDropped} for calls of this server. `close` ends the retries. */
  retry<Result>(
    operation: (isRetry: boolean) => Promise<Result>,
  ): Promise<Result> {
    const closeCount = this.#closeCount;
    return retryDropped(operation, () => closeCount === this.#closeCount);
  }

  /** `call`, for a command that may run twice and needs no state of the connection. */
  callIdempotent(...args: readonly ByteString[]): Promise<RespReply> {
    return this.retry(() => this.call(...args));
  }

  /** The reply to a command; rejects with {@linkcode ServerError}, also where it is an error. */
  async call(...args: readonly ByteString[]): Promise<RespReply> {
    return this.#accepted(args, await this.#reply(args));
  }

  /** Commands that are carried out together, or not at all; the replies to them. */
  async transaction(
    ...commands: readonly (readonly ByteString[])[]
  ): Promise<readonly RespReply[]> {
    await this.call("MULTI");
    // On a new connection they would be carried out at once.
    const connection = this.#connection!;
    try {
      for (const command of commands) {
        this.#accepted(command, await this.#reply(command, connection));
      }
      const exec = ["EXEC"];
      const replies = this.#accepted(exec, await this.#reply(exec, connection));
      return (replies as readonly RespReply[]).map((reply, index) =>
        this.#accepted(commands[index], reply)
      );
    } catch (error) {
      // Further commands would be queued where the transaction is still open.
      connection.close();
      throw error;
    }
  }

  /** The reply, whatever it is; by the present connection unless one is given. */
  async #reply(
    args: readonly ByteString[],
    connection?: Connection,
  ): Promise<RespReply> {
    assert(!args.some((arg) => NOT_A_BYTE.test(arg)), "arguments are bytes");
    try {
      const present = connection ?? await this.#connected();
      let reply = await present.call(...args);
      for (const [error, remedy] of REMEDIES) {
        if (!(reply instanceof RespError && error.test(reply.text))) continue;
        await present.call(...remedy);
        reply = await present.call(...args);
      }
      return reply;
    } catch (error) {
      throw absenceOf(this.name, error);
    }
  }

  async #connected(): Promise<Connection> {
    if (this.#connection === undefined || this.#connection.isClosed) {
      const connection = await this.#connect(this.endpoint);
      const prefix = `Authentication with ${this.name} failed: `;
      await authenticate(connection, this.endpoint, prefix);
      this.#connection = connection;
    }
    return this.#connection;
  }

  #accepted(command: readonly ByteString[], reply: RespReply): RespReply {
    if (!(reply instanceof RespError)) return reply;
    const text = toText(reply.text);
    throw new ServerError(
      text.startsWith("NOAUTH")
        ? `${this.name} requires a password: ${this.#passwordAdvice}.`
        : `${this.name} replied to ${command[0]} with: ${text}`,
    );
  }

  /** The server's reasons not to run these commands, by their names, as far as it tells beforehand. */
  async refusalsOf(
    commands: readonly (readonly ByteString[])[],
  ): Promise<ReadonlyMap<string, string>> {
    const refusals = new Map<string, string>();
    for (const command of commands) {
      const refusal = await this.retry(() => this.#refusalOf(command));
      if (refusal !== undefined) refusals.set(command[0], refusal);
    }
    return refusals;
  }

  async #refusalOf(
    command: readonly ByteString[],
  ): Promise<string | undefined> {
    // Without arguments no server runs it, and one that does not know it says so.
    const reply = await this.#reply([command[0]]);
    if (
      reply instanceof RespError && !/wrong number of arg/i.test(reply.text)
    ) return toText(reply.text).replace(/, with args.*/, "");
    const user = this.endpoint.user || "default";
    const verdict = await this.#reply(["ACL", "DRYRUN", user, ...command]);
    // An error means that the server cannot be asked, because it is old or strict.
    return verdict instanceof Uint8Array ? toText(verdict) : undefined;
  }

  async info(...sections: readonly ByteString[]): Promise<Info> {
    const info = new Info(
      byteStringOf(await this.callIdempotent("INFO", ...sections)),
    );
    this.name = `${info.product} at ${addressText(this.endpoint)}`;
    return info;
  }

  /** The same with what AiKv reports on request only: the kinds of data that it holds. */
  async infoWithDatatypes(): Promise<Info> {
    const info = await this.info();
    if (!info.isAikv) return info;
    return new Info(
      info.text + byteStringOf(await this.callIdempotent("INFO", "datatypes")),
    );
  }

  /** Whether the server knows a command by this name; it must need arguments. */
  async hasCommand(name: string): Promise<boolean> {
    const reply = await this.retry(() => this.#reply([name]));
    return !(reply instanceof RespError && /unknown command/.test(reply.text));
  }

  /** Settings by their names; none where the server does not tell. */
  async settings(): Promise<ReadonlyMap<string, ByteString>> {
    const reply = await this.callIdempotent("CONFIG", "GET", "*").catch(
      ifRefused([]),
    );
    return new Map(Object.entries(recordOf(reply)));
  }
}

/** The bytes of a string, or the digits of an integer. */
export function byteStringOf(reply: RespReply): ByteString {
  return reply instanceof Uint8Array ? fromBytes(reply) : `${reply}`;
}

/** The elements of an array. */
export function byteStringsOf(reply: RespReply): ByteString[] {
  return (reply as readonly RespReply[]).map(byteStringOf);
}

/** Converts a map, which RESP2 sends as alternating names and values. */
export function recordOf(reply: RespReply): Record<string, ByteString> {
  const words = byteStringsOf(reply);
  return Object.fromEntries(
    words.flatMap((name, at) => at % 2 === 0 ? [[name, words[at + 1]]] : []),
  );
}

/** Converts an array of maps. */
export function recordsOf(reply: RespReply): Record<string, ByteString>[] {
  return (reply as readonly RespReply[]).map(recordOf);
}
