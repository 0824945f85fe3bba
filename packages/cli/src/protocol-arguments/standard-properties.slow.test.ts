import { standardProperties, standardPropertiesOf } from '@quorate/properties/standard-properties'
import type { Scenario } from '@quorate/simulator/experiments'
import type { CheckWorld, Protocol } from 'quorate'
import { check, run } from 'quorate/engines'
import { describe, expect, test } from 'vitest'
import { smallProtocol } from './testing/small-protocols.ts'

const voting = ['crash', 'byzantine', 'proof-of-stake'] as const
const pairs = [
  ...voting.flatMap((family) =>
    (['decision', 'log', 'chain'] as const).map((shape) => [family, shape] as const),
  ),
  ['proof-of-work', 'chain'] as const,
]

const proposals = { commands: [{ propose: 'a' }, { propose: 'b' }], bounds: { timeouts: 1 } }
const worlds: { readonly [shape in Protocol['shape']]: Partial<CheckWorld> } = {
  none: proposals,
  decision: proposals,
  log: { commands: [{ write: 'a' }, { write: 'b' }, { read: true }] },
  chain: {
    commands: [{ command: { kind: 'submit', transaction: 'a', awaits: 'final' }, node: 0 }],
    bounds: { timeouts: 2, blocks: 2 },
  },
}

function simulate(protocol: Protocol, more: Partial<Scenario> = {}) {
  const clients = protocol.shape === 'log' && { thinkTime: '500ms', variedRequests: true }
  // With seed 1, all clients propose the same value.
  return run(
    {
      nodes: 2,
      seed: 2,
      network: 'lan',
      for: '100s',
      ...clients,
      ...more,
      protocol,
    },
    { shrink: false },
  )
}

function modelCheck(protocol: Protocol, more: Partial<CheckWorld> = {}) {
  const world = { name: 'small', nodes: 2, ...worlds[protocol.shape], ...more }
  return check(protocol, { world, liveness: protocol.shape !== 'none', threads: 1, steps: 50_000 })
}

const register = (bug = '') => smallProtocol('crash', 'log', bug, { shape: 'none' })

const exercised = ({
  properties,
}: {
  properties: readonly { name: string; examined?: { count: number } }[]
}) => properties.flatMap(({ name, examined }) => (examined?.count ? name : [])).sort()

test('the matrix has every row of the table', () => {
  const rows = pairs.flatMap(([family, shape]) =>
    standardPropertiesOf(smallProtocol(family, shape)),
  )
  // `own-specification.slow.test.ts` has the rows of a model.
  const others = standardProperties.filter((row) => !('model' in row))
  expect(new Set([...rows, ...standardPropertiesOf(register())])).toEqual(new Set(others))
})

describe('a register without a shape', () => {
  const world = { commands: [{ write: 'a' }, { write: 'b' }, { read: true }] } as const
  const reports = async (bug: string) => {
    const simulated = await simulate(register(bug), { thinkTime: '500ms', variedRequests: true })
    const checked = await check(register(bug), {
      world: { name: 'small', nodes: 2, ...world },
      liveness: true,
      threads: 1,
      steps: 50_000,
    })
    return [simulated, checked]
  }

  test('holds, and both engines exercise its properties', async () => {
    for (const report of await reports('')) {
      expect(report.verdict).toBe('held')
      expect(exercised(report)).toEqual(['linearizability', 'progress'])
    }
  })

  test.for(['linearizability', 'progress'])(
    'both engines name %s if it is broken',
    async (name) => {
      for (const report of await reports(name)) expect(report.because).toContain(`${name}: `)
    },
  )

  test('gets only default worlds with reads', async () => {
    const { worlds } = await check(register(), { steps: 0 })
    expect(worlds.map(({ name, verdict }) => [name, verdict])).toEqual([
      ['a write and a read', 'held'],
      ['a write and a read, a crash', 'violated'],
    ])
  })
})

describe.for(pairs)('a %s %s', ([family, shape]) => {
  const rows = standardPropertiesOf(smallProtocol(family, shape))
  const checkedRows = rows.filter(({ simulatedOnly }) => !simulatedOnly)

  test('holds, and both engines exercise all of its properties', async () => {
    const simulated = await simulate(smallProtocol(family, shape))
    const checked = await modelCheck(smallProtocol(family, shape))
    expect([simulated.because ?? simulated.verdict, checked.because ?? checked.verdict]).toEqual([
      'held',
      'held',
    ])
    expect(exercised(simulated)).toEqual(rows.map(({ name }) => name).sort())
    expect(exercised(checked)).toEqual(checkedRows.map(({ name }) => name).sort())
  })

  test.for(checkedRows)('both engines name $name if it is broken', async ({ name }) => {
    const simulated = await simulate(smallProtocol(family, shape, name))
    const checked = await modelCheck(smallProtocol(family, shape, name))
    expect(simulated.properties.flatMap((one) => (one.witness ? one.name : []))).toContain(name)
    expect(checked.worlds.at(-1)?.counterexample?.property).toBe(name)
    expect([simulated.verdict, checked.verdict]).toEqual(['violated', 'violated'])
  })

  test('never holds if it does nothing, even with an invariant', async () => {
    const idle = smallProtocol(family, shape, 'idle', {
      invariants: [{ property: 'true', broken: () => undefined }],
    })
    // Where no node mines, progress is not promised.
    expect((await simulate(idle)).verdict).toBe(
      family === 'proof-of-work' ? 'inconclusive' : 'violated',
    )
    expect((await run({ protocol: idle, workload: 'none', for: '5s' })).verdict).toBe(
      'inconclusive',
    )
    expect((await modelCheck(idle)).verdict).toBe('inconclusive')
    expect((await check(idle, { steps: 0 })).verdict).toBe('inconclusive')
  })
})

test('a protocol without a shape holds only by an invariant that was exercised', async () => {
  const verdicts = async (protocol: Protocol, more?: Partial<Scenario>) => [
    (await simulate(protocol, more)).verdict,
    (await modelCheck(protocol)).verdict,
  ]
  const invariants = [{ property: 'true', broken: () => undefined }]
  expect(await verdicts(smallProtocol('model', 'none'))).toEqual(['inconclusive', 'inconclusive'])
  expect(await verdicts(smallProtocol('model', 'none', '', { invariants }))).toEqual([
    'held',
    'held',
  ])
  expect(
    await verdicts(smallProtocol('model', 'none', 'idle', { invariants }), { workload: 'none' }),
  ).toEqual(['inconclusive', 'inconclusive'])
})

test.for([
  ['wrong result', 'linearizability'],
  ['old snapshot', 'prefix order'],
  ['from 0', 'prefix order'],
  ['other no-ops', 'state-machine safety'],
])('check finds the bug %s of a log with one write', async ([bug, property]) => {
  const { worlds } = await modelCheck(smallProtocol('crash', 'log', bug), {
    commands: [{ write: 'a' }],
  })
  expect(worlds[0]?.counterexample?.property).toBe(property)
})

test('a world without reads is no evidence of linearizability', async () => {
  const report = await modelCheck(smallProtocol('crash', 'log'), { commands: [{ write: 'a' }] })
  expect(report.verdict).toBe('held')
  expect(report.properties.find(({ name }) => name === 'linearizability')?.examined).toEqual({
    count: 0,
    text: 'no reads',
  })
})

test('a check takes any property that one of its worlds or simulations has', async () => {
  const checkOnly = (...properties: string[]) =>
    modelCheck(smallProtocol('crash', 'log', 'progress'), { properties })
  expect(
    (
      await check(smallProtocol('crash', 'log'), {
        world: {
          name: 'writes',
          nodes: 2,
          commands: [{ write: 'a' }],
          properties: ['linearizability'],
        },
      })
    ).because,
  ).toMatch(/^no property was exercised/)
  expect((await checkOnly('progress', 'replicas catch up')).because).toMatch(/progress: /)
  await expect(checkOnly('progres')).rejects.toThrow(/has no property 'progres'/)
})

test('a broken property that is not checked hides no other', async () => {
  const report = await modelCheck(smallProtocol('crash', 'log', 'exactly once'), {
    properties: ['linearizability'],
  })
  expect(report.worlds[0]?.counterexample?.property).toBe('linearizability')
})

describe('only simulations check that replicas catch up', () => {
  const stuck = smallProtocol('crash', 'log', 'replicas catch up')

  test('a short run says how long it must be', async () => {
    const short = await simulate(stuck, { for: '10s' })
    expect(short.verdict).toBe('inconclusive')
    const advised = short.because?.match(/--for (\w+) to decide/)?.[1] ?? ''
    expect((await simulate(stuck, { for: advised })).because).toMatch(
      /^replicas catch up: node 1 stayed at index 1 while others committed/,
    )
  })

  test('the model checker does not call it undecided', async () => {
    expect((await modelCheck(stuck)).verdict).toBe('held')
  })
})

describe('progress lasts until the run ends', () => {
  test.for(['stops late', 'ignores one request'])('in a log that %s', async (bug) => {
    const protocol = smallProtocol('crash', 'log', bug)
    expect((await simulate(protocol)).because).toMatch(
      /^progress: .* and the bound is 1min; client \d sent request/,
    )
    const short = await simulate(protocol, { for: '20s' })
    expect(short.verdict).toBe('inconclusive')
    const advised = short.because?.match(/--for (\w+) to decide/)?.[1] ?? ''
    expect((await simulate(protocol, { for: advised })).verdict).toBe('violated')
  })

  test('with a bound that grows with the block interval', async () => {
    const slow = { blockIntervalMicros: () => 600_000_000, initialHashesPerSecond: () => 2 / 600 }
    const verdictOf = async (bug: string) =>
      (
        await run(
          {
            protocol: smallProtocol('proof-of-work', 'chain', bug, slow),
            nodes: 2,
            network: 'lan',
          },
          { shrink: false },
        )
      ).verdict
    expect([await verdictOf(''), await verdictOf('chain growth')]).toEqual(['held', 'violated'])
  })
})

describe('a protocol’s own properties add to the standard ones', () => {
  test('a checker does not remove validity, even one of that name', async () => {
    const checkers = () => [{ property: 'validity', kind: 'safety', violation: undefined } as const]
    expect(
      (await simulate(smallProtocol('crash', 'decision', 'validity', { checkers }))).because,
    ).toMatch(/^validity: .* nobody proposed/)
  })

  test('an invariant named validity is checked', async () => {
    const invariants = [{ property: 'validity', broken: () => ({ nodes: [], message: 'never' }) }]
    expect((await simulate(smallProtocol('crash', 'decision', '', { invariants }))).because).toBe(
      'validity: never',
    )
  })

  test('a misspelt one is refused', () => {
    const misspelt = { invariant: [{ property: 'p', broken: () => undefined }] } as never
    expect(() => smallProtocol('crash', 'decision', '', misspelt)).toThrow(
      /unknown key 'invariant'.*invariants/,
    )
  })
})

test('outputs that are missing, or of another shape, are no evidence', async () => {
  expect((await simulate(smallProtocol('crash', 'log', 'no outputs'))).because).toMatch(
    /outputs 'committed'/,
  )
  const misdeclared = smallProtocol('crash', 'log', '', { shape: 'decision' })
  // The world has no crash, in which this log would break the linearizability that any shape gets.
  expect((await check(misdeclared, { world: 'two requests', steps: 0 })).verdict).toBe(
    'inconclusive',
  )
})

test('liveness that was asked for and not checked is inconclusive', async () => {
  const report = await check(smallProtocol('crash', 'log'), { world: 1, liveness: true, steps: 0 })
  expect(report.because).toMatch(/^progress was not checked/)
})

test('check finds a chain that stops just beyond the bounds of its world', async () => {
  const protocol = smallProtocol('crash', 'chain', 'chain growth', {
    blockIntervalMicros: () => 1_000_000,
  })
  expect((await modelCheck(protocol, { commands: [], bounds: {} })).because).toMatch(
    /chain growth: .* stops adding blocks/,
  )
})

test('the figures of a chain follow from its outputs', async () => {
  expect((await simulate(smallProtocol('crash', 'chain'))).chain).toMatchObject({
    staleRate: 0,
    minerShares: [1, 0],
  })
})

test('mistakes in callbacks get no tick', async () => {
  const withChecker = (methods: object) =>
    simulate(
      smallProtocol('crash', 'log', '', {
        checkers: () => [{ property: 'own', kind: 'safety', violation: undefined, ...methods }],
      }),
    )
  expect(exercised(await withChecker({ onOutput() {} }))).not.toContain('own')
  await expect(withChecker({ stepped: () => ({ message: 'wrong' }) })).rejects.toThrow(
    /returned a violation/,
  )
  const chain = (more: object) => simulate(smallProtocol('crash', 'chain', '', more))
  await expect(chain({ blockIntervalMicros: () => Number.NaN })).rejects.toThrow(
    /blockIntervalMicros/,
  )
  expect(() => chain({ requests: { sumbit: () => ({}) } })).toThrow(/sumbit/)
})

test('a run looks inside the block of a receipt if the chain says how', async () => {
  const report = await simulate(
    smallProtocol('crash', 'chain', '', { hasTransaction: () => false }),
  )
  expect(report.because).toMatch(/^receipts are valid: .* which does not have it/)
})

test('a chain that names the wrong block is violated', async () => {
  const wrongTip = smallProtocol('crash', 'chain', 'wrong tip')
  for (const { because } of [await simulate(wrongTip), await modelCheck(wrongTip)])
    expect(because).toMatch(/connected must end with the tip/)
  expect((await simulate(smallProtocol('crash', 'chain', 'made-up block'))).because).toMatch(
    /^receipts are valid/,
  )
})
