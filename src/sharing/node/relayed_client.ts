/**
 * The server's end of an ordinary client of a member (../relay.ts). Replies cannot be counted, as
 * those of SUBSCRIBE and the messages between them show. So the commands run in groups, and the
 * output up to the moment when a group has run is the reply of all its commands.
 */

import { assert } from "../../base/assert.ts";
import { concatenated, fromBytes, trimAscii } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import { OUTPUT_STALL_BYTES } from "../../base/limits.ts";
import { CommandParser, LENIENT } from "../../base/resp/commands.ts";
import { ARRAY, frameOf, LF, type Part } from "../../base/resp/encoder.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { entryOf, kindOfEntry } from "../../server/clients/call_kinds.ts";
import { LocalClient } from "../../server/clients/local_client.ts";
import type { Server } from "../../server/server.ts";
import type { Call } from "../calls.ts";
import type { ConnectionState } from "../connection_state.ts";
import { closed } from "../errors.ts";
import { freeIfLong, takeJoined } from "../free.ts";
import { errorReplyOf } from "../relay.ts";
import { MemberConnection, type Membership } from "./member_connection.ts";
import { mayRepeat, noteCommand, notRepeated } from "./repeating.ts";

/** Bounds the commands that a kill can leave in doubt. Those that MULTI queues do not count. */
const GROUP_COMMANDS_MAX = 128;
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
  count: number;
  readonly commands: readonly Uint8Array[];
  /** They restore the queue of a transaction, which comes last. */
  readonly isQueue?: boolean;
  /** Takes the place of their output. */
  readonly reply?: Uint8Array;
  /** The last one is invalid. */
  readonly isLast?: boolean;
}

export class RelayedClient extends MemberConnection {
  readonly #server: Server;
  #call: Call | undefined = undefined;
  /** The commands of that call that have their replies. */
  #answeredCount = 0;
  #group: Group | undefined = undefined;
  #output: Uint8Array[] = [];
  #outputBytes = 0;
  /** The commands that the client had run before that group. */
  #processedCount = 0;
  #isCheckDue = false;
  /** The last group may have changed its state, which must be reported before the next one runs. */
  #isReportDue = false;
  #isStopped = false;
  #isRestoring = false;
  /** The current call is within MULTI, or may have begun one. */
  #mayQueue = false;

  /** @param isRestored `maxclients` has admitted it before */
  constructor(server: Server, membership: Membership, isRestored: boolean) {
    super(server, new LocalClient(server, isRestored), membership, true);
    const { local } = this;
    const { number, events } = membership;
    this.#server = server;
    this.capture.isStale = true;
    local.whenRoom = (bytes) => events.backlog.whenRoom(bytes);
    local.onOutput = (bytes) => this.#take(bytes);
    local.onPause = () => this.#checkSoon();
    if (local.lastWords !== undefined) events.onPush(number, local.lastWords);
  }

  restore(state: ConnectionState): boolean {
    const { client } = this.local;
    if (client === undefined) return true;
    const commands = this.capture.restore(client, state);
    if (commands !== undefined) this.#begin({ count: 0, commands });
    return commands !== undefined;
  }

  get #client(): Client | undefined {
    return this.local.isClosed ? undefined : this.local.client;
  }

  get #isBlocked(): boolean {
    return this.#client?.wait?.state === "blocked";
  }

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
      !call || !client || this.#group || this.#isStopped || this.#isRestoring ||
      this.#isReportDue
    ) return;
    const room = this.local.whenRoom(0);
    if (room !== undefined) return void room.then(this.#advance);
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
      if (isAlone) {
        return this.#begin({ count: 1, commands: bytes, isLast: !head });
      }
    }
    this.#begin({ count: bytes.length, commands: bytes });
  };

  #note(call: Call, entry: CommandEntry | undefined): void {
    if (entry === undefined) return;
    const { inMulti, queueFlags } = this.#client!;
    const kind = kindOfEntry(entry);
    this.#mayQueue = this.#mayQueue || inMulti || kind === "transaction";
    noteCommand(call, entry, this.#mayQueue ? queueFlags : undefined);
    this.capture.isStale ||= kind !== "plain" && kind !== "blocking";
  }

  #refuse(isExec: boolean): void {
    const isHeard = this.#client!.replyMode === "on";
    const reply = isHeard ? errorReplyOf(notRepeated()) : NO_BYTES;
    const commands = isExec ? [frameOf(["DISCARD"])] : [];
    this.#begin({ count: 1, commands, reply });
  }

  #begin(group: Group): void {
    const client = this.#client!;
    this.#group = group;
    this.#processedCount = client.commandsProcessed;
    this.capture.isStale ||= client.inMulti || client.replyMode !== "on";
    this.local.send(concatenated(group.commands));
    if (group.isLast && !client.isClosed) client.port.closeAfterReply();
    this.#check();
    this.membership.events.onPause();
  }

  #take(bytes: Uint8Array): void {
    const { number, events } = this.membership;
    // A blocked command is alone in its group, so this is a message.
    if (this.#group === undefined || this.#isBlocked) {
      return events.onPush(number, bytes);
    }
    this.#output.push(bytes.slice());
    this.#outputBytes += bytes.length;
    this.#checkSoon();
  }

  #takeOutput(): Uint8Array {
    this.#outputBytes = 0;
    return takeJoined(this.#output);
  }

  #checkSoon(): void {
    if (this.#isCheckDue || this.#group === undefined) return;
    this.#isCheckDue = true;
    defer(() => {
      this.#isCheckDue = false;
      this.#check();
      this.membership.events.onPause();
    });
  }

  /** Leaves the commands that have not begun to the next group, which waits for room. */
  #shorten(group: Group): void {
    let bytes = this.local.withdraw();
    while (bytes > 0) bytes -= group.commands[--group.count].length;
    assert(
      bytes === 0 && group.count > 0,
      "only whole, later commands are withdrawn",
    );
  }

  /** Answers the group if it has run. It executes nothing, since the log may be in a write. */
  #check(): void {
    const [group, client] = [this.#group, this.#client];
    if (group === undefined || client === undefined) return;
    const { port, wait } = client;
    if (wait?.state === "blocked") return;
    const isLong = this.#outputBytes + port.outputBytes() > OUTPUT_STALL_BYTES;
    // Messages may fill the output before its first command has run.
    const hasBegun = client.commandsProcessed > this.#processedCount;
    if (isLong && hasBegun && group.count > 1) this.#shorten(group);
    const hasInput = this.local.hasInput ||
      port.queryBytes() + port.argumentBytes() > 0;
    if (hasInput || wait || !this.local.hasReplied) return;
    const output = this.#takeOutput();
    this.#group = client.waitsUntilMs = undefined;
    if (group.count === 0) return this.#endRestoring(client, group);
    this.#isReportDue = this.capture.isStale;
    defer(this.#advance);
    const call = this.#call!;
    this.#answeredCount += group.count;
    if (this.#answeredCount === call.commands.length) this.#call = undefined;
    call.onReply(group.reply ?? output, group.count);
    freeIfLong(output);
  }

  #endRestoring(client: Client, { isQueue }: Group): void {
    // Its state is not reported, and no call begins, until all of it is back.
    this.#isRestoring = !isQueue;
    const isRestored = this.capture.isRestored(client);
    if (!isRestored) this.stop();
    defer(() => {
      if (this.#client === undefined) return;
      if (!isRestored) return this.drop();
      if (!isQueue) {
        this.#isRestoring = false;
        const commands = this.capture.restoreQueue(client);
        return this.#begin({ count: 0, commands, isQueue: true });
      }
      // This server does not know what the client has cached.
      this.#server.tracking.invalidateAll(client);
      this.#advance();
    });
  }

  prepareCheckpoint(): boolean {
    this.#check();
    return true;
  }

  checkpoint(): void {
    const { capture, membership: { number, isLocal, events } } = this;
    const client = this.#client;
    const isRestoring = this.#isRestoring || this.#group?.count === 0;
    if (!client || isRestoring || !this.isAnswered) return;
    if (!isLocal && capture.isStale) {
      events.onState(number, capture.take(client, true));
    }
    if (this.#isReportDue) defer(this.#advance);
    capture.isStale = this.#isReportDue = false;
    const resumption = capture.takeWait(client);
    if (resumption !== undefined) this.#call?.onResumption?.(resumption);
  }

  override stop(): void {
    this.#isStopped = true;
  }

  protected onClose(): void {
    const { number, events } = this.membership;
    const [call, output] = [this.#call, this.#takeOutput()];
    const isHeard = Boolean(this.#group?.count);
    this.#call = this.#group = undefined;
    if (isHeard) events.onPush(number, output);
    call?.onFailure(closed("connection"));
  }
}
