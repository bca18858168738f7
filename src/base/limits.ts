/** Bounds of queues and buffers, in one place. Names carry their unit. */

/** A client's first read buffer, and the largest it grows to. */
export const READ_BYTES_MIN = 2048;
export const READ_BYTES_MAX = 65536;

/** Reads in a row that leave seven eighths of a read buffer unused before it shrinks. */
export const SMALL_READS_MAX = 16;

/** Input up to here is executed in no time if the fast lane takes all of it. */
export const SHORT_TURN_BYTES_MAX = 4096;

/** Turns timed in a sampling period before sampling begins. */
export const TIMED_TURNS_MAX = 16;
/** Of the other turns, one in so many; a power of two. */
export const TIMED_ONE_IN = 8;

/** A command after which the clock is read again. */
export const SLOW_COMMAND_MS = 1;

/** A query buffer's first block: Redis's PROTO_IOBUF_LEN. */
export const QUERY_BYTES_MIN = 16 * 1024;
/** Unused room below which a query buffer is left alone. */
export const QUERY_SLACK_BYTES = 4 * 1024;
/** Redis's PROTO_RESIZE_THRESHOLD: larger ones shrink while in use. */
export const QUERY_LARGE_BYTES = 32 * 1024;
/** Idle for longer, a client's query buffer is given back. */
export const QUERY_IDLE_SECONDS = 2;
/** A peer has so long for its TLS handshake: until then it is no client, and nothing else ends it. */
export const TLS_HANDSHAKE_MS_MAX = 10_000;
/** Unfinished TLS handshakes of a thread, where descriptors do not allow fewer. */
export const TLS_HANDSHAKES_MAX = 4096;
/** A client that has sent its last byte waits so long without any progress for what it is owed. */
export const ENDED_CLIENT_SECONDS_MAX = 5;

/** Replies that end a client's turn until they have been sent. */
export const OUTPUT_STALL_BYTES = 256 * 1024;

/** Longer replies may be sent from a copy, a piece of that many bytes at a time. */
export const SEND_DIRECT_BYTES_MAX = 64 * 1024;
export const SEND_PIECE_BYTES = 256 * 1024;
/** Such copies kept for the next long reply. */
export const SEND_BUFFERS_KEPT = 16;

/**
 * Replies that may wait for one client, and for all that do not read, before
 * they are held up; a command's reply may exceed both.
 */
export const CLIENT_BACKLOG_BYTES_MAX = 32 * 1024 * 1024;
export const BACKLOG_BYTES_MAX = 256 * 1024 * 1024;

/** Time one slice of background work may take, milliseconds. */
export const SLICE_MS = 1;

/** Entries freed at once between two looks at the clock. */
export const FREE_BATCH = 256;

/** Buckets moved at once between two looks at the clock. */
export const RESIZE_BATCH = 64;

/** With a lower threshold of the slow log, every command is timed. */
const LANE_SLOWLOG_MIN_MICROSECONDS = 1000;

/** Whether a value of `slowlog-log-slower-than` is such a threshold. */
export function timesEveryCommand(threshold: number): boolean {
  return threshold >= 0 && threshold < LANE_SLOWLOG_MIN_MICROSECONDS;
}

/** Shorter commands are not worth asking for their CPU time, as in Redis. */
export const CPU_MEASURED_MICROSECONDS_MIN = 10_000;

/** Longer names of keys are not looked at by HOTKEYS, which keeps a thousand and more. */
export const HOT_KEY_BYTES_MAX = 1024;

/** Least memory for the buffers of all clients: with less, none could connect. */
export const CLIENTS_MEMORY_BYTES_MIN = 128 * 1024;

/**
 * Classes of clients by memory, as powers of two: Redis's
 * CLIENT_MEM_USAGE_BUCKET_MIN_LOG and _MAX_LOG.
 */
export const EVICTION_CLASS_LOG_MIN = 15;
export const EVICTION_CLASS_LOG_MAX = 33;

/**
 * Replies that may wait for a client that has not authenticated: Redis's first
 * buffer and the 1024 bytes it allows beyond.
 */
export const UNAUTHENTICATED_OUTPUT_BYTES = 16 * 1024 + 1024;

/** A query buffer's first block before its client has logged in. */
export const LOGIN_QUERY_BYTES_MIN = 1024;
/** Queries up to here are always taken from a client that has not logged in. */
export const LOGIN_QUERY_BYTES_FREE = 4 * 1024;
/** The longer ones of all such clients together. */
export const LOGIN_QUERIES_BYTES_MAX = 8 * 1024 * 1024;

/** Arguments of one command: Redis's INT_MAX. The query buffer's limit comes first. */
export const ARGUMENTS_MAX = 2 ** 31 - 1;

/** Keys that client tracking gives up at once when it remembers too many, as in Redis. */
export const TRACKING_EVICTED_MAX = 100;
/** Ids of clients that are gone, that one key may hold besides. */
export const TRACKING_STALE_IDS_MAX = 16;

/** Share of V8's heap for the values of a JSON command: half of it, as garbage takes room, too. */
export const JSON_HEAP_SHARE = 0.5;
/** Replies that may wait for a client when a JSON command adds to them. */
export const JSON_REPLY_BYTES_MAX = 1024 * 1024 * 1024;

/**
 * The size of a value that the LSM engine stores whole: a JSON document, a vector set or
 * a Bloom filter. It is one entry of an SSTable, less room for its key.
 */
export const WHOLE_VALUE_BYTES_MAX = 1000 * 1024 * 1024;

/** A chunk of a payload for RESTORE-CHUNKS. It is below every `proto-max-bulk-len`. */
export const PAYLOAD_CHUNK_BYTES = 256 * 1024;

/** The copies of a payload that RESTORE-CHUNKS holds with the memory engine: its list, and the value. */
export const PAYLOAD_COPIES_MAX = 2;

/** Messages a client is given in one turn before its output limit is looked at. */
export const PUSH_CHECK_BYTES = 1024 * 1024;

/** Milliseconds that a slow script may take before others are served again. */
export const BUSY_SLICE_MS = 10;
/** A library that takes longer to load is not loaded. */
export const LIBRARY_LOAD_MS_MAX = 500;
/** Elements of a script's reply: more than tables can hold, unless they hold each other. */
export const SCRIPT_REPLY_ELEMENTS_MAX = 2 ** 27;
/**
 * How full V8's heap may become, not counting the part for what is new; V8 ends
 * the process when it is full. Looked at now and then.
 */
export const HEAP_SHARE = 0.75;
export const YOUNG_HEAP_BYTES = 96 * 1024 * 1024;
/** Announced bytes after which V8's heap is looked at, however much room there was. */
export const HEAP_LOOK_BYTES = 16 * 1024 * 1024;
/** A heap that was full is looked at again after so many milliseconds. */
export const HEAP_RETRY_MS = 1000;
/** Heap that an argument may take which a handler keeps, besides its text. */
export const HEAP_BYTES_AN_ARGUMENT = 400;
/** So many arguments take heap, whatever the command does with them. */
export const MANY_ARGUMENTS = 100_000;
export const SCRIPT_HEAP_LOOK_MS = 10;
/** Milliseconds that a script may keep the server where it cannot give way. */
export const SCRIPT_STUCK_MS_MAX = 5000;

/** Connections to an HTTP port that have not become clients. */
export const HTTP_CONNECTIONS_MAX = 32;
/** Unanswered requests of one HTTP connection; it is closed if it sends more. */
export const HTTP_PIPELINE_MAX = 16;
/** Bytes of an HTTP request up to its body. */
export const HTTP_HEAD_BYTES_MAX = 16 * 1024;
/** `HTTP_CONNECTIONS_MAX` for the REST port, whose clients come in bursts, if there are descriptors to spare. */
export const REST_WAITING_MAX = 4096;
/** Bytes of the body of a request to the REST API. */
export const REST_BODY_BYTES_MAX = 32 * 1024 * 1024;
/** Milliseconds in which an HTTP request must have come. */
export const HTTP_REQUEST_MS_MAX = 10_000;
/** Milliseconds for which a connection to an HTTP port may do nothing. */
export const HTTP_IDLE_MS_MAX = 20_000;

/** Clients that are told at the same time why they are not taken. */
export const REFUSED_MAX = 8;

/**
 * Bytes of a master's stream that wait while a script or a pause holds them up;
 * beyond that they are left to the master, whose backlog has them.
 */
export const HELD_STREAM_BYTES_MAX = 64 * 1024 * 1024;
/** Under writes, the cron looks so often whether the log's files still exist. */
export const FILE_CHECK_MS = 1000;
/** Bytes of a stream that are executed between two looks at the clock. */
export const STREAM_STEP_BYTES = 64 * 1024;
/** A replica that has acknowledged so many bytes without applying them applies them. */
export const UNAPPLIED_BYTES_MAX = 32 * 1024;
/** Milliseconds that executing a stream may take before clients come. */
export const STREAM_SLICE_MS = 2;

/**
 * Conditions of a transaction of the cluster's store, and changes: etcd takes no
 * more, unless it is told to (`--max-txn-ops`).
 */
export const STORE_OPERATIONS_MAX = 128;
/** Transactions that a store in memory or in files remembers for those who watch. */
export const STORE_HISTORY_MAX = 1000;
/** A log of a store in files that is shorter is never written anew. */
export const STORE_LOG_BYTES_MIN = 1024 * 1024;
/** Longest piece of an answer of etcd's. */
export const ETCD_ANSWER_BYTES_MAX = 64 * 1024 * 1024;
/** A message between nodes before the other side has shown that it knows the secret. */
export const GREETING_BYTES_MAX = 512;
/** The same afterwards; longer data flow in pieces. */
export const LINK_MESSAGE_BYTES_MAX = 4 * 1024 * 1024;
/** Peers that are let in at the same time, before they have shown that they know the secret. */
export const LINK_HANDSHAKES_MAX = 64;
/** Messages that wait for a node; later ones are lost. */
export const LINK_WAITING_BYTES_MAX = 8 * 1024 * 1024;
/** The same for messages of PUBLISH, unless `cluster-link-sendbuf-limit` is set. */
export const BROADCAST_BYTES_MAX = 256 * 1024 * 1024;

/** Events that wait for one node, and the keys that it has this node track (decision 0040). */
export const FEED_BYTES_MAX = 64 * 1024 * 1024;

/** Bytes of one flow that are on their way, or not taken by the other side. */
export const FLOW_WINDOW_BYTES = 256 * 1024;
/** Bytes of a flow that go at once, so that others come between. */
export const FLOW_PIECE_BYTES = 32 * 1024;
/** Bytes of all flows that wait for a link to send them. */
export const FLOWS_WAITING_BYTES_MAX = 256 * 1024;

/** Replies of several shards that are put together for one client. */
export const GATHERED_BYTES_MAX = 512 * 1024 * 1024;
/** Commands of one client that wait for other nodes, and their bytes; later ones are held up. */
export const FORWARDED_COMMANDS_MAX = 1000;
export const FORWARDED_BYTES_MAX = 1024 * 1024;
/** Bytes of a cross-shard transaction: what it sends, what it receives, and one shard's effects. */
export const TRANSACTION_BYTES_MAX = 256 * 1024 * 1024;
/** The replies of one shard to a batch of reads. Longer ones are read client by client. */
export const READ_BATCH_BYTES_MAX = 16 * 1024 * 1024;
/** Time for a cross-shard transaction, and for a command that waits for its locks. */
export const TRANSACTION_MS_MAX = 10_000;

/** Bytes of slots on their way that wait for the other node before more keys are taken. */
export const MOVE_WAITING_BYTES = 1024 * 1024;
/** The same with what is written to them meanwhile; then the move begins anew. */
export const MOVE_WAITING_BYTES_MAX = 256 * 1024 * 1024;
/** Moves of slots that have ended, which a node still tells of. */
export const MOVES_REMEMBERED = 100;

/** Longest delay that a timer of the runtime takes. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Bytes that a key, channel or prefix costs besides its name while it is kept for a
 * client, about: entries of maps and sets in V8's heap.
 */
export const RETAINED_NAME_BYTES = 320;

/** Memory of the fieldsets that one connection has prepared with HIMPORT. */
export const FIELDSETS_BYTES_MAX = 16 * 1024 * 1024;

/** More empty databases than this do not fit in the core's heap. */
export const DATABASES_MAX = 40_000_000;

/** Keys that wait to be reported to a key observer again; with more, it is rebuilt. */
export const OBSERVER_FAILED_KEYS_MAX = 16 * 1024;
/** Pause before a key observer's failed keys, or its backfill, are tried again. */
export const OBSERVER_RETRY_MS = 1000;

/** The most by which a test may advance the clock at once: 1000 years. */
export const ADVANCE_MS_MAX = 31_556_952_000_000n;

/** SSTables that a merge reads at the same time: those of level 0, and one of each level below. */
export const MERGED_TABLES_MAX = 64;
