/** Loads the code that commands would load when they first need it. */

import { loadChunksOf } from "../base/lazy_code.ts";
import { loadRegexCode } from "../base/linear_regex.ts";
import { compilePath } from "../json/mod.ts";
import { ScriptMachine } from "../scripting/mod.ts";
import { loadSearchCode } from "../search/node/index_code.ts";
import type { Server } from "../server/server.ts";

/** Afterwards no command on data reads a file of the program. Throws `CodeUnavailable`. */
export function preload(server: Server): void {
  loadChunksOf(ScriptMachine, compilePath);
  loadRegexCode();
  loadSearchCode(server);
}
