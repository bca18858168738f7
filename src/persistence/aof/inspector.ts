/** Looks at the commands of a log without running them. */

import {
  type Core,
  LANE_LOG,
  NEXT_ANNOTATION,
  NEXT_NEED_MORE,
  NEXT_OUT_OF_MEMORY,
  NEXT_UNKNOWN,
  PARSER_STATE_BYTES,
  PARSER_TRUSTED,
} from "../../core/mod.ts";
import type { LogRunner, RunStop } from "./log_reader.ts";

/** A runner that only counts commands and follows transactions. */
export class Inspector implements LogRunner {
  taken = 0;
  openBytes = 0;
  /** Commands, without those of a transaction that is open. */
  wholeCommands = 0;
  #openCommands = 0;
  readonly isWaiting = false;
  readonly unknownName = "";
  readonly #core: Core;
  #parser = 0;
  #isOpen = false;

  constructor(core: Core) {
    this.#core = core;
  }

  get needed(): number {
    return this.#core.x.parseNeeded(this.#parser) >>> 0;
  }

  begin(): void {
    const { x } = this.#core;
    this.#parser = x.alloc(PARSER_STATE_BYTES);
    this.#core.view(this.#parser, PARSER_STATE_BYTES).fill(0);
    x.parserSetFlags(this.#parser, PARSER_TRUSTED);
    this.openBytes = 0;
    this.#openCommands = 0;
    this.#isOpen = false;
  }

  end(): void {
    const { x } = this.#core;
    x.parserReset(this.#parser);
    x.free(this.#parser);
  }

  run(ptr: number, length: number): RunStop {
    const core = this.#core;
    const { x } = core;
    this.taken = 0;
    x.laneInput(this.#parser, ptr, length);
    x.laneMode(0, LANE_LOG);
    const left = (x.laneReport() >>> 2) + 3;
    for (;;) {
      const next = x.laneNext();
      const taken = length - (core.u32[left] >>> 0);
      // Where no names are registered, as in a checker, every command is unknown.
      const isCommand = next >= 0 || next === NEXT_UNKNOWN;
      if (isCommand && !this.#inspect()) return "badFormat";
      if (!this.#isOpen) {
        this.wholeCommands += this.#openCommands;
        this.#openCommands = 0;
      }
      if (this.#isOpen) this.openBytes += taken - this.taken;
      else this.openBytes = 0;
      this.taken = taken;
      if (isCommand) continue;
      if (next === NEXT_NEED_MORE) return "more";
      if (next === NEXT_ANNOTATION) return "annotation";
      return next === NEXT_OUT_OF_MEMORY ? "outOfMemory" : "badFormat";
    }
  }

  /** False if MULTI and EXEC are not in turn. */
  #inspect(): boolean {
    const core = this.#core;
    const { x } = core;
    this.#openCommands++;
    const length = x.argLength(0) >>> 0;
    if (length !== 4 && length !== 5) return true;
    const name = core.text(x.argPtr(0), length).toLowerCase();
    if (name !== "multi" && name !== "exec") return true;
    const opens = name === "multi";
    if (opens === this.#isOpen) return false;
    this.#isOpen = opens;
    return true;
  }
}
