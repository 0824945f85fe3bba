import { isIP } from 'node:net'
import { defaultHashesPerSecond, maxHashesPerSecond } from '@quorate/bitcoin/network/hash-rate'
import { addressText, parseAddress } from '@quorate/cluster/network/address'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import { findNetwork, nodeIn } from '../bitcoin/local-network.ts'
import { numberFlag } from '../bitcoin/number-flag.ts'
import { givenFlags } from '../input/given-flags.ts'

export interface JoinFlags {
  readonly join?: string[]
  readonly name?: string
  readonly bind?: string
  readonly hashesPerSecond?: number
  readonly data?: string
  readonly port?: number
  readonly peerPort?: number
  readonly user?: string
  readonly password?: string
  readonly json?: boolean
}

const regtestFlags = ['--electrum-port', '--zmq-port', '--connect', '--seed']
const networkFlags = ['--name', '--bind', '--hashes-per-second']

export function addJoinFlags(bitcoin: Command): void {
  bitcoin
    .optionsGroup('A network that quorate up bitcoin has started:')
    .option(
      '--join <host:port>',
      'peer address of any node of the network; may be repeated',
      (text: string, earlier?: readonly string[]) => [...(earlier ?? []), peerAddressIn(text)],
    )
    .option('--name <text>', "the label on this node's blocks")
    .option(
      '--bind <address>',
      'address of the peer port; 0.0.0.0 accepts other machines (default: 127.0.0.1)',
      bindAddressIn,
    )
    .option(
      '--hashes-per-second <n>',
      `hash rate, up to ${maxHashesPerSecond}; 0 turns mining off (default: ${defaultHashesPerSecond})`,
      numberFlag('hashes-per-second', maxHashesPerSecond),
    )
}

function peerAddressIn(text: string): string {
  // A URL is the address of a page, whose port takes no peers.
  const address = text.includes('://') ? undefined : parseAddress(text)
  if (address) return addressText(address)
  throw new UsageError(
    `--join is '${text}': it must be a node's peer address, HOST:PORT, as in the command that quorate up bitcoin prints`,
  )
}

function bindAddressIn(text: string): string {
  if (isIP(text)) return text
  throw new UsageError(`--bind is '${text}': it must be an IP address of this machine, or 0.0.0.0`)
}

/**
 * Whether `quorate bitcoin` is to run a node of a network, rather than a regtest node.
 * @throws UsageError if a flag or the directory does not fit that kind of node
 */
export function runsNetworkNode(bitcoin: Command): boolean {
  const { join, data } = bitcoin.opts<JoinFlags>()
  const isNode = data !== undefined && nodeIn(data) !== undefined
  const network = data === undefined || isNode ? undefined : findNetwork(data)
  if (network)
    throw new UsageError(
      `'${data}' has the directories of a network's nodes: give --data one node's directory, such as ${data}/NAME`,
    )
  const isNetwork = isNode || join !== undefined
  const wrong = givenFlags(bitcoin).find((flag) =>
    (isNetwork ? regtestFlags : networkFlags).includes(flag),
  )
  if (wrong === undefined) return isNetwork
  throw new UsageError(
    isNetwork
      ? `${wrong} is for a regtest node, and does not apply to a node that joins a network: leave it out`
      : `${wrong} is for a node of a network: add --join HOST:PORT, or --data with the directory of a node that has joined`,
  )
}
