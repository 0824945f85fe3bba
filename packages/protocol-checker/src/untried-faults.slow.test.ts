import { floodSet } from '@quorate/protocols/define-protocol/testing/flood-set'
import { expect, test } from 'vitest'
import { check } from './check.ts'

const modelChecker = { steps: 0 }
const lossWithSender = "a crash that loses the sender's messages in flight"

test('lockstep leaves the delays untried, and the simulations try them', async () => {
  const protocol = floodSet('untried-delays')
  const alone = await check(protocol, modelChecker)
  expect(alone).toMatchObject({ verdict: 'held', untriedFaults: ['message delays'] })
  const whole = await check(protocol, { steps: 2_000, threads: 1 })
  expect([whole.verdict, whole.untriedFaults]).toEqual(['held', undefined])
  expect(whole.leftOut).toContain('message delays')
})

test('a world that keeps the messages of a crashed node leaves their loss untried', async () => {
  const protocol = floodSet('untried-loss', { rounds: 1 })
  const world = {
    name: 'whole broadcasts',
    nodes: 3,
    parameters: { rounds: 1 },
    timing: 'lockstep',
    bounds: { timeouts: 3, crashes: 1 },
  } as const
  const kept = await check(protocol, {
    ...modelChecker,
    world: { ...world, messagesSurviveSender: true },
  })
  expect(kept.verdict).toBe('held')
  expect(kept.untriedFaults).toContain(lossWithSender)
  expect(kept.leftOut).toContain(lossWithSender)
  const { verdict, explanation } = await check(protocol, { ...modelChecker, world })
  expect(verdict).toBe('violated')
  expect(explanation?.remarks).toEqual([expect.stringContaining('messagesSurviveSender: true')])
})

test('a bound in a world is no evidence, if the fault never happens', async () => {
  const protocol = floodSet('untried-bound', { maxFaulty: 0 }, { channels: 'lossy' })
  const world = {
    name: 'nothing in flight',
    nodes: 2,
    parameters: { rounds: 1 },
    timing: 'lockstep',
    opening: 'settled',
    bounds: { timeouts: 2, losses: 1, duplications: 1 },
  } as const
  const { leftOut } = await check(protocol, { ...modelChecker, world })
  expect(leftOut).toEqual(expect.arrayContaining(['lost messages', 'duplicated messages']))
})

test('a counterexample does not blame a lost message that it can do without', async () => {
  const allSurvive = {
    property: 'all survive',
    broken: (nodes: ReadonlyMap<number, { readonly round: number }>) =>
      nodes.size < 3 && [...nodes.values()].some(({ round }) => round > 2)
        ? { nodes: [], message: 'a node is down' }
        : undefined,
  }
  const protocol = floodSet('needless-loss', {}, { invariants: [allSurvive] })
  const { verdict, explanation } = await check(protocol, modelChecker)
  expect([verdict, explanation?.remarks]).toEqual(['violated', []])
})

test('a synchronous role that recovers gets a world with a crash, even if none of its nodes may stay down', async () => {
  const roles = { process: { count: 2, crashes: 'recover' } } as const
  const alwaysUp = {
    property: 'all are up',
    broken: (nodes: ReadonlyMap<number, unknown>) =>
      nodes.size < 2 ? { nodes: [], message: 'a node is down' } : undefined,
  }
  const protocol = floodSet('recovering-role', {}, { roles, invariants: [alwaysUp] })
  expect((await check(protocol, modelChecker)).verdict).toBe('violated')
})

test('simulations that cannot start are counted, and the check is inconclusive if none can', async () => {
  const options = { steps: 2_000, threads: 1 }
  const misspelt = floodSet('misspelt-default', {}, { defaultParameters: () => ({ round: 2 }) })
  expect(await check(misspelt, options)).toMatchObject({
    verdict: 'inconclusive',
    because: expect.stringMatching(/^no simulation could start: .*unknown parameter 'round'/),
  })
  const defaultParameters = (_: number, boundMicros: number) => ({ roundMicros: 1e4 * boundMicros })
  const { simulations } = await check(floodSet('tight-range', {}, { defaultParameters }), options)
  expect(simulations?.runs).toBeGreaterThan(0)
  expect(simulations?.refused?.because).toContain('parameter roundMicros is')
})

test('a refusal by checkParameters does not hide a default that is out of range', async () => {
  const options = { steps: 2_000, threads: 1 }
  const checkParameters = ({ roundMicros = 0 }: { readonly [name: string]: number }) => {
    if (roundMicros > 100_000) throw new RangeError('the rounds are too long')
  }
  const strict = await check(floodSet('strict', {}, { checkParameters }), options)
  const { runs, onPurpose } = strict.simulations?.refused ?? {}
  expect(onPurpose).toBeGreaterThan(0)
  expect(onPurpose).toBe(runs)
  const defaultParameters = (_: number, boundMicros: number) => ({ roundMicros: 1e4 * boundMicros })
  const both = floodSet('strict-and-tight', {}, { checkParameters, defaultParameters })
  const refused = (await check(both, options)).simulations?.refused
  expect(refused?.onPurpose).toBeGreaterThan(0)
  expect(refused?.runs).toBeGreaterThan(refused?.onPurpose as number)
  expect(refused?.because).toContain('parameter roundMicros is')
})

test('on lossy channels, the report does not advise messagesSurviveSender', async () => {
  const protocol = floodSet('lossy-advice', { rounds: 1 }, { channels: 'lossy' })
  const world = {
    name: 'a crash',
    nodes: 3,
    parameters: { rounds: 1 },
    timing: 'lockstep',
    bounds: { timeouts: 3, crashes: 1 },
  } as const
  const { verdict, explanation } = await check(protocol, { ...modelChecker, world })
  expect([verdict, explanation?.remarks]).toEqual(['violated', []])
})

test('a protocol without requests has no world twice, and --world takes a number or a name', async () => {
  const protocol = floodSet(
    'world-names',
    {},
    { channels: { lose: false, duplicate: true, reorder: true } },
  )
  const namesOf = async (world?: string) =>
    (await check(protocol, { ...modelChecker, world })).worlds.map(({ name }) => name)
  const crash = 'no requests, a crash'
  expect(await namesOf()).toEqual(['no requests', crash, 'no requests, a message duplicated'])
  expect(await namesOf('3')).toEqual([crash])
  expect(await namesOf(crash)).toEqual([crash])
})
