/** Commands that help to write rules. */

import { lowerCase } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { replyUnknownSubcommand } from "../../framework/help.ts";
import {
  type CommandSpec,
  integer,
  OPTIONAL,
  string,
} from "../../framework/spec.ts";
import { entryAt } from "../server/command_keys.ts";

const GENPASS_BITS_DEFAULT = 256;
const GENPASS_BITS_MAX = 4096;

/** Where the call that is asked about begins among the arguments of DRYRUN. */
const DRYRUN_OFFSET = 3;

/** `ACL CAT` */
export const aclCat: CommandSpec = {
  name: "cat",
  summary: "Names all command categories, or the members of one.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N known commands",
  arity: -2,
  flags: ["noscript", "loading", "stale", "sentinel"],
  arguments: [string("category", OPTIONAL)],
  handler: aclCatHandler,
};

/** `ACL DRYRUN` */
export const aclDryrun: CommandSpec = {
  name: "dryrun",
  summary: "Checks whether a user would be allowed to run a command.",
  since: "7.0.0",
  group: "server",
  complexity: "O(N) for N arguments",
  arity: -4,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  arguments: [
    string("username"),
    string("command"),
    string("arg", { optional: true, multiple: true }),
  ],
  handler: aclDryrunHandler,
};

/** `ACL GENPASS` */
export const aclGenpass: CommandSpec = {
  name: "genpass",
  summary: "Makes a random hexadecimal password, of 256 bits by default.",
  since: "6.0.0",
  group: "server",
  complexity: "O(1)",
  arity: -2,
  flags: ["noscript", "loading", "stale", "sentinel"],
  arguments: [integer("bits", OPTIONAL)],
  handler: aclGenpassHandler,
};

function aclCatHandler(call: Call): void {
  if (call.argc > 3) return replyUnknownSubcommand(call);
  const { categoryBits } = call.services.table;
  if (call.argc === 2) return call.reply.texts([...categoryBits.keys()]);
  const name = call.argPrinted(2);
  const bit = categoryBits.get(lowerCase(name));
  if (bit === undefined) {
    call.reply.error(`ERR Unknown category '${name.slice(0, 128)}'`);
    return;
  }
  call.reply.texts(
    call.services.table.entries
      .filter(({ parent }) => parent === undefined)
      .flatMap((entry) => [entry, ...entry.subcommands])
      .filter(({ aclBits }) => (aclBits & bit) !== 0)
      .map(({ fullName }) => fullName),
  );
}

function aclGenpassHandler(call: Call): void {
  if (call.argc > 3) return replyUnknownSubcommand(call);
  let bits = GENPASS_BITS_DEFAULT;
  if (call.argc === 3) {
    const wanted = call.needInteger(2);
    if (wanted === undefined) return;
    if (wanted <= 0n || wanted > GENPASS_BITS_MAX) {
      call.reply.error(
        `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${GENPASS_BITS_MAX}`,
      );
      return;
    }
    bits = Number(wanted);
  }
  const digits = Math.ceil(bits / 4);
  const bytes = new Uint8Array(Math.ceil(digits / 2));
  call.services.random.fill(bytes);
  call.reply.text(bytes.toHex().slice(0, digits));
}

function aclDryrunHandler(call: Call): void {
  const { reply } = call;
  const { access } = call.services;
  const user = access.users.get(call.argText(2));
  if (user === undefined) {
    reply.error(`ERR User '${call.argPrinted(2)}' not found`);
    return;
  }
  const entry = entryAt(call, DRYRUN_OFFSET);
  if (entry === undefined) {
    const name = call.argPrinted(DRYRUN_OFFSET);
    reply.error(`ERR Command '${name}' not found`);
    return;
  }
  const { arity } = entry.spec;
  const argc = call.argc - DRYRUN_OFFSET;
  if (arity > 0 ? argc !== arity : argc < -arity) {
    reply.error(errors.wrongArity(entry.fullName));
    return;
  }
  const denial = access.findDenial(user, entry, DRYRUN_OFFSET, call.db);
  if (denial === undefined) return reply.ok();
  if (denial.reason === "command") {
    reply.text(
      `User ${user.name} has no permissions to run the '${entry.fullName}' command`,
    );
    return;
  }
  if (denial.reason === "database") {
    reply.text(
      `User ${user.name} has no permissions to access database ${denial.db}`,
    );
    return;
  }
  const object = denial.prefix !== undefined
    ? `${denial.prefix}*`
    : call.argText(denial.index + DRYRUN_OFFSET);
  reply.text(
    `User ${user.name} has no permissions to access the '${object}' ${denial.reason}`,
  );
}
