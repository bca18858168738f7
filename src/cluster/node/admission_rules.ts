/** The admission rules that a server gets when it joins a cluster. */

import {
  type AdmissionRule,
  both,
} from "../../server/execution/admission_rule.ts";
import type { ClusterNode } from "./cluster_node.ts";
import { DOWN } from "./routing.ts";

/** Rules about the node that serves a command's keys. */
export function routingRules(
  { server, routing, forwarding, events }: ClusterNode,
): AdmissionRule[] {
  const isForwarding = (): boolean => server.config.values.clusterForward;
  return [
    {
      name: "keys of another node",
      phase: "routing",
      isInForce: () => !isForwarding(),
      ...both((client, entry) => routing.refusal(client, entry)),
    },
    {
      name: "keys of another shard",
      phase: "routing",
      isInForce: isForwarding,
      concerns: ({ traits }) => traits.shardChannels !== "subscribes",
      ...both((client, entry) => forwarding.verdict(client, entry)),
    },
    {
      name: "channels of another shard",
      phase: "routing",
      isInForce: isForwarding,
      concerns: ({ traits }) => traits.shardChannels === "subscribes",
      ...both((client, entry) => {
        const verdict = forwarding.verdict(client, entry);
        return !client.inMulti && events.covers(client) ? undefined : verdict;
      }),
    },
    {
      name: "keys that a script does not find here",
      phase: "routing",
      script: (client, entry, script) =>
        routing.scriptRefusal(client, entry, script),
    },
  ];
}

/** Rules about commands that run on this node, but may have to wait. */
export function waitingRules(
  { server, routing, forwarding, health, transactions }: ClusterNode,
): AdmissionRule[] {
  const { admission, pause } = server;
  const { guard, holds } = routing;
  const { openTrial } = transactions;
  return [
    {
      name: "open trial of a cross-shard transaction",
      phase: "arrival",
      client: () => openTrial.obstacle(),
    },
    {
      name: "forwarded commands without a reply",
      phase: "ordering",
      client: (client) => client.forwarded?.isBusy ? forwarding : undefined,
    },
    {
      // A command that the pause would hold up is refused instead.
      name: "outage of the shard",
      phase: "ordering",
      isInForce: () => pause.mode !== undefined,
      client: (client, entry) =>
        health.isOutage &&
          pause.holdsUp(client, admission.flagsOf(client, entry))
          ? routing.formatError ?? DOWN
          : undefined,
    },
    {
      name: "slots that are changing owner",
      phase: "locks",
      load: (client, entry) =>
        holds.isAny && routing.isHeldUp(client, entry) ? holds : undefined,
      holdsWoken: (_client, entry) =>
        holds.isAny && routing.isWokenHeldUp(entry) ? holds : undefined,
    },
    {
      name: "slots that a cross-shard transaction has locked",
      phase: "locks",
      load: (client, entry) =>
        guard.isAny && routing.isLocked(client, entry)
          ? guard.refusal(client) ?? guard
          : undefined,
      holdsWoken: (client, entry) =>
        guard.isAny && routing.isLocked(client, entry) ? guard : undefined,
    },
  ];
}
