/**
 * A member's half of the sharing protocol (messages.ts), for processes and tabs alike. It does no
 * I/O: its host looks for the owner, and becomes it if there is none.
 *
 *   idle --> searching <--> waiting          any phase --> suspended --> searching
 *               |  ^                         any phase --> closed
 *               v  |
 *             greeting --> attached --> searching, at once, when the owner has ended
 */

import type { SetTimer } from "../base/platform.ts";
import { type Call, SHARED } from "./calls.ts";
import { closed, type Failure, failure, failureOf } from "./errors.ts";
import type { MemberMessage, OwnerMessage, Welcome } from "./messages.ts";
import { type ClientEvents, Outstanding } from "./outstanding.ts";
import {
  changedSettings,
  type OptionTexts,
  type Settings,
} from "./settings.ts";

const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 100;
/** One attempt on a busy machine must not use up the patience. */
const ATTEMPT_MS_MAX = 200;
/** After a failed takeover. A slow one is repeated less often, so that it takes a tenth of the time. */
const TAKEOVER_RETRY_MS_MIN = 1000;
const TAKEOVER_RETRY_MS_MAX = 30_000;
const TAKEOVER_RETRY_FACTOR = 10;
/** An owner that is silent for so long is asked for a sign of life. */
const PING_MS = 1000;
const PINGS_MIN = 4;

/** The way to one owner. It calls neither listener within `close`, nor afterwards. */
export interface Port {
  /** To be called once. */
  listen(onMessage: (message: OwnerMessage) => void, onLost: () => void): void;
  send(message: MemberMessage): void;
  close(): void;
  /** Runs a call without messages, if the owner is in this thread and has welcomed the member. */
  readonly run?: (call: Call, delay?: Promise<void>) => void;
}

/** The result of looking for an owner. */
export type Finding =
  | { readonly kind: "port"; readonly port: Port }
  /** Another has the data, or is about to. `address` is that of the last known owner. */
  | { readonly kind: "nobody"; readonly address: string | undefined }
  | { readonly kind: "failed"; readonly error: Failure };

export interface MemberParts {
  /** Of the database, for messages. */
  readonly name: string;
  readonly demands: OptionTexts;
  readonly presence: string;
  /** How long an owner may be missing or silent. */
  readonly timeoutMs: number;
  /** By this factor that time is longer, while the machine is overloaded. */
  slowdown(): number;
  /** How long the first search waits for a lock that somebody holds who does not share. */
  readonly unsharedMs: number;
  readonly setTimer: SetTimer;
  monotonicMs(): number;
  /**
   * Connects to the owner, or else takes the lock and starts one. Calls back once, and later.
   * @param inherited undefined for a newcomer, who leaves the lock to former members at first
   * @param waitedMs since the last owner was seen
   */
  search(
    inherited: Settings | undefined,
    waitedMs: number,
    done: (finding: Finding) => void,
  ): void;
  /** A search has ended: with an owner, or with an error. */
  onJoined(result: Settings | Failure): void;
  /** The database has ended for this member; with an error if that was fatal. */
  onClosed(error: Failure | undefined): void;
}

type Phase =
  | "idle"
  | "searching"
  | "waiting"
  | "greeting"
  | "attached"
  | "suspended"
  | "closed";

export class Member {
  readonly #parts: MemberParts;
  readonly #outstanding = new Outstanding((message) => this.#send(message));
  #phase: Phase = "idle";
  #port: Port | undefined = undefined;
  #run: Port["run"] = undefined;
  #ending: Failure | undefined = undefined;
  #settings: Settings | undefined = undefined;
  #session = "";
  #received = 0;
  /** Tells the current search from those that were given up. */
  #searchCount = 0;
  /** Of the current search: the time spent, and the part of it in which the machine was not busy. */
  #waitedMs = 0;
  #quietMs = 0;
  #address: string | undefined = undefined;
  #silentMs = 0;
  #cancelTimer: (() => void) | undefined = undefined;

  constructor(parts: MemberParts) {
    this.#parts = parts;
  }

  /** The way to the owner, while there is one. */
  get port(): Port | undefined {
    return this.#phase === "attached" ? this.#port : undefined;
  }

  /** Why calls are refused for good, if they are. */
  get ending(): Failure | undefined {
    return this.#ending;
  }

  /** @param events for the connection of an ordinary client */
  newConnection(events?: ClientEvents): number {
    return this.#outstanding.newConnection(events);
  }

  /** Calls run in order, through one owner after another. */
  request(call: Call, delay?: Promise<void>): void {
    const { verb, connection } = call;
    if (this.#ending !== undefined) return call.onFailure(this.#ending);
    const outstanding = this.#outstanding;
    const isPlain = connection === SHARED || !outstanding.knows(connection);
    if (this.#run !== undefined && isPlain && verb !== "end") {
      return this.#run(call, delay);
    }
    outstanding.add(call);
    if (this.#phase === "attached") this.#watch();
    else if (this.#phase !== "searching" && outstanding.isOnlyEnding) {
      this.#close();
    } else this.join();
  }

  #send(message: MemberMessage): void {
    this.#port!.send(message);
  }

  #setTimer(callback: () => void, delayMs: number): void {
    this.#cancelTimer = this.#parts.setTimer(() => {
      this.#cancelTimer = undefined;
      callback();
    }, delayMs);
  }

  #isOverdue(waitedMs: number): boolean {
    const { timeoutMs, slowdown } = this.#parts;
    return waitedMs > timeoutMs && waitedMs > timeoutMs * slowdown();
  }

  /** Leaves the current owner or search. */
  #become(phase: Phase): void {
    this.#phase = phase;
    this.#searchCount++;
    this.#cancelTimer?.();
    this.#port?.close();
    this.#cancelTimer = this.#port = this.#run = undefined;
  }

  // ---------------------------------------------------------------- searching

  /** Looks for an owner, unless it has one or is doing so. */
  join(): void {
    if (this.#phase !== "idle") return;
    this.#waitedMs = this.#quietMs = 0;
    this.#address = undefined;
    this.#search();
  }

  #search(): void {
    const parts = this.#parts;
    this.#become("searching");
    const [count, startMs] = [this.#searchCount, parts.monotonicMs()];
    parts.search(this.#settings, this.#waitedMs, (finding) => {
      const tookMs = parts.monotonicMs() - startMs;
      if (count !== this.#searchCount) {
        if (finding.kind === "port") finding.port.close();
      } else if (finding.kind === "port") this.#greet(finding.port);
      else if (finding.kind === "failed") this.#postpone(finding.error, tookMs);
      else this.#retry(finding.address, Math.min(tookMs, ATTEMPT_MS_MAX));
    });
  }

  /** It could not become the owner. The cause may pass, such as a lost network, so subscriptions stay. */
  #postpone(error: Failure, tookMs: number): void {
    const delayMs = Math.max(
      TAKEOVER_RETRY_MS_MIN,
      TAKEOVER_RETRY_FACTOR * tookMs,
    );
    this.#giveUp(error, false, Math.min(delayMs, TAKEOVER_RETRY_MS_MAX));
  }

  #retry(address: string | undefined, tookMs: number): void {
    const { monotonicMs, unsharedMs, name } = this.#parts;
    if (this.#outstanding.isOnlyEnding) return this.#close();
    if (address !== undefined && address !== this.#address) {
      this.#address = address;
      this.#waitedMs = 0;
    }
    const isShared = this.#address !== undefined ||
      this.#settings !== undefined;
    if (
      this.#isOverdue(this.#waitedMs) ||
      !isShared && this.#quietMs >= unsharedMs
    ) {
      const how = this.#address !== undefined
        ? ", and the socket of its owner cannot be reached"
        : ", and is not shared with this one";
      const text = `${name} is open already, in this or another program${how}`;
      return this.#giveUp(failure("AIKV_LOCKED", `AiKv: ${text}`), false);
    }
    const delayMs = Math.min(RETRY_MS_MIN + this.#waitedMs / 10, RETRY_MS_MAX);
    const startMs = monotonicMs();
    this.#become("waiting");
    this.#setTimer(() => {
      this.#waitedMs += delayMs + tookMs;
      // On a busy machine an owner may take seconds from its lock to its address.
      const isPunctual = monotonicMs() - startMs < delayMs + RETRY_MS_MIN;
      if (isPunctual) this.#quietMs += delayMs + tookMs;
      this.#search();
    }, delayMs);
  }

  /**
   * @param isFinal another search would fail too, so subscriptions end
   * @param delayMs before it searches again for them, unless a new call comes first
   */
  #giveUp(error: Failure, isFinal: boolean, delayMs: number = 0): void {
    const isEnding = this.#outstanding.isEnding;
    this.#become("idle");
    if (isEnding) this.#ending = closed("database");
    this.#outstanding.fail(error, isFinal || isEnding);
    this.#parts.onJoined(error);
    if (isEnding) this.#close();
    else if (this.#phase === "idle" && this.#outstanding.isListening) {
      this.#setTimer(() => this.join(), delayMs);
    }
  }

  // ----------------------------------------------------------------- attached

  #greet(port: Port): void {
    const { demands, presence } = this.#parts;
    this.#phase = "greeting";
    this.#port = port;
    this.#silentMs = 0;
    this.#watch();
    port.listen((message) => this.#receive(message), () => this.#lose());
    port.send({
      kind: "hello",
      lastSession: this.#session,
      received: this.#received,
      demands,
      lineage: this.#settings?.lineage ?? "",
      presence,
    });
  }

  #receive(message: OwnerMessage): void {
    this.#silentMs = 0;
    switch (message.kind) {
      case "progress":
        this.#received = message.sequence;
        return this.#outstanding.apply(message);
      case "welcome":
        return this.#attach(message);
      case "settings":
        this.#settings = changedSettings(this.#settings!, message.change);
        return;
      case "refused":
        return this.#giveUp(failureOf(message.error), true);
      case "bye":
        return this.#lose(message.lastDoubtfulId);
      case "closed":
        return this.#close(message.error && failureOf(message.error));
    }
  }

  #attach({ session, settings, missed, isConclusive }: Welcome): void {
    [this.#session, this.#received, this.#settings] = [session, 0, settings];
    this.#outstanding.resume(missed, isConclusive);
    if (this.#phase !== "greeting") return;
    this.#phase = "attached";
    this.#run = this.#port!.run;
    this.#parts.onJoined(settings);
  }

  /** Has a timer notice an owner that is silent while something waits for it. */
  #watch(): void {
    const isNeeded = this.#phase === "greeting" || this.#outstanding.isWaiting;
    const isLocal = this.#port?.run !== undefined;
    if (!isNeeded || isLocal || this.#cancelTimer !== undefined) return;
    const { timeoutMs } = this.#parts;
    const periodMs = Math.min(PING_MS, timeoutMs / PINGS_MIN);
    // Periods are counted, not measured: this thread may be the one that has stalled.
    this.#setTimer(() => {
      const isAwaited = this.#phase === "greeting" ||
        this.#outstanding.isWaiting;
      this.#silentMs = isAwaited ? this.#silentMs + periodMs : 0;
      if (this.#isOverdue(this.#silentMs)) return this.#timeOut();
      if (isAwaited) this.#send({ kind: "ping" });
      this.#watch();
    }, periodMs);
  }

  #timeOut(): void {
    const text = "the database is open already, and its owner does not answer";
    this.#outstanding.detach(undefined);
    this.#giveUp(failure("AIKV_LOCKED", `AiKv: ${text}`), false);
  }

  /** @param lastDoubtfulId undefined if the owner has ended without a word */
  #lose(lastDoubtfulId?: number): void {
    if (this.#phase === "greeting") return this.#retry(undefined, 0);
    this.#become("idle");
    this.#outstanding.detach(lastDoubtfulId);
    if (this.#outstanding.isOnlyEnding) this.#close();
    else this.join();
  }

  // ------------------------------------------------------------------- ending

  /** The page is about to be frozen, and must hold nothing that another could wait for. */
  suspend(): void {
    if (this.#phase === "closed") return;
    this.#become("suspended");
    this.#outstanding.detach(undefined);
  }

  resume(): void {
    if (this.#phase !== "suspended") return;
    this.#phase = "idle";
    this.join();
  }

  #close(error?: Failure): void {
    const ending = this.#ending = error ?? closed("database");
    this.#become("closed");
    this.#outstanding.fail(ending, true);
    this.#parts.onJoined(ending);
    this.#parts.onClosed(error);
  }
}
