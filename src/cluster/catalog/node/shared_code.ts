/** Functions and scripts in the catalog. Unlike users and options, they have other ways to spread. */

import { fromBytes, lowerCase } from "../../../base/byte_string.ts";
import { LINK_MESSAGE_BYTES_MAX } from "../../../base/limits.ts";
import { bulkOf } from "../../../base/resp/replies.ts";
import { within } from "../../../base/sleep.ts";
import { Scripting } from "../../../scripting/node/scripting.ts";
import type { Server } from "../../../server/server.ts";
import type { Links } from "../../bus/links.ts";
import type { CodeCatalog } from "../../forwarding/divided.ts";
import type { ClusterView } from "../../topology/view.ts";
import type { Item } from "../entries.ts";
import { Catalog } from "./catalog.ts";
import { decodePayload } from "../../../scripting/mod.ts";

/** Every node mirrors the whole store, so the code of each part is bounded. */
const PART_BYTES_MAX = 4 * 1024 * 1024;
const PART_ENTRIES_MAX = 1000;
/** After so long, the command is sent to each shard instead. */
const WAIT_MS_MAX = 12_000;
/** Asks for libraries besides those that are named. */
const LIBRARIES = "libraries";

/** Dependencies of {@linkcode SharedCode}. */
export interface SharedCodeParts {
  readonly catalog: Catalog;
  readonly links: Links;
  isStoreWritable(): boolean;
  /** Whether this node leads its shard, and may execute writes now. */
  mayWrite(): boolean;
}

/** Records changes of code, and gives a new shard the libraries that the catalog lacks. */
export class SharedCode implements CodeCatalog {
  readonly #server: Server;
  readonly #parts: SharedCodeParts;
  /** The count of changes of this node's libraries at the last look. */
  #changeCount = 0;
  /** The leader from which this node's new shard is to take libraries. */
  #donor: string | undefined = undefined;
  #isAsking = false;

  constructor(server: Server, parts: SharedCodeParts) {
    this.#server = server;
    this.#parts = parts;
    parts.links.answer(LIBRARIES, (text) => this.#others(JSON.parse(text)));
  }

  get isOn(): boolean {
    return this.#parts.catalog.isOn && this.#parts.isStoreWritable();
  }

  async record(
    command: readonly Uint8Array[],
    reply: Uint8Array,
  ): Promise<boolean> {
    const { catalog } = this.#parts;
    const [container, name, ...args] = command.map(fromBytes);
    const part = /^script$/i.test(container) ? "scripts" : "functions";
    const entries = catalog.entriesOf(part);
    if (part === "scripts" && lowerCase(name) === "flush") {
      await within(catalog.withdraw(entries), WAIT_MS_MAX, undefined);
      return false;
    }
    const items = this.#itemsOf(part, lowerCase(name), args, command, reply);
    const all = [
      ...new Map([...entries, ...items].map((one) => [one.name, one])).values(),
    ];
    const fits = all.length <= PART_ENTRIES_MAX && items.every(Catalog.fits) &&
      all.reduce((sum, { value }) => sum + (value?.length ?? 0), 0) <=
        PART_BYTES_MAX;
    if (!fits) return false;
    let isWanted = true;
    const silent = await within(
      catalog.publish(items, () => isWanted),
      WAIT_MS_MAX,
      "",
    );
    isWanted = false;
    // Shards may have libraries of which the catalog does not know.
    return silent === undefined && lowerCase(name) !== "flush";
  }

  #itemsOf(
    part: "scripts" | "functions",
    name: string,
    args: readonly string[],
    command: readonly Uint8Array[],
    reply: Uint8Array,
  ): Item[] {
    if (name === "load") {
      return [{ part, name: fromBytes(bulkOf(reply)!), value: args.at(-1)! }];
    }
    if (name === "delete") return [{ part, name: args[0], value: null }];
    const values = new Map<string, string | null>();
    if (name === "flush" || lowerCase(args[1] ?? "") === "flush") {
      const { libraries } = this.#server.get(Scripting);
      const known = [
        ...this.#parts.catalog.entriesOf(part),
        ...libraries.all(),
      ];
      for (const { name } of known) values.set(name, null);
    }
    if (name === "restore") {
      decodePayload(this.#server.core, command[2], (code) => {
        const text = fromBytes(code);
        values.set(/^.*?\bname="?(\w+)/i.exec(text)![1], text);
        return undefined;
      });
    }
    return [...values].map(([name, value]) => ({ part, name, value }));
  }

  /** A shard takes libraries when it joins a cluster, and again with its first slots. */
  follow(view: ClusterView, before: ClusterView): void {
    const donorOf = ({ shards, myShard }: ClusterView): string | undefined =>
      shards.find((one) => one !== myShard && one.slotCount > 0)?.master.id;
    const isNew = view.myShard.slotCount === 0
      ? donorOf(before) === undefined
      : before.myShard.slotCount === 0 && before.myShard.id === view.myShard.id;
    if (isNew && view.isMaster) this.#donor = donorOf(view);
    else if (!view.isMaster || !view.nodes.has(this.#donor ?? "")) {
      this.#donor = undefined;
    }
    this.cron();
  }

  cron(): void {
    const { catalog, mayWrite } = this.#parts;
    if (!catalog.isOn || !mayWrite() || !this.#server.isSettled) return;
    if (this.#donor !== undefined && !this.#isAsking) {
      this.#inherit(this.#donor);
    }
    const { changeCount } = this.#server.get(Scripting).libraries;
    if (changeCount === this.#changeCount || catalog.isBehind) return;
    this.#changeCount = changeCount;
    // A library that was changed in this shard alone must not be changed back by its next leader.
    const { valueOf } = catalog.parts.functions;
    catalog.withdraw(
      catalog.entriesOf("functions")
        .filter(({ name, value }) => valueOf(name) !== value),
    );
  }

  async #inherit(donor: string): Promise<void> {
    const { catalog, links, mayWrite } = this.#parts;
    const { libraries } = this.#server.get(Scripting);
    const known = (): string[] =>
      [...libraries.all(), ...catalog.entriesOf("functions")]
        .map(({ name }) => name);
    const tried: string[] = [];
    this.#isAsking = true;
    while (this.#donor === donor) {
      const names = JSON.stringify([...known(), ...tried]);
      const text = await links.ask(donor, LIBRARIES, names).catch(() => "");
      await new Promise<void>(this.#server.whenSettled);
      // The next cron asks again.
      if (text === "" || !mayWrite() || this.#donor !== donor) break;
      const found: [name: string, code: string][] = JSON.parse(text);
      if (found.length === 0) this.#donor = undefined;
      for (const [name, code] of found) {
        tried.push(name);
        if (!known().includes(name)) catalog.parts.functions.apply(name, code);
      }
    }
    this.#isAsking = false;
  }

  /** Those of this node's other libraries that fit one message. */
  #others(known: readonly string[]): string {
    const found: [string, string][] = [];
    // A byte may take two in the message.
    let room = LINK_MESSAGE_BYTES_MAX / 2 - 1024;
    for (const { name, code } of this.#server.get(Scripting).libraries.all()) {
      if (known.includes(name)) continue;
      const pair: [string, string] = [name, fromBytes(code)];
      const { length } = JSON.stringify(pair);
      if (length >= room) continue;
      room -= length + 1;
      found.push(pair);
    }
    return JSON.stringify(found);
  }
}
