import { join } from 'node:path'
import { pageUrlOf } from '@quorate/bitcoin/network/token-file'
import { defaultFolder } from '@quorate/cluster/service/cluster-folder'
import type { NodeProcesses } from '@quorate/cluster/supervisor/node-processes'
import { inColumns } from '@quorate/reports/output/text-layout'
import type { InitialNodes } from '../bitcoin/initial-nodes-file.ts'
import type { LocalNode } from '../bitcoin/local-network.ts'
import { commandFor } from './command-text.ts'
import { joinAddresses } from './join-addresses.ts'
import type { UpNetworkFlags } from './up-flags.ts'

/** What `quorate up bitcoin` prints once the initial nodes are connected. */
export function announcement(
  { genesis, targetSpacingSeconds, ports, peerPorts }: InitialNodes,
  initial: readonly LocalNode[],
  processes: NodeProcesses,
  { data, bind, json }: UpNetworkFlags,
): string {
  const nodes = initial.map(({ name, address, directory }, node) => {
    const endpoint = `http://127.0.0.1:${ports[node]}`
    return {
      node,
      name,
      endpoint,
      pageUrl: pageUrlOf(directory, endpoint),
      peerAddress: `127.0.0.1:${peerPorts[node]}`,
      address,
      pid: processes.processOf(node),
    }
  })
  if (json) return JSON.stringify({ protocol: 'bitcoin', data, pid: process.pid, genesis, nodes })
  return [
    `bitcoin is ready, with its data in ${data}`,
    inColumns(nodes.map(({ name, address }) => ['', name, address])),
    `The genesis block is ${genesis}.`,
    `Expect a block about every ${targetSpacingSeconds} s. This is a private network, and its coins have no value.`,
    '',
    "Open a node's page in your browser:",
    inColumns(nodes.map(({ name, pageUrl }) => ['', name, pageUrl])),
    '',
    'Or try:',
    `  ${commandFor(data, 'submit', 'alice pays bob 5')}`,
    `  ${commandFor(data, 'get', '', '--prefix')}`,
    `  ${commandFor(data, 'status')}`,
    '',
    ...joinLines(data, bind, peerPorts[0] as number),
    '',
    `Stop it${process.stdout.isTTY ? ' with Ctrl-C, or' : ''}: ${commandFor(data, 'down')}`,
  ].join('\n')
}

function joinLines(folder: string, bind: string, port: number): string[] {
  const directory = folder === defaultFolder ? folder : join(folder, 'dave')
  const local = [
    'Join it from another terminal:',
    `  ${commandFor(directory, 'bitcoin', '--join', `127.0.0.1:${port}`, '--name', 'dave')}`,
  ]
  if (bind === '127.0.0.1')
    return [...local, 'To let other machines join, start the network with --bind 0.0.0.0.']
  const commands = joinAddresses(bind, port).map(
    (address) =>
      `  ${commandFor(defaultFolder, 'bitcoin', '--join', address, '--bind', '0.0.0.0', '--name', 'NAME')}`,
  )
  if (commands.length === 0)
    return [
      ...local,
      'The peer ports are open, but this machine has no private IPv4 address for others to join.',
    ]
  const choice = commands.length > 1 ? ', with the address that is on its network' : ''
  return [...local, `Join it from another machine${choice}:`, ...commands]
}
