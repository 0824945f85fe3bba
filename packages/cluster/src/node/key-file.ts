import { readFileSync } from 'node:fs'
import {
  ensureNodeKey,
  isNodeKey,
  nodeKeyPath,
  removeDamagedNodeKey,
  writeNodeKey,
} from '../network/node-keys.ts'
import { isMediaError } from '../storage/checksummed-file.ts'

/** Two keys differ in about 40 characters. One that differs in only a few is a damaged copy of the other. */
const maxDamagedCharacters = 8

/** A running node's `key.pem`. A key need not have a checksum, so the node compares it with what it read at startup. */
export class KeyFile {
  readonly #path: string
  readonly #report: (path: string) => void
  #pem: string

  /**
   * Creates the key if it is missing.
   * @param isUsed whether peers know this key. If not, a damaged one is replaced by a new one
   * @throws NodeKeysError
   */
  constructor(directory: string, isUsed: boolean, report: (path: string) => void) {
    this.#path = nodeKeyPath(directory)
    this.#report = report
    if (!isUsed && removeDamagedNodeKey(directory)) report(this.#path)
    ensureNodeKey(directory)
    this.#pem = this.#read()
  }

  /** Rewrites the file if it is damaged. A new key that an operator has put there for the next start stays. */
  scrub(): void {
    const pem = this.#read()
    if (pem === this.#pem) return
    const changes = pem.split('').filter((character, index) => character !== this.#pem[index])
    if (isNodeKey(pem) && changes.length > maxDamagedCharacters) {
      this.#pem = pem
      return
    }
    this.#report(this.#path)
    writeNodeKey(this.#path, this.#pem)
  }

  #read(): string {
    try {
      return readFileSync(this.#path, 'utf8')
    } catch (error) {
      if (isMediaError(error)) return ''
      throw error
    }
  }
}
