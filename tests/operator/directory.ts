/** The directory of a node, as an operator copies, restores and repairs it. */

import assert from "node:assert/strict";
import { posix } from "node:path";
import { MemoryFiles } from "../_support/memory_files.ts";
import type { Node } from "./node.ts";
import type { Site } from "./site.ts";

/** The contents of files, by their paths. */
export type Directory = Map<string, Uint8Array>;

export const IDENTITY_FILE = "nodes.conf";

/** The configuration and the ACL file are kept elsewhere, and only they have absolute paths. */
const isOutside = (path: string) => path.startsWith("/");

export const isData = (path: string) => !path.startsWith(IDENTITY_FILE);

const only = (files: Directory, isChosen: (path: string) => boolean) =>
  new Map([...files].filter(([path]) => isChosen(path)));

export const directoryIn = (files: MemoryFiles): Directory =>
  only(files.contents, (path) => !isOutside(path));

/** Replaces the chosen files of a stopped node with those of a copy, which may lack them. */
export function putFiles(
  { server }: Node,
  copy: Directory,
  isChosen: (path: string) => boolean = () => true,
): void {
  const isKept = (path: string) => isOutside(path) || !isChosen(path);
  const all = [...only(server.files.contents, isKept), ...only(copy, isChosen)];
  server.files = new MemoryFiles();
  for (const [path, bytes] of all) {
    server.files.put(path, bytes);
    let parent = posix.dirname(path);
    for (; parent.length > 1; parent = posix.dirname(parent)) {
      server.files.makeDirectory(parent);
    }
  }
}

export function removeData(site: Site, node: Node): void {
  site.note(`${node.name}'s data files are removed`);
  putFiles(node, new Map(), isData);
}

/** Follows "A file is corrupt" of docs/operating/troubleshooting.md. */
export async function repair(site: Site, node: Node): Promise<void> {
  const { random, tools, world } = site;
  const { files } = node.server;
  const paths = ["lsm", "appendonlydir/appendonly.aof.manifest", "dump.rdb"]
    .filter((path) => files.stat(path) !== null);
  const options = random.pick([
    ["--skip-damage"],
    ["--fix", "--skip-damage"],
    ["--fix", "--cut-off"],
  ]);
  for (const option of options) {
    const run = tools.startCheck(files, option, ...paths);
    await world.until("aikv-check exits", () => run.exitCode !== undefined);
    site.note(`${node.name}: aikv-check ${option} exits with ${run.exitCode}`);
    if (run.exitCode !== 0) continue;
    // A repair syncs what it needs, so the power may fail right after it.
    node.server.files = files.afterCrash(() => 0);
    return;
  }
  removeData(site, node);
}

/** Starts a node. If it refuses files that were changed, they are repaired, and then removed. */
export async function startOrRepair(site: Site, node: Node): Promise<void> {
  const remedies = node.liedMs === undefined ? [] : [repair, removeData];
  while (!await node.start()) {
    const reason = node.server.log.slice(-2).join("\n");
    assert(remedies.length > 0, `${node.name} does not start\n${reason}`);
    site.note(`${node.name} refuses to start: ${node.server.log.at(-1)}`);
    await remedies.shift()!(site, node);
  }
}
