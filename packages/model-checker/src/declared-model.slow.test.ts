import { Random } from '@quorate/primitives/random'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { Rounds } from './deep/rounds.ts'
import { Runner } from './deep/runner.ts'
import { pathOf, shrunk } from './deep/shrinking.ts'
import { strategyOf } from './deep/strategies.ts'
import { type ExploreOptions, explore, replay } from './index.ts'
import { DepthFirst } from './search/depth-first.ts'
import { searchSetupOf } from './setup/search-setup.ts'
import { type NaiveRole, naiveModelCheck } from './testing/naive-model-checker.ts'
import { randomProtocol } from './testing/random-protocol.ts'
import { declaredRoles } from './testing/random-system.ts'

/** The naive model checker is slow, so larger worlds are left out. */
const maxStates = 400

/** A random protocol with random roles and channels, in a random world. */
function randomSystem(seed: number) {
  const random = new Random(seed)
  const isOrdered = random.bernoulli(0.75)
  const drawRole = (name: string, getsCommands: boolean): NaiveRole => {
    const crashes = random.pick(['recover', 'stop', 'never'] as const)
    return { name, crashes, maxFaulty: crashes === 'stop' ? 1 : 0, getsCommands }
  }
  const [head, tail] = [drawRole('head', true), drawRole('tail', random.bernoulli(0.5))]
  const roles = random.pick([
    [head, tail],
    [head, tail, tail],
  ])
  const nodeClass = randomProtocol({ seed, symmetric: random.bernoulli(0.5) })
  const hasGoal = seed % 2 === 0
  const protocol = defineProtocol({
    name: 'random-system',
    family: 'crash',
    shape: 'none',
    node: nodeClass,
    channels: { lose: true, duplicate: true, reorder: !isOrdered },
    roles: declaredRoles(roles),
    goals: hasGoal ? [{ property: 'anything', eventually: () => true }] : [],
    worlds: [],
  })
  const bounds = {
    timeouts: random.below(3),
    crashes: random.pick([0, 0, 1, 2]),
    losses: random.pick([0, 0, 1]),
    duplications: random.pick([0, 0, 1]),
    blocks: 0,
  }
  const common = {
    nodeClass,
    nodes: roles.length,
    draws: [0],
    ignored: isOrdered ? 'consumed' : 'kept',
    disk: random.pick(['instant', 'instant', 'asynchronous'] as const),
    positions: 'renewed',
  } as const
  const command = { kind: 'go' }
  const options: ExploreOptions = { ...common, protocol, commands: [{ command }], bounds }
  const broken = (_: ReadonlyMap<NodeId, AnyNode>) => false
  // Elsewhere the loss cannot change a verdict, and the model checker leaves it out.
  const losesWithSender =
    hasGoal || (isOrdered && roles.some(({ crashes }) => crashes === 'recover'))
  const system = { commands: [command], isOrdered, losesWithSender, roles, broken }
  return { options, naive: { ...common, ...bounds, ...system } }
}

for (const seeds of [60, 200])
  test(
    `with ${seeds} random systems of roles and channels, the counts match those of a naive search`,
    longUnless(seeds === 60),
    () => {
      let compared = 0
      for (let seed = 1; seed <= seeds; seed += 1) {
        const { options, naive } = randomSystem(seed)
        const counted = explore({ ...options, bounds: { ...options.bounds, states: maxStates } })
        if (!counted.complete) continue
        const { uniqueStates, generatedStates, depth } = naiveModelCheck(naive)
        expect(counted, `seed ${seed}`).toMatchObject({ uniqueStates, generatedStates, depth })
        const depthFirst = new DepthFirst(options)
        while (depthFirst.advance(Number.POSITIVE_INFINITY));
        expect(depthFirst.result().uniqueStates, `seed ${seed}, depth-first`).toBe(uniqueStates)
        compared += 1
      }
      expect(compared).toBeGreaterThan(0.4 * seeds)
    },
  )

for (const seeds of [30, 100])
  test(
    `in ${seeds} random systems, the runs of the deep search, whole or shrunk, are paths of the model checker`,
    longUnless(seeds === 30),
    () => {
      const kinds = new Set<string>()
      for (let seed = 1; seed <= seeds; seed += 1) {
        const { options, naive } = randomSystem(seed)
        const random = new Random(seed)
        const runner = new Runner(searchSetupOf(options))
        const rounds = new Rounds(runner, random, {}, () => {})
        for (const style of strategyOf(runner, undefined, 0, random).styles) {
          const run = runner.initial.copy()
          rounds.continue(run, 12, style, () => {})
          const half = shrunk(runner, run, ({ depth }) => 2 * depth >= run.depth)
          for (const path of [pathOf(runner, run), pathOf(runner, half)]) {
            expect(() => replay(options, path), `seed ${seed}`).not.toThrow()
            if (naive.isOrdered) for (const { kind } of path) kinds.add(kind)
          }
        }
      }
      expect([...kinds]).toEqual(expect.arrayContaining(['lose', 'duplicate', 'crash', 'restart']))
    },
  )
