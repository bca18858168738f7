/** Copies users and settings to all nodes of the new side, and saves them there. */

import { toText } from "../../base/byte_string.ts";
import { addressText, type Endpoint } from "../common/address.ts";
import { asServerError, Server, ServerError } from "../common/server.ts";
import {
  factsOf,
  hasCatalog,
  savingCommands,
  type ServerFacts,
} from "./facts.ts";
import {
  atCutover,
  cutoverProblem,
  type Finding,
  type Fix,
  type Found,
  obstacles,
} from "./finding.ts";
import type { Move } from "./parts.ts";
import { checkUsers } from "./permissions.ts";
import { checkSettings } from "./settings.ts";

/** The nodes of the new side. */
export interface NewSide {
  /** Those of one master. */
  readonly facts: ServerFacts;
  readonly masters: readonly Endpoint[];
  readonly replicas: readonly Endpoint[];
}

/** A standalone server and its replicas, which are taken to have the same log-in. */
export function sideOfServer(endpoint: Endpoint, facts: ServerFacts): NewSide {
  const replicas = facts.info.replicas.map((one) => ({ ...endpoint, ...one }));
  return { facts, masters: [endpoint], replicas };
}

/** Copies the settings before replication starts. Resolves to those that could not be copied. */
export function copySettings(
  move: Move<unknown>,
  old: ServerFacts,
  side: NewSide,
): Promise<Found> {
  return applyFixes(move, side, (to) => checkSettings(old, to));
}

/**
 * Copies users and settings at the cutover, and resolves to the reason not to switch.
 * A user that was copied earlier could outlive its revocation.
 */
export async function copyAll(
  move: Move<unknown>,
  old: ServerFacts,
  side: NewSide,
): Promise<string | undefined> {
  const { options, screen } = move;
  const failures = await applyFixes(move, side, (to) => [
    ...checkUsers(old, to, options),
    ...checkSettings(old, to),
  ]);
  const problem = cutoverProblem(failures, options);
  if (problem !== undefined) return problem;
  for (const { text } of failures) screen.line(`${text} (waived)`);
}

/** Runs the fixes that a check finds for each node. Resolves to those that have failed. */
async function applyFixes(
  move: Move<unknown>,
  { facts, masters, replicas }: NewSide,
  check: (node: ServerFacts) => Found,
): Promise<Found> {
  const { options, connect, screen } = move;
  const remaining: Finding[] = [];
  const copied = new Set<string>();
  // The checks see only the masters, so these get nothing that a replica has refused.
  for (const endpoint of [...hasCatalog(facts) ? [] : replicas, ...masters]) {
    using server = new Server(endpoint, connect);
    const node = await factsOf(server).catch(asServerError);
    const isAbsent = node instanceof ServerError;
    for (const found of check(isAbsent ? facts : node)) {
      if (found.fix === undefined) continue;
      const { text, fix: { command, risk } } = found;
      if (obstacles([found], options).length > 0) {
        remaining.push({ ...found, text: `${addressText(endpoint)}: ${text}` });
        continue;
      }
      const error = isAbsent
        ? node
        : await runFix(server, node, found.fix, options.waived.has(risk))
          .catch(asServerError);
      if (error === undefined) copied.add(toText(command[2]));
      else remaining.push(...atCutover(risk, `${text}. ${error.message}`));
    }
    if (obstacles(remaining, options).length > 0) break;
  }
  if (copied.size > 0) screen.line(`Copied: ${[...copied].join(", ")}`);
  return remaining;
}

async function runFix(
  server: Server,
  node: ServerFacts,
  { command, risk }: Fix,
  isWaived: boolean,
): Promise<void> {
  const saving = savingCommands(node, risk === "users") ?? [];
  // Saving comes first too, since a later run would not notice a change that is only in memory.
  for (const one of [...isWaived ? [] : saving, command, ...saving]) {
    await server.callIdempotent(...one);
  }
}
