/** Deeds of a leader: it serves clients, beats, takes replicas in and lets them go. */

import type { Service } from "./events.ts";
import { Leadership } from "./leadership.ts";
import type {
  Acknowledgement,
  Follow,
  HeardLeader,
  Heartbeat,
} from "./messages.ts";
import { RecordChanges } from "./record_changes.ts";
import type { MemberState } from "./state.ts";
import type { StoreDialogue } from "./store_dialogue.ts";

const NO_SERVICE: Service = {
  executes: "nothing",
  committedOffset: 0,
  untilMs: -Infinity,
};

/** See the top of the file. It lasts as long as its epoch. */
export class LeaderRole {
  readonly #state: MemberState;
  readonly #store: StoreDialogue;
  readonly #leadership: Leadership;
  readonly #changes: RecordChanges;
  #service = NO_SERVICE;
  #beatMs = -Infinity;
  /** When it last offered others to lead. */
  #offeredMs = -Infinity;

  constructor(state: MemberState, store: StoreDialogue) {
    this.#state = state;
    this.#store = store;
    this.#leadership = new Leadership(state, store);
    this.#changes = new RecordChanges(state, store, this.#leadership);
  }

  get epoch(): number {
    return this.#leadership.epoch;
  }

  /** As others may hear it; undefined: they are to elect another. */
  get name(): HeardLeader | undefined {
    if (this.#leadership.isMute) return undefined;
    const { node } = this.#state.settings;
    return { node, epoch: this.epoch, silentMs: 0 };
  }

  // ------------------------------------------------------------------- messages

  /** A replica that has accepted no higher epoch wants to follow. */
  answer(from: string, message: Follow): void {
    const { links } = this.#leadership;
    const { link, attempt, run } = message;
    if (this.#leadership.isMute) return;
    if (this.#leadership.isOutdated(from, message)) return;
    if (this.#isOutside(from)) return this.#dismiss(from, link);
    const kind = this.#leadership.answerTo(message);
    if (kind === "ahead") {
      return this.#state.send(from, { kind, link, epoch: this.epoch });
    }
    links.set(from, { link, attempt, run });
    const { epochs } = this.#state.held;
    const beat = this.#heartbeat(link);
    this.#state.send(from, { ...beat, kind, epochs: epochs.all });
  }

  acknowledge(from: string, message: Acknowledgement): void {
    this.#leadership.acknowledge(from, message);
  }

  /** A member wants to lead. */
  handOver(to: string, timeoutMs: number): void {
    this.#changes.handOver(to, this.#state.nowMs + timeoutMs);
  }

  /** Offers to hand over, to one member or all. */
  offer(timeoutMs: number, target?: string): void {
    this.#offeredMs = this.#state.nowMs;
    const { isLeaving, others } = this.#state.settings;
    const { epoch } = this;
    for (const to of others) {
      if (!this.#leadership.links.has(to) || to !== (target ?? to)) continue;
      this.#state.send(to, { kind: "offer", epoch, timeoutMs, isLeaving });
    }
  }

  // ------------------------------------------------------------------- doubts

  /** A node counts as silent unless it is heard from now on. */
  doubt(node: string): void {
    this.#changes.doubt(node);
  }

  /** A node is alive, but stalled. */
  noteBusy(node: string, limitMs: number): void {
    this.#changes.noteBusy(node, limitMs);
  }

  /** A process has ended, and with it, perhaps, a copy. */
  noteEnded(run: string): void {
    for (const [node, link] of this.#leadership.links) {
      if (link.run === run) this.doubt(node);
    }
  }

  /** The process has stood still: others may have been heard, had it listened. */
  listenAnew(): void {
    this.#changes.listenAnew();
  }

  /** The clock may have stood still: promises may have ended unnoticed. */
  distrustClock(): void {
    this.#leadership.distrust();
    this.#beatMs = -Infinity;
  }

  // -------------------------------------------------------------- at each event

  /** @param isRoutine the event was one of thousands */
  proceed(isRoutine: boolean): void {
    this.#leadership.commit();
    this.#serve();
    const next = this.#changes.isDue(isRoutine)
      ? this.#changes.next()
      : undefined;
    if (next !== undefined) {
      this.#store.ask(next);
      // A request counts from the moment that it is sent (R8, R21).
      this.#serve();
    }
    // Whether it reaches the store decides on what to do if that lasts (R13b).
    if (this.#state.nowMs >= this.#service.untilMs) this.#store.read();
    if (!this.#state.isPast(this.#beatMs + this.#store.pauseMs)) return;
    if (!this.#leadership.isMute) this.#beat();
  }

  #serve(): void {
    const { executes, committedOffset, untilMs } = this.#service;
    const service = this.#leadership.service(this.#changes.isHandingOver);
    if (
      service.executes === executes && service.untilMs === untilMs &&
      service.committedOffset === committedOffset
    ) return;
    this.#service = service;
    this.#state.act({ kind: "serve", ...service });
  }

  #heartbeat(link: string): Heartbeat {
    const { nowMs: sentMs, held: { committedOffset } } = this.#state;
    const { epoch } = this;
    return { kind: "heartbeat", link, epoch, sentMs, committedOffset };
  }

  #beat(): void {
    const { settings: { isLeaving }, nowMs } = this.#state;
    const { failoverMs } = this.#store;
    this.#beatMs = nowMs;
    this.#changes.noteBeat();
    if (isLeaving && this.#state.isPast(this.#offeredMs + failoverMs)) {
      this.offer(failoverMs);
    }
    for (const [to, { link }] of this.#leadership.links) {
      if (this.#isOutside(to)) this.#dismiss(to, link);
      else this.#state.send(to, this.#heartbeat(link));
    }
  }

  /** Whether a node is not in the shard, and nobody needs its copy. */
  #isOutside(node: string): boolean {
    return !this.#state.settings.others.includes(node) &&
      !this.#leadership.hasMember(node);
  }

  #dismiss(node: string, link: string): void {
    this.#leadership.forget(node);
    const { epoch } = this;
    this.#state.send(node, { kind: "dismissed", link, epoch });
  }
}
