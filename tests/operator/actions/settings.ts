/** Changes of users and options, by command and in files. */

import assert from "node:assert/strict";
import type { Value } from "../model/register.ts";
import type { Setting } from "../model/settings.ts";
import type { Node } from "../node.ts";
import { drawValue } from "../options.ts";
import type { Site } from "../site.ts";
import type { Port } from "../swarm.ts";
import { rulesOf } from "../users.ts";
import type { Subject } from "./action.ts";

const oneOrAll = (site: Site) =>
  site.random.pick([[site.anyNode()], site.nodes]);

const drawUser = ({ random, model }: Site): Value =>
  random.chance(0.3) ? null : model.newValue();

function spreads(site: Site, { scope }: Setting, port: Port): boolean {
  if (!site.isCluster) return false;
  return scope === "cluster" || scope === "machine" && port === "shared";
}

/** Sends a command, through any port, that gives each setting one of its values. */
async function change(
  site: Site,
  node: Node,
  command: string[],
  changes: [Setting, ...Value[]][],
): Promise<void> {
  const port = site.anyPort();
  const begun = changes.map(([setting, ...values]) =>
    spreads(site, setting, port)
      ? setting.changeAll(...values)
      : setting.change(node.name, ...values)
  );
  if (!await site.command(node, command, port, /CONFIG SET failed/)) return;
  for (const acknowledge of begun) acknowledge();
}

/** Returns the settings that `CONFIG REWRITE` saves. */
export function rewritten({ model, swarm }: Site): readonly Setting[] {
  return swarm.hasAclFile ? model.options : model.settings;
}

async function save(
  site: Site,
  command: string[],
  all: readonly Setting[],
  nodes = oneOrAll(site),
) {
  for (const node of nodes) {
    const begun = all.map((setting) => setting.save(node.name));
    if (!await site.command(node, command)) continue;
    for (const acknowledge of begun) acknowledge();
  }
}

/** Follows the advice of `status` for a node that reports an ignored edit. */
export async function discardIgnoredEdits(site: Site, node: Node) {
  const info = String(await node.send(["INFO", "cluster"], "own"));
  const [, name] = /cluster_catalog_problem:Ignoring "(.*?)"/.exec(info) ?? [];
  if (name === undefined) return;
  const setting = site.model.settings.find((one) => one.name === name);
  assert(
    setting?.wasEdited(node.name),
    `${node.name} reports an edit of ${name} that nobody made`,
  );
  if (rewritten(site).includes(setting)) {
    await save(site, ["CONFIG", "REWRITE"], rewritten(site), [node]);
  } else await save(site, ["ACL", "SAVE"], site.model.users, [node]);
}

function drawOption(site: Site): [Setting, string] {
  const option = site.random.pick(site.model.options);
  const current = site.anyNode().optionText(option.name);
  return [option, drawValue(site.random, option.name, current)];
}

export const options: Subject = (site) => ({
  async "set an option"() {
    const [option, value] = drawOption(site);
    for (const node of site.nodes) node.rememberOptions();
    for (const node of oneOrAll(site)) {
      const command = ["CONFIG", "SET", option.name, value];
      await change(site, node, command, [[option, value]]);
    }
  },
  "rewrite the configuration": () =>
    save(site, ["CONFIG", "REWRITE"], rewritten(site)),
  "edit an option"() {
    const [option, value] = drawOption(site);
    for (const node of oneOrAll(site)) {
      site.note(`${node.name}'s file gets ${option.name} ${value}`);
      node.editOption(option.name, value);
      option.noteEdit(node.name, value);
    }
  },
});

export const users: Subject = (site) => ({
  async "set a user"() {
    const [user, value] = [site.random.pick(site.model.users), drawUser(site)];
    const command = value === null
      ? ["ACL", "DELUSER", user.name]
      : ["ACL", "SETUSER", user.name, "reset", ...rulesOf(value)];
    for (const node of oneOrAll(site)) {
      await change(site, node, command, [[user, value]]);
    }
  },
  "edit a user"() {
    const [user, value] = [site.random.pick(site.model.users), drawUser(site)];
    for (const node of oneOrAll(site)) {
      site.note(`${node.name}'s file gets user ${user.name} ${value}`);
      node.editUser(user.name, value);
      user.noteEdit(node.name, value);
    }
  },
  "save the users": () =>
    site.swarm.hasAclFile
      ? save(site, ["ACL", "SAVE"], site.model.users)
      : save(site, ["CONFIG", "REWRITE"], rewritten(site)),
  ...site.swarm.hasAclFile && {
    async "load the users"() {
      const node = site.anyNode();
      const changes = [];
      for (const user of site.model.users) {
        const [current] = user.running(node.name);
        const values = user.inFile(node.name);
        if (!site.isCluster || !values.includes(current)) {
          changes.push([user, ...values]);
        } // Only what the command changes on its node spreads.
        else user.changeAll(...values.filter((one) => one !== current));
      }
      await change(site, node, ["ACL", "LOAD"], changes);
    },
  },
});
