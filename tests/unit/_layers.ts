/** The layers of src/, and the imports that each may have. */

export const ENTRY_POINTS = "bin";

const DATA = ["base", "core", "config", "effects", "keyspace"];
const CLUSTER = [
  "cluster",
  "cluster/topology",
  "cluster/election",
  "cluster/slot_migration",
  "cluster/metadata_store",
  "cluster/bus",
  "cluster/forwarding",
  "cluster/events",
  "cluster/transactions",
];
const FIGURES = ["monitoring/log", "monitoring/stats"];
const COMMANDS = [
  ...["commands", "types"],
  ...["search", "search/catalog", "search/commands"],
];
/** Everything below the parts of a running server. */
const SUBSYSTEMS = [
  ...DATA,
  ...COMMANDS,
  ...FIGURES,
  ...CLUSTER,
  ...["acl", "pubsub", "scripting", "http"],
  ...["persistence", "replication/protocol"],
];

/**
 * The parts of a running server, each with the other parts that it may import. A part
 * that needs more of the server declares an interface of its own.
 */
const SERVER_PARTS: Record<string, readonly string[]> = {
  "server/clients": [],
  "server/console": [],
  "server/changes": [],
  "server/execution": ["server/clients", "server/changes"],
  "server/scripts": ["server/execution", "server/changes"],
  "server/migrate_command": ["server/clients"],
  "cluster/queries": ["server/clients"],
  "search/node": ["server/clients", "server/changes", "cluster/queries"],
  "types/time_series/multi/node": ["server/clients", "cluster/queries"],
  "persistence/node": ["server/execution", "server/clients"],
  "replication/node": ["server/execution", "server/clients"],
  "cluster/bus/node": ["server/clients"],
  "cluster/events/node": ["server/changes", "server/clients"],
  "cluster/transactions/node": [
    ...["server/execution", "server/clients", "server/changes"],
    "server/scripts",
  ],
  "cluster/forwarding/node": [
    ...["server/execution", "server/clients", "cluster/transactions/node"],
  ],
  "cluster/node": [
    ...["cluster/events/node", "search/node", "types/time_series/multi/node"],
    ...["server/clients", "server/execution", "cluster/bus/node"],
    ...["cluster/forwarding/node", "cluster/slot_migration/node"],
    "cluster/transactions/node",
  ],
  "cluster/slot_migration/node": [
    "server/clients",
    "server/execution",
    "cluster/bus/node",
  ],
};

/**
 * The layers that each layer may import, besides itself. A layer is a folder of src/
 * without those subfolders that are layers too. Entry points may import all. The order
 * is: entry points → server → commands and types → keyspace → effects, core → base.
 */
export const MAY_IMPORT: Record<string, readonly string[]> = {
  base: [],
  platform: ["base"],
  core: ["base"],
  config: ["base"],
  http: ["base", "config"],
  io_threads: ["base"],
  effects: ["base", "core"],
  keyspace: DATA,
  acl: DATA,
  pubsub: DATA,
  scripting: [...DATA, "acl"],
  persistence: DATA,
  "replication/protocol": [...DATA, "persistence"],
  ...Object.fromEntries(
    CLUSTER.map((layer) => [layer, [...DATA, ...CLUSTER, "persistence"]]),
  ),
  commands: [...DATA, ...COMMANDS, "acl", "pubsub"],
  types: [...DATA, ...COMMANDS, "acl", "pubsub"],
  search: ["base", "core", "keyspace"],
  "search/catalog": [...DATA, "types", "search"],
  "search/commands": [...DATA, ...COMMANDS],
  "monitoring/log": DATA,
  "monitoring/stats": [...DATA, "monitoring/log"],
  "monitoring/otel": ["base", "commands", ...FIGURES],
  "monitoring/prometheus": [
    "base",
    ...COMMANDS,
    ...FIGURES,
    ...CLUSTER,
    "http",
  ],
  "tools/common": ["base", "types", "replication/protocol", "cluster/topology"],
  "tools/backup": [
    "tools/common",
    ...["base", "config", "types", "replication/protocol"],
    ...["persistence", "cluster/topology", "tools/follow"],
  ],
  "tools/check": [...DATA, "types", "persistence"],
  "tools/local_cluster": [
    "base",
    "config",
    "types",
    "tools/common",
    ...CLUSTER,
  ],
  "tools/cluster_admin": [
    ...["base", "config", "tools/common", "tools/local_cluster"],
    ...CLUSTER,
  ],
  "tools/follow": [
    "tools/common",
    "base",
    "core",
    "keyspace",
    "persistence",
    ...COMMANDS,
    "replication/protocol",
    ...CLUSTER,
  ],
  ...Object.fromEntries(
    Object.entries(SERVER_PARTS)
      .map(([part, others]) => [part, [...SUBSYSTEMS, ...others]]),
  ),
  server: [...SUBSYSTEMS, ...Object.keys(SERVER_PARTS)],
};

const INTERFACES = [
  ...FIGURES,
  ...CLUSTER,
  ...["persistence", "scripting", "replication/protocol"],
];

/** Layers of which a layer may import the types, which are gone once compiled. */
export const MAY_IMPORT_TYPES: Record<string, readonly string[]> = {
  search: ["types"],
  "cluster/forwarding": ["commands"],
  "cluster/transactions": ["commands"],
  commands: INTERFACES,
  types: INTERFACES,
  ...Object.fromEntries(
    ["server", ...Object.keys(SERVER_PARTS)].map((
      part,
    ) => [part, ["platform"]]),
  ),
};

/** The layer of a file below src/: the deepest of its folders that has a rule. */
export function layerOf(path: string): string {
  const folders = path.split("/").slice(1, -1);
  if (folders.length === 0) return ENTRY_POINTS;
  while (folders.length > 1 && !(folders.join("/") in MAY_IMPORT)) {
    folders.pop();
  }
  return folders.join("/");
}
