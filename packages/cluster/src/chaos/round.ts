import type { NodeId, Random } from '@quorate/protocol-api'
import type { Bursts } from './bursts.ts'
import type { ChaosCluster } from './chaos-cluster.ts'

/** The context of a fault that needs no store, and so also suits a chain. */
export interface ProcessRound {
  readonly cluster: ChaosCluster
  readonly victim: NodeId
  readonly random: Random
  /** Writes the fault into the history. */
  readonly note: (text: string) => void
  /** Waits for as long as the fault lasts. */
  readonly waitForFaultDuration: () => Promise<void>
}

/** The context of any fault of a store. */
export interface Round extends ProcessRound {
  readonly bursts: Bursts
  /** Waits until the cluster has done something by itself. If it does not, the run fails with this text. */
  readonly until: (isDone: () => boolean | Promise<boolean>, failure: string) => Promise<void>
}
