import { Random } from '@quorate/primitives/random'
import type { Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'
import { assignmentsOf, rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { RecordedProtocol } from './recording.ts'

/** @param bug the name of the planted bug that the nodes run, if any */
export function recordedProtocol(
  protocol: Protocol,
  nodes: number,
  bug: string | undefined,
): RecordedProtocol {
  const { name, title, family, shape, attacks } = protocol
  const names = attacks.map((attack) => attack.name)
  const roles = rolesOfNodes(protocol, nodes)
  return {
    name,
    title,
    family,
    shape,
    ...(bug && { bug }),
    attacks: names,
    ...(shape === 'chain' &&
      protocol.requests.submit && { transactions: drawnTransactions(protocol, nodes) }),
    ...(roles && { roles, sizes: [...assignmentsOf(protocol.nodeRoles ?? {}).keys()] }),
  }
}

const draws = 50
const maxTransactions = 6

/** A chain may declare its transactions by a function, so they are drawn and not listed. */
function drawnTransactions(protocol: Protocol, count: number): string[] {
  const draw = chainStateOf(protocol)?.drawTransaction
  if (!draw) return []
  const nodes = Array.from({ length: count }, (_, node) => node)
  const context = { client: 0, nodes, random: new Random(1) }
  try {
    const texts = Array.from({ length: draws }, (_, i) => draw({ ...context, sequence: i + 1 }))
    return [...new Set(texts)].slice(0, maxTransactions).sort()
  } catch (error) {
    // A run whose clients draw transactions reports this.
    if (error instanceof ProtocolError) return []
    throw error
  }
}
