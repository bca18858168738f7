/**
 * A command that has begun and ends later, whatever becomes of its client meanwhile.
 */

import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type { Working } from "../../framework/wait.ts";
import type { Services } from "../../framework/services.ts";

const WORKING: Working = { state: "working", reason: "work" };

/** Parks its client until `end`, and keeps its arguments. */
export class UnfinishedCommand {
  readonly client: Client;
  /** The time for which the server has worked on it so far, if the command measures that. */
  workedMs = 0;
  readonly #services: Services;
  readonly #entry: CommandEntry;
  /** Its arguments, saved. */
  readonly #frame: number;

  private constructor(call: Call, frame: number) {
    this.client = call.client;
    this.#services = call.services;
    this.#entry = call.entry;
    this.#frame = frame;
  }

  /**
   * Has the client of a command wait, from its handler, which has neither replied nor
   * changed anything. Undefined: there is no memory for it, and the client knows.
   */
  static begin(call: Call): UnfinishedCommand | undefined {
    const command = UnfinishedCommand.tryBegin(call);
    if (command === undefined) call.reply.error(errors.OUT_OF_MEMORY);
    return command;
  }

  /** `begin` without a reply, for a command that can do without waiting. */
  static tryBegin(call: Call): UnfinishedCommand | undefined {
    const { client, x } = call;
    const frame = x.frameSaveTemporary();
    if (frame === 0) return undefined;
    client.park(WORKING);
    client.argumentBytes = x.frameSavedBytes(frame) >>> 0;
    return new UnfinishedCommand(call, frame);
  }

  /** Blocks a command's client until `act` resolves to the function that replies. */
  static replyAfter(
    call: Call,
    act: () => Promise<(call: Call) => void>,
  ): void {
    const command = UnfinishedCommand.begin(call);
    if (command === undefined) return;
    const { whenSettled } = call.services;
    act().then((finish) => whenSettled(() => command.end(finish)));
  }

  /** Runs the end of the command, which replies; `after` comes before the client goes on. */
  end(
    finish: (call: Call) => void,
    after: () => void = () => {},
  ): void {
    const { client } = this;
    const services = this.#services;
    const { x } = services.core;
    services.turns.tick();
    client.unpark(WORKING);
    client.argumentBytes = 0;
    if (client.isClosed) {
      // It is done all the same, but nobody hears of it.
      client.replyMode = "off";
      x.outputSelect(0);
    } else client.port.selectOutput();
    // Without memory for them, the arguments are missing in the slow log only.
    if (x.frameLoad(this.#frame) === 0) x.frameClear();
    services.executor.resume(client, this.#entry, finish, this.workedMs);
    x.frameClear();
    x.free(this.#frame);
    after();
    services.settleChanges(undefined);
    if (client.isClosed) return;
    client.port.flush();
    client.port.resume();
  }
}
