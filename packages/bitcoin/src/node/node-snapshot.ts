import type { FieldObject } from '@quorate/protocol-api'
import type { MempoolSnapshot } from '../policy/mempool.ts'
import { RegtestMachine } from './regtest-machine.ts'
import type { Sighting } from './sightings.ts'

interface MachineSnapshot {
  readonly state: FieldObject
  readonly mempool: MempoolSnapshot
}

export interface NodeSnapshot extends MachineSnapshot {
  readonly drawn: number
  readonly time: number | undefined
  readonly feeRate: number
  readonly sightings: readonly Sighting[]
}

export function snapshotMachine(machine: RegtestMachine): MachineSnapshot {
  const state: FieldObject = {}
  RegtestMachine.state.copyInto(machine as unknown as FieldObject, state)
  return { state, mempool: machine.mempool.snapshot() }
}

export function restoreMachine(machine: RegtestMachine, { state, mempool }: MachineSnapshot): void {
  RegtestMachine.state.copyInto(state, machine as unknown as FieldObject)
  machine.mempool.restore(mempool)
  for (const peer of machine.host.peers) machine.orphanage.deleteFrom(peer)
}
