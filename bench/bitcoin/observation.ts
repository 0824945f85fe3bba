/** Observes running nodes from outside their processes. */

import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { parseProcStat } from '@quorate/operating-system/proc-stat'
import type { RunningNode } from './processes.ts'

const timeoutMinutes = 20

export const nowSeconds = () => performance.now() / 1_000

export async function until(
  what: string,
  isDone: () => Promise<boolean>,
  intervalMs = 250,
): Promise<void> {
  const deadline = nowSeconds() + 60 * timeoutMinutes
  while (!(await isDone())) {
    if (nowSeconds() > deadline) throw new Error(`waited ${timeoutMinutes} minutes for ${what}`)
    await setTimeout(intervalMs)
  }
}

const statusesOf = (nodes: readonly RunningNode[]) =>
  Promise.all(nodes.map(({ client }) => client.status()))

export const heightOf = async ({ client }: RunningNode) => (await client.status()).tip.height

export const untilHeight = (node: RunningNode, height: number) =>
  until(`height ${height}`, async () => (await heightOf(node)) >= height)

export const untilDownloaded = (nodes: readonly RunningNode[]) =>
  until('the downloads', async () => (await statusesOf(nodes)).every(({ download }) => !download))

/** The processor time since the node's start, including threads that have ended. */
export function processorSecondsOf({ pid }: RunningNode): number {
  return parseProcStat(readFileSync(`/proc/${pid}/stat`, 'utf8')).processorSeconds
}

/** The peak of the resident memory since the node's start, in millions of bytes. */
export function peakMegabytesOf({ pid }: RunningNode): number {
  const [, kibibytes] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? []
  return (Number(kibibytes) * 1_024) / 1e6
}

/** The percentage of a core that each node uses until the promise resolves. */
export async function processorPercents(
  nodes: readonly RunningNode[],
  ended: Promise<void>,
): Promise<number[]> {
  const [start, before] = [nowSeconds(), nodes.map(processorSecondsOf)]
  await ended
  return nodes.map(
    (node, i) => (100 * (processorSecondsOf(node) - before[i]!)) / (nowSeconds() - start),
  )
}
