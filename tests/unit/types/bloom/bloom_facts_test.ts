/** Replies of the `BF.*` commands, as recorded from Redis 8.8 with its Bloom filter module. */

import assert from "node:assert/strict";
import { TestServer } from "../../commands/server_harness.ts";
import { checkRecorded } from "../_bf_module.ts";

checkRecorded("BF.RESERVE checks its arguments in order", [
  ["BF.RESERVE r x x", "-ERR bad error rate"],
  ["BF.RESERVE r nan 1", "-ERR bad error rate"],
  ["BF.RESERVE r 1e-400 1", "-ERR bad error rate"],
  [
    "BF.RESERVE r inf 1",
    "-ERR error rate must be in the range (0.000000, 1.000000)",
  ],
  [
    "BF.RESERVE r 0 1",
    "-ERR error rate must be in the range (0.000000, 1.000000)",
  ],
  [
    "BF.RESERVE r 1 1",
    "-ERR error rate must be in the range (0.000000, 1.000000)",
  ],
  ["BF.RESERVE r 0.1 1.0", "-ERR bad capacity"],
  ["BF.RESERVE r 0.1 0", "-ERR capacity must be in the range [1, 1073741824]"],
  [
    "BF.RESERVE r 0.1 1073741825",
    "-ERR capacity must be in the range [1, 1073741824]",
  ],
  [
    "BF.RESERVE r 0.1 10 a b c d",
    "-ERR wrong number of arguments for 'bf.reserve' command",
  ],
  ["BF.RESERVE r 0.1 10 expansion", "-ERR no expansion"],
  ["BF.RESERVE r 0.1 10 expansion x", "-ERR bad expansion"],
  [
    "BF.RESERVE r 0.1 10 expansion -1",
    "-ERR expansion must be in the range [0, 32768]",
  ],
  [
    "BF.RESERVE r 0.1 10 expansion 32769",
    "-ERR expansion must be in the range [0, 32768]",
  ],
  [
    "BF.RESERVE r 0.1 10 expansion -1 nonscaling",
    "-Nonscaling filters cannot expand",
  ],
  ["BF.RESERVE r 5e-324 1", "-ERR could not create filter"],
  ["BF.RESERVE expansion 0.1 10", "-ERR bad expansion"],
  ["BF.RESERVE r 0x1p-4 10 unknown EXPANSION 3", "+OK"],
  ["BF.RESERVE r 0.1 10", "-ERR item exists"],
  [
    "BF.INFO r",
    "*10 +Capacity :10 +Size :112 +Number of filters :1 +Number of items inserted :0 +Expansion rate :3",
  ],
  ["BF.RESERVE a 0.1 10 expansion 0 nonscaling", "+OK"],
  ["BF.INFO a expansion", "*1 $-1"],
  ["BF.RESERVE nonscaling 0.1 10", "+OK"],
  ["BF.INFO nonscaling expansion", "*1 $-1"],
]);

checkRecorded("filters are sized as in Redis", [
  ["BF.RESERVE a 0.01 100", "+OK"],
  [
    "BF.DEBUG a",
    "*2 size:0 bytes:144 bits:1152 hashes:8 hashwidth:64 capacity:100 size:0 ratio:0.005",
  ],
  ["BF.RESERVE b 0.01 100 NONSCALING", "+OK"],
  [
    "BF.DEBUG b",
    "*2 size:0 bytes:120 bits:960 hashes:7 hashwidth:64 capacity:100 size:0 ratio:0.01",
  ],
  ["BF.RESERVE c 0.9 1", "+OK"],
  [
    "BF.DEBUG c",
    "*2 size:0 bytes:8 bits:64 hashes:4 hashwidth:64 capacity:1 size:0 ratio:0.125",
  ],
  ["BF.RESERVE d 0.25 1 NONSCALING", "+OK"],
  [
    "BF.DEBUG d",
    "*2 size:0 bytes:8 bits:64 hashes:3 hashwidth:64 capacity:1 size:0 ratio:0.25",
  ],
  ["BF.RESERVE e 0.0009765625 1000 NONSCALING", "+OK"],
  [
    "BF.DEBUG e",
    "*2 size:0 bytes:1808 bits:14464 hashes:11 hashwidth:64 capacity:1000 size:0 ratio:0.000976562",
  ],
  ["BF.RESERVE f 1e-6 1000000", "+OK"],
  [
    "BF.DEBUG f",
    "*2 size:0 bytes:3774736 bits:30197888 hashes:21 hashwidth:64 capacity:1000000 size:0 ratio:5e-07",
  ],
  ["BF.RESERVE g 5e-324 1 NONSCALING", "+OK"],
  [
    "BF.DEBUG g",
    "*2 size:0 bytes:200 bits:1600 hashes:1075 hashwidth:64 capacity:1 size:0 ratio:4.94066e-324",
  ],
  ["BF.RESERVE h 0.000199999999 7", "+OK"],
  [
    "BF.DEBUG h",
    "*2 size:0 bytes:24 bits:192 hashes:14 hashwidth:64 capacity:7 size:0 ratio:0.0001",
  ],
  ["BF.RESERVE z 0.000625 3", "+OK"],
  [
    "BF.SCANDUMP z 0",
    "*2 :1 \x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x05\x00\x00\x00\x02\x00\x00\x00\x08\x00\x00\x00\x00\x00\x00\x00@\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00{\x14\xaeG\xe1z4?5\xa4b\xb2l\xcc0@\x0c\x00\x00\x00\x03\x00\x00\x00\x00\x00\x00\x00\x00",
  ],
]);

checkRecorded("BF.INSERT reads its options by their first letters", [
  ["BF.INSERT k a b", "-Unknown argument received"],
  [
    "BF.INSERT k nocreate items",
    "-ERR wrong number of arguments for 'bf.insert' command",
  ],
  [
    "BF.INSERT k nocreate error",
    "-ERR wrong number of arguments for 'bf.insert' command",
  ],
  ["BF.INSERT k error 1 i a", "-Bad error rate"],
  ["BF.INSERT k ex 0.1 i a", "-Bad expansion"],
  ["BF.INSERT k c 0 i a", "-Bad capacity"],
  ["BF.INSERT k error 5e-324 i a", "-ERR could not create filter"],
  ["BF.INSERT k nxc i a", "-ERR not found"],
  ["BF.INSERT k c 5 c 2 er 0.1 e 0 e 3 i a b c", "*3 :1 :1 :1"],
  ["BF.INSERT k c 0 i a", "-Bad capacity"],
  ["BF.INSERT k nocreate c 9 items c items", "*2 :0 :1"],
  [
    "BF.DEBUG k",
    "*3 size:4 bytes:8 bits:64 hashes:5 hashwidth:64 capacity:2 size:2 ratio:0.05 bytes:8 bits:64 hashes:6 hashwidth:64 capacity:6 size:2 ratio:0.025",
  ],
  [
    "BF.INSERT n c 2 no e 3 items a b a c a d",
    "*4 :1 :1 :0 -ERR non scaling filter is full",
  ],
  ["BF.ADD n z", "-ERR non scaling filter is full"],
  ["BF.ADD n a", ":0"],
  [
    "BF.SCANDUMP n 0",
    "*2 :1 \x02\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x0d\x00\x00\x00\x03\x00\x00\x00\x08\x00\x00\x00\x00\x00\x00\x00@\x00\x00\x00\x00\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00{\x14\xaeG\xe1z\x84?\x88\x16\x8a\xc5\x8c+#@\x07\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00\x00",
  ],
]);

checkRecorded("a filter stops growing when its error rate would be zero", [
  ["BF.RESERVE t 1e-323 1 EXPANSION 1", "+OK"],
  [
    "BF.MADD t a b a c",
    "*4 :1 -ERR problem inserting into filter :0 -ERR problem inserting into filter",
  ],
  ["BF.CARD t", ":1"],
]);

checkRecorded("missing keys and keys of other types", [
  ["SET s x", "+OK"],
  ["BF.EXISTS no a", ":0"],
  ["BF.MEXISTS no a b", "*2 :0 :0"],
  ["BF.CARD no", ":0"],
  ["BF.INFO no bad", "-ERR not found"],
  ["BF.DEBUG no", "-ERR not found"],
  ["BF.SCANDUMP no x", "-ERR not found"],
  ["BF.LOADCHUNK no x y", "-ERR Second argument must be numeric"],
  ["BF.LOADCHUNK no 1 y", "-ERR received bad data"],
  ["BF.LOADCHUNK no 2 y", "-ERR not found"],
  ["BF.EXISTS s a", ":0"],
  ["BF.MEXISTS s a b", "*2 :0 :0"],
  [
    "BF.CARD s",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "BF.INFO s bad",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "BF.DEBUG s",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "BF.SCANDUMP s x",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["BF.LOADCHUNK s x y", "-ERR Second argument must be numeric"],
  [
    "BF.LOADCHUNK s 1 y",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "BF.LOADCHUNK s 2 y",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "BF.ADD s a",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "BF.RESERVE s 0.1 1",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
]);

checkRecorded("a filter is described, dumped and loaded in chunks", [
  ["BF.INSERT k CAPACITY 2 ITEMS a b c", "*3 :1 :1 :1"],
  ["TYPE k", "+MBbloom--"],
  ["OBJECT ENCODING k", "raw"],
  ["SCAN 0 TYPE mbbloom--", "*2 0 *1 k"],
  [
    "BF.INFO k",
    "*10 +Capacity :6 +Size :176 +Number of filters :2 +Number of items inserted :3 +Expansion rate :2",
  ],
  ["BF.INFO k Size", "*1 :176"],
  ["BF.INFO k cap", "-Invalid information value"],
  [
    "BF.INFO k size items",
    "-ERR wrong number of arguments for 'bf.info' command",
  ],
  ["BF.SCANDUMP k x", "-Second argument must be numeric"],
  [
    "BF.SCANDUMP k 0",
    "*2 :1 \x03\x00\x00\x00\x00\x00\x00\x00\x02\x00\x00\x00\x05\x00\x00\x00\x02\x00\x00\x00\x08\x00\x00\x00\x00\x00\x00\x00@\x00\x00\x00\x00\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00{\x14\xaeG\xe1zt?\xe9\x86/\xb25\x0e&@\x08\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00\x00\x08\x00\x00\x00\x00\x00\x00\x00@\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00{\x14\xaeG\xe1zd?J\xf7\xd4\x9e\xde\xf0(@\x09\x00\x00\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00",
  ],
  ["BF.SCANDUMP k 1", "*2 :9 \x02D \x8c\x10R\x09!"],
  ["BF.SCANDUMP k 9", "*2 :17 8\x00\x00\x07\x00\xc0\x01\x00"],
  ["BF.SCANDUMP k 17", "*2 :0"],
  ["BF.SCANDUMP k 6", "*2 :9 R\x09!"],
  ["BF.SCANDUMP k -1", "*2 :0"],
  ["BF.SCANDUMP k -9223372036854775808", "*2 :0"],
  ['BF.LOADCHUNK k 0 ""', "-ERR received bad data"],
  ["BF.LOADCHUNK k 2 abc", "-ERR received bad data"],
  ["BF.LOADCHUNK k 1 a", "-ERR invalid offset - no link found"],
  ['BF.LOADCHUNK k 17 ""', "-ERR invalid offset - no link found"],
  ["BF.LOADCHUNK k 10 ab", "-ERR invalid chunk - Too big for current filter"],
  ['BF.LOADCHUNK k 1 ""', "+OK"],
  [
    "BF.LOADCHUNK k 9223372036854775807 a",
    "-ERR invalid offset - no link found",
  ],
  ["BF.LOADCHUNK k 11 ab", "+OK"],
  ["BF.SCANDUMP k 9", "*2 :17 ab\x00\x07\x00\xc0\x01\x00"],
]);

const RESP3_FACTS: readonly Fact[] = [
  ["BF.ADD k a", "#t"],
  ["BF.MADD k a b", "*2 #f #t"],
  ["BF.EXISTS k a", "#t"],
  ["BF.MEXISTS k b c", "*2 #t #f"],
  ["BF.EXISTS no a", "#f"],
  [
    "BF.INFO k",
    "%5 +Capacity :100 +Size :240 +Number of filters :1 +Number of items inserted :2 +Expansion rate :2",
  ],
  ["BF.INFO k items", "%1 +Number of items inserted :2"],
  ["BF.INSERT n NONSCALING ITEMS a", "*1 #t"],
  ["BF.INFO n expansion", "%1 +Expansion rate _"],
];

Deno.test("RESP3 has booleans and maps", async () => {
  const client = (await TestServer.start()).connect();
  await client.send("HELLO 3");
  for (const [command, reply] of RESP3_FACTS) {
    const lines = (await client.send(command)).trimEnd().split("\r\n");
    assert.equal(lines.join(" "), reply, command);
  }
});

checkRecorded("scripts get numbers, or booleans after setresp", [
  ["EVAL \"return type(redis.call('bf.add','k','a'))\" 0", "number"],
  ["EVAL \"return type(redis.call('bf.add','k','b'))\" 0", "number"],
  [
    "EVAL \"redis.setresp(3) return tostring(redis.call('bf.add','k','b'))\" 0",
    "false",
  ],
  [
    "EVAL \"redis.setresp(3) return tostring(redis.call('bf.exists','k','b'))\" 0",
    "true",
  ],
  ["BF.RESERVE n 0.01 1 NONSCALING", "+OK"],
  [
    "EVAL \"return redis.call('bf.madd','n','a','b','c')\" 0",
    "*2 :1 -ERR non scaling filter is full",
  ],
]);

checkRecorded("the bf options give the defaults", [
  [
    "CONFIG SET bf-error-rate x",
    "-ERR CONFIG SET failed (possibly related to argument 'bf-error-rate') - Invalid value for `bf-error-rate`",
  ],
  [
    "CONFIG SET bf-error-rate 1",
    "-ERR CONFIG SET failed (possibly related to argument 'bf-error-rate') - Value for `bf-error-rate` must be in the range (0.000000, 1.000000)",
  ],
  ["CONFIG SET bf-error-rate 0.9", "+OK"],
  ["CONFIG GET bf-error-rate", "*2 bf-error-rate 0.25"],
  [
    "CONFIG SET bf-error-rate 1e-3 bf-initial-size 7 bf-expansion-factor 4",
    "+OK",
  ],
  ["CONFIG GET bf-error-rate", "*2 bf-error-rate 1e-3"],
  ["BF.ADD k a", ":1"],
  [
    "BF.DEBUG k",
    "*2 size:1 bytes:16 bits:128 hashes:11 hashwidth:64 capacity:7 size:1 ratio:0.0005",
  ],
  ["BF.INFO k expansion", "*1 :4"],
  ["CONFIG SET bf-expansion-factor 0", "+OK"],
  ["BF.RESERVE a 0.1 10 EXPANSION 2", "-Nonscaling filters cannot expand"],
  ["BF.INSERT a EXPANSION 2 ITEMS a", "*1 :1"],
  ["BF.INFO a expansion", "*1 $-1"],
]);
