/** The options of scripts and functions. */

import { LONG_MAX, option } from "../config/mod.ts";

export const SCRIPTING_OPTIONS = [
  option.number(
    "busy-reply-threshold",
    5000n,
    [0n, LONG_MAX],
    "Milliseconds that a script may run before other clients get `BUSY` errors and can kill it.",
    { alias: "lua-time-limit" },
  ),
  option.bool(
    "lua-transactional",
    true,
    "Roll back a script that fails or is killed. With `no`, its earlier writes remain, as in Redis.",
    { since: "aikv" },
  ),
  option.oneOf(
    "lua-compile",
    "yes",
    ["yes", "no", "always"],
    "Compile a script to JavaScript on its second run. `always` compiles it on the first run and is meant for tests.",
    { since: "aikv" },
  ),
  option.bool(
    "lua-enable-deprecated-api",
    false,
    "Make `getfenv`, `setfenv` and `newproxy` available to scripts.",
    { alias: "lua-enable-insecure-api", isImmutable: true, isHidden: true },
  ),
] as const;
