/**
 * The admission rules of a server, in the order in which they are checked. The fast lane
 * checks none of them, so a rule that is in force may close it for the commands that it concerns.
 */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Services } from "../../framework/services.ts";
import {
  type AdmissionRule,
  type LaneUser,
  PHASES,
  type ScriptRights,
  type Verdict,
} from "./admission_rule.ts";

type AnyCheck = (
  client: Client,
  entry: CommandEntry,
  script: ScriptRights,
) => Verdict;

/** A check of `AdmissionRule`, or a subset of one. */
type Occasion =
  | "client"
  | "ordinary"
  | "load"
  | "holdsWoken"
  | "woken"
  | "ordinaryWoken"
  | "exec"
  | "script"
  | "replayed";

/** Runs only the checks that are in force and concern a command, which it caches. */
export class Admission {
  readonly #services: Services;
  readonly #isOrdinary: (client: Client, entry: CommandEntry) => boolean;
  readonly #rules: AdmissionRule[] = [];
  #inForce: readonly AdmissionRule[] = [];
  /** One of them takes part in the load stage. */
  #loads = false;
  /** Checks by command ID, made when first needed, and dropped when a rule comes or goes. */
  #checks: Record<Occasion, AnyCheck[][]> = noChecks();

  /** @param isOrdinary one test in place of all rules that have `sparesOrdinary` */
  constructor(
    services: Services,
    isOrdinary: (client: Client, entry: CommandEntry) => boolean,
  ) {
    this.#services = services;
    this.#isOrdinary = isOrdinary;
  }

  /** Adds rules behind the others of their phases. They apply from the next `update` on. */
  add(...rules: readonly AdmissionRule[]): void {
    this.#rules.push(...rules);
    this.#rules.sort((one, other) =>
      PHASES.indexOf(one.phase) - PHASES.indexOf(other.phase)
    );
  }

  /** Asks the rules whether they are in force. */
  update(): void {
    const before = this.#inForce;
    const now = this.#rules.filter((rule) => rule.isInForce?.() !== false);
    const isSame = now.length === before.length &&
      now.every((rule, index) => rule === before[index]);
    if (isSame) return;
    this.#inForce = now;
    this.#loads = now.some((rule) => rule.load !== undefined);
    this.#checks = noChecks();
  }

  /** The names of the rules that have come into force or ended since `update`. Tests expect none. */
  staleRules(): string[] {
    return this.#rules.filter((rule) =>
      (rule.isInForce?.() !== false) !== this.#inForce.includes(rule)
    ).map(({ name }) => name);
  }

  /** For whom the rules in force keep a command out of the fast lane. */
  closesLane(entry: CommandEntry): LaneUser | undefined {
    let closed: LaneUser | undefined = undefined;
    for (const { closesLane, concerns } of this.#inForce) {
      if (closesLane === undefined || concerns?.(entry) === false) continue;
      if (closed !== "scripts") closed = closesLane;
    }
    return closed;
  }

  /** The verdict on the command in the current frame, before it runs or is queued. */
  forClient(client: Client, entry: CommandEntry): Verdict {
    const checks = this.#isOrdinary(client, entry)
      ? this.#checks.ordinary[entry.id] ??= this.#checksOf("ordinary", entry)
      : this.#checks.client[entry.id] ??= this.#checksOf("client", entry);
    return checks.length === 0
      ? undefined
      : firstVerdict(checks, client, entry, NO_SCRIPT);
  }

  /** The verdict on an admitted command that is about to run, and needs its keys now. */
  forLoad(client: Client, entry: CommandEntry): Verdict {
    if (!this.#loads) return undefined;
    const checks = this.#checks.load[entry.id] ??= this.#checksOf(
      "load",
      entry,
    );
    return firstVerdict(checks, client, entry, NO_SCRIPT);
  }

  /** Whether a blocked command must stay blocked for now, although its key is ready. */
  holdsWoken(client: Client, entry: CommandEntry): boolean {
    const checks = this.#checks.holdsWoken[entry.id] ??= this.#checksOf(
      "holdsWoken",
      entry,
    );
    return firstVerdict(checks, client, entry, NO_SCRIPT) !== undefined;
  }

  /** The verdict on a command that has been blocked: its user may have lost permissions. */
  forWoken(client: Client, entry: CommandEntry): Verdict {
    const checks = this.#isOrdinary(client, entry)
      ? this.#checks.ordinaryWoken[entry.id] ??= this.#checksOf(
        "ordinaryWoken",
        entry,
      )
      : this.#checks.woken[entry.id] ??= this.#checksOf("woken", entry);
    return firstVerdict(checks, client, entry, NO_SCRIPT);
  }

  /** The error if EXEC may not run a command that was queued. */
  forExec(client: Client, entry: CommandEntry): string | undefined {
    const checks = this.#checks.exec[entry.id] ??= this.#checksOf(
      "exec",
      entry,
    );
    return firstVerdict(checks, client, entry, NO_SCRIPT) as string | undefined;
  }

  /** The error if the script that a client runs may not call a command. */
  forScript(
    client: Client,
    entry: CommandEntry,
    script: ScriptRights,
  ): string | undefined {
    const checks = script.isReplay
      ? this.#checks.replayed[entry.id] ??= this.#checksOf("replayed", entry)
      : this.#checks.script[entry.id] ??= this.#checksOf("script", entry);
    return firstVerdict(checks, client, entry, script) as string | undefined;
  }

  /** The flags of a command; for EXEC, of all that it would run; for a script, those it declares. */
  flagsOf(client: Client, entry: CommandEntry): number {
    if (entry.traits.runsQueue) return client.queueFlags;
    return entry.traits.script === undefined
      ? entry.flagBits
      : this.#services.scripting!.flagsOf(entry);
  }

  #checksOf(occasion: Occasion, entry: CommandEntry): AnyCheck[] {
    return this.#inForce
      .filter((rule) => rule.concerns?.(entry) !== false)
      .flatMap((rule) => checkOf(rule, occasion) ?? []);
  }
}

function checkOf(
  rule: AdmissionRule,
  occasion: Occasion,
): AnyCheck | undefined {
  switch (occasion) {
    case "ordinary":
      return rule.sparesOrdinary ? undefined : rule.client;
    case "ordinaryWoken":
      return rule.sparesOrdinary ? undefined : rule.woken;
    case "replayed":
      return rule.phase === "request" ? rule.script : undefined;
    default:
      return rule[occasion];
  }
}

function firstVerdict(
  checks: readonly AnyCheck[],
  client: Client,
  entry: CommandEntry,
  script: ScriptRights,
): Verdict {
  for (let i = 0; i < checks.length; i++) {
    const verdict = checks[i](client, entry, script);
    if (verdict !== undefined) return verdict;
  }
  return undefined;
}

/** The argument for checks that do not concern scripts. */
const NO_SCRIPT: ScriptRights = {
  isReplay: false,
  isReadOnly: false,
  allowsOom: false,
  isOutOfMemory: false,
  hasWritten: false,
  db: 0,
  crossesSlots: false,
  slot: -1,
  mayEscape: false,
};

function noChecks(): Record<Occasion, AnyCheck[][]> {
  return {
    client: [],
    ordinary: [],
    load: [],
    holdsWoken: [],
    woken: [],
    ordinaryWoken: [],
    exec: [],
    script: [],
    replayed: [],
  };
}
