/** Raises the durability of a database to what one of its members has asked for. */

import { neededOption } from "../../persistence/mod.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";
import { failure } from "../errors.ts";
import type { OptionTexts } from "../settings.ts";
import { AS_OPERATOR } from "./inheritance.ts";

/** The values of the log's options, from the least durable. */
const RANKS: Readonly<Record<string, readonly string[]>> = {
  "appendonly": ["no", "yes"],
  "appendfsync": ["no", "everysec", "always"],
  "no-appendfsync-on-rewrite": ["yes", "no"],
};

function raisesOf(
  { config }: Server,
  demands: OptionTexts,
): [string, string][] {
  const valueOf = (name: string): string => config.get([name])[0][1];
  if (demands.appendonly === "yes") {
    return Object.entries(RANKS).filter(([name, ranks]) =>
      ranks.indexOf(demands[name]) > ranks.indexOf(valueOf(name))
    ).map(([name]) => [name, demands[name]]);
  }
  const [own, wanted = ""] = [valueOf("save"), demands.save];
  const isCovered = wanted === "" || valueOf("appendonly") === "yes" ||
    ` ${own} `.includes(` ${wanted} `);
  return isCovered ? [] : [["save", `${own} ${wanted}`.trim()]];
}

export class Durability {
  readonly #server: Server;
  /** The directory has a log that this server has not loaded, and a new one would replace. */
  readonly #hasUnreadLog: boolean;
  #raising: Promise<void> | undefined = undefined;

  /** @param isSuccessor the last owner had the same data */
  constructor(server: Server, isSuccessor: boolean) {
    const { files, config } = server;
    this.#server = server;
    this.#hasUnreadLog = !isSuccessor &&
      !server.get(Storage).options.appendonly &&
      neededOption(files, config)?.[0] === "appendonly";
  }

  /** Undefined if the demands are met already. Rejects if they cannot be. */
  meet(demands: OptionTexts): Promise<void> | undefined {
    const raises = raisesOf(this.#server, demands);
    if (raises.length === 0) return this.#raising;
    const raising = this.#raising = this.#raise(raises);
    return raising.finally(() => {
      if (this.#raising === raising) this.#raising = undefined;
    });
  }

  async #raise(raises: [string, string][]): Promise<void> {
    const server = this.#server;
    const beginsLog = raises.some(([name]) => name === "appendonly");
    const problem = beginsLog && this.#hasUnreadLog
      ? "its owner has not loaded the log that the directory has"
      : server.config.set(raises, AS_OPERATOR);
    const storage = server.get(Storage);
    if (problem === null && (!beginsLog || await storage.awaitBase())) return;
    const options = raises.map((pair) => `'${pair.join(" ")}'`).join(", ");
    throw failure(
      "AIKV_NOT_STARTED",
      `AiKv: the database is open already, and cannot have ${options}: ${
        problem ?? "the log cannot be written"
      }`,
    );
  }
}
