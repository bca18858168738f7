/** The behaviour of a leader: it serves clients, beats, takes replicas in and lets them go. */

import type { Obstacle, Service, ShardEvent } from "./events.ts";
import { Leadership } from "./leadership.ts";
import type {
  Acknowledgement,
  Follow,
  HandOver,
  HeardLeader,
  Heartbeat,
  Verdict,
} from "./messages.ts";
import { RecordChanges } from "./record_changes.ts";
import type { RecordCheck } from "./record_check.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

const NO_SERVICE: Service = {
  executes: "nothing",
  committedOffset: 0,
  untilMs: -Infinity,
};

/** A heartbeat leaves with a write from this share of its interval on, so that one wake-up serves both. */
const EARLY_BEAT_SHARE = 0.8;

/** A member's behaviour while it leads, for one epoch. It lasts as long as its epoch. */
export class LeaderRole {
  /** A write could not be committed, so none is executed: it can still be refused (R12). */
  lacksCopies = false;
  readonly #state: MemberState;
  readonly #store: RecordClient;
  readonly #check: RecordCheck;
  readonly #leadership: Leadership;
  readonly #changes: RecordChanges;
  #service = NO_SERVICE;
  #beatMs = -Infinity;
  /** When it last offered others to lead. */
  #offeredMs = -Infinity;

  constructor(state: MemberState, store: RecordClient, check: RecordCheck) {
    this.#state = state;
    this.#store = store;
    this.#check = check;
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

  /** Why it does not serve, if that is going to last. */
  get obstacle(): Obstacle | undefined {
    const { nowMs, settings } = this.#state;
    const { lacksCopies } = this;
    if (nowMs < this.#service.untilMs && !lacksCopies) return undefined;
    const { failoverMs, minInSync: needed } = this.#store;
    if (this.#store.isSilent(failoverMs)) return { kind: "store" };
    if (this.#check.isInDoubt) {
      const nodes = this.#check.missing;
      return { kind: "unconfirmed", nodes, best: undefined };
    }
    if (!lacksCopies) return undefined;
    const count = this.#changes.liveCount;
    const isDefault = settings.minInSync === "auto";
    return { kind: "too-few", count, needed, isDefault };
  }

  // ------------------------------------------------------------------- messages

  /** A replica that has accepted no higher epoch wants to follow. */
  answer(from: string, message: Follow): void {
    const { links } = this.#leadership;
    const { link, attempt, run } = message;
    if (this.#leadership.isMute) return;
    if (this.#leadership.isOutdated(from, message)) return;
    const verdict = this.#leadership.verdictOn(message);
    if (this.#isOutside(from)) return this.#dismiss(from, link, verdict);
    // The replica asks again.
    if (this.#changes.removesBeforeResync(from, message)) return;
    const kind = this.#leadership.answerTo(message);
    if (kind === "ahead") {
      return this.#state.send(from, { kind, link, epoch: this.epoch });
    }
    links.set(from, { link, attempt, run, verdict });
    const { epochs } = this.#state.held;
    const beat = this.#heartbeat(link);
    this.#state.send(from, { ...beat, ...verdict, kind, epochs: epochs.all });
  }

  acknowledge(from: string, message: Acknowledgement): void {
    this.#leadership.acknowledge(from, message);
  }

  /** A member wants to lead. */
  handOver(to: string, message: HandOver): void {
    this.#changes.handOver(to, message);
    const isInTheWay = message.isForced && this.#state.hasRunningCommand &&
      this.#leadership.hasMember(to);
    if (isInTheWay) this.#state.act({ kind: "end-command" });
  }

  /** Lets it go on alone, if it lacks copies within this time (R39c). */
  waiveMinimum(timeoutMs: number): void {
    this.#changes.waiveMinimum(timeoutMs);
  }

  /** Asks for this journal until the record has it (R29). */
  writeJournal(text: string): void {
    this.#changes.journal = text;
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

  /** An operator has closed the stream of some replica. */
  noteKilledStream(backlogBytes: number): void {
    this.#changes.noteKilledStream(backlogBytes);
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

  /** Whether `advance` is all that an event calls for, if no tick is due. */
  onlyAdvances(event: ShardEvent, nowMs: number): boolean {
    const isOfMember = event.kind === "log" ||
      event.kind === "message" && event.message.kind === "ack" &&
        this.#leadership.isMember(event.message.copy);
    return isOfMember && nowMs < this.#service.untilMs &&
      this.#changes.isAtRest && !this.lacksCopies && !this.#check.isInDoubt &&
      !this.#beatsEarly(event, nowMs);
  }

  #beatsEarly({ kind }: ShardEvent, nowMs: number): boolean {
    return kind === "log" &&
      nowMs >= this.#beatMs + EARLY_BEAT_SHARE * this.#store.pauseMs;
  }

  /** Compares the offsets and promises of the members. */
  advance(): void {
    this.#leadership.commit();
    this.#serve();
  }

  proceed(event: ShardEvent): void {
    this.lacksCopies = this.#changes.liveCount < this.#store.minInSync;
    this.advance();
    const holdsLease = this.#state.nowMs < this.#service.untilMs;
    // While its lease holds nobody else can have been elected, in whatever store.
    if (holdsLease) this.#check.confirm();
    if (holdsLease && !this.lacksCopies) this.#changes.waiveMinimum(0);
    if (this.#leadership.isMute) this.#changes.noteMute();
    const next = this.#check.isInDoubt ? undefined : this.#changes.next(); // R26
    if (next !== undefined) {
      this.#store.ask(next);
      // A request counts from the moment that it is sent (R8, R21).
      this.#serve();
    }
    // Whether it reaches the store decides on what to do if that lasts (R13b).
    if (this.#state.nowMs >= this.#service.untilMs) this.#store.read();
    const isBeatDue = this.#beatsEarly(event, this.#state.nowMs) ||
      this.#state.isPast(this.#beatMs + this.#store.pauseMs);
    if (isBeatDue && !this.#leadership.isMute) this.#beat();
  }

  #serve(): void {
    const { executes, committedOffset, untilMs } = this.#service;
    const service = this.#leadership.service(
      this.#changes.isHandingOver || this.lacksCopies,
    );
    if (
      service.executes === executes && service.untilMs === untilMs &&
      service.committedOffset === committedOffset
    ) return;
    this.#service = service;
    this.#state.act({
      kind: "serve",
      executes: service.executes,
      committedOffset: service.committedOffset,
      untilMs: service.untilMs,
    });
  }

  #heartbeat(link: string): Heartbeat {
    const { nowMs: sentMs, held: { committedOffset } } = this.#state;
    const { epoch } = this;
    return { kind: "heartbeat", link, epoch, sentMs, committedOffset };
  }

  #beat(): void {
    const { settings: { isLeaving, hasDiskError, damage }, nowMs } =
      this.#state;
    const { failoverMs } = this.#store;
    this.#beatMs = nowMs;
    // Events that only advance must not put off the next one.
    this.#state.isPast(nowMs + this.#store.pauseMs);
    this.#changes.noteBeat();
    if (
      (isLeaving || hasDiskError || damage) &&
      this.#state.isPast(this.#offeredMs + failoverMs)
    ) {
      this.offer(failoverMs);
    }
    for (const [to, { link, verdict }] of this.#leadership.links) {
      if (this.#isOutside(to)) this.#dismiss(to, link, verdict);
      else this.#state.send(to, this.#heartbeat(link));
    }
  }

  /** Whether a node is not in the shard, and nobody needs its copy. */
  #isOutside(node: string): boolean {
    return !this.#state.settings.others.includes(node) &&
      !this.#leadership.hasMember(node);
  }

  #dismiss(node: string, link: string, verdict: Verdict): void {
    this.#leadership.forget(node);
    const { epoch } = this;
    this.#state.send(node, { kind: "dismissed", link, epoch, ...verdict });
  }
}
