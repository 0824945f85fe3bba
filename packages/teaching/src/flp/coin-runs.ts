import { Random } from '@quorate/primitives/random'
import { maxOf } from '@quorate/protocol-api'
import type { BenOr } from '@quorate/protocols/ben-or/ben-or'
import { benOr } from '@quorate/protocols/ben-or/ben-or.declaration'
import { Adversary } from './adversary.ts'
import { AsynchronousSystem } from './asynchronous-system.ts'
import { isBivalent } from './initial-configurations.ts'
import { LookAhead } from './look-ahead.ts'
import type { CoinReport } from './report.ts'

/** The fewest processes that tolerate a crash. One of them proposes a different value. */
const proposals = [0, 1, 1]

/** No run is known to take this many steps. One that did would count as undecided. */
const maxSteps = 20_000

interface CoinRun {
  readonly decided: boolean
  readonly steps: number
  readonly openSteps: number
  readonly rounds: number
}

/**
 * Runs Ben-Or's randomized protocol in the asynchronous model, with the FLP adversary as its scheduler. The
 * adversary sees the whole past and chooses the next event, but can only guess future coin flips. So it keeps
 * the configuration bivalent for a while, but not forever.
 */
export class CoinRuns {
  readonly #system = new AsynchronousSystem({
    protocol: benOr,
    nodeClass: benOr.node,
    nodes: proposals.length,
    values: ['0', '1'],
  })
  readonly #runs: CoinRun[] = []

  get count(): number {
    return this.#runs.length
  }

  run(seed: number): void {
    const random = new Random(seed)
    const [real, supposed] = [random.split('coins'), random.split('supposed coins')]
    const coins = {
      real: (outcomes: number) => real.below(outcomes),
      supposed: (outcomes: number) => supposed.below(outcomes),
    }
    const system = this.#system
    const lookAhead = new LookAhead(system, coins.supposed, random.split('look ahead'))
    const configuration = system.initial(proposals, coins.real)
    const witnesses = lookAhead.witnesses(configuration, 'thorough')
    const adversary = new Adversary(system, lookAhead, { configuration, witnesses }, coins)
    const present = adversary.configuration
    let openSteps = 0
    while (present.decisions.includes(undefined) && present.steps < maxSteps) {
      if (isBivalent(adversary.witnesses)) openSteps = present.steps
      const open = isBivalent(adversary.witnesses) && adversary.extend('quick') !== undefined
      if (!open) adversary.extendFairly()
    }
    const processes = [...system.processes(present).values()] as unknown as BenOr[]
    this.#runs.push({
      decided: !present.decisions.includes(undefined),
      steps: present.steps,
      openSteps,
      rounds: maxOf(processes.map(({ decidedRound }) => decidedRound)),
    })
  }

  report(): CoinReport {
    const runs = this.#runs
    return {
      protocol: benOr.name,
      nodes: proposals.length,
      runs: runs.length,
      decided: runs.filter(({ decided }) => decided).length,
      steps: summary(runs.map(({ steps }) => steps)),
      openSteps: summary(runs.map(({ openSteps }) => openSteps)),
      rounds: summary(runs.map(({ rounds }) => rounds)),
    }
  }
}

function summary(numbers: readonly number[]): { readonly mean: number; readonly most: number } {
  const sum = numbers.reduce((total, number) => total + number, 0)
  return { mean: sum / numbers.length, most: maxOf(numbers) }
}
