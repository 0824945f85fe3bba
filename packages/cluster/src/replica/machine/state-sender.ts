import { randomUUID } from 'node:crypto'
import { RefusedError } from '../../client/client-errors.ts'
import { encoding } from '../values/encode.ts'
import type { MachineParts } from './machine-parts.ts'
import type { StateReader } from './state-readers.ts'
import { cancelIndex } from './state-transfer.ts'

const what = 'keepThisState'
const partBytes = 1 << 20
/** A transfer that gets no part for this long has lost its sender. */
const maxSilenceMs = 30_000

/** The sender's side of `keepThisState`. */
export class StateSender {
  readonly #parts: MachineParts
  #sent: { readonly id: string; reader?: StateReader<Uint8Array> } | undefined
  #progress = { mark: '', atMs: 0 }

  constructor(parts: MachineParts) {
    this.#parts = parts
  }

  /** Replaces the state of all replicas by this one's, through the log. */
  async send(): Promise<void> {
    const id = randomUUID()
    const parts = await this.#sendParts(id).catch((error: unknown) => {
      // If this fails too, the leader does it later.
      this.#cancel(id).catch(() => {})
      throw error
    })
    await this.#parts.commit({ kind: 'replace', id, parts }, what)
  }

  transferBegan(id: string): void {
    const { saved, readers } = this.#parts.machine
    if (this.#sent?.id === id) this.#sent.reader = readers.start(encoding(saved, ''))
  }

  /** On the leader: ends a transfer whose sender has crashed. */
  async cancelIfAbandoned(): Promise<void> {
    const { machine, node } = this.#parts
    const { transfer } = machine
    if (transfer === undefined) return
    const mark = `${transfer.id} ${transfer.parts.length}`
    const nowMs = performance.now()
    if (mark !== this.#progress.mark) this.#progress = { mark, atMs: nowMs }
    else if (node.host.status.isLeader && nowMs > this.#progress.atMs + maxSilenceMs)
      await this.#cancel(transfer.id)
  }

  /** @returns the number of parts */
  async #sendParts(id: string): Promise<number> {
    const { commit, requestHash } = this.#parts
    this.#sent = { id }
    await commit({ kind: 'begin', id }, what)
    // The answer may come from the leader before this replica has applied the entry.
    await requestHash(what)
    const reader = this.#sent?.id === id ? this.#sent.reader : undefined
    if (!reader) throw new RefusedError(`'${what}' was not done: another call came in between`)
    this.#sent = undefined
    const bytes = await reader.result()
    const parts = Math.ceil(bytes.length / partBytes)
    for (let index = 0; index < parts; index += 1) {
      const part = bytes.subarray(index * partBytes, (index + 1) * partBytes)
      await commit({ kind: 'part', id, index, bytes: part }, what)
    }
    return parts
  }

  async #cancel(id: string): Promise<void> {
    await this.#parts.commit(
      { kind: 'part', id, index: cancelIndex, bytes: new Uint8Array() },
      what,
    )
  }
}
