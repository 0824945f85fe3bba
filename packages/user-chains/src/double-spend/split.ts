import type { Random } from '@quorate/protocol-api'
import { equalMiners, firstHonestNode } from '../miner-group.ts'
import { BranchMiners } from './branch-miners.ts'
import { allOf, type Fork, type FoundBlock, Observer } from './observer.ts'

/** A split counts as lasting if it survives this many honest blocks, while the attacker finds none. */
export const splitBlocks = 100

/**
 * Follows a node that was offline since the fork, and now receives the secret branch before the honest one. The
 * attacker stops, and the honest miners go on.
 * @returns the honest blocks after which the node is on their branch; `splitBlocks` if it is still on the attacker's
 */
export function blocksUntilRejoined(fork: Fork, fromMs: number, random: Random): number {
  const { rules, secret } = fork
  const sinceMs = Math.floor(fromMs)
  const tip = secret.at(-1) as FoundBlock
  const honest = [...fork.honest]
  const miners = new BranchMiners(fork, honest, equalMiners(rules, 1, firstHonestNode))
  const node = new Observer(fork, [allOf(secret, sinceMs), allOf(honest, sinceMs)])
  for (let blocks = 0, atMs = fromMs; blocks < splitBlocks; blocks += 1) {
    if (rules.head(tip, miners.tip, node.viewAt(Math.floor(atMs))) !== tip) return blocks
    atMs = miners.findAlone(atMs, random)
  }
  return staysOnSecretBranch(fork, sinceMs, sinceMs) ? splitBlocks : 0
}

/** Whether that node is still on the attacker's branch then, if the honest nodes refuse it in `valid` and not in `head`. */
export function isSplitByValidity(fork: Fork, fromMs: number, random: Random): boolean {
  const later = { ...fork, honest: [...fork.honest] }
  const miners = new BranchMiners(later, later.honest, equalMiners(fork.rules, 1, firstHonestNode))
  let atMs = fromMs
  for (let blocks = 0; blocks < splitBlocks; blocks += 1) atMs = miners.findAlone(atMs, random)
  return staysOnSecretBranch(later, Math.floor(fromMs), Math.floor(atMs))
}

/** Whether the node accepts the whole secret branch, and stays on it while it receives the honest blocks. */
function staysOnSecretBranch(fork: Fork, secretMs: number, honestMs: number): boolean {
  const secret = { blocks: fork.secret, count: 0, sinceMs: secretMs }
  const honest = { blocks: fork.honest, count: 0, sinceMs: secretMs }
  const node = new Observer(fork, [secret, honest])
  const head = node.receive(honest, node.receive(secret, fork.base, secretMs), honestMs)
  return head === fork.secret.at(-1)
}
