/** Takes the changes that clients make of functions and scripts to the catalog. */

import { fromBytes } from "../../../base/byte_string.ts";
import { LINK_MESSAGE_BYTES_MAX } from "../../../base/limits.ts";
import type { Call } from "../../../framework/call.ts";
import type { CodeControl } from "../../../framework/services/roles.ts";
import type { Scripting } from "../../../scripting/node/scripting.ts";
import type { Server } from "../../../server/server.ts";
import type { Links } from "../../bus/links.ts";
import type { CodeCatalog } from "../../forwarding/fan_out.ts";
import type { ClusterView } from "../../topology/view.ts";
import { fits, idOf, type Item, OVERSIZED } from "../entries.ts";
import type { Catalog } from "./catalog.ts";

/** Every node mirrors the whole store, so the code of each part is bounded. */
const PART_BYTES_MAX = 4 * 1024 * 1024;
const PART_ENTRIES_MAX = 1000;
/** Asks for libraries besides those that are named. */
const LIBRARIES = "libraries";

type CodeHost = Pick<Server, "config" | "isSettled" | "whenSettled">;

/** Dependencies of {@linkcode SharedCode}. */
export interface SharedCodeParts {
  readonly catalog: Catalog;
  readonly links: Links;
  readonly scripting: Scripting;
  isStoreWritable(): boolean;
  /** Whether this node leads its shard, and may execute writes now. */
  mayWrite(): boolean;
}

/** Records changes of code, and gives a new shard the libraries that the catalog lacks. */
export class SharedCode implements CodeCatalog, CodeControl<Call> {
  readonly #server: CodeHost;
  readonly #parts: SharedCodeParts;
  /** The leader from which this node's new shard is to take libraries. */
  #donor: string | undefined = undefined;
  #isAsking = false;
  #leadsSlots = false;

  constructor(server: CodeHost, parts: SharedCodeParts) {
    this.#server = server;
    this.#parts = parts;
    parts.links.answer(LIBRARIES, (text) => this.#others(JSON.parse(text)));
  }

  get isOn(): boolean {
    return this.#parts.catalog.isOn;
  }

  spreads(command: readonly Uint8Array[]): boolean {
    if (!this.#parts.isStoreWritable()) return false;
    const [container, name, ...args] = command.map(fromBytes);
    const part = /^script$/i.test(container) ? "scripts" : "functions";
    // Shards may have libraries of which the catalog does not know.
    if (!/^load$/i.test(name)) {
      return part === "scripts" || /^delete$/i.test(name);
    }
    // The first line of a library is longer than its name.
    const value = args.at(-1)!;
    return this.#hasRoom([{
      part,
      name: value.split("\n", 1)[0].padEnd(40),
      value,
    }]);
  }

  #hasRoom(items: readonly Item[]): boolean {
    const all = [...this.#parts.catalog.entriesOf(items[0].part), ...items];
    const values = [
      ...new Map(all.map(({ name, value }) => [name, value])).values(),
    ]
      .flatMap((value) => value || []);
    return items.every(fits) && values.length <= PART_ENTRIES_MAX &&
      values.reduce((sum, { length }) => sum + length, 0) <= PART_BYTES_MAX;
  }

  isRepeat({ client, isReplay }: Call, name: string): boolean {
    return !isReplay && client.origin === undefined &&
      this.#parts.catalog.adopted.delete(name);
  }

  shareLibraries(call: Call, names: readonly string[], isFlush = false): void {
    const { catalog } = this.#parts;
    const part = "functions";
    const flushed = isFlush
      ? catalog.entriesOf(part).filter(({ value }) => value !== null)
      : [];
    const items = [...new Set([...names, ...flushed.map(({ name }) => name)])]
      .map((name): Item => ({
        part,
        name,
        value: catalog.parts[part].valueOf(name) ?? null,
      }))
      .filter((item) => this.#isShared(call, item));
    if (items.length === 0) return;
    for (const { name } of items) catalog.adopted.delete(name);
    const hasRoom = this.#hasRoom(items);
    this.#publish(
      call,
      hasRoom
        ? items
        : items.map((one) => ({ ...one, value: one.value && OVERSIZED })),
    );
  }

  shareScript(call: Call, name: string, value: string | null): void {
    const item: Item = { part: "scripts", name, value };
    if (!this.#isShared(call, item)) return;
    const isNeeded = value === null ||
      !this.#parts.catalog.isCurrent(idOf(item)) && this.#hasRoom([item]);
    if (isNeeded) this.#publish(call, [item]);
  }

  #isShared({ client, isReplay }: Call, item: Item): boolean {
    const isForwarded = client.origin !== undefined;
    // A broadcast waits only for the shards, so an entry from another node could undo a later change.
    if (isReplay || isForwarded && !this.#leadsSlots) return false;
    const { catalog } = this.#parts;
    return catalog.isOn &&
        (isForwarded || this.#server.config.values.clusterForward) ||
      catalog.copy.get(idOf(item)) !== undefined;
  }

  /** A node that has not confirmed the code gets it later, so that is no error. */
  #publish({ client }: Call, items: readonly Item[]): void {
    client.port.holdReplies(this.#parts.catalog.publish(items).then(() => {}));
  }

  /** A shard takes libraries when it joins a cluster, and again with its first slots. */
  follow(view: ClusterView, before: ClusterView): void {
    this.#leadsSlots = view.isMaster && view.myShard.slotCount > 0;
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
  }

  async #inherit(donor: string): Promise<void> {
    const { catalog, links, mayWrite } = this.#parts;
    const { libraries } = this.#parts.scripting;
    const known = (): string[] =>
      [
        ...libraries.all(),
        ...catalog.entriesOf("functions").filter(({ value }) =>
          value !== OVERSIZED
        ),
      ]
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
    for (const { name, code } of this.#parts.scripting.libraries.all()) {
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
