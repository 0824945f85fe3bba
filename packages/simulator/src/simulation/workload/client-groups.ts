import type { NodeId, Reply } from '@quorate/protocol-api'
import type { Simulator, Workload } from '../simulator.ts'

/** Combines several workloads in one simulator. Each has a range of consecutive clients. */
export class ClientGroups implements Workload {
  private readonly groups: readonly { readonly workload: Workload; readonly firstClient: number }[]

  /** @param groups in ascending order of their first client */
  constructor(groups: readonly { readonly workload: Workload; readonly firstClient: number }[]) {
    this.groups = groups
  }

  start(simulator: Simulator): void {
    for (const { workload } of this.groups) workload.start(simulator)
  }

  woken(simulator: Simulator, client: number): void {
    this.groupOf(client).woken(simulator, client)
  }

  replied(simulator: Simulator, client: number, reply: Reply, from: NodeId): void {
    this.groupOf(client).replied(simulator, client, reply, from)
  }

  private groupOf(client: number): Workload {
    for (let i = this.groups.length - 1; i >= 0; i--) {
      const group = this.groups[i]
      if (group && group.firstClient <= client) return group.workload
    }
    throw new RangeError(`client ${client} is in no group`)
  }
}
