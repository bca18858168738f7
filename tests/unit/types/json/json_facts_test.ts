/**
 * What RedisJSON's documentation says that its commands reply, as facts: the
 * inputs and replies of its examples, and of what its tests assert.
 */

import assert from "node:assert/strict";
import type { PlainValue } from "../../../_support/mod.ts";
import { TypeServer } from "../_type_server.ts";

/** A command line and what it replies. */
type Fact = readonly [line: string, reply: PlainValue];

async function check(facts: readonly Fact[], protocol = 2): Promise<void> {
  const server = await TypeServer.start();
  if (protocol === 3) await server.ask("HELLO 3");
  for (const [line, reply] of facts) {
    assert.deepEqual(await server.ask(line), reply, line);
  }
}

const HEADPHONES =
  '{"name":"Noise-cancelling Bluetooth headphones","description":"Wireless","connection":{"wireless":true,"type":"Bluetooth"},"price":99.98,"stock":25,"colors":["black","silver"]}';
const NO_KEY =
  "(error) ERR could not perform this operation on a key that doesn't exist";
const WRONG_KEY = "(error) Existing key has wrong Redis type";

Deno.test("JSON.SET replaces, adds and updates many, as its examples do", () =>
  check([
    [`JSON.SET doc $ '{"a":2}'`, "OK"],
    ["JSON.SET doc $.a 3", "OK"],
    ["JSON.GET doc $", '[{"a":3}]'],
    [`JSON.SET doc $ '{"a":2}'`, "OK"],
    ["JSON.SET doc $.b 8", "OK"],
    ["JSON.GET doc $", '[{"a":2,"b":8}]'],
    [`JSON.SET doc $ '{"f1":{"a":1},"f2":{"a":2}}'`, "OK"],
    ["JSON.SET doc $..a 3", "OK"],
    ["JSON.GET doc", '{"f1":{"a":3},"f2":{"a":3}}'],
    ["TYPE doc", "ReJSON-RL"],
  ]));

Deno.test("JSON.SET keeps to NX and XX, and to what paths allow", () =>
  check([
    ["JSON.SET test . {} XX", null],
    ["JSON.SET test . {} NX", "OK"],
    ["JSON.SET test . {} NX", null],
    ["JSON.SET test . {} XX", "OK"],
    ["JSON.SET test .foo [] XX", null],
    ["JSON.SET test .foo [] NX", "OK"],
    ["JSON.SET test .foo [] NX", null],
    ["JSON.SET test .foo [1] XX", "OK"],
    ["JSON.SET test .foo[1] null NX", "(error) ERR array index out of range"],
    ["JSON.SET test .foo[0] null NX", null],
    ["JSON.SET test .foo [] NN", "(error) ERR syntax error"],
    ["JSON.SET test .foo [] XX NX", "(error) ERR syntax error"],
    ["JSON.SET test .foo [] FORMAT TT", "(error) ERR wrong format"],
    ["JSON.SET test $..f 1", "(error) Err wrong static path"],
    ["JSON.SET test $[0] 1", "(error) ERR array index out of range"],
    ["JSON.SET test $.x.y 1", null],
    [
      "JSON.SET new $.x 1",
      "(error) ERR new objects must be created at the root",
    ],
    ["JSON.SET new $.x 1 XX", null],
    [
      "JSON.SET test .",
      "(error) ERR wrong number of arguments for 'json.set' command",
    ],
  ]));

Deno.test("names may hold what brackets and RedisJSON's dots allow", () =>
  check([
    ["JSON.SET x . {}", "OK"],
    [`JSON.SET x '.["f1"]' {}`, "OK"],
    [`JSON.SET x '.["f1"].f2' [0,0,0]`, "OK"],
    [`JSON.SET x '.["f1"].f2[1]' {}`, "OK"],
    [`JSON.SET x '.["f1"].f2[1]["f.]$.f"]' {}`, "OK"],
    [`JSON.SET x '.["f1"]["f2"][1]["f.]$.f"]' 1`, "OK"],
    [`JSON.SET x '.["f3"].f2' 1`, null],
    ["JSON.GET x", '{"f1":{"f2":[0,{"f.]$.f":1},0]}}'],
    [`JSON.SET x $ '{"$":"$"}'`, "OK"],
    [`JSON.SET x a '"a"'`, "OK"],
    [`JSON.SET x $a '"$a"'`, "OK"],
    [`JSON.SET x '$["$a["]' '"$a["'`, "OK"],
    ["JSON.GET x $", '[{"$":"$","a":"a","$a":"$a","$a[":"$a["}]'],
    ["JSON.GET x $.$", '["$"]'],
    ["JSON.GET x a", '"a"'],
    ["JSON.GET x $a", '"$a"'],
    ["JSON.SET n . [1,2,3]", "OK"],
    ["JSON.GET n .[1]", "2"],
    ["JSON.GET n [1]", "2"],
    ["JSON.GET n $.[1]", "[2]"],
    ["JSON.GET n $[-1]", "[3]"],
  ]));

Deno.test("JSON.GET gives one path or several, legacy or not, formatted or not", () =>
  check([
    [`JSON.SET doc $ '{"a":2, "b": 3, "nested": {"a": 4, "b": null}}'`, "OK"],
    ["JSON.GET doc $..b", "[3,null]"],
    ["JSON.GET doc ..a $..b", '{"..a":[2,4],"$..b":[3,null]}'],
    ["JSON.GET doc .a .b", '{".a":2,".b":3}'],
    ["JSON.GET doc $.nope .a", '{"$.nope":[],".a":[2]}'],
    ["JSON.GET doc .nope .a", "(error) ERR Path does not exist"],
    ["JSON.GET doc .nope", "(error) ERR Path does not exist"],
    ["JSON.GET doc $.nope", "[]"],
    ["JSON.GET none", null],
    ["JSON.GET none $...$$", null],
    ["SET string x", "OK"],
    ["JSON.GET string", WRONG_KEY],
    [
      "JSON.GET doc FORMAT EXPAND $",
      "(error) ERR FORMAT argument is not supported on RESP2",
    ],
    [
      "JSON.GET doc INDENT",
      "(error) ERR wrong number of arguments for 'json.get' command",
    ],
    ["JSON.GET doc $.a FORMAT EXPAND", "[2]"],
    ["JSON.GET doc $.a FORMAT JSON", "(error) ERR wrong reply format"],
    ["JSON.GET doc NOESCAPE .a", "2"],
    [
      "JSON.GET doc INDENT '  ' NEWLINE | SPACE ' ' $.nested",
      '[|  {|    "a": 4,|    "b": null|  }|]',
    ],
    [
      "JSON.GET doc SPACE ' ' .a .nested",
      '{".a": 2,".nested": {"a": 4,"b": null}}',
    ],
    ["JSON.SET empty $ '[{},[]]'", "OK"],
    ["JSON.GET empty INDENT > NEWLINE |", "[|>{},|>[]|]"],
  ]));

Deno.test("JSON.MGET gives null where there is nothing", () =>
  check([
    [`JSON.SET doc1 $ '{"a":1, "b": 2, "nested": {"a": 3}, "c": null}'`, "OK"],
    [`JSON.SET doc2 $ '{"a":4, "b": 5, "nested": {"a": 6}, "c": null}'`, "OK"],
    ["JSON.MGET doc1 doc2 $..a", ["[1,3]", "[4,6]"]],
    ["JSON.MGET doc1 none doc2 .b", ["2", null, "5"]],
    ["JSON.MGET doc1 doc2 42isnotapath", [null, null]],
    ["JSON.MGET doc1 doc2 $.no", ["[]", "[]"]],
    ["SET string x", "OK"],
    ["JSON.MGET string doc1 .a", [null, "1"]],
  ]));

Deno.test("JSON.MSET stores all or nothing", () =>
  check([
    [`JSON.SET doc2 $ '{"f":{"a":1}}'`, "OK"],
    [
      `JSON.MSET doc1 $ '{"a":2}' doc2 $.f.a 3 doc3 $ '{"f1":{"a":1},"f2":{"a":2}}'`,
      "OK",
    ],
    ["JSON.GET doc1 $", '[{"a":2}]'],
    ["JSON.GET doc2 $", '[{"f":{"a":3}}]'],
    ["JSON.GET doc3", '{"f1":{"a":1},"f2":{"a":2}}'],
    [
      "JSON.MSET doc1 $ 1 nope $.x 2",
      "(error) ERR new objects must be created at the root",
    ],
    [
      "JSON.MSET doc1 $ 1 doc2 $ {",
      "(error) EOF while parsing an object at line 1 column 1",
    ],
    ["JSON.GET doc1 $", '[{"a":2}]'],
    [
      "JSON.MSET doc1 $",
      "(error) ERR wrong number of arguments for 'json.mset' command",
    ],
    [
      "JSON.MSET doc1 $ 1 doc2",
      "(error) ERR wrong number of arguments for 'json.mset' command",
    ],
  ]));

Deno.test("JSON.MERGE creates, replaces, deletes and merges arrays whole", () =>
  check([
    [`JSON.SET doc $ '{"a":2}'`, "OK"],
    ["JSON.MERGE doc $.b 8", "OK"],
    ["JSON.GET doc $", '[{"a":2,"b":8}]'],
    ["JSON.MERGE doc $.a 3", "OK"],
    [`JSON.MERGE doc $ '{"a":null}'`, "OK"],
    ["JSON.GET doc $", '[{"b":8}]'],
    [`JSON.SET doc $ '{"a":[2,4,6,8]}'`, "OK"],
    ["JSON.MERGE doc $.a [10,12]", "OK"],
    ["JSON.GET doc $", '[{"a":[10,12]}]'],
    [`JSON.SET doc $ '{"f1":{"a":1},"f2":{"a":2}}'`, "OK"],
    [`JSON.MERGE doc $ '{"f1":null,"f2":{"a":3,"b":4},"f3":[2,4,6]}'`, "OK"],
    ["JSON.GET doc", '{"f2":{"a":3,"b":4},"f3":[2,4,6]}'],
    [`JSON.SET n $ '{"a":{"b1":{"f":{"c1":1}},"b2":{"f":{"c2":2}}}}'`, "OK"],
    [`JSON.MERGE n $.a.* '{"f":{"t":[6]}}'`, "OK"],
    ["JSON.ARRAPPEND n $.a.b1.f.t 7", [2]],
    [
      "JSON.GET n",
      '{"a":{"b1":{"f":{"c1":1,"t":[6,7]}},"b2":{"f":{"c2":2,"t":[6]}}}}',
    ],
    [`JSON.MERGE n $.a.b1 '{"new":{"x":null,"y":{"z":null}}}'`, "OK"],
    ["JSON.GET n .a.b1.new", '{"y":{}}'],
    [`JSON.MERGE fresh $ '{"a":null}'`, "OK"],
    ["JSON.GET fresh", '{"a":null}'],
    [
      "JSON.MERGE none $.a 1",
      "(error) ERR new objects must be created at the root",
    ],
    ["JSON.MERGE n $.no.no 1", null],
  ]));

Deno.test("JSON.DEL counts the values it takes away", () =>
  check([
    [`JSON.SET doc $ '{"a":1,"nested":{"a":2,"b":3}}'`, "OK"],
    ["JSON.DEL doc $..a", 2],
    ["JSON.GET doc $", '[{"nested":{"b":3}}]'],
    ["JSON.SET arr $ '[0,1,2,3,4,5,6,7,8,9]'", "OK"],
    ["JSON.DEL arr $[1:4]", 3],
    ["JSON.DEL arr '$[0,0,-1]'", 2],
    ["JSON.GET arr", "[4,5,6,7,8]"],
    ["JSON.DEL arr '$[?(@>5)]'", 3],
    ["JSON.GET arr", "[4,5]"],
    [
      `JSON.SET deep $ '{"a":{"a":{"a":1}},"b":[{"a":1},{"a":[{"a":1}]}]}'`,
      "OK",
    ],
    ["JSON.DEL deep $..a", 3],
    ["JSON.GET deep", '{"b":[{},{}]}'],
    ["JSON.FORGET deep $.b", 1],
    ["JSON.FORGET deep $.b", 0],
    ["JSON.SET deep $ {} NX", "OK"],
    ["JSON.DEL deep", 1],
    ["EXISTS deep", 0],
    ["JSON.DEL none $.a", 0],
  ]));

Deno.test("JSON.TYPE names types", () =>
  check([
    [
      `JSON.SET doc $ '{"a":2,"nested":{"a":true},"foo":"bar","n":null,"f":1.0,"l":[]}'`,
      "OK",
    ],
    ["JSON.TYPE doc $..foo", ["string"]],
    ["JSON.TYPE doc $..a", ["integer", "boolean"]],
    ["JSON.TYPE doc $..dummy", []],
    ["JSON.TYPE doc .dummy", null],
    ["JSON.TYPE doc", "object"],
    ["JSON.TYPE doc .f", "number"],
    ['JSON.TYPE doc \'$["n","l"]\'', ["null", "array"]],
    ["JSON.TYPE none $.a", null],
    ["JSON.TYPE none", null],
  ]));

Deno.test("JSON.NUMINCRBY and NUMMULTBY calculate as RedisJSON", () =>
  check([
    [`JSON.SET doc . '{"a":"b","b":[{"a":2},{"a":5},{"a":"c"}]}'`, "OK"],
    ["JSON.NUMINCRBY doc $.a 2", "[null]"],
    ["JSON.NUMINCRBY doc $..a 2", "[null,4,7,null]"],
    ["JSON.NUMMULTBY doc $..a 2", "[null,8,14,null]"],
    ["JSON.NUMINCRBY doc $.nope 2", "[]"],
    [
      "JSON.NUMINCRBY doc .a 2",
      "(error) ERR Path does not exist or does not contains a number",
    ],
    ["JSON.NUMINCRBY doc $.b[0].a '\"x\"'", "(error) bad input number"],
    ["JSON.NUMINCRBY none $ 1", NO_KEY],
    ["JSON.SET num . 0", "OK"],
    ["JSON.NUMINCRBY num . 1", "1"],
    ["JSON.NUMINCRBY num . 1.5", "2.5"],
    ["JSON.NUMINCRBY num . .5", "(error) expected value at line 1 column 1"],
    ["JSON.NUMINCRBY num . 0.5", "3.0"],
    ["JSON.NUMINCRBY num . 1", "4.0"],
    ["JSON.SET num $ 9223372036854775807", "OK"],
    ["JSON.NUMINCRBY num $ 1", "(error) ERR numeric overflow"],
    ["JSON.SET num $ 0", "OK"],
    ["JSON.NUMINCRBY num $ 9223372036854775809", "[9.223372036854776e18]"],
    ["JSON.SET num $ 9223372036854775808", "OK"],
    ["JSON.TYPE num $", ["integer"]],
    ["JSON.GET num $", "[9223372036854775808]"],
    ["JSON.NUMINCRBY num $ 0", "[9.223372036854776e18]"],
    ["JSON.SET big . 1.6350000000001313e+308", "OK"],
    [
      "JSON.NUMINCRBY big . 1.6350000000001313e+308",
      "(error) ERR result is not a number",
    ],
    ["JSON.NUMMULTBY big . 2", "(error) ERR result is not a number"],
    ["JSON.GET big .", "1.6350000000001313e308"],
    ["JSON.SET p $ 12", "OK"],
    ["JSON.NUMPOWBY p $ 2", "[144]"],
  ]));

Deno.test("JSON.TOGGLE, STRAPPEND and STRLEN", () =>
  check([
    [
      `JSON.SET doc $ '{"bool":true,"a":"foo","nested":{"a":"hello"},"nested2":{"a":31},"u":"äß€𝄞"}'`,
      "OK",
    ],
    ["JSON.TOGGLE doc $.bool", [0]],
    ["JSON.TOGGLE doc $.bool", [1]],
    ["JSON.TOGGLE doc .bool", "false"],
    ["JSON.TOGGLE doc $.a", [null]],
    [
      "JSON.TOGGLE doc .a",
      "(error) ERR Path does not exist or not a bool",
    ],
    [`JSON.STRAPPEND doc $..a '"baz"'`, [6, 8, null]],
    ["JSON.STRLEN doc $..a", [6, 8, null]],
    ["JSON.STRLEN doc $.u", [11]],
    [`JSON.STRAPPEND doc .a '"é"'`, 8],
    ["JSON.STRLEN doc .a", 8],
    [
      "JSON.STRLEN doc .bool",
      "(error) WRONGTYPE wrong type of path value - expected string",
    ],
    ["JSON.STRLEN doc .nope", "(error) ERR Path does not exist"],
    ["JSON.STRLEN none .a", null],
    ["JSON.STRLEN none $.a", NO_KEY],
    [
      "JSON.STRAPPEND doc .bool '\"x\"'",
      "(error) ERR Path does not exist or not a string",
    ],
    [
      "JSON.STRAPPEND doc .a 5",
      "(error) WRONGTYPE wrong type of path value - expected string",
    ],
    [`JSON.SET s . '"foo"'`, "OK"],
    [`JSON.STRAPPEND s '"bar"'`, 6],
    ["JSON.GET s", '"foobar"'],
  ]));

Deno.test("JSON.ARRAPPEND, ARRINSERT, ARRLEN and ARRINDEX, as their examples do", () =>
  check([
    [`JSON.SET item:1 $ '${HEADPHONES}'`, "OK"],
    [`JSON.ARRAPPEND item:1 $.colors '"blue"'`, [3]],
    ["JSON.GET item:1 $.colors[*]", '["black","silver","blue"]'],
    [`JSON.ARRINSERT item:1 $.colors 2 '"yellow"' '"gold"'`, [5]],
    ["JSON.GET item:1 $.colors", '[["black","silver","yellow","gold","blue"]]'],
    [`JSON.ARRINDEX item:1 $..colors '"silver"'`, [1]],
    ["JSON.ARRLEN item:1 '$.[*]'", [null, null, null, null, null, 5]],
    ["JSON.SET a . [0]", "OK"],
    ["JSON.ARRINSERT a . -2 9", "(error) ERR index out of bounds"],
    ["JSON.ARRINSERT a . -1 9", 2],
    ["JSON.ARRINSERT a . 2 8", 3],
    ["JSON.GET a", "[9,0,8]"],
    ["JSON.ARRINSERT a . x 8", "(error) Couldn't parse as integer"],
    [
      "JSON.ARRAPPEND item:1 .name 1",
      "(error) ERR Path does not exist or not an array",
    ],
    ["JSON.ARRAPPEND none . 1", NO_KEY],
    ["JSON.ARRLEN none", null],
    ["JSON.ARRLEN none $", NO_KEY],
    [
      "JSON.ARRLEN item:1 .name",
      "(error) ERR Path does not exist or not an array",
    ],
    ["JSON.ARRLEN item:1 .nope", "(error) ERR Path does not exist"],
    ["JSON.SET t . '{\"arr\":[0,1,2,3,2,1,0]}'", "OK"],
    ["JSON.ARRINDEX t .arr 0", 0],
    ["JSON.ARRINDEX t .arr 3", 3],
    ["JSON.ARRINDEX t .arr 4", -1],
    ["JSON.ARRINDEX t .arr 0 1", 6],
    ["JSON.ARRINDEX t .arr 0 -1", 6],
    ["JSON.ARRINDEX t .arr 0 6", 6],
    ["JSON.ARRINDEX t .arr 0 5 0", 6],
    ["JSON.ARRINDEX t .arr 2 -2 6", -1],
    ["JSON.ARRINDEX t .arr 1.0", -1],
    [
      "JSON.ARRINDEX t . 0",
      "(error) WRONGTYPE wrong type of path value - expected array",
    ],
    ["JSON.ARRINDEX none .arr 0", "(error) ERR Path does not exist"],
    [
      "JSON.ARRINDEX t .arr 0 1 2 3",
      "(error) ERR wrong number of arguments for 'json.arrindex' command",
    ],
  ]));

Deno.test("JSON.ARRPOP and ARRTRIM forgive indexes beyond the ends", () =>
  check([
    ['JSON.SET key $ \'[{"max":[60,70,80]},{"max":[80,90,100,120]}]\'', "OK"],
    ["JSON.ARRPOP key $.[1].max 0", ["80"]],
    ["JSON.ARRINSERT key $.[1].max 0 85", [4]],
    ["JSON.ARRAPPEND key $.[1].max 140 160 180 200 220 240 260 280", [12]],
    ["JSON.ARRTRIM key $.[1].max 4 8", [5]],
    ["JSON.GET key $.[1].max", "[[140,160,180,200,220]]"],
    ['JSON.SET a . \'[0,"x",{"b":1},[2]]\'', "OK"],
    ["JSON.ARRPOP a", "[2]"],
    ["JSON.ARRPOP a . 99", '{"b":1}'],
    ["JSON.ARRPOP a . -99", "0"],
    ["JSON.ARRPOP a $", ['"x"']],
    ["JSON.ARRPOP a $", [null]],
    ["JSON.ARRPOP a", null],
    ["JSON.ARRPOP key $[0].nope", []],
    ["JSON.ARRPOP key $[0]", [null]],
    [
      "JSON.ARRPOP key .[0]",
      "(error) ERR Path does not exist or not an array",
    ],
    ["JSON.ARRPOP none", NO_KEY],
    [
      "JSON.ARRPOP key FORMAT STRINGS $",
      "(error) ERR FORMAT argument is not supported on RESP2",
    ],
    ["JSON.ARRPOP key FORMAT JSON $", "(error) ERR wrong reply format"],
    ["JSON.SET t . '[0,1,2,3,4]'", "OK"],
    ["JSON.ARRTRIM t . 1 -2", 3],
    ["JSON.ARRTRIM t . 0 99", 3],
    ["JSON.ARRTRIM t . 2 1", 0],
    ["JSON.ARRTRIM t . 0 0", 0],
    ["JSON.SET t . '[0,1,2]'", "OK"],
    ["JSON.ARRTRIM t $ 3 3", [0]],
    [
      "JSON.ARRTRIM key .[0] 0 1",
      "(error) ERR Path does not exist or not an array",
    ],
  ]));

Deno.test("arrays within arrays are changed before those they are in", () =>
  check([
    [`JSON.SET k $ '{"a":[[1,2,3],[4,5,6]]}'`, "OK"],
    ["JSON.ARRPOP k $..* -1", ["[4,5]", "3", "6", ...Array(6).fill(null)]],
    ["JSON.GET k", '{"a":[[1,2]]}'],
    [`JSON.SET k $ '{"a":[[1,2,3],[4,5,6]]}'`, "OK"],
    ["JSON.ARRTRIM k $..* 0 0", [1, 1, 1, ...Array(6).fill(null)]],
    ["JSON.GET k", '{"a":[[1]]}'],
    [`JSON.SET k $ '{"a":[[1,2],[3,4]]}'`, "OK"],
    ["JSON.ARRINSERT k $..* 0 99", [3, 3, 3, ...Array(4).fill(null)]],
    ["JSON.GET k", '{"a":[99,[99,1,2],[99,3,4]]}'],
    // A legacy path tells of the one changed last.
    [
      `JSON.SET k $ '{"a":["foo"],"n1":{"a":["hello",null,"world"]},"n2":{"a":31}}'`,
      "OK",
    ],
    ["JSON.ARRPOP k ..a 1", "null"],
    ["JSON.GET k", '{"a":[],"n1":{"a":["hello","world"]},"n2":{"a":31}}'],
    ["JSON.ARRINSERT k ..a 0 1", 3],
  ]));

Deno.test("JSON.OBJKEYS and OBJLEN", () =>
  check([
    [`JSON.SET doc $ '{"a":[3],"nested":{"a":{"b":2,"c":1}}}'`, "OK"],
    ["JSON.OBJKEYS doc $..a", [null, ["b", "c"]]],
    ["JSON.OBJLEN doc $..a", [null, 2]],
    ["JSON.OBJKEYS doc", ["a", "nested"]],
    ["JSON.OBJLEN doc", 2],
    [
      "JSON.OBJKEYS doc .a",
      "(error) ERR Path does not exist or not an object",
    ],
    [
      "JSON.OBJLEN doc .a",
      "(error) WRONGTYPE wrong type of path value - expected object",
    ],
    ["JSON.OBJKEYS doc .nope", null],
    ["JSON.OBJLEN doc .nope", null],
    ["JSON.OBJKEYS none", null],
    ["JSON.OBJLEN none", null],
    ["JSON.OBJKEYS none $", NO_KEY],
    [
      "JSON.OBJLEN none $.a",
      "(error) ERR Path does not exist or not an object",
    ],
  ]));

Deno.test("JSON.CLEAR empties containers and zeroes numbers", () =>
  check([
    [
      `JSON.SET doc $ '{"obj":{"a":1,"b":2},"arr":[1,2,3],"str":"foo","bool":true,"int":42,"float":3.14}'`,
      "OK",
    ],
    ["JSON.CLEAR doc $.*", 4],
    [
      "JSON.GET doc $",
      '[{"obj":{},"arr":[],"str":"foo","bool":true,"int":0,"float":0}]',
    ],
    ["JSON.CLEAR doc $.*", 0],
    ["JSON.CLEAR doc", 1],
    ["JSON.GET doc $", "[{}]"],
    [
      `JSON.SET n . '{"n":42,"s":"42","arr":[{"n":44},"s",{"n":{"a":1,"b":2}},{"n2":{"x":3.02}}]}'`,
      "OK",
    ],
    ["JSON.CLEAR n $.arr.*", 3],
    ["JSON.GET n $", '[{"n":42,"s":"42","arr":[{},"s",{},{}]}]'],
    ["JSON.CLEAR n $.nope", 0],
    // Releases have ignored further arguments, which Redis refuses.
    ["JSON.CLEAR n $.nope $.arr", 0],
    ["JSON.CLEAR none $", NO_KEY],
  ]));

Deno.test("JSON.RESP and DEBUG", () =>
  check([
    [
      `JSON.SET item:2 $ '{"name":"earbuds","connection":{"wireless":true},"price":64.99,"stock":17,"none":null,"colors":["black",[1]]}'`,
      "OK",
    ],
    [
      "JSON.RESP item:2",
      [
        ...["{", "name", "earbuds", "connection", ["{", "wireless", "true"]],
        ...["price", "64.99", "stock", 17, "none", null],
        ...["colors", ["[", "black", ["[", 1]]],
      ],
    ],
    ["JSON.RESP item:2 $.stock", [17]],
    ["JSON.RESP item:2 .nope", "(error) ERR Path does not exist"],
    ["JSON.RESP none", null],
    ["JSON.DEBUG HELP", [
      "MEMORY <key> [path] - measures values in bytes",
      "HELP                - lists the subcommands",
    ]],
    [
      "JSON.DEBUG none",
      "(error) ERR unknown subcommand - try `JSON.DEBUG HELP`",
    ],
    [
      "JSON.DEBUG MEMORY",
      "(error) ERR wrong number of arguments for 'json.debug' command",
    ],
    ["JSON.DEBUG MEMORY none", 0],
    ["JSON.DEBUG MEMORY none $", []],
    ["JSON.DEBUG MEMORY item:2 $.nope", []],
    [
      "JSON.DEBUG MEMORY item:2 .nope",
      "(error) ERR Path does not exist",
    ],
    ["JSON.DEBUG MEMORY item:2 .name", 24],
    ['JSON.DEBUG MEMORY item:2 \'$["stock","price"]\'', [0, 16]],
  ]));

Deno.test("RESP3 clients get arrays where RedisJSON gives them", () =>
  check([
    [
      `JSON.SET doc $ '{"a1":{"b":{"c":1}},"a2":{"b":{"c":2.5}},"a3":{"b":{"c":"v"}},"t":[true,null,{"x":[]}]}'`,
      "OK",
    ],
    ["JSON.NUMINCRBY doc $..c 2", [3, 4.5, null]],
    ["JSON.NUMINCRBY doc .a1.b.c 1", [4]],
    ["JSON.NUMINCRBY doc .a3.b.c 1", [null]],
    ["JSON.TYPE doc $..c", [["integer", "number", "string"]]],
    ["JSON.TYPE doc", ["object"]],
    ["JSON.TYPE none $.a", [null]],
    ["JSON.GET doc .a1", '{"b":{"c":4}}'],
    ["JSON.GET doc FORMAT STRING $.a1", '[{"b":{"c":4}}]'],
    ["JSON.GET doc FORMAT EXPAND1 $.a1 $.t[*]", [
      ['{"b":{"c":4}}'],
      [true, null, '{"x":[]}'],
    ]],
    ["JSON.GET doc FORMAT EXPAND $.a1", [[
      new Map([["b", new Map([["c", 4]])]]),
    ]]],
    ["JSON.GET doc FORMAT EXPAND $.t", [[[true, null, new Map([["x", []]])]]]],
    ["JSON.GET doc FORMAT EXPAND $.no", [[]]],
    ["JSON.GET doc FORMAT JSON $", "(error) ERR wrong reply format"],
    ["JSON.ARRPOP doc FORMAT EXPAND $.t", [new Map([["x", []]])]],
    [
      "JSON.ARRPOP doc FORMAT EXPAND .t",
      "(error) Legacy paths are supported only with FORMAT STRINGS",
    ],
    ["JSON.ARRPOP doc $.t 0", ["true"]],
    [
      "JSON.TOGGLE doc .t",
      "(error) ERR Path does not exist or not a bool",
    ],
    ["JSON.RESP doc .a2.b.c", 4.5],
  ], 3));

Deno.test("filters select as the documentation of paths says", () =>
  check([
    [
      `JSON.SET store $ '{"inventory":{"headphones":[{"id":12345,"name":"Noise-cancelling Bluetooth headphones","wireless":true,"connection":"Bluetooth","price":99.98,"free-shipping":false},{"id":12346,"name":"Wireless earbuds","wireless":true,"connection":"Bluetooth","price":64.99,"free-shipping":false},{"id":12347,"name":"Mic headset","wireless":false,"connection":"USB","price":35.01,"free-shipping":false}],"keyboards":[{"id":22345,"name":"Wireless keyboard","wireless":true,"connection":"Bluetooth","price":44.99,"free-shipping":false},{"id":22346,"name":"USB-C keyboard","wireless":false,"connection":"USB-C","price":29.99,"free-shipping":false}]}}'`,
      "OK",
    ],
    [
      "JSON.GET store $..name",
      '["Noise-cancelling Bluetooth headphones","Wireless earbuds","Mic headset","Wireless keyboard","USB-C keyboard"]',
    ],
    [
      "JSON.GET store $..headphones[0:2].name",
      '["Noise-cancelling Bluetooth headphones","Wireless earbuds"]',
    ],
    [
      "JSON.GET store $..headphones[?(@.price<70&&@.wireless==true)].id",
      "[12346]",
    ],
    [
      `JSON.GET store '$.inventory.*[?(@.connection=="Bluetooth")].name'`,
      '["Noise-cancelling Bluetooth headphones","Wireless earbuds","Wireless keyboard"]',
    ],
    [
      `JSON.GET store '$.inventory.keyboards[?(@.connection =~ "(?i)usb")].id'`,
      "[22346]",
    ],
    [
      `JSON.SET store $.inventory.keyboards[0].regex_pat '"(?i)bluetooth"'`,
      "OK",
    ],
    [`JSON.SET store $.inventory.keyboards[1].regex_pat '"usb"'`, "OK"],
    [
      "JSON.GET store '$.inventory.keyboards[?(@.connection =~ @.regex_pat)].id'",
      "[22345]",
    ],
    ["JSON.SET store $..headphones[0].price 78.99", "OK"],
    ["JSON.GET store $..headphones[0].price", "[78.99]"],
    ["JSON.SET store $.inventory.*[?(@.price>49)].free-shipping true", "OK"],
    [
      "JSON.GET store $.inventory.*[?(@.free-shipping==true)].name",
      '["Noise-cancelling Bluetooth headphones","Wireless earbuds"]',
    ],
  ]));

Deno.test("a key of another type is refused by every command", async () => {
  const server = await TypeServer.start();
  await server.ask("HSET hash a 1");
  for (
    const line of [
      ...["ARRAPPEND hash $ 1", "ARRPOP hash $", "ARRINDEX hash $ 1"],
      ...["ARRINSERT hash $ 0 1", "ARRLEN hash $", "ARRTRIM hash $ 0 1"],
      ...["OBJKEYS hash $", "OBJLEN hash .", "NUMINCRBY hash $ 3"],
      ...["NUMMULTBY hash $ 3", "STRAPPEND hash $ 1", "STRLEN hash $"],
      ...["TOGGLE hash $", "CLEAR hash $", "DEL hash $", "FORGET hash $"],
      ...["DEBUG MEMORY hash $", "RESP hash $", "SET hash $ 1", "TYPE hash $"],
      ...["MSET hash $ 1", "MERGE hash $ 1", "GET hash $"],
    ]
  ) assert.equal(await server.ask(`JSON.${line}`), WRONG_KEY, line);
  assert.deepEqual(await server.ask("JSON.MGET hash $"), [null]);
  await server.ask("JSON.SET doc $ 1");
  assert.equal(
    await server.ask("GET doc"),
    "(error) WRONGTYPE Operation against a key holding the wrong kind of value",
  );
});

Deno.test("text that is not UTF-8 is refused", async () => {
  const server = await TypeServer.start();
  const bad = Uint8Array.of(0x22, 0x80, 0x61, 0x22);
  assert.equal(
    await server.call("JSON.SET", "k", "$", bad),
    "(error) Couldn't parse as UTF-8 string",
  );
  assert.equal(await server.ask("EXISTS k"), 0);
});
