/**
 * Numbers of the core that TypeScript needs. asm/build.ts compiles this file and each
 * `types/<type>/constants.ts`, asks the result for the values, and writes them into
 * `wasm/constants.ts`, beside the declarations of the exports: so none is
 * written down twice. The modules that the server runs do not hold this file.
 *
 * Results stand here as a call returns them to JavaScript: 0xffffffff is -1.
 */

// How much of the headroom allocations may take.
export { CAP_CHANGES, CAP_DATA, CAP_NONE } from "./base/memory";
export { LONG_BUFFER_BYTES, REPLY_ROOM_BYTES_MIN } from "./base/temporary";

// The second tier.
export { TIER_FIRST_BYTES } from "./tier/state";

// For whom effects are.
export { FOR_ALL, FOR_LOGS, FOR_REPLICAS } from "./keyspace/effects_log";

// The fast lane, and names of commands.
export { KERNEL_NONE } from "./commands/kernels";
export {
  DETOUR_CLIENT,
  DETOUR_DECLINED,
  DETOUR_EVENTS,
  DETOUR_MONITORING,
  DETOUR_NO_KERNEL,
  DETOUR_OFF,
  DETOUR_PERMISSIONS,
  DETOUR_PLACE,
  DETOUR_RULE,
  LANE_CLIENT,
  LANE_LOG,
  LANE_MASTER,
  LANE_READS,
  LANE_RIGHTS,
  LANE_SCRIPT,
  LANE_SLOTS,
  LANE_STEPS,
  LANE_TRANSACTIONS,
  LANE_WRITES,
} from "./commands/lane_gate";
export { PATTERN_PREFIX, RIGHTS_BYTES_MAX, SELECTOR_COMMANDS, SELECTOR_DATABASES, SELECTOR_PATTERNS } from "./commands/rights";
export { SHAPE_CHANNEL, SHAPE_COUNTED, SHAPE_NO_KEYS, SHAPE_RANGE, SHAPE_STREAMS, SHAPE_UNKNOWN } from "./commands/shapes";
export { INTEREST_COUNTERS, INTEREST_KEY_BYTES, INTEREST_PREFIX_BYTES } from "./keyspace/interest";
export {
  NEXT_ANNOTATION,
  NEXT_COMMITTED,
  NEXT_NEED_MORE,
  NEXT_NOTED,
  NEXT_OUT_OF_MEMORY,
  NEXT_OUTPUT_FULL,
  NEXT_PROTOCOL_ERROR,
  NEXT_TRANSACTION,
  NEXT_UNKNOWN,
} from "./commands/lane";
export { NAME_CONTAINER, NAME_SUBCOMMAND } from "./commands/names";
export {
  PLACE_ANY,
  PLACE_NONE,
  SLOTS_ADDED,
  SLOTS_ANY,
} from "./commands/effect_slots";
export { SCRIPT_DONE, SCRIPT_UNKNOWN } from "./commands/script_call";
export { PARSER_STATE_BYTES } from "./resp/_pending";
export { PARSER_TRUSTED } from "./resp/parser";
export { OUTPUT_OVER_LIMIT, SEND_FAILED } from "./resp/output";

// The key space.
export { SLOT_COUNT } from "./base/crc16";
export { SCAN_NEW, SCAN_SHOWN, SCAN_SLOT } from "./commands/keys";
export {
  ENCODING_EMBSTR,
  ENCODING_HASHTABLE,
  ENCODING_INT,
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_RAW,
  ENCODING_TABLE,
} from "./keyspace/entry";
export { ACCESS_LFU, ACCESS_LRM, ACCESS_LRU } from "./keyspace/clock";
export { EXPIRED, LOOKUP_STATS, LOOKUP_TOUCH } from "./keyspace/keyspace";
export { SLOT_HIDDEN, SLOT_OPEN, SLOT_STILL } from "./keyspace/slot_states";
export {
  EVICT_LFU,
  EVICT_LRU,
  EVICT_NONE,
  EVICT_RANDOM,
  EVICT_TTL,
} from "./keyspace/evict";
export { COLD_EVICT_DONE, COLD_EVICT_NONE } from "./keyspace/cold_fetch";
export { MODULE_ID_BYTES, VALUE_START_BYTES } from "./keyspace/cold_value";
export { KEY_HEAD_BYTES, SPACE_OF_TIMES, VALUE_EXPIRES, VALUE_HEAD_BYTES, VALUE_PAGED } from "./keyspace/stored_layout";
export { FETCH_ABSENT, FETCH_AWAITED, FETCH_MAY_WAIT, FETCH_PRESENT, FETCH_TO_REPLACE } from "./keyspace/cold_fetch";
export { PAGE_KEY_BYTES, SPACE_OF_PAGES } from "./paged/checkpoint";
export { PAGE_AWAITED, PAGE_CORRUPT, PAGE_NEEDED, PAGE_NO_MEMORY, PAGE_OPTIONAL } from "./paged/host";
export { DEFRAG_DONE, DEFRAG_MORE } from "./keyspace/defrag";
export { NODE_BYTES as EXPIRY_NODE_BYTES } from "./keyspace/expires";
export {
  FORMAT_COMMANDS,
  FORMAT_RDB,
  FORMAT_STORE,
} from "./keyspace/snapshot";

export { FEATURE_STREAM_8_8 } from "./keyspace/features";

// RDB.
export {
  ACCESS_FREQUENCY,
  ACCESS_IDLE,
  ACCESS_NONE,
  FORM_AIKV,
  FORM_REDIS_7_0,
  FORM_REDIS_7_4,
  FORM_REDIS_8_8,
  FORM_VALKEY_9_0,
} from "./rdb/record";
export {
  OPCODE_AUX,
  OPCODE_EOF,
  OPCODE_FUNCTION,
  OPCODE_FUNCTION_2,
  OPCODE_RESIZEDB,
  OPCODE_SELECTDB,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_METADATA,
  RDB_MODULE_2,
  RDB_SET_METADATA,
  RDB_VERSION,
  RDB_VERSION_MAX,
  RDB_VERSION_VALKEY,
  RDB_VERSION_VALKEY_MAX,
} from "./rdb/layout";
export {
  LOAD_AUX,
  LOAD_BAD,
  LOAD_BUSY,
  LOAD_DOCUMENT,
  LOAD_EMPTY,
  LOAD_END,
  LOAD_FUNCTION,
  LOAD_FUNCTION_PARTS,
  LOAD_MATRIX,
  LOAD_MODULE_AUX,
  LOAD_MORE,
  LOAD_RECOUNTED,
} from "./rdb/load";
export {
  EXTRACT_BAD,
  EXTRACT_BLESSED,
  EXTRACT_CHUNK,
  EXTRACT_END,
  EXTRACT_LAST_PIECE,
  EXTRACT_MORE,
  EXTRACT_PAYLOAD,
  EXTRACT_SKIPPED,
} from "./rdb/extract";
export { EXTRACT_MARGIN_BYTES } from "./rdb/extract_payload";
export {
  PROBLEM_KEY_META,
  PROBLEM_MEMORY,
  PROBLEM_MODULE_VALUE,
  PROBLEM_TYPE,
} from "./rdb/problem";

// Options and results of commands' operations.
export {
  DENSE as HLL_DENSE,
  HEADER_BYTES as HLL_HEADER_BYTES,
} from "./structures/hyperloglog";
export {
  SORT_ALPHA,
  SORT_BINARY,
  SORT_BY,
  SORT_DESCENDING,
} from "./commands/sort";
export {
  SEARCH_ASK,
  SEARCH_OUT_OF_MEMORY,
} from "./structures/hnsw/search";
export {
  M_MAX as VECTOR_M_MAX,
  M_MIN as VECTOR_M_MIN,
  VECTOR_BIN,
  VECTOR_F32,
  VECTOR_Q8,
} from "./structures/hnsw/layout";

// The change log.
export {
  CHANGE_EVENT_CLASS,
  CHANGE_FIELDS_LENGTH,
  CHANGE_IS_UNDONE,
  CHANGE_KEY,
  CHANGE_KEY_LENGTH,
  CHANGE_NAME_LENGTH,
  READER_EVENTS,
  READER_KEYS,
  READER_OBSERVERS,
} from "./keyspace/change_log";
export { RESET_NONE, RESET_RESCAN } from "./keyspace/subscriptions";

// The LSM store.
export {
  HEAT_PARTITION,
  HEAT_SCAN,
  LSM_BUDGET,
  LSM_CORRUPT,
  LSM_DISORDER,
  LSM_END,
  LSM_FOUND,
  LSM_NEED,
  LSM_OUT_OF_MEMORY,
  LSM_OUTPUT,
  LSM_PRESENT,
  LSM_SPLIT,
  LSM_TOMBSTONE,
  LSM_TOO_LARGE,
} from "./lsm/status";
export { HEAD_BYTES as LSM_BATCH_HEAD_BYTES } from "./lsm/batch";
export {
  FILTER_HEADER_BYTES as LSM_FILTER_HEADER_BYTES,
  LINE_BYTES as LSM_FILTER_LINE_BYTES,
  PARTITION_STORED_BYTES as LSM_FILTER_PARTITION_STORED_BYTES,
  PROBES_MAX as LSM_FILTER_PROBES_MAX,
} from "./lsm/filter";
export { TRAILER_BYTES as LSM_TRAILER_BYTES } from "./lsm/stored";
export { LEVELS as LSM_LEVELS } from "./lsm/version";
export {
  ENTRY_BYTES_MAX as LSM_ENTRY_BYTES_MAX,
  FOOTER_BYTES as LSM_FOOTER_BYTES,
  FORMAT_VERSION as LSM_FORMAT_VERSION,
  PROPERTIES_BYTES as LSM_PROPERTIES_BYTES,
  TABLE_MAGIC as LSM_TABLE_MAGIC,
} from "./lsm/table_writer";

// The second tier.
export { TIER_ARENA_PAGES, TIER_PAGE_BYTES } from "./tier/pages";
export { NOTED_KEYS_MAX } from "./commands/lane_ahead";
