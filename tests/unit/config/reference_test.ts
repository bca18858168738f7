import assert from "node:assert/strict";
import { newConfig } from "./_support.ts";
import { optionReference } from "./_reference.ts";
import { OPTION_TABLE } from "../../../src/composition/mod.ts";

const DOCUMENT = new URL("../../../docs/reference/options.md", import.meta.url);
const BEGIN = "<!-- options: generated, do not edit -->\n\n";
const END = "\n<!-- options: end -->";

Deno.test("docs/reference/options.md lists the options as they are (AIKV_UPDATE_DOCS=1 rewrites it, then deno fmt)", async () => {
  const text = await Deno.readTextFile(DOCUMENT);
  const begin = text.indexOf(BEGIN) + BEGIN.length;
  const end = text.indexOf(END);
  assert(begin >= BEGIN.length && end > 0, "the markers are there");
  const expected = text.slice(0, begin) + optionReference() + text.slice(end);
  // The formatter may break lines elsewhere.
  const words = (markdown: string) => markdown.split(/\s+/);
  if (Deno.env.get("AIKV_UPDATE_DOCS")) {
    await Deno.writeTextFile(DOCUMENT, expected);
  } else assert.deepEqual(words(text), words(expected));
});

Deno.test("every option stands in one group", () => {
  const grouped = OPTION_TABLE.groups.flatMap((group) => [...group.options]);
  assert.equal(grouped.length, OPTION_TABLE.options.length);
  assert.deepEqual(new Set(grouped), new Set(OPTION_TABLE.options));
});

Deno.test("settings that do nothing are named", () => {
  const { config } = newConfig();
  assert.deepEqual(config.ineffective(), []);
  config.assign("daemonize", ["yes"]);
  config.assign("cluster-replica-validity-factor", ["2"]);
  config.assign("port", ["1"]);
  assert.deepEqual(config.ineffective().map((one) => one.name), [
    "daemonize",
    "cluster-replica-validity-factor",
  ]);
  assert.match(
    config.ineffective()[1].reason,
    /'cluster-replica-validity-factor' has no effect: A replica takes over if/,
  );
});
