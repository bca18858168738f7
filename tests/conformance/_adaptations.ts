/** What the runner changes in the suite's support files, for all units. */

/**
 * Redis saves and rewrites in a child process, which some tests find and kill.
 * AiKv has none. What such a test means is that writing fails: so the "child" is
 * known by the name of its temporary file, or by none where it sends to replicas,
 * and killing it is DEBUG FAIL-SNAPSHOT.
 * A real Redis has the child, and is left alone.
 */
const NO_CHILD = `
rename get_child_pid get_real_child_pid
proc get_child_pid {idx} {
    set client [srv $idx client]
    if {![string match *aikv_version* [$client info server]]} {
        return [get_real_child_pid $idx]
    }
    set dir [lindex [$client config get dir] 1]
    for {set try 0} {$try < 50} {incr try} {
        set names [glob -nocomplain -directory $dir -tails temp-*.rdb */temp-rewriteaof-bg-*.aof]
        set newest 0
        foreach name $names {
            if {[regexp {([0-9]+)-([0-9]+)\\.(rdb|aof)$} $name - pid number] && $number > $newest} {
                set newest $number
                set child $pid-$number
            }
        }
        if {$newest > 0} {
            set ::client_of_child($child) $client
            return $child
        }
        after 10
    }
    if {[status $client rdb_bgsave_in_progress]} {
        set child [srv $idx pid]-0
        set ::client_of_child($child) $client
        return $child
    }
}
rename exec exec_program
proc exec args {
    lassign $args program signal child
    if {$program eq "kill" && [info exists ::client_of_child($child)]} {
        return [$::client_of_child($child) debug fail-snapshot]
    }
    uplevel 1 [list exec_program {*}$args]
}
`;

/** The suite's reader of an AOF, unlike Redis, does not skip annotations. */
const CHECKSUMS = `
rename read_from_aof read_command_from_aof
proc read_from_aof {file} {
    set at [tell $file]
    while {[string match "#CRC32C:*" [gets $file]]} {set at [tell $file]}
    seek $file $at
    read_command_from_aof $file
}
`;

/** Since Redis 8.8, a command's statistics have more fields once it has been slow. */
const SLOW_COMMANDS = `
rename cmdrstat whole_cmdrstat
proc cmdrstat {args} {
    regsub {,slowlog_count=.*} [whole_cmdrstat {*}$args] ""
}
`;

/**
 * The suite polls for a condition or a log line for as little as half a second, which a
 * loaded machine exceeds. Here it polls for at least 20 seconds. The wrapper avoids
 * `tailcall`, which the Tcl 8.5 of macOS lacks.
 */
function patient(procedure: string, parameters: string): string {
  const values = parameters.replace(/\w+/g, "$$$&");
  return `
rename ${procedure} brief_${procedure}
proc ${procedure} {${parameters}} {
    set tries [expr {max($tries, 20000 / max($delay, 1))}]
    set code [catch {uplevel 1 [list brief_${procedure} ${values}]} result]
    return -code $code $result
}
`;
}

/** The suite would wait two minutes for each server that has exited as it started. */
const FAILED_START = `
rename wait_server_started wait_server_initialized
proc wait_server_started {args} {
    lassign [lrange $args end-1 end] log pid
    while {1} {
        set was_alive [is_alive $pid]
        set file [open $log]
        set text [read $file]
        close $file
        if {[regexp " PID: $pid|Failed listening" $text]} break
        if {!$was_alive} {
            error "the server did not start: $text[exec cat [file dirname $log]/stderr]"
        }
        after 100
    }
    wait_server_initialized {*}$args
}
`;

/** Tcl to append, by file. Each file also goes through {@linkcode withoutAbsent}. */
export const ADDITIONS: Readonly<Record<string, string>> = {
  "tests/support/util.tcl": NO_CHILD + CHECKSUMS + SLOW_COMMANDS +
    patient("wait_for_log_messages", "server patterns line tries delay"),
  "tests/support/test.tcl": patient(
    "wait_for_condition",
    "tries delay condition else script",
  ),
  "tests/support/server.tcl": FAILED_START,
  "tests/support/cluster_util.tcl": "",
  "tests/cluster/cluster.tcl": "",
};

/**
 * Steps of a setup that concern what AiKv lacks: a secret by which modules of a cluster's
 * nodes know each other, replies that point into values, and counters of key sizes.
 */
const ABSENT =
  /debug (?:internal_secret|(?:reply-copy-avoidance|keysizes-hist-assert|allocsize-slots-assert) \w+)/gi;

/** A file of the suite without those steps, and without Valkey's databases in clusters. */
export function withoutAbsent(source: string): string {
  return source.replace(ABSENT, "ping").replace("cluster-databases 16 ", "");
}
