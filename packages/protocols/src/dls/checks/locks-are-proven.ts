import {
  type Checker,
  equalBytes,
  type Invariant,
  type Moment,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'
import type { Dls, DlsRecord, Lock } from '../dls.ts'

const property = 'locks are proven'

/**
 * Describes a lock's defect, if any. Counts independently that N − t found the value acceptable and proper
 * (§3.2.2).
 */
function defectIn({ value, phase, proof }: Lock, processors: number): string | undefined {
  const faulty = Math.ceil(processors / 3) - 1
  const supporters = new Set<NodeId>()
  for (const list of proof) {
    const has = list.everything || list.values.some((other) => equalBytes(other, value))
    if (has && list.phase === phase) supporters.add(list.node)
  }
  if (supporters.size + faulty >= processors) return undefined
  return `locked a value of phase ${phase} that ${supporters.size} of ${processors} processors found acceptable`
}

/** No correct processor locks a value that too few found acceptable: another may be decided already. */
export class LocksAreProven implements Checker<Dls> {
  readonly property = property
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly processors: number

  constructor(processors: number) {
    this.processors = processors
  }

  recorded(node: NodeId, record: unknown, { event }: Moment): void {
    const { kind, lock } = record as Extract<DlsRecord, { kind: 'lock' }>
    const defect = kind === 'lock' ? defectIn(lock, this.processors) : undefined
    if (defect === undefined) return
    this.violation ??= {
      property,
      message: `node ${node} ${defect}`,
      nodes: [node],
      events: [event],
    }
  }
}

/** The same property as an invariant, for the model checker. */
export const locksAreProven: Invariant<Dls> = {
  property,
  broken(nodes) {
    for (const [id, { locks, host }] of nodes) {
      for (const lock of locks) {
        const defect = defectIn(lock, host.nodes.length)
        if (defect !== undefined) return { nodes: [id], message: `node ${id} ${defect}` }
      }
    }
    return undefined
  },
}
