// How the operator waits for healthy replicas, and the manual's remedy for one that has diverged.
import type { AgentStatus } from './agent.ts'
import { holds, reached } from './facts.ts'
import { allHosts, type Hosts, retry } from './hosts.ts'

export function isAgreed(status: AgentStatus | undefined): boolean {
  return status?.replica?.machine?.agreement === 'agreed'
}

export function isDisputed(status: AgentStatus | undefined): boolean {
  return status?.replica?.machine?.agreement === 'no majority'
}

/** Waits until all replicas are voters, agree, and answer a read. */
export async function awaitHealth(hosts: Hosts): Promise<void> {
  await retry('all replicas are healthy', async () => {
    const statuses = await Promise.all(allHosts.map((host) => hosts.status(host)))
    const diverged = allHosts.filter((_, i) => statuses[i]?.failure === 'divergence')
    const healthy = allHosts.find((_, i) => isAgreed(statuses[i]))
    if (diverged.length > 0 && healthy !== undefined) {
      await hosts.keepThisState(healthy)
      await hosts.deploy(diverged, {})
      reached('keepThisState() repairs a replica')
    }
    const unhealthy = statuses.findIndex(
      (status) =>
        !isAgreed(status) ||
        status?.replica?.role === 'learner' ||
        status?.replica?.voters.length !== allHosts.length,
    )
    if (unhealthy >= 0)
      throw new Error(`n${unhealthy} reports ${JSON.stringify(statuses[unhealthy])}`)
    await Promise.all(allHosts.map((host) => hosts.read(host)))
  })
  holds('all replicas answer after the remedies')
}
