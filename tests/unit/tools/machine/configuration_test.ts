import assert from "node:assert/strict";
import {
  readConfiguration,
  withDirectives,
} from "../../../../src/tools/machine/configuration.ts";
import { ConfigurationError } from "../../../../src/tools/machine/errors.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";

Deno.test("directives take the place of all lines of their names, aliases and cases included", () => {
  const text = [
    "# maxmemory 1gb",
    "save 3600 1",
    "SAVE 300 100",
    "slaveof 127.0.0.1 7000",
    "",
    "port 7000",
  ].join("\n");
  const changed = withDirectives(text, [
    ["save", ""],
    ["replicaof", "no", "one"],
    ["requirepass", 'a "b"'],
  ]);
  assert.equal(
    changed,
    [
      "# maxmemory 1gb",
      "port 7000",
      'save ""',
      "replicaof no one",
      'requirepass "a \\"b\\""',
      "",
    ].join("\n"),
  );
});

Deno.test("an included file is read first, so that the text itself counts", () => {
  const files = new MemoryFiles();
  const file = files.open("/redis.conf", { mode: "truncate" });
  file.write(
    new TextEncoder().encode("port 1\nmaxmemory 1gb\ndir /elsewhere\n"),
  );
  file.close();
  const text = withDirectives("port 7001\ndir /node\n", [
    ["include", "/redis.conf"],
  ]);
  const { port, maxmemory, dir } = readConfiguration(files, text);
  assert.deepEqual([port, maxmemory, dir], [7001, 2 ** 30, "/node"]);
});

Deno.test("a configuration that no node takes is refused in the words of the nodes", () => {
  const files = new MemoryFiles();
  const reasonOf = (text: string) => {
    try {
      readConfiguration(files, text);
    } catch (error) {
      if (error instanceof ConfigurationError) return error.message;
      throw error;
    }
  };
  assert.match(reasonOf("nodse 8")!, />>> 'nodse 8'\nBad directive/);
  assert.match(reasonOf("maxmemory lots")!, /memory value/);
  assert.match(reasonOf("include /absent")!, /can't open config file/);
  assert.equal(reasonOf('rename-command KEYS ""\nlogfile x.log'), undefined);
});
