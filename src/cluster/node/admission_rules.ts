/** The admission rules that a server gets when it joins a cluster. */

import {
  type AdmissionRule,
  both,
} from "../../server/execution/admission_rule.ts";
import type { ClusterNode } from "./cluster_node.ts";
import { idOf } from "../catalog/entries.ts";
import { WaitQueue } from "../../framework/wait.ts";
import { DEFAULT_USER, userWithRights } from "../../acl/mod.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";

const BEHIND = "CLUSTERDOWN This node has not read the cluster's users yet";

/** Rules about the cluster's catalog (decision 0035). */
export function catalogRules(
  { server, catalog, forwarding, routing, settings, shard }: ClusterNode,
): AdmissionRule[] {
  const { access, core } = server;
  const callers = new WaitQueue("work");
  catalog.onReady = () => {
    forwarding.renewIdentities();
    if (!catalog.isBehind || !shard.isLeading) callers.resumeAll();
  };
  return [
    {
      // A script that sets the password on each node in turn finds it set on all but the first.
      name: "login by the password that is being set",
      phase: "arrival",
      concerns: ({ traits }) => traits.keeps?.what === "settings",
      client: (client) => {
        const args = new FrameArguments(core, 0);
        const isRepeated = access.mustLogIn(client) && args.length === 4 &&
          args.equals(1, "set") && args.equals(2, "requirepass") &&
          settings.covers(client);
        if (isRepeated) access.logIn(client, DEFAULT_USER, args.text(3));
        return undefined;
      },
    },
    {
      // Without the store, its own shard serves nothing, so only forwarding could reveal data.
      name: "catalog that has not been read",
      phase: "routing",
      concerns: ({ traits, firstKey, spec }) =>
        firstKey > 0 || spec.keys !== undefined ||
        traits.scope === "cluster" && spec.group !== "cluster",
      client: (client) =>
        !catalog.isCaughtUp && routing.view.nodes.size > 1 &&
          routing.seesOneServer(client)
          ? BEHIND
          : undefined,
    },
    {
      // The client's node reports new permissions too, but that may be cut off or come too late.
      name: "permissions of a forwarded client that was blocked",
      phase: "request",
      woken: (client, entry) => {
        const { origin, user } = client;
        if (origin === undefined) return undefined;
        const id = idOf({ part: "users", name: user.name });
        if (catalog.copy.get(id) === undefined) return undefined;
        client.user = access.users.get(user.name) ??
          userWithRights(user.name, "-@all", access.users.context);
        const refusal = access.refusal(client, entry);
        client.user = user;
        return refusal;
      },
    },
    {
      name: "functions that a new leader has not loaded",
      phase: "throttle",
      concerns: ({ traits }) => traits.script === "function",
      client: () => {
        const isBehind = catalog.isBehind && shard.isLeading &&
          server.pause.mode === undefined;
        if (isBehind) catalog.resume();
        return isBehind ? callers : undefined;
      },
    },
  ];
}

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
      // The fast lane stays open, because its commands do not leave this node.
      name: "subscriptions that other nodes do not know",
      phase: "routing",
      isInForce: isForwarding,
      concerns: ({ traits }) => !traits.isForSubscribers,
      client: (client) => events.obstacleFor(client),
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
          ? routing.formatError ?? health.outageError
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
