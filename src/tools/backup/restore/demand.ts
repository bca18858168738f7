/** The demands that the keys of a restore make on one master, and whether it meets them. */

import { PAYLOAD_COPIES_MAX } from "../../../base/limits.ts";
import type { Info } from "../../common/server.ts";
import { megabytes } from "../../common/words.ts";
import {
  clientBytesMax,
  type Command,
  PAYLOAD_BYTES_MIN,
} from "../../common/cluster/target_limits.ts";
import { payloadKind, type SnapshotKey } from "../../follow/mod.ts";
import { keyText } from "../words.ts";
import { overheadBytes } from "./inventory.ts";

/** The length and the line ends of an argument in RESP, at most. */
const FRAMING_BYTES = 16;
/** Longer arguments are data, which a sample of a command does without. */
const SAMPLE_BYTES_MAX = 64 * 1024;
/** The memory for the restore's own connection, and for hash tables while they grow. */
const SLACK_BYTES = 1024 * 1024;
const SLACK_SHARE = 0.03;
/** The query buffer grows by half, and keeps the size of its longest command for seconds. */
const QUERY_FACTOR = 1.5;
/** The share of `lsm-max-disk` that live data may take. */
const LIVE_DISK_SHARE = 0.85;

/** The greatest of some sizes, and the key that has it. */
class Peak {
  bytes = 0;
  key = "";

  note(bytes: number, name: Uint8Array): void {
    if (bytes > this.bytes) [this.bytes, this.key] = [bytes, keyText(name)];
  }
}

/** `123mb`, as `CONFIG SET` takes it. */
function settingText(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)}mb`;
}

/** The tally of a dry run. */
export class Demand {
  /** Estimates of the keys' `used_memory`, and of their size in SSTables. */
  memoryBytes = 0;
  diskBytes = 0;
  readonly databases = new Set<number>();
  /** One call of each command. */
  readonly samples = new Map<string, Command>();
  /** A short payload of each kind, with its key. */
  readonly payloads = new Map<string, readonly [Uint8Array, Uint8Array]>();
  readonly #argument = new Peak();
  readonly #command = new Peak();
  readonly #chunked = new Peak();

  /** Adds a key, or a piece of one, with the commands that write it. */
  add(key: SnapshotKey, commands: readonly Command[]): void {
    const { db, name, payload, chunkedBytes } = key;
    this.databases.add(db);
    for (const command of commands) this.#addCommand(name, command);
    this.#chunked.note(chunkedBytes, name);
    if (payload === undefined) return;
    const kind = payloadKind(payload);
    if (
      2 * payload.length < (this.payloads.get(kind)?.[1].length ?? Infinity)
    ) {
      this.payloads.set(kind, [name.slice(), payload.slice()]);
    }
  }

  #addCommand(name: Uint8Array, command: Command): void {
    let bytes = 0;
    for (const { length } of command) {
      this.#argument.note(length, name);
      bytes += length + FRAMING_BYTES;
    }
    this.#command.note(bytes, name);
    // Permissions can differ by subcommand.
    const kind = command[0] === "XGROUP"
      ? `XGROUP ${command[1]}`
      : command[0] as string;
    if (this.samples.has(kind)) return;
    this.samples.set(
      kind,
      command.map((part) => part.slice(0, SAMPLE_BYTES_MAX)),
    );
  }

  /** The limits of a server that certainly refuse a key. Each text continues its name. */
  exceededLimits(
    settings: ReadonlyMap<string, string>,
  ): string[] {
    const limits = [
      ["proto-max-bulk-len", 512 * 2 ** 20, this.#argument],
      ["client-query-buffer-limit", 2 ** 30, this.#command],
    ] as const;
    const problems = limits
      .filter(([option, usual, { bytes }]) =>
        bytes > Number(settings.get(option) ?? usual)
      )
      .map(([option, , { bytes, key }]) =>
        `needs a ${option} of ${
          settingText(bytes + SLACK_BYTES)
        } for the key ${key}.`
      );
    const queryBytes = QUERY_FACTOR * this.#command.bytes;
    if (queryBytes > clientBytesMax(settings)) {
      problems.push(
        `needs a maxmemory-clients of ${
          settingText(queryBytes + SLACK_BYTES)
        } for the key ${this.#command.key}.`,
      );
    }
    return problems;
  }

  /** The limits that may refuse a key, on a server that hides its settings. Each text continues its name. */
  unknownLimits(): string[] {
    const { bytes, key } = this.#argument;
    return bytes <= PAYLOAD_BYTES_MIN ? [] : [
      `refuses CONFIG GET, and may lack a proto-max-bulk-len of ${
        settingText(bytes)
      } for the key ${key}.`,
    ];
  }

  /** The memory or disk space that an emptied server lacks, by estimate. Each text continues its name. */
  shortages(info: Info): string[] {
    const { isLsm } = info;
    const dataBytes =
      Math.max(this.memoryBytes, this.#chunked.bytes) * (1 + SLACK_SHARE) +
      SLACK_BYTES + QUERY_FACTOR * this.#command.bytes + overheadBytes(info);
    const maxmemory = info.number("maxmemory");
    const memoryLimit = info.number("aikv_maxmemory_effective") || maxmemory;
    const residentBytes = isLsm ? Math.min(dataBytes, memoryLimit) : dataBytes;
    const needs = [
      isLsm
        ? [
          "an lsm-max-disk",
          (this.diskBytes * (1 + SLACK_SHARE) + this.#chunked.bytes) /
          LIVE_DISK_SHARE,
          info.number("lsm_max_disk_bytes"),
        ] as const
        : [
          memoryLimit === maxmemory ? "a maxmemory" : "memory for data",
          dataBytes,
          memoryLimit,
        ] as const,
      [
        `for decoding the key ${this.#chunked.key} a system memory`,
        this.#chunked.bytes &&
        residentBytes + PAYLOAD_COPIES_MAX * this.#chunked.bytes,
        info.number("aikv_system_memory_limit"),
      ] as const,
    ];
    return needs.filter(([, needed, limit]) => limit !== 0 && needed > limit)
      .map(([what, needed, limit]) =>
        `needs ${what} of about ${settingText(needed)}, and has ${
          megabytes(limit)
        }.`
      );
  }
}
