import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hash,
  type KeyObject,
  randomInt,
  sign,
  verify,
} from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { writeSecretFile } from '@quorate/operating-system/secret-file'
import { clientSigner, type NodeId, type Signature } from '@quorate/protocol-api'
import { type NodeKeys, NodeKeysError } from '../network/node-keys.ts'

/**
 * Ed25519 client keys for Byzantine clusters. Nodes execute only requests signed by a listed key;
 * otherwise a Byzantine node could simply pose as a client.
 */

const files = { nodes: 'public-keys', clients: 'client-keys', own: 'client-key.pem' } as const
/**
 * The lowest byte of a session id is the first byte of the client's public key, so a node knows which key
 * to try.
 */
const tags = 256

/** The keys with which a client signs requests and verifies replies. */
export interface ClientKeys extends NodeKeys {
  readonly nodes: number
  /** A random id for a new session of this client. */
  newClient(): number
}

/**
 * Makes sure that a directory has a client's private key, `client-key.pem`. If it has no list of allowed
 * clients, `client-keys`, it gets one with this key.
 * @returns the public key, as a line of that list
 */
export function ensureClientKey(directory: string): string {
  const path = join(directory, files.own)
  if (!existsSync(path)) {
    const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })
    writeSecretFile(path, pem, 'wx')
  }
  const line = bytesOf(readClientKey(path)).toString('base64url')
  const list = join(directory, files.clients)
  if (!existsSync(list)) writeFileSync(list, `${line}\n`, { flush: true })
  return line
}

export function hasClientKey(directory: string): boolean {
  return existsSync(join(directory, files.own))
}

/** @throws NodeKeysError unless the directory has `public-keys` and `client-key.pem` */
export function readClientKeys(directory: string): ClientKeys {
  const nodeKeys = readKeyList(join(directory, files.nodes))
  const own = readClientKey(join(directory, files.own))
  const context = contextOf(nodeKeys)
  const tag = tagOf(own)
  return {
    nodes: nodeKeys.length,
    newClient: () => randomInt(2 ** 44) * tags + tag,
    sign: (bytes) => sign(null, Buffer.concat([context, bytes]), own),
    verify: (node, bytes, signature) => verify(null, bytes, nodeKeys[node] as KeyObject, signature),
  }
}

/**
 * A node's keys, which also verify the clients that are listed beside the file of the nodes' public keys.
 * @throws NodeKeysError
 */
export function withClientKeys(
  keys: NodeKeys | undefined,
  publicKeysPath: string | undefined,
): NodeKeys {
  if (keys === undefined || publicKeysPath === undefined) {
    throw new NodeKeysError(
      'this protocol signs its messages: give --keys FILE, the public keys of all nodes',
    )
  }
  const context = contextOf(readKeyList(publicKeysPath))
  const clients = readKeyList(join(dirname(publicKeysPath), files.clients)).map((key) => ({
    key,
    tag: tagOf(key),
  }))
  // The client port verifies a request, and the protocol does so again at once.
  let last: { signer: NodeId; signed: Buffer; signature: Buffer } | undefined
  const verifyClient = (signer: NodeId, bytes: Uint8Array, signature: Signature) => {
    const signed = Buffer.concat([context, bytes])
    if (last?.signer === signer && last.signed.equals(signed) && last.signature.equals(signature))
      return true
    // `clientSigner` is its own inverse.
    const wanted = clientSigner(signer) % tags
    const isValid = clients.some(
      ({ key, tag }) => tag === wanted && verify(null, signed, key, signature),
    )
    if (isValid) last = { signer, signed, signature: Buffer.from(signature) }
    return isValid
  }
  return {
    sign: keys.sign,
    verify: (signer, bytes, signature) =>
      (signer < 0 ? verifyClient : keys.verify)(signer, bytes, signature),
  }
}

/** Clients also sign this hash, so that a request cannot be replayed in another cluster. */
function contextOf(nodeKeys: readonly KeyObject[]): Buffer {
  return hash('sha256', Buffer.concat(nodeKeys.map(bytesOf)), 'buffer')
}

function bytesOf(key: KeyObject): Buffer {
  return Buffer.from(String(key.export({ format: 'jwk' }).x), 'base64url')
}

function tagOf(key: KeyObject): number {
  return bytesOf(key).readUInt8()
}

function readClientKey(path: string): KeyObject {
  return readKeys(path, "a client's private Ed25519 key in PEM", (text) => {
    const key = createPrivateKey(text)
    if (key.asymmetricKeyType !== 'ed25519') throw new TypeError('another kind of key')
    return key
  })
}

function readKeyList(path: string): KeyObject[] {
  return readKeys(path, 'public Ed25519 keys, one per line', (text) =>
    text
      .split(/\s+/)
      .map((x) => createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' })),
  )
}

function readKeys<Keys>(path: string, content: string, parse: (text: string) => Keys): Keys {
  try {
    return parse(readFileSync(path, 'utf8').trim())
  } catch (cause) {
    const trouble = existsSync(path) ? 'cannot be read' : 'is missing'
    throw new NodeKeysError(`${path} ${trouble}: it must hold ${content}`, { cause })
  }
}
