/**
 * Seven applications on a server that is set up for production. Mixes and sizes follow the
 * test suites of redis/redis-benchmarks-specification, which are named below, and the
 * statistics of twitter/cache-trace (`stat/2020Mar.md`).
 */

import { script } from "../load/scripts.ts";
import type { Variables } from "../load/traffic.ts";
import type { Profile } from "../runner/profile.ts";
import type { Run, Suite } from "../runner/suite.ts";
import {
  TURN_SECONDS,
  type Workload,
  workloadSuite,
} from "../runner/workload.ts";

type Application = Omit<Workload, "pipelines">;
type Sizes = Pick<Run, "scaled" | "seconds">;

/** In a smaller cache, the buffers of 50 connections would displace all keys. */
const CACHE_SCALE_MIN = 0.2;
/** Consumers may be so many entries behind, so no stream is capped below that. */
const STREAM_BACKLOG_MAX = 1000;

/** The production profile, for a user who may touch only these keys and channels. */
function production(
  patterns: string,
  policy = "noeviction",
  maxmemory = "2gb",
): Profile {
  return {
    config: {
      "maxmemory": maxmemory,
      "maxmemory-policy": policy,
      "appendfsync": "everysec",
      "appendonly": "yes",
      "latency-monitor-threshold": "100",
    },
    user: `${patterns} +@all -@dangerous`,
    hasExpirySubscriber: true,
    hasScraper: true,
  };
}

function times<T>(length: number, itemAt: (index: number) => T): T[] {
  return Array.from({ length }, (_, index) => itemAt(index));
}

/**
 * `playbook-session-storage-100k-sessions`, without its rate limiter. A write also renews
 * the session's time to live.
 */
function sessions(run: Sizes): Application {
  const variables: Variables = {
    id: { count: run.scaled(100_000), digits: 6 },
    time: { first: 1_700_000_000, count: 1_000_000 },
  };
  const save = "HSET session:<id> user user-<id> organization org-<id> " +
    "role member created 1700000000 seen <time> address 192.0.2.1 " +
    "device <text:15> method password status active data <text:250>; " +
    "EXPIRE session:<id> 86400";
  const track = "SADD user:<id>:sessions session-<id>";
  const members = times(10, (n) => `<time> session-${n}`).join(" ");
  return {
    name: "sessions",
    label: "Session store",
    profile: production("~session:* ~user:* ~org:*", "volatile-lru"),
    data: [{
      send: `${save}; ${track}; ZADD org:<id>:sessions ${members}`,
      variables,
      each: ["id"],
    }],
    variables,
    operations: [
      { share: 50, send: "HGETALL session:<id>", expect: "*20" },
      { share: 5, send: save, expect: ":1" },
      { share: 18, send: "SMEMBERS user:<id>:sessions", expect: "*1" },
      { share: 3, send: track, expect: ":0" },
      {
        share: 10,
        send: "ZRANGE org:<id>:sessions 0 -1 WITHSCORES",
        expect: "*20",
      },
      {
        share: 2,
        send: "ZADD org:<id>:sessions <time> session-0",
        expect: ":0",
      },
    ],
  };
}

/**
 * Twitter's cluster 19: keys of 42 bytes, values of 101 bytes, a Zipf exponent of 0.735 and
 * a TTL of seven hours. The cache is sized for about its miss ratio of 0.45. A client sets
 * each key that it has missed, so a worse hit ratio costs the server more work.
 */
function cache(run: Sizes, scaleMin: number): Application {
  const scaled = (size: number): number =>
    Math.max(Math.round(size * scaleMin), run.scaled(size));
  const variables: Variables = {
    id: { count: scaled(1_500_000), zipf: 0.735, digits: 36 },
  };
  const set = { send: "SET cache:<id> <text:101> EX 25200", expect: "+OK" };
  return {
    name: "cache",
    label: "Cache that evicts",
    profile: production("~cache:*", "allkeys-lru", `${scaled(60_000)}kb`),
    // Drawn like the requests, which leaves the keys that LRU would have kept.
    data: [{ send: set.send, variables, times: scaled(750_000) }],
    variables,
    operations: [{ send: "GET cache:<id>", expect: "$101", onMiss: set }],
    raises: "evicted_keys",
  };
}

const COUNT_REQUEST = script(`local used = redis.call('INCR', KEYS[1])
if used == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
return {math.max(0, ARGV[1] - used), redis.call('PTTL', KEYS[1])}`);

/**
 * A fixed window for each of 100,000 users, as in the session playbook, half by a script
 * and half by a transaction. The window is so short that keys expire in every round.
 */
function rateLimiter(run: Sizes): Application {
  const windowMs = Math.ceil(Math.min(1000, run.seconds * 1000 / 5));
  const key = "limit:user-<user>:/api/orders";
  return {
    name: "rate-limiter",
    label: "Rate limiter",
    profile: production("~limit:*"),
    data: [COUNT_REQUEST.load],
    variables: { user: { count: run.scaled(100_000), zipf: 0.99, digits: 6 } },
    operations: [
      { send: `${COUNT_REQUEST.call} 1 ${key} 100 ${windowMs}`, expect: "*2" },
      {
        send: `MULTI; INCR ${key}; PEXPIRE ${key} ${windowMs} NX; EXEC`,
        expect: "*2",
      },
    ],
    raises: "expired_keys",
    // The remaining keys would expire during the next server's round.
    reset: ["FLUSHALL"],
  };
}

/**
 * `playbook-leaderboard-top-100`: 10,000 boards of 100 players, and 60 % writes. Here a write
 * gives one player a new score, and a read returns the top ten.
 */
function leaderboard(run: Sizes): Application {
  const variables: Variables = {
    board: { count: run.scaled(10_000), digits: 5 },
    player: { first: 100, count: 100 },
    score: { first: 100_000, count: 900_000 },
  };
  const players = times(100, (n) => `${100_000 + n * 9000} player-${100 + n}`);
  return {
    name: "leaderboard",
    label: "Leaderboard",
    profile: production("~board:*"),
    data: [{
      send: `ZADD board:<board> ${players.join(" ")}`,
      variables,
      each: ["board"],
    }],
    variables,
    operations: [
      {
        share: 60,
        send: "ZADD board:<board> <score> player-<player>",
        expect: ":0",
      },
      {
        share: 40,
        send: "ZREVRANGE board:<board> 0 9 WITHSCORES",
        expect: "*20",
      },
    ],
  };
}

/**
 * `sidekiq-bench-blocking-brpop-8queues-50workers`. No more jobs are under way than there
 * are workers, so that jobs find them blocked. Only the producers pipeline.
 */
function jobQueue(): Application {
  const queues = times(8, (queue) => `queue:${queue}`);
  return {
    name: "job-queue",
    label: "Job queue",
    profile: production("~queue:*"),
    data: [],
    variables: { queue: { count: queues.length }, job: { count: 1e9 } },
    operations: [{ send: "LPUSH queue:<queue> <job><text:191>", expect: ":" }],
    consumers: {
      commands: times(50, () => `BRPOP ${queues.join(" ")} 2`),
      fanOut: 1,
      messageBytes: 200,
      backlogMax: 50,
    },
  };
}

/**
 * Entries of 100 bytes that are read ten at a time (`stream-concurrent-xadd-xreadgroup-70-30`)
 * by 100 blocking consumers, from streams capped at 10,000 entries
 * (`Nclients-xread-block-consumer-group`). Here there are ten streams with two groups
 * each, and every entry is acknowledged.
 */
function streams(run: Sizes): Application {
  const entries = Math.max(STREAM_BACKLOG_MAX, run.scaled(10_000));
  const add = `XADD events:<stream> MAXLEN ~ ${entries} * data <text:100>`;
  const variables: Variables = { stream: { count: 10 } };
  const groups = times(20, (n) => [`events:${n >> 1}`, `group-${n & 1}`]);
  return {
    name: "streams",
    label: "Stream consumer groups",
    profile: production("~events:*"),
    data: [
      { send: add, variables, times: 10 * entries },
      ...groups.map(([stream, group]) => `XGROUP CREATE ${stream} ${group} $`),
    ],
    variables,
    operations: [{ send: add, expect: "$" }],
    consumers: {
      commands: groups.flatMap(([stream, group]) =>
        times(
          5,
          (n) =>
            `XREADGROUP GROUP ${group} consumer-${n} COUNT 10 BLOCK 0 STREAMS ${stream} >`,
        )
      ),
      fanOut: 2,
      messageBytes: 100,
      backlogMax: STREAM_BACKLOG_MAX,
    },
  };
}

/** `nokeys-pubsub-mixed-100-channels-128B-100-publishers-1000-subscribers`. */
function chat(): Application {
  return {
    name: "chat",
    label: "Chat fan-out",
    profile: production("&room:*"),
    data: [],
    variables: { room: { first: 100, count: 100 } },
    operations: [{ send: "PUBLISH room:<room> <text:128>", expect: ":10" }],
    consumers: {
      commands: times(1000, (n) => `SUBSCRIBE room:${100 + n % 100}`),
      fanOut: 10,
      messageBytes: 128,
      backlogMax: 1000,
    },
  };
}

/** All applications, with their data at these sizes. */
export function applicationsOf(
  run: Sizes,
  cacheScaleMin: number = CACHE_SCALE_MIN,
): Application[] {
  return [
    sessions(run),
    cache(run, cacheScaleMin),
    rateLimiter(run),
    leaderboard(run),
    jobQueue(),
    streams(run),
    chat(),
  ];
}

export const APPLICATIONS: Suite = workloadSuite(
  "applications",
  "seven application workloads with a production profile",
  ["port", "flush", "turn"],
  (run) =>
    applicationsOf(run).map((application) => ({
      ...application,
      pipelines: [16, 1],
      turnSeconds: TURN_SECONDS,
    })),
);
