import assert from "node:assert/strict";
import { COMMAND_TABLE, commandOwners } from "../../../src/composition/mod.ts";
import { GENERAL_GROUPS } from "../../../src/framework/spec.ts";

const DOCUMENT = new URL(
  "../../../docs/reference/commands.md",
  import.meta.url,
);
const BEGIN = "<!-- commands: generated, do not edit -->\n\n";
const END = "\n<!-- commands: end -->";

/** The heading of each group of commands, in the order of the page. */
const HEADINGS = new Map([
  ["generic", GENERAL_GROUPS.generic],
  ...commandOwners().flatMap(({ groups }) => Object.entries(groups ?? {})),
  ...Object.entries(GENERAL_GROUPS),
]);

/** The commands by group, with subcommands in the place of their container. */
function commandReference(): string {
  const lines = new Map<string, string[]>(
    [...HEADINGS.keys()].map((group) => [group, []]),
  );
  for (const entry of COMMAND_TABLE.commands) {
    for (const { fullName, spec } of [entry, ...entry.subcommands]) {
      if (spec.handler === undefined) continue;
      const name = fullName.replace("|", " ").toUpperCase();
      assert(lines.has(spec.group), `the group ${spec.group} has a heading`);
      lines.get(spec.group)!.push(
        `- \`${name}\` (${spec.since}): ${spec.summary}`,
      );
    }
  }
  return [...HEADINGS].map(([group, heading]) =>
    `## ${heading}\n\n${lines.get(group)!.join("\n")}\n`
  ).join("\n");
}

Deno.test("docs/reference/commands.md lists the commands as they are (AIKV_UPDATE_DOCS=1 rewrites it, then deno fmt)", async () => {
  const text = await Deno.readTextFile(DOCUMENT);
  const begin = text.indexOf(BEGIN) + BEGIN.length;
  const end = text.indexOf(END);
  assert(begin >= BEGIN.length && end > 0, "the markers are there");
  const expected = text.slice(0, begin) + commandReference() + text.slice(end);
  // The formatter may break lines elsewhere.
  const words = (markdown: string) => markdown.split(/\s+/);
  if (Deno.env.get("AIKV_UPDATE_DOCS")) {
    await Deno.writeTextFile(DOCUMENT, expected);
  } else assert.deepEqual(words(text), words(expected));
});
