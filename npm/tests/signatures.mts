// What must compile, what must not, and the types that result. It is type-checked, never run.
import type { Database, JsonValue, Reply, StreamEntry } from "aikv";

declare const db: Database;
declare const text: string;
declare const texts: string[];
declare const flag: boolean;
type Same<A, B> = [A, B] extends [B, A] ? true : false;
/** `is(await call)<Type>(true)` compiles if the call has exactly that type. */
declare function is<Actual>(
  value: Actual,
): <Expected>(isSame: Same<Actual, Expected>) => void;

interface User {
  name: string;
  age?: number;
}
declare const user: User;

// Options come in any order and case, and decide the type of the reply.
is(await db.set("k", "GET"))<"OK">(true);
is(await db.set("k", "v", "EX", text))<"OK">(true);
is(await db.set("k", "v", "NX", "EX", 10))<"OK" | null>(true);
is(await db.set("k", "v", "get", "IFEQ", text))<string | null>(true);
is(await db.set("k", "v", flag ? "EX" : "PX", 10))<"OK">(true);
is(await db.set("k", "v", ...texts))<string | null>(true);
is(await db.zadd("z", ...texts))<number>(true);
is(await db.zadd("z", 1, "INCR"))<number>(true);
is(await db.zadd("z", "INCR", "CH", "XX", 1, text))<string | null>(true);
is(await db.lpop("l"))<string | null>(true);
is(await db.lpop("l", 2))<string[] | null>(true);
is(await db.lmove("a", "b", "LEFT", "RIGHT"))<string | null>(true);
is(await db.xclaim("s", "g", "c", 0, "1-1"))<StreamEntry[]>(true);
is(await db.client("id"))<number>(true);
is(await db.client(text))<Reply>(true);
is(await db.del(...texts))<number>(true);
// @ts-expect-error: there is no such option
await db.set("k", "v", "NX", "EXPIRE", 10);
// @ts-expect-error: the option lacks its value
await db.set("k", "v", "EX");
// @ts-expect-error: the key may not exist
export const value: string = await db.get("k");

// The kind of path decides the type of a JSON command's reply.
is(await db.jsonArrlen("j", "$.a"))<(number | null)[]>(true);
is(await db.jsonArrlen("j", ".a"))<number | null>(true);
is(await db.jsonArrlen("j", text))<(number | null)[] | number | null>(true);

// A type argument or the context may state the reply of a module's command.
is(await db.jsonGet<string>("j"))<string>(true);
is(await db.jsonObjkeys<string[]>("j"))<string[]>(true);
is(await db.ftSearch<unknown[]>("i", "*"))<unknown[]>(true);
is(await db.eval<number>("return 1", 0))<number>(true);
JSON.parse(await db.jsonGet("j"));
// @ts-expect-error: it is never a number
export const count: number = await db.jsonGet("j");

// Objects as arguments
is(await db.hset("h", user))<number>(true);
is(await db.hset("h", new Map([[text, 1]])))<number>(true);
is(await db.zadd("z", "NX", { a: 1 }))<number>(true);
is(await db.xadd("s", "*", { kind: "click" }))<string | null>(true);
is(await db.set("k", "v", { ex: 10 }))<"OK">(true);
is(await db.set("k", "v", { ex: 10, nx: false }))<"OK">(true);
is(await db.set("k", "v", { nx: flag }))<"OK" | null>(true);
is(await db.set("k", "v", { get: true }))<string | null>(true);
is(await db.zrange("z", 0, 9, { byscore: true, limit: [0, 1] }))<string[]>(
  true,
);
// @ts-expect-error: a field cannot hold an object
await db.hset("h", { address: { city: "Paris" } });
// @ts-expect-error: an array has no fields
await db.hset("h", texts);
// @ts-expect-error: there is no such option
await db.set("k", "v", { nx: true, expire: 10 });
// @ts-expect-error: a value is no object
await db.set("k", user);

// Objects as results
const { objects } = db.connect();
is(await objects.hgetall("h"))<Record<string, string>>(true);
is((await objects.hgetall("h", { buffers: true })).a)<Uint8Array>(true);
is(await objects.jsonGet("j"))<JsonValue>(true);
is(await objects.jsonGet<User>("j"))<User | null>(true);
is(await objects.jsonGet<string>("j", "$.name"))<string[] | null>(true);
is(await objects.jsonSet("j", "$", user, { nx: true }))<"OK" | null>(true);
is((await objects.ftSearch<User>("i", "*")).hits[0].value)<User>(true);
for await (const key of objects.scan({ match: "a*" })) is(key)<string>(true);
for await (const pair of objects.zscan("z", { buffers: true })) {
  is(pair)<[Uint8Array, number]>(true);
}
