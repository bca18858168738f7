/** Lua scripts in workloads. */

import { createHash } from "node:crypto";
import type { Command } from "./resp.ts";

/** The command that loads a script, and the first words of a call of it. */
export function script(source: string): { load: Command; call: string } {
  const digest = createHash("sha1").update(source).digest("hex");
  return { load: ["SCRIPT", "LOAD", source], call: `EVALSHA ${digest}` };
}
