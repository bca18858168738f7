/** The text of the guide. Each command works on the sample data, in any order. */

export interface Topic {
  readonly title: string;
  readonly text: string;
  /** Lines as for redis-cli. */
  readonly commands: readonly string[];
}

export const TOPICS: readonly Topic[] = [
  {
    title: "Strings and counters",
    text: "A key holds a value, and may expire.",
    commands: [
      'SET greeting "Hello, world" EX 3600',
      "GET greeting",
      "INCR visits",
    ],
  },
  {
    title: "Hashes, lists and sorted sets",
    text: "Read a product, the shipping queue and the three bestsellers.",
    commands: [
      "HGETALL product:1",
      "LRANGE shipping 0 2",
      "ZRANGE bestsellers 0 2 REV",
    ],
  },
  {
    title: "JSON",
    text: "Read and change the parts of a document by their paths.",
    commands: [
      "JSON.GET order:1",
      "JSON.NUMINCRBY order:1 $.lines[0].count 1",
    ],
  },
  {
    title: "Search",
    text: "An index follows the products as they change.",
    commands: [
      'FT.SEARCH products "steel @price:[10 40]" RETURN 2 name price',
      "FT.AGGREGATE products * GROUPBY 1 @kind REDUCE AVG 1 @price AS average",
    ],
  },
  {
    title: "Scripts",
    text: "A Lua script runs atomically. This one adds up two prices.",
    commands: [
      `EVAL "return redis.call('HGET', KEYS[1], 'price') + redis.call('HGET', KEYS[2], 'price')" 2 product:1 product:2`,
    ],
  },
];
