import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  verify,
} from 'node:crypto'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import type { NodeId, Signature } from '@quorate/protocol-api'
import { tempSuffix } from '../storage/atomic-file.ts'

/** A file with keys cannot be used. The message names the file and what it must contain. */
export class NodeKeysError extends Error {
  override readonly name = 'NodeKeysError'
}

/** This node's private key, and the public keys of all nodes (Ed25519). */
export interface NodeKeys {
  sign(bytes: Uint8Array): Signature
  verify(node: NodeId, bytes: Uint8Array, signature: Signature): boolean
}

const checksumPrefix = 'CRC-32: '

export function nodeKeyPath(directory: string): string {
  return join(directory, 'key.pem')
}

/**
 * Makes sure that a data directory has a private key, readable by its owner alone.
 * @returns the public key: 43 characters, the `x` of a JSON Web Key (RFC 8037)
 */
export function ensureNodeKey(directory: string): string {
  const path = nodeKeyPath(directory)
  if (!existsSync(path)) {
    const { privateKey } = generateKeyPairSync('ed25519')
    writeNodeKey(
      path,
      withChecksumLine(String(privateKey.export({ type: 'pkcs8', format: 'pem' }))),
    )
  }
  return publicText(readPrivateKey(path))
}

/** PEM has no checksum, and almost any 32 bytes are a key. Readers of PEM ignore the text around a key (RFC 7468). */
function withChecksumLine(pem: string): string {
  return `${pem}${checksumPrefix}${crc32(pem).toString(16).padStart(8, '0')}\n`
}

/** A key from an earlier release or from an operator has no checksum. */
function hasWrongChecksum(text: string): boolean {
  const start = text.indexOf(checksumPrefix)
  return start !== -1 && text !== withChecksumLine(text.slice(0, start))
}

/** A crash or a full disk must not leave half a key. */
export function writeNodeKey(path: string, pem: string): void {
  writeAndRename(path, pem, { temporary: path + tempSuffix, isSecret: true })
}

/** Deletes a key that is damaged, and returns whether there was one. Only for a key that no peer knows. */
export function removeDamagedNodeKey(directory: string): boolean {
  const path = nodeKeyPath(directory)
  if (!existsSync(path) || isNodeKey(readFileSync(path, 'utf8'))) return false
  rmSync(path)
  return true
}

export function isNodeKey(pem: string): boolean {
  try {
    return !hasWrongChecksum(pem) && createPrivateKey(pem).asymmetricKeyType === 'ed25519'
  } catch {
    return false
  }
}

/**
 * Writes the file that every node of the cluster reads: the public keys of nodes 0, 1, 2 and so on, one
 * per line.
 */
export function writePublicKeys(path: string, publicKeys: readonly string[]): void {
  writeFileSync(path, publicKeys.map((key) => `${key}\n`).join(''))
}

/** @throws NodeKeysError unless there is a key for each of `count` nodes, and the private key is that of `self` */
export function readNodeKeys(
  directory: string,
  publicKeysPath: string,
  self: NodeId,
  count: number,
): NodeKeys {
  const lines = readFileSync(publicKeysPath, 'utf8').trimEnd().split('\n')
  if (lines.length !== count) {
    throw new NodeKeysError(
      `${publicKeysPath} has ${lines.length} lines: it must have ${count}, the public key of one node each`,
    )
  }
  const publicKeys = lines.map((line, node) => readPublicKey(line, publicKeysPath, node))
  const path = nodeKeyPath(directory)
  const privateKey = readPrivateKey(path)
  if (publicText(privateKey) !== lines[self]) {
    throw new NodeKeysError(
      `${path} is not the private key of node ${self}: line ${self + 1} of ${publicKeysPath} must be ${publicText(privateKey)} on every node. If the key is damaged or was lost, put back a copy of it instead`,
    )
  }
  return {
    sign: (bytes) => sign(null, bytes, privateKey),
    verify: (node, bytes, signature) => {
      const key = publicKeys[node]
      return key !== undefined && verify(null, bytes, key, signature)
    },
  }
}

function readPrivateKey(path: string): KeyObject {
  try {
    return createPrivateKey(readFileSync(path))
  } catch (error) {
    throw new NodeKeysError(
      `${path} is not a private key in PEM format (${(error as Error).message}): put back a copy of it. Or delete it, and the next start says which new public key to list in the file of --keys`,
    )
  }
}

function readPublicKey(x: string, path: string, node: NodeId): KeyObject {
  try {
    return createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' })
  } catch {
    throw new NodeKeysError(`line ${node + 1} of ${path} is not an Ed25519 public key: '${x}'`)
  }
}

function publicText(privateKey: KeyObject): string {
  return String(createPublicKey(privateKey).export({ format: 'jwk' }).x)
}
