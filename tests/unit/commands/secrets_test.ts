import assert from "node:assert/strict";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";

/** Arguments of a command, secrets left out. */
function shown(fullName: string, line: string): string {
  const words = line.split(" ");
  const isSecret = COMMAND_TABLE.find(fullName)!.traits.secrets?.({
    length: words.length,
    word: (index) => words[index].toLowerCase(),
    isSensitive: (option) => option === "requirepass",
  });
  return words.map((word, index) => isSecret?.(index) ? "*" : word).join(" ");
}

Deno.test("passwords are found wherever a command may have them", () => {
  for (
    const [fullName, line, expected] of [
      ["get", "GET auth x", "GET auth x"],
      ["auth", "AUTH u p", "AUTH * *"],
      ["acl|setuser", "ACL SETUSER u on >p", "ACL SETUSER * * *"],
      [
        "hello",
        "HELLO 3 AUTH a b SETNAME auth",
        "HELLO 3 AUTH * * SETNAME auth",
      ],
      ["hello", "HELLO 3 AUTH a b auth c d", "HELLO 3 AUTH * * auth * *"],
      [
        "config|set",
        "CONFIG SET port 1 RequirePass p",
        "CONFIG SET port 1 RequirePass *",
      ],
      [
        "migrate",
        "MIGRATE h 1 k 0 9 COPY AUTH p",
        "MIGRATE h 1 k 0 9 COPY AUTH *",
      ],
      ["migrate", "MIGRATE h 1 k 0 9 AUTH2 u p", "MIGRATE h 1 k 0 9 AUTH2 * *"],
      [
        "migrate",
        "MIGRATE h 1 k 0 9 KEYS auth x",
        "MIGRATE h 1 k 0 9 KEYS auth x",
      ],
    ]
  ) assert.equal(shown(fullName, line), expected);
});
