/** Users who may use some databases only, with the facts of Valkey 9.1. */

import assert from "node:assert/strict";
import type { ArgumentSpec } from "../../../src/framework/spec.ts";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { checkFacts } from "./reply_facts.ts";
import { type TestClient, TestServer } from "./server_harness.ts";

const OK = "+OK\r\n";
const DENIED = "-NOPERM No permissions to access database\r\n";

/** A client of a user with these rules, and an administrator. */
async function startUser(rules: string) {
  const server = await TestServer.start();
  const [admin, client] = [server.connect(), server.connect()];
  assert.equal(await admin.send(`ACL SETUSER u on nopass ~* &* ${rules}`), OK);
  assert.equal(await client.send("AUTH u x"), OK);
  return { server, admin, client };
}

/** Those of the commands that are refused because of a database. */
async function deniedOf(
  client: TestClient,
  commands: readonly string[],
): Promise<string[]> {
  const denied: string[] = [];
  for (const command of commands) {
    const reply = await client.send(command);
    if (reply === DENIED) denied.push(command);
    else assert.doesNotMatch(reply, /NOPERM/, command);
  }
  return denied;
}

Deno.test("a command may use the databases of its user only, its own and those it names", async () => {
  const { client } = await startUser("+@all db=0,2");
  const denied = [
    "SELECT 1",
    "SWAPDB 0 1",
    "SWAPDB 1 0",
    "MOVE k 1",
    "COPY k j DB 1",
    "COPY k j DB 0 DB 1",
    "FLUSHALL",
  ];
  const allowed = [
    "SET k v",
    "SELECT 2",
    "SELECT 99",
    "SELECT x",
    "SWAPDB 0 2",
    "MOVE k 0",
    "COPY k j DB 2",
    "COPY k j",
    "FLUSHDB",
    "EVAL return\tredis.call('SELECT',0) 0",
  ];
  assert.deepEqual(await deniedOf(client, [...allowed, ...denied]), denied);
});

Deno.test("in a database that is not its own, a user can go elsewhere and nothing else", async () => {
  const { admin, client } = await startUser("+@all db=1");
  await admin.send("SET k v");
  const denied = [
    ...["GET k", "SET k v", "KEYS *", "SCAN 0", "DBSIZE", "RANDOMKEY"],
    ...["FLUSHDB", "WATCH k", "EVAL return\t1 0", "OBJECT ENCODING k"],
    ...["MOVE k 1", "COPY k k DB 1", "BLPOP k 1", "SORT k", "DUMP k"],
    "BLESS SCAN 0 NO-EVICT",
  ];
  const allowed = ["PING", "CLIENT ID", "PUBLISH a b", "MULTI"];
  assert.deepEqual(await deniedOf(client, [...denied, ...allowed]), denied);
  assert.equal(await client.send("GET k"), DENIED);
  assert.match(await client.send("EXEC"), /^-EXECABORT/);
  assert.equal(await client.send("SELECT 1", "GET k"), `${OK}$-1\r\n`);
});

Deno.test("scripts and transactions are checked where they are by then", async () => {
  const { admin, client } = await startUser("+@all db=0,1");
  const script = "redis.call('SELECT',1)\treturn\tredis.pcall('GET','k')";
  await client.send("SET k zero", "SELECT 1", "SET k one", "SELECT 0");
  assert.equal(await client.send(`EVAL ${script} 0`), "$3\r\none\r\n");
  await client.send("MULTI", "SELECT 1", "GET k");
  await admin.send("ACL SETUSER u db=0");
  assert.match(
    await client.send("EXEC"),
    /^\*2\r\n-NOPERM .*no permission to access the database\r\n\$4\r\nzero/,
  );
  assert.match(
    await client.send(`EVAL ${script} 0`),
    /^-ERR ACL failure in script: No permissions to access database/,
  );
  assert.match(await admin.send("INFO stats"), /acl_access_denied_db:2\r\n/);
  const log = await admin.send("ACL LOG 1");
  assert.match(
    log,
    /reason\r\n\$8\r\ndatabase\r\n.*lua\r\n.*object\r\n\$1\r\n1/s,
  );
});

Deno.test("a selector has its own databases", async () => {
  const { client } = await startUser("-@all +select (+get ~* db=1) (+set ~*)");
  assert.equal(await client.send("SET k v"), OK);
  assert.match(await client.send("GET k"), /^-NOPERM .*'get' command/);
  assert.equal(await client.send("SELECT 1", "GET k"), `${OK}$-1\r\n`);
  // Sorting follows patterns to any key of the database, not of others.
  const { client: sorter } = await startUser("+@all db=1");
  assert.equal(await sorter.send("SORT k BY w_*"), DENIED);
  assert.equal(
    await sorter.send("SELECT 1", "SORT k BY w_* GET #"),
    `${OK}*0\r\n`,
  );
});

const NO_DATABASE = "-NOPERM No permissions to access database";
const noCommand = (name: string) =>
  `-NOPERM User u has no permissions to run the '${name}' command`;

checkFacts(
  "a database that is denied is told if no selector gets further",
  [
    [
      "ACL SETUSER u on nopass (db=0,1 +@all -@read ~w*) (db=2 +@all ~r*)",
      "+OK",
    ],
    ["AUTH u x", "+OK"],
    ["SET w 1", "+OK"],
    // What is told is of the root, which may use all databases, and no command.
    ["GET w", noCommand("get")],
    ["SET r 1", "-NOPERM No permissions to access a key"],
    ["SELECT 3", noCommand("select")],
    ["AUTH default x", "+OK"],
    ["ACL SETUSER u reset on nopass ~* db=1 +get +select (db=2 +@all)", "+OK"],
    ["AUTH u x", "+OK"],
    ["GET k", NO_DATABASE],
    ["SET k v", NO_DATABASE],
    ["SELECT 1", "+OK"],
    ["SET k v", noCommand("set")],
  ],
  ["valkey"],
);

checkFacts(
  "what is queued behind SELECT is checked in that database",
  [
    ["ACL SETUSER u on nopass ~* +@all db=1,2", "+OK"],
    ["AUTH u x", "+OK"],
    ["MULTI", "+OK"],
    ["SELECT 1", "+QUEUED"],
    ["SET k one", "+QUEUED"],
    ["SELECT x", "+QUEUED"],
    ["SELECT 2", "+QUEUED"],
    ["GET k", "+QUEUED"],
    [
      "EXEC",
      "*5 +OK +OK -ERR value is not an integer or out of range +OK $-1",
    ],
    ["SELECT 1", "+OK"],
    ["MULTI", "+OK"],
    ["SELECT 2", "+QUEUED"],
    ["DISCARD", "+OK"],
    ["GET k", "one"],
    ["MULTI", "+OK"],
    ["SELECT 0", NO_DATABASE],
    ["GET k", "+QUEUED"],
    [
      "EXEC",
      "-EXECABORT Transaction discarded because of previous errors.",
    ],
  ],
  ["valkey"],
);

const USER = "flags *3 on nopass sanitize-payload passwords *0";
const NOTHING = "commands -@all keys  channels ";

// Valkey always has the field, and before the selectors, where clients of Redis that
// take fields by their places look for those.
checkFacts(
  "the databases of a user are shown if it may not use all",
  [
    ["ACL SETUSER u on nopass resetchannels (+get ~a)", "+OK"],
    [
      "ACL GETUSER u",
      `*12 ${USER} ${NOTHING} selectors *1 *6 commands -@all +get keys ~a channels`,
      [],
    ],
    ["ACL SETUSER u db=3,1", "+OK"],
    [
      "ACL GETUSER u",
      `*14 ${USER} ${NOTHING} selectors *1 *8 commands -@all +get keys ~a channels  ` +
      "databases alldbs databases db=1,3",
      [],
    ],
    ["ACL SETUSER u clearselectors resetdbs (db=2)", "+OK"],
    [
      "ACL GETUSER u",
      `*14 ${USER} ${NOTHING} selectors *1 *8 ${NOTHING} databases db=2 databases`,
      [],
    ],
  ],
  ["valkey"],
);

Deno.test("rules on databases are shown, saved and loaded where they restrict", async () => {
  const files = new MemoryFiles();
  const server = await TestServer.start({ aclfile: "users.acl" }, files);
  const client = server.connect();
  const shown = async (rules: string) => {
    const reply = await client.send(`ACL SETUSER u ${rules}`);
    if (reply !== OK) return reply.trimEnd();
    const list = await client.send("ACL LIST");
    return /user u (.*)\r/.exec(list)![1];
  };
  const start = "off sanitize-payload resetchannels";
  for (
    const [rules, expected] of [
      ["db=3,1,1", `${start} db=1,3 -@all`],
      ["DB=0", `${start} db=0 -@all`],
      ["db=99", `${start} db=99 -@all`],
      ["resetdbs", `${start} resetdbs -@all`],
      ["alldbs", `${start} -@all`],
      ["db=2 reset", `${start} -@all`],
      ["db=", "-ERR Error in ACL SETUSER modifier 'db=': Syntax error"],
      ["db=1,,2", "-ERR Error in ACL SETUSER modifier 'db=1,,2': Syntax error"],
      ["db=x", "-ERR Error in ACL SETUSER modifier 'db=x': Syntax error"],
      [
        "db=-1",
        "-ERR Error in ACL SETUSER modifier 'db=-1': The provided database ID is out of range",
      ],
      [
        "db=1 (+get db=2)",
        `${start} db=1 -@all (resetchannels db=2 -@all +get)`,
      ],
    ]
  ) assert.equal(await shown(rules), expected, rules);
  const user = await client.send("ACL GETUSER u");
  assert.match(user, /^\*14\r\n.*\*8\r\n.*databases\r\n\$4\r\ndb=1\r\n$/s);
  assert.match(await client.send("ACL GETUSER default"), /^\*12\r\n/);
  const list = await client.send("ACL LIST");
  assert.equal(await client.send("ACL SAVE", "ACL LOAD"), OK + OK);
  assert.equal(await client.send("ACL LIST"), list);
});

Deno.test("ACL DRYRUN names the database", async () => {
  const { admin } = await startUser("+@all db=0");
  const text = "User u has no permissions to access database 1";
  const dryrun = (command: string) => admin.send(`ACL DRYRUN u ${command}`);
  for (
    const command of [
      ...["SELECT 1", "MOVE k 1", "COPY a b DB 1"],
      // These change all databases.
      ...["FLUSHALL", "CLUSTER FLUSHSLOT 1", "CLUSTER CANCELSLOTMIGRATIONS"],
    ]
  ) {
    assert.equal(await dryrun(command), `$${text.length}\r\n${text}\r\n`);
  }
  assert.equal(await dryrun("GET k"), OK);
  await admin.send("SELECT 1");
  for (const command of ["GET k", "CLUSTER GETKEYSINSLOT 1 2"]) {
    assert.equal(await dryrun(command), `$${text.length}\r\n${text}\r\n`);
  }
});

Deno.test("every command is known whose arguments name a database of this server", () => {
  const names = (list: readonly ArgumentSpec[] = []): string[] =>
    list.flatMap((one) => [one.name, ...names(one.arguments)]);
  // Commands with keys have indexes of elements, and search has its own.
  const found = COMMAND_TABLE.entries.filter(({ spec }) =>
    names(spec.arguments).some((name) =>
      /\bdb\b|database/.test(name) ||
      spec.keys === undefined && spec.group !== "search" &&
        name.startsWith("index")
    )
  ).map(({ fullName }) => fullName);
  // That of MIGRATE is the other server's.
  const others = ["client|kill", "client|list", "migrate"];
  assert.deepEqual(found.filter((name) => !others.includes(name)).sort(), [
    ...["copy", "move", "select", "swapdb"],
  ]);
});
