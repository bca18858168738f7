/** Configuring, inspecting and stopping a server. */

import type { Subsystem } from "../server/server.ts";
import { commandlog } from "./commands/commandlog.ts";
import { config } from "./commands/config.ts";
import { debug } from "./commands/debug.ts";
import { hotkeys } from "./commands/hotkeys.ts";
import { info, InfoSections, OWN_SECTIONS } from "./commands/info.ts";
import { latency } from "./commands/latency.ts";
import { memory } from "./commands/memory.ts";
import { shutdown } from "./commands/shutdown.ts";
import { slowlog } from "./commands/slowlog.ts";

export const ADMIN: Subsystem = {
  commands: [
    commandlog,
    config,
    debug,
    hotkeys,
    info,
    latency,
    memory,
    shutdown,
    slowlog,
  ],
  info: OWN_SECTIONS,
  attach(server): void {
    const sections = server.subsystems.flatMap((one) => one.info ?? []);
    server.provide(new InfoSections(sections));
  },
};
