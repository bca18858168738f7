/** The LSM store: levels of sorted files, which are merged in the background. */

import { formatBytes, formatCount, formatPercent } from "../../keys/format.ts";
import { type Info, numberOf } from "../../overview/info.ts";
import { levelsOf, rewriteJob } from "../../storage/storage.ts";
import {
  CommandButton,
  Fact,
  fsyncGuarantee,
  JobStatus,
  type PartProps,
} from "./parts.tsx";

export function Store({ state, session, onDone }: PartProps) {
  const { info, options } = state;
  const job = rewriteJob(info);
  const isCompacting = info.get("lsm_compact_in_progress") === "1";
  return (
    <section class="wide">
      <h2>LSM store</h2>
      <p>
        The dataset is stored on disk
        {options.has("lsm-dir") && (
          <>
            , in <code>{options.get("dir")}/{options.get("lsm-dir")}</code>
          </>
        )}, and memory caches the keys in use. Checkpoints write changed keys to
        SSTables. Until then, writes are kept in the write-ahead log.{" "}
        {fsyncGuarantee(options)}
      </p>
      <JobStatus job={job} name="checkpoint" />
      <Figures info={info} />
      <Levels info={info} />
      <p role="status">
        {info.get("lsm_merge_in_progress") === "1"
          ? "A compaction is in progress."
          : "No compaction is in progress."}
      </p>
      <Troubles info={info} />
      <div class="toolbar">
        <CommandButton
          session={session}
          command={["LSM", "CHECKPOINT"]}
          label="Checkpoint now"
          blocked={job.isRunning ? "A checkpoint is in progress." : undefined}
          onDone={onDone}
        />
        <CommandButton
          session={session}
          command={["LSM", "COMPACT"]}
          label="Compact now"
          blocked={isCompacting
            ? "A full compaction is in progress."
            : undefined}
          onDone={onDone}
        />
      </div>
    </section>
  );
}

function Figures({ info }: { info: Info }) {
  const hits = numberOf(info, "lsm_cache_hits");
  const reads = hits + numberOf(info, "lsm_cache_misses");
  const secondaryBytesMax = numberOf(info, "lsm_secondary_cache_max_bytes");
  return (
    <dl class="facts">
      <Fact name="SSTables">
        {formatBytes(numberOf(info, "lsm_file_bytes"))}
      </Fact>
      <Fact name="Write-ahead log">
        {formatBytes(numberOf(info, "lsm_log_bytes"))}
      </Fact>
      <Fact name="Write amplification">
        {numberOf(info, "lsm_write_amplification") || "–"}
      </Fact>
      <Fact name="Space amplification">
        {numberOf(info, "lsm_space_amplification") || "–"}
      </Fact>
      <Fact name="Block cache">
        {formatBytes(numberOf(info, "lsm_cache_bytes"))}
      </Fact>
      <Fact name="Cache hit ratio">
        {reads === 0 ? "–" : formatPercent(hits / reads)}
      </Fact>
      {secondaryBytesMax > 0 && (
        <Fact name="Secondary cache">
          {formatBytes(numberOf(info, "lsm_secondary_cache_bytes"))} of{" "}
          {formatBytes(secondaryBytesMax)}
        </Fact>
      )}
    </dl>
  );
}

function Levels({ info }: { info: Info }) {
  const levels = levelsOf(info);
  if (levels.length === 0) return <p>The store has no SSTables yet.</p>;
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            <th>Level</th>
            <th class="number">SSTables</th>
            <th class="number">Size</th>
            <th class="number">Entries</th>
            <th class="number">Tombstones</th>
          </tr>
        </thead>
        <tbody>
          {levels.map(({ number, files, bytes, entries, tombstones }) => (
            <tr key={number}>
              <td>{number}</td>
              <td class="number">{formatCount(files)}</td>
              <td class="number">{formatBytes(bytes)}</td>
              <td class="number">{formatCount(entries)}</td>
              <td class="number">{formatCount(tombstones)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Troubles({ info }: { info: Info }) {
  const corrupt = numberOf(info, "lsm_corrupt_tables");
  const error = info.get("lsm_last_background_error") ?? "";
  return (
    <>
      {corrupt > 0 && (
        <p class="bad">
          Corrupt SSTables ({formatCount(corrupt)}):{" "}
          {info.get("lsm_corrupt_table_names")}
        </p>
      )}
      {error !== "" && <p class="bad">Last background error: {error}</p>}
    </>
  );
}
