/** T-digests: their size, a table of percentiles, and a form that adds an observation. */

import { useEffect, useState } from "preact/hooks";
import { formatCount, formatNumber } from "../../keys/format.ts";
import { Problem } from "../../screens/keys/string_value.tsx";
import { useAction } from "../../screens/keys/use_action.ts";
import { Fact } from "../../screens/storage/parts.tsx";
import type { Reply } from "../../session.ts";
import { AddForm } from "../_add_form.tsx";
import type { KeyType, ValueProps } from "../key_type.ts";

const QUANTILES = [
  ["Minimum", "0"],
  ["p1", "0.01"],
  ["p25", "0.25"],
  ["Median", "0.5"],
  ["p75", "0.75"],
  ["p90", "0.9"],
  ["p99", "0.99"],
  ["p99.9", "0.999"],
  ["Maximum", "1"],
] as const;

export const T_DIGEST: KeyType = {
  name: "TDIS-TYPE",
  title: "t-digest",
  length: undefined,
  inputs: ["Compression"],
  create: (
    key,
    [compression],
  ) => ["TDIGEST.CREATE", key, "COMPRESSION", compression],
  View: TDigestValue,
};

interface Contents {
  readonly info: Map<Reply, Reply>;
  /** The estimates for QUANTILES. */
  readonly values: readonly Reply[];
}

function TDigestValue({ session, name, onChange }: ValueProps) {
  const [contents, setContents] = useState<Contents>();
  const action = useAction();
  const fractions = QUANTILES.map(([, fraction]) => fraction);
  const load = async () =>
    setContents({
      info: await session.call("TDIGEST.INFO", name) as Map<Reply, Reply>,
      values: await session.call(
        "TDIGEST.QUANTILE",
        name,
        ...fractions,
      ) as Reply[],
    });
  useEffect(() => void action.run(load), [session, name]);
  const add = async (value: string) => {
    await session.call("TDIGEST.ADD", name, value.trim());
    onChange();
    await load();
  };
  if (contents === undefined) return <Problem text={action.problem} />;
  const count = (field: string) => Number(contents.info.get(field));
  return (
    <>
      <dl class="facts">
        <Fact name="Observations">{formatCount(count("Observations"))}</Fact>
        <Fact name="Compression">{formatCount(count("Compression"))}</Fact>
      </dl>
      <AddForm
        action={action}
        isReadOnly={session.isReadOnly}
        label="Observation"
        button="Add observation"
        onAdd={add}
      />
      {count("Observations") > 0 && <Quantiles values={contents.values} />}
    </>
  );
}

function Quantiles({ values }: Pick<Contents, "values">) {
  return (
    <table class="entries" aria-label="Quantiles">
      <thead>
        <tr>
          <th>Quantile</th>
          <th>Estimated value</th>
        </tr>
      </thead>
      <tbody>
        {QUANTILES.map(([title], i) => (
          <tr key={title}>
            <td>{title}</td>
            <td class="mono">{formatNumber(Number(values[i]))}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
