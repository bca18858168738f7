/**
 * Forms of the data that a reader says it wants. A Valkey does so by its version. A
 * program that copies data to a third server does so by a capability, such as
 * `REPLCONF capa form:redis-8.8`, which holds for its snapshot and for DUMP.
 */

import type { RdbForm } from "../../persistence/mod.ts";
import type { ReplicaTraits } from "./replica.ts";

const FORMS: readonly RdbForm[] = [
  "redis-7.0",
  "redis-7.4",
  "redis-8.8",
  "valkey-9.0",
];

/** The capability that asks for a form. */
export function formCapability(form: RdbForm): string {
  return `form:${form}`;
}

/** The form that a client has asked for by its capability, if any. */
export function requestedForm(traits: ReplicaTraits): RdbForm | undefined {
  if (traits.capabilities.size === 0) return undefined;
  return FORMS.find((form) => traits.capabilities.has(formCapability(form)));
}

/** The form that a replica says it reads; undefined for a Redis, which does not say. */
export function declaredForm(traits: ReplicaTraits): RdbForm | undefined {
  const requested = requestedForm(traits);
  if (requested !== undefined || traits.version === "") return requested;
  // Without a port it is a program, whose version is not that of its target.
  const isValkey9 = parseInt(traits.version) >= 9 && traits.listeningPort !== 0;
  return isValkey9 ? "valkey-9.0" : "redis-7.0";
}

/** Whether readers of one form know the commands that came with another. */
export function knowsCommandsOf(own: RdbForm, other: RdbForm): boolean {
  // Valkey 9 has the commands for fields that expire.
  const level = FORMS.indexOf(own === "valkey-9.0" ? "redis-7.4" : own);
  return other !== "aikv" && level >= FORMS.indexOf(other);
}
