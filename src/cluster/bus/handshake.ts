/**
 * Introduction of two nodes that know the same secret. Each shows that it does,
 * without sending it: by an HMAC of numbers that both have chosen for this occasion
 * and of everything that they say about themselves.
 *
 *     initiator                                acceptor
 *     AIKV <version> <purpose> <number>   →
 *                                         ←   NUMBER <version> <number>
 *     PROOF <hmac> <node> <run> <target>  →
 *                                         ←   WELCOME <hmac> <node> <run>
 *
 * The acceptor tells nothing, not even its name, before the other side has shown
 * that it knows the secret; and the initiator goes no further if it is not the node
 * that it looked for. The words of the two sides differ, and name the node that
 * they are meant for, so that nobody can answer a question by asking it elsewhere.
 */

import type { Random, Stream } from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";
import { within } from "../../base/sleep.ts";
import { equalsDigest, hmacSha256Hex } from "../../base/sha256.ts";
import { FORMATS, newerFormatText } from "../topology/formats.ts";
import { Wire } from "./wire.ts";

/** The latest version of what nodes say to each other that this one knows. */
const VERSION = FORMATS.bus;
/** The time that a peer has to read a handshake that it will refuse. */
const REFUSAL_MS_MAX = 1000;

/**
 * Uses of a link: small messages; flows of bytes; those of published messages; or a
 * question to a node whose name is not known.
 */
export const PURPOSES = ["messages", "flows", "publish", "question"] as const;

/** One of {@linkcode PURPOSES}. */
export type Purpose = typeof PURPOSES[number];

/** Name of a node and of its process: 40 hexadecimal digits each. */
export interface Identity {
  readonly node: string;
  /** Of the process: no other start of the node has the same. */
  readonly run: string;
}

/** A node at the other end of a link that it has made. */
export interface Caller extends Identity {
  /** `ip:port` */
  readonly address: string;
}

/** In the place of a node's name where any will do. */
export const ANYBODY = "*";

/** The secrets of a node. They are read at each handshake, which throws if their file cannot be. */
export interface Secrets {
  secret(): Uint8Array;
  /** Also accepted from a node that connects, so that the secret can be rotated. */
  alternateSecret?(): Uint8Array | undefined;
}

/** Dependencies of both sides. */
export interface HandshakeParts extends Secrets {
  readonly self: Identity;
  readonly random: Random;
}

/** The two sides do not come together. The message is for people. */
export class HandshakeError extends Error {
  override readonly name = "HandshakeError";
}

/** The peer is a node of this cluster's secret, but not the one that was looked for. */
export class AnotherNode extends HandshakeError {}

/** The peer does not speak any version of the protocol that this release does. */
export class NewerPeer extends HandshakeError {}

/** Everything that both sides have said, which the proofs are about. */
interface Transcript {
  readonly version: string;
  readonly purpose: string;
  readonly numbers: readonly [string, string];
  readonly initiator: Identity;
  readonly target: string;
}

const AUTHENTICATION_FAILED =
  "authentication failed: the peer has a different cluster secret or is not an AiKv node";

function proofOf(
  secret: Uint8Array,
  side: Identity | "initiator",
  { version, purpose, numbers, initiator, target }: Transcript,
): string {
  const { node, run } = initiator;
  const sideWords = side === "initiator"
    ? [side]
    : ["acceptor", side.node, side.run];
  const words = [version, purpose, ...numbers, node, run, target, ...sideWords];
  return hmacSha256Hex(secret, `aikv link ${words.join(" ")}`);
}

/** The words of a message that must begin with `name` and have `count` more. */
async function expect(
  wire: Wire,
  name: string,
  count: number,
): Promise<readonly string[]> {
  const [first, ...words] = await wire.receive();
  const isValid = first === name && words.length === count &&
    words.every((word) => /^[\w*]{1,64}$/.test(word));
  if (!isValid) throw new HandshakeError("invalid cluster bus handshake");
  return words;
}

/** Introduces this node to another, whose name is `target` or ANYBODY. */
export async function introduce(
  wire: Wire,
  parts: HandshakeParts,
  purpose: Purpose,
  target: string,
): Promise<Identity> {
  const { self, random } = parts;
  const secret = parts.secret();
  const number = randomId(random);
  wire.send("AIKV", String(VERSION), purpose, number);
  const [version, theirNumber] = await expect(wire, "NUMBER", 2);
  if (version !== String(VERSION)) {
    throw Number(version) > FORMATS.bus
      ? new NewerPeer(newerFormatText("bus", Number(version)))
      : new HandshakeError(`unsupported cluster bus version ${version}`);
  }
  const transcript: Transcript = {
    version,
    purpose,
    numbers: [number, theirNumber],
    initiator: self,
    target,
  };
  const proof = proofOf(secret, "initiator", transcript);
  wire.send("PROOF", proof, self.node, self.run, target);
  const answer = expect(wire, "WELCOME", 3);
  const [theirProof, node, run] = await answer.catch(() => {
    throw new HandshakeError(AUTHENTICATION_FAILED);
  });
  if (!equalsDigest(theirProof, proofOf(secret, { node, run }, transcript))) {
    throw new HandshakeError(AUTHENTICATION_FAILED);
  }
  if (target !== ANYBODY && node !== target) {
    throw new AnotherNode(`the peer is node ${node}, not ${target}`);
  }
  return { node, run };
}

/** Gives an outdated node a line in its log, where every release names a purpose that it lacks. */
export async function requestUpgrade(stream: Stream): Promise<void> {
  const wire = new Wire(stream);
  wire.send(
    "AIKV",
    String(VERSION),
    "UPGRADE_THIS_NODE_its_release_is_too_old_for_the_peer",
    "0",
  );
  await within(wire.receive().catch(() => {}), REFUSAL_MS_MAX, undefined);
  wire.close();
}

/** Lets another node in, or throws, with nothing said that it did not know. */
export async function admit(
  wire: Wire,
  parts: HandshakeParts,
): Promise<Identity & { readonly purpose: Purpose }> {
  const { self, random } = parts;
  const [offered, purposeWord, theirNumber] = await expect(wire, "AIKV", 3);
  const version = String(Math.min(VERSION, Number(offered) || 0));
  const purpose = PURPOSES.find((each) => each === purposeWord);
  if (version !== String(VERSION) || purpose === undefined) {
    throw new HandshakeError(
      `unsupported cluster bus version ${offered} or connection type ${purposeWord}`,
    );
  }
  const accepted = [parts.secret(), parts.alternateSecret?.()];
  const number = randomId(random);
  wire.send("NUMBER", version, number);
  const [theirProof, node, run, target] = await expect(wire, "PROOF", 4);
  const transcript: Transcript = {
    version,
    purpose,
    numbers: [theirNumber, number],
    initiator: { node, run },
    target,
  };
  // The answer uses the initiator's secret, which is the only one that it checks.
  const secret = accepted.find((one) =>
    one && equalsDigest(theirProof, proofOf(one, "initiator", transcript))
  );
  if (secret === undefined) throw new HandshakeError(AUTHENTICATION_FAILED);
  const isMeant = target === self.node ||
    (target === ANYBODY && purpose === "question");
  // A node that looks for another one is told, too: that has this address no more.
  wire.send("WELCOME", proofOf(secret, self, transcript), self.node, self.run);
  if (!isMeant) throw new HandshakeError(`the peer expected node ${target}`);
  return { node, run, purpose };
}
