/** `aikv-backup` ignored AWS_DEFAULT_REGION, profiles, roles and `--cacert` for S3. */

import { strict as assert } from "node:assert";
import { CertificateAuthority } from "../_support/certificates.ts";
import { until } from "../_support/contents.ts";
import { KEYS, MockS3, withoutAws } from "../_support/mock_s3.ts";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";

const ROLE = "arn:aws:iam::123456789012:role/backup";

async function fileOf(text) {
  const path = `${await temporaryDirectory()}/file`;
  await Deno.writeTextFile(path, text);
  return path;
}

function archiveOf(s3, env) {
  return new TestArchive("s3://bucket", { ...s3.environment, ...env });
}

Deno.test("the region and the keys come from variables, or else from a profile", async () => {
  await using s3 = await MockS3.start();
  const AWS_CONFIG_FILE = await fileOf(`[profile shop]
region = eu-north-1
aws_access_key_id = shop
aws_secret_access_key = secret
[profile assumed]
role_arn = ${ROLE}
source_profile = shop
`);
  for (
    const [env, expected] of [
      [{ ...KEYS, AWS_DEFAULT_REGION: "eu-west-1" }, "static eu-west-1"],
      [
        { ...KEYS, AWS_DEFAULT_REGION: "eu-west-1", AWS_REGION: "auto" },
        "static auto",
      ],
      [{ ...KEYS, AWS_PROFILE: "shop" }, "static us-east-1"],
      [{ AWS_PROFILE: "shop" }, "shop eu-north-1"],
      [{ AWS_PROFILE: "assumed" }, "role1 us-east-1"],
    ]
  ) {
    await archiveOf(s3, { AWS_CONFIG_FILE, ...env }).expect(3, "list");
    const { keyId, region } = s3.requests.pop();
    assert.equal(`${keyId} ${region}`, expected);
  }
  const none = archiveOf(s3, { AWS_CONTAINER_CREDENTIALS_FULL_URI: "" });
  assert.match(
    await none.expect(1, "list"),
    /^Cannot use .*Could not load credentials.*\n$/,
  );
});

for (
  const variable of [
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
  ]
) {
  Deno.test(`role credentials are refreshed with the current token of ${variable}`, async () => {
    await using s3 = await MockS3.start();
    await using server = await startServer();
    s3.roleMs = 3000;
    const path = await fileOf("first");
    await using backup = archiveOf(s3, { [variable]: path, AWS_ROLE_ARN: ROLE })
      .follow(server);
    await backup.untilPrinted(/can be restored/);
    await Deno.rename(await fileOf("second"), path);
    await until(
      "new credentials are used",
      () =>
        s3.tokens[s3.requests.at(-1).keyId.slice("role".length) - 1] ===
        "second",
    );
    assert.equal(await backup.end("SIGTERM"), 0, backup.text);
  });
}

Deno.test("the endpoint is that of the profile, or else of the region", async () => {
  // It has no permission for the network, and exits before the request is signed.
  const script = await fileOf(`
    import { GetObjectCommand } from "@aws-sdk/client-s3";
    import { clientOf } from "${repositoryRoot}src/tools/backup/storage/s3_client.ts";
    const client = clientOf({}, () => "");
    client.middlewareStack.add(() => ({ request }) => {
      console.log(request.hostname);
      Deno.exit();
    }, { step: "build" });
    await client.send(new GetObjectCommand({ Bucket: "bucket", Key: "key" }));`);
  for (
    const [line, host] of [
      ["region = eu-north-1", "s3.eu-north-1.amazonaws.com"],
      ["endpoint_url = http://localhost", "localhost"],
    ]
  ) {
    const { stdout } = await new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "-RES",
        "--deny-net",
        `--config=${repositoryRoot}deno.json`,
        "--ext=js",
        script,
      ],
      clearEnv: true,
      env: {
        ...withoutAws(),
        ...KEYS,
        AWS_CONFIG_FILE: await fileOf(`[default]\n${line}\n`),
      },
      stderr: "inherit",
    }).output();
    assert.equal(new TextDecoder().decode(stdout), `${host}\n`);
  }
});

Deno.test("--cacert adds to the authorities that are trusted for S3, in every command", async () => {
  const authority = await CertificateAuthority.create("storage");
  const own = await fileOf(authority.certificate);
  const other = await fileOf(
    (await CertificateAuthority.create("servers")).certificate,
  );
  await using s3 = await MockS3.start(await authority.issue("localhost"));
  await using server = await startServer();
  const archive = archiveOf(s3, KEYS);
  for (
    const command of [
      ["snapshot", "--from", urlOf(server)],
      ["restore", "--to", urlOf(server)],
      ["list"],
      ["verify"],
      ["prune", "--keep", "1d"],
    ]
  ) await archive.expect(0, ...command, "--cacert", own);
  assert.match(await archive.expect(1, "list"), /certificate/);
  assert.match(
    await archive.expect(1, "list", "--cacert", other),
    /certificate/,
  );
  await archiveOf(s3, { ...KEYS, DENO_CERT: "", NODE_EXTRA_CA_CERTS: own })
    .expect(
      0,
      "list",
      "--cacert",
      other,
    );
});
