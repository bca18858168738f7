/** Facts of the server's command table: which commands may change something. */

import { type Argument, type Reply, textOf } from "./resp.ts";

/**
 * Commands that only tell something, although they look as if they might do more:
 * the table has no flag that says so.
 */
const TELLING = new Set([
  ...["acl|dryrun", "acl|getuser", "acl|list", "acl|log", "acl|users"],
  ...["client|list", "config|get", "lsm|stats", "monitor", "module|list"],
  ...["latency|doctor", "latency|graph", "latency|histogram"],
  ...["latency|history", "latency|latest", "slowlog|get", "slowlog|len"],
  ...["cluster|count-failure-reports", "cluster|getslotmigrations"],
  ...["cluster|replicas", "cluster|slaves"],
  ...["function|dump", "function|list", "function|stats", "script|exists"],
]);
/** Commands that no flag and no category shows to do something. */
const DOING = new Set(["publish", "spublish"]);
/** The only word that makes a telling command forget what it tells. */
const FORGETTING = "acl|log|reset";

/** Each command is asked for once. */
export class CommandFacts {
  readonly #send: (...args: string[]) => Promise<Reply>;
  readonly #known = new Map<string, Promise<ReadonlyMap<string, boolean>>>();

  constructor(send: (...args: string[]) => Promise<Reply>) {
    this.#send = send;
  }

  /** Also true of commands that the server does not know, or does not tell of. */
  async mayWrite(args: readonly Argument[]): Promise<boolean> {
    const name = textOf(args[0]).toLowerCase();
    let asked = this.#known.get(name);
    if (asked === undefined) {
      asked = this.#ask(name);
      this.#known.set(name, asked);
      asked.catch(() => this.#known.delete(name));
    }
    const writing = await asked;
    const word = (index: number) => textOf(args[index] ?? "").toLowerCase();
    const subcommand = `${name}|${word(1)}`;
    if (`${subcommand}|${word(2)}` === FORGETTING) return true;
    return writing.get(subcommand) ?? writing.get(name) ?? true;
  }

  /** Whether the command, and each of its subcommands, may write. */
  async #ask(name: string): Promise<ReadonlyMap<string, boolean>> {
    const writing = new Map<string, boolean>();
    const note = (facts: Reply) => {
      if (!Array.isArray(facts)) return;
      writing.set(String(facts[0]), mayWrite(facts));
      if (Array.isArray(facts[9])) facts[9].forEach(note);
    };
    const reply = await this.#send("COMMAND", "INFO", name);
    if (Array.isArray(reply)) reply.forEach(note);
    return writing;
  }
}

function mayWrite(facts: readonly Reply[]): boolean {
  const name = String(facts[0]);
  const flags = new Set(facts[2] as Iterable<Reply>);
  const categories = new Set(facts[6] as Iterable<Reply>);
  if (flags.has("readonly") || TELLING.has(name) || name.endsWith("|help")) {
    return false;
  }
  return flags.has("write") || flags.has("admin") || DOING.has(name) ||
    categories.has("@scripting");
}
