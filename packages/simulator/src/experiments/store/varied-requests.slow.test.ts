import { calls, decodeCall, encodeCall } from '@quorate/state-machines/etcd/calls'
import { transaction } from '@quorate/state-machines/etcd/messages'
import type { StoreState } from '@quorate/state-machines/etcd/snapshot'
import { EtcdStore } from '@quorate/state-machines/etcd/store'
import { expect, test } from 'vitest'
import { Simulator } from '../../simulation/simulator.ts'
import { planOf } from '../plan/plan-of.ts'
import { simulatorOptionsOf } from '../plan/simulator-options.ts'
import { StoreWorkload } from './store-workload.ts'

class IgnoresComparisons extends EtcdStore {
  override apply(command: Uint8Array): Uint8Array {
    const { call, request } = decodeCall(command)
    if (call !== calls.transaction) return super.apply(command)
    const unconditional = transaction.encode({ ...transaction.decode(request), compare: [] })
    return super.apply(encodeCall({ call, request: unconditional }))
  }
}

class RestoresWithoutLeaseClock extends EtcdStore {
  protected override adopt(state: StoreState): void {
    super.adopt(state)
    this.leaseClock = 0n
  }
}

/** The first property that a store violates in a run with varied requests and one restart. */
function violatedBy(Store: typeof EtcdStore): string | undefined {
  const plan = planOf({
    protocol: 'raft',
    nodes: 3,
    workload: 'store',
    variedRequests: true,
    thinkTime: '20ms',
    parameters: { snapshotEntries: 10 },
  })
  const workload = new StoreWorkload(plan, 100_000)
  const options = simulatorOptionsOf(plan, workload.checkers.all, {})
  const simulator = new Simulator({ ...options, machine: () => new Store() }, workload)
  simulator.at(4_000_000, () => simulator.hostOf(0).crash())
  simulator.at(4_001_000, () => simulator.hostOf(0).restart())
  simulator.start()
  simulator.advance(8_000_000)
  simulator.finish()
  return simulator.violation?.property
}

test('the store matches the model across its whole API', () => {
  expect(violatedBy(EtcdStore)).toBeUndefined()
})

test('detects a transaction that takes the wrong branch', () => {
  expect(violatedBy(IgnoresComparisons)).toBe('writes match the log')
})

test('detects state that a snapshot loses, before a client could observe it', () => {
  expect(violatedBy(RestoresWithoutLeaseClock)).toBe('replicas match the log')
})
