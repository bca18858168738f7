/** The list of screens, in the order of the navigation. */

import type { ComponentType } from "preact";
import type { TypedSession } from "../session.ts";
import { Clients } from "./clients.tsx";
import { Cluster } from "./cluster.tsx";
import { CommandLine } from "./command_line.tsx";
import { Configuration } from "./configuration.tsx";
import { Keys } from "./keys.tsx";
import { LiveCommands } from "./live_commands.tsx";
import { Messages } from "./messages.tsx";
import { Overview } from "./overview.tsx";
import { Search } from "./search.tsx";
import { Storage } from "./storage.tsx";
import { SlowLog } from "./slow_log.tsx";
import { Users } from "./users.tsx";

/** A screen of the console. */
export interface ScreenEntry {
  /** Behind `#/` in the address; a screen may add more behind another `/`. */
  readonly path: string;
  readonly title: string;
  readonly Screen: ComponentType<{ session: TypedSession }>;
}

export const SCREENS: readonly ScreenEntry[] = [
  { path: "overview", title: "Overview", Screen: Overview },
  { path: "keys", title: "Keys", Screen: Keys },
  { path: "search", title: "Search", Screen: Search },
  { path: "command-line", title: "Command line", Screen: CommandLine },
  { path: "slow-log", title: "Slow log", Screen: SlowLog },
  { path: "clients", title: "Clients", Screen: Clients },
  { path: "live-commands", title: "Live commands", Screen: LiveCommands },
  { path: "messages", title: "Pub/Sub", Screen: Messages },
  { path: "users", title: "Users", Screen: Users },
  { path: "configuration", title: "Configuration", Screen: Configuration },
  { path: "storage", title: "Storage", Screen: Storage },
  { path: "cluster", title: "Replication & cluster", Screen: Cluster },
];
