/**
 * The owner's half of the sharing protocol (messages.ts). It does no I/O.
 *
 *   closed to members --open--> grace --> serving --drain--> draining --dismiss--> closed to members
 *
 * A member that says hello while the owner is closed to members waits. The _grace period_, as in
 * NFS, lets the subscribers of the last owner subscribe again before anybody can publish.
 */

import type { SetTimer } from "../base/platform.ts";
import type { Backlog } from "./backlog.ts";
import { type Call, isEndless } from "./calls.ts";
import { isSubscribed } from "./connection_state.ts";
import { type ErrorWords, wordsOf } from "./errors.ts";
import { JournalReader, linesOf, RESET_LINE } from "./journal.ts";
import type {
  CallMessage,
  Event,
  Hello,
  MemberMessage,
  OwnerMessage,
} from "./messages.ts";
import { Outbox } from "./outbox.ts";
import type { Backend, Session } from "./backend.ts";
import {
  changedSettings,
  type Settings,
  type SettingsChange,
} from "./settings.ts";

/** The way to one member. */
export interface Peer {
  /** `own` is the member whose `close()` ends the database, and `local` is that in this thread. */
  readonly kind: "other" | "own" | "local";
  readonly backlog: Backlog;
  /** Takes over the bytes of the message's events. */
  send(message: OwnerMessage): void;
  /** Frees what is unsent. The member finds its stream ended. */
  abort?(): void;
  /** What was sent still leaves. */
  close(): void;
}

export interface OwnerParts {
  /** Unique among all owners. */
  readonly id: string;
  readonly settings: Settings;
  readonly graceMs: number;
  readonly setTimer: SetTimer;
  /** Calls back after the current turn. */
  defer(callback: () => void): void;
  /** Other members have come or gone. */
  onMembers(presences: readonly string[]): void;
}

/** A member that has been welcomed. */
interface Attachment {
  readonly id: string;
  readonly peer: Peer;
  readonly presence: string;
  readonly session: Session;
  readonly outbox: Outbox;
  /** The session of the last owner that it continues. */
  readonly lastSession: string;
  isSubscriber: boolean;
  isSealDue: boolean;
  lastRunId: number;
  /** It has called `close()`, and waits for its earlier calls. */
  cancelEnd: (() => void) | undefined;
}

export class Owner {
  /** The records that earlier owners have logged. */
  readonly journal: JournalReader = new JournalReader();
  readonly #parts: OwnerParts;
  #phase: "closed to members" | "grace" | "serving" | "draining" | "ended" =
    "closed to members";
  #backend: Backend | undefined = undefined;
  #settings: Settings;
  /** Those who have said hello. `isAdmitted` while their demands are being met. */
  readonly #arrivals = new Map<Peer, { hello: Hello; isAdmitted: boolean }>();
  readonly #attachments = new Map<Peer, Attachment>();
  #sessionCount = 0;
  /** During the grace period: the sessions that are awaited, and the calls that wait. */
  #awaited = new Set<string>();
  #deferred: (() => void)[] = [];
  #cancelGrace: () => void = () => {};
  /** Annotations for the next write of the log. */
  #lines = "";
  #change: PromiseWithResolvers<void> | undefined = undefined;

  constructor(parts: OwnerParts) {
    this.#parts = parts;
    this.#settings = parts.settings;
  }

  get settings(): Settings {
    return this.#settings;
  }

  /** The session of the member in this thread, whose calls need no messages. */
  sessionOf(peer: Peer): Session | undefined {
    return this.#attachments.get(peer)?.session;
  }

  get #others(): Attachment[] {
    return [...this.#attachments.values()]
      .filter(({ peer }) => peer.kind === "other");
  }

  /** Tells all members, before any reply that could reveal the change. */
  publish(change: SettingsChange): void {
    this.#settings = changedSettings(this.#settings, change);
    for (const { peer } of this.#attachments.values()) {
      if (peer.kind !== "local") peer.send({ kind: "settings", change });
    }
  }

  // ------------------------------------------------------------------ opening

  /** The data are loaded, or the owner continues after `dismiss`. */
  open(backend: Backend): void {
    if (this.#phase !== "closed to members") return;
    this.#backend = backend;
    this.#phase = "grace";
    this.#awaited = new Set(this.#settings.subscribers);
    for (const { id } of this.#attachments.values()) this.#awaited.delete(id);
    if (this.#awaited.size === 0) return this.#endGrace();
    const { setTimer, graceMs } = this.#parts;
    this.#cancelGrace = setTimer(() => this.#endGrace(), graceMs);
    this.#admitArrivals();
  }

  #endGrace(): void {
    this.#cancelGrace();
    this.#awaited.clear();
    this.#phase = "serving";
    this.#admitArrivals();
    for (const run of this.#deferred.splice(0)) run();
    this.#publishSubscribers();
  }

  #noteResumed(lastSession: string): void {
    this.#awaited.delete(lastSession);
    if (this.#phase === "grace" && this.#awaited.size === 0) this.#endGrace();
  }

  #admitArrivals(): void {
    for (const [peer, arrival] of [...this.#arrivals]) {
      const { hello, isAdmitted } = arrival;
      // Its calls would not wait. It is admitted just before those of the others run.
      const isLast = peer.kind === "local" && this.#phase === "grace";
      if (isLast) this.#noteResumed(hello.lastSession);
      else if (!isAdmitted && this.#arrivals.has(peer)) this.#admit(peer);
    }
  }

  get #isOpen(): boolean {
    return this.#phase === "grace" || this.#phase === "serving";
  }

  #admit(peer: Peer): void {
    const arrival = this.#arrivals.get(peer)!;
    const { hello } = arrival;
    if (!this.#isOpen || arrival.isAdmitted) return;
    arrival.isAdmitted = true;
    const isGranted = hello.lineage === this.#settings.lineage;
    this.#backend!.meet(isGranted ? {} : hello.demands, (error) => {
      arrival.isAdmitted = false;
      if (!this.#isOpen || !this.#arrivals.delete(peer)) return;
      if (error === undefined) return this.#welcome(peer, hello);
      peer.send({ kind: "refused", error });
      peer.close();
    });
  }

  #welcome(peer: Peer, { lastSession, received, presence }: Hello): void {
    const backend = this.#backend!;
    // A member that has given up a slow owner may find the same one again.
    for (const former of [...this.#attachments.values()]) {
      if (former.id === lastSession) this.#detach(former);
    }
    const note = (event: Event): void => this.#note(attachment, event);
    const attachment: Attachment = {
      id: `${this.#parts.id}-${++this.#sessionCount}`,
      peer,
      presence,
      lastSession,
      session: backend.openSession(peer.kind === "local", {
        backlog: peer.backlog,
        onPush: (of, bytes) => note({ kind: "push", of, bytes: bytes.slice() }),
        onState: (of, change) => {
          attachment.outbox.add({ kind: "state", of, change });
          if (isSubscribed(change)) this.#noteSubscriber(attachment);
        },
        onClosed: (of) => note({ kind: "closed", of }),
        onPause: () => this.#sealSoon(attachment),
        onLocalPause: () => this.#noteChange(),
      }),
      // After a fatal error, the server may still confirm what it has failed to write.
      outbox: new Outbox(backend, peer.backlog, (progress) => {
        if (this.#phase !== "ended") peer.send(progress);
        if (attachment.cancelEnd) this.#sealSoon(attachment);
        this.#noteChange();
      }),
      isSubscriber: false,
      isSealDue: false,
      lastRunId: 0,
      cancelEnd: undefined,
    };
    this.#attachments.set(peer, attachment);
    if (peer.kind !== "local") backend.annotateLog();
    if (peer.kind === "other") {
      // The own member is never dropped, so nobody may wait for it to read.
      peer.backlog.enter(backend.room);
      this.#tellMembers();
    }
    peer.send({
      kind: "welcome",
      session: attachment.id,
      settings: this.#settings,
      ...this.journal.recover(lastSession, received),
    });
  }

  #tellMembers(): void {
    this.#parts.onMembers(this.#others.map(({ presence }) => presence));
  }

  #noteSubscriber(attachment: Attachment): void {
    if (attachment.isSubscriber || attachment.peer.kind !== "other") return;
    attachment.isSubscriber = true;
    this.#publishSubscribers();
  }

  #publishSubscribers(): void {
    const subscribers = this.#others.filter((one) => one.isSubscriber)
      .map(({ id }) => id).concat(...this.#awaited);
    const isSame = String(subscribers) === String(this.#settings.subscribers);
    if (!isSame && this.#isOpen) this.publish({ subscribers });
  }

  // ------------------------------------------------------------------ serving

  receive(peer: Peer, message: MemberMessage): void {
    if (this.#phase === "ended") return peer.close();
    const attachment = this.#attachments.get(peer);
    if (message.kind === "ping") peer.send({ kind: "pong" });
    else if (message.kind === "hello" && attachment === undefined) {
      this.#arrivals.set(peer, { hello: message, isAdmitted: false });
      this.#admitArrivals();
    }
    if (attachment === undefined) return;
    this.#sealSoon(attachment);
    if (message.kind === "call") this.#take(attachment, message);
    else if (message.kind === "resumed") {
      this.#noteResumed(attachment.lastSession);
    } else if (message.kind === "restore") {
      attachment.session.restore(message.connection, message.state);
      if (isSubscribed(message.state)) this.#noteSubscriber(attachment);
    }
  }

  #take(attachment: Attachment, message: CallMessage): void {
    const isResumed = isEndless(message.verb) && message.resumption;
    if (this.#phase !== "grace" || isResumed) this.#run(attachment, message);
    else this.#deferred.push(() => this.#run(attachment, message));
  }

  #run(attachment: Attachment, message: CallMessage): void {
    const { peer, session } = attachment;
    const { id: of, verb, connection, commands, doubt, resumption } = message;
    const isLeft = peer.kind === "other" && this.#phase === "draining";
    if (isLeft || !this.#attachments.has(peer)) return;
    attachment.lastRunId = Math.max(attachment.lastRunId, of);
    if (verb === "end") return this.#takeEnd(attachment, of);
    if (isEndless(verb)) this.#noteSubscriber(attachment);
    const call: Call = {
      verb,
      connection,
      commands,
      doubt,
      resumption,
      mayWrite: false,
      isSecret: false,
      onReply: (reply, count = 1) => {
        const bytes = reply.slice();
        this.#note(attachment, { kind: "reply", of, bytes, count }, call);
      },
      onFailure: (error) => {
        const event = { kind: "failure", of, error: wordsOf(error) } as const;
        this.#note(attachment, event, call);
      },
      onResumption: (resumption) =>
        this.#note(attachment, { kind: "waits", of, resumption }),
    };
    session.request(call);
  }

  #note(attachment: Attachment, event: Event, call?: Call): void {
    attachment.outbox.add(event, call);
    this.#sealSoon(attachment);
  }

  #sealSoon(attachment: Attachment): void {
    if (attachment.isSealDue) return;
    attachment.isSealDue = true;
    this.#parts.defer(() => {
      attachment.isSealDue = false;
      this.#noteChange();
      const { peer, session, outbox, cancelEnd } = attachment;
      if (
        this.#phase === "ended" || this.#attachments.get(peer) !== attachment
      ) return;
      if (
        seal(attachment) && cancelEnd && session.isSettled && outbox.isEmpty
      ) {
        this.#detach(attachment, { kind: "closed" });
      }
    });
  }

  // ---------------------------------------------------------------- the journal

  /** The log ends in a torn write, whose records may be missing. */
  distrustJournal(): void {
    if (!this.journal.isEmpty) this.#lines += RESET_LINE;
    this.journal.clear();
  }

  get hasAnnotations(): boolean {
    if (this.#lines !== "") return true;
    for (const { peer, outbox, session } of this.#attachments.values()) {
      if (peer.kind === "local" || !outbox.hasNews) continue;
      if (session.isAnswered) return true;
    }
    return false;
  }

  /** The lines with which a write of the log is to end. */
  takeAnnotations(isNewFile: boolean): string {
    for (const attachment of this.#attachments.values()) {
      this.#addRecord(attachment, isNewFile);
    }
    const lines = this.#lines;
    this.#lines = "";
    return lines;
  }

  #addRecord(attachment: Attachment, isNewFile: boolean): void {
    const { id, peer, outbox, session } = attachment;
    if (peer.kind === "local") return;
    seal(attachment);
    const record = outbox.record(id, session.isAnswered, isNewFile);
    if (record !== undefined) this.#lines += linesOf(record);
  }

  // ------------------------------------------------------------------- ending

  /** A member calls `close()`. */
  #takeEnd(attachment: Attachment, of: number): void {
    if (attachment.peer.kind !== "other") {
      return this.#backend!.close((error) =>
        this.#note(attachment, { kind: "failure", of, error })
      );
    }
    attachment.cancelEnd ??= this.#parts.setTimer(
      () => this.#detach(attachment, { kind: "closed" }),
      this.#backend!.closeTimeoutMs,
    );
    this.#sealSoon(attachment);
  }

  /** The stream of a member has ended. */
  onLost(peer: Peer): void {
    this.#arrivals.delete(peer);
    const attachment = this.#attachments.get(peer);
    if (attachment !== undefined) this.#detach(attachment);
  }

  get backlogs(): Backlog[] {
    return Array.from(this.#attachments.keys(), ({ backlog }) => backlog);
  }

  /** Ends another member's session as a kill of the owner would. False for the own member. */
  drop(backlog: Backlog): boolean {
    const attachment = this.#others.find(({ peer }) =>
      peer.backlog === backlog
    );
    if (attachment === undefined) return false;
    this.#detach(attachment);
    attachment.peer.abort?.();
    return true;
  }

  #detach(attachment: Attachment, last?: OwnerMessage): void {
    const { peer, session } = attachment;
    const isEnded = this.#phase === "ended";
    attachment.cancelEnd?.();
    if (!isEnded) this.#addRecord(attachment, false);
    this.#attachments.delete(peer);
    if (last !== undefined) peer.send(last);
    peer.close();
    peer.backlog.close();
    this.#noteChange();
    if (isEnded) return;
    session.close();
    this.#publishSubscribers();
    if (this.#isOpen && peer.kind === "other") this.#tellMembers();
  }

  /** Leaves all further calls of the other members to the next owner. */
  drain(): void {
    if (!this.#isOpen) return;
    this.#cancelGrace();
    this.#phase = "draining";
    for (const { session } of this.#others) session.stop();
    for (const run of this.#deferred.splice(0)) run();
  }

  get hasOthers(): boolean {
    return this.#others.length > 0;
  }

  /** Whether all calls that have begun are answered or blocked. */
  get isSettled(): boolean {
    return [...this.#attachments.values()].every((one) =>
      one.session.isSettled
    );
  }

  /** Resolves when `isSettled` or `flush` may have another result. */
  changed(): Promise<void> {
    return (this.#change ??= Promise.withResolvers()).promise;
  }

  #noteChange(): void {
    this.#change?.resolve();
    this.#change = undefined;
  }

  /** Whether every member has been sent all that has happened. */
  flush(): boolean {
    return [...this.#attachments.values()]
      .map((one) => seal(one) && one.outbox.isEmpty).every(Boolean);
  }

  /** Sends the other members to the next owner. No command may run meanwhile. */
  dismiss(): void {
    if (this.#phase !== "draining") return;
    this.#phase = "closed to members";
    for (const attachment of this.#others) {
      const { session, outbox, lastRunId } = attachment;
      const isClean = session.isAnswered && seal(attachment) && outbox.isEmpty;
      const lastDoubtfulId = isClean ? 0 : lastRunId;
      this.#detach(attachment, { kind: "bye", lastDoubtfulId });
    }
  }

  /** The server has ended. Its own member is told by `release`. */
  end(): void {
    this.#phase = "ended";
    this.#backend = undefined;
    this.#cancelGrace();
    this.#deferred = [];
    this.#noteChange();
    for (const attachment of this.#others) {
      const lastDoubtfulId = attachment.lastRunId;
      this.#detach(attachment, { kind: "bye", lastDoubtfulId });
    }
    for (const peer of this.#arrivals.keys()) {
      if (peer.kind === "other") peer.close();
    }
  }

  /** The data are free for another owner. */
  release(error: ErrorWords | undefined): void {
    for (const peer of this.#arrivals.keys()) {
      if (peer.kind === "other") continue;
      peer.send(error ? { kind: "refused", error } : { kind: "closed" });
    }
    this.#arrivals.clear();
    for (const attachment of [...this.#attachments.values()]) {
      this.#detach(attachment, { kind: "closed", error });
    }
  }
}

/** False if some replies are yet to come, without which a state of the session is unknown. */
function seal({ session, outbox }: Attachment): boolean {
  const isConsistent = session.checkpoint();
  if (isConsistent) outbox.seal();
  return isConsistent;
}
