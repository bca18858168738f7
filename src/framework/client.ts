/**
 * A client as commands know it and may change it. The socket
 * and its buffers belong to the server (src/server/clients/connection.ts).
 */

import type { User } from "../acl/mod.ts";
import type { Reply } from "../core/mod.ts";
import type { Subscriber, Subscriptions } from "../pubsub/mod.ts";
import type { CommandEntry } from "./entries.ts";
import { Parkable, type WaitReason } from "./wait.ts";
import { CLIENT, type ClientOrigin, type Context } from "./context.ts";
import { type ClassOf, Instances } from "../base/instances.ts";
import type { SetTimer } from "../base/platform.ts";
import { setTimer as setRuntimeTimer } from "../base/sleep.ts";

/** CLIENT REPLY. `skip-next` becomes `skip` when the next command starts. */
export type ReplyMode = "on" | "off" | "skip-next" | "skip";

/** A command queued by MULTI, its arguments in the core's memory. */
export interface QueuedCommand {
  readonly entry: CommandEntry;
  /** A saved argument frame, to be freed with `frameFree`. */
  readonly frame: number;
}

/** A key a client watches. */
export interface WatchedKey {
  readonly db: number;
  /** Byte string. */
  readonly key: string;
  /** The key was past its time when it was watched, and is still there. */
  wasExpired: boolean;
}

/** CLIENT TRACKING: what a client wants to be told of. */
export interface TrackingState {
  /** Id of the client that is told instead of it; 0: none. */
  readonly redirect: number;
  readonly isBroadcast: boolean;
  readonly isOptIn: boolean;
  readonly isOptOut: boolean;
  /** It is not told of what it changes itself. */
  readonly isNoLoop: boolean;
  /** The client to be told instead was not there. */
  isBroken: boolean;
  /** CLIENT CACHING was given, for the next command. */
  isCachingGiven: boolean;
  /** In broadcasting mode: what keys begin with. Byte strings. */
  readonly prefixes: ReadonlySet<string>;
}

/** Replies on their way to a client, as CLIENT LIST counts them. */
export interface ReplyBuffers {
  /** Room of the first buffer; 0 while it is not needed. */
  readonly capacityBytes: number;
  /** The most bytes the first buffer held lately. */
  readonly peakBytes: number;
  /** Bytes in the first buffer. */
  readonly bufferedBytes: number;
  /** Further buffers, for replies too long for the first one or not taken. */
  readonly blocks: number;
  /** Memory of the further buffers. */
  readonly blockBytes: number;
}

/** Keys that a command waits for, and the reply if nothing happens to them. */
export interface BlockOptions {
  /** Argument indexes of the keys, in the order they are looked at. */
  readonly keys: readonly number[];
  /** The type (TYPE_* of the core) that a key must have to wake the command, if it has keys. */
  readonly type?: number;
  /** 0 waits for ever. */
  readonly timeoutMs: number;
  /** Replies what the command replies when the time is up. */
  readonly onTimeout: (reply: Reply) => void;
  /** A key that is deleted, or becomes another type, wakes the command, too. */
  readonly wakeOnDelete?: boolean;
  /**
   * Whether the command may be served from a key's entry, which has the right type. Without
   * it, any such entry will do. It spares an attempt in vain.
   */
  readonly isReady?: (entry: number) => boolean;
  /** The command is run again after so many milliseconds even if no key has changed. */
  readonly againMs?: number;
  /** The reason, if it does not wait for keys. */
  readonly reason?: WaitReason;
}

/** Commands of a client that other nodes of the cluster run. */
export interface ForwardedCommands {
  /** Some have no reply yet: later ones must not overtake them. */
  readonly isBusy: boolean;
  /** More replies come soon: those that are there are sent together with them. */
  readonly gathersReplies: boolean;
  /** The bytes of the commands that have no reply yet, which are kept outside the core. */
  readonly copiedBytes: number;
  /** Nothing is watched elsewhere any more, or queued for another node. */
  endTransaction(): void;
  /** Calls back once the next reply has been written. */
  afterReply(callback: () => void): void;
  /** Writes a reply of this node's behind those that are under way, and parks the client until then. */
  replyBehind(write: () => void): void;
}

/** State that a subsystem or a data type keeps for one client. */
export type Attachment = object & {
  /** The memory that it retains, which counts as the client's. */
  readonly bytes?: number;
  /** The client has sent RESET, or has disconnected. */
  reset?(): void;
};

/** The way to a client behind all replies. */
export interface DirectPort {
  /**
   * Sends bytes that are no reply: at least one of them, and resolves to how many.
   * They must stay as they are until then.
   */
  send(bytes: Uint8Array<ArrayBuffer>): Promise<number>;
  /** The same without waiting; returns how many, which may be none. */
  trySend(bytes: Uint8Array<ArrayBuffer>): number;
  /** Resolves when some of the replies that wait have been sent, or never will be. */
  whenSent(): Promise<void>;
}

/** The server's end of a client: its socket and buffers. */
export interface ClientPort {
  /** Closes after the replies written so far have been sent. */
  closeAfterReply(): void;
  /** Closes now. */
  close(): void;
  /** Bytes of replies waiting to be sent. */
  outputBytes(): number;
  replyBuffers(): ReplyBuffers;
  /** Bytes of the query that are no arguments yet, and the room its buffer still has. */
  queryBytes(): number;
  queryRoomBytes(): number;
  /** Memory of the query. */
  inputBytes(): number;
  /** Arguments of a command that is held up or not yet complete. */
  argumentBytes(): number;
  /** Memory the client holds. */
  memoryBytes(): number;
  /** How much of it is in the core, and so in `used_memory`. */
  coreBytes(): number;
  /** Replies that are not sent yet wait for this, and so do the client's next commands. */
  holdReplies(until: Promise<void>): void;
  /**
   * Delays what follows `mark`, a length that the output had during this command. Earlier
   * replies leave, and the client's next commands run.
   */
  delayOutput(mark: number, until: Promise<void>): void;
  /** Sends what was written to this client's output from outside its own turn. */
  flush(): void;
  /**
   * Between these, what is pushed waits for the end of the reply: a message in
   * the midst of an array would count as one of its elements.
   */
  beginReply(): void;
  endReply(): void;
  /** Whether replies have been written that are not on their way yet. */
  readonly hasUnsentReplies: boolean;
  readonly direct: DirectPort;
  /** Adds what is no reply: it is sent soon. Changes the selected output. */
  push(ptr: number, length: number): void;
  /**
   * From now on, or no longer, a reply that grows beyond the client's hard limit
   * is cut off there, and the client with it.
   */
  cutLongReply(isCut: boolean): void;
  /** Selects this client's output for the reply functions. */
  selectOutput(): void;
  /** Keeps a command until the client is resumed. */
  postpone(command: QueuedCommand): void;
  /** Goes on executing what was held up; not within the client's own turn. */
  resume(): void;
  /** The same after the current turn. */
  resumeSoon(): void;
  readonly isLoopback: boolean;
  /** For `fd=` in CLIENT LIST. */
  readonly descriptor: number;
}

/** State of a client. */
export class Client extends Parkable implements Subscriber {
  readonly id: number;
  /** `ip:port`, `[ip6]:port` or `path:0`. */
  readonly address: string;
  readonly localAddress: string;
  readonly createdMs: number;
  readonly isUnixSocket: boolean;
  readonly port: ClientPort;

  /** The context in which its commands run, except those of its transactions. */
  context: Context = CLIENT;
  #attachments: Instances<Attachment> | undefined = undefined;
  name = "";
  /** It speaks TLS, and so will wherever it is sent to. */
  isTls = false;
  /** It has connected to a direct port (`cluster-direct-port-offset`). */
  isDirect = false;
  /** It is the web console, whose INFO reports on this node alone. */
  isConsole = false;
  /** Set when it connects, before it may send anything. */
  user!: User;
  isAuthenticated = false;
  libraryName = "";
  libraryVersion = "";
  db = 0;
  /** 2 or 3. */
  protocol = 2;
  // Without a number to begin with, V8 would allocate each value of this field.
  lastInteractionMs: number = Infinity;
  /** Its memory in the totals of INFO, and whether that is still right (client_census.ts). */
  isCounted = true;
  countedBytes = 0;
  countedCoreBytes = 0;
  lastCommand: CommandEntry | undefined = undefined;
  /** Since it connected: commands, those of its scripts included, and bytes. */
  commandsProcessed = 0;
  /** Those of them that its scripts have run. */
  scriptCommands = 0;
  netInputBytes = 0;
  netOutputBytes = 0;
  /** The bytes that an HTTP peer has taken. `netOutputBytes` counts a reply only when it has taken all of it. */
  streamedBytes = 0;
  readEvents = 0;
  pipelines = 0;
  commandsBefore = 0;
  /** Number of the thread that has its socket; 0: the one that executes. */
  ioThread = 0;
  /** CLIENT CAPA, as letters of `capa=`. `r`: it follows a replica's REDIRECT. */
  capabilities = "";
  /** Memory of the arguments of a command that is held up. */
  argumentBytes = 0;
  /** Memory of the commands queued by MULTI. */
  multiBytes = 0;
  /** The part of them that is temporary memory. */
  multiTemporaryBytes = 0;

  inMulti = false;
  /** EXEC must fail: a command was rejected while queueing. */
  multiFailed = false;
  /** The reason, if this is a proxy client: its own client hears only the reply to EXEC. */
  unseenRefusal: string | undefined = undefined;
  /** EXEC must give null: a watched key changed. */
  isDirtyCas = false;
  queue: QueuedCommand[] = [];
  /** Flags of all queued commands, or-ed. */
  queueFlags = 0;
  /** The database in which the next queued command will run, if one has selected it. */
  queueDb: number | undefined = undefined;
  /** In a cluster: the slot of all their keys; negative if there is not exactly one. */
  queueSlot = -1;
  watched: WatchedKey[] = [];
  /** Memory of the keys it watches or blocks on, and of its tracking prefixes, about. */
  retainedBytes = 0;
  /** Memory of the keys of the tracking table that it has read, about. */
  trackedBytes = 0;
  /** Channels and patterns of a subscriber. */
  subscriptions: Subscriptions | undefined = undefined;
  /** A link to a replica: it carries data, and no replies. */
  isReplica = false;
  /** Replies that are to be sent tell of data, or of what became of them: they may have to wait. */
  knowsData = false;
  /** They wait at the reply gate. If not, whoever takes them waits there before passing them on. */
  isGated = true;
  /** Position in the stream of effects behind what it changed last. */
  writtenPosition = 0;
  /** The same in the stream that replicas read. */
  writtenOffset = 0;
  /** Present while CLIENT TRACKING is on. */
  tracking: TrackingState | undefined = undefined;

  /** Present once other nodes have been sent something for it. */
  forwarded: ForwardedCommands | undefined = undefined;
  /** Present if it runs the commands of cross-shard transactions, which wait elsewhere. */
  trial: {
    /** The command is a step of the coordinator's, not one that a client has sent. */
    isInternal: boolean;
    block(options: BlockOptions): void;
  } | undefined = undefined;

  replyMode: ReplyMode = "on";
  isMonitor = false;
  isNoEvict = false;
  isNoTouch = false;
  /** READONLY: a replica in a cluster may answer. */
  isReadOnly = false;
  /** ASKING: for the next command, or transaction, or the one that is being executed. */
  asking: "next" | "now" | undefined = undefined;
  /** The command being executed is its last one. */
  closesAfterCommand = false;
  /** Replies are pending and nothing more is to be read. */
  isClosing = false;
  /** Removed from the registry. */
  isClosed = false;
  /**
   * Unix time in milliseconds until which the command that comes next may wait for keys,
   * whatever it says: it has waited before, and they have moved. Infinity: for ever.
   */
  waitsUntilMs: number | undefined = undefined;

  constructor(
    id: number,
    address: string,
    localAddress: string,
    isUnixSocket: boolean,
    nowMs: number,
    port: ClientPort,
    setTimer: SetTimer = setRuntimeTimer,
  ) {
    super(setTimer);
    this.id = id;
    this.address = address;
    this.localAddress = localAddress;
    this.isUnixSocket = isUnixSocket;
    this.createdMs = nowMs;
    this.lastInteractionMs = nowMs;
    this.port = port;
  }

  /** Whether it is the link to this server's master, whose commands are never refused. */
  get isMaster(): boolean {
    return this.context.isMaster;
  }

  /** Whether it stands for scripts where they call commands. */
  get isScript(): boolean {
    return this.context.isScript;
  }

  /** Present if it stands for a client of another node. */
  get origin(): ClientOrigin | undefined {
    return this.context.origin;
  }

  /** Keeps state for as long as the client lives, one instance of each class. Returns it. */
  attach<State extends Attachment>(state: State): State {
    return (this.#attachments ??= new Instances()).add(state);
  }

  get hasAttachments(): boolean {
    return this.#attachments !== undefined;
  }

  attached<State extends Attachment>(
    kind: ClassOf<State>,
  ): State | undefined {
    return this.#attachments?.find(kind);
  }

  get attachedBytes(): number {
    if (this.#attachments === undefined) return 0;
    return this.#attachments.all.reduce(
      (sum, one) => sum + (one.bytes ?? 0),
      0,
    );
  }

  resetAttachments(): void {
    if (this.#attachments === undefined) return;
    for (const state of this.#attachments.all) state.reset?.();
  }

  /** Whether a command would join its transaction instead of running. */
  queues(entry: CommandEntry): boolean {
    return this.inMulti && !entry.traits.isNeverQueued;
  }

  get commandsSent(): number {
    return this.commandsProcessed - this.scriptCommands;
  }

  get isSubscriber(): boolean {
    return this.subscriptions !== undefined;
  }

  /** Only the commands of subscribers are allowed: RESP2 cannot tell messages from replies. */
  get isListeningOnly(): boolean {
    return this.subscriptions !== undefined && this.protocol === 2;
  }

  push(ptr: number, length: number): void {
    this.knowsData = true;
    this.port.push(ptr, length);
  }

  /** It is to be told where the master is, instead of data that a replica has. */
  get followsRedirects(): boolean {
    return this.capabilities !== "";
  }

  /** Whole seconds of the clock since it connected, as Redis counts them. */
  ageSeconds(nowMs: number): number {
    return Math.floor(nowMs / 1000) - Math.floor(this.createdMs / 1000);
  }

  /** Whole seconds of the clock since it sent something. */
  idleSeconds(nowMs: number): number {
    return Math.floor(nowMs / 1000) - Math.floor(this.lastInteractionMs / 1000);
  }

  /** `normal`, `master`, `replica` or `pubsub`, as CLIENT LIST TYPE has it. */
  get type(): "normal" | "master" | "replica" | "pubsub" {
    if (this.isMaster) return "master";
    if (this.isReplica) return "replica";
    return this.isSubscriber ? "pubsub" : "normal";
  }
}
