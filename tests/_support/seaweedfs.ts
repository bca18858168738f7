/** S3-compatible storage for tests: SeaweedFS on loopback, behind a proxy that can fail. */

import { CreateBucketCommand, S3Client } from "@aws-sdk/client-s3";
import { connect, createServer, type Server, type Socket } from "node:net";
import { until } from "./contents.ts";
import { findFreePort } from "./ports.ts";
import { temporaryDirectory } from "./temporary.ts";

const LOOPBACK = "127.0.0.1";
export const BUCKET = "backups";
const CREDENTIALS = { accessKeyId: "tester", secretAccessKey: "test-secret" };

function isInstalled(): boolean {
  try {
    return new Deno.Command("weed", { args: ["version"] }).outputSync().success;
  } catch {
    return false;
  }
}

/** `Deno.test`, skipped with the reason where `weed` is missing, but never in CI. */
export function seaweedTest(name: string, run: () => Promise<void>): void {
  const ignore = Deno.env.get("CI") !== "true" && !isInstalled();
  const reason = " (ignored: weed is not installed (conda-forge's seaweedfs))";
  Deno.test({ name: ignore ? name + reason : name, ignore, fn: run });
}

function argumentsOf(directory: string, s3Port: number): string[] {
  const ports = ["master", "volume", "filer"].flatMap((part) => [
    `-${part}.port=${findFreePort()}`,
    `-${part}.port.grpc=${findFreePort()}`,
  ]);
  return [
    ...[
      "server",
      `-dir=${directory}`,
      `-ip=${LOOPBACK}`,
      `-ip.bind=${LOOPBACK}`,
    ],
    ...[...ports, "-master.telemetry=false", "-master.volumeSizeLimitMB=64"],
    ...["-volume.max=32", "-volume.minFreeSpace=0", "-s3"],
    ...[`-s3.port=${s3Port}`, `-s3.port.grpc=${findFreePort()}`],
    ...["-s3.port.iceberg=0", `-s3.config=${directory}/s3.json`],
    `-filer.localSocket=${directory}/filer.sock`,
    `-s3.localSocket=${directory}/s3.sock`,
  ];
}

/** A running service with one empty bucket. `await using` stops it. */
export class TestS3 implements AsyncDisposable {
  /** While it fails, every connection is reset. */
  #isFailing = false;
  readonly #port = findFreePort();
  readonly #child: Deno.ChildProcess;
  readonly #proxy: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(directory: string) {
    const s3Port = findFreePort();
    this.#child = new Deno.Command("weed", {
      args: argumentsOf(directory, s3Port),
      cwd: directory,
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
    this.#proxy = createServer((client) => {
      if (this.#isFailing) return void client.destroy();
      const service = connect(s3Port, LOOPBACK);
      for (const [from, to] of [[client, service], [service, client]]) {
        this.#sockets.add(from);
        from.on("error", () => {}).on("close", () => {
          this.#sockets.delete(from);
          to.destroy();
        }).pipe(to);
      }
    }).listen(this.#port, LOOPBACK);
  }

  static async start(): Promise<TestS3> {
    const directory = await temporaryDirectory();
    const { accessKeyId: accessKey, secretAccessKey: secretKey } = CREDENTIALS;
    const identity = {
      name: accessKey,
      credentials: [{ accessKey, secretKey }],
      actions: ["Admin", "Read", "Write", "List"],
    };
    await Deno.writeTextFile(
      `${directory}/s3.json`,
      JSON.stringify({ identities: [identity] }),
    );
    const s3 = new TestS3(directory);
    const client = new S3Client({
      endpoint: s3.environment.AWS_ENDPOINT_URL,
      region: "us-east-1",
      credentials: CREDENTIALS,
      forcePathStyle: true,
      defaultsMode: "legacy",
    });
    try {
      await until(
        "SeaweedFS has the bucket",
        () =>
          client.send(new CreateBucketCommand({ Bucket: BUCKET }))
            .then(() => true, ({ name }) => name.startsWith("BucketAlready")),
      );
      return s3;
    } catch (error) {
      await s3[Symbol.asyncDispose]();
      throw error;
    } finally {
      client.destroy();
    }
  }

  /** The variables that lead `aikv-backup` here. */
  get environment(): Record<string, string> {
    return {
      AWS_ENDPOINT_URL: `http://${LOOPBACK}:${this.#port}`,
      AWS_ACCESS_KEY_ID: CREDENTIALS.accessKeyId,
      AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretAccessKey,
      AWS_SESSION_TOKEN: "",
      AWS_EC2_METADATA_DISABLED: "true",
    };
  }

  set isFailing(isFailing: boolean) {
    this.#isFailing = isFailing;
    if (isFailing) { for (const socket of this.#sockets) socket.destroy(); }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isFailing = true;
    await new Promise((resolve) => this.#proxy.close(resolve));
    this.#child.kill("SIGKILL");
    await this.#child.status;
  }
}
