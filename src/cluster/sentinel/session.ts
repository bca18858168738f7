/**
 * One client of the Sentinel port. The port has its own password and channels, and no way to
 * the data: most applications ask their sentinels without any credentials.
 */

import { DEFAULT_USER } from "../../acl/mod.ts";
import { lowerCase } from "../../base/byte_string.ts";
import { REDIS_VERSION } from "../../base/version.ts";
import { globMatches } from "../../config/mod.ts";
import {
  sentinelLines,
  type SentinelNode,
  sentinelReply,
  wrongArity,
} from "./queries.ts";
import {
  array,
  bulk,
  error,
  map,
  NULL,
  OK,
  type Protocol,
  push,
  type Reply,
  sequence,
  simple,
} from "../topology/resp.ts";

/** Sentinel has about forty kinds of events. */
const SUBSCRIPTIONS_MAX = 64;
const CHANNEL_BYTES_MAX = 64;

const NO_AUTH = error("NOAUTH Authentication required.");
const NO_PERMISSION = error(
  "NOPERM On this port, a user needs a password and the permission for ROLE or CLUSTER SLOTS",
);
const WRONG_PASSWORD = error(
  "WRONGPASS invalid username-password pair or user is disabled.",
);

/** Dependencies of {@linkcode Session}. */
export interface SessionParts {
  readonly clientId: number;
  hasPassword(): boolean;
  accepts(user: string, password: string): boolean;
  mayQuery(user: string | undefined): boolean;
  /** The node as it is now, for a client that has authenticated as this user or has not. */
  node(user: string | undefined): SentinelNode;
}

/** A command: the least and the most arguments behind its name, and its handler. */
type Command = readonly [
  least: number,
  most: number,
  run: (args: readonly string[]) => Reply | Promise<Reply>,
];

/** Executes a client's commands, and keeps its state. */
export class Session {
  protocol: Protocol = 2;
  /** The connection is to close after the last reply. */
  isOver = false;
  readonly #parts: SessionParts;
  readonly #channels = new Set<string>();
  readonly #patterns = new Set<string>();
  #user: string | undefined = undefined;
  #name = "";
  readonly #commands = new Map<string, Command>([
    ["auth", [1, 2, (args) => this.#authenticate(args) ?? OK]],
    ["hello", [0, Infinity, (args) => this.#hello(args)]],
    ["quit", [0, Infinity, () => this.#quit()]],
    ["ping", [0, 1, ([text]) => this.#ping(text)]],
    ["client", [1, Infinity, (args) => this.#client(args)]],
    ["info", [0, Infinity, (sections) => this.#info(sections)]],
    ["role", [0, 0, () => this.#role()]],
    ["sentinel", [
      1,
      Infinity,
      (args) => sentinelReply(() => this.#node, args),
    ]],
    ...this.#subscriptionCommands("", this.#channels),
    ...this.#subscriptionCommands("p", this.#patterns),
  ]);

  constructor(parts: SessionParts) {
    this.#parts = parts;
  }

  /** Undefined until the client has authenticated. */
  get user(): string | undefined {
    return this.#user;
  }

  get #node(): SentinelNode {
    return this.#parts.node(this.#user);
  }

  /** Why the client may do nothing but authenticate, if so. */
  get #refusal(): Reply | undefined {
    if (this.#parts.mayQuery(this.#user)) return undefined;
    return this.#user === undefined ? NO_AUTH : NO_PERMISSION;
  }

  get #subscriptionCount(): number {
    return this.#channels.size + this.#patterns.size;
  }

  execute([word, ...args]: readonly string[]): Reply | Promise<Reply> {
    const name = lowerCase(word);
    const command = this.#commands.get(name);
    if (command === undefined) return this.#unknown(word);
    const [least, most, run] = command;
    if (args.length < least || args.length > most) return wrongArity(name);
    const isOpen = name === "auth" || name === "hello" || name === "quit";
    return isOpen ? run(args) : this.#refusal ?? run(args);
  }

  #unknown(word: string): Reply {
    // As Redis does, so that a web page cannot make a browser send commands in a request's body.
    this.isOver = /^(post|host:)$/i.test(word);
    return error(
      `ERR unknown command '${word}' on a Sentinel port. SENTINEL MASTERS names the server`,
    );
  }

  #quit(): Reply {
    this.isOver = true;
    return OK;
  }

  /** The error, if there is one. */
  #authenticate(credentials: readonly string[]): Reply | undefined {
    const { hasPassword, accepts } = this.#parts;
    if (!hasPassword() && credentials.length === 1) {
      return error(
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
      );
    }
    const user = credentials.at(-2) ?? DEFAULT_USER;
    // Any password does, and so it proves nothing.
    const isAnonymous = user === DEFAULT_USER && !hasPassword();
    if (!isAnonymous && !accepts(user, credentials.at(-1)!)) {
      return WRONG_PASSWORD;
    }
    this.#user = isAnonymous ? undefined : user;
    return undefined;
  }

  #hello(
    [version = String(this.protocol), ...options]: readonly string[],
  ): Reply {
    if (version !== "2" && version !== "3") {
      return error("NOPROTO unsupported protocol version");
    }
    let name = this.#name;
    while (options.length > 0) {
      const option = options.shift()!;
      if (lowerCase(option) === "auth" && options.length >= 2) {
        const refusal = this.#authenticate(options.splice(0, 2));
        if (refusal !== undefined) return refusal;
      } else if (lowerCase(option) === "setname" && options.length >= 1) {
        name = options.shift()!;
      } else return error(`ERR Syntax error in HELLO option '${option}'`);
    }
    const refusal = this.#refusal;
    if (refusal !== undefined) return refusal;
    this.#name = name;
    this.protocol = version === "3" ? 3 : 2;
    return map({
      server: "redis",
      version: REDIS_VERSION,
      proto: this.protocol,
      id: this.#parts.clientId,
      mode: "sentinel",
      modules: array([]),
    });
  }

  #ping(text: string | undefined): Reply {
    if (this.protocol === 2 && this.#subscriptionCount > 0) {
      return array(["pong", text ?? ""]);
    }
    return text === undefined ? simple("PONG") : bulk(text);
  }

  /** The subcommands that libraries send as they connect. */
  #client([word, ...args]: readonly string[]): Reply {
    switch (`${lowerCase(word)} ${args.length}`) {
      case "id 0":
        return sequence([this.#parts.clientId]);
      case "getname 0":
        return this.#name === "" ? NULL : bulk(this.#name);
      case "setname 1":
        this.#name = args[0];
        return OK;
      case "setinfo 2":
        // No command of this port lists clients, so the value is not kept.
        return /^lib-(name|ver)$/i.test(args[0])
          ? OK
          : error(`ERR Unrecognized option '${args[0]}'`);
      default:
        return error(`ERR unknown subcommand '${word}' on a Sentinel port`);
    }
  }

  #info(names: readonly string[]): Reply {
    const { id, monitored } = this.#node;
    const wanted = names.map(lowerCase);
    const isAll = wanted.length === 0 ||
      wanted.some((name) => /^(all|default|everything)$/.test(name));
    const sections = Object.entries({
      Server: [
        `redis_version:${REDIS_VERSION}`,
        "redis_mode:sentinel",
        `run_id:${id}`,
      ],
      Sentinel: sentinelLines(monitored),
    }).filter(([title]) => isAll || wanted.includes(lowerCase(title)));
    return bulk(
      sections.map(([title, lines]) =>
        `# ${title}\r\n${lines.join("\r\n")}\r\n`
      )
        .join("\r\n"),
    );
  }

  #role(): Reply {
    return array(["sentinel", array([this.#node.monitored.name])]);
  }

  #subscriptionCommands(
    prefix: string,
    set: Set<string>,
  ): (readonly [string, Command])[] {
    const [subscribe, unsubscribe] = ["subscribe", "unsubscribe"]
      .map((name) => prefix + name);
    const add = (name: string): Reply => {
      const isFull = !set.has(name) &&
        this.#subscriptionCount === SUBSCRIPTIONS_MAX;
      if (isFull || name.length > CHANNEL_BYTES_MAX) {
        return error(
          `ERR a Sentinel port allows ${SUBSCRIPTIONS_MAX} subscriptions of ${CHANNEL_BYTES_MAX} bytes`,
        );
      }
      set.add(name);
      return push([subscribe, name, this.#subscriptionCount]);
    };
    const remove = (name: string | undefined): Reply => {
      if (name !== undefined) set.delete(name);
      return push([unsubscribe, name ?? NULL, this.#subscriptionCount]);
    };
    const removeAll = (names: readonly string[]): Reply =>
      names.length === 0 ? remove(undefined) : sequence(names.map(remove));
    return [
      [subscribe, [1, Infinity, (names) => sequence(names.map(add))]],
      [unsubscribe, [
        0,
        Infinity,
        (names) => removeAll(names.length > 0 ? names : [...set]),
      ]],
    ];
  }

  /** The messages that this client gets for an event, if any. */
  messagesOf(channel: string, message: string): Reply {
    if (this.#refusal !== undefined) return sequence([]);
    return sequence([
      ...this.#channels.has(channel)
        ? [push(["message", channel, message])]
        : [],
      ...[...this.#patterns].filter((pattern) => globMatches(pattern, channel))
        .map((pattern) => push(["pmessage", pattern, channel, message])),
    ]);
  }
}
