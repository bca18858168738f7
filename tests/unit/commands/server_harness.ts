/**
 * A whole server in this process: real connections, commands and key space,
 * but sockets that are arrays and a clock that moves when told to.
 */

import { searchModule } from "../../_support/search_core.ts";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import type { Files } from "../../../src/base/interfaces.ts";
import { Config } from "../../../src/config/mod.ts";
import { Core } from "../../../src/core/mod.ts";
import type { Sink } from "../../../src/effects/mod.ts";
import { collectingLog } from "../../_support/log.ts";
import { chosenTierOptions } from "../../_support/server.ts";
import { leaveStartDirectory } from "../../_support/temporary.ts";
import { DenoFiles } from "../../../src/platform/deno/files.ts";
import type { Server, Subsystem } from "../../../src/server/server.ts";
import { MemoryNetwork } from "./memory_network.ts";
import {
  commandTable,
  optionTable,
  SUBSYSTEMS,
} from "../../../src/composition/mod.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";
import { PERSISTENCE } from "../../../src/persistence/subsystem.ts";
import { ClientChecks } from "../../../src/server/clients/client_checks.ts";
import { assemble } from "../../../src/server/assembly.ts";
import { TYPE_TABLE } from "../../../src/types/derived.ts";
import { watchAdmission } from "../../_support/admission.ts";

/** What one outermost command, transaction or script propagated. */
export interface Batch {
  readonly isTransaction: boolean;
  /** `database command`, arguments joined by spaces. */
  readonly effects: readonly string[];
}

/** A socket whose other end is the test. */
export class TestStream {
  readonly descriptor = 0;
  readonly isUnix = false;
  readonly isLoopback = true;
  readonly localAddress = "127.0.0.1:6379";
  isClosed = false;
  /** Writing does not end: the peer reads nothing. */
  isStuck = false;
  /** Bytes that one write takes. */
  takesAtMost = Infinity;
  written = "";
  #input: Uint8Array[] = [];
  #reader: (() => void) | undefined;
  #stuckWrite: (() => void) | undefined;

  constructor(readonly remoteAddress: string) {}

  /** Gives the server bytes; an empty array is the end of the stream. */
  push(bytes: Uint8Array): void {
    this.#input.push(bytes);
    this.#reader?.();
  }

  /** Bytes the server has not taken. */
  get unreadBytes(): number {
    return this.#input.reduce((sum, piece) => sum + piece.length, 0);
  }

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve) => {
      const take = () => {
        const piece = this.#input.shift();
        if (piece === undefined) return;
        this.#reader = undefined;
        const taken = piece.subarray(0, bytes.length);
        bytes.set(taken);
        if (taken.length < piece.length) {
          this.#input.unshift(piece.subarray(taken.length));
        }
        resolve(taken.length);
      };
      this.#reader = take;
      take();
    });
  }

  write(bytes: Uint8Array): Promise<number> {
    if (this.isStuck) {
      return new Promise((resolve) => {
        this.#stuckWrite = () => resolve(this.write(bytes));
      });
    }
    const taken = bytes.subarray(0, this.takesAtMost);
    this.written += fromBytes(taken);
    return Promise.resolve(taken.length);
  }

  /** The peer reads again. */
  unstick(): void {
    this.isStuck = false;
    this.#stuckWrite?.();
    this.#stuckWrite = undefined;
  }

  close(): void {
    this.isClosed = true;
  }
}

type OptionNameOf = Parameters<Config["assign"]>[0];

const modules = new Map<string, WebAssembly.Module>();

async function moduleOf(build: string): Promise<WebAssembly.Module> {
  if (!modules.has(build)) {
    const url = new URL(`../../../wasm/${build}.wasm`, import.meta.url);
    modules.set(build, new WebAssembly.Module(await Deno.readFile(url)));
  }
  return modules.get(build)!;
}

/** Lets everything that is due happen. */
function settle(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 0));
}

/** A client of a {@linkcode TestServer}. */
export class TestClient {
  readonly stream: TestStream;

  constructor(stream: TestStream) {
    this.stream = stream;
  }

  get isClosed(): boolean {
    return this.stream.isClosed;
  }

  /** Sends commands, words separated by blanks, in one piece; the replies as sent. */
  async send(...commands: string[]): Promise<string> {
    const text = commands.map((command) => {
      const words = command.split(" ");
      return `*${words.length}\r\n` +
        words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
    }).join("");
    return await this.sendRaw(text);
  }

  async sendRaw(text: string): Promise<string> {
    this.stream.push(toBytes(text));
    return await this.receive();
  }

  /** What has arrived since the last look. */
  async receive(): Promise<string> {
    // Long input is read in pieces, with a look at other clients in between.
    let unread: number;
    do {
      unread = this.stream.unreadBytes;
      await settle();
      await settle();
    } while (this.stream.unreadBytes < unread);
    const { written } = this.stream;
    this.stream.written = "";
    return written;
  }

  /** Ends the connection from this side. */
  async hangUp(): Promise<void> {
    this.stream.push(new Uint8Array(0));
    await settle();
  }
}

export class TestServer {
  readonly server: Server;
  readonly log: string[] = [];
  readonly batches: Batch[] = [];
  readonly network = new MemoryNetwork();
  nowMs = 1_700_000_000_000;
  heapUsedBytes = 0;
  mainThreadCpuSeconds = { user: 1, system: 0.25 };
  blocksRead = 0;
  #nextPort = 40_000;
  #clientChecks: ClientChecks | undefined;

  constructor(
    core: Core,
    settings: Readonly<Record<string, string>>,
    files: Files,
    subsystems: readonly Subsystem[] = SUBSYSTEMS,
  ) {
    const config = new Config({
      files,
      log: () => {},
      temporarySuffix: () => "",
    }, optionTable(subsystems));
    for (const [name, value] of Object.entries(settings)) {
      config.assign(name as OptionNameOf, [value]);
    }
    const note = (message: string) => void this.log.push(message);
    const parts = {
      core,
      config,
      files,
      network: this.network,
      table: commandTable([], subsystems),
      log: collectingLog(note),
      clock: {
        nowMs: () => this.nowMs,
        monotonicMs: () => this.nowMs,
        advance: (durationMs: number) => void (this.nowMs += durationMs),
      },
      random: { fill: () => {}, fraction: () => 0 },
      process: {
        heapLimitBytes: () => 4 * 1024 ** 3,
        heapUsedBytes: () => this.heapUsedBytes,
        collectGarbage: () => {},
        residentBytes: () => 0,
        cpuSeconds: () => ({ user: 1.25, system: 0.25 }),
        mainThreadCpuSeconds: () => this.mainThreadCpuSeconds,
        blocksRead: () => this.blocksRead,
        totalSystemMemoryBytes: () => 8 * 1024 ** 3,
        memoryLimitBytes: () => 8 * 1024 ** 3,
      },
      lifecycle: {},
      compileModule: searchModule,
      afterWaitingEvents: (callback: () => void) => {
        setTimeout(callback, 0);
      },
    };
    this.server = assemble(
      parts as unknown as Parameters<typeof assemble>[0],
      TYPE_TABLE,
      subsystems,
    );
    // It begins without data, unless the test loads some.
    if (subsystems.includes(PERSISTENCE)) {
      this.server.get(Storage).appendOnly.control.noteLoaded();
    }
    this.server.effects.subscribe(this.#sink);
  }

  readonly #sink: Sink = {
    audience: "replicas",
    append: ({ isTransaction, effects }) => {
      const texts = [...effects()].map(({ db, resp }) =>
        `${db} ${words(fromBytes(resp))}`
      );
      this.batches.push({ isTransaction, effects: texts });
    },
    missed: () => {
      throw new Error("effects were lost");
    },
  };

  /** Nothing is propagated any more: as a server without replicas. */
  stopRecording(): void {
    this.server.effects.unsubscribe(this.#sink);
  }

  /**
   * @param settings options of the configuration, by name
   * @param build which core: the one with checks, or the one that is served with
   */
  static async start(
    settings: Readonly<Record<string, string>> = {},
    files: Files = new DenoFiles(),
    build: "aikv_invariants" | "aikv" = "aikv_invariants",
    subsystems: readonly Subsystem[] = SUBSYSTEMS,
  ): Promise<TestServer> {
    await leaveStartDirectory();
    const core = await Core.start(
      await moduleOf(build),
      16,
      new Uint8Array(24),
      settings["cluster-enabled"] === "yes",
    );
    const tier = { "first-tier-size": "0", ...chosenTierOptions() };
    const test = new TestServer(
      core,
      { appendonly: "no", ...tier, ...settings },
      files,
      subsystems,
    );
    if (build === "aikv_invariants") watchAdmission(test.server);
    return test;
  }

  connect(): TestClient {
    const stream = new TestStream(`127.0.0.1:${this.#nextPort++}`);
    this.server.clients.accept(stream);
    return new TestClient(stream);
  }

  /** Moves the clock, as the cron notices. */
  async elapse(ms: number): Promise<void> {
    this.nowMs += ms;
    this.server.turns.tick();
    await settle();
  }

  /** Has every connection looked at, as the cron does. */
  cron(): void {
    this.#clientChecks ??= new ClientChecks(this.server);
    this.#clientChecks.run(1);
  }

  /** What was propagated since the last look. */
  takeBatches(): Batch[] {
    return this.batches.splice(0);
  }
}

/** `*2\r\n$3\r\nGET\r\n$1\r\na\r\n` to `GET a`; for arguments without line ends. */
function words(resp: string): string {
  return resp.split("\r\n").filter((_, index) => index > 0 && index % 2 === 0)
    .join(" ");
}
