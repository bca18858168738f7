/**
 * Commands and categories of the modules bundled with Redis 8 and Valkey 9. Only names
 * that the command table lacks are looked up here. A rule for one of them changes no
 * permission, but it is accepted and kept: ACL files of those servers load, and still mean
 * the same there after ACL SAVE. Any other unknown name is an error, since a misspelt
 * `-flushall` must not go unnoticed.
 */

export const MODULE_CATEGORIES: ReadonlySet<string> = new Set([
  "@bloom",
  "@cuckoo",
  "@cms",
  "@topk",
  "@tdigest",
]);

/** A command of a bundled module, internal ones included, with a subcommand or without. */
const MODULE_COMMAND =
  /^(_?ft|search|ts|timeseries|bf|cf|cms|topk|tdigest)\.[\w.-]+(\|[\w.-]+)?$/;

/** Whether other servers have a command or `@category`, given in lower case. */
export function isKnownElsewhere(name: string): boolean {
  return MODULE_CATEGORIES.has(name) ||
    MODULE_COMMAND.test(name);
}
