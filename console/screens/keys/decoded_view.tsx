/** The read-only views of values that are JSON, MessagePack or gzip. */

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { decode, type Decoded, decodeGzip } from "../../decoding/decode.ts";
import { startsLikeGzip } from "../../decoding/gzip.ts";

/** A read-only presentation of a value. */
export interface FormattedView {
  readonly title: string;
  readonly content: ComponentChildren;
}

/** Undefined if the value has no known format. */
export function decodedView(
  label: string,
  bytes: Uint8Array,
): FormattedView | undefined {
  if (startsLikeGzip(bytes)) {
    return { title: "gzip", content: <Gzip label={label} bytes={bytes} /> };
  }
  const decoded = decode(bytes);
  return decoded && {
    title: decoded.format,
    content: <Content label={`${label} as ${decoded.format}`} {...decoded} />,
  };
}

/** Decompresses only while it is shown, and so not while the raw value is edited. */
function Gzip(
  { label, bytes }: { label: string; bytes: Uint8Array },
): JSX.Element {
  const [decoded, setDecoded] = useState<Decoded>();
  useEffect(() => {
    let isCurrent = true;
    decodeGzip(bytes).then((result) => isCurrent && setDecoded(result));
    return () => void (isCurrent = false);
  }, [bytes]);
  if (decoded === undefined) return <p class="soft">Decompressing…</p>;
  return (
    <>
      {decoded.text !== undefined && (
        <p class="soft">Decompressed: {decoded.format}.</p>
      )}
      <Content label={`${label} decompressed`} {...decoded} />
    </>
  );
}

function Content(
  { label, text, problem }: Decoded & { label: string },
): JSX.Element {
  return text === undefined ? <p role="alert" class="warn">{problem}</p> : (
    <pre
      class="formatted"
      role="region"
      aria-label={label}
      tabIndex={0}
    >{text}</pre>
  );
}
