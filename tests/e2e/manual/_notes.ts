/** What the examples of the manual need besides their text, and those that cannot run. */

import { repositoryRoot } from "../../_support/mod.ts";
import { blocksOf } from "../../unit/docs/_manual.ts";
import { write } from "./_examples.ts";

/** Commands that are not run on any page, and why. */
export const EXEMPT = [
  [/\bdocker (build|compose|run) /, "needs Docker; see tests/e2e/deploy"],
  [/^helm /, "needs Kubernetes; see tests/e2e/deploy"],
  [/^ssh /, "needs another host"],
  [/\bsudo /, "installs into a system with systemd"],
  [/^(git clone|npm install|pip install|go mod) /, "installs from a network"],
  [/^(go run|java) /, "neither Debian nor conda-forge has its client library"],
  [/^npm pack/, "asks the registry for Deno; node_alone_test.ts runs it"],
  [/^deploy\/debian\/build.sh/, "compresses for long; debian_test.ts runs it"],
  [/task compile/, "downloads its base binary; see compile_test.ts"],
  [
    /task (test|bench|ycsb)\b|^export AIKV_TEST_/,
    "runs the tests or a benchmark, for minutes",
  ],
];

const MACHINES = "needs a cluster on several machines";
const CLUSTERS = "needs two clusters; see moving_cluster_test.ts";
const IN_PROJECT = 'cp -a "$PROJECT" ~/project && cd ~/project';
const NO_DELAY = "--repl-diskless-sync-delay 0";
const START_ETCD =
  "start etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379";

/** The text of a page's code block that contains some words. */
const block = (page, words) =>
  blocksOf(`docs/operating/${page}.md`).find(({ text }) => text.includes(words))
    .text;

/**
 * The notes of each page, in its order. Most examples need none. Scripts can use the
 * functions of terminal.sh.
 *
 * - `at`: a part of the command; the note is for the next example that has it
 * - `exempt`: why the example is not run
 * - `before`, `after`: scripts that must succeed
 * - `replace`: a placeholder in the command, and its value
 * - `eventually`: the reader is to wait for this output
 * - `varies`: the parts of a transcript that differ between runs
 * - `prints`, `exitCode`: what to expect instead of the transcript, and of 0
 */
export const NOTES = {
  "README.md": [{
    at: "task start",
    prints: /http:\/\/\S+:8379/,
    after:
      "redis-cli CONFIG GET protected-mode | grep yes && redis-cli SET kept 41 && serve deno task start && redis-cli GET kept | grep 41",
  }],
  "npm/README.md": [{
    at: "npx aikv",
    before: `${IN_PROJECT} && touch redis.conf`,
  }],
  "docs/getting-started.md": [
    {
      at: "--maxmemory",
      after: `redis-cli CONFIG GET maxmemory | grep ${2 ** 30}`,
    },
    { at: "hello.mjs", before: IN_PROJECT },
    { at: "node hello.mjs", prints: /^hello\n$/ },
    { at: "python3 hello.py", prints: /^hello\n$/ },
    { at: "node --test", prints: /pass 1\n. fail 0\n/ },
    { at: "test_counter.py", replace: ["/path/to/aikv/", repositoryRoot] },
  ],
  "docs/operating/backup-and-restore.md": [
    {
      at: "aikv-backup run",
      before: `serve aikv-server --protected-mode no ${NO_DELAY} &&
        redis-cli MSET a 1 b 2 && redis-cli HSET h f v &&
        redis-cli -n 2 XADD s '*' f v && redis-cli FT.CREATE i SCHEMA f TEXT`,
      replace: [/$/, " &"],
      after: "await 'backup_age_seconds:[0-9]' redis-cli INFO",
    },
    {
      at: "--time",
      before: `time=$(date -u +%FT%T.%3NZ); sleep 0.1; redis-cli SET a mistake
        await backup_pending_bytes:0 redis-cli INFO; interrupt $!`,
      replace: [/2026\S+/, "$time"],
      after: "redis-cli GET a | grep -x 1",
    },
    {
      at: "s3://",
      exempt: "needs Amazon S3; backup_test.ts uses a local service",
    },
    { at: "--drill", varies: /[\d.]+ MB/g },
    {
      at: "--rdb shard-",
      before: "redis-cli --rdb shard-1.rdb && redis-cli FLUSHALL",
    },
    {
      at: "redis.conf",
      before: "echo appendonly yes >redis.conf",
      after: "redis-cli DBSIZE | grep -x 3",
    },
    {
      at: "grep -abi",
      before:
        `redis-cli SET c 3 && redis-cli flushall && redis-cli SHUTDOWN NOSAVE && cd /data`,
      varies: /^\d+/gm,
    },
    {
      at: "truncate",
      replace: [
        "260454",
        "$(grep -ab -B2 ^flushall */*.incr.aof | sed -n '1s/-.*//p')",
      ],
      after:
        "serve aikv-server --appendonly yes && redis-cli DBSIZE | grep -x 4",
    },
    {
      at: "LSM BACKUP",
      before:
        "serve aikv-server --storage-engine lsm --enable-protected-configs local",
    },
    { at: "INFO lsm", eventually: true },
    {
      at: "mv /data/lsm",
      before: "interrupt $server && rm -r dump.rdb appendonlydir",
    },
    {
      at: "cp -r",
      after:
        "serve aikv-server --storage-engine lsm && redis-cli DBSIZE | grep -x 4",
    },
    {
      at: "aikv-cluster stop",
      before: "cd - && serve aikv-cluster start --nodes 1",
    },
  ],
  "docs/operating/cluster-events.md": [{
    at: "SUBSCRIBE",
    replace: [/.*/, "$& >events &"],
    after:
      "await subscribe cat events && redis-cli SET gone 1 PX 1 && await gone cat events",
  }],
  "docs/operating/cluster-failures.md": [{
    at: "ETCDCTL_ENDPOINTS",
    before: `${START_ETCD} && etcdctl put key value`,
  }],
  "docs/operating/cluster.md": [
    { at: "status", varies: /(?<=port|63\d\d) +(pid|\d+) +|[\d.]+[KM]$/gm },
    { at: "6379.conf", exempt: MACHINES },
    { at: "6380.conf", exempt: MACHINES },
    { at: "apply", exempt: MACHINES },
    { at: "aikv-cluster stop", exempt: "one_machine_to_many_test.ts runs it" },
    { at: "aikv-cluster start", exempt: "one_machine_to_many_test.ts runs it" },
    {
      at: "rotate-secret",
      before: `${START_ETCD} &&
        ${write("node.conf", block("cluster", "dir /var/lib/aikv/6379"))} &&
        mkdir -p /var/lib/aikv/6379 && serve aikv-server node.conf &&
        aikv-cluster apply --shard 10.0.0.1:6379`,
    },
    { at: "member remove", exempt: MACHINES },
    { at: "member add", exempt: MACHINES },
    { at: "replace", exempt: MACHINES },
  ],
  "docs/operating/configuration.md": [
    {
      at: "/etc/redis/redis.conf",
      before: `mkdir -p /var/lib/aikv && touch redis.conf &&
        ${
          write("/etc/redis/redis.conf", block("configuration", "requirepass"))
        }`,
    },
    { at: "CONFIG SET", before: "serve aikv-server redis.conf" },
  ],
  "docs/operating/containers.md": [{
    at: "redis-cli -p 7001",
    exempt: "needs the cluster in Docker",
  }],
  "docs/operating/high-availability.md": [
    ...["serve", "serve", "aikv-follow", "26379 SHUTDOWN", "--switch"],
    ...["appendonly", "--replace --switch"],
    ...["resize", "remove-machine", "--replace", "restart", "take-over"],
    "rotate-secret",
  ].map((at) => ({ at, exempt: "tests/e2e/high_availability runs it" })),
  "docs/operating/install.md": [
    { at: "ln -s", before: "mkdir -p ~/.local/bin" },
    { at: "npx aikv", before: IN_PROJECT },
    { at: "--cluster create", exempt: "needs the nodes under systemd" },
  ],
  "docs/operating/migrating-from-redis.md": [
    {
      at: "/etc/aikv.conf",
      before: `export REDISCLI_AUTH=secret
        printf 'bind 127.0.0.1 10.0.0.9\\nrequirepass secret\\n' >/etc/aikv.conf
        start redis-server --bind 10.0.0.5 --bind-source-addr 10.0.0.5 --requirepass secret --dir /data ${NO_DELAY} &&
        redis-cli -h 10.0.0.5 SET 'a key' moved EX 3600`,
    },
    { at: ":7000", exempt: CLUSTERS },
    { at: ":7000", exempt: CLUSTERS },
    { at: ":7000", exempt: CLUSTERS },
    {
      at: "SENTINEL REMOVE",
      before:
        `printf 'requirepass secret\\nsentinel monitor mymaster 10.0.0.5 6379 1\\nsentinel auth-pass mymaster secret\\n' >sentinel.conf
        start redis-sentinel sentinel.conf && sentinel=$!`,
    },
    {
      at: "SHUTDOWN",
      before: `interrupt $sentinel && redis-cli -h 10.0.0.5 REPLICAOF NO ONE &&
        cp /etc/aikv.conf /etc/redis/redis.conf && mkdir redis && echo "dir $PWD/redis" >>/etc/redis/redis.conf &&
        serve redis-server /etc/redis/redis.conf && redis-cli SET 'a key' moved`,
    },
    ...["MIGRATE", "RESTORE"].map((at) => ({
      at,
      before: "redis-cli DEL 'a key' | grep -x 1",
      after: "redis-cli GET 'a key' | grep -x moved",
    })),
  ],
  "docs/operating/monitoring.md": [{ at: "curl", varies: /\d+/g }],
  "docs/operating/replication.md": [{ at: "INFO", eventually: true }],
  "docs/operating/security.md": [{
    at: "--tls",
    before: `${write("tls.conf", block("security", "tls-port"))} &&
      cp *.crt *.key /etc/aikv && serve aikv-server tls.conf`,
  }],
  "docs/operating/sentinel.md": [
    {
      at: "redis-sentinel /var",
      after:
        "await 'runid.[0-9a-f]{40}' redis-cli -p 26379 -a quorum-secret sentinel master mymaster",
    },
  ],
  "docs/operating/slot-migration.md": [
    {
      at: "IMPORT",
      before: `for host in 10.0.0.{1,2,4}; do
          mkdir /data/$host
          start aikv-server --bind $host --cluster-announce-ip $host --dir /data/$host --cluster-enabled yes --protected-mode no
        done
        redis-cli -h 10.0.0.1 CLUSTER ADDSLOTSRANGE 0 16383
        for host in 10.0.0.{2,4}; do redis-cli -h $host CLUSTER MEET 10.0.0.1 6379; done
        for host in 10.0.0.{1,2,4}; do
          await 'state:ok.*known_nodes:3' redis-cli -h $host CLUSTER INFO
        done`,
    },
    { at: "STATUS", eventually: true, prints: /completed/ },
    {
      at: "MIGRATESLOTS",
      before:
        "await completed redis-cli -h 10.0.0.1 CLUSTER MIGRATION STATUS ALL",
    },
  ],
  "docs/operating/troubleshooting.md": [
    {
      at: "aof.manifest",
      before: "serve aikv-server --appendonly yes && interrupt $server",
    },
    {
      at: "/data/lsm",
      before:
        "serve aikv-server --storage-engine lsm --dir /data && interrupt $server",
    },
  ],
  "docs/operating/upgrading.md": [{
    at: "GET visits",
    exempt: "needs the data of a future release",
  }],
  "docs/operating/embedding.md": [{ at: "hello.mjs", before: IN_PROJECT }],
  "docs/reference/rest.md": [{ at: "curl", prints: /{"result":"OK"}/ }],
};
