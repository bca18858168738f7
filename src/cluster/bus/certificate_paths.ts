/** The files in the folder of `cluster-certificates`. */

/** By their names in the address of an etcd. */
export type CertificatePaths = Readonly<
  Record<"cacert" | "cert" | "key", string>
>;

export function certificatePaths(folder: string): CertificatePaths {
  return {
    cacert: `${folder}/authorities.crt`,
    cert: `${folder}/own.crt`,
    key: `${folder}/own.key`,
  };
}
