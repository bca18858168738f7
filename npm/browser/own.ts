/** The worker's part of a database in a browser: it runs the server. */

import { PoolFiles } from "../../src/platform/browser/files.ts";
import { browserPlatform } from "../../src/platform/browser/mod.ts";
import { MemorySlot, storedSlots } from "../../src/platform/browser/slots.ts";
import type { Config } from "../aikv.d.ts";
import { failure, wordsOf } from "../errors.ts";
import { Guest } from "../owner/guest.ts";
import { startOwner } from "../owner/open.ts";
import type { Owner } from "../owner/owner.ts";
import { DURABLE } from "../settings.ts";
import { Door } from "../sharing/door.ts";
import { optionsText } from "../sharing/join.ts";
import { Visit } from "../sharing/visit.ts";
import { Wire } from "../sharing/wire.ts";
import { listen, PortStream, tryLock } from "./channels.ts";
import { type Beginning, NO_SECRETS, type Report } from "./messages.ts";

/** What the worker's entry point provides. */
export interface Scope {
  readFile(path: string): Uint8Array<ArrayBuffer>;
  report(report: Report): void;
}

async function openFiles(name: string | undefined): Promise<PoolFiles> {
  try {
    return await PoolFiles.open(
      name === undefined
        ? () => Promise.resolve(new MemorySlot())
        : await storedSlots(name),
    );
  } catch (error) {
    const text = `AiKv: cannot open ${name}: ${(error as Error).message}`;
    throw failure("AIKV_NOT_STARTED", text);
  }
}

/** Serves the `open()` that has started this worker, whose end is that of the database. */
async function serveOwn(
  port: MessagePort,
  owner: Owner,
  release: () => Promise<void>,
): Promise<void> {
  const wire = new Wire(new PortStream(port));
  await wire.receive();
  wire.say(NO_SECRETS.proof);
  wire.say("welcome", "{}");
  const visit = new Visit(wire, owner);
  owner.start(async (end) => {
    await release();
    const error = end.kind === "closed" ? end.error : undefined;
    await visit.end("closed", ...error ? wordsOf(error) : []);
  });
  await visit.serve();
}

/** Resolves to the function that takes the ports of streams; undefined if it has reported why not. */
export async function own(
  { name, config, isExclusive, state }: Beginning,
  { readFile, report }: Scope,
): Promise<((port: MessagePort) => void) | undefined> {
  const unlock = name === undefined ? () => {} : await tryLock(`aikv ${name}`);
  if (unlock === undefined) return void report({ kind: "locked" });
  const door = new Door(optionsText(config));
  if (name !== undefined && !isExclusive) {
    door.onClose = await listen(name, (one) => door.admit(one, NO_SECRETS));
  }
  const files = await openFiles(name);
  const onLog = (line: string): void => report({ kind: "log", line });
  const guest = new Guest(browserPlatform(files, readFile), files, {
    config,
    onLog,
  });
  const claim = (): Promise<Config> =>
    Promise.resolve(name === undefined ? {} : DURABLE);
  const owner = await startOwner(guest, door, claim, config, state);
  const release = (): Promise<void> => files.release().finally(unlock);
  let isFirst = true;
  report({ kind: "ready" });
  return (port) => {
    if (isFirst) serveOwn(port, owner!, release);
    else door.admit(new PortStream(port), NO_SECRETS);
    isFirst = false;
  };
}
