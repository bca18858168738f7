/** What a connection has set up, which the next owner sets up again. Texts are byte strings. */

/** These may be long, and mostly grow at their ends. */
const LISTS = ["channels", "patterns", "shardChannels", "queue"] as const;
type ListName = typeof LISTS[number];

/** The user with all rights, whose name no listed user can have. */
export const OWN_USER = " ";

export interface ConnectionState
  extends Readonly<Record<ListName, readonly string[]>> {
  /** It is an ordinary client, not a connection of the library. */
  readonly isClient: boolean;
  readonly db: number;
  readonly protocol: number;
  readonly user: string;
  readonly isAuthenticated: boolean;
  /** Its name, and the name and version of its library. */
  readonly names: readonly [string, string, string];
  /** Commands that turn on its modes, such as CLIENT TRACKING, as RESP. */
  readonly modes: readonly string[];
  /** Nobody can tell whether its watched keys change during a handover. */
  readonly isWatching: boolean;
  /** `queue` has MULTI and the commands behind it, as RESP. */
  readonly queue: readonly string[];
  /** It has something that no other server can continue, such as a replica's stream. */
  readonly isBound: boolean;
}

export const FIRST_STATE: ConnectionState = {
  isClient: false,
  db: 0,
  protocol: 2,
  user: OWN_USER,
  isAuthenticated: true,
  names: ["", "", ""],
  modes: [],
  isWatching: false,
  isBound: false,
  channels: [],
  patterns: [],
  shardChannels: [],
  queue: [],
};

/** A state whose lists leave out the beginnings that they share with the last state. */
export interface StateChange extends ConnectionState {
  readonly keptCounts: readonly number[];
}

export function changeOf(
  last: ConnectionState,
  next: ConnectionState,
): StateChange {
  const change = { ...next, keptCounts: [] as number[] };
  for (const name of LISTS) {
    const [before, after] = [last[name], next[name]];
    let count = 0;
    while (count < before.length && before[count] === after[count]) count++;
    change.keptCounts.push(count);
    change[name] = after.slice(count);
  }
  return change;
}

export function changed(
  last: ConnectionState,
  { keptCounts, ...next }: StateChange,
): ConnectionState {
  LISTS.forEach((name, index) => {
    next[name] = last[name].slice(0, keptCounts[index]).concat(next[name]);
  });
  return next;
}

export function isSubscribed(state: ConnectionState): boolean {
  const { channels, patterns, shardChannels } = state;
  return channels.length + patterns.length + shardChannels.length > 0;
}
