/** The lines of a log that arrives in pieces. */

/** Makes lines of the bytes that come. */
export function lines(
  note: (line: string) => void,
): (bytes: Uint8Array) => void {
  const decoder = new TextDecoder();
  let rest = "";
  return (bytes) => {
    const pieces = (rest + decoder.decode(bytes, { stream: true })).split("\n");
    rest = pieces.pop()!;
    for (const line of pieces) note(line);
  };
}
