import { durationText } from '@quorate/primitives/quantity'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { maxOutageMs, whyFinalityMayFail } from './chain-model.ts'
import type { ChainChaosOptions, ChainChaosResult } from './chain-run.ts'
import { type Property, propertyVerdicts } from './property-verdicts.ts'

export type ChainChaosReport = ReturnType<typeof chainChaosReport>

type Subject = Pick<ChainChaosOptions, 'protocol' | 'parameters' | 'variant' | 'nodes' | 'seed'>

/** The verdict of a run of a chain, as `--json` prints it. */
export function chainChaosReport(subject: Subject, result: ChainChaosResult) {
  const { protocol, parameters, variant, nodes, seed } = subject
  const { faults, requests, intervalMs, height, reversals, finalTransactions } = result
  const exemption = whyFinalityMayFail(protocol, parameters)
  const isFinalityChecked = exemption === undefined && protocol.finality !== 'none'
  const ofChain = [convergence(result, nodes), ...(isFinalityChecked ? finality(result) : [])]
  const limitMs = maxOutageMs(protocol, parameters)
  const findings = ofChain.map((one) => withinOutageLimit(one, result.maxFaultMs, limitMs))
  return {
    protocol: variant,
    nodes,
    seed,
    ...propertyVerdicts([...equalStates(result), ...findings, recovery(result)]),
    faults,
    requests,
    chain: {
      intervalMs,
      height,
      finalisedHeight: result.finalisedHeight,
      finalityNotCheckedBecause: exemption,
      reversals,
      finalTransactions,
    },
  }
}

function equalStates({ states }: ChainChaosResult): Property[] {
  if (!states) return []
  const comparisons = examined(states.count, 'comparison')
  const evidence = `all nodes had the same state after the same block (${comparisons.text})`
  return [{ name: 'equal states', examined: comparisons, evidence, violation: states.difference }]
}

function convergence(result: ChainChaosResult, nodes: number): Property {
  const { convergences, divergence, nodeFailure, isInterrupted } = result
  const healed = nodes > 1 ? examined(convergences, 'fault') : examined(0, 'other node')
  const hasEndedEarly = isInterrupted || nodeFailure !== undefined
  return {
    name: 'convergence',
    examined: healed,
    evidence: `all nodes adopted the same new block after each fault (${healed.text})`,
    violation: divergence,
    undecided: hasEndedEarly ? 'the run ended before the nodes converged' : undefined,
  }
}

function finality({ finalityCheckers, finalisedHeight }: ChainChaosResult): Property[] {
  const undecided =
    finalisedHeight === 0
      ? 'no block became final; run longer, or shorten the block interval with --param'
      : undefined
  return finalityCheckers.map(({ property, examined, violation }) => ({
    name: property,
    examined,
    evidence: examined.text,
    violation: violation?.message,
    undecided,
  }))
}

function recovery({ faults, nodeFailure, isInterrupted }: ChainChaosResult): Property {
  const struck = examined(faults.length, 'fault')
  return {
    name: 'recovery',
    examined: struck,
    evidence: `no node ended by itself, and all nodes ran again after ${struck.text}`,
    violation: nodeFailure,
    undecided: isInterrupted ? 'the run was interrupted' : undefined,
  }
}

/** On a slow machine, a restart can make a fault longer than the chain allows. The chain then promises nothing. */
function withinOutageLimit(property: Property, faultMs: number, limitMs: number): Property {
  if (property.violation === undefined || faultMs <= limitMs) return property
  const undecided = `${property.violation}, but a fault lasted ${durationText(Math.round(faultMs))}, and the chain allows only ${durationText(limitMs)}`
  return { ...property, violation: undefined, undecided }
}
