/** The numbers for hashes that the host needs (asm/constants.ts). */
export { ENCODING_LISTPACK_EX, TYPE_HASH } from "./tag";
export {
  ADD_NOT_AN_INTEGER as HASH_ADD_NOT_AN_INTEGER,
  ADD_OVERFLOW as HASH_ADD_OVERFLOW,
  EXPIRE_DELETED,
  EXPIRE_DONE,
  EXPIRE_IF_ANY,
  EXPIRE_IF_LATER,
  EXPIRE_IF_NONE,
  EXPIRE_IF_SOONER,
  EXPIRE_OUT_OF_MEMORY,
  FIELD_ABSENT,
  FIELD_EXPIRED,
  FIELD_FOUND,
} from "./hash";
export { REPLY_FIELDS, REPLY_VALUES } from "./commands/hashes";
