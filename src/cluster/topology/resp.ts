/** Replies that are encoded outside the core, as byte strings: those about a view, and the Sentinel port's. */

export type Protocol = 2 | 3;

/** A reply that can be written in either version of RESP. */
export type Reply = (protocol: Protocol) => string;

/** A string stands for a bulk string, and a number for an integer. */
type Element = Reply | string | number;

function encode(element: Element, protocol: Protocol): string {
  if (typeof element === "function") return element(protocol);
  return typeof element === "number"
    ? `:${element}\r\n`
    : `$${element.length}\r\n${element}\r\n`;
}

/** Several replies to one command. */
export function sequence(elements: readonly Element[]): Reply {
  return (protocol) => elements.map((one) => encode(one, protocol)).join("");
}

function aggregate(
  header: (protocol: Protocol) => string,
  elements: readonly Element[],
): Reply {
  return (protocol) => `${header(protocol)}\r\n${sequence(elements)(protocol)}`;
}

export function bulk(text: string): Reply {
  return sequence([text]);
}

/** A text that RESP3 marks as one for people. */
export function verbatim(text: string): Reply {
  return (protocol) =>
    protocol === 3
      ? `=${text.length + 4}\r\ntxt:${text}\r\n`
      : encode(text, protocol);
}

/** An element that a reply has many times, and that is encoded once. */
export function repeated(reply: Reply): Reply {
  const texts = new Map<Protocol, string>();
  return (protocol) => texts.getOrInsertComputed(protocol, reply);
}

export function simple(text: string): Reply {
  return () => `+${text}\r\n`;
}

/** The text may repeat a client's bytes, so it is kept to one line. */
export function error(text: string): Reply {
  return () => `-${text.replace(/[\r\n]/g, " ")}\r\n`;
}

export function array(elements: readonly Element[]): Reply {
  return aggregate(() => `*${elements.length}`, elements);
}

export function push(elements: readonly Element[]): Reply {
  const { length } = elements;
  return aggregate(
    (protocol) => (protocol === 3 ? ">" : "*") + length,
    elements,
  );
}

export function map(fields: Readonly<Record<string, Element>>): Reply {
  const elements = Object.entries(fields).flat();
  const { length } = elements;
  return aggregate(
    (protocol) => protocol === 3 ? `%${length / 2}` : `*${length}`,
    elements,
  );
}

export const OK: Reply = simple("OK");
export const NULL: Reply = (protocol) => protocol === 3 ? "_\r\n" : "$-1\r\n";
export const NULL_ARRAY: Reply = (protocol) =>
  protocol === 3 ? "_\r\n" : "*-1\r\n";
