/**
 * A share: the parts of one or more clients' scatters that one session carries to a node. A
 * proxy client runs them there as one pipeline, and the replies are handed to the parts in turn.
 *
 * Joined parts must not wait for each other. If a command has to wait, or its reply is long,
 * the node _cuts_ the share behind it (session.ts). That command's part keeps the session, and
 * each later one is sent again by itself. So only the last part can ever hold the session up.
 */

import { borrowBytes, copyBytes, returnBytes } from "../../base/byte_pool.ts";
import { ReplyError, ReplyScanner } from "../../base/resp/replies.ts";
import type { Carrier, Chunk, Part } from "./part.ts";
import type { ClientIdentity, Session, SessionUser } from "./session.ts";
import type { Sessions } from "./sessions.ts";

/** The locks of pipelines in one shard (T13). */
export interface ShareLocks {
  readonly id: string;
  /** The shares that run under them. The last to finish releases them. */
  count: number;
}

/** Sends its parts over one session, and hands each its replies. */
export class Share implements SessionUser, Carrier {
  readonly identity: ClientIdentity;
  byteCount: number;
  readonly #sessions: Pick<Sessions, "take" | "give">;
  readonly #parts: Part[];
  #locks: ShareLocks | undefined = undefined;
  #session: Session | undefined = undefined;
  /** The part whose replies come next. */
  #next = 0;
  readonly #scanner = new ReplyScanner();
  /** Bytes of the last part's replies, which the node hears of when they are merged. */
  #owedBytes = 0;
  #isCut = false;

  constructor(sessions: Pick<Sessions, "take" | "give">, first: Part) {
    this.#sessions = sessions;
    this.identity = first.owner.identity();
    this.#parts = [first];
    this.byteCount = first.byteCount;
  }

  add(part: Part): void {
    this.#parts.push(part);
    this.byteCount += part.byteCount;
  }

  /** Takes a session. If the node is out of reach, the parts are left to their fallbacks. */
  connect(locks: ShareLocks | undefined): void {
    const session = this.#session = this.#sessions.take(this.#parts[0].node);
    if (session === undefined) {
      return queueMicrotask(() => this.#end("refused"));
    }
    session.user = this;
    for (const part of this.#parts) part.carrier = this;
    this.#locks = locks;
    if (locks !== undefined) locks.count++;
  }

  /** To be called when all shares under the same locks are connected. */
  send(): void {
    if (this.#session === undefined) return;
    this.#session.become(this.identity);
    const parts = this.#parts;
    if (parts.length === 1) {
      return void this.#send(parts[0].bytesFrom(0), false);
    }
    const joined = borrowBytes(this.byteCount);
    let at = 0;
    for (const { owner, start, byteCount } of parts) {
      at = copyBytes(owner.bytes, start, start + byteCount, joined, at);
    }
    if (this.#send(joined.subarray(0, at), true)) returnBytes(joined);
  }

  /** Whether the bytes have left. */
  #send(bytes: Uint8Array, isJoined: boolean): boolean {
    const session = this.#session!;
    const locks = this.#locks;
    if (locks) session.runUnder(locks.id, locks.count, bytes.length);
    return bytes.length === 0 || session.sendShare(bytes, isJoined);
  }

  // --------------------------------------------------------------- SessionUser

  onReplies(bytes: Uint8Array): void {
    const chunk: Chunk = { bytes, segmentCount: 0, isBorrowed: false };
    const first = this.#next;
    let isValid = true;
    try {
      this.#distribute(chunk);
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      isValid = false;
    }
    const parts = this.#parts;
    const end = Math.min(this.#next + 1, parts.length);
    if (isValid) this.#settle();
    else this.#session!.lose();
    for (let at = first; at < end; at++) parts[at].owner.merge();
    if (chunk.segmentCount === 0) return;
    chunk.bytes = borrowBytes(bytes.length);
    chunk.isBorrowed = true;
    chunk.bytes.set(bytes);
  }

  #distribute(chunk: Chunk): void {
    const { bytes, bytes: { length } } = chunk;
    const parts = this.#parts;
    let takenBytes = 0;
    for (let at = 0; at < length;) {
      if (this.#next === parts.length) {
        throw new ReplyError("unsolicited reply");
      }
      const part = parts[this.#next];
      const start = at;
      while (at < length && part.replyCount < part.commandCount) {
        const end = this.#scanner.scan(bytes, at);
        at = end < 0 ? length : end;
        if (end >= 0) part.replyCount++;
      }
      part.receive(chunk, start, at);
      if (this.#next === parts.length - 1) this.#owedBytes += at - start;
      else takenBytes += at - start;
      if (part.replyCount < part.commandCount) break;
      part.carrier = undefined;
      this.#next++;
    }
    this.#session!.taken(takenBytes);
  }

  onCut(droppedBytes: number): void {
    const isValid = droppedBytes >= 0 && droppedBytes <= this.byteCount;
    if (!isValid) return this.#session!.lose();
    const parts = this.#parts;
    const alone: Share[] = [];
    let restBytes = droppedBytes;
    while (parts.length > 1 && restBytes >= parts.at(-1)!.byteCount) {
      const part = parts.pop()!;
      restBytes -= part.byteCount;
      part.carrier = undefined;
      if (!part.owner.isClosed) alone.push(new Share(this.#sessions, part));
    }
    const last = parts.at(-1)!;
    if (last.owner.isClosed) restBytes = 0;
    this.#isCut = true;
    for (const share of alone.reverse()) share.connect(this.#locks);
    // The rest counts as a share even if it is empty, since the node keeps the locks for it.
    if (this.#locks !== undefined) this.#locks.count++;
    for (const share of alone) share.send();
    this.#send(last.bytesFrom(last.byteCount - restBytes), false);
    this.#settle();
  }

  onRefused(): void {
    this.#end("refused");
  }

  onLost(): void {
    this.#end("lost");
  }

  #end(how: "refused" | "lost"): void {
    const unanswered = this.#parts.slice(this.#next);
    this.#session = undefined;
    for (const part of unanswered) {
      part.carrier = undefined;
      part.end = how;
    }
    for (const { owner } of unanswered) owner.merge();
  }

  /** Gives the session up if nobody waits for it, or stops it for a client that is gone. */
  #settle(): void {
    const session = this.#session!;
    const parts = this.#parts;
    const last = parts[parts.length - 1];
    if (this.#next === parts.length) {
      this.#pay();
      this.#session = undefined;
      this.#sessions.give(session);
    } else if (!last.owner.isClosed) return;
    else if (this.#next === parts.length - 1) {
      this.#session = last.carrier = undefined;
      session.end();
    } else if (this.#isCut) {
      // Its remaining commands could overwrite those of the client's next connection.
      this.#isCut = false;
      session.stop();
    }
  }

  #pay(): void {
    this.#session!.taken(this.#owedBytes);
    this.#owedBytes = 0;
  }

  // ------------------------------------------------------------------- Carrier

  onDrained(): void {
    if (this.#owedBytes > 0) this.#pay();
  }

  onClosed(): void {
    this.#settle();
  }

  renewIdentity(identity: ClientIdentity): void {
    this.#session!.become(identity);
  }
}
