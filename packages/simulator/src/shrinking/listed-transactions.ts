import type { Checker, RequestId } from '@quorate/protocol-api'
import {
  chainStateOf,
  isStateProperty,
  refusalReasonOf,
} from '@quorate/protocol-api/contract/chain-state'
import { splitNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { ChainCommand } from '@quorate/protocols/chains/chain-node'
import { textOf } from '@quorate/user-chains/state/state-transition'
import { Experiment } from '../experiments/experiment.ts'
import { submitCommand } from '../experiments/scenario/submit-command.ts'
import { edited, type FailingRun, type Reductions, type Search } from './reduction.ts'

/** A longer list would make each trial slow, and the command that repeats the run too long. */
const maxListed = 400

/**
 * Writes the transactions that the clients of a chain have drawn into the scenario, if the violation is about the
 * chain's state. Each can then be removed without changing the others.
 */
export function* listTransactions(search: Search): Reductions {
  const best = search.best()
  const { plan, property } = best
  const { protocol, workload, scenario } = plan
  const isAboutState = property.name === 'assertion' || isStateProperty(protocol, property.name)
  if (!chainStateOf(protocol) || !isAboutState || workload !== 'transactions') return
  const sent = sentTransactions(best)
  for (const list of [[], sent.filter(({ isRefused }) => !isRefused), sent]) {
    if (list.length > maxListed) return
    const requests = [...(scenario.requests ?? []), ...list.map(({ request }) => request)]
    const { clients: _, thinkTime: _time, ...listed } = edited(best, { requests }).scenario
    if (yield { scenario: { ...listed, workload: 'none' } }) return
  }
}

/** Each transaction as it first reached a node. A trace does not have their texts, so the run is repeated. */
function sentTransactions({ plan }: FailingRun) {
  const sent = new Map<string, { readonly request: string; isRefused: boolean }>()
  const keyOf = ({ client, sequence }: RequestId) => `${client} ${sequence}`
  const observer: Checker = {
    property: 'transactions are noted',
    kind: 'safety',
    violation: undefined,
    proposed(node, command, id, { timeMicros }) {
      const transaction = splitNonce(textOf((command as ChainCommand).transaction) ?? '')
      const request = `${submitCommand(transaction)} at ${node}@${formatDuration(timeMicros)}`
      const isDrawn = id.client < plan.clients
      if (isDrawn && !sent.has(keyOf(id))) sent.set(keyOf(id), { request, isRefused: false })
    },
    replied(_node, id, outcome) {
      const one = sent.get(keyOf(id))
      if (one && refusalReasonOf(outcome) !== undefined) one.isRefused = true
    },
  }
  new Experiment(plan, { observers: [observer], checksSchema: false }).complete()
  return [...sent.values()]
}
