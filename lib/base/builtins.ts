/**
 * Node's native implementations of functions that also exist in JavaScript; undefined in a browser. The results are the
 * same. Native code needs no warm-up, and is several times faster on large inputs. `getBuiltinModule` hides these modules
 * from bundlers.
 */

interface Cipher {
  update(bytes: Uint8Array): Uint8Array;
  /** @throws when decrypting, if the tag is wrong */
  final(): Uint8Array;
  getAuthTag(): Uint8Array;
  setAuthTag(tag: Uint8Array): void;
}

type CreateCipher = (name: string, key: Uint8Array, nonce: Uint8Array, options: { authTagLength: number }) => Cipher;

interface NodeBuffer {
  readonly length: number;
  set(bytes: Uint8Array): void;
  toString(encoding: "base64url" | "hex", start?: number, end?: number): string;
}

interface PrivateKey {
  /** `x` is the public key in base64url. */
  export(to: { format: "jwk" }): { readonly x: string };
}

interface Modules {
  readonly "node:crypto": {
    hash(algorithm: "sha256", bytes: Uint8Array, encoding: "latin1" | "hex"): string;
    getCiphers(): readonly string[];
    readonly createCipheriv: CreateCipher;
    readonly createDecipheriv: CreateCipher;
    createPrivateKey(from: { format: "der"; type: "pkcs8"; key: Uint8Array }): PrivateKey;
    createPublicKey(from: { format: "jwk"; key: { kty: "OKP"; crv: "X25519"; x: string } }): object;
    diffieHellman(keys: { privateKey: object; publicKey: object }): Uint8Array;
  };
  readonly "node:buffer": {
    readonly Buffer: {
      from(bytes: Uint8Array): NodeBuffer;
      from(text: string, encoding: "base64" | "base64url"): Uint8Array;
    };
  };
  readonly "node:zlib": {
    crc32?: (bytes: Uint8Array, before: number) => number;
    gunzipSync(bytes: Uint8Array): Uint8Array<ArrayBuffer>;
  };
}

interface Realm {
  readonly process?: { getBuiltinModule?<Name extends keyof Modules>(name: Name): Modules[Name] | undefined };
}

// biome-ignore lint/style/noRestrictedGlobals: only deterministic functions are taken from the platform.
const { process } = globalThis as unknown as Realm;

function builtin<Name extends keyof Modules>(name: Name): Modules[Name] | undefined {
  try {
    return process?.getBuiltinModule?.(name);
  } catch {
    // The edge runtime of Next.js has this function, but throws when it is called.
    return undefined;
  }
}

export const nodeBuffer = builtin("node:buffer");
export const nodeCrypto = builtin("node:crypto");
export const nodeZlib = builtin("node:zlib");
