/**
 * The link of a replica to its master, for as long as it follows this one: it is
 * made, broken and made again.
 *
 *   connect → connecting → handshake → sync → connected
 *      ^                       \_________________^  |
 *      \____________________________________________/
 *
 * The data, and their position in the master's history, belong to a
 * {@linkcode Copy}. A link that is closed gives it nothing more.
 */

import type { Clock, Stream } from "../../base/interfaces.ts";
import { beginChannelSync, type ChannelSync } from "./channel_sync.ts";
import {
  checkAnswer,
  checkSnapshot,
  type DirectedCopy,
  type Direction,
} from "./direction.ts";
import type { HeldStream } from "./held_stream.ts";
import type { Consumer, StreamSource } from "./link_input.ts";
import { LinkLost } from "./link_lost.ts";
import {
  type Introduction,
  MasterSession,
  type Origin,
  type Position,
  type SyncAnswer,
} from "./master_session.ts";
import type { Log } from "./parts.ts";
import { ReconnectBackoff } from "./reconnect_backoff.ts";
import { Transfer } from "./transfer.ts";

/** States, as ROLE names them. */
export type MasterLinkState =
  | "connect"
  | "connecting"
  | "handshake"
  | "sync"
  | "connected";

/** How a link has fared. Attempts are counted per master, and outages since the server became a replica. */
export interface LinkHistory {
  /** Attempts to connect: all of them, and those since the link last broke. */
  readonly attempts: number;
  readonly currentAttempts: number;
  /** Since it was connected; undefined while it is not. */
  readonly upMs: number | undefined;
  /** Whether it has ever been connected, to this master or an earlier one. */
  readonly hasBeenUp: boolean;
  /** All outages after the first connection, the present one included. */
  readonly totalDownMs: number;
}

export interface MasterAddress {
  readonly host: string;
  readonly port: number;
  /** The master's cluster bus port, in a cluster. */
  readonly busPort?: number;
}

/** The data of a replica. */
export interface Copy {
  /** Where they stand; undefined if that is in no history. */
  readonly position: Position | undefined;
  /** They may lack writes from before their position, so no stream can complete them. */
  readonly isRepaired: boolean;
  /** How much of the history is on this server's disk; undefined where it keeps nothing there. */
  readonly syncedOffset: number | undefined;
  /**
   * Takes all data anew, which are of this position. Rejects if that fails;
   * {@linkcode LinkLost} tells the log why.
   *
   * @param directed what the shard says of this sync, in a cluster
   */
  replace(
    transfer: Transfer,
    position: Position,
    directed: DirectedCopy | undefined,
  ): Promise<void>;
  /** The stream follows, under another name of the history if one is given. */
  begin(stream: Stream, id: string | undefined, direction?: Direction): void;
  /** Takes what comes next. */
  take: Consumer;
  /** Nothing more comes: what is not executed, or not loaded, is forgotten. */
  end(): void;
}

/** The master is to become a replica of this server's history: FAILOVER. */
export interface Takeover {
  /** The master has answered, and follows or does not. */
  onAnswer(isAccepted: boolean): void;
}

/** Links that are not like any other. */
export interface MasterLinkOptions {
  readonly takeover?: Takeover;
  readonly direction?: Direction;
  /** Shared by links that are made for one attempt each. */
  readonly backoff?: ReconnectBackoff;
  /** The closed link that this one replaces, and whose outage it continues. */
  readonly previous?: MasterLink | undefined;
}

/** Dependencies of {@linkcode MasterLink}. */
export interface MasterLinkParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly copy: Copy;
  /** Connects; rejects with {@linkcode LinkLost}. */
  connect(address: MasterAddress, timeoutMs: number): Promise<Stream>;
  introduction(): Introduction;
  /** `repl-timeout` */
  timeoutMs(): number;
  /** Memory for the stream while a snapshot is taken; 0: there is no bound. */
  heldBytesMax(): number;
  /** The state has changed. */
  onChange(): void;
}

type AcceptedSync = Exclude<
  SyncAnswer,
  { readonly kind: "later" | "refused" }
>;

/** Stream that goes on where the data stand. */
interface Continuation {
  readonly source: StreamSource;
  /** Present name of the history, if the master has told it. */
  readonly id: string | undefined;
}

/** An attempt that the master has accepted, as the back-off judges it. */
interface Course {
  readonly isFullSync: boolean;
  readonly firstOffset: number | undefined;
  /** When the link came up, on the monotonic clock. */
  upMs?: number;
  /** The connection has ended or timed out. */
  isBroken?: boolean;
}

/** After so many second connections that were of no use, one has to do. */
const FAILED_CHANNELS_MAX = 2;

/** How the log begins to tell why a link could not be made. */
const FAILED_STEPS: Readonly<Partial<Record<MasterLinkState, string>>> = {
  connecting: "Error condition on socket for SYNC",
  handshake: "The handshake with the master failed",
  sync: "The full sync from the master failed",
};
const TIMEOUTS: Readonly<Partial<Record<MasterLinkState, string>>> = {
  connecting: "Timeout connecting to the MASTER...",
  handshake: "Timeout connecting to the MASTER...",
  sync:
    "Timeout waiting for the master's snapshot. Raise repl-timeout if this repeats.",
  connected: "MASTER timeout: no data nor PING received...",
};

/** Connects to one master, syncs, and reconnects after failures. */
export class MasterLink {
  readonly address: MasterAddress;
  readonly #parts: MasterLinkParts;
  readonly #direction: Direction | undefined;
  /** Asked for until the master has answered; links made later are like any other. */
  #takeover: Takeover | undefined;
  #state: MasterLinkState = "connect";
  #session: MasterSession | undefined = undefined;
  #transfer: Transfer | undefined = undefined;
  /** Second connection, by which a snapshot comes. */
  #channel: MasterSession | undefined = undefined;
  /** The connection on which the master is asked for its count of keys. */
  #inquiry: MasterSession | undefined = undefined;
  /** Second connections in a row that have come to nothing. */
  #failedChannels = 0;
  /** Stream behind the last snapshot that came by a second connection. */
  #held: HeldStream | undefined = undefined;
  /** Each attempt has a number: an older one that comes to something is nobody's. */
  #attempt = 0;
  #course: Course | undefined = undefined;
  readonly #backoff: ReconnectBackoff;
  /** Begins the next attempt when the back-off allows it. */
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #heardMs = 0;
  /** Since when it has been down, on the monotonic clock. */
  #downMs: number | undefined;
  /** When it was last connected, on the monotonic clock; undefined before the first time. */
  #upMs: number | undefined = undefined;
  /** Outages that have ended, and the attempts to connect. */
  readonly #totals = { downMs: 0, attempts: 0, currentAttempts: 0 };
  #isClosed = false;
  #isHalted = false;

  constructor(
    parts: MasterLinkParts,
    address: MasterAddress,
    { takeover, direction, previous, backoff = new ReconnectBackoff() }:
      MasterLinkOptions = {},
  ) {
    this.#parts = parts;
    this.address = address;
    this.#takeover = takeover;
    this.#direction = direction;
    this.#backoff = backoff;
    backoff.useMaster(address.host, address.port);
    this.#downMs = parts.clock.monotonicMs();
    if (previous === undefined) return;
    this.#downMs = previous.#downMs;
    this.#upMs = previous.#upMs;
    this.#totals.downMs = previous.#totals.downMs;
  }

  get state(): MasterLinkState {
    return this.#state;
  }

  /** Snapshot that is being received. */
  get transfer(): Transfer | undefined {
    return this.#transfer;
  }

  /** What the master has said in the handshake of the present attempt. */
  get origin(): Origin {
    return this.#session?.origin ?? { abandoned: [] };
  }

  /** {@linkcode MasterSession.countKeys}, as a step of the present attempt and under its timeout. */
  async countKeys(firstDb: number): Promise<number | undefined> {
    const { log, introduction } = this.#parts;
    const stream = await this.#connectAgain(this.#attempt);
    const events = { onHeard: () => {}, onLost: () => {} };
    const inquiry = this.#inquiry = new MasterSession(stream, log, events);
    try {
      return await inquiry.countKeys(introduction(), firstDb);
    } finally {
      if (this.#inquiry === inquiry) this.#closeInquiry();
    }
  }

  #closeInquiry(): void {
    this.#inquiry?.close();
    this.#inquiry = undefined;
  }

  /** Memory of the stream that waits for a snapshot to be taken, now and at most. */
  get held(): { readonly bytes: number; readonly peakBytes: number } {
    const { heldBytes = 0, peakBytes = 0 } = this.#held ?? {};
    return { bytes: heldBytes, peakBytes };
  }

  /** Milliseconds since something was heard; undefined while there is no connection. */
  get silentMs(): number | undefined {
    return this.#session === undefined
      ? undefined
      : this.#sinceMs(this.#heardMs);
  }

  /** Milliseconds since it was connected; undefined while it is. */
  get downMs(): number | undefined {
    return this.#downMs === undefined ? undefined : this.#sinceMs(this.#downMs);
  }

  /** Attempts to connect, and the time spent with and without a connection. */
  get history(): LinkHistory {
    const { downMs, attempts, currentAttempts } = this.#totals;
    const upMs = this.#upMs;
    return {
      attempts,
      currentAttempts,
      upMs: this.#state === "connected" ? this.#sinceMs(upMs!) : undefined,
      hasBeenUp: upMs !== undefined,
      totalDownMs: upMs === undefined ? 0 : downMs + (this.downMs ?? 0),
    };
  }

  #sinceMs(ms: number): number {
    return this.#parts.clock.monotonicMs() - ms;
  }

  #enter(state: MasterLinkState): void {
    this.#state = state;
    this.#heardMs = this.#parts.clock.monotonicMs();
    if (state === "connecting") {
      this.#totals.attempts++;
      this.#totals.currentAttempts++;
    } else if (state === "connected") {
      if (this.#upMs !== undefined) this.#totals.downMs += this.downMs ?? 0;
      this.#upMs = this.#heardMs;
      this.#downMs = undefined;
    }
    this.#parts.onChange();
  }

  // --------------------------------------------------------------- its course

  /** Begins to connect: at once, unless links to this master have kept failing. */
  open(): void {
    const waitMs = Math.ceil(-this.#sinceMs(this.#backoff.dueMs));
    if (waitMs <= 0) return this.#connect();
    this.#parts.log.notice(
      `The link to the master keeps failing; next attempt in ${waitMs} ms`,
    );
    this.#timer ??= setTimeout(() => this.#connect(), waitMs);
  }

  #connect(): void {
    const { log } = this.#parts;
    this.#stopTimer();
    const attempt = ++this.#attempt;
    log.notice("MASTER <-> REPLICA sync started");
    this.#enter("connecting");
    this.#run(attempt).catch((error) => {
      if (!(error instanceof LinkLost)) throw error;
      if (this.#isCurrent(attempt)) this.#fail(error);
    });
  }

  #stopTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #isCurrent(attempt: number): boolean {
    return !this.#isClosed && attempt === this.#attempt;
  }

  async #run(attempt: number): Promise<void> {
    const { log, copy, introduction, timeoutMs } = this.#parts;
    const stream = await this.#parts.connect(this.address, timeoutMs());
    if (!this.#isCurrent(attempt)) {
      stream.close();
      return;
    }
    log.notice("Connected to the master; starting the handshake.");
    const session = new MasterSession(stream, log, {
      onHeard: () => {
        // Nothing stands in for a snapshot that does not come.
        if (this.#channel === undefined) this.#noteHeard();
      },
      onLost: (error) => {
        this.#noteBroken(attempt);
        // Clients that ask after the end must not hear that the link is up. What
        // has arrived before is executed first.
        const isUp = this.#isCurrent(attempt) && this.#state === "connected";
        if (isUp && this.held.bytes === 0) this.#fail(error);
      },
    });
    this.#session = session;
    this.#enter("handshake");
    const self = introduction();
    await session.introduce({
      ...self,
      hasChannel: self.hasChannel &&
        this.#failedChannels < FAILED_CHANNELS_MAX,
    });
    if (!this.#isCurrent(attempt)) return;
    const takeover = this.#takeover;
    const direction = this.#direction;
    const position = this.#positionToResume();
    const answer = await session.request(position, takeover !== undefined);
    if (!this.#isCurrent(attempt)) return;
    if (direction !== undefined) checkAnswer(direction, answer);
    const isAccepted = answer.kind !== "later" && answer.kind !== "refused";
    this.#takeover = undefined;
    takeover?.onAnswer(isAccepted);
    if (!this.#isCurrent(attempt)) return;
    if (!isAccepted) {
      this.#drop();
      return;
    }
    const isFullSync = answer.kind !== "continue";
    const course: Course = { isFullSync, firstOffset: position?.offset };
    this.#course = course;
    const { source, id } = await this.#catchUp(session, answer, attempt);
    if (!this.#isCurrent(attempt)) return;
    course.upMs = this.#parts.clock.monotonicMs();
    copy.begin(stream, id, direction);
    this.#failedChannels = 0;
    this.#enter("connected");
    direction?.onConnected?.();
    // A master that has sent a snapshot may wait for that before it goes on.
    this.acknowledge();
    await this.#follow(source, attempt);
  }

  /** The position for PSYNC; undefined asks for a full sync. */
  #positionToResume(): Position | undefined {
    const { position, isRepaired } = this.#parts.copy;
    if (isRepaired) {
      // FAILOVER must name the history, so it asks for an offset that no backlog has.
      return this.#takeover && position && { id: position.id, offset: -1 };
    }
    if (this.#direction === undefined) return position;
    const { historyId: id, copy } = this.#direction;
    return copy ? undefined : position && { id, offset: position.offset };
  }

  #noteHeard(): void {
    this.#heardMs = this.#parts.clock.monotonicMs();
  }

  #noteBroken(attempt: number): void {
    if (this.#isCurrent(attempt) && this.#course !== undefined) {
      this.#course.isBroken = true;
    }
  }

  /** Has the data where the stream goes on. */
  async #catchUp(
    session: MasterSession,
    answer: AcceptedSync,
    attempt: number,
  ): Promise<Continuation> {
    const { input } = session;
    if (answer.kind === "continue") {
      this.#parts.log.notice(
        "MASTER <-> REPLICA sync: Resuming from the master's backlog.",
      );
      return { source: input, id: answer.id };
    }
    this.#enter("sync");
    if (answer.kind === "full") {
      const transfer = await Transfer.begin(input);
      await this.#replace(transfer, answer.position, attempt);
      return { source: input, id: undefined };
    }
    this.#failedChannels++;
    const sync = await this.#openChannel(session, attempt);
    if (!this.#isCurrent(attempt)) throw new LinkLost("attempt cancelled");
    this.#failedChannels = 0;
    this.#held = sync.held;
    if (this.#direction) checkSnapshot(this.#direction, sync.position);
    await this.#replace(sync.transfer, sync.position, attempt);
    if (this.#isCurrent(attempt)) this.#closeChannel();
    return { source: sync.held, id: sync.id };
  }

  async #replace(
    transfer: Transfer,
    position: Position,
    attempt: number,
  ): Promise<void> {
    if (!this.#isCurrent(attempt)) return;
    this.#transfer = transfer;
    await this.#parts.copy.replace(transfer, position, this.#direction?.copy);
    if (!this.#isCurrent(attempt)) return;
    this.#transfer = undefined;
    this.#direction?.onLoaded(position.offset);
  }

  /** Makes a further connection for an attempt. */
  async #connectAgain(attempt: number): Promise<Stream> {
    const stream = await this.#parts.connect(
      this.address,
      this.#parts.timeoutMs(),
    );
    if (this.#isCurrent(attempt)) return stream;
    stream.close();
    throw new LinkLost("attempt cancelled");
  }

  async #openChannel(
    session: MasterSession,
    attempt: number,
  ): Promise<ChannelSync> {
    const { log, introduction, heldBytesMax } = this.#parts;
    const stream = await this.#connectAgain(attempt);
    const channel = new MasterSession(stream, log, {
      onHeard: () => this.#noteHeard(),
      onLost: () => {
        // The master closes it behind a whole snapshot.
        if (this.#state === "sync" && !this.#transfer?.isOver) {
          this.#noteBroken(attempt);
        }
      },
    });
    this.#channel = channel;
    return await beginChannelSync(session, channel, introduction(), {
      limitBytes: heldBytesMax,
      onLost: (error) => {
        // Without the stream, most of a snapshot is not worth waiting for.
        if (this.#state !== "sync" || this.#transfer?.isOver) return;
        if (this.#isCurrent(attempt)) this.#fail(error);
      },
    });
  }

  #closeChannel(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }

  async #follow(source: StreamSource, attempt: number): Promise<void> {
    const consume: Consumer = (bytes, count) =>
      this.#isCurrent(attempt)
        ? this.#parts.copy.take(bytes, count)
        : Promise.resolve();
    while (this.#isCurrent(attempt)) {
      if (source.pipe === undefined) {
        const bytes = await source.next();
        await consume(bytes, bytes.length);
      } else await source.pipe(consume);
    }
  }

  /** The present attempt has come to an end by itself. */
  #fail({ message, isWhole }: LinkLost): void {
    const { log } = this.#parts;
    const state = this.#state;
    if (state === "connected") {
      this.reconnect();
      return;
    }
    log.warning(isWhole ? message : `${FAILED_STEPS[state]}: ${message}`);
    this.#giveUp();
    if (this.#direction !== undefined) return this.#direction.onEnd();
    // A master that does not even answer is left to the cron.
    if (state === "sync") this.#reopen(" after failure");
  }

  /**
   * Closes a link that is connected, and makes another: at once, unless that has
   * happened shortly before. The master's backlog goes on.
   */
  reconnect(): void {
    const { log } = this.#parts;
    log.notice("Connection with master lost.");
    log.notice("Caching the disconnected master state.");
    this.#giveUp();
    this.#reopen("");
  }

  #reopen(why: string): void {
    if (this.#direction !== undefined) return this.#direction.onEnd();
    const { host, port } = this.address;
    this.#parts.log.notice(`Reconnecting to MASTER ${host}:${port}${why}`);
    this.open();
  }

  /** Drops the connection, and counts that as a failure. */
  #giveUp(): void {
    const { clock, copy } = this.#parts;
    if (this.#course !== undefined) {
      const { isFullSync, firstOffset, upMs, isBroken = false } = this.#course;
      const { offset = firstOffset } = copy.position ?? {};
      this.#backoff.noteEnd({
        // A snapshot that has arrived whole and cannot be loaded is this side's failure.
        isBroken: isBroken && !this.#transfer?.isOver,
        isFullSync,
        wasAdvancing: isFullSync
          ? this.#transfer !== undefined
          : offset !== firstOffset,
        upMs: upMs === undefined ? 0 : this.#sinceMs(upMs),
      }, clock.monotonicMs());
    }
    this.#drop();
  }

  /** Gives up the connection there is. */
  #drop(): void {
    const state = this.#state;
    this.#stopTimer();
    this.#course = undefined;
    this.#attempt++;
    this.#session?.close();
    this.#session = undefined;
    this.#closeChannel();
    this.#closeInquiry();
    this.#transfer = undefined;
    this.#held?.clear();
    if (state === "connected") {
      this.#downMs = this.#parts.clock.monotonicMs();
      this.#totals.currentAttempts = 0;
    }
    if (state === "connected" || state === "sync") this.#parts.copy.end();
    this.#enter("connect");
  }

  /** The replica follows another master from now on, or none. */
  close(): void {
    if (this.#isClosed) return;
    this.#drop();
    this.#isClosed = true;
  }

  /**
   * While it is halted, it has no connection: the server is saving its data to end,
   * and others may not take their place. The cron makes the next one.
   */
  halt(isHalted: boolean): void {
    this.#isHalted = isHalted;
    if (isHalted) this.#drop();
  }

  /** To be called once a second. */
  cron(): void {
    if (this.#isHalted) return;
    const { log, timeoutMs } = this.#parts;
    const state = this.#state;
    // The master must not think that this side is gone while data are loaded.
    if (state === "sync") this.#session!.beat();
    if (state === "connected") this.acknowledge();
    if (state === "connect") {
      if (this.#direction !== undefined || this.#timer !== undefined) return;
      const { host, port } = this.address;
      log.notice(`Connecting to MASTER ${host}:${port}`);
      this.open();
    } else if (
      // A master that has sent everything waits until it is loaded.
      !this.#transfer?.isOver && this.#sinceMs(this.#heardMs) > timeoutMs()
    ) {
      log.warning(TIMEOUTS[state]!);
      this.#noteBroken(this.#attempt);
      if (state === "connected") this.reconnect();
      else {
        this.#giveUp();
        this.#reopen(" after failure");
      }
    }
  }

  /** Tells the master how far this replica is, and how far its disk. */
  acknowledge(): void {
    const { copy: { position, syncedOffset } } = this.#parts;
    if (
      this.#state !== "connected" || this.#session!.hasUnsent ||
      position === undefined
    ) return;
    this.#session!.command(
      "REPLCONF",
      "ACK",
      String(position.offset),
      ...syncedOffset === undefined ? [] : ["FACK", String(syncedOffset)],
    );
  }
}
