import { expect, test } from 'vitest'
import { bytes, machine, union } from '../contract/index.ts'
import { rehearse } from './rehearsal.ts'

/** Answers a proposal with a vote, and checks that vote like any other. */
class Voter extends machine({
  state: {},
  message: union({ proposal: { signature: bytes } }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start(): void {}
  propose(): void {}
  timeout(): void {}
  apply(): void {}

  receive(from: number, { signature }: { signature: Uint8Array }): void {
    this.host.verify(from, Uint8Array.of(1), signature)
    const own = this.host.sign(Uint8Array.of(2))
    this.host.verify(this.host.self, Uint8Array.of(2), own)
    this.host.send(from, { kind: 'proposal', signature: own })
  }
}

test("a rehearsal rejects the sender's bad signature, but not the receiver's own vote", () => {
  const receiver = new Voter({ self: 0, nodes: [0, 1], verify: () => false } as never, {} as never)
  const { hasReacted, rejected } = rehearse(receiver, 1, { signature: new Uint8Array() })
  expect(hasReacted).toBe(true)
  expect(rejected.map(({ signer }) => signer)).toEqual([1])
})
