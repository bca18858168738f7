/**
 * Whole servers over a disk that is full now and then, and killed at random:
 * what was acknowledged is there after each restart, which succeeds by itself.
 *
 * `AIKV_PROPERTY_RUNS` sets how many runs (1), `AIKV_TEST_SEED` repeats one.
 */

import { strict as assert } from "node:assert";
import {
  type PlainValue,
  RespDecoder,
  sampled,
  scaled,
  SeededRandom,
  testSeed,
  toPlain,
} from "../_support/mod.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import {
  actualState,
  type Caller,
  expectedState,
  lastStep,
  stepCommands,
} from "../crash/_ledger.ts";
import { openEngine } from "../unit/commands/lsm_harness.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const RUNS = scaled(1, "AIKV_PROPERTY_RUNS");
const KILLS = sampled(6, 2);
const OWNER = "w";
/** The reply of a step that was executed: that of its EXEC. */
const DONE = "\r\n*10\r\n";

interface Scenario {
  readonly name: string;
  readonly settings: Readonly<Record<string, string>>;
}

const APPEND_ONLY = { save: "", appendonly: "yes" };
const SCENARIOS: readonly Scenario[] = [
  {
    name: "appendfsync everysec",
    settings: { ...APPEND_ONLY, appendfsync: "everysec" },
  },
  {
    name: "appendfsync always",
    settings: { ...APPEND_ONLY, appendfsync: "always" },
  },
  {
    name: "a base of commands",
    settings: { ...APPEND_ONLY, "aof-use-rdb-preamble": "no" },
  },
  {
    name: "the LSM engine",
    settings: {
      ...{ save: "", "storage-engine": "lsm", maxmemory: "1gb" },
      "lsm-churn": "yes",
    },
  },
  { name: "an RDB file", settings: { save: "", appendonly: "no" } },
];

/** A server until it is killed, or ends because it cannot keep its promise. */
class Life {
  fatal = "";

  private constructor(
    readonly test: TestServer,
    public client: TestClient,
  ) {}

  static async begin(
    settings: Scenario["settings"],
    files: MemoryFiles,
  ): Promise<Life> {
    const test = await TestServer.start(settings, files, "aikv");
    const { server } = test;
    if (settings["storage-engine"] === "lsm") {
      await openEngine(test, files);
    }
    const isLogged = settings.appendonly === "yes" ||
      server.engine.evictsToDisk;
    const isLoaded = isLogged
      ? await server.get(Storage).appendOnly.loadAtStart()
      : await server.get(Storage).snapshots.loading.loadAtStart();
    assert.ok(isLoaded, test.log.join("\n"));
    // Loading passes over holes, but there is to be none.
    assert.doesNotMatch(test.log.join("\n"), /left when the disk was full/);
    test.stopRecording();
    const life = new Life(test, test.connect());
    Object.assign(server.lifecycle, {
      fatal: (reason: string) => {
        life.fatal = reason;
        throw new Error(reason);
      },
    });
    return life;
  }

  async cron(): Promise<void> {
    const { server } = this.test;
    await this.test.elapse(100);
    server.get(Storage).appendOnly.cron();
    server.engine?.cron(() => false);
  }

  caller(): Caller {
    return {
      call: async (...command): Promise<PlainValue> => {
        const text = await this.client.send(command.join(" "));
        const bytes = Uint8Array.from(text, (char) => char.charCodeAt(0));
        return toPlain(new RespDecoder().next(bytes)!);
      },
    };
  }
}

class Run {
  readonly random: SeededRandom;
  files = new MemoryFiles();
  /** The last step that was sent, and the last that must be there after a restart. */
  sent = 0;
  kept = 0;
  refused = 0;

  constructor(readonly scenario: Scenario, seed: number) {
    this.random = new SeededRandom(seed);
  }

  async run(): Promise<void> {
    for (let kill = 0; kill < KILLS; kill++) {
      await this.live(await Life.begin(this.scenario.settings, this.files));
      this.#kill();
    }
    this.files.roomBytes = Infinity;
    await this.verify(await Life.begin(this.scenario.settings, this.files));
  }

  /** What was written stays; locks and what was in memory go. */
  #kill(): void {
    const { roomBytes } = this.files;
    this.files = this.files.afterCrash((limit) => limit - 1);
    this.files.roomBytes = this.random.chance(0.5) ? roomBytes : Infinity;
  }

  async verify(life: Life): Promise<number> {
    const caller = life.caller();
    const step = await lastStep(caller, OWNER);
    assert.ok(
      step >= this.kept && step <= this.sent,
      `step ${step} is the last there is; ${this.kept} was to be kept, ${this.sent} was sent`,
    );
    assert.deepEqual(await actualState(caller, OWNER), expectedState(step));
    return step;
  }

  /** Whatever checkpoints have failed, a key is the same in memory and from the store. */
  async #readTwice(life: Life, step: number): Promise<void> {
    const caller = life.caller();
    const { engine } = life.test.server.get(Storage);
    for (let time = 0; time < (engine === undefined ? 1 : 2); time++) {
      assert.deepEqual(await actualState(caller, OWNER), expectedState(step));
      engine?.evictAll();
    }
  }

  async live(life: Life): Promise<void> {
    const { random, scenario } = this;
    const isSaved = scenario.settings.appendonly === "no";
    let step = await this.verify(life);
    for (let turns = random.integer(20, 120); turns > 0; turns--) {
      if (random.chance(0.1)) {
        this.files.roomBytes = random.chance(0.5)
          ? random.integer(0, random.pick([200, 20_000]))
          : Infinity;
      }
      if (random.chance(0.1)) {
        await life.client.send(isSaved ? "BGSAVE" : "BGREWRITEAOF");
      }
      this.sent = step + 1;
      const commands = stepCommands(OWNER, step + 1).map((words) =>
        words.join(" ")
      );
      let reply = await life.client.send(...commands);
      for (let i = 0; reply === "" && life.fatal === "" && i < 1000; i++) {
        if (life.client.isClosed) break;
        reply = await life.client.receive();
      }
      if (life.fatal !== "") return;
      if (life.client.isClosed) {
        // The write that met the full disk has run, and gets no reply.
        life.client = life.test.connect();
        step++;
      } else if (reply.includes(DONE)) {
        step++;
        if (!isSaved) this.kept = step;
      } else {
        assert.match(reply, /-MISCONF/);
        this.refused++;
      }
      if (isSaved) {
        if (await life.client.send("SAVE") === "+OK\r\n") this.kept = step;
        else this.refused++;
      }
      if (random.chance(0.1)) await this.#readTwice(life, step);
      await life.cron();
    }
  }
}

/** Runs with errors that nobody catches: they are how a server ends here. */
async function allowingEnds(run: () => Promise<void>): Promise<void> {
  const listener = (event: ErrorEvent | PromiseRejectionEvent) =>
    event.preventDefault();
  globalThis.addEventListener("error", listener);
  globalThis.addEventListener("unhandledrejection", listener);
  try {
    await run();
  } finally {
    globalThis.removeEventListener("error", listener);
    globalThis.removeEventListener("unhandledrejection", listener);
  }
}

for (const scenario of SCENARIOS) {
  Deno.test(`a disk that is full now and then loses nothing (${scenario.name})`, async () => {
    const first = testSeed();
    let refused = 0;
    for (let seed = first; seed < first + RUNS; seed++) {
      const run = new Run(scenario, seed);
      await allowingEnds(() => run.run()).catch((error) => {
        throw new Error(`AIKV_TEST_SEED=${seed}: ${error.stack}`);
      });
      refused += run.refused;
    }
    if (scenario.settings.appendfsync !== "always") {
      assert.ok(refused > 0, `seed ${first}: nothing was ever refused`);
    }
  });
}
