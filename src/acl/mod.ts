/**
 * Access control: users, what they may do, and the log of what they may not.
 * Nothing here knows connections or the command table.
 *
 * @module
 */
export { type AclCommand, Catalogue } from "./catalogue.ts";
export {
  type AclRequest,
  allowsChannel,
  channelsThatRemain,
  type ChannelUse,
  type Denial,
  findDenial,
  type KeyTest,
  type KeyUse,
  mayUseAllKeys,
  type PrefixUse,
  usableKeys,
} from "./check.ts";
export { CHANNEL, KEY } from "./compiled.ts";
export {
  describeChannels,
  describeCommands,
  describeDatabases,
  describeKeys,
  describeSelectors,
  describeUser,
  userFlags,
} from "./describe.ts";
export { parseAclFile } from "./file.ts";
export { allowsAllOf, commonSelectors } from "./intersection.ts";
export { type AclEvent, AclLog, type AclLogEntry } from "./log.ts";
export { hashPassword } from "./password.ts";
export { hasSpace, type Pattern, READ, WRITE } from "./pattern.ts";
export { coversPrefix } from "./prefix.ts";
export { rightsOf, userOfRules, userWithRights } from "./rights.ts";
export type { Selector } from "./selector.ts";
export { User, type UserContext } from "./user.ts";
export {
  DEFAULT_USER,
  DefinitionChecker,
  type UserDefinition,
  Users,
} from "./users.ts";
export { loadWarnings } from "./warnings.ts";
