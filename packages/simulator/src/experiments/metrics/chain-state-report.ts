import { maxOf } from '@quorate/protocol-api'
import { type ChainStateAccess, chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Clients } from '../clients/clients.ts'
import type { ChainReport, ChainStateReport } from '../report.ts'

const maxKeys = 12

/** Empty for a chain without a state. */
export function chainStateReportOf(
  simulator: Simulator,
  clients: Clients,
): Pick<ChainReport, 'state'> {
  const access = chainStateOf(simulator.options.protocol)
  if (!access) return {}
  const counts = [...simulator.correct().values()].map((node) => access.appliedTransactions(node))
  // The nodes that have applied the transactions may be down by now.
  counts.push(clients.transactions?.receipts ?? 0)
  return {
    state: {
      appliedTransactions: maxOf(counts, 0),
      ...firstEntries(simulator, access),
      ...clients.transactions?.drawn.report(),
    },
  }
}

function firstEntries(
  simulator: Simulator,
  access: ChainStateAccess,
): Pick<ChainStateReport, 'entries' | 'hasMoreKeys'> {
  const [highest] = [...simulator.correct().values()]
    .map((node) => ({ node, chain: simulator.options.protocol.chainOf?.(node) ?? [] }))
    .sort((one, other) => other.chain.length - one.chain.length)
  const state = highest && access.stateAfter(highest.node, highest.chain.at(-1) ?? '')
  if (!state) return { hasMoreKeys: false }
  const entries: (readonly [string, string])[] = []
  for (const entry of state.entriesFrom('')) {
    if (entries.length === maxKeys) return { entries, hasMoreKeys: true }
    entries.push(entry)
  }
  return { entries, hasMoreKeys: false }
}
