import { checkSpacing, defaultSpacingSeconds } from '@quorate/bitcoin/network/genesis'
import { clientPorts } from '@quorate/cluster/service/cluster-folder'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import {
  type InitialNodes,
  type InitialPorts,
  initialNames,
} from '../bitcoin/initial-nodes-file.ts'
import { givenFlags } from '../input/given-flags.ts'
import { printNotice } from '../process/terminal-job.ts'
import { choosePorts, refuseOverlappingPorts } from '../service/ports.ts'

export interface UpNetworkFlags {
  readonly data: string
  readonly nodes?: number
  readonly port?: number
  readonly peerPort?: number
  readonly param?: readonly string[]
  readonly bind: string
  readonly restart: boolean
  readonly json?: boolean
}

const nodes = initialNames.length
const networkFlags = [
  '--data',
  '--nodes',
  '--port',
  '--peer-port',
  '--param',
  '--bind',
  '--no-restart',
  '--json',
]

/** @throws UsageError */
export function checkUpFlags(flags: UpNetworkFlags, command: Command): void {
  const other = givenFlags(command).find((flag) => !networkFlags.includes(flag))
  if (other) throw new UsageError(`${other} does not apply to a Bitcoin network: leave it out`)
  if ((flags.nodes ?? nodes) !== nodes)
    throw new UsageError(
      `a Bitcoin network starts with ${nodes} nodes: leave out --nodes, and add nodes with quorate bitcoin --join`,
    )
  const { port, peerPort } = flags
  if (port !== undefined) refuseOverlappingPorts({ nodes, port, peerPort })
}

/** @throws UsageError for an unknown parameter, and for a change of the spacing */
export function spacingOf(
  { param = [], data }: UpNetworkFlags,
  saved: InitialNodes | undefined,
): number {
  const given = param.map(spacingIn).at(-1)
  if (saved && given !== undefined && given !== saved.targetSpacingSeconds)
    throw new UsageError(
      `'${data}' has a network whose genesis block fixes targetSpacingSeconds=${saved.targetSpacingSeconds}: leave out --param, or name another folder with --data`,
    )
  return given ?? saved?.targetSpacingSeconds ?? defaultSpacingSeconds
}

function spacingIn(setting: string): number {
  const [, value] = /^targetSpacingSeconds=(\d+)$/.exec(setting) ?? []
  if (value === undefined)
    throw new UsageError(
      `--param is '${setting}': a Bitcoin network has only one parameter, a whole number, as in targetSpacingSeconds=${defaultSpacingSeconds}`,
    )
  withUsageErrors(() => checkSpacing(Number(value)))
  return Number(value)
}

/** @throws UsageError if a port that the user chose is not free */
export async function initialPorts(
  { port, peerPort }: UpNetworkFlags,
  saved: InitialNodes | undefined,
): Promise<InitialPorts> {
  const peerPorts = await choosePorts({
    nodes,
    flag: '--peer-port',
    first: peerPort,
    earlier: saved?.peerPorts,
    taken: port === undefined ? (saved?.ports ?? []) : clientPorts({ nodes, port }),
  })
  const wanted = peerPort === undefined ? (saved?.peerPorts ?? []) : []
  for (const [node, earlier] of wanted.entries()) {
    if (earlier !== peerPorts[node])
      printNotice(
        `Port ${earlier} is in use, so peers now reach ${initialNames[node]} at port ${peerPorts[node]}.`,
      )
  }
  const ports = await choosePorts({
    nodes,
    flag: '--port',
    first: port,
    earlier: saved?.ports,
    taken: peerPorts,
  })
  return { ports, peerPorts }
}
