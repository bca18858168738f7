/** The ways to send a batch of commands: in a pipeline, a transaction, a script or a function. */

import { createHash } from "node:crypto";
import { keysOf } from "../unit/types/suite/_commands.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";

/** Runs the commands in ARGV, each after its number of words. ARGV[1] says how. */
export const SCRIPT = `
local replies, at = {}, 2
if ARGV[1] == 'resp3' then redis.setresp(3) end
while at <= #ARGV do
  local last = at + ARGV[at]
  if ARGV[1] == 'strict' then redis.call(unpack(ARGV, at + 1, last))
  elseif ARGV[1] == 'blind' then redis.pcall(unpack(ARGV, at + 1, last))
  else replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, last)) or false end
  at = last + 1
end
if ARGV[1] == 'fail' then error('on purpose') end
return replies`;

export const SHA = createHash("sha1").update(SCRIPT).digest("hex");

export const LIBRARY = `#!lua name=batches
local function run(KEYS, ARGV) ${SCRIPT} end
redis.register_function('run', run)
redis.register_function{function_name='read', callback=run, flags={'no-writes'}}`;

/** Wraps commands. The last reply is then the list of theirs, unless the whole has failed. */
type Way = (commands: readonly Command[]) => Command[];

const keysIn = (commands: readonly Command[]) => commands.flatMap(keysOf);

function script(name: string, body: string, mode: string, keysMax = 99): Way {
  return (commands) => {
    const keys = keysIn(commands).slice(0, keysMax);
    const words = commands.flatMap((each) => [`${each.length}`, ...each]);
    return [[name, body, `${keys.length}`, ...keys, mode, ...words]];
  };
}

const transaction: Way = (commands) => [["MULTI"], ...commands, ["EXEC"]];

export const WAYS: Readonly<Record<string, Way>> = {
  transaction,
  "watched transaction": (commands) => [
    ["WATCH", ...keysIn(commands)],
    ...transaction(commands),
  ],
  "discarded transaction": (commands) => [
    ["MULTI"],
    ...commands,
    ["DISCARD"],
  ],
  "script": script("EVAL", SCRIPT, "plain"),
  "script with undeclared keys": script("EVAL", SCRIPT, "plain", 1),
  "script in RESP3": script("EVALSHA", SHA, "resp3"),
  "script that ignores replies": script("EVAL", SCRIPT, "blind"),
  "script that stops at an error": script("EVAL", SCRIPT, "strict"),
  "script that fails": script("EVAL", SCRIPT, "fail"),
  "script in a transaction": (commands) =>
    transaction(script("EVAL", SCRIPT, "strict", 0)(commands)),
  "read-only script": script("EVAL_RO", SCRIPT, "plain"),
  "read-only cached script": script("EVALSHA_RO", SHA, "plain"),
  "function": script("FCALL", "run", "plain"),
  "function that fails": script("FCALL", "run", "fail"),
  "read-only function": script("FCALL_RO", "read", "plain"),
};
