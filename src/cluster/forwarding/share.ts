/**
 * A _part_ is what one client sends to one node at a time, and a _share_ is the parts that one
 * session carries together. A proxy client runs them there as one pipeline, and the replies are
 * handed to the parts in turn.
 *
 * Joined parts must not wait for each other. If a command has to wait, or its reply is long,
 * the node _cuts_ the share behind it (session.ts). That command's part keeps the session, and
 * each later one is sent again by itself. So only the last part can ever hold the session up.
 */

import { borrowBytes, copyBytes, returnBytes } from "../../base/byte_pool.ts";
import { FLOW_PIECE_BYTES } from "../../base/limits.ts";
import { ReplyError, ReplyScanner } from "../../base/resp/replies.ts";
import type {
  ByteRange,
  ClientIdentity,
  Session,
  SessionEnd,
  SessionUser,
} from "./session.ts";
import type { SessionSource } from "./sessions.ts";

/** The pipeline of a part. */
export interface PartOwner {
  readonly isClosed: boolean;
  identity(): ClientIdentity;
  /** A part has new replies, or has ended. */
  merge(): void;
}

/** Why a part gets no more replies. Behind another part's refusal, its commands were `dropped`. */
export type PartEnd = SessionEnd | { readonly how: "dropped" | "unreachable" };

/** Commands for one node, and their replies until they are merged. */
export class Part<Request extends ByteRange = ByteRange> {
  readonly requests: Request[] = [];
  byteCount = 0;
  /** Replies that have not arrived whole. */
  repliesLeft = 0;
  /** Borrowed copies of those that have. */
  readonly segments: ByteRange[] = [];
  /** Present while replies are to come from it. */
  share: Share | undefined = undefined;
  end: PartEnd | undefined = undefined;

  constructor(readonly owner: PartOwner, readonly node: string) {}

  add(request: Request, replyCount: number): void {
    this.requests.push(request);
    this.byteCount += request.end - request.start;
    this.repliesLeft += replyCount;
  }

  /** The first segment has been merged. */
  drop(): void {
    returnBytes(this.segments.shift()!.bytes);
    if (this.segments.length === 0) this.share?.acknowledge();
  }
}

/** The locks of pipelines in one shard (T13). */
export interface ShareLocks {
  readonly id: string;
  /** The shares that run under them. The last to finish releases them. */
  count: number;
}

/** Sends its parts over one session, and hands each its replies. */
export class Share implements SessionUser {
  readonly identity: ClientIdentity;
  byteCount: number;
  /** Present while replies are to come. */
  session: Session | undefined = undefined;
  readonly #parts: Part[];
  #locks: ShareLocks | undefined = undefined;
  /** The part whose replies come next. */
  #next = 0;
  readonly #scanner = new ReplyScanner();
  /** Bytes of the last part's replies, which the node hears of when they are merged. */
  #owedBytes = 0;
  #isCut = false;

  /** @param isPlain a cut would do its commands no harm */
  constructor(
    readonly sessions: SessionSource,
    first: Part,
    readonly isPlain: boolean = false,
  ) {
    this.identity = first.owner.identity();
    this.#parts = [first];
    this.byteCount = first.byteCount;
  }

  add(part: Part): void {
    this.#parts.push(part);
    this.byteCount += part.byteCount;
  }

  /** Sends the shares for one node. No owner hears anything within this call. */
  static send(shares: readonly Share[], locks?: ShareLocks): void {
    // Each says how many run under the locks.
    for (const share of shares) share.#connect(locks);
    for (const share of shares) {
      const parts = share.#parts;
      const requests: ByteRange[] = [];
      for (const part of parts) requests.push(...part.requests);
      const { byteCount, identity, isPlain, session } = share;
      if (session === undefined) continue;
      // One client's share saves the note that it is not joined.
      const mayStay = isPlain && session.isJoined &&
        byteCount <= FLOW_PIECE_BYTES;
      session.become(identity);
      share.#send(requests, byteCount, parts.length > 1 || mayStay);
    }
  }

  #connect(locks: ShareLocks | undefined): void {
    const session = this.session = this.sessions.take(this.#parts[0].node);
    if (session === undefined) {
      return queueMicrotask(() => this.onEnd({ how: "unreachable" }));
    }
    session.user = this;
    for (const part of this.#parts) part.share = this;
    this.#locks = locks;
    if (locks !== undefined) locks.count++;
  }

  #send(requests: ByteRange[], byteCount: number, isJoined: boolean): void {
    const { id, count } = this.#locks ?? {};
    if (id) this.session!.flow.note("under", id, `${count}`, `${byteCount}`);
    this.session!.send(requests, isJoined);
  }

  onReplies(bytes: Uint8Array): void {
    const parts = this.#parts;
    const first = this.#next;
    try {
      for (let at = 0; at < bytes.length;) at = this.#distribute(bytes, at);
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      this.session!.lose();
    }
    if (this.session !== undefined) this.settle();
    const end = Math.min(this.#next + 1, parts.length);
    for (let at = first; at < end; at++) parts[at].owner.merge();
  }

  /** Gives the next part its replies from `start` on, and returns their end. */
  #distribute(bytes: Uint8Array, start: number): number {
    const part = this.#parts.at(this.#next);
    if (part === undefined) throw new ReplyError("unsolicited reply");
    let at = start;
    while (at < bytes.length && part.repliesLeft > 0) {
      const end = this.#scanner.scan(bytes, at);
      at = end < 0 ? bytes.length : end;
      if (end >= 0) part.repliesLeft--;
    }
    if (!part.owner.isClosed) {
      const copy = borrowBytes(at - start);
      const end = copyBytes(bytes, start, at, copy, 0);
      part.segments.push({ bytes: copy, start: 0, end });
    }
    if (part === this.#parts.at(-1)) this.#owedBytes += at - start;
    else this.session!.flow.taken(at - start);
    if (part.repliesLeft > 0) return at;
    part.share = undefined;
    this.#next++;
    return at;
  }

  onCut(droppedBytes: number): void {
    const isValid = droppedBytes >= 0 && droppedBytes <= this.byteCount;
    if (!isValid) return this.session!.lose();
    const parts = this.#parts;
    const alone: Share[] = [];
    let restBytes = droppedBytes;
    while (parts.length > 1 && restBytes >= parts.at(-1)!.byteCount) {
      const part = parts.pop()!;
      restBytes -= part.byteCount;
      part.share = undefined;
      if (!part.owner.isClosed) alone.push(new Share(this.sessions, part));
    }
    const { owner, requests } = parts.at(-1)!;
    if (owner.isClosed) restBytes = 0;
    let leftBytes = restBytes;
    const lastRun = requests.findLastIndex(({ start, end }) =>
      (leftBytes -= end - start) < 0
    );
    this.#isCut = true;
    // The rest counts as a share even if it is empty, since the node keeps the locks for it.
    if (this.#locks !== undefined) this.#locks.count++;
    Share.send(alone.reverse(), this.#locks);
    this.#send(requests.slice(lastRun + 1), restBytes, false);
    this.settle();
  }

  onEnd(end: PartEnd): void {
    const unanswered = this.#parts.slice(this.#next);
    this.session = undefined;
    for (const part of unanswered) {
      const isBehind = end.how === "refused" && part !== unanswered[0];
      part.share = undefined;
      part.end = isBehind ? { how: "dropped" } : end;
    }
    for (const { owner } of unanswered) owner.merge();
  }

  /** Gives the session up if nobody waits for it, or stops it for a client that is gone. */
  settle(): void {
    const session = this.session!;
    const parts = this.#parts;
    const last = parts.at(-1)!;
    if (this.#next === parts.length) {
      this.acknowledge();
      this.session = undefined;
      this.sessions.give(session);
    } else if (!last.owner.isClosed) return;
    else if (this.#next === parts.length - 1) {
      this.session = last.share = undefined;
      session.end();
    } else if (this.#isCut) {
      // Its remaining commands could overwrite those of the client's next connection.
      this.#isCut = false;
      session.stop();
    }
  }

  /** Lets the node send further replies. */
  acknowledge(): void {
    this.session!.flow.taken(this.#owedBytes);
    this.#owedBytes = 0;
  }
}
