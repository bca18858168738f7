/**
 * The server's end of an ordinary client of a member (../relay.ts). Replies cannot be counted, as
 * those of SUBSCRIBE and the messages between them show. So the commands run in groups, and the
 * output up to the moment when a group has run is the reply of all its commands.
 */

import { concatenated, fromBytes, trimAscii } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import { CommandParser, LENIENT } from "../../base/resp/commands.ts";
import { ARRAY, frameOf, LF, type Part } from "../../base/resp/encoder.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { entryOf, kindOfEntry } from "../../server/clients/call_kinds.ts";
import { LocalClient } from "../../server/clients/local_client.ts";
import type { Server } from "../../server/server.ts";
import type { SessionEvents } from "../backend.ts";
import type { Call } from "../calls.ts";
import type { ConnectionState } from "../connection_state.ts";
import { closed } from "../errors.ts";
import { errorReplyOf } from "../relay.ts";
import { StateCapture } from "./capture.ts";
import { hasReplied } from "./connection.ts";
import { mayRepeat, noteCommand, notRepeated } from "./repeating.ts";

/** Bounds the output that is gathered. Commands that MULTI queues do not count. */
const GROUP_COMMANDS_MAX = 128;
/** Between two looks at a client that has turned its replies off. */
const LOOK_MS = 5;
/** The name of an inline command, and of its subcommand, are within so many bytes. */
const HEAD_BYTES = 256;
const NO_BYTES = new Uint8Array();

const parser = new CommandParser(LENIENT);

/** The first words of a command; undefined if it is invalid. */
function headOf(bytes: Uint8Array): Part[] | undefined {
  if (bytes[0] !== ARRAY) {
    if (bytes.length > 0 && bytes.at(-1) !== LF) return undefined;
    const line = fromBytes(bytes.subarray(0, HEAD_BYTES));
    return trimAscii(line.replaceAll(/["']/g, "")).split(/[ \t-\r]+/, 2);
  }
  if (!parser.parse(bytes, 0, bytes.length)) return undefined;
  parser.count = Math.min(parser.count, 2);
  return parser.argumentsIn(bytes);
}

/** Commands that the server has got. */
interface Group {
  /** 0 for those that restore a state. */
  readonly count: number;
  /** They restore the queue of a transaction, which comes last. */
  readonly isQueue?: boolean;
  /** Takes the place of their output. */
  readonly reply?: Uint8Array;
  /** The last one is invalid. */
  readonly isLast?: boolean;
}

export class RelayedClient {
  readonly #server: Server;
  readonly #number: number;
  readonly #events: SessionEvents;
  readonly #local: LocalClient;
  readonly #capture: StateCapture;
  #call: Call | undefined = undefined;
  /** The commands of that call that have their replies. */
  #answeredCount = 0;
  #group: Group | undefined = undefined;
  #output: Uint8Array[] = [];
  #isStopped = false;
  #isRestoring = false;
  /** The current call is within MULTI, or may have begun one. */
  #mayQueue = false;

  constructor(
    server: Server,
    number: number,
    events: SessionEvents,
    options: { readonly isGated: boolean; readonly state?: ConnectionState },
  ) {
    const { isGated, state } = options;
    this.#server = server;
    this.#number = number;
    this.#events = events;
    this.#capture = new StateCapture(server, true);
    this.#capture.isStale = true;
    // `maxclients` has admitted a restored client before.
    const local = this.#local = new LocalClient(server, state !== undefined);
    local.onOutput = (bytes) => this.#take(bytes);
    local.onClose = () => this.#end();
    if (local.lastWords !== undefined) events.onPush(number, local.lastWords);
    if (local.client === undefined) return;
    local.client.isGated = isGated;
    if (state === undefined) return;
    const commands = this.#capture.restore(local.client, state);
    if (commands === undefined) local.close();
    else this.#begin({ count: 0 }, commands);
  }

  get #client(): Client | undefined {
    return this.#local.isClosed ? undefined : this.#local.client;
  }

  get #isBlocked(): boolean {
    return this.#client?.wait?.state === "blocked";
  }

  /** Whether every command that has run has its reply. */
  get isAnswered(): boolean {
    return !this.#group?.count || this.#isBlocked;
  }

  get isSettled(): boolean {
    return this.#isBlocked || this.#group === undefined &&
        (this.#isStopped || this.#call === undefined);
  }

  /** One call at a time. */
  post(call: Call): void {
    if (this.#client === undefined) return call.onFailure(closed("connection"));
    this.#call = call;
    this.#answeredCount = 0;
    this.#mayQueue = false;
    this.#advance();
  }

  readonly #advance = (): void => {
    const [call, client] = [this.#call, this.#client];
    if (
      !call || !client || this.#group || this.#isStopped || this.#isRestoring
    ) return;
    const { commands, doubt = "none", resumption } = call;
    const start = this.#answeredCount;
    const bytes: Uint8Array[] = [];
    const countMax = client.inMulti ? Infinity : GROUP_COMMANDS_MAX;
    for (let at = start; at < commands.length && at - start < countMax; at++) {
      const command = commands[at][0] as Uint8Array;
      const head = headOf(command);
      const entry = head && entryOf(this.#server.table, head);
      // Whether a command in doubt may run can depend on those before it.
      const isInDoubt = doubt !== "none" && entry !== undefined &&
        (kindOfEntry(entry) !== "plain" || !mayRepeat(entry, doubt, 0));
      const isAlone = isInDoubt || head === undefined ||
        ((entry?.flagBits ?? 0) & FLAG_BITS.blocking) !== 0;
      if (isAlone && at > start) break;
      this.#note(call, entry);
      const isQueued = entry !== undefined && client.queues(entry);
      if (!isQueued && !mayRepeat(entry, doubt, client.queueFlags)) {
        return this.#refuse(client.inMulti);
      }
      const resumed = at === 0 ? resumption?.command : undefined;
      if (resumed !== undefined) client.waitsUntilMs = resumption!.untilMs;
      bytes.push(resumed === undefined ? command : frameOf(resumed));
      if (isAlone) return this.#begin({ count: 1, isLast: !head }, bytes);
    }
    this.#begin({ count: bytes.length }, bytes);
  };

  #note(call: Call, entry: CommandEntry | undefined): void {
    if (entry === undefined) return;
    const { inMulti, queueFlags } = this.#client!;
    const kind = kindOfEntry(entry);
    this.#mayQueue = this.#mayQueue || inMulti || kind === "transaction";
    noteCommand(call, entry, this.#mayQueue ? queueFlags : undefined);
    this.#capture.isStale ||= kind !== "plain" && kind !== "blocking";
  }

  #refuse(isExec: boolean): void {
    const isHeard = this.#client!.replyMode === "on";
    const reply = isHeard ? errorReplyOf(notRepeated()) : NO_BYTES;
    this.#begin({ count: 1, reply }, isExec ? [frameOf(["DISCARD"])] : []);
  }

  #begin(group: Group, commands: readonly Uint8Array[]): void {
    const client = this.#client!;
    this.#group = group;
    this.#capture.isStale ||= client.inMulti || client.replyMode !== "on";
    this.#local.send(concatenated(commands));
    if (group.isLast && !client.isClosed) client.port.closeAfterReply();
    this.#check();
    if (this.#isBlocked) this.#events.onBlocked();
  }

  #take(bytes: Uint8Array): Promise<void> | undefined {
    // A blocked command is alone in its group, so this is a message.
    if (this.#group === undefined || this.#isBlocked) {
      return this.#events.onPush(this.#number, bytes);
    }
    if (this.#output.push(bytes.slice()) === 1) defer(this.#check);
    else this.#server.afterWaitingEvents(this.#check);
    return undefined;
  }

  /** Answers the group if it has run. It executes nothing, since the log may be in a write. */
  readonly #check = (): void => {
    const [group, client] = [this.#group, this.#client];
    if (group === undefined || client === undefined) return;
    const { port, wait } = client;
    if (wait?.state === "blocked") return;
    const hasInput = this.#local.hasInput ||
      port.queryBytes() + port.argumentBytes() > 0;
    if (hasInput || wait || !hasReplied(this.#server, client)) {
      if (client.replyMode !== "on") {
        this.#server.setTimer(this.#check, LOOK_MS);
      }
      return;
    }
    const output = concatenated(this.#output.splice(0));
    this.#group = client.waitsUntilMs = undefined;
    if (group.count === 0) return this.#endRestoring(client, group);
    defer(this.#advance);
    const call = this.#call!;
    this.#answeredCount += group.count;
    if (this.#answeredCount === call.commands.length) this.#call = undefined;
    call.onReply(group.reply ?? output, group.count);
  };

  #endRestoring(client: Client, { isQueue }: Group): void {
    // Its state is not reported, and no call begins, until all of it is back.
    this.#isRestoring = !isQueue;
    const isRestored = this.#capture.isRestored(client);
    if (!isRestored) this.stop();
    defer(() => {
      if (this.#client === undefined) return;
      if (!isRestored) return this.close();
      if (!isQueue) {
        this.#isRestoring = false;
        return this.#begin(
          { count: 0, isQueue: true },
          this.#capture.restoreQueue(client),
        );
      }
      // This server does not know what the client has cached.
      this.#server.tracking.invalidateAll(client);
      this.#advance();
    });
  }

  /** Whether its state is that after the replies so far. */
  prepareCheckpoint(): boolean {
    this.#check();
    return this.isAnswered;
  }

  checkpoint(hasStates: boolean): void {
    const [client, capture] = [this.#client, this.#capture];
    if (!client || this.#isRestoring || this.#group?.count === 0) return;
    if (hasStates && capture.isStale) {
      this.#events.onState(this.#number, capture.take(client, true));
    }
    capture.isStale = false;
    const resumption = capture.takeWait(client);
    if (resumption !== undefined) this.#call?.onResumption?.(resumption);
  }

  stop(): void {
    this.#isStopped = true;
  }

  #end(): void {
    const [call, output] = [this.#call, this.#output.splice(0)];
    const isHeard = Boolean(this.#group?.count);
    this.#call = this.#group = undefined;
    if (isHeard) this.#events.onPush(this.#number, concatenated(output));
    call?.onFailure(closed("connection"));
    this.#events.onClosed(this.#number);
  }

  close(): void {
    this.#local.close();
  }
}
