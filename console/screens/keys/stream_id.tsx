/** A stream ID with the time that it encodes. */

import { formatDateTime } from "../../keys/format.ts";
import { timeOfId } from "../../keys/stream.ts";

export function StreamId({ id }: { id: string }) {
  const time = timeOfId(id);
  return (
    <div class="stream-id">
      <div class="mono">{id}</div>
      {time !== undefined && (
        <time
          class="soft"
          dateTime={time.toISOString()}
          title={time.toISOString()}
        >
          {formatDateTime(time)}
        </time>
      )}
    </div>
  );
}
