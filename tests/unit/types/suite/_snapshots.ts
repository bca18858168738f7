/** Snapshots of a local node, as text. */

import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { fileSource, Snapshots } from "../../../../src/persistence/mod.ts";
import {
  checksumBytes,
  END_BYTES,
  headerBytes,
} from "../../../../src/persistence/rdb/bytes.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { loadOf } from "../../persistence/rdb/_load.ts";
import type { LocalNode } from "./_node.ts";

type Format = "rdb" | "commands";

/** Takes a snapshot in the smallest steps, and calls `between` before each. */
export function save(
  { server }: LocalNode,
  format: Format,
  between: () => void,
): string {
  const snapshot = new Snapshots(server.core, 16).begin(
    format,
    "none",
  );
  const header = headerBytes({
    createdSeconds: 1,
    usedMemoryBytes: 1,
    isAofBase: false,
    libraries: [],
    databaseKeys: snapshot.databaseKeys,
    volatileKeys: snapshot.volatileKeys,
  });
  let text = "";
  for (let hasMore = true; hasMore;) {
    between();
    hasMore = snapshot.step(() => true, 1);
    text += fromBytes(snapshot.pending());
    snapshot.drop();
  }
  snapshot.close();
  if (format === "commands") return text;
  return fromBytes(header) + text + fromBytes(END_BYTES) +
    fromBytes(checksumBytes(0n));
}

/** Replaces all data with those of a snapshot. */
export function load(node: LocalNode, format: Format, text: string): void {
  node.run("FLUSHALL");
  if (format === "commands") return node.replay(text);
  const files = new MemoryFiles();
  files.put("dump.rdb", toBytes(text));
  const loading = loadOf(node.test, fileSource(files, "dump.rdb"));
  while (loading.step(() => true));
  loading.close();
}
