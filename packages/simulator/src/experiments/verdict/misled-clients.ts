import { clientsTolerateLies } from '../plan/clients-tolerate-lies.ts'
import type { Plan } from '../plan/plan.ts'

/** The assumption that a lying node breaks in a Byzantine log whose clients cannot protect themselves from it. */
export function misledClients({ protocol, nodes, byzantine }: Plan): string | undefined {
  const hasLyingNode = [...byzantine.values()].some(({ kind }) => kind === 'lying')
  if (!hasLyingNode || protocol.family === 'crash' || clientsTolerateLies(protocol, nodes))
    return undefined
  return 'no node makes up requests or replies, unless it declares clients that sign and wait for f + 1 matching replies'
}
