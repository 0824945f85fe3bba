import { setTimeout as sleep } from 'node:timers/promises'
import type { Supervisor } from '../supervisor.ts'

interface Tip {
  readonly block: string
  readonly height: number
}

async function askBlock(cluster: Supervisor, node: number, line: string): Promise<Tip | undefined> {
  const [kind, block = '', height] = (await cluster.sendLine(node, line)).split(' ')
  return kind === 'ok' ? { block, height: Number(height) } : undefined
}

export async function heightOf(cluster: Supervisor, node: number): Promise<number> {
  return (await askBlock(cluster, node, 'tip'))?.height ?? 0
}

/** Waits until these nodes have a block at this height, and returns its id on each. */
export async function blocksAt(
  cluster: Supervisor,
  nodes: number[],
  height: number,
): Promise<string[]> {
  for (;;) {
    const asked = nodes.map((node) => askBlock(cluster, node, `block ${height}`))
    const blocks = (await Promise.all(asked)).map((tip) => tip?.block)
    if (blocks.every((block) => block !== undefined)) return blocks as string[]
    await sleep(50)
  }
}
