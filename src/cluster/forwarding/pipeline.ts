/**
 * Commands of one client that other nodes run, in the order in which they came.
 * Those that follow each other to the same node go together; one for another node
 * waits until all before it have their replies.
 *
 *     requests [ in flight … | not sent … ]
 *                              ^ #sentCount
 *
 * A node that does not run a command says so, and runs nothing behind it: then the
 * command goes where that node points to, or waits for somebody who runs it. If a
 * session is lost with a command that may have changed something, nobody can tell
 * whether it has, and the client is not to be told either way.
 */

import type { Clock } from "../../base/interfaces.ts";
import { toBytes } from "../../base/byte_string.ts";
import { UNSERVED } from "./plan.ts";
import { ReplyError, ReplyScanner } from "../../base/resp/replies.ts";
import type {
  ClientIdentity,
  Session,
  SessionUser,
  WaitRest,
} from "./session.ts";
import type { Sessions } from "./sessions.ts";
import { RETRY_TIMEOUT_MS, UNREACHABLE, UNSETTLED } from "./unavailable.ts";
import { WaitLimit } from "./wait_limit.ts";

/** Receives the reply of a request. */
export interface ReplySink {
  /** The reply or a part of it, valid during the call. */
  take(bytes: Uint8Array, isComplete: boolean): void;
  /** The command was not run, and will not be: an error text. */
  refuse(text: string): void;
}

/** A command, or several that belong together, such as a transaction. */
export interface ForwardedRequest {
  /** RESP; stays as it is until the reply is there. */
  readonly bytes: Uint8Array;
  /** It runs at the leader of the shard that has this slot, or at this node. */
  readonly target: number | string;
  /** Other slots of its keys, which have to be in the same shard. */
  readonly others?: Iterable<number>;
  /** Replies that it gets; all but the last are for nobody. */
  readonly replyCount: number;
  /** Running it twice does no harm. */
  readonly isRepeatable: boolean;
  readonly sink: ReplySink;
  /** Makes its reply in another way if no one shard can run it, for the reason given. */
  readonly whenApart?:
    | ((request: ForwardedRequest, reason: string) => Promise<Uint8Array>)
    | undefined;
  /** It is WATCH, whose node remembers the client's keys, or EXEC, which ends that. */
  readonly watch?: "begins" | "ends";
  /** For EXEC: what to do when the watched keys may have changed unnoticed. */
  readonly onUnwatched?: () => void;
  /** It changes what the node knows of the client, such as its database. */
  readonly changesClient?: boolean;
  /**
   * When its wait for keys ends, by the monotonic clock, if that has begun before. No
   * request follows one that may wait.
   */
  readonly untilMs?: number | undefined;
}

/** The cluster as it is known at the moment. */
export interface NodeMap {
  /** The node that runs the commands for a slot, if there is one. */
  leaderOf(slot: number): string | undefined;
  has(node: string): boolean;
  /** Whether a node has been missing for long: nobody waits for it. */
  isGone(node: string): boolean;
}

/** Dependencies of {@linkcode Pipeline}. */
export interface PipelineParts {
  readonly clock: Clock;
  readonly sessions: Pick<Sessions, "take" | "give" | "reach">;
  readonly map: NodeMap;
  identity(): ClientIdentity;
  /** Undefined if there is room for more replies, else resolves when there is. */
  whenRoom(): Promise<void> | undefined;
  /** All requests have their replies. */
  onIdle(): void;
  /** Nobody knows what has become of the requests; the pipeline is closed. */
  onLost(): void;
}

const RETRY_MS_MIN = 5;
const RETRY_MS_MAX = 100;
/** So many nodes may point to others before it is given a little time. */
const REDIRECTIONS_MAX = 4;

const ASKING = toBytes("*1\r\n$6\r\nASKING\r\n");
const APART = "CROSSSLOT Keys in request no longer hash to the same shard";

/** The node that the first request was sent on to. */
interface Redirection {
  readonly node: string;
  readonly isAsking: boolean;
}

/** Sends a client's requests, follows redirections, and retries what has not run. */
export class Pipeline implements SessionUser {
  readonly #parts: PipelineParts;
  readonly #requests: ForwardedRequest[] = [];
  #sentCount = 0;
  #bytes = 0;
  #session: Session | undefined = undefined;
  /** Replies of the first request that were seen, and whether its last one has begun. */
  #repliesSeen = 0;
  #hasBegun = false;
  #scanner = new ReplyScanner();
  #redirection: Redirection | undefined = undefined;
  #redirectionCount = 0;
  /** Since when nobody could be found for the first request. */
  #sinceMs: number | undefined = undefined;
  #retryMs = RETRY_MS_MIN;
  #isWaiting = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  /** The session whose node remembers watched keys. */
  #watching: Session | undefined = undefined;
  #isWatchLost = false;
  readonly #waitLimit: WaitLimit;
  #isClosed = false;

  constructor(parts: PipelineParts) {
    this.#parts = parts;
    this.#waitLimit = new WaitLimit(parts.clock, () => this.unblock("timeout"));
  }

  /** Whether requests wait for their replies. */
  get isBusy(): boolean {
    return this.#requests.length > 0;
  }

  /** Nobody runs the next request at the moment. */
  get isDelayed(): boolean {
    return this.#isWaiting;
  }

  get count(): number {
    return this.#requests.length;
  }

  /** Bytes of the requests. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether another node remembers watched keys, or has forgotten them. */
  get isWatching(): boolean {
    return this.#watching !== undefined || this.#isWatchLost;
  }

  add(request: ForwardedRequest): void {
    this.#requests.push(request);
    this.#bytes += request.bytes.length;
    if (!this.#isWaiting) this.#sendOn();
  }

  /** The client is gone, or nothing of it is of interest any more. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#waitLimit.clear();
    this.#requests.length = 0;
    this.unwatch();
    this.#session?.end();
    this.#session = undefined;
  }

  /** Ends the wait of a command that waits for keys. */
  unblock(how: "timeout" | "error"): void {
    if (this.#sentCount > 0) this.#session?.unblock(how);
  }

  /** Has the requests that wait at the other node checked against the client's present permissions. */
  renewIdentity(): void {
    // An identity would also undo the SELECT of a transaction that is under way.
    if (
      this.#sentCount === 0 || this.#requests.some((one) => one.changesClient)
    ) return;
    this.#session?.become(this.#parts.identity());
  }

  /** No keys are watched any more. To be called while nothing is under way. */
  unwatch(): void {
    this.#isWatchLost = false;
    const watching = this.#watching;
    this.#watching = undefined;
    watching?.end();
    if (watching === this.#session) this.#session = undefined;
  }

  // ------------------------------------------------------------------ sending

  /** Sends what may go now. */
  #sendOn(): void {
    while (this.#sentCount < this.#requests.length && !this.#isClosed) {
      const request = this.#requests[this.#sentCount];
      const isFirst = this.#sentCount === 0;
      const redirection = isFirst ? this.#redirection : undefined;
      const node = redirection?.node ?? this.#nodeOf(request);
      if (isFirst) {
        if (node === undefined) return this.#retryLater(UNSERVED);
        if (this.#sinceMs !== undefined && this.#isApart(request)) {
          if (request.whenApart !== undefined) return this.#runApart(APART);
          this.#shift().sink.refuse(APART);
          if (!this.isBusy) this.#rest();
          continue;
        }
        if (this.#isUnwatched(request)) continue;
        if (!this.#enter(node)) return;
      } else if (
        this.#redirection !== undefined || node !== this.#session?.node ||
        request.watch === "ends"
      ) return;
      const session = this.#session!;
      session.become(this.#parts.identity());
      if (redirection?.isAsking) session.send(ASKING);
      session.send(request.bytes);
      this.#sentCount++;
      if (request.untilMs !== undefined) this.#waitLimit.set(request.untilMs);
    }
  }

  /** Whether slots of its keys have gone to several shards since it was planned. */
  #isApart(request: ForwardedRequest): boolean {
    const { map } = this.#parts;
    const node = this.#nodeOf(request);
    return [...request.others ?? []].some((slot) =>
      map.leaderOf(slot) !== node
    );
  }

  #nodeOf({ target, watch }: ForwardedRequest): string | undefined {
    // If the keys have moved since, their former node knows it, and the watch is lost.
    if (watch === "ends" && this.#watching !== undefined) {
      return this.#watching.node;
    }
    return typeof target === "string"
      ? target
      : this.#parts.map.leaderOf(target);
  }

  /** Whether an EXEC is not run because nobody can tell whether its keys have changed. */
  #isUnwatched(request: ForwardedRequest): boolean {
    if (request.watch !== "ends" || !this.#isWatchLost) return false;
    this.#shift();
    request.onUnwatched?.();
    if (!this.isBusy) this.#rest();
    return true;
  }

  /** Has a session at a node; false if one is to come. */
  #enter(node: string): boolean {
    if (this.#session?.node === node) return true;
    this.#leave();
    const session = this.#watching?.node === node
      ? this.#watching
      : this.#parts.sessions.take(node);
    if (session === undefined) {
      this.#pause();
      this.#parts.sessions.reach(node).then(() => {
        this.#isWaiting = false;
        this.#sendOn();
      }, () => this.#retryLater(UNREACHABLE, this.#parts.map.isGone(node)));
      return false;
    }
    session.user = this;
    this.#session = session;
    return true;
  }

  /** The first request has to wait for a moment; the replies before it do not. */
  #pause(): void {
    this.#isWaiting = true;
    this.#parts.whenRoom();
  }

  /** Gives the session back, unless its node has to remember something. */
  #leave(): void {
    const session = this.#session;
    if (session === undefined) return;
    this.#session = undefined;
    if (session === this.#watching) session.user = this.#watcher;
    else this.#parts.sessions.give(session);
  }

  /** Receives on the session of watched keys while it is not used. */
  readonly #watcher: SessionUser = {
    onReplies: () => {},
    onRefused: () => this.#loseWatch(),
    onLost: () => this.#loseWatch(),
  };

  #watchAt(session: Session): void {
    const former = this.#watching;
    this.#watching = session;
    const isApart = former !== undefined && former !== session;
    if (isApart) former.end();
    // Of a slot on its way, no node alone can tell whether its keys have changed.
    if (isApart || this.#redirection?.isAsking) this.#isWatchLost = true;
  }

  #loseWatch(): void {
    this.#watching = undefined;
    this.#isWatchLost = true;
  }

  /** Looks again a little later who runs the first request, or gives up. */
  #retryLater(text: string, isInVain = false): void {
    if (this.#isClosed) return;
    this.#pause();
    this.#redirection = undefined;
    this.#redirectionCount = 0;
    const nowMs = this.#parts.clock.monotonicMs();
    this.#sinceMs ??= nowMs;
    const isOver = isInVain || nowMs - this.#sinceMs > RETRY_TIMEOUT_MS;
    this.#timer = setTimeout(() => {
      this.#isWaiting = false;
      if (isOver) this.#refuseFirst(text);
      else this.#sendOn();
    }, isOver ? 0 : this.#retryMs);
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
  }

  #refuseFirst(text: string): void {
    this.#shift().sink.refuse(text);
    this.#follow();
  }

  #runApart(reason: string): void {
    const [request] = this.#requests;
    this.#pause();
    request.whenApart!(request, reason)
      .then((reply) => this.#answerFirst(reply), () => this.#fail());
  }

  /** The first request has got a reply that no session has brought. */
  #answerFirst(reply: Uint8Array): void {
    this.#isWaiting = false;
    if (this.#isClosed) return;
    this.#shift().sink.take(reply, true);
    this.#parts.whenRoom();
    this.#follow();
  }

  #follow(): void {
    if (this.#isClosed) return;
    if (this.isBusy) this.#sendOn();
    else this.#rest();
  }

  // ---------------------------------------------------------------- receiving

  onReplies(bytes: Uint8Array): void {
    const session = this.#session!;
    try {
      this.#deliver(bytes);
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      session.end();
      this.onLost();
      return;
    }
    const room = this.#parts.whenRoom();
    if (room === undefined) session.taken(bytes.length);
    else room.then(() => session.taken(bytes.length));
    if (this.#sentCount > 0 || this.#isClosed) return;
    if (this.isBusy) this.#sendOn();
    else this.#rest();
  }

  #deliver(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length && !this.#isClosed;) {
      if (this.#sentCount === 0) throw new ReplyError("unsolicited reply");
      const end = this.#scanner.scan(bytes, at);
      const isComplete = end >= 0;
      const next = isComplete ? end : bytes.length;
      const [request] = this.#requests;
      const askedCount = this.#redirection?.isAsking ? 1 : 0;
      if (this.#repliesSeen === request.replyCount + askedCount - 1) {
        this.#hasBegun = true;
        if (isComplete) this.#complete(request);
        request.sink.take(bytes.subarray(at, next), isComplete);
      } else if (isComplete) this.#repliesSeen++;
      at = next;
    }
  }

  #complete(request: ForwardedRequest): void {
    const session = this.#session!;
    if (request.watch === "begins") this.#watchAt(session);
    else if (request.watch === "ends") this.#watching = undefined;
    if (request.changesClient) session.forgetIdentity();
    this.#shift();
    this.#sentCount--;
  }

  /** Takes the first request away. */
  #shift(): ForwardedRequest {
    const request = this.#requests.shift()!;
    if (!this.isBusy) this.#waitLimit.clear();
    this.#bytes -= request.bytes.length;
    this.#repliesSeen = 0;
    this.#hasBegun = false;
    this.#redirection = undefined;
    this.#redirectionCount = 0;
    this.#sinceMs = undefined;
    this.#retryMs = RETRY_MS_MIN;
    // However a transaction ends, its keys are watched no more.
    if (request.watch === "ends") this.unwatch();
    return request;
  }

  #rest(): void {
    this.#leave();
    this.#parts.onIdle();
  }

  onRefused(text: string, rest: WaitRest | undefined): void {
    // Commands with a reply have been run.
    if (this.#hasBegun || this.#sentCount === 0) {
      this.onLost();
      return;
    }
    this.#forgetSession();
    if (rest !== undefined) this.#requests[0] = this.#waitedOn(rest);
    const [word, , node = ""] = text.split(" ");
    if (word === "TRYAGAIN" && this.#requests[0].whenApart !== undefined) {
      return this.#runApart(text);
    }
    const isRedirected = word === "MOVED" || word === "ASK";
    const isKnown = isRedirected && this.#parts.map.has(node);
    if (!isKnown || ++this.#redirectionCount > REDIRECTIONS_MAX) {
      this.#retryLater(isRedirected ? UNSETTLED : text);
      return;
    }
    this.#redirection = { node, isAsking: word === "ASK" };
    this.#sendOn();
  }

  /** The first request, which has waited for keys, as it goes on. */
  #waitedOn({ leftMs = Infinity, command }: WaitRest): ForwardedRequest {
    const [first] = this.#requests;
    const { bytes, untilMs = this.#parts.clock.monotonicMs() + leftMs } = first;
    this.#bytes += (command ?? bytes).length - bytes.length;
    return {
      ...first,
      bytes: command ?? bytes,
      // A later node has counted its time anew.
      ...untilMs !== Infinity && { untilMs },
    };
  }

  /** The session is over: nothing is in flight any more. */
  #forgetSession(): void {
    const session = this.#session;
    this.#session = undefined;
    this.#waitLimit.clear();
    if (session !== undefined && session === this.#watching) this.#loseWatch();
    this.#sentCount = 0;
    this.#repliesSeen = 0;
    this.#scanner = new ReplyScanner();
  }

  onLost(isFinal: boolean = false): void {
    const inFlight = this.#requests.slice(0, this.#sentCount);
    const isHarmless = !isFinal && !this.#hasBegun &&
      inFlight.every(({ isRepeatable }) => isRepeatable);
    this.#forgetSession();
    if (!isHarmless) this.#fail();
    else if (this.isBusy) this.#retryLater(UNREACHABLE);
  }

  #fail(): void {
    if (this.#isClosed) return;
    this.close();
    this.#parts.onLost();
  }
}
