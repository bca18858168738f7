/** The libraries of `src/tools/machine/x509.ts`, which the package loads on demand. */

export * from "@peculiar/asn1-schema";
export * from "@peculiar/asn1-x509";
