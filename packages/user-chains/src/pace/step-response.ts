import type { Random } from '@quorate/protocol-api'
import type { Budget } from '../budget.ts'
import { equalMiners } from '../miner-group.ts'
import type { Rules } from '../rules.ts'
import { stratifiedEfforts } from './efforts.ts'
import { HonestChain } from './honest-chain.ts'

/** The interval has recovered once it is within this share of its value before the step. */
export const recoveryTolerance = 0.1
/** Costly rules get fewer runs. With less than three, the mean would be too noisy to show a recovery. */
const [minRuns, maxRuns] = [3, 16]
const maxPoints = 120

/** The mean of several runs, some blocks after a step in the hash power. */
interface StepPoint {
  /** 0 for the time just before the step. */
  readonly blocks: number
  readonly difficulty: number
  readonly intervalMs: number
}

/** How a chain answers a sudden and lasting change of the hash power. */
export interface StepResponse {
  /** The hash power after the step, if it was 1 before. */
  readonly hashPower: number
  /** The blocks and the time until the interval is first back within 10% of its old value. Null if it never is. */
  readonly recovery: { readonly blocks: number; readonly afterMs: number } | null
  /** The blocks that were followed after the step. */
  readonly blocks: number
  /** The mean interval in the last quarter of them. */
  readonly finalIntervalMs: number
  readonly series: readonly StepPoint[]
}

export interface StepSettings {
  readonly warmUpBlocks: number
  readonly blocks: number
  /** The mean interval with steady miners. */
  readonly steadyIntervalMs: number
  readonly operationsPerBlock: number
}

/**
 * Grows several chains side by side. At each height they share one set of stratified efforts (Latin hypercube
 * sampling), so their mean has almost no noise, while each chain sees waits as irregular as real ones.
 * @returns 'unfinished' if the budget ends before the interval has recovered
 */
export function stepResponseOf(
  rules: Rules,
  hashPower: number,
  { warmUpBlocks, blocks, steadyIntervalMs, operationsPerBlock }: StepSettings,
  random: Random,
  budget: Budget,
): StepResponse | 'runs away' | 'unfinished' {
  const affordable = Math.floor(budget.left / operationsPerBlock / (warmUpBlocks + blocks))
  const runs = Math.min(maxRuns, Math.max(minRuns, affordable))
  const chains = Array.from({ length: runs }, () => new HonestChain(rules, random))
  const [before, after] = [equalMiners(rules, 1), equalMiners(rules, hashPower)]
  const points: StepPoint[] = []
  for (let height = 1; height <= warmUpBlocks + blocks && !budget.isSpent; height += 1) {
    const efforts = stratifiedEfforts(runs, random)
    let [difficulty, intervalMs] = [0, 0]
    for (const [i, chain] of chains.entries()) {
      const startMs = chain.nowMs
      chain.mine(height > warmUpBlocks ? after : before, efforts[i])
      if (chain.hasRunAway) return 'runs away'
      difficulty += chain.head.difficulty / chains.length
      intervalMs += (chain.nowMs - startMs) / chains.length
    }
    points.push({ blocks: height - warmUpBlocks, difficulty, intervalMs })
  }
  const recovery = recoveryOf(points.slice(warmUpBlocks), hashPower, steadyIntervalMs)
  const followed = points.length - warmUpBlocks
  if (!recovery && followed < blocks) return 'unfinished'
  const shownBlocks = recovery ? Math.min(followed, Math.max(50, 3 * recovery.blocks)) : followed
  const size = Math.ceil(shownBlocks / maxPoints)
  return {
    hashPower,
    recovery,
    blocks: followed,
    finalIntervalMs: meanOf(points.slice(-Math.ceil(followed / 4))).intervalMs,
    series: [
      { ...meanOf(points.slice(warmUpBlocks - size, warmUpBlocks)), blocks: 0 },
      ...meansOf(points.slice(warmUpBlocks, warmUpBlocks + shownBlocks), size),
    ],
  }
}

function recoveryOf(points: readonly StepPoint[], hashPower: number, steadyIntervalMs: number) {
  const direction = hashPower > 1 ? -1 : 1
  let afterMs = 0
  for (const { blocks, intervalMs } of points) {
    if (direction * (intervalMs / steadyIntervalMs - 1) <= recoveryTolerance)
      return { blocks: blocks - 1, afterMs }
    afterMs += intervalMs
  }
  return null
}

function meansOf(points: readonly StepPoint[], size: number): StepPoint[] {
  return Array.from({ length: Math.ceil(points.length / size) }, (_, i) =>
    meanOf(points.slice(i * size, (i + 1) * size)),
  )
}

function meanOf(points: readonly StepPoint[]): StepPoint {
  const mean = (key: keyof StepPoint) =>
    points.reduce((sum, point) => sum + point[key], 0) / points.length
  return { blocks: mean('blocks'), difficulty: mean('difficulty'), intervalMs: mean('intervalMs') }
}
