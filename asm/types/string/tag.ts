/** The tag of strings (keyspace/entry.ts). */
import { STRING_TAG } from "../../keyspace/entry";

export const TYPE_STRING: u32 = STRING_TAG;
