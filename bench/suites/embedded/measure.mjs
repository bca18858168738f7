// One measurement of the suite `embedded`, in a project that has the package and its peers.
// The arguments are the name of a side, a count, an empty directory and a port.
import process from "node:process";

const [name, count, directory, port] = process.argv.slice(2);
const VALUE = "0123456789abcdef";
const keyOf = (index) => `key:${index % 1000}`;

/** Operations per second, one at a time, after as many for warming up. */
async function rate(operation) {
  let startMs;
  for (let pass = 0; pass < 2; pass++) {
    startMs = performance.now();
    for (let index = 0; index < count; index++) await operation(keyOf(index));
  }
  return { perSecond: count * 1000 / (performance.now() - startMs) };
}

async function calls(set, get) {
  return {
    "`SET`, one at a time": await rate(set),
    "`GET`, one at a time": await rate(get),
  };
}

async function ofClient(module, options) {
  const client = new (await import(module)).default(options);
  return await calls((key) => client.set(key, VALUE), (key) => client.get(key));
}

async function durably(write) {
  const rows = {};
  for (const isSynced of [true, false]) {
    const what = isSynced ? "a power failure" : "a kill";
    rows[`a write that survives ${what}`] = await rate(
      await write(`${directory}/${isSynced}`, isSynced),
    );
  }
  return rows;
}

/** The time to the first answer, with the import, and that of ten later databases. */
async function opens(open) {
  const times = [];
  for (let index = 0; index < 11; index++) {
    const startMs = performance.now();
    const db = await open();
    times.push(performance.now() - startMs);
    await db.close();
  }
  const [first, ...later] = times;
  const laterMs = later.sort((a, b) => a - b)[later.length / 2];
  return { "an empty database": { "first, ms": first, "later, ms": laterMs } };
}

const SIDES = {
  async "calls AiKv"() {
    const db = await (await import("aikv")).open();
    return calls(
      (key) => db.call("SET", key, VALUE),
      (key) => db.call("GET", key),
    );
  },
  "calls ioredis-mock": () => ofClient("ioredis-mock"),
  "calls ioredis to Redis": () => ofClient("ioredis", { port: Number(port) }),
  "writes AiKv": () =>
    durably(async (path, isSynced) => {
      const config = { appendfsync: isSynced ? "always" : "no" };
      const db = await (await import("aikv")).open(path, { config });
      return (key) => db.call("SET", key, String(performance.now()));
    }),
  "writes node:sqlite": () =>
    durably(async (path, isSynced) => {
      const { DatabaseSync } = await import("node:sqlite").catch(() => {
        console.error(
          `Node.js ${process.version} has none; use 22.13 or later`,
        );
        process.exit(1);
      });
      const db = new DatabaseSync(path);
      db.exec(`PRAGMA journal_mode = WAL;
        PRAGMA synchronous = ${isSynced ? "FULL" : "NORMAL"};
        CREATE TABLE pairs (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID`);
      const statement = db.prepare(
        "INSERT OR REPLACE INTO pairs VALUES (?, ?)",
      );
      return (key) => statement.run(key, String(performance.now()));
    }),
  "opens AiKv": () =>
    opens(async () => {
      const db = await (await import("aikv")).open();
      await db.call("PING");
      return db;
    }),
  "opens PGlite": () =>
    opens(async () => {
      const db = await (await import("@electric-sql/pglite")).PGlite.create();
      await db.query("SELECT 1");
      return db;
    }),
};

console.log(JSON.stringify(await SIDES[name]()));
process.exit();
