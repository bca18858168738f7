/** The numbers for streams that the host needs (asm/constants.ts). */
export { TYPE_STREAM } from "./tag";
export {
  ADD_EXHAUSTED as STREAM_ADD_EXHAUSTED,
  ADD_NOT_ABOVE as STREAM_ADD_NOT_ABOVE,
  ADD_TOO_LARGE as STREAM_ADD_TOO_LARGE,
  ID_AUTOMATIC,
  ID_GIVEN,
  ID_OPEN_SEQUENCE,
  SET_BELOW_DELETED as STREAM_SET_BELOW_DELETED,
  SET_BELOW_TOP as STREAM_SET_BELOW_TOP,
  SET_FEWER_THAN_LENGTH as STREAM_SET_FEWER_THAN_LENGTH,
} from "./commands/write";
export {
  REFERENCES_DELETE,
  REFERENCES_KEEP,
  REFERENCES_NONE,
} from "./references";
export { IDLE_OUT_OF_MEMORY } from "./commands/groups";
export { READ_UNKNOWN as STREAM_READ_UNKNOWN } from "./layout";
