/**
 * Commands of one client that other nodes run, in the order in which they came. They leave in
 * _waves_, and each wave waits for the replies of the one before. A wave is a run of commands for
 * one node, or a _scatter_: plain commands for many nodes, which all work at once. The commands on
 * one key stay in order, since one node gets them; the others do so if their slots are locked
 * (node/dispatcher.ts). The replies are merged in the order of the commands.
 *
 * A node that does not run a command says so, and runs nothing behind it: then the command goes
 * where that node points to, or waits for somebody who runs it. If a session is lost with a command
 * that may have changed something, nobody can tell whether it has, and the client is not told.
 */

import { copyBytes, returnBytes } from "../../base/byte_pool.ts";
import { toBytes } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import type { Clock } from "../../base/interfaces.ts";
import { FLOW_PIECE_BYTES, TIMER_MS_MAX } from "../../base/limits.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import { ReplyScanner } from "../../base/resp/replies.ts";
import { ClientTiming } from "../transactions/gathering.ts";
import type { ClusterMap } from "./cluster_map.ts";
import { errorReply } from "./joined_replies.ts";
import type { ByteRange, ClientIdentity, WaitRest } from "./session.ts";
import type { Sessions } from "./sessions.ts";
import { Part, type PartEnd, type PartOwner, Share } from "./share.ts";
import {
  RETRY_TIMEOUT_MS,
  UNREACHABLE,
  UNSERVED,
  UNSETTLED,
} from "./unavailable.ts";
import { Watches } from "./watches.ts";

/** What there is to know about a request that is not plain. */
export interface Details {
  /** Takes its reply or a part of it, which is valid during the call. */
  sink(bytes: Uint8Array, isComplete: boolean): void;
  /** Other slots of its keys, which have to be in the same shard. */
  readonly others?: Iterable<number>;
  /** Replies that it gets, if it is several commands; all but the last are for nobody. */
  readonly replyCount?: number;
  /** Makes its reply in another way if no one shard can run it, for the reason given. */
  readonly whenApart?:
    | ((request: ForwardedRequest, reason: string) => Promise<Uint8Array>)
    | undefined;
  /** It is WATCH, or an EXEC at a node that watches, with its reply if that has forgotten to. */
  readonly watch?: "begins" | { readonly unwatchedReply: string } | undefined;
  /** It changes what the node knows of the client, such as its database. */
  readonly changesClient?: boolean;
  /** When its wait for keys ends, by the monotonic clock, if that has begun elsewhere. */
  untilMs?: number | undefined;
}

/** A command as RESP, or several that belong together, such as a transaction. */
export class ForwardedRequest implements ByteRange {
  start = 0;
  end: number;
  /** It has one key and never waits, so it can travel with those of other clients. */
  isPlain: boolean;
  /** Its bytes are borrowed, and no later request has them too. */
  ownsBytes = false;
  /** That of its one key. */
  fingerprint: number | undefined = undefined;
  /** Present once it has a place in a wave. */
  part: Part<ForwardedRequest> | undefined = undefined;

  /**
   * @param target it runs at the leader of the shard that has this slot, or at this node
   * @param isRepeatable running it twice does no harm
   */
  constructor(
    public bytes: Uint8Array,
    readonly target: number | string,
    readonly isRepeatable: boolean,
    readonly details?: Details,
  ) {
    this.end = bytes.length;
    this.isPlain = details === undefined;
  }
}

/** The way of one client's commands to other nodes. */
export interface Upstream {
  readonly clock: Clock;
  readonly sessions: Sessions;
  readonly dispatcher: {
    /** From how many runs on plain commands are scattered. */
    readonly scatterRuns: number;
    /** Sends a wave of plain commands with those of other clients. */
    start(pipeline: Pipeline): void;
  };
  map(): ClusterMap;
  identity(): ClientIdentity;
}

/** The client of a {@linkcode Pipeline}. */
export interface PipelineOwner {
  /** Takes so many bytes of plain commands' replies, which are valid during the call. */
  write?(bytes: Uint8Array, isComplete: boolean, end: number): void;
  countError?(text: string): void;
  /** Undefined if there is room for more replies, else resolves when there is. */
  whenRoom?(): Promise<void> | undefined;
  /** All requests have their replies. */
  onIdle?(): void;
  /** Nobody knows what has become of the requests; the pipeline is closed. */
  onLost(): void;
}

/** What has been tried for the first request. */
class Search {
  /** The node that it was sent on to. */
  node: string | undefined = undefined;
  isAsking = false;
  redirectionCount = 0;

  /** @param sinceMs since when nobody could be found for it */
  constructor(readonly sinceMs?: number, readonly retryMs = RETRY_MS_MIN) {}
}

const RETRY_MS_MIN = 5;
const RETRY_MS_MAX = 100;
/** So many nodes may point to others before it is given a little time. */
const REDIRECTIONS_MAX = 4;
/** A node is told so often that a wait is over: a command that is held up there does not wait yet. */
const UNBLOCK_MS = 100;

const ASKING = frameOf(["ASKING"]);
const APART = "CROSSSLOT Keys in request no longer hash to the same shard";

/** Replies of several parts are joined here, so that the client's output is written once. */
const merged = new Uint8Array(2 * FLOW_PIECE_BYTES);

/** Sends a client's requests, follows redirections, retries what has not run, and merges the replies. */
export class Pipeline implements PartOwner {
  readonly timing: ClientTiming = new ClientTiming();
  readonly watches: Watches;
  /** The parts of the last wave. */
  wave: Part<ForwardedRequest>[] = [];
  /** The bytes of the requests that have no reply. */
  bytes = 0;
  isClosed = false;
  /** Those from `#next` on have no reply. */
  #requests: ForwardedRequest[] = [];
  #next = 0;
  #scanner = new ReplyScanner();
  /** Replies of the first request that were seen, and whether its last one has begun. */
  #repliesSeen = 0;
  #isInReply = false;
  #search: Search | undefined = undefined;
  /** `due`: a wave follows this turn. `delayed`: nobody runs the first request at the moment. */
  #state: "ready" | "due" | "delayed" = "ready";
  #isWaitingForRoom = false;
  /** So many requests have waited with one that found no node in time, and wait no longer. */
  #overdueCount = 0;
  #changesClient = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(readonly upstream: Upstream, readonly owner: PipelineOwner) {
    this.watches = new Watches(upstream.sessions);
  }

  /** The number of requests that have no reply, which is also its weight in a batch. */
  get weight(): number {
    return this.#requests.length - this.#next;
  }

  get isBusy(): boolean {
    return this.weight > 0;
  }

  /** Whether the next reply is under way, or about to be. */
  get isReplyNear(): boolean {
    return this.#state === "due" || this.#first?.part !== undefined;
  }

  get #first(): ForwardedRequest | undefined {
    return this.isBusy ? this.#requests[this.#next] : undefined;
  }

  /** A copy makes the session's next user say who it is. */
  identity(): ClientIdentity {
    const identity = this.upstream.identity();
    return this.#changesClient ? [...identity] : identity;
  }

  add(request: ForwardedRequest): void {
    if (!this.isBusy) {
      this.#state = "due";
      defer(this.#begin);
    }
    this.#requests.push(request);
    this.bytes += request.end - request.start;
    this.#changesClient ||= request.details?.changesClient === true;
  }

  /** The client is gone, or nothing of it is of interest any more. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    clearTimeout(this.#timer);
    for (const { part } of this.#requests.splice(0)) part?.share?.settle();
    this.#next = 0;
    this.watches.close();
  }

  /** Ends the wait of a command that waits for keys. It is the last request. */
  unblock(how: "timeout" | "error"): void {
    this.#requests.at(-1)?.part?.share?.session?.unblock(how);
  }

  /** Has the requests that wait at other nodes checked against the client's present permissions. */
  renewIdentity(): void {
    // An identity would also undo the SELECT of a transaction that is under way.
    if (this.#changesClient) return;
    for (const { part } of this.#requests) {
      part?.share?.session?.become(this.identity());
    }
  }

  // ------------------------------------------------------------------ sending

  readonly #begin = (): void => {
    this.#state = "ready";
    if (this.isBusy) this.#sendWave();
  };

  #nodeOf({ target }: ForwardedRequest): string | undefined {
    if (typeof target === "string") return target;
    return this.upstream.map().leaderOf(target);
  }

  #sendWave(): void {
    const { dispatcher, map, sessions } = this.upstream;
    if (this.#next > 0) this.#requests = this.#requests.slice(this.#next);
    this.#next = 0;
    const [first] = this.#requests;
    const { others = [], watch } = first.details ?? {};
    const planned = this.#nodeOf(first);
    const node = this.#search?.node ?? planned;
    if (typeof watch === "object" && !this.watches.has(node)) {
      return this.#delay(Promise.resolve(toBytes(watch.unwatchedReply)));
    }
    if (node === undefined) return this.#delay(this.#pause(UNSERVED));
    // Slots of its keys may have gone to several shards since it was planned.
    const isApart = this.#search?.sinceMs !== undefined &&
      [...others].some((slot) => map().leaderOf(slot) !== planned);
    if (isApart) return this.#delay(this.#runApart(APART));
    if (this.#formWave(node)) return dispatcher.start(this);
    // Of a slot on its way, no node alone can tell whether its keys have changed.
    if (watch && this.#search?.isAsking) this.watches.isLost = true;
    const [part] = this.wave;
    Share.send([new Share(watch ? this.watches : sessions, part)]);
    const untilMs = part.requests.at(-1)!.details?.untilMs;
    if (untilMs !== undefined) this.#limitWait(untilMs);
  }

  /** Returns whether all its requests are plain. */
  #formWave(firstNode: string): boolean {
    const requests = this.#requests;
    const wave = this.wave = [new Part<ForwardedRequest>(this, firstNode)];
    if (this.#search?.isAsking) {
      wave[0].add(new ForwardedRequest(ASKING, firstNode, true), 1);
    }
    const isAlone = requests.length === 1 || this.#search?.node !== undefined ||
      requests[0].details?.watch !== undefined;
    const isScatter = !isAlone && this.#hasManyRuns();
    let isPlain = true;
    for (const request of requests) {
      const isFirst = request === requests[0];
      const node = isFirst ? firstNode : this.#nodeOf(request);
      const fits = isScatter ? request.isPlain && node : node === firstNode;
      const isFree = !request.part && !request.details?.watch;
      if (!isFirst && (isAlone || !fits || !isFree)) break;
      let at = 0;
      while (at < wave.length && wave[at].node !== node) at++;
      request.part = wave[at] ??= new Part(this, node!);
      request.part.add(request, request.details?.replyCount ?? 1);
      isPlain &&= request.isPlain;
    }
    return isPlain;
  }

  #hasManyRuns(): boolean {
    let runsLeft = this.upstream.dispatcher.scatterRuns;
    let lastNode: string | undefined = undefined;
    for (const request of this.#requests) {
      if (!request.isPlain || request.part !== undefined) break;
      const node = this.#nodeOf(request);
      if (node !== lastNode && --runsLeft === 0) return true;
      lastNode = node;
    }
    return false;
  }

  /** In place of the scatter that has not left: each run waits for the replies of the one before. */
  sendInRuns(): void {
    for (const part of this.wave) unsend(part);
    this.#delay(Promise.resolve());
  }

  /** A node counts a command's time from its arrival, and so has to be told when that is up. */
  #limitWait(untilMs: number): void {
    const { clock } = this.upstream;
    const leftMs = Math.max(0, Math.ceil(untilMs - clock.monotonicMs()));
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const nowMs = clock.monotonicMs();
      if (nowMs >= untilMs) this.unblock("timeout");
      this.#limitWait(nowMs >= untilMs ? nowMs + UNBLOCK_MS : untilMs);
    }, Math.min(leftMs, TIMER_MS_MAX));
  }

  // ---------------------------------------------------------------- receiving

  /** Passes on the replies that are next, as far as they have come, and goes on from there. */
  merge(): void {
    if (this.isClosed || this.#isWaitingForRoom) return;
    this.#passOn();
    const part = this.#first?.part;
    if (part?.end !== undefined) this.#recover(part, part.end);
    if (this.isClosed) return;
    const isWaveOver = this.#first?.part === undefined;
    if (isWaveOver) this.timing.answer();
    const room = this.owner.whenRoom?.();
    if (!this.isBusy) return this.owner.onIdle?.();
    if (isWaveOver && this.#state === "ready") this.#sendWave();
    this.#isWaitingForRoom = room !== undefined;
    room?.then(() => {
      this.#isWaitingForRoom = false;
      this.merge();
    });
  }

  #passOn(): void {
    let length = 0;
    for (let first; (first = this.#first)?.part?.segments.length;) {
      const { part, details } = first;
      const [segment] = part.segments;
      const { bytes, start } = segment;
      const found = this.#scanner.scan(bytes, start, segment.end);
      const end = segment.start = found < 0 ? segment.end : found;
      if (length > 0 && (details || length + end - start > merged.length)) {
        this.owner.write!(merged, !this.#isInReply, length);
        length = 0;
        if (this.isClosed) return;
      }
      const replyCount = (details?.replyCount ?? 1) +
        (this.#search?.isAsking ? 1 : 0);
      if (this.#repliesSeen === replyCount - 1) {
        this.#isInReply = found < 0;
        if (found >= 0) this.#shift();
        if (details) details.sink(bytes.subarray(start, end), found >= 0);
        else length = copyBytes(bytes, start, end, merged, length);
      } else if (found >= 0) this.#repliesSeen++;
      if (end === segment.end) part.drop();
    }
    if (length > 0) this.owner.write!(merged, !this.#isInReply, length);
  }

  /** Takes the first request away. */
  #shift(): void {
    const { bytes, start, end, ownsBytes, details, target } = this.#first!;
    this.bytes -= end - start;
    if (ownsBytes) returnBytes(bytes);
    if (typeof details?.watch === "object") this.watches.release(`${target}`);
    this.#repliesSeen = 0;
    this.#search = undefined;
    if (this.#overdueCount > 0) this.#overdueCount--;
    if (++this.#next < this.#requests.length) return;
    [this.#requests, this.wave] = [[], []];
    this.#next = 0;
    this.#changesClient = false;
    if (this.#timer !== undefined) this.#timer = void clearTimeout(this.#timer);
  }

  // ----------------------------------------------------------------- failures

  /** The first request's part has ended: its commands are sent again, unless that could repeat a write. */
  #recover(part: Part<ForwardedRequest>, end: PartEnd): void {
    const { map, sessions } = this.upstream;
    const first = this.#first!;
    const unanswered = part.requests.slice(part.requests.indexOf(first));
    // A plain command may have shared its proxy client with the one that has exceeded a limit.
    const isLost = end.how === "lost" || end.how === "exceeded";
    const isFinal = this.#isInReply ||
      end.how === "exceeded" && !first.isPlain ||
      isLost && !unanswered.every(({ isRepeatable }) => isRepeatable);
    if (isFinal) return this.#fail();
    unsend(part);
    clearTimeout(this.#timer);
    this.#repliesSeen = 0;
    this.#scanner = new ReplyScanner();
    if (end.how === "refused") this.#redirect(first, end.text, end.rest);
    else if (isLost) this.#delay(this.#pause(UNREACHABLE));
    else if (end.how === "unreachable") {
      const isGone = (): boolean => map().sources.gone.has(part.node);
      const reached = sessions.links.reach(part.node);
      this.#delay(reached.catch(() => this.#pause(UNREACHABLE, isGone())));
    }
  }

  #redirect(first: ForwardedRequest, text: string, rest: WaitRest): void {
    const { clock, map } = this.upstream;
    if (rest.command !== undefined) {
      this.bytes += rest.command.length - first.end;
      first.bytes = rest.command;
      first.end = rest.command.length;
    }
    // A later node has counted its time anew.
    if (rest.leftMs < Infinity && first.details !== undefined) {
      first.details.untilMs ??= clock.monotonicMs() + rest.leftMs;
    }
    const [word, , node = ""] = text.split(" ");
    if (word === "TRYAGAIN" && first.details?.whenApart !== undefined) {
      return this.#delay(this.#runApart(text));
    }
    const search = this.#search ??= new Search();
    const isRedirected = word === "MOVED" || word === "ASK";
    const isKnown = isRedirected && map().nodes.has(node);
    if (!isKnown || ++search.redirectionCount > REDIRECTIONS_MAX) {
      return this.#delay(this.#pause(isRedirected ? UNSETTLED : text));
    }
    search.node = node;
    search.isAsking = word === "ASK";
  }

  /** Resolves when it is time to look again who runs the first request, or to its error. */
  async #pause(text: string, isInVain = false): Promise<Uint8Array | void> {
    const nowMs = this.upstream.clock.monotonicMs();
    const { sinceMs = nowMs, retryMs } = this.#search ?? new Search();
    if (this.isClosed) return;
    if (nowMs - sinceMs > RETRY_TIMEOUT_MS) this.#overdueCount = this.weight;
    if (isInVain || this.#overdueCount > 0) return this.#refusal(text);
    this.#search = new Search(sinceMs, Math.min(2 * retryMs, RETRY_MS_MAX));
    await new Promise((resolve) => this.#timer = setTimeout(resolve, retryMs));
  }

  #runApart(reason: string): Promise<Uint8Array> {
    const first = this.#first!;
    return first.details?.whenApart?.(first, reason) ??
      Promise.resolve(this.#refusal(reason));
  }

  #refusal(text: string): Uint8Array {
    this.owner.countError?.(text);
    return errorReply(text);
  }

  /** The first request waits for work that may bring its reply. The replies before it do not wait. */
  #delay(work: Promise<Uint8Array | void>): void {
    this.#state = "delayed";
    this.owner.whenRoom?.();
    work.then((reply) => {
      if (this.isClosed) return;
      this.#state = "ready";
      if (reply) {
        const { details } = this.#first!;
        this.#shift();
        if (details) details.sink(reply, true);
        else this.owner.write!(reply, true, reply.length);
      }
      this.merge();
    }, () => this.#fail());
  }

  #fail(): void {
    if (this.isClosed) return;
    this.close();
    this.owner.onLost();
  }
}

/** Takes requests out of their wave. They have no place in a scatter or a joined share again. */
function unsend({ requests }: Part<ForwardedRequest>): void {
  for (const request of requests) {
    request.part = undefined;
    request.isPlain = false;
  }
}
