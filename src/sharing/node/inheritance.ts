/** Gives a server the settings of the last owner, and reports how they change. */

import { parseAclFile } from "../../acl/mod.ts";
import { toBytes } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import type { Config } from "../../config/mod.ts";
import { Scripting } from "../../scripting/node/scripting.ts";
import type { Server } from "../../server/server.ts";
import type { OptionTexts, Settings, SettingsChange } from "../settings.ts";

/** A successor opens these last, and does not fail if another program has taken one. */
const PORTS = ["port", "tls-port", "console-port", "metrics-port", "rest-port"];

export const AS_OPERATOR = { isLocalClient: true, isLoading: false } as const;

function textsOf(config: Config): Record<string, string> {
  return Object.fromEntries(
    config.table.options.filter(({ name }) => name !== "dir")
      .map((option) => [option.name, config.exactText(option)]),
  );
}

export class Inheritance {
  readonly #settings: Settings;
  readonly #isSuccessor: boolean;
  /** The values that the arguments of the server have set. */
  #launched: OptionTexts = {};
  /** `requirepass`, while it is held back. */
  #password: string | null = null;
  /** The ports that are not open yet, or could not be opened. */
  readonly #closedPorts = new Map<string, string>();

  constructor(settings: Settings, isSuccessor: boolean) {
    this.#settings = settings;
    this.#isSuccessor = isSuccessor;
  }

  /** Before the server is assembled. */
  configure(config: Config): void {
    this.#launched = textsOf(config);
    if (!this.#isSuccessor) return;
    for (const [name, text] of Object.entries(this.#settings.changedOptions)) {
      config.assignText(name, text);
    }
    // The inherited users replace those of the files, which the password may contradict by now.
    if (this.#settings.users !== undefined) {
      this.#password = config.values.requirepass;
      config.assignText("requirepass", "");
    }
    for (const name of PORTS) {
      const [[, port]] = config.get([name]);
      if (port !== "0") this.#closedPorts.set(name, port);
      config.assignText(name, "0");
    }
  }

  /** Before the data are loaded. */
  prepare({ access, clock, config, log, turns }: Server): void {
    const { users, aheadMs } = this.#settings;
    clock.advance(aheadMs);
    turns.tick();
    if (users === undefined) return;
    if (this.#password !== null) config.assign("requirepass", [this.#password]);
    const file = parseAclFile(users.join("\n"), "users", access.users.context);
    if ("users" in file) return access.users.replace(file.users);
    // The users of the options could have passwords that were revoked.
    log.warning(`Cannot take over the users of the last owner: ${file.errors}`);
    throw new Error("the users of the last owner are invalid");
  }

  /** When the data are loaded. */
  async complete(server: Server): Promise<void> {
    const { config, core, log } = server;
    for (const text of this.#settings.scripts) {
      try {
        const bytes = toBytes(text);
        server.get(Scripting).load(core.putBytes(bytes), bytes.length, true);
      } catch (error) {
        // Its clients get NOSCRIPT, and load it again.
        log.warning(`Cannot take over a script of the last owner: ${error}`);
      }
    }
    for (const [name, port] of this.#closedPorts) {
      const problem = config.set([[name, port]], AS_OPERATOR);
      if (problem === null) this.#closedPorts.delete(name);
      else log.warning(`Cannot take over '${name} ${port}': ${problem}`);
    }
    await config.settling;
  }

  /** Reports the settings now, and each change before the reply of its command. */
  follow(server: Server, publish: (change: SettingsChange) => void): void {
    const { access, config, events } = server;
    let isDue = false;
    const report = (): void => {
      isDue = false;
      const texts = Object.entries(textsOf(config))
        .map(([name, text]): [string, string] => [
          name,
          text === "0" && this.#closedPorts.get(name) || text,
        ]);
      const changedOptions = Object.fromEntries(
        texts.filter(([name, text]) => text !== this.#launched[name]),
      );
      publish({ changedOptions, users: access.users.lines() });
    };
    // A CONFIG SET that fails takes its changes back.
    const reportSoon = (): null => {
      if (!isDue) defer(report);
      isDue = true;
      return null;
    };
    config.onChange(config.table.options, reportSoon);
    events.on("usersChanged", reportSoon);
    events.on("scriptCached", (newScript) => publish({ newScript }));
    events.on("scriptsFlushed", () => publish({ scripts: [] }));
    report();
  }
}
