import { Random } from '@quorate/primitives/random'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { scaled } from '@quorate/primitives/testing/scaled'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { hotStuffAttacks } from './checks/hotstuff.attacks.ts'
import type { HotStuff } from './hotstuff.ts'
import { ScriptedCluster } from './testing/scripted-cluster.ts'

// No committed entry is lost when all nodes crash at once. The first tests crash them after every message of a
// short run. The others use repeated power cuts in a simulation with disks and Byzantine nodes.

/** Delivers messages and syncs disks in random order, for this many steps. */
function run(cluster: ScriptedCluster, steps: number, random: Random): void {
  for (let step = 0; step < steps; step += 1) {
    while (random.bernoulli(0.5)) cluster.sync(random.below(4))
    const chosen = cluster.inFlight[random.below(Math.max(1, cluster.inFlight.length))]
    if (chosen !== undefined) cluster.deliver((inFlight) => inFlight === chosen)
  }
}

/** Runs until no request is pending. */
function finish(cluster: ScriptedCluster): void {
  for (let round = 0; round < 30; round += 1) {
    cluster.deliverAll()
    const waiting = cluster.nodes.filter((id) => cluster.host(id).timers.has('view'))
    if (waiting.length === 0) return
    for (const id of waiting) if (cluster.host(id).timers.has('view')) cluster.timeout(id)
  }
  throw new Error('the cluster does not come to rest')
}

/** Returns each node's committed entries at the power cut and at the end. */
function cutAfter(steps: number, random: Random): { before: string[]; after: string[] } {
  const cluster = new ScriptedCluster({ autoSync: false, parameters: { checkpointBlocks: 4 } })
  for (const [index, line] of [...'abcdef'].entries()) {
    cluster.write(line, { client: index + 1, sequence: 1 })
    run(cluster, Math.floor(steps / 6), random)
  }
  const before = cluster.nodes.map((id) => cluster.journal(id))
  cluster.drop()
  for (const id of cluster.nodes) {
    const { durable, records } = cluster.host(id)
    cluster.crash(id, Math.min(records.length, durable + random.below(3)))
  }
  cluster.autoSync = true
  for (const id of cluster.nodes) cluster.start(id)
  cluster.write('last', { client: 9, sequence: 1 })
  finish(cluster)
  return { before, after: cluster.nodes.map((id) => cluster.journal(id)) }
}

describe('after a power cut', () => {
  test('after any number of messages, with disks in any state, all that was committed is recovered', () => {
    const random = new Random(1)
    let lines = 0
    for (let steps = 0; steps < 240; steps += 1) {
      for (let trial = 0; trial < scaled(2); trial += 1) {
        const { before, after } = cutAfter(steps, random)
        const [journal = ''] = after
        expect(after).toEqual(Array(4).fill(journal))
        expect(journal).toContain('last')
        for (const committed of before) {
          expect(journal.startsWith(committed)).toBe(true)
          lines += committed.length
        }
      }
    }
    // Check that the power cuts happened while entries were being committed.
    expect(lines).toBeGreaterThan(1_000)
  })
})

/** All nodes lose power repeatedly. The seed determines when and for how long. */
function powerCuts(seed: number): { readonly faults: string[]; readonly lastMs: number } {
  const random = new Random(seed)
  const faults: string[] = []
  let atMs = 0
  while (faults.length < 20) {
    atMs += 20 + random.below(100)
    const downMs = 1 + random.below(20)
    faults.push(`crash:all@${atMs}ms+${downMs}ms`)
    atMs += downMs
  }
  return { faults, lastMs: atMs }
}

/** Returns the verdict, and how many entries nodes had committed by the last cut and have at the end. */
function runWithCuts(settings: Scenario, seed: number) {
  const { faults, lastMs } = powerCuts(seed)
  const plan = planOf({ seed, faults, for: '4s', thinkTime: '1ms', ...settings })
  // This check alone would detect a planted bug that persists nothing.
  const experiment = new Experiment(plan, { verifyFold: plan.mutant === undefined })
  const { world: simulator } = experiment
  let highest = 0
  let byTheLastCut = 0
  const { onOutput } = simulator
  simulator.onOutput = (node, output) => {
    if (output.kind === 'committed') highest = Math.max(highest, output.index)
    onOutput?.(node, output)
  }
  simulator.at(lastMs * 1_000, () => {
    byTheLastCut = highest
  })
  experiment.complete()
  const correct = simulator.hosts.filter(({ self }) => !plan.byzantine.has(self))
  const inTheEnd = correct.map(({ node }) => (node as HotStuff | undefined)?.lastIndex ?? 0)
  return { report: experiment.report(0), byTheLastCut, inTheEnd }
}

describe('after twenty power cuts of all nodes', () => {
  const parameters = { checkpointBlocks: 10, maxRequestsPerBlock: 2 }
  const seeds = scaled(1)

  for (const nodes of [4, 5, 7, 10])
    test(`nothing is lost among ${nodes} nodes`, longUnless(nodes === 4), () => {
      for (let seed = 1; seed <= seeds; seed += 1) {
        const scenario: Scenario = { protocol: 'hotstuff', nodes, parameters }
        const { report, byTheLastCut, inTheEnd } = runWithCuts(scenario, seed)
        const { verdict, because } = report
        expect({ seed, verdict, because }).toEqual({ seed, verdict: 'held', because: undefined })
        expect(byTheLastCut).toBeGreaterThan(50)
        expect(Math.min(...inTheEnd)).toBeGreaterThan(byTheLastCut)
      }
    })

  for (const { name } of hotStuffAttacks)
    test(`nothing is lost if one of them ${name}`, longUnless(name === 'equivocates'), () => {
      for (let seed = 1; seed <= seeds; seed += 1) {
        const scenario: Scenario = { protocol: 'hotstuff', byzantine: [`0=${name}`], parameters }
        const { report, byTheLastCut, inTheEnd } = runWithCuts(scenario, seed)
        const { verdict, because } = report
        expect({ seed, verdict, because }).toEqual({ seed, verdict: 'held', because: undefined })
        expect(Math.min(...inTheEnd)).toBeGreaterThan(byTheLastCut)
      }
    })

  test.each(['vote-not-persisted', 'lock-not-persisted'])('%s is detected', (mutant) => {
    const protocol = `hotstuff+${mutant}`
    const shows = (seed: number) =>
      runWithCuts({ protocol, parameters }, seed).report.because?.startsWith('vote durability:')
    expect([1, 2, 3, 4, 5].some(shows)).toBe(true)
  })
})
