/** Paths: what they find, and how RedisJSON's are rewritten. */

import assert from "node:assert/strict";
import {
  compilePath,
  JsonPathError,
  keysTo,
} from "../../../../../src/json/mod.ts";
import { RewrittenPath } from "../../../../../src/json/path/rewrite.ts";
import { parseJson, utf8 } from "./_space.ts";

const STORE = parseJson(utf8(
  '{"a":[{"id":1,"n":"USB-c","free-shipping":true},{"id":2.0,"n":"blue"},3],"b":{"a":1e2,"x:y":"é","9":null},"ä":{"big":9007199254740993,"s":"\\ud834\\udd1e"}}',
));

function places(path: string): string[] {
  const latin1 = String.fromCharCode(...utf8(path));
  return compilePath(latin1).find(STORE).map((node) => keysTo(node).join("/"));
}

Deno.test("paths find places in order", () => {
  for (
    const [path, ...expected] of [
      ["$", ""],
      [".", ""],
      ["a[0]", "a/0"],
      [".a[-1]", "a/2"],
      ['["b"]', "b"],
      ["['b'].a", "b/a"],
      ["$..a", "a", "b/a"],
      ["$.a[*].free-shipping", "a/0/free-shipping"],
      ["$.a.[1].id", "a/1/id"],
      ["$.b.x:y", "b/x:y"],
      ["$.b.9", "b/9"],
      ["$.ä.big", "ä/big"],
      ["$.a[0,1].id", "a/0/id", "a/1/id"],
      ["$.a[1:]", "a/1", "a/2"],
      ["$.a[::-1].id", "a/1/id", "a/0/id"],
      ["$.a[0:3:2]", "a/0", "a/2"],
      ["$.a[0,0]", "a/0", "a/0"],
      ["$.b.*", "b/a", "b/x:y", "b/9"],
      ["$..[?(@.id)]", "a/0", "a/1"],
      ["$.a[?@.id==2]", "a/1"],
      ["$.a[?(@.id>0&&@.n)].n", "a/0/n", "a/1/n"],
      ["$.a[?(@.id==1||@==3)]", "a/0", "a/2"],
      ["$.a[?!(@.id)]", "a/2"],
      ["$.a[?(@.n =~ '(?i)usb')]", "a/0"],
      ["$.a[?(@.n =~ '^u')]"],
      ["$.a[?(@.n =~ '(?ix) u s b')]", "a/0"],
      ["$.a[?match(@.n, 'b.*e')]", "a/1"],
      ["$.a[?search(@.n, 'lu')]", "a/1"],
      ["$.a[?length(@.n)>4]", "a/0"],
      ["$[?count(@.*)==2]", "ä"],
      ["$[?value(@..big)==9007199254740993]", "ä"],
      ["$[?@.big==9007199254740992]"],
      ["$[?@.big>9007199254740992]", "ä"],
      ["$[?length(@.s)==1]", "ä"],
      ["$.b[?(@==null)]", "b/9"],
      ["$.a[?(@.id==$.a[1].id)]", "a/1"],
      ["$.nope.nope"],
    ]
  ) assert.deepEqual(places(path), expected, path);
});

Deno.test("a path that cannot be understood says where", () => {
  for (
    const [path, part] of [
      [
        "$.a[",
        'Error occurred on position 4, "$.a[ <<<<----", expected one of the following',
      ],
      [".arr[-inf]", 'position 7, "$.arr[- ---->>>> inf]"'],
      ["gar\0bage", "position 5"],
      ["$.a b", "expected one of the following: '.<string>'"],
      ["$..", "expected one of the following: <string>"],
      ["", "expected one of the following: <string>"],
      ["$.a[?(@.id", "expected one of the following: ')'"],
      ["$['x", "expected one of the following: '''"],
      ["$.a[?nope(@)]", "no such function 'nope'"],
      ["$.a[?@.*==1]", "Error occurred on position"],
      ["$[99999999999999999999]", "Error occurred on position"],
      ["$[01]", "Error occurred on position"],
    ]
  ) {
    assert.throws(
      () => compilePath(path),
      (error) => error instanceof JsonPathError && error.message.includes(part),
      path,
    );
  }
});

Deno.test("paths nested too deep or too long are refused", () => {
  const nested = [
    `$[?${"(".repeat(5000)}@.a${")".repeat(5000)}]`,
    `$[?${"!".repeat(5000)}@.a]`,
    `$${"[?@".repeat(5000)}`,
    `$.${"a".repeat(100_000)}`,
  ];
  for (const path of nested) {
    assert.throws(() => compilePath(path), JsonPathError, path.slice(0, 20));
  }
  const many = `$${".a".repeat(5000)}`;
  assert.deepEqual(compilePath(many).find(STORE), []);
});

Deno.test("RedisJSON's ways of writing become those of RFC 9535", () => {
  for (
    const [path, expected] of [
      ["$.a.b", "$.a.b"],
      ["$.free-shipping", '$["free-shipping"]'],
      ["$..x-y", '$..["x-y"]'],
      ["$.[0].['x']", "$[0]['x']"],
      ["$.*..*", "$.*..*"],
      [
        "$[?(@.a=~'x'&&@.b-c>1)]",
        `$[?(redisjson_regex(@.a, 'x') && @["b-c"] > 1)]`,
      ],
      ["$ . a [ 1 , 2 ]", "$.a[1,2]"],
    ]
  ) assert.equal(new RewrittenPath(path).text, expected);
});
