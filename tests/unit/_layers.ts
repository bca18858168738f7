/** The folders of src/, from the bottom up. Each may import only those before it, types included. */
export const LAYERS: readonly string[] = [
  // Libraries.
  "base",
  "platform",
  "io_threads",
  "config",
  "http",
  "core",
  "effects",
  "keyspace",
  "json",
  "acl",
  "pubsub",
  "monitoring",
  // The command framework, and the server that runs commands.
  "framework",
  "server",
  // Subsystems, in the order of src/composition/mod.ts.
  "types",
  "commands",
  "scripting",
  "persistence",
  "replication",
  "migrate",
  "admin",
  "cluster",
  "search",
  "backup",
  "rest",
  // The library's databases.
  "sharing",
  // The composition root, and programs.
  "composition",
  "tools",
  "bin",
];

export const ENTRY_POINTS = "bin";

/** The folder of src/ that a file is in. src/main.ts is an entry point. */
export function layerOf(path: string): string {
  const [, folder, name] = path.split("/");
  return name === undefined ? ENTRY_POINTS : folder;
}
