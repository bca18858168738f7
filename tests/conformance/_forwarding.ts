/**
 * Units through the forwarding port of one node of a three-shard cluster, which the suite
 * takes for an external server. `forwarding/unit/multi` is `unit/multi` run in this way.
 */

import { TestCluster } from "../_support/cluster.ts";
import type { TestServer } from "../_support/mod.ts";
import { until } from "../_support/contents.ts";
import type { Failure } from "./_output.ts";

/** The name that stands for all of these units, and the folder in their names. */
export const FORWARDING = "forwarding";

const SHARDS = 3;
/** The suite's hash tag for the keys of commands with several. */
const HASH_TAG = "{t}";
/** It has the tag's length, since some tests write the protocol by hand. */
const NO_HASH_TAG = "<t>";

/** Of the suite's `default.conf`, what its tests rely on. */
const OPTIONS = [
  ...["--cluster-forward", "yes", "--notify-keyspace-events", "KEA"],
  ...["--enable-debug-command", "yes", "--enable-protected-configs", "yes"],
  ...["--latency-monitor-threshold", "1", "--repl-diskless-sync-delay", "0"],
];

/** The suite's own unit behind a name; undefined unless it runs through forwarding. */
export function forwardedUnit(name: string): string | undefined {
  const prefix = `${FORWARDING}/`;
  return name.startsWith(prefix) ? name.slice(prefix.length) : undefined;
}

/** A unit's source whose keys are spread over the shards. */
export function withoutHashTags(source: string): string {
  return source.replaceAll(HASH_TAG, NO_HASH_TAG);
}

/**
 * An addition to the suite's client. It does what an operator would do with the commands that
 * concern one node: settings go to every node, and `DEBUG` asks a key's owner about the key.
 *
 * Many tests send a blocking command and assume that it waits before the next command of
 * another connection arrives. In a cluster that takes round trips, which `settle` waits for.
 * A reply that a test waits for in vain fails that test, and not the rest of its unit.
 */
const ADMINISTRATION = `
rename ::redis::__dispatch__raw__ ::redis::__dispatch__one__
proc ::redis::on_node {port args} {
    if {![info exists ::redis::node($port)]} {
        set ::redis::node($port) [redis 127.0.0.1 $port]
        $::redis::node($port) select 9
    }
    set id [string range $::redis::node($port) [string length ::redis::redisHandle] end]
    ::redis::__dispatch__one__ $id [lindex $args 0] [lrange $args 1 end]
}
proc ::redis::owner_of {key} {
    set first [lindex $::redis::ports 0]
    set slot [::redis::on_node $first cluster keyslot $key]
    foreach row [::redis::on_node $first cluster slots] {
        if {[lindex $row 0] <= $slot && $slot <= [lindex $row 1]} {return [lindex $row 2 1]}
    }
}
set ::redis::blocker {}
proc ::redis::settle {} {
    set ::redis::blocker {}
    set first [lindex $::redis::ports 0]
    for {set try 0} {$try < 100} {incr try} {
        if {[catch {::redis::on_node $first dbsize}]} return
        set infos [lmap port $::redis::ports {::redis::on_node $port info cluster}]
        if {![regexp {transactions_active:[1-9]} $infos]} return
        after 5
    }
}
proc ::redis::await_reply {fd} {
    set timer [after 30000 {set ::redis::has_reply 0}]
    fileevent $fd readable {set ::redis::has_reply 1}
    vwait ::redis::has_reply
    fileevent $fd readable {}
    after cancel $timer
    if {!$::redis::has_reply} {error "assertion:no reply within 30 seconds"}
}
proc ::redis::__dispatch__raw__ {id method argv} {
    if {$method eq "read"} {::redis::await_reply $::redis::fd($id)}
    set name [string tolower $method]
    if {$::redis::blocker ni [list {} $id]} ::redis::settle
    if {$::redis::deferred($id) && [regexp {^(b[lrz]|xread)} $name]} {set ::redis::blocker $id}
    if {$name eq "multi"} {set ::redis::in_multi($id) 1}
    if {$name in {exec discard reset}} {unset -nocomplain ::redis::in_multi($id)}
    if {$name ni {config debug} || [info exists ::redis::in_multi($id)]} {
        return [::redis::__dispatch__one__ $id $method $argv]
    }
    # The suite restores all options of the first node, but each has its own directory.
    if {[lrange $argv 0 1] eq "set dir"} {return [::redis::__dispatch__one__ $id $method $argv]}
    switch -- "$name [string tolower [lindex $argv 0]]" {
        "debug object" - "debug digest-value" - "debug htstats-key" - "debug sdslen" {
            return [::redis::on_node [::redis::owner_of [lindex $argv 1]] debug {*}$argv]
        }
        "debug digest" {
            set digest 0
            foreach port $::redis::ports {
                set digest [expr {$digest ^ "0x[::redis::on_node $port debug digest]"}]
            }
            return [format %040llx $digest]
        }
        "config set" - "config resetstat" - "debug reload" - "debug loadaof" -
        "debug set-active-expire" - "debug quicklist-packed-threshold" -
        "debug set-allow-access-expired" - "debug set-disable-deny-scripts" {
            set reply [::redis::__dispatch__one__ $id $method $argv]
            foreach port [lrange $::redis::ports 1 end] {
                ::redis::on_node $port $method {*}$argv
                while {[string match *aof_rewrite_in_progress:1* [::redis::on_node $port info persistence]]} {
                    after 10
                }
            }
            return $reply
        }
    }
    ::redis::__dispatch__one__ $id $method $argv
}
`;

/** The cluster of one unit. `await using` stops it. */
export class ForwardingCluster implements AsyncDisposable {
  readonly #cluster: TestCluster;
  /** A run that is interrupted exits without disposing of anything. */
  readonly #kill = (): void => {
    for (const node of this.#cluster.nodes) node.signal("SIGKILL");
  };

  private constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    addEventListener("unload", this.#kill);
  }

  /** @param directives further settings of all nodes, one per line */
  static async start(
    binary: string,
    directives: string,
  ): Promise<ForwardingCluster> {
    const own = directives.split("\n").filter((line) => line !== "")
      .flatMap((line) => `--${line}`.split(" "));
    const options = [...OPTIONS, ...own];
    return new ForwardingCluster(
      await TestCluster.create(SHARDS, { binary, options, isAikv: true }),
    );
  }

  /** The arguments of `./runtest` that name the first node. */
  get arguments(): string[] {
    const [{ port }] = this.#cluster.nodes;
    // The replication stream of one node has only a part of what these tests expect.
    return [
      "--host",
      "127.0.0.1",
      "--port",
      String(port),
      "--tags",
      "-needs:repl",
    ];
  }

  /** Tcl to append to the suite's client. */
  get clientScript(): string {
    const ports = this.#cluster.nodes.map(({ port }) => port).join(" ");
    return `\nset ::redis::ports {${ports}}\n${ADMINISTRATION}`;
  }

  /**
   * What is wrong after a unit: a node is down, a lock or record is left, or no transaction
   * spanned shards although the unit's source has tagged keys.
   */
  async inspect(
    source: string,
    onLine?: (line: string) => void,
  ): Promise<Failure[]> {
    const { nodes } = this.#cluster;
    const total = async (field: string): Promise<number> => {
      const counts = await Promise.all(nodes.map((one) => count(one, field)));
      return counts.reduce((sum, one) => sum + one);
    };
    try {
      await until(
        "no lock or record of a transaction is left",
        async () => await total("active") + await total("records") === 0,
      );
      const committed = await total("committed");
      onLine?.(`${committed} transactions across shards were committed`);
      if (committed > 0 || !source.includes(HASH_TAG)) return [];
      return [{ name: "(the cluster)", detail: "nothing spanned shards" }];
    } catch (error) {
      const logs = nodes.map((node) => node.logs.slice(-2000));
      return [{ name: "(the cluster)", detail: [error, ...logs].join("\n") }];
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    removeEventListener("unload", this.#kill);
    return this.#cluster[Symbol.asyncDispose]();
  }
}

async function count(node: TestServer, field: string): Promise<number> {
  using client = await node.connect();
  const info = String(await client.call("INFO", "cluster"));
  return Number(info.match(`cluster_transactions_${field}:(\\d+)`)![1]);
}
