/** Tools for tests and for developers. */

import { ADVANCE_MS_MAX } from "../../base/limits.ts";
import { toText } from "../../base/byte_string.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Call } from "../../framework/call.ts";
import {
  type HelpTopic,
  replyHelp,
  replyUnknownSubcommand,
} from "../../framework/help.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import { debugDigest, debugDigestValue } from "./debug_digest.ts";
import {
  debugHtstats,
  debugListpack,
  debugObject,
  debugPopulate,
  debugQuicklistPackedThreshold,
  debugSdslen,
} from "./debug_object.ts";
import { debugProtocol } from "./debug_protocol.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Replication } from "../../replication/node/replication.ts";

/** `DEBUG` */
export const debug: CommandSpec = {
  name: "debug",
  summary: "Exposes internals and injects faults, for tests.",
  since: "1.0.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: ["admin", "noscript", "loading", "stale"],
  docFlags: ["syscmd"],
  traits: {
    scope: "node",
    enabledBy: "enable-debug-command",
    inspectsKeys: true,
    awaitsTransfers: true,
  },
  handler: debugHandler,
};

/** A subcommand. Redis keeps those of DEBUG out of its command table, and so do we. */
interface Tool {
  /** Arguments it may have, `DEBUG` and its own name included. */
  readonly argcMin: number;
  readonly argcMax: number;
  readonly run: (call: Call) => void;
}

function tool(
  argcMin: number,
  argcMax: number,
  run: (call: Call) => void,
): Tool {
  return { argcMin, argcMax, run };
}

/** A subcommand that takes a switch: C's `atoi` of its argument is not 0. */
function toggle(set: (call: Call, isOn: boolean) => void): Tool {
  return tool(3, 3, (call) => {
    const [digits] = /^[ \t-\r]*[+-]?\d+/.exec(call.argText(2)) ?? ["0"];
    set(call, Number(digits) !== 0);
    call.reply.ok();
  });
}

function setting(
  name: Exclude<keyof Call["services"]["debug"], "advanceTime">,
): Tool {
  return toggle(({ services }, isOn) => services.debug[name] = isOn);
}

const TOOLS: Readonly<Record<string, Tool>> = {
  help: tool(2, 2, (call) => replyHelp(call, HELP)),
  "advance-clock": tool(3, 3, debugAdvanceClock),
  "aof-flush-sleep": tool(3, 3, (call) => {
    const microseconds = Number.parseInt(call.argText(2), 10) || 0;
    call.services.get(Storage).appendOnly.pauseBeforeWrite(microseconds);
    call.reply.ok();
  }),
  assert: tool(2, Infinity, (call) => crash(call, "DEBUG ASSERT")),
  "change-repl-id": tool(2, 2, debugChangeReplId),
  clusterlink: tool(5, 5, debugClusterlink),
  "config-rewrite-force-all": tool(2, 2, (call) => {
    const problem = call.services.config.rewrite(true);
    if (problem === null) call.reply.ok();
    else call.reply.error(problem);
  }),
  "crash-and-recover": tool(2, Infinity, debugRestart),
  "dict-resizing": setting("dictResizing"),
  digest: tool(2, 2, debugDigest),
  "digest-value": tool(2, Infinity, debugDigestValue),
  // Tests of Redis's clusters put an end to it before they begin.
  "drop-cluster-packet-filter": tool(3, 3, (call) => {
    if (call.argIs(2, "-1")) call.reply.ok();
    else call.reply.error("ERR AiKv does not use Redis Cluster bus packets");
  }),
  // Written as it is: no code is added, and it counts as no error.
  error: tool(3, 3, (call) => {
    call.x.replyError(call.argPtr(2), call.argLength(2));
  }),
  "fail-snapshot": tool(2, 2, (call) => {
    call.services.get(Storage).snapshots.writer.failLast();
    call.reply.ok();
  }),
  htstats: tool(3, 4, debugHtstats),
  listpack: tool(3, 3, debugListpack),
  loadaof: tool(2, Infinity, (call) => {
    call.suppressEffect();
    const { appendOnly } = call.services.get(Storage);
    if (call.canBlock) appendOnly.reload(call.client, call.entry);
    else call.reply.error("ERR DEBUG LOADAOF is not allowed in a transaction");
  }),
  log: tool(3, 3, (call) => {
    const text = toText(call.argPrinted(2));
    call.services.log.commands.warning(`DEBUG LOG: ${text}`);
    call.reply.ok();
  }),
  object: tool(3, 4, debugObject),
  oom: tool(2, Infinity, () => {
    throw new OutOfMemory();
  }),
  panic: tool(2, Infinity, (call) => crash(call, "DEBUG PANIC")),
  "pause-cron": setting("cronPaused"),
  populate: tool(3, 5, debugPopulate),
  protocol: tool(3, 3, debugProtocol),
  "quicklist-packed-threshold": tool(3, 3, debugQuicklistPackedThreshold),
  reload: tool(2, Infinity, debugReload),
  replybuffer: tool(4, 4, debugReplybuffer),
  replicate: tool(3, Infinity, (call) => {
    const { effects } = call.services;
    effects.forReplicas(() => effects.emit(call.client.db, call.effectArgs(2)));
    call.reply.ok();
  }),
  restart: tool(2, Infinity, debugRestart),
  sdslen: tool(3, 3, debugSdslen),
  segfault: tool(2, Infinity, (call) => crash(call, "DEBUG SEGFAULT")),
  "set-active-expire": setting("activeExpire"),
  "set-allow-access-expired": toggle(({ x }, isOn) => x.showExpired(isOn)),
  "set-disable-deny-scripts": setting("denyScriptsDisabled"),
  "set-skip-checksum-validation": setting("skipsChecksums"),
  sleep: tool(3, 3, debugSleep),
  "stringmatch-test": tool(2, 2, debugStringmatchTest),
};

const HELP: readonly HelpTopic[] = [
  ["ADVANCE-CLOCK milliseconds", "Moves the server's clock forward."],
  ["AOF-FLUSH-SLEEP microseconds", "Delays writes to the append-only file."],
  ["ASSERT", "Crashes the server."],
  [
    "CHANGE-REPL-ID",
    "Picks a new replication ID, so that no replica can resume.",
  ],
  [
    "CLUSTERLINK KILL <TO | FROM | ALL> node-id",
    "Closes bus connections with a node.",
  ],
  ["CONFIG-REWRITE-FORCE-ALL", "Runs CONFIG REWRITE, and writes defaults too."],
  ["DICT-RESIZING <0 | 1>", "Stops or resumes background rehashing."],
  ["DIGEST", "Hashes all data."],
  ["DIGEST-VALUE [key ...]", "Hashes each key's value."],
  ["ERROR text", "Replies with the text as an error."],
  ["FAIL-SNAPSHOT", "Makes a background snapshot fail."],
  ["HTSTATS db [FULL]", "Describes a database's key table and expiry index."],
  ["LISTPACK key", "Logs the elements of a listpack."],
  ["LOADAOF", "Replaces all data with that of the append-only file."],
  ["LOG message", "Logs a warning."],
  ["OBJECT key [FAST]", "Describes how a value is stored."],
  ["OOM", "Acts as if an allocation had failed."],
  ["PANIC", "Crashes the server."],
  ["PAUSE-CRON <0 | 1>", "Resumes or stops periodic work."],
  [
    "POPULATE count [prefix [size]]",
    "Creates numbered strings, without propagating them.",
  ],
  ["PROTOCOL type", "Sends a sample of a RESP type."],
  [
    "QUICKLIST-PACKED-THRESHOLD size",
    "Sets the size from which a list element gets its own node.",
  ],
  ["RELOAD [MERGE] [NOFLUSH] [NOSAVE]", "Saves a snapshot and loads it back."],
  [
    "REPLICATE arg [arg ...]",
    "Sends a command to the replicas without running it.",
  ],
  ["REPLYBUFFER <PEAK-RESET-TIME | RESIZING> value", "Has no effect."],
  ["SDSLEN key", "Measures the allocation of a string and its key."],
  ["SEGFAULT", "Crashes the server."],
  ["SET-ACTIVE-EXPIRE <0 | 1>", "Stops or resumes background expiry."],
  ["SET-ALLOW-ACCESS-EXPIRED <0 | 1>", "With 1, no key or field expires."],
  [
    "SET-DISABLE-DENY-SCRIPTS <0 | 1>",
    "With 1, scripts may call noscript commands.",
  ],
  [
    "SET-SKIP-CHECKSUM-VALIDATION <0 | 1>",
    "With 1, the checksums of DUMP payloads are ignored.",
  ],
  ["SLEEP seconds", "Stalls the whole server. Fractions are allowed."],
  ["STRINGMATCH-TEST", "Runs the glob matcher on random input."],
  ["HELP", "Lists the subcommands."],
];

function debugHandler(call: Call): void {
  const name = call.argWord(1);
  const found = Object.hasOwn(TOOLS, name) ? TOOLS[name] : undefined;
  if (
    found === undefined || call.argc < found.argcMin ||
    call.argc > found.argcMax
  ) return replyUnknownSubcommand(call);
  found.run(call);
}

function debugAdvanceClock(call: Call): void {
  const durationMs = call.needInteger(2);
  if (durationMs === undefined) return;
  if (durationMs < 0n || durationMs > ADVANCE_MS_MAX) {
    return call.reply.error(
      "ERR The clock can only be advanced, and by at most 1000 years",
    );
  }
  call.services.debug.advanceTime(Number(durationMs));
  call.reply.ok();
}

function crash(call: Call, what: string): void {
  call.services.lifecycle.crash(
    `${what} called at Unix time ${Math.floor(call.nowMs / 1000)}`,
    new Error(`crash requested by ${what}`),
  );
}

/** Redis starts itself anew with exec, which Deno does not offer. */
function debugRestart(call: Call): void {
  if (call.argc > 2 && call.needInteger(2) === undefined) return;
  const { log, lifecycle } = call.services;
  log.commands.warning(
    `Cannot restart: ${lifecycle.executable} is not executable for this process`,
  );
  call.reply.error("ERR failed to restart the server. Check server logs.");
}

function debugReload(call: Call): void {
  const given = { merge: false, noflush: false, nosave: false };
  for (let i = 2; i < call.argc; i++) {
    const word = call.argWord(i);
    if (!Object.hasOwn(given, word)) {
      return call.reply.error(
        "ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.",
      );
    }
    given[word as keyof typeof given] = true;
  }
  const { snapshots } = call.services.get(Storage);
  if (snapshots.isSavingInBackground && !given.nosave) {
    return call.reply.error("ERR Background save already in progress");
  }
  call.suppressEffect();
  const ok = snapshots.reload({
    saves: !given.nosave,
    flushes: !given.noflush,
    merges: given.merge,
  });
  if (ok) call.reply.ok();
  else {
    call.reply.error(
      "ERR Error trying to load the RDB dump, check server logs.",
    );
  }
}

function debugChangeReplId(call: Call): void {
  call.services.log.commands.warning(
    "DEBUG CHANGE-REPL-ID starts a new replication history",
  );
  call.services.get(Replication).changeId();
  call.reply.ok();
}

const LINK_DIRECTIONS = ["to", "from"] as const;

function debugClusterlink(call: Call): void {
  if (!call.argIs(2, "kill")) return replyUnknownSubcommand(call);
  const { cluster } = call.services;
  if (cluster === undefined) {
    return call.reply.error(
      "ERR Debug option only available for cluster mode enabled setup!",
    );
  }
  const node = call.argText(4);
  if (!cluster.hasNode(node)) {
    return call.reply.error(`ERR Unknown node ${node}`);
  }
  const word = call.argWord(3);
  const directions = LINK_DIRECTIONS.filter((each) =>
    word === each || word === "all"
  );
  if (directions.length === 0) {
    return call.reply.error(`ERR Unknown direction ${call.argText(3)}`);
  }
  for (const direction of directions) cluster.cutLinks(node, direction);
  call.reply.ok();
}

/** Nothing to switch: AiKv keeps no reply buffer that is longer than what it holds. */
function debugReplybuffer(call: Call): void {
  if (call.argIs(2, "peak-reset-time")) {
    const isWord = call.argIs(3, "never") || call.argIs(3, "reset");
    if (!isWord && call.needInteger(3) === undefined) return;
  } else if (!call.argIs(2, "resizing")) return replyUnknownSubcommand(call);
  call.reply.ok();
}

/** Longest sleep: what C's timespec takes is more than anyone waits. */
const SLEEP_MS_MAX = 2 ** 31;

/** Stops everything, as tests want it. */
function debugSleep(call: Call): void {
  const ms = Number.parseFloat(call.argText(2)) * 1000;
  if (ms > 0 && ms < SLEEP_MS_MAX) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  }
  call.reply.ok();
}

const FUZZ_ROUNDS = 100_000;
const FUZZ_BYTES_MAX = 32;
const FUZZ_ALPHABET = "*?[]-^\\abc\0\xff";

function debugStringmatchTest(call: Call): void {
  const { core, x, services: { random } } = call;
  const any = () => {
    let text = "";
    const length = Math.floor(random.fraction() * FUZZ_BYTES_MAX);
    while (text.length < length) {
      text +=
        FUZZ_ALPHABET[Math.floor(random.fraction() * FUZZ_ALPHABET.length)];
    }
    return text;
  };
  for (let round = 0; round < FUZZ_ROUNDS; round++) {
    const pattern = any();
    const text = any();
    const ptr = core.putText(pattern + text);
    x.globMatch(ptr, pattern.length, ptr + pattern.length, text.length, 0);
  }
  call.reply.simple("Apparently Redis did not crash: test passed");
}
