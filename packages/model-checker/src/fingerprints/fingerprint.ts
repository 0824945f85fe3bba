import { sha256 } from '@quorate/primitives/sha256'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { finish, mix } from '@quorate/protocol-api/contract/schema/hash'
import type { FieldObject, Type } from '@quorate/protocol-api/contract/schema/type'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { writePlain } from '@quorate/protocol-api/plain-data/plain-content'
import type { ExploredNode } from '../node/explored-node.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'

/** The size of a fingerprint in bits. */
export const fingerprintBits = 64

const parts = { node: 0, envelope: 1, history: 2 } as const
const lowSeed = 0x243f6a88
const highSeed = 0x85a308d3

/** Caches the hashes of interned values by id, two words each. */
class HashCache {
  #words = new Int32Array(2048)
  #count = 0
  readonly #bytesOf: (id: number) => Uint8Array

  constructor(bytesOf: (id: number) => Uint8Array) {
    this.#bytesOf = bytesOf
  }

  /** Returns the hashes of all ids up to this one. */
  upTo(id: number): Int32Array {
    while (this.#count <= id) this.#hashNext()
    return this.#words
  }

  #hashNext(): void {
    const at = 2 * this.#count
    if (at === this.#words.length) {
      const larger = new Int32Array(2 * at)
      larger.set(this.#words)
      this.#words = larger
    }
    const digest = new DataView(sha256(this.#bytesOf(this.#count)).buffer)
    this.#words[at] = digest.getInt32(0)
    this.#words[at + 1] = digest.getInt32(4)
    this.#count += 1
  }
}

/**
 * Computes 64-bit fingerprints of global states (hash compaction). A fingerprint depends on the contents of a
 * state, not on the ids under which its parts were interned, so all threads agree on it.
 *
 * The parts are the local states (each with its node), the envelopes and the history. Each part is encoded
 * and hashed once with SHA-256. The hashes are added rather than XORed, so that two equal parts do not cancel
 * out (Bellare and Micciancio, A New Paradigm for Collision-Free Hashing, 1997). A state therefore costs one
 * addition per word, and similar states are no more likely to collide than others.
 */
export class Fingerprints<N extends AnyNode> {
  /** The lower half of the latest fingerprint; never 0. */
  low = 1
  /** The upper half; never 0. */
  high = 1
  readonly #setup: SearchSetup<N>
  readonly #layout: StateLayout
  readonly #locals: readonly HashCache[]
  readonly #envelopes = new HashCache((id) => this.#envelopeBytes(id))
  readonly #histories = new HashCache((id) => this.#historyBytes(id))
  readonly #writer = new Writer()

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#layout = layoutOf(setup)
    this.#locals = setup.nodes.map((_, node) => new HashCache((id) => this.#localBytes(node, id)))
  }

  /** Sets `low` and `high` to the fingerprint of the state in these words. */
  take(words: Int32Array, start: number, length: number): void {
    const { budgetWords, historyWord, envelopeWords } = this.#layout
    let low = 0
    let high = 0
    for (let node = 0; node < budgetWords; node += 1) {
      const id = words[start + node] as number
      const known = (this.#locals[node] as HashCache).upTo(id)
      const at = 2 * id
      low = (low + (known[at] as number)) | 0
      high = (high + (known[at + 1] as number)) | 0
    }
    for (let word = budgetWords; word < historyWord; word += 1) {
      const value = words[start + word] as number
      low = (low + finish(mix(mix(lowSeed, word), value))) | 0
      high = (high + finish(mix(mix(highSeed, word), value))) | 0
    }
    if (historyWord < envelopeWords) {
      const at = 2 * (words[start + historyWord] as number)
      const known = this.#histories.upTo(at >> 1)
      low = (low + (known[at] as number)) | 0
      high = (high + (known[at + 1] as number)) | 0
    }
    const known = this.#envelopes.upTo(this.#setup.world.envelopes.count - 1)
    const { links } = this.#setup.world
    const first = start + envelopeWords
    let position = 0
    for (let word = first; word < start + length; word += 1) {
      const envelope = words[word] as number
      let ownLow = known[2 * envelope] as number
      let ownHigh = known[2 * envelope + 1] as number
      if (links.areOrdered) {
        // A sum ignores the order of its terms, so each term covers the envelope's position in its link.
        const follows = word > first && links.of(words[word - 1] as number) === links.of(envelope)
        position = follows ? position + 1 : 0
        ownLow = finish(mix(mix(lowSeed, ownLow), position))
        ownHigh = finish(mix(mix(highSeed, ownHigh), position))
      }
      low = (low + ownLow) | 0
      high = (high + ownHigh) | 0
    }
    this.low = low === 0 ? 1 : low
    this.high = high === 0 ? 1 : high
  }

  #localBytes(node: number, id: number): Uint8Array {
    const { world } = this.#setup
    const explored = this.#setup.nodes[node] as ExploredNode<N>
    const { state: operations, schema } = explored.nodeClass
    const hashes = this.#envelopes.upTo(world.envelopes.count - 1)
    const writer = this.#begin(parts.node, node)
    const { state, fields, disk, application } = explored.parts(id)
    writer.byte(fields ? 1 : 0)
    if (fields) operations.write(writer, fields as unknown as FieldObject)
    operations.write(writer, disk as unknown as FieldObject)
    const { clockMicros, deadlines, mining, persisted, unsynced, outbox } = state
    writePlain(writer, [application, clockMicros, deadlines, mining, persisted])
    const record = schema.record as Type<unknown>
    writer.natural(unsynced.length)
    for (const one of unsynced) record.write(writer, world.record(one))
    const replies = outbox.filter(({ kind }) => kind !== 'message')
    writePlain(
      writer,
      replies.map((one) => [one.behind, world.replies.at(one.place)]),
    )
    // Without ordered links, the outbox is sorted by envelope id, and ids differ between threads.
    const messages = outbox
      .filter(({ kind }) => kind === 'message')
      .map((one) => `${one.behind} ${hashes[2 * one.place]} ${hashes[2 * one.place + 1]}`)
    writePlain(writer, world.links.areOrderedFrom(explored.self) ? messages : messages.sort())
    return writer.finish()
  }

  #envelopeBytes(id: number): Uint8Array {
    const { envelopes } = this.#setup.world
    const writer = this.#begin(parts.envelope, 0)
    writer.natural(envelopes.from(id))
    writer.natural(envelopes.to(id))
    const message = this.#setup.nodeClass.schema.message as Type<unknown>
    message.write(writer, envelopes.message(id))
    return writer.finish()
  }

  #historyBytes(id: number): Uint8Array {
    writePlain(this.#begin(parts.history, 0), this.#setup.histories?.at(id))
    return this.#writer.finish()
  }

  #begin(part: number, index: number): Writer {
    this.#writer.reset()
    this.#writer.byte(part)
    this.#writer.natural(index)
    return this.#writer
  }
}
