import { sha256 } from '@quorate/primitives/sha256'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { finish, mix } from '@quorate/protocol-api/contract/schema/hash'
import type { FieldObject, Type } from '@quorate/protocol-api/contract/schema/type'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { writePlain } from '@quorate/protocol-api/plain-data/plain-content'
import type { ExploredNode } from '../node/explored-node.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { withRoom } from '../tables/with-room.ts'
import type { ActorStates } from '../world/actor-states.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'

/** The size of a fingerprint in bits. */
export const fingerprintBits = 64

const parts = { node: 0, envelope: 1, history: 2 } as const
const lowSeed = 0x243f6a88
const highSeed = 0x85a308d3

/** A hash of two words. */
type Hash = readonly [low: number, high: number]

/** Caches the hashes of interned values by id, two words each. */
class HashCache {
  #words: Int32Array = new Int32Array(2048)
  #count = 0
  readonly #hashOf: (id: number) => Hash

  constructor(hashOf: (id: number) => Hash) {
    this.#hashOf = hashOf
  }

  /** Returns the hashes of all ids up to this one. */
  upTo(id: number): Int32Array {
    for (; this.#count <= id; this.#count += 1) {
      this.#words = withRoom(this.#words, 2 * this.#count + 2)
      this.#words.set(this.#hashOf(this.#count), 2 * this.#count)
    }
    return this.#words
  }
}

function cacheOfDigests(bytesOf: (id: number) => Uint8Array): HashCache {
  return new HashCache((id) => {
    const digest = new DataView(sha256(bytesOf(id)).buffer)
    return [digest.getInt32(0), digest.getInt32(4)]
  })
}

/**
 * Computes 64-bit fingerprints of global states (hash compaction). A fingerprint depends on the contents of a
 * state, not on the ids under which its parts were interned, so all threads agree on it.
 *
 * The parts are the local states (each with its node), the envelopes and the history. Each part is encoded
 * and hashed once with SHA-256. The hashes are added rather than XORed, so that two equal parts do not cancel
 * out (Bellare and Micciancio, A New Paradigm for Collision-Free Hashing, 1997). The sum for each actor state is
 * cached too. A state therefore costs one addition per word, and similar states are no more likely to collide than others.
 */
export class Fingerprints<N extends AnyNode> {
  /** The lower half of the latest fingerprint; never 0. */
  low = 1
  /** The upper half; never 0. */
  high = 1
  readonly #setup: SearchSetup<N>
  readonly #layout: StateLayout
  readonly #locals: readonly HashCache[]
  #actors: readonly HashCache[] = []
  readonly #envelopes = cacheOfDigests((id) => this.#envelopeBytes(id))
  readonly #histories = cacheOfDigests((id) => this.#historyBytes(id))
  readonly #writer = new Writer()

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#layout = layoutOf(setup)
    this.#locals = setup.nodes.map((_, node) => cacheOfDigests((id) => this.#localBytes(node, id)))
    this.forgetActors()
  }

  /** Called when the actor states have got new ids. */
  forgetActors(): void {
    this.#actors = this.#locals.map((_, slot) => new HashCache((id) => this.#actorHash(slot, id)))
  }

  /** Sets `low` and `high` to the fingerprint of the state with this vector. */
  take(vector: Int32Array): void {
    const { budgetWords, historyWord, length } = this.#layout
    let low = 0
    let high = 0
    for (let node = 0; node < budgetWords; node += 1) {
      const id = vector[node] as number
      const known = (this.#actors[node] as HashCache).upTo(id)
      const at = 2 * id
      low = (low + (known[at] as number)) | 0
      high = (high + (known[at + 1] as number)) | 0
    }
    for (let word = budgetWords; word < historyWord; word += 1) {
      const value = vector[word] as number
      low = (low + finish(mix(mix(lowSeed, word), value))) | 0
      high = (high + finish(mix(mix(highSeed, word), value))) | 0
    }
    if (historyWord < length) {
      const at = 2 * (vector[historyWord] as number)
      const known = this.#histories.upTo(at >> 1)
      low = (low + (known[at] as number)) | 0
      high = (high + (known[at + 1] as number)) | 0
    }
    this.low = low === 0 ? 1 : low
    this.high = high === 0 ? 1 : high
  }

  #actorHash(slot: number, actor: number): Hash {
    const { actors, world } = this.#setup
    const { links } = world
    const states = actors[slot] as ActorStates
    const local = states.localOf(actor)
    const ofLocals = (this.#locals[slot] as HashCache).upTo(local)
    let low = ofLocals[2 * local] as number
    let high = ofLocals[2 * local + 1] as number
    const known = this.#envelopes.upTo(world.envelopes.count - 1)
    const inbox = states.envelopesOf(actor)
    let position = 0
    for (let i = 0; i < inbox.length; i += 1) {
      const envelope = inbox[i] as number
      let ownLow = known[2 * envelope] as number
      let ownHigh = known[2 * envelope + 1] as number
      if (links.areOrdered) {
        // A sum ignores the order of its terms, so each term covers the envelope's position in its link.
        const follows = i > 0 && links.of(inbox[i - 1] as number) === links.of(envelope)
        position = follows ? position + 1 : 0
        ownLow = finish(mix(mix(lowSeed, ownLow), position))
        ownHigh = finish(mix(mix(highSeed, ownHigh), position))
      }
      low = (low + ownLow) | 0
      high = (high + ownHigh) | 0
    }
    return [low, high]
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
