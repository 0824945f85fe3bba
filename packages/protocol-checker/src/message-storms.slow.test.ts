import { machine, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check } from './check.ts'

interface Gossip {
  readonly name: string
  /** The values of `fanOut` with which a node relays every rumour. */
  readonly storms: (fanOut: number) => boolean
  readonly isBroken: (requests: number) => boolean
}

/** A timer starts the rumours before a simulated client has sent its second request. */
function checked({ name, storms, isBroken }: Gossip) {
  class Node extends machine({
    state: { requests: natural },
    message: union({ rumour: {} }),
    record: union({}),
    command: union({ add: {} }),
    timers: ['tell'],
    parameters: { fanOut: { what: '', unit: 'nodes', initial: 8, minimum: 1, maximum: 9 } },
  }) {
    start() {
      this.host.setTimer('tell', 1)
    }
    timeout() {
      this.broadcast({ kind: 'rumour' })
    }
    receive() {
      if (storms(this.parameters.fanOut))
        for (let copy = 0; copy < 20; copy++) this.broadcast({ kind: 'rumour' })
    }
    propose(_: unknown, request: RequestId) {
      this.requests += 1
      this.host.reply(request, { kind: 'done', result: new Uint8Array() })
    }
    apply() {}
  }
  const protocol = defineProtocol({
    name,
    family: 'crash',
    shape: 'none',
    node: Node,
    invariants: [
      {
        property: 'intact',
        broken: (nodes) =>
          [...nodes.values()].some(({ requests }) => isBroken(requests))
            ? { nodes: [], message: 'a node is broken' }
            : undefined,
      },
    ],
  })
  return check(protocol, { steps: 2_000, states: 2_000, threads: 1 })
}

test('a violation that another search finds after a storm wins', async () => {
  const isBroken = (requests: number) => requests > 1
  const report = await checked({ name: 'storm-and-bug', storms: () => true, isBroken })
  expect(report).toMatchObject({ verdict: 'violated', simulations: { runs: 4, cutShort: 4 } })
  expect(report.simulations?.failure).toBeUndefined()
})

test('a storm that needs no guess is not blamed on one', async () => {
  const report = await checked({ name: 'storm', storms: () => true, isBroken: () => false })
  expect(report).toMatchObject({
    verdict: 'inconclusive',
    because: expect.stringMatching(/^a simulation was given up/),
    deepSearch: {},
  })
})

test('a storm that needs a guessed value names that value', async () => {
  const storms = (fanOut: number) => fanOut < 8
  const report = await checked({ name: 'guessed-storm', storms, isBroken: () => false })
  expect(report).toMatchObject({
    verdict: 'inconclusive',
    because: expect.stringMatching(/^with fanOut=\d, which the check guessed, .*Add valuesToTry/),
    simulations: { cutShort: 0 },
  })
})
