import { type AnyNode, type Type, toHex } from '@quorate/protocol-api'
import { partsOf } from '@quorate/protocol-api/lies/parts'
import type { SearchSetup } from '../setup/search-setup.ts'

/** Shorter bytes cannot hold a signature. */
const signatureBytes = 12
const digestBytes = 32

/** The signatures that Byzantine nodes have seen in a run. A lie with any other would be a forgery. */
export class SeenSignatures<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #seen = new Set<string>()
  /** The envelopes that were sent since the last question. */
  #unread: number[] = []

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    const type = setup.nodeClass.schema.command as Type<unknown>
    for (const { command } of setup.commands)
      for (const signature of this.#signaturesIn(type, command)) this.#seen.add(signature)
  }

  addSent(envelopes: readonly number[]): void {
    for (const envelope of envelopes) this.#unread.push(envelope)
  }

  isForged(envelope: number): boolean {
    for (const sent of this.#unread)
      for (const signature of this.#signaturesOf(sent)) this.#seen.add(signature)
    this.#unread = []
    return this.#signaturesOf(envelope).some((signature) => !this.#seen.has(signature))
  }

  #signaturesOf(envelope: number): string[] {
    const { nodeClass, world } = this.#setup
    const type = nodeClass.schema.message as Type<unknown>
    return this.#signaturesIn(type, world.envelopes.message(envelope))
  }

  /** All bytes that are, or may contain, the signature of a correct node or a client. */
  #signaturesIn(type: Type<unknown>, value: unknown): string[] {
    const { world, byzantine } = this.#setup
    return partsOf(type, value)
      .map((part) => part.value)
      .filter((part) => part instanceof Uint8Array)
      .filter(({ length }) => length >= signatureBytes && length !== digestBytes)
      .filter((bytes) => !byzantine.includes(world.signatures.signerOf(bytes) ?? -1))
      .map(toHex)
  }
}
