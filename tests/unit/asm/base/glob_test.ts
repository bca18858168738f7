import assert from "node:assert/strict";
import { bytes, Kernels, random } from "../_kernels.ts";

const kernels = new Kernels();
const { call } = kernels;

const lower = (byte: number) => byte >= 65 && byte <= 90 ? byte + 32 : byte;
const signed = (byte: number) => byte << 24 >> 24;

const ATOM = /\[(\^?)((?:\\.|[^\]]-.|[^\]])*)\]?|\\?(.)/gs;
const MEMBER = /\\(.)|(.)(?:-(.))?/gs;

type Fold = (byte: number) => number;

function isMember(members: string, byte: number, fold: Fold): boolean {
  const rank = (each: number) => signed(fold(each));
  return [...members.matchAll(MEMBER)].some(([, escaped, from, to = from]) => {
    if (escaped !== undefined) return escaped.charCodeAt(0) === byte;
    const ends = [from, to].map((end) => signed(end.charCodeAt(0)));
    return rank(Math.min(...ends)) <= rank(byte) &&
      rank(byte) <= rank(Math.max(...ends));
  });
}

/** Tracks all places in the text that the atoms so far can reach. */
function model(pattern: Uint8Array, text: Uint8Array, noCase: boolean) {
  if (text.length === 0) return pattern.length === 0;
  const fold: Fold = noCase ? lower : (byte) => byte;
  const atoms = String.fromCharCode(...pattern).matchAll(ATOM);
  let places = [0];
  for (const [atom, caret, members, literal] of atoms) {
    const accepts = (byte: number) =>
      literal === undefined
        ? isMember(members, byte, fold) !== (caret === "^")
        : atom === "?" || fold(literal.charCodeAt(0)) === fold(byte);
    places = atom === "*"
      ? [...text.keys(), text.length].slice(places[0])
      : places.filter((at) => at < text.length && accepts(text[at])).map((at) =>
        at + 1
      );
    if (places.length === 0) return false;
  }
  return places.includes(text.length);
}

function match(pattern: string, text: string, noCase = false): boolean {
  const [p, s] = [kernels.put(pattern), kernels.put(text)];
  const result = !!call.globMatch(p, pattern.length, s, text.length, noCase);
  call.free(p);
  call.free(s);
  return result;
}

Deno.test("patterns match as in Redis", () => {
  for (
    const [pattern, text, wanted] of [
      ["*", "anything", true],
      ["h?llo", "hello", true],
      ["h?llo", "hllo", false],
      ["h*llo", "heeeello", true],
      ["h[ae]llo", "hillo", false],
      ["h[^e]llo", "hallo", true],
      ["h[a-b]llo", "hbllo", true],
      ["h[b-a]llo", "hbllo", true],
      ["h\\*llo", "h*llo", true],
      ["h\\*llo", "hello", false],
      ["*a*b*c", "xxaxxbxxc", true],
      ["*a*b*c", "xxaxxbxx", false],
      ["a*", "a", true],
      ["", "", true],
      ["*", "", false],
      ["?", "", false],
      ["[", "[", false],
      ["[abc", "c", true],
      ["a\\", "a\\", true],
      ["[\\]]", "]", true],
      ["[^]", "a", true],
      ["*?", "a", true],
      ["**?", "", false],
    ] as const
  ) assert.equal(match(pattern, text), wanted, `${pattern} ${text}`);
  assert.ok(match("FOO[A-C]*", "foobar", true));
  assert.ok(!match("FOO*", "foobar"));
  assert.ok(match("[\x80-\x7f]", "a"));
  assert.ok(!match("[\x01-\xff]", "a"));
});

Deno.test("random patterns match as their automaton does", () => {
  const next = random(1);
  const alphabet = bytes("aAbB**??[[]]^-\\z\xe9\x00");
  for (let i = 0; i < 300_000; i++) {
    const any = () => alphabet[next(alphabet.length)];
    const pattern = Uint8Array.from({ length: next(12) }, any);
    const text = Uint8Array.from({ length: next(10) }, any);
    const noCase = next(2) === 1;
    const [p, s] = [kernels.put(pattern), kernels.put(text)];
    assert.equal(
      !!call.globMatch(p, pattern.length, s, text.length, noCase),
      model(pattern, text, noCase),
      JSON.stringify([[...pattern], [...text], noCase]),
    );
    call.free(p);
    call.free(s);
  }
});

Deno.test("very many stars are refused, and long ones take no exponential time", () => {
  assert.ok(match("*a".repeat(1000), "a".repeat(2000)));
  assert.ok(!match("*a".repeat(1001), "a".repeat(2000)));
  assert.ok(match("*a".repeat(1000) + "*", "a".repeat(2000)));
  assert.ok(!match("a*".repeat(500) + "b", "a".repeat(20_000)));
});
