import { type Protocol, parameterValues } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { protocolNamed } from '@quorate/protocols'
import { expect, test } from 'vitest'
import { chainChaosReport } from './chain-report.ts'
import type { ChainChaosResult } from './chain-run.ts'

function reportOf(name: string, changes: Partial<ChainChaosResult>, violation?: string) {
  const protocol = protocolNamed(name) as Protocol
  const parameters = parameterValues(protocol.node.schema.parameters)
  const property = 'finalised blocks agree'
  const finality = {
    property,
    examined: examined(changes.finalisedHeight ?? 9, 'finalised block'),
    violation:
      violation === undefined ? undefined : { property, message: violation, nodes: [], events: [] },
  }
  return chainChaosReport(
    { protocol, parameters, variant: name, nodes: 4, seed: 1 },
    {
      intervalMs: 1_000,
      faults: [{ seconds: 1, kind: 'cut', text: '' }],
      convergences: 1,
      divergence: undefined,
      nodeFailure: undefined,
      isInterrupted: false,
      maxFaultMs: 1_000,
      height: 20,
      finalisedHeight: 9,
      finalityCheckers: [finality],
      reversals: [],
      requests: { done: 0, refused: 0, unknown: 0 },
      finalTransactions: { count: 0, undone: 0 },
      ...changes,
    },
  )
}

test('conflicting final blocks are a violation only where the chain promises finality', () => {
  expect(reportOf('gasper', {}, 'a conflict').verdict).toBe('violated')
  expect(reportOf('gasper', { maxFaultMs: 1e12 }, 'a conflict').verdict).toBe('inconclusive')
  expect(reportOf('nakamoto', {}, 'a conflict').verdict).toBe('held')
})

test('a mined chain must converge after a partition of any length', () => {
  expect(reportOf('nakamoto', { maxFaultMs: 1e12, divergence: 'a fork' }).verdict).toBe('violated')
})

test('a run is inconclusive without a fault, without a promised final block, or if it is interrupted', () => {
  expect(reportOf('nakamoto', { faults: [], convergences: 0 }).verdict).toBe('inconclusive')
  expect(reportOf('gasper', { finalisedHeight: 0 }).verdict).toBe('inconclusive')
  expect(reportOf('nakamoto', { isInterrupted: true }).verdict).toBe('inconclusive')
})
