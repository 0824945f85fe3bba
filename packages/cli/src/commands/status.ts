import { type Client, type EndpointStatus, RefusedError } from '@quorate/cluster'
import { inColumns } from '@quorate/reports/output/text-layout'
import type { Command } from 'commander'
import { networkOf } from '../bitcoin-network/chosen-network.ts'
import { type ClusterStatus, chainStatus } from '../service/chain-status.ts'
import {
  addConnectionFlags,
  type ConnectionFlags,
  print,
  storeTerms,
  withClient,
} from '../service/connection.ts'
import { statusTable } from '../service/status-table.ts'

interface StatusFlags extends ConnectionFlags {
  readonly leader?: boolean
}

const exitCodes = `Exit codes: 0 success, 1 the nodes' states differ, 2 invalid usage or permission
denied, 3 no node answers, or none leads with --leader. A fork alone gives 0.
For a store, 1 means that the alarm CORRUPT is raised.`

const corruptAlarm =
  "The members' stores were found to differ, so the alarm CORRUPT is raised. 'etcdctl alarm list' names the member, and the nodes' logs say how to repair the cluster."

export function addStatus(program: Command): void {
  const command = program
    .command('status')
    .option('--leader', "print only the leader's name")
    .action(async (flags: StatusFlags, called: Command) => {
      const network = networkOf(called)
      if (!network)
        return await withClient(flags, (client) => (flags.leader ? leader : status)(client, flags))
      const { printStatus } = await import('../bitcoin-network/print-status.ts')
      await printStatus(network, flags)
    })
  const examples = ['quorate status', 'kill -9 $(cat quorate-data/$(quorate status --leader).pid)']
  addConnectionFlags(command, examples, { ...storeTerms, exitCodes })
}

async function status(client: Client, flags: StatusFlags): Promise<boolean> {
  const nodes = await client.status()
  const { document, text, statesDiffer } = (await chainStatus(client, nodes)) ?? storeStatus(nodes)
  print(flags, document, text)
  if (nodes.every(({ error }) => error !== undefined))
    throw new RefusedError(
      'no node answers: start some with quorate up, or name them with --endpoints',
    )
  return !statesDiffer
}

/** The members compare their stores themselves, and raise an alarm if they differ. */
function storeStatus(nodes: readonly EndpointStatus[]): ClusterStatus {
  const statesDiffer = nodes.some((node) => node.error === undefined && node.hasCorruptAlarm)
  const table = statusTable(
    ['endpoint', 'role', 'member', 'term', 'revision', 'bytes'],
    nodes,
    rowOf,
  )
  const text = statesDiffer ? `${corruptAlarm}\n\n${table}` : table
  return { document: { nodes }, text, statesDiffer }
}

function rowOf(node: EndpointStatus): string[] {
  if (node.error !== undefined) return [node.endpoint, 'unreachable', node.error]
  const { endpoint, isLeader, isLearner, id, term, revision, sizeBytes } = node
  const following = isLearner ? 'learner' : 'follower'
  const figures = [term, revision, sizeBytes].map((figure) => figure.toLocaleString('en-US'))
  return [endpoint, isLeader ? 'leader' : following, id, ...figures]
}

async function leader(client: Client, flags: StatusFlags): Promise<boolean> {
  const members = await client.members()
  // A node that is cut off may still name the leader of an earlier term.
  const [latest] = (await client.status())
    .filter((node) => node.error === undefined)
    .filter((node) => node.leader !== undefined)
    .sort((a, b) => b.term - a.term)
  const member = members.find(({ id }) => id === latest?.leader)
  if (member === undefined) throw new RefusedError('no node leads now')
  print(flags, member, inColumns([[member.name]]))
  return true
}
