/**
 * Arguments as SLOWLOG and MONITOR may show them: secrets are left out.
 */

import { lowerCase, untilNul } from "../../base/byte_string.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { LoggedArguments } from "../../monitoring/stats/command_log.ts";

const REDACTED = "(redacted)";

/** The arguments in the current frame. */
export class ShownArguments {
  readonly #core: Core;
  readonly #config: Config;

  constructor(core: Core, config: Config) {
    this.#core = core;
    this.#config = config;
  }

  /** Those of a call of this command. */
  of(entry: CommandEntry): LoggedArguments {
    const core = this.#core;
    const { x } = core;
    const isRedacted = entry.traits.secrets?.({
      length: x.frameCount(),
      word: (index) =>
        lowerCase(untilNul(core.text(x.argPtr(index), x.argLength(index)))),
      isSensitive: (option) => this.#config.isSensitive(option),
    }) ?? (() => false);
    return {
      count: x.frameCount(),
      length: (index) =>
        isRedacted(index) ? REDACTED.length : x.argLength(index) >>> 0,
      text: (index, max) =>
        isRedacted(index)
          ? REDACTED
          : core.text(x.argPtr(index), Math.min(max, x.argLength(index) >>> 0)),
    };
  }

  /** The same as texts. */
  texts(entry: CommandEntry): readonly string[] {
    const shown = this.of(entry);
    return Array.from(
      { length: shown.count },
      (_, index) => shown.text(index, shown.length(index)),
    );
  }
}
