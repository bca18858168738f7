/**
 * A share: the parts of one or more clients' scatters that one session carries to a node. A
 * proxy client runs them there as one pipeline, and the replies are handed to the parts in turn.
 *
 * Joined parts must not wait for each other. If a command has to wait, or its reply is long,
 * the node _cuts_ the share behind it (session.ts). That command's part keeps the session, and
 * each later one is sent again by itself. So only the last part can ever hold the session up.
 */

import { copyBytes, pooledBytes } from "../../base/byte_pool.ts";
import { ReplyError, ReplyScanner } from "../../base/resp/replies.ts";
import type { Carrier, Chunk, Part } from "./part.ts";
import type { Persona, Session, SessionUser } from "./session.ts";
import type { Sessions } from "./sessions.ts";

/** The locks of pipelines in one shard (T13). */
export interface ShareLocks {
  readonly id: string;
  /** The shares that run under them. The last to finish releases them. */
  count: number;
}

/** See the top of the file. */
export class Share implements SessionUser, Carrier {
  readonly persona: Persona;
  byteCount = 0;
  readonly #sessions: Pick<Sessions, "take" | "give">;
  readonly #parts: Part[] = [];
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
    this.persona = first.owner.persona();
    this.add(first);
  }

  add(part: Part): void {
    this.#parts.push(part);
    this.byteCount += part.byteCount;
  }

  /** Takes a session; false if the node is out of reach, and the parts are left to their fallbacks. */
  connect(locks: ShareLocks | undefined): boolean {
    const session = this.#session = this.#sessions.take(this.#parts[0].node);
    if (session === undefined) {
      queueMicrotask(() => this.#end("refused"));
      return false;
    }
    session.user = this;
    for (const part of this.#parts) part.carrier = this;
    this.#locks = locks;
    if (locks !== undefined) locks.count++;
    return true;
  }

  /** To be called when all shares under the same locks are connected. */
  send(): void {
    this.#session!.become(this.persona);
    this.#send(bytesOf(this.#parts, this.byteCount), this.#parts.length > 1);
  }

  #send(bytes: Uint8Array, isJoined: boolean): void {
    const session = this.#session!;
    const locks = this.#locks;
    if (locks) session.runUnder(locks.id, locks.count, bytes.length);
    if (bytes.length > 0) session.sendShare(bytes, isJoined);
  }

  // --------------------------------------------------------------- SessionUser

  onReplies(bytes: Uint8Array): void {
    const chunk: Chunk = { bytes, segmentCount: 0 };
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
    chunk.bytes = pooledBytes(bytes.length);
    chunk.bytes.set(bytes);
  }

  #distribute(chunk: Chunk): void {
    const { bytes, bytes: { length } } = chunk;
    const parts = this.#parts;
    let takenBytes = 0;
    for (let at = 0; at < length;) {
      if (this.#next === parts.length) throw new ReplyError("unsolicited reply");
      const part = parts[this.#next];
      const found = this.#scanner.scan(bytes, at);
      const end = found < 0 ? length : found;
      part.receive(chunk, at, end, found >= 0);
      if (this.#next === parts.length - 1) this.#owedBytes += end - at;
      else takenBytes += end - at;
      at = end;
      if (!part.isAnswered) continue;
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
    const connected = alone.reverse().filter((one) => one.connect(this.#locks));
    // The rest counts as a share even if it is empty, since the node keeps the locks for it.
    if (this.#locks !== undefined) this.#locks.count++;
    for (const share of connected) share.send();
    const rest = restBytes === 0
      ? NOTHING
      : bytesOf([last], last.byteCount).subarray(-restBytes);
    this.#send(rest, false);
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

  renewPersona(persona: Persona): void {
    this.#session!.become(persona);
  }
}

const NOTHING = new Uint8Array(0);

/** The commands of parts in one piece. */
function bytesOf(parts: readonly Part[], byteCount: number): Uint8Array {
  const { bytes: first } = parts[0].commands[0];
  const isLone = parts.length === 1 && parts[0].commands.length === 1;
  if (isLone && first.length === byteCount) return first;
  const all = pooledBytes(byteCount);
  let at = 0;
  for (const { commands } of parts) {
    for (const { bytes, start, end } of commands) {
      at = copyBytes(bytes, start, end, all, at);
    }
  }
  return all;
}
