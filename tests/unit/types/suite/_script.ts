/** Commands run by a Lua script. */

import type { Command } from "./_fixture.ts";

/** Each command is given as the number of its words, followed by the words. */
const SCRIPT = `
local i = 2
while ARGV[i] do
  local n = tonumber(ARGV[i])
  redis.pcall(unpack(ARGV, i + 1, i + n))
  i = i + n + 1
end
if ARGV[1] == 'fail' then error('on purpose') end`;

/** An EVAL that runs commands, ignores their errors, and then fails or succeeds. */
export function script(
  commands: readonly Command[],
  ending: "fail" | "succeed",
): Command {
  const words = commands.flatMap((
    command,
  ) => [`${command.length}`, ...command]);
  return ["EVAL", SCRIPT, "0", ending, ...words];
}
