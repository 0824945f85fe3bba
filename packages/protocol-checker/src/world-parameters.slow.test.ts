import type { CheckWorld, ParameterValues } from '@quorate/protocol-api'
import { bool, machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check, prepareCheck } from './check.ts'

interface Variant {
  readonly isBroken: (parameters: { quorum: number; batch: number }, nodes: number) => boolean
  readonly waitMsOf?: (boundMicros: number) => number
  readonly worlds?: readonly CheckWorld[]
  readonly quorumOf?: (nodes: number) => number
  readonly checkParameters?: (parameters: ParameterValues, nodes: number) => void
}

const majority = (nodes: number) => Math.floor(nodes / 2) + 1
const isMinority = ({ quorum = 0 }: ParameterValues, nodes: number) => 2 * quorum <= nodes
const options = { steps: 20_000, threads: 1 }

function refuseMinority(parameters: ParameterValues, nodes: number): void {
  if (isMinority(parameters, nodes)) throw new RangeError('the quorum must be a majority')
}

let defined = 0

/** A protocol of three or five nodes, whose initial quorum is too small for both. */
function greeters({
  isBroken,
  quorumOf = majority,
  waitMsOf = (boundMicros) => boundMicros / 1000,
  ...members
}: Variant) {
  const range = { what: '', unit: '', minimum: 1, maximum: 100 }
  class Greeter extends machine({
    state: { hasFailed: bool, greetedMicros: natural },
    message: union({ hello: {} }),
    record: union({}),
    command: union({}),
    timers: [],
    parameters: {
      quorum: { ...range, initial: 1, valuesToTry: [] },
      batch: { ...range, initial: 100, valuesToTry: [1] },
      waitMs: { ...range, initial: 7, maximum: 1e6, valuesToTry: [] },
    },
  }) {
    start() {
      if (this.host.self === 0) this.broadcast({ kind: 'hello' })
    }
    receive() {
      this.greetedMicros = 1 + (this.parameters.quorum > 1 ? Math.abs(this.host.now()) : 0)
      this.hasFailed = isBroken(this.parameters, this.host.nodes.length)
    }
    propose() {}
    apply() {}
    timeout() {}
  }
  return defineProtocol({
    name: `greeters-${++defined}`,
    family: 'crash',
    shape: 'none',
    node: Greeter,
    roles: { peer: { count: [3, 5], crashes: 'stop', maxFaulty: 1 } },
    defaultParameters: (nodes, boundMicros) => ({
      quorum: quorumOf(nodes),
      waitMs: Math.ceil(waitMsOf(boundMicros)),
    }),
    ...members,
    invariants: [
      {
        property: 'nobody fails',
        broken: (nodes) =>
          [...nodes.values()].some(({ hasFailed }) => hasFailed)
            ? { nodes: [], message: 'a node has failed' }
            : undefined,
      },
    ],
  })
}

test.each([{}, { nodes: 5 }, { world: 1 }, { search: 'deep' }] as const)(
  'derived worlds get the default quorum of their size, with %o',
  async (choice) => {
    const protocol = greeters({ isBroken: isMinority })
    const { verdict, because } = await check(protocol, { ...options, ...choice })
    expect(verdict, because).toBe('search' in choice ? 'inconclusive' : 'held')
  },
)

test('the model checker finds a wrong default, and its world names the values', async () => {
  const protocol = greeters({ isBroken: isMinority, quorumOf: () => 2 })
  const { verdict, worlds } = await check(protocol, { steps: 0 })
  expect(verdict).toBe('violated')
  expect(worlds.at(-1)?.world).toMatchObject({ nodes: 5, parameters: { quorum: 2 } })
})

test('a world keeps the initial values if only those that follow Δ would change', async () => {
  const protocol = greeters({ isBroken: () => false, quorumOf: () => 1 })
  const { worlds } = await check(protocol, { steps: 0 })
  expect(worlds.map(({ world }) => 'parameters' in (world as object))).not.toContain(true)
})

test('a value that the user sets wins, even if checkParameters refuses it', async () => {
  const protocol = greeters({ isBroken: isMinority, checkParameters: refuseMinority })
  const { verdict } = await check(protocol, { steps: 0, parameters: { quorum: 1 } })
  expect(verdict).toBe('violated')
})

test('valuesToTry are tried although checkParameters refuses the initial values', async () => {
  const isBroken = ({ batch }: { batch: number }) => batch === 1
  const { verdict } = await check(greeters({ isBroken, checkParameters: refuseMinority }), options)
  expect(verdict).toBe('violated')
})

test('no search derives a world of a size that checkParameters refuses', async () => {
  const protocol = greeters({
    isBroken: (_, nodes) => nodes === 5,
    checkParameters(_, nodes) {
      if (nodes === 5) throw new RangeError('five nodes are not supported')
    },
  })
  const { verdict, because } = await check(protocol, { ...options, steps: 2_000_000 })
  expect(verdict, because).toBe('held')
})

test('a larger size replaces a smallest one that checkParameters refuses', async () => {
  const protocol = greeters({
    isBroken: (_, nodes) => nodes === 3,
    checkParameters(_, nodes) {
      if (nodes === 3) throw new RangeError('three nodes are not supported')
    },
  })
  const { verdict, worlds } = await check(protocol, { steps: 0 })
  expect(verdict).toBe('held')
  expect(worlds.map(({ world }) => world)).toContainEqual(
    expect.objectContaining({ nodes: 5, bounds: expect.objectContaining({ crashes: 1 }) }),
  )
})

test('a world gets a clock if the protocol reads it only with the defaults', async () => {
  const { worlds } = await check(greeters({ isBroken: () => false }), { steps: 0 })
  expect(worlds[0]?.world).toMatchObject({ clock: 'global' })
})

test('a written world gets the defaults only if flags change its size', async () => {
  const protocol = greeters({ isBroken: isMinority, worlds: [{ name: 'mine', nodes: 3 }] })
  const quorumAt = async (nodes: number) => {
    const edit = { isCustom: true, apply: (world: CheckWorld) => world }
    const { subject } = await prepareCheck(protocol, { nodes }, () => {}, edit)
    return (subject.worlds[0]?.data as CheckWorld | undefined)?.parameters?.quorum
  }
  expect([await quorumAt(3), await quorumAt(5)]).toEqual([undefined, 3])
})

test('one refused value does not cost a world its other defaults', async () => {
  const outOfRange = greeters({ isBroken: isMinority, waitMsOf: (bound) => 1e6 + bound })
  expect((await check(outOfRange, { steps: 0 })).verdict).toBe('held')
  const checkParameters = ({ batch }: ParameterValues) => {
    if (batch === 11) throw new RangeError('the batch must not be 11')
  }
  const strict = greeters({ isBroken: isMinority, checkParameters })
  expect((await check(strict, { steps: 0, parameters: { batch: 11 } })).verdict).toBe('held')
})
