/** `--archive s3:/bucket` reported success, and wrote a local directory named `s3:`. */

import { strict as assert } from "node:assert";
import { pathMistake } from "../../src/base/typed_path.ts";
import { KEYS, MockS3 } from "../_support/mock_s3.ts";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";

Deno.test("mistyped URLs and unexpanded paths are recognized, and ordinary paths are not", () => {
  for (
    const path of [
      ...String
        .raw`s3:/b s3:b s3//b s3;//b s3:\\b S3://b gs://b ://b /x/s3://b me@host:/x C:\x arn:aws:s3:::b`
        .split(" "),
      ..."~ ~/x ~me/x $VAR /x/${VAR}/y /x/$(date) %VAR% {{dir}} 'x' \"x\" “x” --compress"
        .split(" "),
      ...[" s3://b", "/x ", "/x\r"],
    ]
  ) {
    assert(pathMistake(path), path);
    assert.equal(
      pathMistake(`${path[0] === "/" ? "/." : "./"}${path}`),
      undefined,
    );
  }
  for (
    const path
      of "s3|s3/b|a//b|../x|/my backups/it's|x~|/mnt/c$/x|50%|caf%C3%A9|2026-03-01T14:02/x"
        .split("|")
  ) {
    assert.equal(pathMistake(path), undefined, path);
  }
});

Deno.test("the tools refuse such a path, unless it is meant or exists", async () => {
  await using server = await startServer();
  const cwd = await temporaryDirectory();
  const expect = async (code, line, message) => {
    const [tool, ...args] = line.replaceAll("URL", urlOf(server)).split(" ");
    const result = await new Deno.Command(`${repositoryRoot}bin/aikv-${tool}`, {
      args,
      cwd,
    }).output();
    const text = await new Blob([result.stderr, result.stdout]).text();
    assert.equal(result.code, code, text);
    assert.match(text, message);
  };
  await expect(
    2,
    "backup snapshot --from URL --archive s3:/bucket",
    /looks like a URL.*begin it with \.\//,
  );
  await expect(
    2,
    "backup snapshot --from URL --archive=~/x",
    /~ that was not expanded/,
  );
  await expect(
    2,
    "backup restore --to URL --archive a --work-dir $TMP",
    /--work-dir .* variable/,
  );
  await expect(
    2,
    "backup restore --to URL --rdb s3://bucket/a.rdb",
    /--rdb .* looks like a URL/,
  );
  await expect(2, "follow --from URL --to URL --cacert=~/ca", /not expanded/);
  await expect(1, "cluster start --dir ~/x --nodes 0", /not expanded/);
  assert.deepEqual([...Deno.readDirSync(cwd)], []);
  await expect(
    0,
    "backup snapshot --from URL --archive ./s3:/bucket",
    /^(?!Warning)/,
  );
  await expect(
    0,
    "backup verify --archive s3:/bucket",
    /^Warning: .*is valid/s,
  );
  await expect(
    2,
    "backup snapshot --from URL --archive s3:/other",
    /looks like a URL/,
  );
});

Deno.test("such a prefix in a bucket is refused, unless it holds an archive", async () => {
  await using server = await startServer();
  await using s3 = await MockS3.start();
  const snapshot = (code, prefix) =>
    new TestArchive(`s3://bucket/${prefix}`, { ...s3.environment, ...KEYS })
      .expect(code, "snapshot", "--from", urlOf(server));
  assert.match(await snapshot(2, "$ENV"), /variable that was not expanded/);
  assert.equal(s3.objects.size, 0);
  await snapshot(0, "staging");
  s3.objects = new Map(
    [...s3.objects].map(([name, bytes]) => [
      name.replace("staging", () => "$ENV"),
      bytes,
    ]),
  );
  assert.match(await snapshot(0, "$ENV"), /Warning: .* not expanded/);
});
